"""Valencies along a run."""

from functools import cache

import pytest
from hypothesis import given, settings

from consensus_lab import Crash, Node, Propose, Run, System, explore, simulate
from consensus_lab.checker.valency.along_run import compute_valencies
from consensus_lab.protocols import Coordinator, MajorityVote, TieBreakVote
from consensus_lab.protocols.voting import VoteFor
from tests.model.shared_memory import CheckThenAct, LockThenAct, Memory
from tests.widgets.schedules import THREADS, runs

SMALL = [
    System(Coordinator, 3, {0: "red", 1: "blue", 2: "amber"}),
    System(MajorityVote, 2, {0: "red", 1: "blue"}),
    System(MajorityVote, 3, {0: "red", 2: "blue"}),
    System(MajorityVote, 3, {0: "red", 2: "blue"}, network="lossy"),
    System(TieBreakVote, 3, {0: "red", 2: "blue"}, timeouts=None),
    System([Memory, CheckThenAct, CheckThenAct], **THREADS),
    System([Memory, LockThenAct, LockThenAct], **THREADS),
]
cached_explore = cache(explore)


@settings(max_examples=60, deadline=None)
@given(runs(among=SMALL))
def test_valencies_match_exhaustive_search(run):
    if any(type(event).__name__ in ("Drop", "Duplicate") for event in run.events) or "violet" in run.last.proposed:
        return
    graph = cached_explore(run.system)
    for configuration, values in zip(run.configurations, compute_valencies(run), strict=True):
        assert values is None or values == graph.valency(configuration)


@pytest.mark.ci
@pytest.mark.parametrize("system", SMALL, ids=str)
def test_small_systems_have_known_valencies(system):
    for seed in range(5):
        assert None not in compute_valencies(simulate(system, seed=seed))


@pytest.mark.slow
@settings(max_examples=20, deadline=None)
@given(runs())
def test_valency_shrinks_and_includes_decisions(run):
    later = frozenset()
    for configuration, values in reversed(list(zip(run.configurations, compute_valencies(run), strict=True))):
        if values is not None:
            assert values >= later and values >= set(configuration.decisions.values())
            later = values


@pytest.mark.slow
def test_five_node_valencies_are_known_and_deterministic():
    system = System(TieBreakVote, 5, {0: "red", 4: "blue"}, network="lossy", crashes=1)
    found = [compute_valencies(simulate(system, seed=seed, faults=[(1.2, Crash(2))], loss=0.1)) for seed in range(4)]
    assert sum(values is None for answers in found for values in answers) == 0
    assert all(answers[0] == {"red", "blue"} for answers in found)
    assert found == [compute_valencies(simulate(system, seed=s, faults=[(1.2, Crash(2))], loss=0.1)) for s in range(4)]


def test_valency_is_empty_without_proposals():
    assert compute_valencies(Run(System(MajorityVote, 3))) == (frozenset(),)


def test_handler_that_raises_in_another_schedule_is_not_an_error():
    class Fragile(Node):
        def propose(self, value):
            assert self.id == 0 or self.decided is None
            self.broadcast(VoteFor(value))

        def receive(self, sender, message):
            if self.decided is None and self.id == 1:
                self.decide(message.value)

    run = Run(System(Fragile, 2, {0: "red", 1: "blue"})).then(Propose(0, "red"))
    assert compute_valencies(run) == ({"red", "blue"}, {"red", "blue"})
