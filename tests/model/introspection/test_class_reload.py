"""Running a notebook cell again, with or without an edit, never silently gives a wrong answer."""

import gc
import sys
import weakref
from types import ModuleType

import numpy as np
import pytest

from consensus_lab import ProtocolError, Run, Script, System, explore, fuzz, simulate, verdict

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


SUBCLASS = """
class Stubborn(Vote):
    def propose(self, value):
        self.send(self.id, VoteFor(value))
"""
CHECKS = [explore, simulate, fuzz, Script, lambda system: verdict(**system.arguments)]


@pytest.mark.parametrize("check", CHECKS)
def test_subclass_of_a_replaced_class_says_which_cell_to_rerun(cell, check):
    module = cell(CELL + SUBCLASS)
    old = System(module.Stubborn, 2, PROPOSALS)
    expected = str(explore(old))
    simulate(old)
    cell()
    for system in old, System(module.Stubborn, 2, PROPOSALS):
        with pytest.raises(ProtocolError, match="rerun the cell that defines Stubborn"):
            check(system)
    assert str(explore(System(cell(SUBCLASS).Stubborn, 2, PROPOSALS))) == expected


def test_old_system_survives_rerunning_a_class_and_its_subclass(cell):
    system = System(cell(CELL + SUBCLASS).Stubborn, 2, PROPOSALS)
    expected = str(explore(system))
    cell(CELL + SUBCLASS)
    assert str(explore(system)) == expected


def test_old_system_is_not_mixed_with_new_messages(cell):
    module = cell(CELL + SUBCLASS.replace("(Vote)", "(Node)") + "    def receive(self, sender, message): pass")
    alone = System(module.Vote, 2, PROPOSALS)
    together = System([module.Vote, module.Stubborn], proposals=PROPOSALS)
    cell()
    cell("from consensus_lab import never")
    cell("silent = never(lambda c: any(isinstance(e.message, VoteFor) for e in c.in_flight))")
    with pytest.raises(ProtocolError, match="one version of VoteFor"):
        explore(alone, properties=[module.silent])
    with pytest.raises(ProtocolError, match="one version of VoteFor"):
        simulate(together)


WITH_CONSTANT = CELL.replace("value_of(message))", "int(WINNERS[0]))") + "WINNERS = [1, 1]"


def test_class_that_is_extended_under_its_own_name_sees_an_edit(cell):
    simulate(System(cell(WITH_CONSTANT).Vote, 1, {0: "red"}))
    module = cell("class Vote(Vote): pass\nWINNERS = [2]")
    assert simulate(System(module.Vote, 1, {0: "red"})).decisions == {0: 2}


@pytest.mark.parametrize("network", ["reliable", "lossy"])
@pytest.mark.parametrize("container", [list, np.array])
@pytest.mark.parametrize(
    "resume",
    [
        lambda run: run.rewind(1).then(*run.events[1:]),
        lambda run: simulate(run.system, after=run.rewind(1)),
        lambda run: Script(run.rewind(1)).settle().run,
    ],
)
def test_resumed_run_sees_an_edited_constant(cell, resume, container, network):
    module = cell(WITH_CONSTANT)
    run = simulate(System(module.Vote, 2, {0: "red"}, network=network))
    for winner in 2, 3:
        module.WINNERS = container([winner, winner])
        run.system.is_quiescent(run.last)  # On a lossy network, this calls a handler first.
        assert resume(run).decisions == {0: 1, 1: winner}


def test_variable_with_the_name_of_a_field_makes_no_difference(cell):
    module = cell(CELL + "    def __init__(self): self.clock = Clock()\nclass Clock: pass\nclock = Clock()")
    graph = explore(System(module.Vote, 3, {0: "red"}), max_states=2)
    module.vote = np.arange(3)
    module.value = 3
    assert graph.resume(max_states=100).results


@pytest.mark.parametrize("check", CHECKS)
def test_default_from_a_replaced_enum_is_refused(cell, check):
    enum = "from enum import Enum\nclass Role(Enum):\n    IDLE = 1"
    module = cell(enum + CELL.replace("None = None", "Role = Role.IDLE").replace("is None:", "== Role.IDLE:"))
    assert simulate(System(module.Vote, 2, PROPOSALS)).decisions
    cell(enum)
    with pytest.raises(ProtocolError, match="rerun the cells below the one that defines Role"):
        check(System(module.Vote, 2, PROPOSALS))


@pytest.mark.parametrize("resume", [lambda run: simulate(run.system, after=run), lambda run: Script(run).settle()])
def test_run_with_a_replaced_message_in_flight_is_not_resumed(cell, resume):
    run = simulate(System(cell().Vote, 2, {0: "red"})).rewind(1)
    cell(CELL.partition("class Vote(Node)")[0])
    with pytest.raises(ProtocolError, match="one version of VoteFor"):
        resume(run)


def test_old_message_inside_a_frozen_dataclass_is_noticed(cell):
    module = cell(CELL + "from dataclasses import dataclass\n@dataclass(frozen=True)\nclass Parcel:\n    item: object")
    parcel = module.Parcel(module.VoteFor("red"))
    with pytest.raises(ProtocolError, match="VoteFor"):
        simulate(System(cell().Vote, 3, {0: parcel}))
