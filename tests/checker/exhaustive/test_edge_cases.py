"""Searches of systems that the random ones rarely resemble."""

import pytest

from consensus_lab import Message, Node, ProtocolError, System, explore, never, sometimes
from consensus_lab.protocols import MajorityVote
from tests.model.small import NETWORK_NAMES, explore_naively

PROPOSALS = {0: "red", 1: "blue"}


class Sleeper(Node):
    """Arms a timer when it proposes, and never decides."""

    def propose(self, value):
        self.set_timer("wake")

    def receive(self, sender, message):
        pass

    def timeout(self, name):
        pass


class ManyValues(Sleeper):
    """Decides one of `value` different integers."""

    def propose(self, value):
        self.decide(self.choose(range(value)))


class Numbered(Message):
    number: int


class Wide(Node):
    """Sends more than 128 distinct messages."""

    last: int = 0

    def propose(self, value):
        self.send(1 - self.id, Numbered(1))

    def receive(self, sender, message):
        if self.last < message.number < 140:
            self.last = message.number
            self.send(sender, Numbered(message.number + 1))


class ManyTimers(Node):
    """Has a configuration with thousands of successors."""

    fired: tuple = ()

    def start(self):
        for number in range(300):
            self.set_timer(f"timer {number}")

    def receive(self, sender, message):
        pass

    def timeout(self, name):
        if not self.fired:
            self.fired = (name, self.choose(range(20)))


@pytest.mark.parametrize("node", [0, 1])
@pytest.mark.parametrize("timeouts, stuck_lengths", [(0, []), (1, [2])])
def test_node_with_armed_timer_is_not_stuck(node, timeouts, stuck_lengths):
    graph = explore(System(Sleeper, 2, {node: "red"}, timeouts=timeouts))
    assert [len(run) for run in graph.stuck] == stuck_lengths


def get_valency(graph, c):
    try:
        return graph.valency(c)
    except ProtocolError:
        return None


@pytest.mark.ci
def test_state_limit_is_exact_and_resumable():
    system = System(MajorityVote, 2, PROPOSALS)
    full = explore(system, reduce=False)
    for limit in range(1, len(full)):
        graph = explore(system, reduce=False, max_states=limit)
        assert len(graph) == limit and not graph.complete
        frontier = next(c for c in graph if not all(successor in graph for _, successor in system.successors(c)))
        assert graph.explored_depth == len(graph.run_to(frontier))
        assert all(get_valency(graph, c) in (None, full.valency(c)) for c in graph)
        assert len(graph.resume(max_states=limit + 1)) == limit + 1
        assert graph.resume(max_states=len(full)).complete and set(graph) == set(full)


def test_many_values_can_be_decided():
    system = System(ManyValues, 1, {0: 100})
    graph = explore(system, properties=[sometimes(lambda c: c.decisions.get(0) == 99)])
    assert graph and graph.valency(system.initial()) == set(range(100))


@pytest.mark.ci
@pytest.mark.parametrize("network", NETWORK_NAMES)
def test_many_distinct_messages(network):
    system = System(Wide, 2, {0: "red"}, network=network)
    assert set(explore(system, reduce=False)) == set(explore_naively(system))


@pytest.mark.ci
def test_many_successors():
    assert len(explore(System(ManyTimers, 1, timeouts=1), reduce=False)) == 1 + 300 * 20


def test_search_that_stops_on_a_violation_has_a_shortest_counterexample():
    system, properties = System(MajorityVote, 4, PROPOSALS), [never(lambda c: all(node.vote for node in c), "P")]
    graph = explore(system, properties=properties, stop_on_violation=True)
    assert not graph.complete and f"stopped after {len(graph):,} configurations" in str(graph)
    assert len(graph.violations["P"]) == 4


def test_model_error_propagates():
    class Fails(MajorityVote):
        def receive(self, sender, message):
            return message

    with pytest.raises(ProtocolError, match="Fails.*return"):
        explore(System(Fails, 3, PROPOSALS), reduce=False)


def test_send_to_unknown_node_has_counterexample():
    class Fails(MajorityVote):
        def receive(self, sender, message):
            self.send(99, message)

    graph = explore(System(Fails, 3, PROPOSALS), reduce=False)
    assert len(graph.violations["Assertion"]) == 1 and "99" in graph.results["Assertion"].summary
