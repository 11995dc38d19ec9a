"""Strict equality compares types as well as values: `False` is not 0, and 1 is not 1.0."""

from collections import deque
from dataclasses import dataclass, field

import pytest

from consensus_lab import Message, Node, Propose, ProtocolError, Run, Simulation, System, explore, simulate
from consensus_lab.model.values.ordering import canonical_key
from consensus_lab.model.values.snapshots import strict_equal
from tests.model.small import explore_naively

PAIRS = [
    (False, 0), (True, 1), (1, 1.0), (True, 1.0), (0.0, -0.0), ((1, 1), (1, True)), ((0, "x"), (False, "x")),
    (((0,),), ((False,),)), (frozenset({1}), frozenset({True})), (frozenset({(2, 1)}), frozenset({(2.0, 1)})),
]  # fmt: skip


class Box(Message):
    content: object


class Pair(Message):
    first: object
    second: object = None


@pytest.mark.parametrize("first, second", PAIRS)
def test_equal_values_of_different_types_are_distinct(first, second):
    assert first == second and not strict_equal(first, second) and strict_equal(first, first)
    assert Box(first) != Box(second) and Box(first) == Box(first)
    assert Pair("x", first) != Pair("x", second) and Pair(first) != Pair(second)
    assert len({Box(first), Box(second)}) == 2
    assert strict_equal((Box(first), 1), (Box(first), 1)) and not strict_equal((Box(first), 1), (Box(second), 1))
    assert Propose(0, first) != Propose(0, second) and Propose(0, first) == Propose(0, first)


@pytest.mark.parametrize("value", [None, 1, True, 2.5, "x", (1, ("y", None)), frozenset({1, "x"}), Box((1, 2))])
def test_strict_equal_accepts_same_type(value):
    assert strict_equal(value, value) and strict_equal((value,), (value,)) and strict_equal(Box(value), Box(value))


def test_canonical_key_distinguishes_types():
    assert canonical_key(True) != canonical_key(1) != canonical_key(1.0)
    assert sorted([1.0, True, 1], key=canonical_key) == sorted([1, 1.0, True], key=canonical_key)
    assert [type(value) for value in sorted([1.0, True, 1], key=canonical_key)] == [bool, float, int]


# -- the model, the search, the simulation and JSON --------------------------------------------------------------


@pytest.mark.parametrize("before, after", [(False, 0), (0, False), (True, 1), (1, 1.0), ((0,), (False,))])
@pytest.mark.parametrize("network", ["reliable", "lossy", "fifo"])
def test_states_differing_in_type_are_distinct(before, after, network):
    class Store(Node):
        stored: object = before

        def propose(self, value):
            self.send(1, Box(after))
            self.send(1, Pair(before))

        def receive(self, sender, message):
            match message:
                case Box(content):
                    self.stored = content
                case Pair() if type(self.stored) is type(after) and strict_equal(self.stored, after):
                    self.decide("matched")

    system = System(Store, 2, {0: "go"}, network=network)
    naive = explore_naively(system)
    for reduce in (False, True):
        graph = explore(system, reduce=reduce)
        assert graph.valency(system.initial()) == {"matched"}
        assert len(graph) == len(naive) or reduce
    for seed in range(6):
        simulation = Simulation(system, seed)
        simulation.run()
        run = simulation.to_run()
        assert simulation.decided(1) == run.decisions.get(1)
        assert strict_equal(simulation.state(1)["stored"], run.last.state(1)["stored"])
        assert "stored = " in "".join(str(run))
        loaded = Run.from_json(run.to_json(), Store)
        assert loaded == run and strict_equal(loaded.last.state(1)["stored"], run.last.state(1)["stored"])


def test_messages_differing_in_type_are_distinct():
    class Sender(Node):
        received: tuple = ()

        def start(self):
            if self.id == 0:
                self.send(1, Box(1))
                self.send(1, Box(True))

        def receive(self, sender, message):
            self.received += (type(message.content).__name__,)

    for network in ("reliable", "lossy", "fifo"):
        c = System(Sender, 2, network=network).initial()
        assert len(c.in_flight) == 2
    run = simulate(System(Sender, 2), seed=3)
    assert sorted(run.last.state(1)["received"]) == ["bool", "int"]
    assert Run.from_json(run.to_json(), Sender) == run
    received = {c.state(1)["received"] for c in explore(System(Sender, 2))}
    assert {("int", "bool"), ("bool", "int")} <= received


def test_options_differing_in_type_are_distinct():
    class Chooser(Node):
        chosen: object = None

        def propose(self, value):
            self.chosen = self.choose((0, False, 0))

        def receive(self, sender, message):
            pass

    system = System(Chooser, 1, {0: "go"})
    assert [event.choices for event in system.enabled_events(system.initial())] == [(0,), (False,)]
    chosen = [
        system.step(system.initial(), event).state(0)["chosen"] for event in system.enabled_events(system.initial())
    ]
    assert [type(value) for value in chosen] == [int, bool]
    assert len(explore(system)) == 3


def test_decisions_differing_in_type_violate_agreement():
    class Decider(Node):
        def propose(self, value):
            self.decide(value)
            self.decide(float(value))

        def receive(self, sender, message):
            pass

    run = simulate(System(Decider, 1, {0: 1}))
    assert set(run.violations) == {"Agreement", "Validity"}
    assert {"Agreement", "Validity"} <= set(explore(System(Decider, 1, {0: 1})).violations)


def test_proposals_differing_only_in_type_are_rejected():
    class Decider(Node):
        def propose(self, value):
            self.decide(value)

        def receive(self, sender, message):
            pass

    with pytest.raises(ProtocolError, match=r"True \(bool\) and 1 \(int\) are both proposed"):
        System(Decider, 2, {0: 1, 1: True})
    with pytest.raises(ProtocolError, match="both proposed"):
        Run(System(Decider, 2, {0: 1})).then(Propose(1, True))
    with pytest.raises(ProtocolError, match="there is no node True"):
        System(Decider, 2, {True: "red"})
    first, second = System(Decider, 1, {0: 1}), System(Decider, 1, {0: True})
    assert not first.is_equivalent(second) and first.initial() != second.initial()
    shared = first.with_proposals({0: True})
    assert type(Run(shared).then(Propose(0, True)).decisions[0]) is bool
    assert type(Run(first).then(Propose(0, 1)).decisions[0]) is int


@pytest.mark.slow
def test_nan_and_deep_nesting_are_rejected():
    def make_deep():
        deep = ()
        for _ in range(1_000_000):
            deep = (deep,)
        return deep

    class Sender(Node):
        value: object = None

        def propose(self, value):
            match value:
                case "nan":
                    self.value = float("nan")
                case "send":
                    self.send(0, Box(make_deep()))
                case "keep":
                    self.value = make_deep()
                case "decide":
                    self.decide(make_deep())

        def receive(self, sender, message):
            pass

    for value, expected in {"nan": "nan", "send": "deep", "keep": "deep", "decide": "deep"}.items():
        for network in ("reliable", "lossy"):
            system = System(Sender, 2, {1: value}, network=network)
            with pytest.raises(ProtocolError, match=expected):
                explore(system)
            with pytest.raises(ProtocolError, match=expected):
                str(simulate(system))
    with pytest.raises(ProtocolError, match="deep"):
        System(Sender, 2, {0: make_deep()})


@pytest.mark.parametrize("kind", [tuple, list, deque, set])
def test_long_logs_that_differ_only_in_a_type_are_distinct(kind):
    """A long log may be compared incrementally, so try every log after every other."""
    logs = [(first, *range(3, 100), *end) for first in (1, True) for end in ([], [2], [2.0], [2, (False,)], [2, (0,)])]

    class Logger(Node):
        log: object = None

        def start(self):
            self.set_timer("replace")

        def timeout(self, name):
            self.log = kind(logs[self.choose(range(len(logs)))])
            self.set_timer("replace")

    assert len(explore(System(Logger, 1, timeouts=None), properties=[], reduce=False)) == 1 + len(logs)


@dataclass(frozen=True)
class Parcel:
    content: object


@dataclass(frozen=True)
class Unchecked:
    content: object = field(compare=False)


@dataclass(frozen=True, eq=False)
class Labeled(Parcel):
    label: str


@pytest.mark.parametrize("first, second", PAIRS)
def test_frozen_dataclasses_differ_by_the_types_of_their_fields(first, second):
    assert strict_equal(Parcel(Parcel(first)), Parcel(Parcel(first)))
    assert not strict_equal(Parcel(Parcel(first)), Parcel(Parcel(second)))


def test_frozen_dataclasses_differ_by_what_their_equality_overlooks():
    marked = Parcel(1)
    object.__setattr__(marked, "mark", "x")
    for first, second in (Unchecked(1), Unchecked(2)), (Labeled(1, "a"), Labeled(1, "b")), (Parcel(1), marked):
        assert first == second and not strict_equal(first, second)
