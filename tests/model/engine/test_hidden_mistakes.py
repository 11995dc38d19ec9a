"""Mistakes that would otherwise give a verdict of "holds", and what a call leaves behind after Ctrl-C."""

import json
import queue
import random
import sys
from array import array
from collections import Counter
from importlib import import_module

import numpy as np
import pytest

from consensus_lab import Node, ProtocolError, Run, System, always, explore, simulate
from consensus_lab.model.engine.purity import Guard
from consensus_lab.model.introspection.debugging import CapturedOutput
from consensus_lab.model.introspection.source import is_installed
from consensus_lab.model.values.ordering import Trial, get_trial
from tests.model.plurality import check, count_with


class Ready(Node):
    def is_ready(self):
        return False

    def receive(self, sender, message):
        pass


@pytest.mark.parametrize("condition", [
    lambda c: all(node.is_ready for node in c),
    lambda c: not c[0].is_ready or True,
    lambda c: len([node for node in c if node.is_ready]) == 2,
    lambda c: all(node.is_ready != False for node in c),  # noqa: E712
    lambda c: c[0].is_ready != 1,
    lambda c: all(map(lambda node: node.decide, c)),  # noqa: C417
])  # fmt: skip
def test_method_is_refused_as_a_truth_value(condition):
    with pytest.raises(ProtocolError, match="is a method, which is always true; call it"):
        explore(System(Ready, 2), properties=[always(condition)])


def test_method_can_still_be_passed_on():
    calls = always(lambda c: not any(test() for test in [node.is_ready for node in c]) and callable(c[0].is_ready))
    assert explore(System(Ready, 2), properties=[calls])


@pytest.mark.parametrize("shared", [
    np.zeros(2), np.zeros((2, 2)).T, np.full(1, "", dtype="U9"), np.array([None, []], dtype=object),
    np.array(["2020"], dtype="datetime64[Y]"), bytearray(2), array("i", [0, 0]),
])  # fmt: skip
def test_shared_array_can_be_read_but_not_changed(shared):
    def overwrite(votes):
        shared[0] = 7
        return "red"

    before = repr(shared)
    assert check(count_with(lambda votes: len(shared))).status == "holds"
    with pytest.raises(ProtocolError, match="changes shared"):
        check(count_with(overwrite))
    assert repr(shared) == before


@pytest.mark.parametrize("cls", [queue.Queue, queue.LifoQueue, queue.PriorityQueue, queue.SimpleQueue])
def test_shared_queue_can_be_read_but_not_changed(cls):
    shared = cls()
    shared.put("first")
    assert check(count_with(lambda votes: shared.qsize())).status == "holds"
    with pytest.raises(ProtocolError, match="changes shared"):
        check(count_with(lambda votes: shared.put("red") or "red"))
    assert (shared.qsize(), shared.get()) == (1, "first")


def test_namespace_package_is_a_library_only_if_it_is_installed(tmp_path, monkeypatch):
    for folder, name in ("site-packages", "their_space"), ("project", "my_space"):
        (tmp_path / folder / name).mkdir(parents=True)
        (tmp_path / folder / name / "part.py").write_text("", encoding="utf-8")
        monkeypatch.syspath_prepend(tmp_path / folder)
    assert is_installed("their_space") and not is_installed("my_space") and not is_installed("nowhere")
    assert is_installed(import_module("their_space.part").__name__)
    assert not is_installed(import_module("my_space.part").__name__)


class Bank(Node):
    def propose(self, value):
        self.decide([{"ada": value, "bob": 2}, Counter(a=1, b=2)])

    def receive(self, sender, message):
        pass


def test_saved_decision_may_have_its_keys_in_another_order_but_no_other_value():
    data = json.loads(simulate(System(Bank, 1, {0: 1})).to_json())
    for tagged in data["decisions"][0][1]["list"]:
        [items] = tagged.values()
        items.reverse()
    assert Run.from_json(json.dumps(data)).decisions[0][0] == {"ada": 1, "bob": 2}
    with pytest.raises(ProtocolError, match="must give the decisions that were saved"):
        Run.from_json(json.dumps(data).replace('["ada", 1]', '["ada", true]'))


@pytest.mark.parametrize("call", range(1, 8))
@pytest.mark.parametrize("context", [CapturedOutput, Trial, Guard])
def test_interrupt_on_the_way_out_of_a_call_leaves_nothing_behind(context, call, monkeypatch):
    leave, calls, stdout = context.__exit__, [], sys.stdout

    def interrupt(self, *arguments):
        calls.append(self)
        if len(calls) == call:
            raise KeyboardInterrupt
        leave(self, *arguments)

    monkeypatch.setattr(context, "__exit__", interrupt)
    with pytest.raises(KeyboardInterrupt):
        simulate(count_with(lambda votes: random.Random(1).choice(votes)))
    assert sys.stdout is stdout and get_trial() is None and sys.getprofile() is None
