"""Properties see and compare decisions as ordinary Python values."""

from collections import Counter, OrderedDict, defaultdict, deque
from dataclasses import dataclass, field

import pytest

from consensus_lab import (
    Agreement,
    Message,
    Node,
    ProtocolError,
    System,
    Validity,
    always,
    every_step,
    explore,
    simulate,
)


class Note(Message):
    content: object


class Decider(Node):
    kept: object = None

    def propose(self, value):
        self.kept = value
        self.decide(value)
        self.send(1 - self.id, Note(0))

    def receive(self, sender, message):
        pass


@dataclass
class Command:
    name: object
    via: int = field(default=0, compare=False)


@dataclass(frozen=True)
class FrozenCommand:
    name: object
    via: int = field(default=0, compare=False)


def check_agreement(*values):
    class Picker(Decider):
        def propose(self, value):
            self.decide(values[self.id])

    return explore(System(Picker, 2, {0: "go", 1: "go"}), properties=[Agreement()]).results["Agreement"]


READS = [lambda c: c.decisions[0], lambda c: c.state(0)["kept"], lambda c: next(iter(c.proposed))]


@pytest.mark.parametrize("read", READS)
@pytest.mark.parametrize("value", [{1}, frozenset({1}), [{1}], deque([1]), Counter("a"), Command("x")], ids=repr)
def test_property_sees_the_type_that_the_handler_stored(value, read):
    kind = type(value)

    def is_faithful(c):
        if not c.decisions:
            return True
        seen = read(c)
        kinds = (set, frozenset, list, deque, Counter, Command)
        return seen == value and value in c.proposed and [cls for cls in kinds if isinstance(seen, cls)] == [kind]

    system = System(Decider, 2, {0: value})
    properties = [always(is_faithful), every_step(lambda before, after: is_faithful(before))]
    assert explore(system, properties=properties).results and not simulate(system).check(properties)


def test_property_cannot_hash_mutable_decisions_any_more_than_python_can():
    agreement = always(lambda c: len(set(c.decisions.values())) < 2)
    with pytest.raises(ProtocolError, match="unhashable type: 'list'"):
        explore(System(Decider, 2, {0: [1], 1: [2]}), properties=[agreement])


@pytest.mark.parametrize("cls", [Command, FrozenCommand])
@pytest.mark.parametrize("wrap", [lambda x: x, lambda x: [(x, 1)], lambda x: {"key": x}, Note])
def test_agreement_and_validity_use_the_equality_of_a_class(cls, wrap):
    class Tagger(Decider):
        def propose(self, value):
            self.decide(wrap(cls(value, self.id)))

    properties = [Agreement(), Validity(also=[wrap(cls("x", 9))])]
    assert explore(System(Tagger, 2, {0: "x", 1: "x"}), properties=properties).results
    assert len(explore(System(Tagger, 2, {0: "x", 1: "y"}), properties=properties).violations) == 2


@pytest.mark.parametrize("wrap", [lambda x: x, lambda x: [(x, 1)], Note])
@pytest.mark.parametrize(
    "first, second",
    [
        (Counter(a=1), Counter(a=1, b=0)),
        (Counter(), Counter(b=0)),
        (Counter(a=1), Counter(a=1, b=-1)),
        ({"a": 1}, {"a": 1, "b": 0}),
        (defaultdict(int), defaultdict(list)),
        (deque(), deque(maxlen=1)),
        ({1, 2}, frozenset({1, 2})),
        (set(), frozenset()),
        ({1, 2}, frozenset({1, 3})),
        ({"a": {frozenset({1})}}, defaultdict(set, a=frozenset({frozenset({1})}))),
        (Command({1}), Command(frozenset({1}))),
        ([1], deque([1])),
        (OrderedDict(a=1, b=2), OrderedDict(b=2, a=1)),
    ],
)
def test_agreement_compares_containers_as_python_does(first, second, wrap):
    assert bool(check_agreement(wrap(first), wrap(second))) == (first == second)


@pytest.mark.parametrize(
    "first, second, expected",
    [
        (1, 2, "A decided 1, B decided 2"),
        (1, "1", 'A decided 1, B decided "1"'),
        (1, True, "A decided 1 (int), B decided True (bool)"),
        ([1], deque([1]), "A decided [1] (list[int]), B decided [1] (deque[int])"),
        ({1}, frozenset("1"), 'A decided {1}, B decided {"1"}'),
        ({1}, frozenset({True}), "A decided {1} (set[int]), B decided {True} (set[bool])"),
        ({"a": [1]}, {"a": [1.0]}, "(dict[str, list[int]]), B decided {a: [1.0]} (dict[str, list[float]])"),
        (Note(1), Note("1"), 'B decided Note "1"'),
    ],
)
def test_agreement_names_the_types_of_values_that_look_alike(first, second, expected):
    assert check_agreement(first, second).reason.endswith(expected)


def test_nodes_can_propose_a_set_and_an_equal_frozenset():
    assert explore(System(Decider, 2, {0: {1, 2}, 1: frozenset({1, 2})}))


def test_validity_compares_and_names_types_as_agreement_does():
    class Converter(Decider):
        def propose(self, value):
            self.decide(frozenset(value) if isinstance(value, set) else str(value))

    assert explore(System(Converter, 2, {0: {1, 2}}), properties=[Validity()])
    assert 'decided "1", which' in explore(System(Converter, 2, {0: 1})).results["Validity"].reason


def test_simulated_run_is_neither_true_nor_false():
    run = simulate(system := System(Decider, 2, {0: "x", 1: "y"}))
    with pytest.raises(ProtocolError, match=r"assert not simulate\(...\).violations"):
        bool(run)
    assert "Agreement" in simulate(system, after=run).violations
    assert explore(system).violations["Agreement"]
