"""Compare the verdicts for randomly generated protocols with a naive search."""

import pytest
from hypothesis import assume, given, settings
from hypothesis import strategies as st

from consensus_lab import Agreement, Crash, Node, System, Validity, verdict
from tests.model.small import NETWORK_NAMES, RULES, TooManyStates, examples, explore_naively, is_stuck, make_automaton

ASSIGNMENTS = [
    *({i: value} for i in (0, 1) for value in ("red", "blue")),
    *({0: a, 1: b} for a in ("red", "blue") for b in ("red", "blue")),
]


class NaiveSearch:
    """The unreduced state graph of one proposal assignment, with explicit crash events."""

    def __init__(self, system):
        self.depths = explore_naively(system, 600)
        self.next = {
            c: {system.step(c, event) for event in system.enabled_events(c) if not isinstance(event, Crash)}
            for c in self.depths
        }

    def shortest(self, prop):
        return min((depth for c, depth in self.depths.items() if prop.check(c)), default=None)

    def can_block(self):
        """Return whether a live node can become unable to decide after a proposal."""
        for i in (0, 1):
            reaching = self.can_reach(lambda c, i=i: i in c.decisions)
            if any(c.proposed and i not in c.crashed and c not in reaching for c in self.depths):
                return True
        return False

    def has_undecided_cycle(self):
        """Return whether there is a cycle in which a live node is undecided."""
        remaining = {c for c in self.depths if any(i not in c.crashed and i not in c.decisions for i in (0, 1))}
        while True:
            sinks = {c for c in remaining if not self.next[c] & remaining}
            if not sinks:
                return bool(remaining)
            remaining -= sinks

    def can_reach(self, goal):
        reaching, predecessors = {c for c in self.depths if goal(c)}, {}
        for c, after in self.next.items():
            for successor in after:
                predecessors.setdefault(successor, set()).add(c)
        stack = list(reaching)
        while stack:
            new = predecessors.get(stack.pop(), set()) - reaching
            reaching |= new
            stack += new
        return reaching


@pytest.mark.ci
@given(RULES, st.sampled_from(NETWORK_NAMES), st.integers(0, 1))
@settings(max_examples=examples(25))
def test_verdict_matches_naive_search(rules, network, crashes):
    protocol = make_automaton(rules)
    options = {"network": network, "crashes": crashes, "timeouts": None}
    try:
        searches = [NaiveSearch(System(protocol, 2, proposals, **options)) for proposals in ASSIGNMENTS]
    except TooManyStates:
        assume(False)
    report = verdict(protocol, 2, **options)
    assert "8 of 8 proposal assignments explored completely" in report.scope
    for prop in (Agreement(), Validity()):
        lengths = [length for search in searches if (length := search.shortest(prop)) is not None]
        assert (prop.name in report.counterexamples) == bool(lengths)
        assert not lengths or len(report[prop.name].run) == min(lengths)
    # A lossy network need never deliver a message that is sent only once, so a run can also simply stop.
    if any(search.can_block() or any(map(is_stuck, search.depths)) for search in searches):
        assert report["Termination"].status == "violated"
    elif not any(search.has_undecided_cycle() for search in searches):
        assert report["Termination"].status != "violated"


@pytest.mark.parametrize("usual, rare", [(0, False), (1, 1.0), ((1,), (True,))])
def test_verdict_distinguishes_equal_decisions_of_different_types(usual, rare):
    """The disagreement is too rare for random schedules, so only the exhaustive search can find it."""

    class RarelyDiffers(Node):
        def propose(self, value):
            is_rare = self.id == 1 and all(self.choose((0, 1)) for _ in range(30))
            self.decide(rare if is_rare else usual)

        def receive(self, sender, message):
            pass

    result = verdict(RarelyDiffers, 2, proposals={0: "red", 1: "red"}, crashes=0)
    assert "Agreement" in result.counterexamples
