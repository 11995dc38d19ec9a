"""Handlers that depend on more than their fields and arguments are rejected."""

import datetime
import itertools
import logging
import random
import sys
import time
import uuid
from enum import Enum
from random import choice
from time import monotonic
from types import ModuleType, SimpleNamespace

import pytest

from consensus_book.grading.submission import load_submission
from consensus_lab import Message, Node, Propose, ProtocolError, System, explore, simulate, verdict
from consensus_lab.model.engine.standalone import StandaloneNode
from tests.pyodide import run_in_pyodide

TOOLS = [explore, lambda system: simulate(system).last, lambda system: verdict(system.classes[0], 2)]
DISK, SETTINGS, TICKETS, COUNT = {"logs": [[]]}, SimpleNamespace(last=None), itertools.count(), 0
GENERATOR, settings = random.Random(0), ModuleType("settings")


class Words(Message):
    words: object


class Base(Node):
    taken: object = None
    shared = []
    total = 0

    def receive(self, sender, message):
        pass


class Phase(Enum):
    OPEN = 1

    def __init__(self, _):
        self.count, self.log = 0, []

    def advance(self):
        self.count += 1


def assign_enum_attribute(self, value):
    Phase.OPEN.last = value


def make_system(**handlers):
    return System(type("Faulty", (Base,), handlers), 2, {0: "red"})


def assign_global(self, value):
    global COUNT
    COUNT = 1


def create_global(self, value):
    global NEW
    NEW = 1


def assign_module_attribute(self, value):
    settings.retries = 1


def import_and_flip(self, value):
    from random import randrange

    self.decide(randrange(1))


def import_and_wait(self, value):
    import time as clock

    clock.sleep(0)


def import_and_look(self, value):
    from datetime import date

    date.today()


def assign_class_attribute(self, value):
    type(self).total += 1


def assign_global_attribute(self, value):
    SETTINGS.last = object()


def make_closures():
    count, seen = 0, []

    def assign(self, value):
        nonlocal count
        count = 1

    return assign, lambda self, value: seen.append(value)


def write_to_disk(value):
    DISK["logs"][0].append(value)


REJECTED = {
    "changes COUNT.*field": assign_global,
    "changes NEW": create_global,
    "changes retries": assign_module_attribute,
    "changes count": make_closures()[0],
    "changes seen": make_closures()[1],
    "changes DISK": lambda self, value: write_to_disk(value),
    "changes SETTINGS.last": assign_global_attribute,
    "changes Base.shared": lambda self, value: self.shared.append(value),
    "changes Faulty.total": assign_class_attribute,
    "changes Phase.OPEN.count": lambda self, value: Phase.OPEN.advance(),
    "changes Phase.OPEN.log": lambda self, value: Phase.OPEN.log.append(value),
    "changes Phase.OPEN.last": assign_enum_attribute,
    "changes a default argument": lambda self, value, seen=[]: seen.append(value),
    "uses random numbers.*self.choose": lambda self, value: random.random() < 1e-9 and self.decide(1),
    "uses random numbers": lambda self, value: self.decide(choice([1])),
    "uses random": lambda self, value: self.decide(GENERATOR.randrange(1)),
    "random numbers": import_and_flip,
    "can't control": lambda self, value: self.decide(uuid.uuid4() is None),
    "calls time.*set_timer": lambda self, value: self.decide(time.time() > 0),
    "calls sleep": import_and_wait,
    "calls date.today": import_and_look,
    "calls monotonic": lambda self, value: self.decide(monotonic() > 0),
    "calls datetime.now": lambda self, value: self.decide(datetime.datetime.now().year),
    "calls hash.*crc32": lambda self, value: self.decide(hash(value) is None),
    "called twice.*decides": lambda self, value: self.decide(id(self)),
    "called twice.*sets self.taken": lambda self, value: setattr(self, "taken", random.Random().random()),
    "called twice.*sends": lambda self, value: self.send(1 - self.id, Words(next(TICKETS))),
    "called twice.*options": lambda self, value: self.decide(self.choose([next(TICKETS), -1])),
    "called twice.*timers": lambda self, value: self.set_timer("t", 1 + next(TICKETS)),
}


@pytest.mark.parametrize("error", REJECTED)
@pytest.mark.parametrize("tool", TOOLS)
def test_impure_handler_is_rejected(error, tool):
    with pytest.raises(ProtocolError, match=error):
        tool(make_system(propose=REJECTED[error], timeout=lambda self, name: None))


def test_standalone_node_can_choose_but_not_use_the_global_generator():
    system = make_system(propose=lambda self, value: self.decide(self.choose([1, 2]) if value else random.random()))
    node = StandaloneNode(system, 0)
    node.start()
    node.handle(Propose(0, True))
    assert node.decisions in [(1,), (2,)]
    with pytest.raises(ProtocolError, match="uses random numbers"):
        node.handle(Propose(0, False))


def test_constants_can_be_read_and_changed_between_calls():
    weights = {"red": 1}
    system = make_system(propose=lambda self, value: self.decide(weights[value] + random.Random(1).randrange(1)))
    system.initial()
    weights["blue"] = 2
    assert simulate(system).decisions == {0: 1}


def test_field_can_share_a_name_with_a_module_or_a_function():
    class Clock(Base):
        def start(self):
            self.time, self.random, self.hash = 0, 0, 0

        def propose(self, value):
            logging.getLogger(__name__).warning("logging reads the clock")
            self.decide((self.time + self.random + self.hash, len({Words(value)}), str(datetime.timedelta(1))))

    assert explore(System(Clock, 1, {0: "red"})).results["Agreement"] and sys.getprofile() is None


def test_write_in_start_is_rejected_even_if_repeating_it_changes_nothing():
    registry = {}
    with pytest.raises(ProtocolError, match="changes registry"):
        explore(System(type("Early", (Base,), {"start": lambda self: registry.update({self.id: 0})}), 2))
    assert not registry


def test_submitted_code_is_checked():
    protocol = load_submission("""
from consensus_lab import Node
FIRST = {}
class Mine(Node):
    def propose(self, value):
        self.decide(FIRST.setdefault(0, value))
    def receive(self, sender, message):
        pass
""")["Mine"]
    with pytest.raises(ProtocolError, match="changes FIRST"):
        explore(System(protocol, 2, {0: "red"}))


@pytest.mark.slow
def test_garbage_collection_is_not_a_write_to_shared_state():
    """A message's annotations refer to the namespace of a class that ``@dataclass`` has discarded."""
    output = run_in_pyodide("""
import gc
from consensus_lab import Message, Node, System, simulate
gc.disable()
class Say(Message):
    value: str
class Collects(Node):
    def propose(self, value):
        gc.collect()
        self.broadcast(Say(value))
    def receive(self, sender, message):
        self.decide(message.value)
print(simulate(System(Collects, 1, {0: "red"})))
""")
    assert "decides red" in output
