"""A reader's own state machine gets the right answers or a clear error, on every replicated service."""

import random
import time
from collections import defaultdict, namedtuple

import pytest

from consensus_book.protocols import Register
from consensus_book.protocols.raft_extensions import QuorumReadRaft, SnapshotRaft
from consensus_lab import Crash, Message, ProtocolError, Restart, Run, System, simulate
from consensus_lab.checker import Linearizable, extract_history, linearize
from consensus_lab.protocols import Client, CoordinatedMachine, Get, Machine, MultiPaxos, Raft, ReplicatedLog

SERVICES = [Raft, MultiPaxos, ReplicatedLog, CoordinatedMachine, SnapshotRaft, QuorumReadRaft, Register]


class Reserve(Message):
    seats: list


class Seats(Machine):
    """It changes its state and its command in place, and answers with a part of its state."""

    initial = {"Ada": []}

    def apply(self, state, command):
        while command.seats:
            state["Ada"].append(command.seats.pop())
        return state, state["Ada"]


class Ticket:
    def __init__(self, seats):
        self.seats = seats


def run_service(protocol, machine, commands, node=3, **options):
    server = type("OwnService", (protocol,), {"machine": machine, "snapshot_threshold": 0})
    return simulate(System([server] * 3 + [Client], proposals={node: commands}), until=120, **options)


@pytest.mark.ci
@pytest.mark.parametrize("command", [Reserve, Ticket])
@pytest.mark.parametrize("protocol", SERVICES)
def test_machine_may_work_in_place(protocol, command):
    commands = command([1]), command([2]), command([3])
    run = run_service(protocol, Seats(), commands, faults=[(23, Crash(0)), (70, Restart(0))])
    assert [answer for _, _, answer in run.last[3].answers] == [[1], [1, 2], [1, 2, 3]]
    if protocol not in (CoordinatedMachine, Register):
        assert [server.state[0] for server in run.last[:3]] == [{"Ada": [1, 2, 3]}] * 3
    assert not run.violations and not run.check([Linearizable(Seats())])
    assert linearize(extract_history(run), Seats())
    assert Seats.initial == {"Ada": []}
    if command is Reserve:
        assert Run.from_json(run.to_json(), run.system.classes).last == run.last


@pytest.mark.parametrize("protocol", [Raft, MultiPaxos, ReplicatedLog])
def test_mutable_command_may_be_proposed_to_a_server(protocol):
    run = run_service(protocol, Seats(), Reserve([1]), node=0)
    assert [server.state[0] for server in run.last[:3]] == [{"Ada": [1]}] * 3
    assert not run.violations


def test_read_leaves_the_leaders_state_alone():
    class Balances(Machine):
        initial = defaultdict(int)

        def apply(self, state, command):
            return state, state[command.key]

    run = run_service(QuorumReadRaft, Balances(), Get("Ada"))
    assert run.last[3].answers == ((1, Get("Ada"), 0),)
    assert [server.state[0] for server in run.last[:3]] == [{}] * 3


@pytest.mark.parametrize("protocol", SERVICES)
def test_machine_must_be_an_instance(protocol):
    with pytest.raises(ProtocolError, match=r"add parentheses: Seats\(\)"):
        run_service(protocol, Seats, Reserve([1]))


Row = namedtuple("Row", ["seats"])


@pytest.mark.parametrize("commands", [[Reserve([1]), "list"], [Row([1]), Row([2])], [("book", 1), ("book", 2)]])
def test_list_of_commands_is_refused(commands):
    with pytest.raises(ProtocolError, match="must be a tuple"):
        run_service(Raft, Seats(), commands)


@pytest.mark.parametrize("command", [["book", 1], Row([1])])
def test_other_list_or_named_tuple_is_one_command(command):
    assert run_service(CoordinatedMachine, Raft.machine, command).last[3].answers == ((1, command, None),)


@pytest.mark.parametrize("protocol", [Raft, MultiPaxos, CoordinatedMachine])
@pytest.mark.parametrize(
    ("apply", "advice"),
    [
        (lambda self, state, command: (random.random(), "ok"), "in the command"),
        (lambda self, state, command: (random.Random().random(), "ok"), "in the command"),
        (lambda self, state, command: (time.time(), "ok"), "in the command"),
        (lambda self, state, command: (state, self.initial.clear()), "state that apply takes"),
        (lambda self, state, command: state, "must return a pair"),
    ],
)
def test_mistake_gets_advice_that_a_machine_can_follow(protocol, apply, advice):
    machine = type("Mistaken", (Machine,), {"initial": {"a": 1, "b": 2}, "apply": apply})()
    with pytest.raises(ProtocolError, match=advice) as caught:
        run_service(protocol, machine, "go")
    assert "self.choose" not in str(caught.value)
    assert machine.initial == {"a": 1, "b": 2}
