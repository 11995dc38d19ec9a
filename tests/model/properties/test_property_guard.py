"""Properties that can't mean what they say are rejected by every front end."""

import random
from collections import Counter, OrderedDict, deque
from dataclasses import dataclass
from enum import Enum
from functools import cached_property, partial

import pytest

from consensus_book.editor_requests import handle_check
from consensus_lab import (
    Envelope,
    Message,
    Node,
    Property,
    ProtocolError,
    System,
    always,
    every_step,
    explore,
    fuzz,
    leads_to,
    never,
    simulate,
    sometimes,
    verdict,
)


@dataclass
class Mode:
    name: str


class Color(Enum):
    RED = 1


BUSY = Mode("busy")


class Term(Message):
    number: int


class Peer(Node):
    decides = False

    def __init__(self):
        self.mode, self.color, self.term = None, None, 0

    def start(self):
        if self.id == 0:
            self.send(1, Term(1))
            self.send(1, Term(2))
            self.send(2, Term(1))

    def receive(self, sender, message):
        self.mode, self.color, self.term = BUSY, Color.RED, message.number


SYSTEM = System(Peer, 3)
previous, highest = {"term": 0}, 0


def remembers_in_a_dict(c):
    before, previous["term"] = previous["term"], c[1].term
    return c[1].term >= before


def remembers_in_a_global(c):
    global highest
    highest = max(highest, c[1].term)
    return c[1].term == highest


def remembers_in_a_default(c, seen=set()):  # noqa: B006
    seen.add(c[1].term)
    return c[1].term == max(seen)


def remembers_in_itself(c):
    remembers_in_itself.term = c[1].term
    return True


def remembers_in(seen, c):
    seen.append(c[1].term)
    return seen == sorted(seen)


class Remembering(Property):
    term = 0

    def check(self, configuration):
        self.term = max(self.term, configuration[1].term)


def matches_envelopes(c):
    for item in c.in_flight:
        match item:
            case Term():
                return True
    return False


followers = iter([1, 2])
STATE, ENVELOPE = "must depend only on its argument", "test envelope.message"
TRAPS = {
    "dict": (always(remembers_in_a_dict), f"changes previous, but a property {STATE}"),
    "global": (always(remembers_in_a_global), STATE),
    "default": (always(remembers_in_a_default), STATE),
    "function attribute": (always(remembers_in_itself), STATE),
    "partial": (always(partial(remembers_in, [])), STATE),
    "attribute": (Remembering(), "changes self.term"),
    "response": (leads_to(lambda c: True, remembers_in_a_dict), STATE),
    "random": (always(lambda c: random.random() < 2), STATE),
    "iterator": (always(lambda c: all(c[i].term == 0 for i in followers)), "followers, an iterator"),
    "isinstance": (never(lambda c: any(isinstance(m, Term) for m in c.in_flight)), ENVELOPE),
    "match": (never(matches_envelopes), ENVELOPE),
    "in": (never(lambda c: Term(1) in c.in_flight), ENVELOPE),
    "getattr": (never(lambda c: any(getattr(m, "number", 0) for m in c.in_flight)), ENVELOPE),
    "not equal": (always(lambda c: all(m != Term(1) for m in c.in_flight)), ENVELOPE),
    "step with memory": (every_step(lambda before, after: remembers_in_a_dict(after)), STATE),
    "step on envelopes": (every_step(lambda before, after: Term(1) not in before.in_flight), ENVELOPE),
}
FRONT_ENDS = {
    "explore": lambda prop: explore(SYSTEM, properties=[prop]).violations,
    "stop early": lambda prop: explore(SYSTEM, properties=[prop], stop_on_violation=True).violations,
    "verdict": lambda prop: verdict(Peer, crashes=0, properties=[prop]).counterexamples,
    "fuzz": lambda prop: fuzz(SYSTEM, properties=[prop], schedules=10).run,
    "run": lambda prop: simulate(SYSTEM).check([prop]),
}
every_front_end = pytest.mark.parametrize("check", FRONT_ENDS.values(), ids=FRONT_ENDS)


@every_front_end
@pytest.mark.parametrize(("prop", "message"), TRAPS.values(), ids=TRAPS)
def test_trap_is_rejected(check, prop, message):
    with pytest.raises(ProtocolError, match=message):
        check(prop)


@pytest.mark.parametrize(
    ("bound", "message"),
    [
        (remembers_in_a_dict, STATE),
        (lambda c: c[1].term == 0 or Term(2) not in c.in_flight, ENVELOPE),
    ],
)
def test_bound_is_checked_like_a_property(bound, message):
    with pytest.raises(ProtocolError, match=message):
        explore(SYSTEM, properties=[always(len)], bound=bound)


def test_reachability_property_is_checked_too():
    with pytest.raises(ProtocolError, match=STATE):
        explore(SYSTEM, properties=[sometimes(lambda c: not remembers_in_a_dict(c))])


class Limited(Property):
    @cached_property
    def limit(self):
        return 1

    def check(self, configuration):
        return ((1,), "too high") if configuration[1].term >= self.limit else None


VALID = {
    "dataclass": never(lambda c: c[1].mode == BUSY),
    "enum": never(lambda c: c[1].color is Color.RED),
    "message": never(lambda c: any(type(e.message) is Term for e in c.in_flight)),
    "envelope": never(lambda c: Envelope(0, 1, Term(1)) in c.in_flight),
    "set of envelopes": never(lambda c: Envelope(0, 1, Term(1)) in set(c.in_flight)),
    "constant envelopes": never(lambda c, wanted=frozenset([Envelope(0, 1, Term(1))]): wanted & set(c.in_flight)),
    "changes its copy": never(lambda c: c[1].mode and vars(c[1].mode).pop("name")[:0] == ""),
    "system": never(lambda c: SYSTEM.is_quiescent(c)),
    "cached_property": Limited(),
}


@every_front_end
@pytest.mark.parametrize("prop", VALID.values(), ids=VALID)
def test_similar_property_is_accepted(check, prop):
    assert check(prop)
    assert BUSY == Mode("busy")


class Parcel(Message):
    content: object


@pytest.mark.ci
@pytest.mark.parametrize("value", [{1}, deque([1]), Counter(a=1), OrderedDict(a=1), [{1}]], ids=repr)
def test_property_sees_the_message_that_a_handler_would(value):
    class Sender(Node):
        def start(self):
            self.send(1 - self.id, Parcel(value))

        def receive(self, sender, message):
            pass

    properties = [
        never(lambda c: any(isinstance(e.message.content, type(value)) for e in c.in_flight), name="isinstance"),
        never(lambda c: any(e.message.content == value for e in c.in_flight), name="=="),
        never(lambda c: Envelope(0, 1, Parcel(value)) in set(c.in_flight), name="envelope"),
        always(lambda c: all(e.message != Parcel(value) for e in c.in_flight), name="!="),
    ]
    system = System(Sender, 2)
    assert len(explore(system, properties=properties).violations) == 4
    assert all(prop.violation(simulate(system)) for prop in properties)


class Entry:
    def __init__(self, number):
        self.number = number


class Log(Node):
    decides = False
    log: list = []

    def start(self):
        for _ in range(2):
            self.send(1 - self.id, Parcel(Entry(1)))

    def receive(self, sender, message):
        self.log.append(message.content)
        if not self.decided:
            self.decide(Entry(1))


def increments_its_copies(c):
    for node in c:
        for entry in node.log:
            entry.number += 1
    return all(entry.number == 2 for node in c for entry in node.log)


LOGS = System(Log, 2)


def test_property_gets_its_own_copies_of_plain_objects():
    properties = [
        every_step(lambda a, b: all(x.number == y.number for x, y in zip(a[0].log, b[0].log))),
        always(lambda c: len(set(c[0].log)) == len(c[0].log) and len(c[1].log) < 3),
        always(increments_its_copies),
    ]
    assert explore(LOGS, properties=properties)


def test_redefined_variable_is_watched():
    seen = ()
    prop = always(lambda c: isinstance(seen, tuple) or not seen.append(c[1].term))
    assert explore(SYSTEM, properties=[prop])
    seen = []
    with pytest.raises(ProtocolError, match="changes seen"):
        explore(SYSTEM, properties=[prop])


def test_playground_rejects_a_trap():
    code = (
        "from consensus_lab import always\nfrom consensus_lab.protocols import MajorityVote\n"
        "class Mine(MajorityVote): pass\nseen = []\nproperties = [always(lambda c: not seen.append(1))]\n"
    )
    assert STATE in str(handle_check({"exercise": "playground", "code": code, "system": {"n": 2}}, None))
