"""How counterexamples read for protocols that know nothing about printing."""

from collections import deque
from dataclasses import dataclass, field
from enum import Enum, IntEnum
from typing import Final, NamedTuple, NewType, TypedDict

import pytest

from consensus_lab import (
    Crash,
    Message,
    Node,
    NodeId,
    Propose,
    Run,
    System,
    Termination,
    explore,
    fuzz,
    never,
    simulate,
    verdict,
)
from consensus_lab.protocols import Client, Raft
from consensus_lab.viz.scene.build import build_scene
from tests.model.small import DecidesEach

Status = Enum("Status", "ALIVE SUSPECT")
Level = IntEnum("Level", "LOW HIGH")


@dataclass
class Transaction:
    status: Status = Status.ALIVE
    keys: list = field(default_factory=list)


@dataclass(frozen=True)
class Lease:
    holder: NodeId
    status: Status


class Record(NamedTuple):
    term: int
    command: str


class Clock:
    def __init__(self, ticks):
        self.ticks, self.name = ticks, "wall"


def list_effects(old, new, name="x", annotation=object):
    """Return the effects of a step in which node A replaces the value of a field."""
    members = {"__annotations__": {name: annotation}, name: old, "receive": lambda self, sender, message: None}
    cls = type("Changer", (Node,), members | {"propose": lambda self, value: setattr(self, name, value[0])})
    return "; ".join(Run(System(cls, 3)).then(Propose(0, [new])).effects(1))


@pytest.mark.parametrize(
    "old, new, expected",
    [
        ({"a": Status.ALIVE, "b": 1}, {"a": Status.SUSPECT, "b": 1}, "x[a] = SUSPECT"),
        ({"a": 1, "b": 2}, {"b": 2}, "del x[a]"),
        ({"a": 1}, {}, "x = {}"),
        ({"a": 1, "b": 2}, {"c": 3}, "x = {c: 3}"),
        ({"a": 1}, {"a": True}, "x[a] = True"),
        ({"a": {"b": [1]}}, {"a": {"b": [1, 2]}}, "x[a][b] += [2]"),
        ({7, 8}, {7, 8, 9}, "x |= {9}"),
        ({7, 8}, {7}, "x -= {8}"),
        ([5, 6, 7], [5, 9, 7], "x[1] = 9"),
        ([5, 6, 7], [5], "del x[1:3]"),
        ([5, 6, 7], [5, 9], "x[1:] = [9]"),
        (deque([5, 6, 7]), deque([6, 7]), "del x[0]"),
        ((1, 0), (2, 0), "x = (2, 0)"),
        ((5, 6), (5, 6, 7, 8), "x += (7, 8)"),
        ([], [Record(1, "put")], "x += [Record(term=1, command=put)]"),
        (None, Level.HIGH, "x = HIGH"),
        (None, [Lease(7, Status.ALIVE)], "x = [Lease(holder=7, status=ALIVE)]"),
        (Lease(0, Status.ALIVE), Lease(1, Status.ALIVE), "x.holder = B"),
        ({}, {7: Transaction()}, "x[7] = Transaction(status=ALIVE, keys=[])"),
        ({7: Transaction()}, {7: Transaction(Status.SUSPECT, ["k"])}, "x[7].status = SUSPECT; x[7].keys += [k]"),
        (Clock(1), Clock(2), "x.ticks = 2"),
    ],
)
def test_effects_show_the_part_that_changed(old, new, expected):
    assert list_effects(old, new) == expected


type Request = tuple[int, NodeId]
type Tree = dict[NodeId, Tree]
type Table[T] = dict[NodeId, T]


class Row(TypedDict):
    owner: NodeId
    count: int


@pytest.mark.parametrize(
    "annotation, old, new, expected",
    [
        (int, None, 1, "leader = 1"),
        (NodeId | None, None, 1, "leader = B"),
        ("NodeId | None", None, 1, "leader = B"),
        ("Undefined[", None, 1, "leader = 1"),
        (NodeId, 0, -1, "leader = -1"),
        (NodeId, 0, True, "leader = True"),
        (set[NodeId], 0, 2, "leader = 2"),
        (set[NodeId], {0}, {0, 2}, "leader |= {C}"),
        (dict[int, NodeId], {}, {1: 2}, "leader[1] = C"),
        (dict[NodeId, int], {}, {1: 2}, "leader[B] = 2"),
        (dict[int, set[NodeId]], {1: {0}}, {1: {0, 2}}, "leader[1] |= {C}"),
        (tuple[NodeId, ...], (0,), (0, 1, 2), "leader += (B, C)"),
        (list[Request], [], [(1, 1)], "leader += [(1, B)]"),
        (Request | None, None, (2, 0), "leader = (2, A)"),
        (Final[NodeId], 0, 1, "leader = B"),
        (NewType("Leader", NodeId), 0, 1, "leader = B"),
        (Table[int], {}, {1: 2}, "leader[B] = 2"),
        ("Mapping[NodeId, int]", {}, {1: 2}, "leader[B] = 2"),
        (Row | None, None, {"owner": 1, "count": 1}, "leader = {owner: B, count: 1}"),
        (list[NodeId] | dict[int, int], {}, {1: 2}, "leader[1] = 2"),
        (Tree, None, {0: {1: {}}}, "leader = {A: {B: {}}}"),
    ],
)
def test_integer_is_a_name_exactly_where_an_annotation_says_so(annotation, old, new, expected):
    assert list_effects(old, new, "leader", annotation) == expected


@pytest.mark.parametrize(
    "hook, message, effect",
    [
        (lambda value: f"#{value}", "Write #2", "store = #{2: 'x'}"),
        (lambda value: "same", "Write same", "store[2] = x"),
        (lambda value: value.keys(), "Write(slot=2)", "store = dict_keys([2])"),
    ],
)
def test_format_field_reaches_the_transcript(hook, message, effect):
    class Formatted(Member):
        @staticmethod
        def format_field(name, value):
            return hook(value) if name in ("store", "slot") else value

    run = simulate(System(Formatted, 3, {2: "go"}, network="fifo"))
    assert f"C → A {message}" in str(run) and run.effects(4) == [effect]


def test_formatted_log_is_told_entry_by_entry():
    text = str(simulate(System([Raft] * 3 + [Client], proposals={3: ("a", "b")}), until=40))
    assert "log += [T1 Entry(client=D, serial=2, command=b)]" in text and "match_index[B] = 2" in text


class State(Message):
    pred: int
    succs: list


class Suspect(Message):
    node: NodeId


class Write(Message):
    slot: int


class Member(Node):
    store: dict = {}
    heard: set[NodeId] = set()

    def __init__(self):
        self.members: dict[NodeId, Status] = dict.fromkeys(self.nodes, Status.ALIVE)

    def propose(self, value):
        for message in State(1, [3, 0]), Suspect(1), Write(self.id):
            self.send(0, message)

    def receive(self, sender, message):
        match message:
            case State():
                self.heard.add(sender)
            case Suspect(node):
                self.members[node] = Status.SUSPECT
            case Write(slot):
                self.store[slot] = "x"


SYSTEM = System(Member, 3, {2: "go"}, network="fifo")


def test_stuck_run_names_message_fields_and_shows_the_final_state():
    run = explore(SYSTEM, properties=[Termination()]).results["Termination"].run
    assert str(run).splitlines()[2:] == [
        "   2     1.00  C → A State(pred=1, succs=[3, 0]): heard |= {C}",
        "   3     1.50  C → A Suspect(node=B): members[B] = SUSPECT",
        "   4     2.00  C → A Write(slot=2): store[2] = x",
        "Final state:",
        "  A: store = {2: x}; heard = {C}; members = {A: ALIVE, B: SUSPECT, C: ALIVE}",
        "  B: store = {}; heard = {}; members = {A: ALIVE, B: ALIVE, C: ALIVE}",
        "  C: store = {}; heard = {}; members = {A: ALIVE, B: ALIVE, C: ALIVE}",
        "Termination is violated at step 4: no more progress is possible, and A, B and C have not decided",
    ]


def test_final_state_of_a_crashed_node_has_only_durable_fields():
    class Durable(Member):
        durable = ("store",)

    assert "\n  C: crashed; store = {}\n" in str(Run(System(Durable, 3, crashes=1)).then(Crash(2)))


def test_figures_name_the_same_things():
    scene = build_scene(explore(SYSTEM).results["Termination"].run)
    assert [step["caption"] for step in scene["steps"][1:]] == [
        "A receives State(pred=1, succs=[3, 0]) from C. It adds C to heard.",
        "A receives Suspect B from C. It sets members[B] to SUSPECT.",
        "A receives Write(slot=2) from C. It sets store[2] to x.",
    ]
    assert scene["messages"][0][-1] == [{"word": "pred"}, "1", {"word": "succs"}, "[3, 0]"]


CHECKS = {
    "explore": lambda properties: explore(SYSTEM, properties=properties),
    "fuzz": lambda properties: fuzz(SYSTEM, properties=properties, schedules=50, seconds=600),
    "verdict": lambda properties: verdict(
        Member, proposals={2: "go"}, network="fifo", crashes=0, properties=properties
    ),
}


@pytest.mark.parametrize("check", CHECKS.values(), ids=CHECKS)
def test_run_that_violates_several_properties_is_printed_once(check):
    properties = [never(lambda c: c[0].store, name="Stored"), never(lambda c: len(c[0].store) == 1, name="One")]
    text = check(properties).results.transcript()
    assert text.count("C proposes go") == 1
    assert "“Stored” is violated at step 4" in text and "“One” is violated at step 4" in text


def test_counterexample_that_starts_another_is_printed_as_part_of_it():
    properties = [never(lambda c: c[0].store, name="Stored"), never(lambda c: c[0].heard, name="Heard")]
    text = explore(SYSTEM, properties=properties).results.transcript()
    assert text.count("C proposes go") == 1
    assert [line.split(":")[0] for line in text.splitlines()[-2:]] == [
        "“Heard” is violated at step 2",
        "“Stored” is violated at step 4",
    ]


def test_different_counterexamples_are_all_printed():
    properties = [never(lambda c, i=i: c.crashed == {i}, name=f"Crash{i}") for i in (0, 1)]
    text = explore(SYSTEM.replace(crashes=1), properties=properties).results.transcript()
    assert "A crashes\n“Crash0” is violated" in text and "B crashes\n“Crash1” is violated" in text


def test_dict_is_printed_in_the_order_that_a_handler_sees():
    class Tally(Message):
        counts: dict

    class Reorders(Node):
        counts: dict = {"a": 1, "b": 2}

        def propose(self, value):
            self.counts["a"] = self.counts.pop("a")
            self.send(1, Tally(self.counts))

        def receive(self, sender, message):
            self.decide(next(iter(message.counts)))

    text = str(simulate(System(Reorders, 2, {0: "go"})))
    assert "go: counts = {b: 2, a: 1}" in text and "Tally(counts={b: 2, a: 1}): decides b" in text


def test_second_decision_is_an_effect():
    run = Run(System(DecidesEach, 1), [Propose(0, "red"), Propose(0, "red"), Propose(0, "blue")])
    assert [run.effects(step) for step in (1, 2, 3)] == [["decides red"], [], ["decides blue"]]


def test_control_characters_are_escaped():
    value = "café\x1b[2K\x08\t\x9b\u202e"
    run = Run(System(DecidesEach, 1, names=["A\x07"]), [Propose(0, "two\r\nlines"), Propose(0, value)])
    lines = str(run).split("\n")
    assert all((line.expandtabs() if "|" in line else line).isprintable() for line in lines)
    assert lines[1].endswith(r'A\x07 proposes "two\r\nlines": decides "two\r\nlines"')
    assert lines[-1].endswith(r'then "café\x1b[2K\x08\t\x9b\u202e"')
    assert "| got\tcafé" in str(run)


def test_report_escapes_control_characters():
    report = explore(System(DecidesEach, 2, {0: "red\x1b[2K", 1: "blue"})).results
    for text in str(report), str(report["Agreement"]):
        assert r"red\x1b[2K" in text and "\x1b" not in text
