"""A figure lists the code that ran, or none."""

import importlib
import sys

import pytest

from consensus_lab import System, simulate
from consensus_lab.viz.scene.build import build_scene

SOURCE = """from consensus_lab import Message, Node

class Ack(Message):
    pass

def is_enough(count):
    return count >= 1

class Tally:
    def add(self, count):
        return count + self.get_step()

    def get_step(self):
        return 1 * 1

class Gather(Node):
    acks: int = 0
    quorum = 2

    def propose(self, value):
        self.broadcast(Ack())

    def receive(self, sender, message):
        self.acks = Tally().add(self.acks)
        if is_enough(self.acks) and not self.acks < self.quorum:
            self.decide("go")
"""
EDITS = [
    ("count >= 1", "count <= 1"),
    ("1 * 1", "1 * 7"),
    ("quorum = 2", "quorum = 3"),
    ("and not self", "and     self"),
    ("        self.broadcast(Ack())", "        pass  # no broadcast"),
]


@pytest.fixture
def module(tmp_path, monkeypatch):
    (tmp_path / "gathering.py").write_text(SOURCE)
    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    yield importlib.import_module("gathering")
    del sys.modules["gathering"]


def list_code(module):
    scene = build_scene(simulate(System(module.Gather, 3, {0: "go", 1: "go", 2: "go"}), seed=0))
    return "\n".join(text for _, text in scene.get("code", []))


@pytest.mark.parametrize(("old", "new"), EDITS)
def test_edit_is_listed_only_once_it_has_run(module, tmp_path, old, new):
    (tmp_path / "gathering.py").write_text(SOURCE.replace(old, new))
    assert new not in list_code(module)
    assert new in list_code(importlib.reload(module))


def test_edit_elsewhere_in_the_file_hides_nothing(module, tmp_path):
    (tmp_path / "gathering.py").write_text(f"{SOURCE}\nclass Other(Gather):\n    quorum = 3\n")
    module.Gather.quorum = 1
    assert all(old in list_code(module) for old, _ in EDITS)


def test_text_that_was_read_before_a_reload_is_read_again(module, tmp_path):
    assert "quorum = 2" in list_code(module)
    (tmp_path / "gathering.py").write_text(SOURCE.replace("quorum = 2", "quorum = 1 + 2"))
    assert "quorum = 2" in list_code(module)
    assert "quorum = 1 + 2" in list_code(importlib.reload(module))
