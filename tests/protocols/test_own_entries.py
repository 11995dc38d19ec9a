"""A log's entries, and the values in its commands, can be anything that a field can hold."""

from dataclasses import dataclass

import pytest

from consensus_lab import Crash, Node, Restart, Script, System, explore, fuzz, simulate
from consensus_lab.checker import Linearizable
from consensus_lab.protocols import Client, Get, MultiPaxos, Put, Raft, ReplicatedLog
from consensus_lab.protocols.raft import within
from consensus_lab.protocols.raft.history import with_history
from consensus_lab.protocols.raft.properties import FIGURE_3
from consensus_lab.widgets import Figure
from tests.protocols.broken_logs import ComparesOnlyTerms, NeverTruncates, Story, failover, minority


@dataclass
class Batch:
    entries: list

    def __iter__(self):
        return iter(self.entries)


@dataclass(frozen=True)
class FrozenBatch:
    entries: list

    def __iter__(self):
        return iter(self.entries)


class PlainBatch:
    def __init__(self, entries):
        self.entries = entries

    def __iter__(self):
        return iter(self.entries)


OTHER_CONTAINERS = [set, dict.fromkeys, Batch, FrozenBatch, PlainBatch]
CONTAINERS = [list, *(pytest.param(container, marks=pytest.mark.ci) for container in OTHER_CONTAINERS)]


def with_batches(protocol, container):
    class Batching(protocol):
        def append(self, entry):
            super().append(container([entry]))

        def is_in_progress(self, entry):
            return any(entry in batch for _, batch in self.entries_after(self.last_applied))

        def execute(self, batch):
            for entry in batch:
                super().execute(entry)

    return Batching


@pytest.mark.ci
@pytest.mark.parametrize("container", CONTAINERS)
def test_correct_raft_with_batches_can_be_printed_drawn_and_fuzzed(container):
    system = System(with_batches(Raft, container), 3, {0: "x", 1: "y"}, timeouts=6)
    run = simulate(system, 1, faults=[(22, Crash(0)), (40, Restart(0))], until=55)
    assert all(server.last_applied >= 2 for server in run.last)
    assert not run.violations
    assert str(run) and Figure(run)
    assert fuzz(system, schedules=9, seconds=600).run is None


@pytest.mark.parametrize("container", CONTAINERS)
@pytest.mark.parametrize(("mutant", "play"), [(ComparesOnlyTerms, failover), (NeverTruncates, minority)])
def test_batches_do_not_change_when_raft_goes_wrong(mutant, play, container):
    def find_steps(protocol):
        story = Story(protocol, clients=False)
        play(story)
        return {name: violation.step for name, violation in story.script.run.violations.items()}

    expected = find_steps(mutant)
    assert "StateMachineSafety" in expected
    assert find_steps(with_batches(mutant, container)) == expected


@pytest.mark.ci
@pytest.mark.parametrize("container", CONTAINERS)
def test_batches_add_no_configurations(container):
    def count_configurations(protocol):
        graph = explore(System(within(protocol, {0}), 2, {0: "x"}, network="fifo", timeouts=2, crashes=1, restarts=1))
        assert graph
        return len(graph)

    assert count_configurations(with_batches(Raft, container)) == count_configurations(Raft)


class Overwrites(Node):
    """A leader that replaces its only entry, in place, with the name of each timer that fires."""

    role: str = "leader"
    current_term: int = 1
    log: list = [(1, [])]
    commit_index: int = 1

    def start(self):
        for name in "abc":
            self.set_timer(name)

    def timeout(self, name):
        self.set_timer(name)
        for _, batch in self.log:
            batch[:] = [name]


def fire_all(names):
    script = Script(System(with_history(Overwrites), 1, timeouts=None))
    for name in names:
        script.fire(0, name)
    return script.run


def test_history_ignores_order_and_repetition():
    assert fire_all("abca").last == fire_all("acbcba").last != fire_all("aba").last


def test_entry_that_changes_in_place_is_caught_even_if_it_changes_back():
    steps = {name: violation.step for name, violation in fire_all("aaba").check(FIGURE_3).items()}
    assert steps == {"LeaderAppendOnly": 3, "StateMachineSafety": 3}


@pytest.mark.ci
@pytest.mark.parametrize("value", [[{"milk": [1], "eggs": 2}, {"milk"}, Batch([1])], (1, [], FrozenBatch([1]))])
@pytest.mark.parametrize("protocol", [Raft, MultiPaxos, ReplicatedLog])
def test_put_stores_a_mutable_value(protocol, value):
    commands = Put("cart", value), Put("x", 1), Get("cart")
    system = System([protocol] * 3 + [Client], proposals={3: commands}, timeouts=None)
    run = simulate(system, until=60)
    assert [answer for _, _, answer in run.last[3].answers] == [value, 1, value]
    assert not run.violations
    assert str(run) and Figure(run)
    assert fuzz(system, properties=[*run.properties, Linearizable(Raft.machine)], schedules=3, seconds=600).run is None
