"""Tests for root-cause analysis, cross-checked with exhaustive search."""

import pytest

from consensus_lab import (
    Agreement,
    Propose,
    ProtocolError,
    Run,
    Sometimes,
    System,
    Termination,
    explore,
    simulate,
    verdict,
)
from consensus_lab.checker.root_cause import explain_violation, find_terminating_branch
from consensus_lab.protocols import Coordinator, MajorityVote, TieBreakVote
from tests.protocols.variants import FirstHeard

PROPOSALS = {0: "red", 1: "blue"}
CASES = {
    "first heard": (System(FirstHeard, 3, PROPOSALS), Agreement()),
    "impatient": (System(TieBreakVote, 3, PROPOSALS, timeouts=2), Agreement()),
    "split vote": (System(MajorityVote, 2, PROPOSALS), Termination()),
    "lost coordinator": (System(Coordinator, 3, PROPOSALS, crashes=1), Termination()),
}


def replay(run, steps):
    """Replay the given steps, skipping those that are no longer enabled."""
    shorter = Run(run.system)
    for k in steps:
        try:
            shorter = shorter.then(run.events[k - 1])
        except ProtocolError:
            pass
    return shorter


def can_succeed(run, prop):
    """Return whether some fault-free continuation of the run satisfies the property."""
    fault_free = run.system.replace(crashes=0, restarts=0)

    def is_success(c):
        return prop.is_satisfied(c) if prop.eventual else fault_free.is_quiescent(c) and not prop.check(c)

    success = Sometimes("success", is_success)
    graph = explore(fault_free, after=Run(fault_free, run.events), properties=(success,))
    assert graph.complete
    return bool(graph.witnesses)


@pytest.mark.parametrize("name", CASES)
def test_needed_steps_are_minimal(name):
    system, prop = CASES[name]
    run = explore(system).violations[prop.name]
    cause = explain_violation(run, prop)
    assert cause.needed
    assert not can_succeed(replay(run, cause.needed), prop)
    for step in cause.needed:
        rest = replay(run, [k for k in cause.needed if k != step])
        assert can_succeed(rest, prop) if prop.eventual else not prop.violation(rest)


@pytest.mark.parametrize("name", CASES)
def test_inevitable_step_is_exact(name):
    system, prop = CASES[name]
    run = explore(system).violations[prop.name]
    step = explain_violation(run, prop).inevitable
    assert step and can_succeed(run.rewind(step - 1), prop) and not can_succeed(run.rewind(step), prop)


@pytest.mark.parametrize("name", CASES)
def test_alternative_run_shares_prefix_and_succeeds(name):
    system, prop = CASES[name]
    run = explore(system).violations[prop.name]
    alternative = explain_violation(run, prop).alternative
    assert (
        alternative.events[0] == run.events[0] and not alternative.violations and len(alternative.decisions) == system.n
    )


def test_irrelevant_events_are_omitted():
    """Two conflicting proposals are enough, so the other three are omitted."""
    proposals = dict(enumerate(["red", "red", "red", "red", "blue"]))
    run = Run(System(FirstHeard, 5, proposals))
    run = run.then(*(Propose(i, value) for i, value in proposals.items()))
    assert explain_violation(run, Agreement()).needed == (1, 5)


def test_explain_violation_rejects_correct_run():
    with pytest.raises(ProtocolError, match="nothing to explain"):
        explain_violation(simulate(System(MajorityVote, 3, PROPOSALS), seed=1), Agreement())


def test_undecided_run_has_terminating_branch():
    run = verdict(MajorityVote, 2, crashes=0)["Termination"].run
    alternative = find_terminating_branch(run)
    assert not alternative.violations and set(alternative.decisions) == {0, 1}
