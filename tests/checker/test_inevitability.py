"""Tests for the step at which a violation becomes inevitable, cross-checked with exhaustive search."""

import pytest

from consensus_lab import (
    Agreement,
    ProtocolError,
    Run,
    Sometimes,
    System,
    Termination,
    explore,
    simulate,
)
from consensus_lab.checker.inevitability import find_inevitable_step
from consensus_lab.protocols import Coordinator, MajorityVote, TieBreakVote
from tests.protocols.variants import FirstHeard

PROPOSALS = {0: "red", 1: "blue"}
CASES = {
    "first heard": (System(FirstHeard, 3, PROPOSALS), Agreement()),
    "impatient": (System(TieBreakVote, 3, PROPOSALS, timeouts=2), Agreement()),
    "split vote": (System(MajorityVote, 2, PROPOSALS), Termination()),
    "lost coordinator": (System(Coordinator, 3, PROPOSALS, crashes=1), Termination()),
}


def can_succeed(run, prop):
    """Return whether some fault-free continuation of the run satisfies the property."""
    fault_free = run.system.replace(crashes=0, restarts=0)

    def is_success(c):
        return prop.is_satisfied(c) if prop.eventual else fault_free.is_quiescent(c) and not prop.check(c)

    success = Sometimes("success", is_success)
    graph = explore(fault_free, after=Run(fault_free, run.events), properties=(success,))
    assert graph.complete
    return bool(graph.witnesses)


@pytest.mark.ci
@pytest.mark.parametrize("name", CASES)
def test_inevitable_step_is_exact(name):
    system, prop = CASES[name]
    run = explore(system).violations[prop.name]
    step = find_inevitable_step(run, prop)
    assert step and can_succeed(run.rewind(step - 1), prop) and not can_succeed(run.rewind(step), prop)


def test_correct_run_is_rejected():
    with pytest.raises(ProtocolError, match="nothing to explain"):
        find_inevitable_step(simulate(System(MajorityVote, 3, PROPOSALS), seed=1), Agreement())
