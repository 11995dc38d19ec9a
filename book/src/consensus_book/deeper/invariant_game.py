"""Counterexamples to induction for the game in which the reader assembles the Paxos invariant.

There are thousands of candidate invariants (subsets of the conjuncts), but a few steps refute them all. A step
refutes every candidate that holds before it and fails after it, so `find_refutations` searches for a new step
only when the known ones don't refute a candidate.
"""

from functools import cache
from itertools import combinations
from typing import Any, NamedTuple

from consensus_lab.checker.exploration.analyses.inductive import InductionChecker
from consensus_lab.model.invariants import always
from consensus_lab.model.run import Run
from consensus_lab.model.system import System
from consensus_lab.protocols.paxos.invariant import INVARIANT, with_proposal_history
from consensus_lab.protocols.paxos.synod import Synod, within

DECOYS = (  # plausible statements that are not invariants
    always(
        lambda c: len({value for node in c for _, value in node.vote_history}) < 2,
        name="all votes are for one value",
    ),
    always(
        lambda c: all(value == node.client_value for node in c for _, value in node.proposal_history),
        name="every proposer proposes its own client's value",
    ),
    always(
        lambda c: all(ballot == node.promised for node in c for ballot, _ in node.vote_history),
        name="every vote is in the voter's latest promised ballot",
    ),
)
CONJUNCTS = (*INVARIANT, *DECOYS)


class Refutation(NamedTuple):
    """A one-step run, the conjuncts that hold before it, and those of them that it breaks."""

    run: Run
    holds: frozenset[str]
    breaks: frozenset[str]

    def refutes(self, candidate: set[str]) -> bool:
        """Return whether this step shows that a set of conjuncts is not inductive."""
        return candidate <= self.holds and not candidate.isdisjoint(self.breaks)


@cache
def find_refutations() -> tuple[Refutation, ...]:
    """Find steps that together refute every candidate containing Agreement, except the inductive invariant."""
    protocol: Any = with_proposal_history(Synod)
    conjuncts = InductionChecker(System(within(protocol, 1), 3, {0: "red", 1: "blue"}, network="lossy"), CONJUNCTS)
    agreement, *others = [conjunct.name for conjunct in CONJUNCTS]
    correct, refutations = {conjunct.name for conjunct in INVARIANT}, []
    for size in range(len(others), -1, -1):
        for subset in combinations(others, size):
            candidate = {agreement, *subset}
            if candidate == correct or any(refutation.refutes(candidate) for refutation in refutations):
                continue
            run = conjuncts.check(candidate).run
            assert run is not None, f"{candidate} is unexpectedly inductive"
            refutations.append(_build_refutation(run))
    return tuple(refutations)


def _build_refutation(run: Run) -> Refutation:
    """Evaluate the conjuncts before and after a one-step run."""
    steps = {name: violation.step for name, violation in run.check(CONJUNCTS).items()}
    holds = frozenset(conjunct.name for conjunct in CONJUNCTS if steps.get(conjunct.name) != 0)
    return Refutation(run, holds, frozenset(steps) & holds)
