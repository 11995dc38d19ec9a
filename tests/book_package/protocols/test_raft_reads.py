"""Linearizability and cost of Raft's read optimizations."""

import pytest

from consensus_book.chapters.replication import SlowClockRaft
from consensus_book.protocols.raft_extensions import LeaseReadRaft, LocalReadRaft, QuorumReadRaft
from consensus_lab import Crash, Partition, Propose, ProtocolError, Restart, Run, System, Timeout, constant, simulate
from consensus_lab.checker import extract_history, linearize
from consensus_lab.protocols import state_machines
from consensus_lab.protocols.raft.raft import Raft
from consensus_lab.protocols.replication.clients import Client
from consensus_lab.protocols.state_machines import Get, KeyValue, Machine, Read, Write
from tests.protocols.variants import ForgetsItsLease

WRITER, READER = 3, 4


def read_behind_partition(protocol, seed) -> Run:
    """Isolate the leader with the reader, write on the majority side, and then read."""

    class RegisterServer(protocol):
        machine = state_machines.RegisterMachine()

    system = System([RegisterServer] * 3 + [Client] * 2)
    before = [(0.0, Propose(WRITER, Write("red"))), (24.0, Propose(READER, Read()))]
    first = simulate(system, seed, faults=before, until=30)
    leader = next(i for i in system.servers if first.last.state(i)["role"] == "leader")
    partition = Partition(30.0, 95.0, [{leader, READER}, {0, 1, 2, WRITER} - {leader}])
    after = [(38.0, Propose(WRITER, Write("blue"))), (75.0, Propose(READER, Read()))]
    return simulate(system, seed, faults=[*before, partition, *after], until=130)


@pytest.mark.ci
@pytest.mark.parametrize("protocol, stale", [
    (Raft, False), (LocalReadRaft, True), (QuorumReadRaft, False), (LeaseReadRaft, False), (SlowClockRaft, True),
])  # fmt: skip
@pytest.mark.parametrize("seed", range(3))
def test_only_local_reads_and_slow_clocks_are_stale(protocol, stale, seed):
    run = read_behind_partition(protocol, seed)
    assert [answer for _, _, answer in run.last.state(READER)["answers"]] == ["red", "red" if stale else "blue"]
    assert bool(linearize(extract_history(run), state_machines.RegisterMachine())) is not stale


def count_confirmations(protocol):
    """Count the confirmation requests sent for ten reads."""
    system = System([protocol] * 3 + [Client], proposals={3: (Read(),) * 10})
    run = simulate(system, 1, until=80)
    assert len(run.last.state(3)["answers"]) == 10
    return sum(type(flight.envelope.message).__name__ == "ConfirmLeader" for flight in run.message_records)


def test_lease_reduces_confirmations():
    assert (
        count_confirmations(LocalReadRaft)
        == 0
        < count_confirmations(LeaseReadRaft)
        < count_confirmations(QuorumReadRaft) / 2
    )


@pytest.mark.parametrize("protocol", [QuorumReadRaft, LeaseReadRaft, ForgetsItsLease])
def test_lease_outlasts_follower_restart(protocol):
    class RegisterServer(protocol):
        machine = state_machines.RegisterMachine()

    a, b, c, reader, writer = range(5)  # the reader contacts A, and the writer contacts B
    system = System([RegisterServer] * 3 + [Client] * 2)
    faults = [(15.0, Propose(reader, Write("red"))), Partition(20.0, 99.0, [{a, c, reader}, {b, c, writer}])]
    run = simulate(system, delay=constant(0.1), faults=faults, until=45)
    election = next(t for t, event in zip(run.times, run.events) if isinstance(event, Timeout) and event.node == b)
    faults += [
        (election - 1.0, Propose(reader, Read())),  # C grants A a lease
        (election - 0.6, Crash(c)),
        (election - 0.4, Restart(c)),
        Partition(election - 0.5, 99.0, [{a, reader}, {b, c, writer}]),
        (election + 1.0, Propose(writer, Write("blue"))),
        (election + 3.0, Propose(reader, Read())),
    ]
    run = simulate(system, delay=constant(0.1), faults=faults, until=95)
    assert run.last[writer].answers, "the restarted follower eventually votes"
    assert bool(linearize(extract_history(run), RegisterServer.machine)) == (protocol is not ForgetsItsLease)


class Mailbox(Machine):
    initial = ["first", "second"]

    def apply(self, letters, command):
        return letters, letters.pop(0)


class LoggedMailbox(Mailbox):
    def is_read_only(self, command):
        return False


class Seeded(KeyValue):
    initial = (("x", 1),)


def ask(protocol, machine, *commands):
    server = type("Server", (protocol,), {"machine": machine})
    run = simulate(System([server] * 3 + [Client], proposals={3: commands}), until=100)
    return [answer for _, _, answer in run.last[3].answers]


@pytest.mark.parametrize("protocol", [LocalReadRaft, QuorumReadRaft, LeaseReadRaft])
def test_read_that_changes_the_state_is_refused(protocol):
    with pytest.raises(ProtocolError, match=r"Read\(\) changes it; define Mailbox.is_read_only"):
        ask(protocol, Mailbox(), Read(), Read())
    assert ask(protocol, LoggedMailbox(), Read(), Read()) == ["first", "second"]
    assert ask(protocol, Seeded(), Get("x")) == [1]


class Cache(Machine):
    """A read makes its key the most recently used."""

    initial = {"x": 1, "y": 2}

    def apply(self, state, command):
        state[command.key] = state.pop(command.key)
        return state, state[command.key]


def test_read_that_reorders_a_dict_is_refused():
    assert ask(QuorumReadRaft, Cache(), Get("y")) == [2]
    with pytest.raises(ProtocolError, match="must leave the state unchanged"):
        ask(QuorumReadRaft, Cache(), Get("x"))
