"""Existing systems and runs stay valid when a notebook cell redefines their classes."""

import gc
import sys
import weakref
from types import ModuleType

import pytest

from consensus_lab import Run, System, explore, simulate

CELL = """
from consensus_lab import Message, Node

class VoteFor(Message):
    value: str

def value_of(message):
    return message.value if isinstance(message, VoteFor) else None

class Vote(Node):
    vote: str | None = None
    def propose(self, value):
        self.broadcast(VoteFor(value))
    def receive(self, sender, message):
        match message:
            case VoteFor(value) if self.vote is None:
                self.vote = value
                self.decide(value_of(message))
"""
PROPOSALS = {0: "red", 1: "blue"}


@pytest.fixture
def cell(monkeypatch):
    """Return a function that executes source code in a notebook-like module."""
    module = ModuleType("a_notebook")
    monkeypatch.setitem(sys.modules, "a_notebook", module)

    def run(text=CELL):
        exec(text, vars(module))
        return module

    return run


def test_lazy_run_keeps_old_classes(cell):
    system = System(cell().Vote, 3, PROPOSALS)
    run, expected = simulate(system, 3), simulate(system, 3).decisions
    fresh = simulate(System(system.classes[0], 3, PROPOSALS), 3)
    new = cell().Vote
    assert new is not system.classes[0]
    assert run.decisions == fresh.decisions == expected == simulate(System(new, 3, PROPOSALS), 3).decisions


def test_old_system_remains_usable(cell):
    system = System(cell().Vote, 3, PROPOSALS)
    prefix, graph = simulate(system, 4).rewind(3), explore(system)
    for _ in range(2):
        cell()
        assert simulate(system, 5).decisions and prefix.then(*system.enabled_events(prefix.last)[:1]).last
        assert simulate(system, 5, after=prefix).decisions
        assert str(explore(system)) == str(graph) and len(graph.stuck) == len(explore(system).stuck)


def test_current_class_sees_redefined_messages(cell):
    old = cell().Vote
    simulate(System(old, 3, PROPOSALS), 1)
    messages, _, node = CELL.partition("class Vote(Node)")
    module = cell(messages)  # redefine only the messages
    system = System(old, 3, PROPOSALS)
    run = Run(system).then(*system.enabled_events(system.initial())[:1])
    assert isinstance(run.last.in_flight[0].message, module.VoteFor) and simulate(system, 2).decisions
    cell("from consensus_lab import Message, Node\nclass Vote(Node)" + node)  # then only the node class
    assert simulate(system, 3).decisions == simulate(System(module.Vote, 3, PROPOSALS), 3).decisions


def test_edited_protocol_does_not_affect_old_run(cell):
    system = System(cell().Vote, 3, PROPOSALS)
    lazy = simulate(system, 3)
    changed = cell(CELL.replace("decide(value_of(message))", "decide('green')")).Vote
    assert set(simulate(System(changed, 3, PROPOSALS), 3).decisions.values()) == {"green"}
    assert "green" not in lazy.decisions.values()


def test_old_class_does_not_retain_unreferenced_globals(cell):
    module = cell(CELL + "table = set(range(1000))")
    system, large_value = System(module.Vote, 3, PROPOSALS), weakref.ref(module.table)
    cell(CELL + "del table")
    gc.collect()
    assert large_value() is None
    assert simulate(system).decisions


def test_replaced_classes_are_garbage_collected(cell):
    module = cell()
    System(module.Vote, 3, PROPOSALS)
    old_classes = weakref.WeakSet([module.Vote, module.VoteFor])
    cell()
    gc.collect()
    assert not old_classes


def test_old_message_class_survives_collection_during_rerun(cell):
    module = cell()
    system, old_message = System(module.Vote, 3, PROPOSALS), weakref.ref(module.VoteFor)
    cell(CELL.replace("class Vote(", "import gc; gc.collect()\nclass Vote("))
    assert type(simulate(system).message_records[0].envelope.message) is old_message()
