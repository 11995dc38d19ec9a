"""Mutant generation."""

import pytest

from consensus_lab import Message, Node, ProtocolError, System, explore
from consensus_lab.protocols import MajorityVote, Raft, Synod
from consensus_lab.protocols.paxos.synod import within
from tests.mutation.mutants import mutants


class Say(Message):
    value: object


class Base(Node):
    best: int = 0

    def receive(self, sender, message):
        self.best = max(self.best, message.value)


def make_counter(limit):
    class Counting(Base):
        heard: int = 0

        def propose(self, value):
            self.broadcast(Say(value))

        def receive(self, sender, message):
            super().receive(sender, message)
            if self.heard < limit and sender != self.id:
                self.heard += 1

    return Counting


def describe_mutants(protocol, **options):
    return [str(mutant) for mutant in mutants(protocol, **options)]


def test_every_operator_produces_a_mutant():
    lines = describe_mutants(Synod)
    for line in (
        "receive: case Prepare(ballot) if ballot > self.promised:  →  case Prepare(ballot):",
        "receive: case Prepare(ballot) if ballot > self.promised:  →  case Prepare(ballot) if ballot >= self.promised:",
        "receive: self.promised = ballot  →  (left out)",
        "receive: self.promised, self.accepted = (ballot, (ballot, value))  →  self.accepted = (ballot, value)",
        "receive: self.send(sender, Accepted(ballot))  →  (left out)",
        "receive: self.promises[sender] = accepted  →  (left out)",
        "receive: self.votes.add(sender)  →  (left out)",
        "select_value: return max(voted)[1] if voted else self.client_value  →  "
        "return min(voted)[1] if voted else self.client_value",
        "is_chosen: return len(self.votes) >= self.majority  →  return len(self.votes) >= self.majority - 1",
        "durable: accepted  →  (left out)",
        "receive: case Accepted(ballot) if ballot == self.ballot and self.proposal is not None:  →  "
        "case Accepted(ballot) if ballot == self.ballot:",
    ):
        assert line in lines


def test_every_mutant_changes_behavior():
    system = System(MajorityVote, 2, {0: "red", 1: "blue"}, network="lossy", crashes=1, restarts=1)
    original = {configuration: list(system.successors(configuration)) for configuration in explore(system)}
    for mutant in mutants(MajorityVote):
        other = system.replace(protocol=[mutant.protocol] * 2)
        try:
            assert any(list(other.successors(configuration)) != steps for configuration, steps in original.items())
        except ProtocolError:
            pass  # it raises where the original does not


def test_equivalent_mutants_are_omitted():
    """A node that sends only to itself never reaches the limit on messages from others."""

    class Alone(make_counter(1)):
        def propose(self, value):
            self.send(self.id, Say(value))

    system = System(Alone, 2, {0: 3, 1: 4})
    assert describe_mutants(Alone, system=system, max_states=1)  # an incomplete comparison keeps every mutant
    lines = describe_mutants(Alone, system=system)
    assert "receive: if self.heard < limit and sender != self.id:  →  if self.heard < limit:" in lines
    assert "receive: if self.heard < limit and sender != self.id:  →  if sender != self.id:" not in lines


def test_mutant_keeps_closure_and_super():
    counting_two = make_counter(2)
    small = System(counting_two, 2, {0: 1, 1: 2})
    (mutant,) = [
        m
        for m in mutants(counting_two, system=small, max_states=1)
        if m.after == "if self.heard <= limit and sender != self.id:"
    ]

    def find_maxima(protocol):
        graph = explore(System(protocol, 4, {i: i + 1 for i in range(4)}))
        states = [configuration.state(0) for configuration in graph]
        return max(state["heard"] for state in states), max(state["best"] for state in states)

    assert find_maxima(counting_two) == (2, 4) and find_maxima(mutant.protocol) == (3, 4)


def test_while_loops_are_not_mutated():
    assert not [mutant for mutant in mutants(Raft) if "last_applied" in mutant.before]


def test_original_protocol_is_unchanged():
    before = len(explore(System(within(Synod, 1), 3, {0: "red"}, network="lossy")))
    assert mutants(Synod) and len(explore(System(within(Synod, 1), 3, {0: "red"}, network="lossy"))) == before


def test_invalid_input_raises():
    with pytest.raises(ProtocolError, match="must be a Node subclass"):
        mutants(MajorityVote.__name__)
    names = {"Node": Node}
    exec("class Typed(Node):\n    def receive(self, sender, message):\n        self.decide(1)", names)
    with pytest.raises(ProtocolError, match="has no node of class Synod; pass a system="):
        mutants(Synod, system=System(MajorityVote, 2))
    with pytest.raises(ProtocolError, match="source of Typed.receive cannot be found"):
        mutants(names["Typed"])
