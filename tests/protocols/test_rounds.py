"""Ben-Or, the rotating coordinator, and the naive protocols."""

import pytest

from consensus_book.protocols import BenOr
from consensus_lab import Crash, System, explore, simulate
from consensus_lab.protocols import RotatingCoordinator
from tests.protocols.variants import AlwaysRed, FirstHeard

ROUNDS = (BenOr, RotatingCoordinator)


@pytest.mark.slow
@pytest.mark.parametrize("protocol", ROUNDS)
@pytest.mark.parametrize("n, proposals", [
    (3, {0: "red", 1: "blue"}), (3, {0: "red", 1: "blue", 2: "red"}), (4, {0: "red", 2: "blue"}), (3, {1: "red"}),
])  # fmt: skip
def test_live_nodes_agree(protocol, n, proposals):
    system = System(protocol, n, proposals)
    for seed in range(30):
        run = simulate(system, seed=seed)
        assert len(run.decisions) == n and not run.violations
        run = simulate(system, seed=seed, faults=[(0.7, Crash(n - 1))])
        assert len(run.decisions) >= n - 1 and not run.violations


@pytest.mark.ci
def test_ben_or_decides_unanimous_value_in_first_round():
    graph = explore(System(BenOr, 3, {0: "red", 1: "red", 2: "red"}))
    assert graph.complete
    assert not graph.violations and not graph.stuck
    assert graph.valency(graph.system.initial()) == {"red"}
    assert all(c.state(i)["round"] <= 2 for c in graph for i in range(3))


@pytest.mark.slow
def test_ben_or_reaches_both_outcomes():
    graph = explore(System(BenOr, 3, {0: "red", 1: "blue"}), max_states=20_000)
    assert not graph.complete and not graph.violations
    outcomes = {tuple(simulate(graph.system, seed=seed).decisions.values())[0] for seed in range(20)}
    assert outcomes == {"red", "blue"}
    events = [event for seed in range(20) for event in simulate(graph.system, seed=seed).events]
    chosen = [event.choices for event in events if event.choices]
    assert {("red",), ("blue",)} <= set(chosen)


def test_ben_or_can_need_several_rounds():
    system = System(BenOr, 5, dict(enumerate(["red", "red", "blue", "blue", "blue"])))
    ends = (simulate(system, seed=seed).last for seed in range(40))
    assert any(end.state(i)["round"] > 2 for end in ends for i in range(5))


def test_rotating_coordinator_is_safe():
    graph = explore(System(RotatingCoordinator, 3, {0: "red", 1: "blue"}, timeouts=1, crashes=1))
    assert graph.complete
    assert "Agreement" not in graph.violations and "Validity" not in graph.violations
    assert graph.valency(graph.system.initial()) == {"red", "blue"}


def test_crashed_coordinator_is_skipped():
    system = System(RotatingCoordinator, 3, {0: "red", 1: "blue"})
    run = simulate(system, seed=1, faults=[(0.5, Crash(1))])
    assert set(run.decisions) >= {0, 2} and not run.violations
    assert max(run.last.state(i)["round"] for i in (0, 2)) > 1


def test_first_heard_violates_agreement():
    graph = explore(System(FirstHeard, 3, {0: "red", 1: "blue"}))
    assert graph.complete and len(graph.violations["Agreement"]) == 2


def test_always_red_violates_only_validity():
    graph = explore(System(AlwaysRed, 3, {0: "red", 1: "blue"}))
    assert graph.complete and set(graph.violations) == {"Validity"}
