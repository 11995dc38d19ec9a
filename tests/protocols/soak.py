"""Helpers for soak tests of replicated state machines under transient faults."""

from functools import cache
from random import Random

from consensus_lab import Crash, Partition, Restart, System, simulate
from consensus_lab.protocols.replication.clients import Client
from consensus_lab.protocols.state_machines import Add, Counter


def with_counter(protocol):
    """Return a subclass that replicates a counter, which exposes commands that are applied twice."""
    return type(f"Counting{protocol.__name__}", (protocol,), {"machine": Counter()})


def random_faults(seed):
    """Return one crash and restart per server and three partitions, for three servers and two clients."""
    rng = Random(f"faults {seed}")
    faults = []
    for server in range(3):
        start = rng.uniform(0, 120)
        faults += [(start, Crash(server)), (start + rng.uniform(1, 40), Restart(server))]
    for start in (30, 90, 150):
        isolated = rng.randrange(3)
        minority = {isolated, 3} if rng.random() < 0.5 else {isolated}
        faults.append(Partition(start, start + 20, [minority, set(range(5)) - minority]))
    return faults


@cache  # share the system's memoized handler results between seeds
def make_system(protocol, commands):
    proposals = {3: (Add(1),) * commands, 4: (Add(100),) * commands}
    return System([protocol] * 3 + [Client] * 2, proposals=proposals, network="lossy")


def run_soak(protocol, seed, commands=8):
    """Simulate two clients that add 1 and 100, with faults, message loss and duplication."""
    system = make_system(protocol, commands)
    return simulate(system, seed, loss=0.1, duplication=0.1, faults=random_faults(seed), until=2_000, max_events=20_000)


def is_sequential(run):
    """Return whether the answers match a single order in which every command ran once."""
    answers = [run.last.state(client)["answers"] for client in (3, 4)]
    order = sorted((total, command.amount) for replies in answers for _, command, total in replies)
    totals_match = all(total == before + amount for (before, _), (total, amount) in zip([(0, 0), *order], order))
    return totals_match and all([*replies] == sorted(replies, key=lambda answer: answer[2]) for replies in answers)


def outstanding(run):
    """Return the commands that have not been answered."""
    return [command for client in (3, 4) for command in run.last.state(client)["queue"]]
