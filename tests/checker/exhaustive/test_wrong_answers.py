"""Ordinary mistakes in a protocol or a notebook that must never lead to a wrong answer."""

import random
from collections import Counter
from dataclasses import dataclass, field
from enum import Enum
from itertools import permutations
from typing import NamedTuple

import pytest

from consensus_lab import (
    Agreement,
    Message,
    Node,
    ProtocolError,
    System,
    Validity,
    every_step,
    explore,
    fuzz,
    never,
    simulate,
)


class Vote(Message):
    value: object


class Role:
    def __init__(self, name):
        self.name = name


FOLLOWER, LEADER = Role("follower"), Role("leader")


class Peer(Node):
    def receive(self, sender, message):
        pass


class StoresConstant(Peer):
    role: object = None

    def propose(self, value):
        self.role = LEADER


class NestsConstant(Peer):
    roles: dict = {}

    def propose(self, value):
        self.roles[self.id] = [LEADER]


class SendsConstant(Peer):
    def propose(self, value):
        self.send(1, Vote(LEADER))


class DefaultsToConstant(Peer):
    role: Role = FOLLOWER

    def propose(self, value):
        self.decide(self.role == FOLLOWER)


class InitializesToConstant(Peer):
    def __init__(self):
        self.role = FOLLOWER

    def propose(self, value):
        self.decide(self.role == FOLLOWER)


@pytest.mark.parametrize("check", [explore, fuzz, simulate])
@pytest.mark.parametrize(
    "protocol", [StoresConstant, NestsConstant, SendsConstant, DefaultsToConstant, InitializesToConstant]
)
def test_copy_of_a_constant_that_compares_by_identity_is_refused(protocol, check):
    with pytest.raises(ProtocolError, match="(LEADER|FOLLOWER|role) compares by identity.*an Enum or a @dataclass"):
        check(System(protocol, 2, {0: "red"}))


def test_property_cannot_compare_a_field_with_such_a_constant():
    class Leads(Peer):
        role: object = None

        def propose(self, value):
            self.role = Role("leader")

    with pytest.raises(ProtocolError, match="LEADER compares by identity"):
        explore(System(Leads, 2, {0: "red"}), properties=[never(lambda c: c[0].role == LEADER, "Never leads")])


class Color(Enum):
    RED = 1


@dataclass(frozen=True)
class Title:
    name: str


class Rank(NamedTuple):
    name: str


@pytest.mark.parametrize("constant", [Color.RED, Title("leader"), Rank("leader")])
def test_immutable_constant_is_recognized_in_a_later_step(constant):
    class Remembers(Node):
        role: object = None

        def propose(self, value):
            self.role = constant
            self.send(self.id, Vote(constant))

        def receive(self, sender, message):
            self.decide(self.role == message.value == constant and self.role is constant)

    system = System(Remembers, 1, {0: "red"})
    assert explore(system).valency(system.initial()) == {True}


class Quorum(Node):
    quorum = 2
    votes: dict = {}

    def propose(self, value):
        self.broadcast(Vote(value))

    def receive(self, sender, message):
        self.votes[sender] = message.value
        if len(self.votes) == self.quorum:
            self.decide(min(self.votes.values()))


COLORS = {0: "red", 1: "blue", 2: "green"}


def summarize(graph):
    return str(graph), [str(run) for run in (*graph.violations.values(), *graph.stuck)], len(graph)


@pytest.mark.parametrize("first, second, crashes", [(2, 3, 0), (3, 1, 1)])
def test_result_is_unchanged_by_a_later_setting(first, second, crashes, monkeypatch):
    system = System(Quorum, 3, COLORS, crashes=crashes)
    monkeypatch.setattr(Quorum, "quorum", first)
    expected, unread, partial = summarize(explore(system)), explore(system), explore(system, max_states=20)
    monkeypatch.setattr(Quorum, "quorum", second)
    assert summarize(explore(system)) != expected
    assert summarize(unread) == expected
    with pytest.raises(ProtocolError, match="Quorum.quorum has changed; call explore again"):
        partial.resume()
    assert Quorum.quorum == second
    monkeypatch.setattr(Quorum, "quorum", first)
    assert summarize(partial.resume()) == expected


def test_fuzz_result_is_unchanged_by_a_later_setting(monkeypatch):
    result = fuzz(System(Quorum, 3, COLORS), properties=[Agreement()])
    monkeypatch.setattr(Quorum, "quorum", 3)
    assert result.results["Agreement"].status == "violated" and Agreement().check(result.run.last)


def test_step_sees_a_setting_that_changed_since_the_same_step(monkeypatch):
    system = System(Quorum, 3, COLORS)
    start = system.initial()
    proposed = system.step(start, system.enabled_events(start)[0])
    delivery = system.enabled_events(proposed)[-1]
    assert system.step(proposed, delivery)[2].decided is None
    monkeypatch.setattr(Quorum, "quorum", 1)
    assert system.step(proposed, delivery)[2].decided == "red"


@pytest.mark.parametrize("check", [explore, fuzz, simulate])
def test_randomness_in_init_is_refused(check):
    class Stubborn(Peer):
        def __init__(self):
            self.value = random.Random().getrandbits(128)

        def start(self):
            self.decide(self.value)

    with pytest.raises(ProtocolError, match=r"in __init__\(\): when called twice"):
        check(System(Stubborn, 3))


@pytest.mark.parametrize("name, value", [("n", 4), ("crashes", 1), ("network", "lossy"), ("proposals", {0: "red"})])
def test_setting_of_a_system_cannot_be_assigned(name, value):
    system = System(Quorum, 3, COLORS)
    with pytest.raises(ProtocolError, match=rf"make a copy with system.replace\({name}="):
        setattr(system, name, value)
    expected = System(**{"protocol": Quorum, "n": 3, "proposals": COLORS, name: value})
    assert system.replace(**{name: value}).is_equivalent(expected)


def test_message_can_be_a_frozen_dataclass():
    @dataclass(frozen=True)
    class Append(Message):
        entries: list
        term: int = 1

    class Appends(Node):
        def propose(self, value):
            self.broadcast(Append([value]))

        def receive(self, sender, message):
            self.decide(message.entries[0])

    assert explore(System(Appends, 2, {0: "red"}))
    with pytest.raises(AttributeError, match="cannot assign"):
        Append([]).term = 2


def test_nodes_of_configurations_compare_by_state():
    one_node = every_step(lambda before, after: sum(a != b for a, b in zip(before, after)) <= 1, name="One node")
    always_a = every_step(lambda before, after: before[0] != after[0], name="Always A")
    graph = explore(System(Quorum, 3, COLORS), properties=[one_node, always_a])
    assert [result.status for result in graph.results] == ["holds", "violated"]


def test_node_cannot_change_its_class():
    class Switches(Peer):
        def propose(self, value):
            self.__class__ = Peer

    with pytest.raises(ProtocolError, match="self.__class__ is read-only"):
        explore(System(Switches, 1, {0: "red"}))


def test_randomness_in_a_default_factory_is_refused():
    @dataclass
    class Link:
        is_lost: bool = field(default_factory=lambda: random.random() < 1e-9)

    class Flaky(Peer):
        def propose(self, value):
            self.decide(Link().is_lost)

    with pytest.raises(ProtocolError, match="uses random numbers"):
        explore(System(Flaky, 1, {0: "red"}))


def test_string_is_not_a_list_of_valid_values():
    with pytest.raises(ProtocolError, match=r"write also=\['abort'\]"):
        Validity(also="abort")


def test_list_can_be_looked_up_before_it_is_proposed():
    graph = explore(System(Quorum, 1, {0: [1]}), properties=[never(lambda c: [1] in c.proposed, "Never")])
    assert len(graph.violations["Never"]) == 1


class MostCommon(Quorum):
    def receive(self, sender, message):
        self.votes[sender] = message.value
        if len(self.votes) == len(self.nodes):
            self.set_timer("count")

    def timeout(self, name):
        self.decide(Counter(self.votes.values()).most_common(1)[0][0])


@pytest.mark.slow
@pytest.mark.parametrize("colors", sorted(set(permutations(["red", "red", "blue", "blue"]))))
def test_tie_broken_by_arrival_violates_agreement(colors):
    system = System(MostCommon, 4, dict(enumerate(colors)), timeouts=2)
    assert explore(system, properties=[Agreement()], stop_on_violation=True).results["Agreement"].status == "violated"
