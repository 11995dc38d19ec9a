"""Properties see and compare decisions as ordinary Python values."""

from collections import Counter, defaultdict, deque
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
    never,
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


class Handwritten:
    def __init__(self, name, via=0):
        self.name, self.via = name, via

    def __eq__(self, other):
        return isinstance(other, Handwritten) and self.name == other.name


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


@pytest.mark.parametrize("other, status", [([1], "holds"), ([2], "violated")])
def test_property_can_hash_mutable_decisions(other, status):
    agreement = always(lambda c: len(set(c.decisions.values())) < 2)
    assert explore(System(Decider, 2, {0: [1], 1: other}), properties=[agreement]).results.status == status


@pytest.mark.parametrize("cls", [Command, FrozenCommand, Handwritten])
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
    ],
)
def test_agreement_compares_containers_as_python_does(first, second, wrap):
    values = wrap(first), wrap(second)

    class Picker(Decider):
        def propose(self, value):
            self.decide(values[self.id])

    system = System(Picker, 2, {0: "go", 1: "go"})
    assert bool(explore(system, properties=[Agreement()])) == (first == second)


def test_comparing_copies_of_a_dataclass_by_identity_is_rejected():
    same = never(lambda c: c[0].kept and c[0].kept is c[1].kept)
    with pytest.raises(ProtocolError, match="compares Command objects by identity"):
        explore(System(Decider, 2, {0: Command("x"), 1: Command("x")}), properties=[same])


def test_type_of_an_envelope_is_rejected_even_if_its_message_is_read():
    wrong = never(lambda c: any(type(e) is Note and e.message.content == 0 for e in c.in_flight))
    with pytest.raises(ProtocolError, match="type of an envelope"):
        explore(System(Decider, 2, {0: "x"}), properties=[wrong])


def test_simulated_run_is_neither_true_nor_false():
    run = simulate(system := System(Decider, 2, {0: "x", 1: "y"}))
    with pytest.raises(ProtocolError, match=r"assert not simulate\(...\).violations"):
        bool(run)
    assert "Agreement" in simulate(system, after=run).violations
    assert explore(system).violations["Agreement"]
