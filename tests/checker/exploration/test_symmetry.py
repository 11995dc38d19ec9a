"""Symmetry detection, and the soundness of symmetry reduction."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from consensus_lab import Agreement, Message, Node, Property, Sometimes, System, explore
from consensus_lab.checker.exploration.reductions.local_reachability import compute_closure
from consensus_lab.checker.exploration.reductions.symmetry import find_symmetry_group
from consensus_lab.protocols import Coordinator, MajorityVote
from tests.catalog import PROTOCOLS
from tests.checker.exploration.reference_paxos import ORBITS, paxos_system
from tests.checker.exploration.test_explore import assert_matches_naive, naive_valencies, search_naively
from tests.model.small import BUDGETS, NETWORKS, explore_naively, weekly

# Random protocols whose nodes are often interchangeable.


class Word(Message):
    text: str


def make_gossip(rules):
    """Build a Node class that stores node IDs and follows `rules`: {(state, trigger): (next state, actions)}."""

    class Gossip(Node):
        state: int = 0
        fuel: int = 2
        heard: frozenset = frozenset()
        leader: int = -1

        durable = ("fuel",)

        def act(self, trigger, sender=None):
            self.state, actions = rules.get((self.state, trigger), (self.state, ()))
            for action, argument in actions:
                if action == "decide":
                    self.decide(argument)
                elif action == "hear" and sender is not None:
                    self.heard |= {sender}
                elif action == "follow" and sender is not None:
                    self.leader = sender
                elif action == "elect" and sender is not None and len(self.heard) == self.majority - 1:
                    self.leader = min(self.heard)  # breaks symmetry
                elif self.fuel and action in ("broadcast", "reply", "timer"):
                    self.fuel -= 1
                    if action == "broadcast":
                        self.broadcast(Word(argument))
                    elif action == "timer":
                        self.set_timer("timer")
                    elif sender is not None:
                        self.send(sender, Word(argument))

        def propose(self, value):
            self.act("propose")

        def receive(self, sender, message):
            self.act(message.text, sender)

        def timeout(self, name):
            self.act("timer")

        def restart(self):
            self.act("restart")

    return Gossip


WORDS = ("ping", "pong")
ACTIONS = st.one_of(
    st.tuples(st.sampled_from(("broadcast", "reply")), st.sampled_from(WORDS)),
    st.tuples(st.just("decide"), st.sampled_from(("red", "blue"))),
    st.tuples(st.sampled_from(("hear", "follow", "timer")), st.none()),
    st.tuples(st.just("elect"), st.none()),
)
RULES = st.dictionaries(
    st.tuples(st.sampled_from((0, 1)), st.sampled_from(("propose", "timer", "restart", *WORDS))),
    st.tuples(st.sampled_from((0, 1)), st.lists(ACTIONS, max_size=3).map(tuple)),
    min_size=3,
    max_size=10,
)


@st.composite
def gossip_systems(draw):
    n = draw(st.integers(2, 3))
    proposals = {i: "red" for i in range(n)} if draw(st.booleans()) else {0: "red"}
    return System(make_gossip(draw(RULES)), n, proposals, network=draw(NETWORKS), **draw(BUDGETS))


class FirstHeardSecond(Property):
    """An asymmetric property."""

    def check(self, configuration):
        states = [configuration.state(i) for i in configuration.system.nodes]
        return ((0,), "node 0 has heard node 1") if 1 in states[0].get("heard", ()) else None


@given(gossip_systems())
@settings(max_examples=60)
def test_symmetry_reduction_matches_naive_search(system):
    depths = search_naively(system)
    graph = explore(system)
    assert_matches_naive(system, depths, graph)
    for c, values in naive_valencies(system, list(depths)[:: len(depths) // 8 + 1]):
        assert c in graph
        assert graph.valency(c) == values
        run = graph.run_to(c)
        assert len(run) <= depths[c] and run.last.local_states == c.local_states


@given(gossip_systems())
@settings(max_examples=30)
def test_asymmetric_property_is_checked_on_whole_orbit(system):
    depths = search_naively(system)
    prop = FirstHeardSecond()
    expected = min((depth for c, depth in depths.items() if prop.check(c)), default=None)
    graph = explore(system, properties=[prop, Sometimes("heard", lambda c: prop.check(c) is not None)])
    assert (prop.name in graph.violations) == (expected is not None) == ("heard" not in graph.violations)
    if expected is not None:
        assert len(graph.violations[prop.name]) == len(graph.witnesses["heard"]) == expected
        assert prop.check(graph.violations[prop.name].last)


@pytest.mark.parametrize("tries_0, tries_1, network", [
    (1, 1, "lossy"), (1, 1, "reliable"), *weekly((2, 1, "lossy"))
])  # fmt: skip
def test_paxos_matches_reference_orbit_counts(tries_0, tries_1, network):
    graph = explore(paxos_system(tries_0, tries_1, network), reduce="nodes", properties=[Agreement()])
    assert graph.complete and len(graph) == ORBITS[tries_0, tries_1, network]


@given(gossip_systems())
@settings(max_examples=20)
def test_symmetry_supports_properties_that_read_messages(system):
    depths = search_naively(system)
    ping = Sometimes(
        "node 0 asks node 1", lambda c: any((e.sender, e.receiver) == (0, 1) for e in c.in_flight), reads="messages"
    )
    expected = min((depth for c, depth in depths.items() if ping.happens(c)), default=None)
    graph = explore(system, properties=[ping])
    assert len({image for c in graph for image in graph.orbit(c)}) == len(depths)
    assert (expected is None) == (not graph.witnesses)
    assert expected is None or len(graph.witnesses[ping.name]) == expected


@pytest.mark.parametrize("name", ["Coordinator", "MajorityVote", "TieBreakVote"])
@pytest.mark.parametrize("proposals", [{2: "red"}, {0: "red", 1: "red"}])
def test_symmetric_book_protocols_match_naive_search(name, proposals):
    budgets = {"crashes": 1} if name == "Coordinator" else {"timeouts": 1}
    system = System(PROTOCOLS[name], 3, proposals, **budgets)
    graph = explore(system)
    assert any(len(graph.orbit(c)) > 1 for c in graph)
    assert_matches_naive(system, explore_naively(system, 10_000), graph)


def test_witness_is_found_for_each_symmetric_node():
    system = System(MajorityVote, 3, dict.fromkeys(range(3), "red"))
    alone = [
        Sometimes(f"only {i} has voted", lambda c, i=i: [k for k in range(3) if c.state(k)["vote"]] == [i])
        for i in system.nodes
    ]
    graph = explore(system, properties=alone)
    assert [graph.witnesses[prop.name].last.state(i)["vote"] for i, prop in enumerate(alone)] == ["red"] * 3
    assert {len(run) for run in graph.witnesses.values()} == {1}


# Symmetry detection.


def permutations_of(system):
    return {renaming.nodes for renaming in find_symmetry_group(compute_closure(system))}


def test_non_proposers_are_interchangeable():
    assert permutations_of(System(MajorityVote, 4, {0: "red", 1: "blue"})) == {(0, 1, 2, 3), (0, 1, 3, 2)}


def test_nodes_with_equal_proposals_are_interchangeable():
    system = System(MajorityVote, 3, {0: "red", 1: "red", 2: "blue"})
    assert permutations_of(system) == {(0, 1, 2), (1, 0, 2)}


def test_coordinator_is_not_interchangeable():
    assert permutations_of(System(Coordinator, 3, dict.fromkeys(range(3), "red"))) == {(0, 1, 2), (1, 0, 2)}


class FirstMessageHook(Node):
    """Calls a hook on its first message. Subclasses use their node ID in the hook."""

    heard: bool = False

    def propose(self, value):
        self.broadcast(Word("here"))

    def receive(self, sender, message):
        if not self.heard:
            self.heard = True
            self.on_first_message()

    def on_first_message(self):
        pass


class DecidesId(FirstMessageHook):
    def on_first_message(self):
        self.decide(self.id)


class NamesTimerById(FirstMessageHook):
    def on_first_message(self):
        self.set_timer(f"timer {self.id}")

    def timeout(self, name):
        pass


class SendsToNext(FirstMessageHook):
    def on_first_message(self):
        self.send((self.id + 1) % 3, Word("there"))


class StoresId(FirstMessageHook):
    stored_id: int = -1

    def on_first_message(self):
        self.stored_id = self.id


@pytest.mark.parametrize(
    "protocol, size", [(FirstMessageHook, 6), (StoresId, 6), (DecidesId, 1), (NamesTimerById, 1), (SendsToNext, 1)]
)
def test_id_dependent_behavior_breaks_symmetry(protocol, size):
    assert len(permutations_of(System(protocol, 3, dict.fromkeys(range(3), "go"), timeouts=1))) == size


def test_ring_nodes_are_not_interchangeable():
    class Ring(Node):
        hops: int = 0

        def propose(self, value):
            self.send((self.id + 1) % len(self.nodes), Word("hop"))

        def receive(self, sender, message):
            if self.hops < 2:
                self.hops += 1
                self.send((self.id + 1) % len(self.nodes), message)

    assert permutations_of(System(Ring, 3, dict.fromkeys(range(3), "go"))) == {(0, 1, 2)}


def test_symmetry_is_detected_with_ids_in_bitmask():
    class Masks(Node):
        heard: int = 0

        def propose(self, value):
            self.broadcast(Word("here"))

        def receive(self, sender, message):
            self.heard |= 1 << sender
            if self.heard.bit_count() == len(self.nodes):
                self.decide("all")

    system = System(Masks, 3, dict.fromkeys(range(3), "go"))
    assert len(permutations_of(system)) == 6
    full, reduced = explore(system, reduce=False), explore(system)
    assert len(reduced) < len(full) / 4
    assert {c.local_states for c in full} == {image.local_states for c in reduced for image in reduced.orbit(c)}


@pytest.mark.parametrize("n, size", [(4, 24), (5, 120), (6, 120)])
def test_symmetry_group_size_is_capped(n, size):
    class Idle(Node):
        def receive(self, sender, message):
            pass

    assert len(permutations_of(System(Idle, n))) == size


def test_orbits_cover_each_configuration_once():
    system = System(MajorityVote, 3, dict.fromkeys(range(3), "red"))
    graph = explore(system, reduce="messages")
    orbits = explore(system)
    assert graph.complete and orbits.complete and len(orbits) < len(graph) / 4
    images = [image for c in orbits for image in orbits.orbit(c)]
    assert len(images) == len(set(images)) and set(images) == set(graph)
    assert all(graph.orbit(c) == (c,) for c in list(graph)[:20])


def test_run_to_is_valid_and_shortest_under_symmetry():
    system = System(MajorityVote, 3, dict.fromkeys(range(3), "red"))
    depths = explore_naively(system, 20_000)
    graph = explore(system, properties=[Agreement()])
    for c in list(depths)[::97]:
        run = graph.run_to(c)
        assert len(run) <= depths[c] and run.last.local_states == c.local_states
