"""The API reference lists every public name, with its source and its errors."""

import ast
import inspect
import re
import subprocess
import sys
import textwrap
from importlib import import_module

import pytest

import consensus_lab
from consensus_lab import HandlerError, Node, StateGraph, System, checker, protocols, runtime, viz
from consensus_lab.model.introspection.source import is_written_by_dataclass
from tools.notebooks import BOOK

SUFFIXES = "", *".checker .runtime .simulation .viz .widgets".split()
UNPUBLISHED = protocols.CoordinatedMachine, protocols.TieBreakVote  # The book makes these up, to show them fail.
ALGORITHMS = (
    consensus_lab.explore, consensus_lab.fuzz, StateGraph.valency, StateGraph.two_way_steps, checker.linearize,
    checker.Linearizable, protocols.at_least, protocols.majorities, protocols.Machine, protocols.ExactlyOnce,
    runtime.WriteOnce, viz.plot_run,
)  # fmt: skip


def find_documented_objects():
    for path in (BOOK / "reference" / "api").glob("*.md"):
        for module, block in re.findall(r"currentmodule:: (\S+)([^`]*)", path.read_text(encoding="utf-8")):
            for name in re.findall(r"(?:auto\w+|data):: (\w+)", block):
                yield getattr(import_module(module), name)


def read_section(documented, title):
    """Return the text of a section of an object's own docstring, or an empty string."""
    _summary, *parts = re.split(r"^(.+)\n-{3,}$", inspect.cleandoc(documented.__doc__ or ""), flags=re.MULTILINE)
    return dict(zip(parts[::2], parts[1::2])).get(title, "")


def find_documented_functions():
    """Yield each function, constructor and method in the reference, and the objects whose docstrings cover it."""
    for path in (BOOK / "reference" / "api").glob("*.md"):
        for module, block in re.findall(r"currentmodule:: (\S+)([^`]*)", path.read_text(encoding="utf-8")):
            for name, has_members, listed in re.findall(r"auto\w+:: (\w+)(\n +:members:(.*))?", block):
                owner = getattr(import_module(module), name)
                if inspect.isfunction(owner):
                    yield owner, [owner]
                    continue
                names = ["__init__", "__post_init__"]
                if has_members:
                    names += re.findall(r"\w+", listed) or [key for key in vars(owner) if not key.startswith("_")]
                for method in (getattr(owner, key) for key in names if key in vars(owner)):
                    if hasattr(method, "__code__") and not is_written_by_dataclass(method.__code__):
                        yield method, [method, owner]


def find_raised_errors(function):
    """Yield the name of each error that a function raises itself, or through one of the `require` helpers."""
    for node in ast.walk(ast.parse(textwrap.dedent(inspect.getsource(function)))):
        match node:
            case ast.Raise(exc=ast.Call(func=ast.Name(name))) if name.endswith("Error"):
                yield name
            case ast.Call(func=ast.Name(name) | ast.Attribute(attr=name)) if re.match("_?(require|validate)", name):
                yield "ProtocolError"


def test_published_protocols_and_algorithms_cite_their_sources():
    classes = [cls for cls in find_documented_objects() if inspect.isclass(cls) and issubclass(cls, Node)]
    published = [cls for cls in classes if ".protocols." in cls.__module__ and cls not in UNPUBLISHED]
    assert protocols.Raft in published
    uncited = [
        item.__name__ for item in (*published, *ALGORITHMS) if "https://" not in read_section(item, "References")
    ]
    assert not uncited, (
        f"each docstring must have a References section with an https:// URL, but these don't: {', '.join(uncited)}; "
        "add the paper's address, or list a protocol that has no paper in UNPUBLISHED"
    )


def test_raised_errors_are_documented():
    functions = dict(find_documented_functions())
    assert set(find_raised_errors(Node.send)) == {"TypeError", "ValueError"} and Node.send in functions
    missing = []
    for function, owners in functions.items():
        lines = [line for owner in owners for line in read_section(owner, "Raises").splitlines()]
        for error in set(find_raised_errors(function)) - {"NotImplementedError"}:
            if error.replace("FileNotFoundError", "OSError") not in lines:
                missing.append((function.__qualname__, error))
    assert missing == []


@pytest.mark.parametrize(
    "action, arguments",
    [
        ("send", (9, protocols.Read())),
        ("send", (0, "hello")),
        ("broadcast", ("hello",)),
        ("decide", (None,)),
        ("set_timer", ("retry", 0)),
        ("choose", ((),)),
    ],
)
def test_action_fails_its_handler_with_a_documented_error(action, arguments):
    class Careless(protocols.MajorityVote):
        def propose(self, value):
            getattr(self, action)(*arguments)

    with pytest.raises(HandlerError) as raised:
        consensus_lab.simulate(System(Careless, 1, {0: "red"}))
    assert type(raised.value.__cause__).__name__ in read_section(getattr(Node, action), "Raises").splitlines()


@pytest.mark.parametrize("suffix", SUFFIXES)
def test_exports_are_documented(suffix):
    package, documented = import_module(f"consensus_lab{suffix}"), list(find_documented_objects())
    assert [name for name in package.__all__ if getattr(package, name) not in documented] == [], (
        "list each public name on a page in book/reference/api/"
    )


@pytest.mark.parametrize("suffix", ["", ".paxos", ".raft", ".replication", ".voting"])
def test_protocols_and_their_messages_are_listed(suffix):
    page = (BOOK / "reference" / "api" / "protocols.md").read_text(encoding="utf-8")
    listed = re.findall(r"(?::: |`)(\w+)", page)
    assert set(import_module(f"consensus_lab.protocols{suffix}").__all__) <= set(listed), (
        "list each protocol and message in book/reference/api/protocols.md"
    )


def test_each_protocol_is_exported_by_its_own_package():
    protocols = import_module("consensus_lab.protocols")
    for cls in map(vars(protocols).get, protocols.__all__):
        if isinstance(cls, type) and issubclass(cls, Node):
            package, _, _ = cls.__module__.rpartition(".")
            assert cls.__name__ in getattr(import_module(package), "__all__", ()), f"export it from {package}"


@pytest.mark.ci
def test_first_page_example_finds_a_split_vote(tmp_path):
    page = (BOOK / "reference" / "api.md").read_text(encoding="utf-8")
    [code] = re.findall(r"```python\n([^`]*)```", page)
    output = subprocess.check_output([sys.executable, "-X", "utf8", "-c", code], cwd=tmp_path, encoding="utf-8")
    results = re.findall(r"^(\w+) +(holds|VIOLATED)", output, re.MULTILINE)
    assert results == [("Agreement", "holds"), ("Validity", "holds"), ("Termination", "VIOLATED")]
    assert (tmp_path / "split_vote.html").is_file()
