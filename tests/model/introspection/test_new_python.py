"""Code that only Python 3.14 or 3.15 allows works as its older equivalent does."""

import copy
import os
import subprocess
import sys
from collections import ChainMap, UserDict
from dataclasses import dataclass
from types import MappingProxyType
from typing import TYPE_CHECKING, ClassVar

import pytest

from consensus_lab import Message, Node, ProtocolError, Run, System, explore, simulate
from consensus_lab.model.introspection.new_types import FrozenDict, Sentinel
from consensus_lab.protocols import MajorityVote
from consensus_lab.widgets import Experiment, Figure
from tests.pyodide import run_in_pyodide

if TYPE_CHECKING:
    from collections.abc import Hashable

needs_315 = pytest.mark.skipif(sys.version_info < (3, 15), reason="this code needs Python 3.15")


class Offer(Message):
    value: Hashable
    cause: Offer | None = None
    path: list[Offer] = []


class Relay(Node):
    def propose(self, value):
        self.broadcast(Offer(value))

    def receive(self, sender, message):
        self.decide(message.value)


def summarize(protocol, proposals, n=2):
    """Return what a search, a saved run and a figure make of a protocol."""
    system = System(protocol, n, proposals)
    graph, run = explore(system), simulate(system, seed=0)
    loaded = Run.from_json(run.to_json(), protocol)
    assert loaded.events == run.events and loaded.decisions == run.decisions
    [[scene]] = Figure(run, "A run").payload["entries"][0]["seeds"]
    captions = [step["caption"] for step in scene["steps"]]
    return str(graph), len(graph), str(run), captions, scene["ending"]


def run_script(folder, source, **modules):
    for name, text in {"script": source, **modules}.items():
        path = folder / f"{name.replace('__', '/')}.py"
        path.parent.mkdir(exist_ok=True)
        path.write_text(text, encoding="utf-8")
    environment = os.environ | {"PYTHONDONTWRITEBYTECODE": "1"}
    process = subprocess.run([sys.executable, "script.py"], cwd=folder, env=environment, capture_output=True, text=True)
    assert process.returncode == 0, process.stderr
    return process


# -- Annotations and type parameters --


def test_annotation_may_name_what_does_not_exist_yet():
    class Keeper(Relay):
        LIMIT: ClassVar[Hashable] = 3
        last: Later | None = None

        def __init__(self, extra: Hashable = 0) -> None:
            self.extra = extra

    class Later(Message):
        pass

    assert list(Keeper.state_defaults) == ["last"]
    assert Offer("red").path is not Offer("red").path
    assert copy.replace(Offer("red", Offer("tan")), value="blue") == Offer("blue", Offer("tan"))
    assert "VIOLATED" not in summarize(Keeper(extra=1), {0: "red"})[0]


def test_experiment_does_not_evaluate_annotations():
    def measure(size: Hashable = 2):
        return {"double": 2 * size}

    assert Experiment(measure, size=[1, 2]).sliders["size"].value == 2


@dataclass
class Box[T]:
    item: T


def test_type_argument_leaves_no_trace():
    def create(box):
        class Boxer(Relay):
            kept: Box[str] | None = None

            def receive(self, sender, message):
                self.kept = box(message.value)
                self.decide(self.kept)

        return Boxer

    assert summarize(create(Box[str]), {0: "red"}) == summarize(create(Box), {0: "red"})


def test_code_behind_a_type_argument_is_checked():
    seen = []

    class Leaky[T]:
        def __init__(self):
            seen.append(1)

    alias = Leaky[str]

    class Leaker(Relay):
        def propose(self, value):
            alias()

    with pytest.raises(ProtocolError, match="changes seen"):
        explore(System(Leaker, 2, {0: "red"}))


def test_figure_traces_a_generic_handler():
    class Generic(Relay):
        heard: int = 0

        def receive[T: Offer](self, sender: int, message: T):
            self.heard += 1
            self.decide(message.value)

    figure = Figure(simulate(System(Generic, 2, {0: "red"}), seed=0), "A run", code=True)
    assert "self.heard += 1" in str(figure.payload)


def test_collected_source_defines_a_base_before_the_subclass_that_it_names(tmp_path):
    source = """
from consensus_lab import Message, Node
from consensus_lab.user_code import collect_source
type Color = str
class Ask(Message):
    color: Color
    answer: Reply | None = None
class Reply(Ask):
    pass
class Asker(Node):
    def propose(self, value):
        self.broadcast(Ask(value))
print(collect_source([Asker]))
"""
    names = {}
    exec(run_script(tmp_path, source).stdout, names)
    assert issubclass(names["Reply"], names["Ask"]) and "Color" in names


# -- Warnings --


def test_invalid_escape_is_not_reported_again(tmp_path):
    source = r"""
import sys
label = "$\sigma$"
from consensus_book.printed.digest import compute_digest
from consensus_lab import Node, System, never, simulate
from consensus_lab.widgets import Figure
class Alone(Node):
    def receive(self, sender, message): pass
    def propose(self, value):
        self.decide(value)
never(lambda c: len(c.decisions) > 1)
run = simulate(System(Alone, 2, {0: "red"}), seed=0)
Figure(run, "A run")
compute_digest([run])
"""
    assert run_script(tmp_path, source).stderr.count("SyntaxWarning") == 1


# -- Tables of helpers --

TABLES = [dict, MappingProxyType, ChainMap, UserDict, pytest.param(FrozenDict, marks=needs_315)]


@pytest.mark.parametrize("mapping", TABLES)
def test_tie_is_found_inside_a_table(mapping):
    table = mapping({"pick": lambda: max({"red", "tan"}, key=len)})

    class Longest(Relay):
        def propose(self, value):
            self.decide(table["pick"]())

    assert explore(System(Longest, 2, {0: "red", 1: "tan"})).results["Agreement"].status == "violated"


@pytest.mark.parametrize("mapping", TABLES)
def test_shared_list_is_found_inside_a_table(mapping):
    table = mapping({"seen": []})

    class First(Relay):
        def propose(self, value):
            table["seen"].append(value)

    with pytest.raises(ProtocolError, match="all nodes and schedules share"):
        explore(System(First, 2, {0: "red"}))


# -- frozendict --


def create_collector(mapping, pick):
    class Collector(Relay):
        votes: dict = mapping()

        def receive(self, sender, message):
            assert isinstance(self.votes, mapping)
            self.votes = self.votes | {sender: message.value}
            if len(self.votes) == len(self.nodes):
                self.decide(pick(self.votes))

    return Collector


COLORS = {0: "red", 1: "tan", 2: "blue"}


@needs_315
def test_frozendict_field_is_searched_and_shown_as_a_dict_is():
    def pick(votes):
        return min(votes.values())

    assert summarize(create_collector(FrozenDict, pick), COLORS, 3) == summarize(
        create_collector(dict, pick), COLORS, 3
    )


@needs_315
@pytest.mark.parametrize(
    "reveal",
    [
        list, reversed, dict, repr, copy.copy, copy.deepcopy, FrozenDict, lambda votes: votes.copy(),
        lambda votes: votes.keys(), lambda votes: votes.values(), lambda votes: votes.items(), lambda votes: {**votes},
        lambda votes: votes | {}, lambda votes: {} | votes, lambda votes: FrozenDict() | votes,
        lambda votes: FrozenDict.fromkeys(votes),
    ],
)  # fmt: skip
def test_order_of_a_frozendict_is_that_of_arrival(reveal):
    class Late(create_collector(FrozenDict, len)):
        def receive(self, sender, message):
            self.votes |= {sender: message.value}
            if len(self.votes) == 2:
                self.set_timer("decide")

        def timeout(self, name):
            self.decide(str(list(reveal(self.votes))))

    system = System(Late, 2, {0: "red", 1: "tan"}, timeouts=2)
    assert explore(system).results["Agreement"].status == "violated"


@needs_315
def test_equal_frozendicts_are_equal_in_any_order():
    first, second = FrozenDict(a=1, b=2), FrozenDict(b=2, a=1)
    for wrap in (lambda value: value), (lambda value: {value}), (lambda value: {value: 0, FrozenDict(aa=0): 1}):
        assert Offer(wrap(first)) == Offer(wrap(second)) and hash(Offer(wrap(first))) == hash(Offer(wrap(second)))
    assert explore(System(Relay, 2, {0: first, 1: second})).results


@needs_315
def test_list_inside_a_frozendict_is_copied_and_may_change():
    class Appender(Relay):
        log: list = [FrozenDict(items=[index]) for index in range(10)]

        def receive(self, sender, message):
            self.log[0]["items"].append(sender)

    run = simulate(System(Appender, 2, {0: "red", 1: "tan"}), seed=0)
    assert sorted(run.last[0].log[0]["items"]) == [0, 0, 1] and run.configurations[0][0].log[0]["items"] == [0]


@pytest.mark.ci
@pytest.mark.parametrize("value", ['{"frozendict": []}', '{"sentinel": ["NONE"]}'])
def test_older_python_says_what_a_saved_run_needs(value):
    text = simulate(System(MajorityVote, 1, {0: "red"}), seed=0).to_json().replace('"red"', value)
    source = f"""
from consensus_lab import ProtocolError, Run, protocols
try:
    Run.from_json({text!r})
except ProtocolError as error:
    print(error)
"""
    assert "needs Python 3.15" in run_in_pyodide(source)


# -- sentinel --


def create_first_wins(empty, other=None):
    class FirstWins(Relay):
        winner: object = empty
        spare: object = other

        def propose(self, value):
            self.broadcast(Offer((value, empty)))

        def receive(self, sender, message):
            value, marker = message.value
            if self.winner is empty and marker is empty:
                self.winner = value
                self.decide(value)

    return FirstWins


@needs_315
def test_sentinel_stays_itself():
    verdicts, _, transcript, _, ending = summarize(create_first_wins(Sentinel("MISSING")), {0: "red"})
    assert "VIOLATED" not in verdicts and "(red, MISSING)" in transcript and "decided red" in ending


@needs_315
def test_saved_run_does_not_guess_between_sentinels_of_one_name():
    other = Sentinel("EMPTY")
    other.__module__ = "elsewhere"
    protocol = create_first_wins(Sentinel("EMPTY"), other)
    with pytest.raises(ProtocolError, match="several sentinels are named 'EMPTY'"):
        Run.from_json(simulate(System(protocol, 2, {0: other}), seed=0).to_json(), protocol)


@needs_315
def test_sentinel_whose_cell_was_run_again_is_refused():
    marker = Sentinel("EMPTY")

    class Stale(Relay):
        winner: object = marker

        def receive(self, sender, message):
            if self.winner is marker:
                self.decide(message.value)

    marker = Sentinel("EMPTY")
    with pytest.raises(ProtocolError, match="one sentinel named EMPTY.*rerun the cells"):
        explore(System(Stale, 2, {0: "red"}))


# -- lazy import --

LAZY = """
from consensus_lab import Node, ProtocolError, System, explore
lazy {statement}
class Decide(Node):
    def receive(self, sender, message): pass
    def propose(self, value):
        self.decide({expression})
try:
    print(explore(System(Decide, 2, {{0: "red", 1: "tan"}})).results["Agreement"].status)
except ProtocolError as error:
    print(error)
"""
HELPERS = "lazy import statistics\nfirst = lambda: statistics.mode(['red'])\ntie = lambda: max({'red', 'tan'}, key=len)"


@needs_315
@pytest.mark.parametrize(
    ("statement", "expression", "expected"),
    [
        ("from statistics import mode", "mode(['red'])", "holds"),
        ("import random", "random.choice([value])", "uses random numbers"),
        ("from time import time", "time() and value", "no clock"),
        ("import mine.helpers", "mine.helpers.first()", "holds"),
        ("import mine.helpers", "mine.helpers.tie()", "violated"),
        ("import not_installed", "'red' if value else not_installed", "holds"),
    ],
)
def test_lazy_import_is_judged_as_an_import_is(statement, expression, expected, tmp_path):
    source = LAZY.format(statement=statement, expression=expression)
    assert expected in run_script(tmp_path, source, mine__helpers=HELPERS).stdout


@needs_315
def test_saved_run_opens_if_its_classes_are_imported_lazily(tmp_path):
    parts = """
from enum import Enum
from consensus_lab import Message
Color = Enum("Color", "RED")
EMPTY = sentinel("EMPTY")
class Note(Message):
    parts: tuple
"""
    source = """
from pathlib import Path
from consensus_lab import Node, Run, System, simulate
lazy from parts import EMPTY, Color, Note
class Sender(Node):
    def propose(self, value):
        self.broadcast(Note((Color.RED, EMPTY)))
    def receive(self, sender, message):
        self.decide(message.parts[1] is EMPTY)
path = Path("run.json")
if not path.exists():
    path.write_text(simulate(System(Sender, 2, {0: Note(())}), seed=0).to_json())
print(Run.from_json(path.read_text()))
"""
    first, second = (run_script(tmp_path, source, parts=parts).stdout for _ in range(2))
    assert first == second and "(RED, EMPTY)" in first
