"""Three small services as a reader would write them, with a number, a dict and a list as their state."""

from dataclasses import dataclass
from typing import NamedTuple

from consensus_lab import Crash, System, simulate
from consensus_lab.protocols import Client, Machine, Raft


@dataclass(frozen=True)
class Deposit:
    amount: int


@dataclass(frozen=True)
class Withdraw:
    amount: int


class Reserve(NamedTuple):
    seat: int


@dataclass(frozen=True, slots=True)
class Push:
    job: str


@dataclass(frozen=True)
class Pop:
    pass


class Account(Machine):
    initial = 0
    commands = Deposit(100), Withdraw(70), Deposit(5)

    def apply(self, balance, command):
        sign = 1 if isinstance(command, Deposit) else -1
        return balance + sign * command.amount, "ok"


class Seats(Machine):
    initial = {}
    commands = Reserve(0), Reserve(1), Reserve(2)

    def apply(self, seats, command):
        return seats | {command.seat: "sold"}, "ok"


class Jobs(Machine):
    initial = []
    commands = Push("mail"), Push("scan"), Pop()

    def apply(self, jobs, command):
        if isinstance(command, Pop):
            return jobs[1:], "ok"
        return [*jobs, command.job], "ok"


def replicate(machine, protocol=Raft):
    return type("Server", (protocol,), {"machine": machine})


def simulate_failover(machine, protocol=Raft, seed=1, until=70):
    """Send a machine its commands, and crash the first leader at about the second."""
    system = System([replicate(machine, protocol)] * 3 + [Client], proposals={3: machine.commands})
    return simulate(system, seed, faults=[(26 if protocol is Raft else 8, Crash(0))], until=until)
