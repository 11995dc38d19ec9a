"""Compare the Termination result with a naive analysis of the unreduced state graph.

Lossy networks are covered by test_fair_loss.py.
"""

import networkx
import pytest
from hypothesis import assume, given, settings
from hypothesis import strategies as st

from consensus_lab import Message, Node, System, Termination, Timeout, explore
from tests.model.small import examples, explore_naively
from tests.model.states import FAULTS


class Token(Message):
    pass


class Noise(Message):
    """An ignored message: no node reacts to it."""


@st.composite
def token_games(draw):
    """Draw a protocol that never multiplies its tokens, so that its graph is small and often cyclic."""
    actions = st.sampled_from(["reply", "to first", "keep", "wait"])
    rules = tuple(draw(st.tuples(st.integers(0, 2), actions, st.booleans(), st.booleans())) for _ in range(3))

    class Player(Node):
        phase: int = 0

        def propose(self, value):
            self.broadcast(Token())

        def receive(self, sender, message):
            if isinstance(message, Noise):
                return
            self.phase, action, decides, is_noisy = rules[self.phase]
            if is_noisy:
                self.send(0, Noise())
            if decides:
                self.decide("red")
            if action == "wait":
                self.set_timer("wait")
            elif action != "keep" and sender != self.id:
                self.send(sender if action == "reply" else 0, message)

        def timeout(self, name):
            self.receive(0, Token())

    options = {"network": ["reliable", "fifo"], "timeouts": [0, 1, None], "crashes": [0, 1], "n": [2, 3]}
    return System(Player, proposals={0: "red"}, **{name: draw(st.sampled_from(v)) for name, v in options.items()})


def naive_status(system, configurations):
    """Look for a component, possibly a single dead end, that a fair run never has to leave."""
    graph, status = networkx.MultiDiGraph(), "holds"
    graph.add_nodes_from(filter(Termination().is_waiting, configurations))
    for c in list(graph):
        for event, after in system.successors(c):
            if after in graph and not isinstance(event, FAULTS):
                graph.add_edge(c, after, event)
    for component in networkx.strongly_connected_components(graph):
        served = set()
        for c, _, event in graph.subgraph(component).edges(keys=True):
            served |= {event, *(Timeout(event.node, name) for name, _ in system.react(c, event)[0].timer_updates)}
        enabled = set.intersection(*(set(system.non_fault_events(c)) for c in component))
        armed = set.intersection(*({Timeout(node.id, name) for node in c for name in node.timers} for c in component))
        if enabled | armed <= served:
            return "violated"
        if enabled <= served:
            status = "inconclusive"
    return status


@pytest.mark.ci
@given(token_games())
@settings(max_examples=examples(60))
def test_termination_matches_naive_analysis(system):
    full = explore(system, reduce=False, max_states=500)
    assume(full.complete)
    reduced, expected = explore(system).results, naive_status(system, explore_naively(system))
    assert full.results["Termination"].status == reduced["Termination"].status == expected
    assert full.results.notes == reduced.notes
