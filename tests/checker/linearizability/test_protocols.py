"""Check that the replicated state machines stay linearizable under loss, duplication, partitions and crashes.

Two buggy variants that respond too early show that the check can fail.
"""

import random

import pytest

from consensus_book.protocols import Register
from consensus_book.protocols.raft_extensions import QuorumReadRaft
from consensus_lab import Crash, Partition, Propose, Restart, System, simulate
from consensus_lab.checker import Linearizable, extract_history
from consensus_lab.protocols import CoordinatedMachine, MultiPaxos, Raft, ReplicatedLog
from consensus_lab.protocols.replication.clients import Client
from consensus_lab.protocols.state_machines import Add, Counter, Entry, ExactlyOnce, Get, KeyValue, Put


class MapRegister(Register):
    machine = KeyValue()


MACHINES = (Raft, MultiPaxos, QuorumReadRaft, ReplicatedLog, MapRegister, CoordinatedMachine)
SERVERS, CLIENTS, END = 3, 3, 260.0


class RetryingClient(Client):
    retry_timeout = 6.0  # short enough to retry commands that have already run


def simulate_with_faults(protocol, command, seed):
    """Simulate busy clients under periodic crashes and partitions."""
    rng = random.Random(seed)
    clients = range(SERVERS, SERVERS + CLIENTS)
    system = System([protocol] * SERVERS + [RetryingClient] * CLIENTS, network="lossy")
    faults = [(rng.uniform(0, END / 2), Propose(i, command(rng))) for i in clients for _ in range(12)]
    for start in range(30, int(END) - 30, 60):
        victim, cut_off = rng.sample(range(SERVERS), 2)
        faults += [(start + 0.5, Crash(victim)), (start + 15.5, Restart(victim))]
        minority = {cut_off, rng.choice(clients)}
        faults.append(Partition(start + 20, start + 50, (minority, {*range(SERVERS + CLIENTS)} - minority)))
    return simulate(system, seed, loss=0.05, duplication=0.05, faults=faults, until=END, max_events=20_000)


def get_or_put(rng):
    return Get("x") if rng.random() < 0.6 else Put(rng.choice("xy"), rng.randrange(1000))


def with_counter(protocol):
    return type(f"Counting{protocol.__name__}", (protocol,), {"machine": Counter(), "__annotations__": {}})


@pytest.mark.parametrize("protocol", MACHINES, ids=lambda protocol: protocol.__name__)
@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(1, 4))])
def test_replicated_map_is_linearizable_under_faults(protocol, seed):
    run = simulate_with_faults(protocol, get_or_put, seed)
    assert not run.check([Linearizable(KeyValue())])
    operations = extract_history(run)
    assert len(operations) >= 30 and sum(op.returned is not None for op in operations) >= 25
    assert sum(isinstance(event, Crash) for event in run.events) >= 2


@pytest.mark.ci
@pytest.mark.parametrize("protocol", MACHINES, ids=lambda protocol: protocol.__name__)
def test_retried_commands_apply_exactly_once(protocol):
    run = simulate_with_faults(with_counter(protocol), lambda rng: Add(1), seed=1)
    assert not run.check([Linearizable(Counter())])
    requests = sum(type(flight.envelope.message).__name__ == "Request" for flight in run.message_records)
    assert requests > len(extract_history(run)) >= 30


class LocalReads(Raft):
    """The leader serves reads from its own state without confirming its leadership."""

    def submit(self, entry):
        if self.role == "leader" and isinstance(entry.command, Get):
            self.reply(entry, self.machine.apply(self.state[0], entry.command)[1])
        else:
            super().submit(entry)


class AnswersEarly(Raft):
    """The leader responds before the entry is replicated."""

    def append(self, entry):
        super().append(entry)
        if isinstance(entry, Entry):
            state = self.state
            for _, logged in self.entries_after(self.last_applied):
                if isinstance(logged, Entry):
                    state, answer = ExactlyOnce(self.machine).apply(state, logged)
            self.reply(entry, answer)


@pytest.mark.ci
@pytest.mark.parametrize("protocol", [LocalReads, AnswersEarly])
def test_early_responses_violate_linearizability(protocol):
    results = (simulate_with_faults(protocol, get_or_put, seed).check([Linearizable(KeyValue())]) for seed in range(12))
    violation = next(violations["Linearizable"] for violations in results if violations)
    assert "no order explains" in violation.reason and "Get x" in violation.reason
