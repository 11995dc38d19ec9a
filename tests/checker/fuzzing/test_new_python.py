"""Workers get a notebook's protocol whole, whatever its annotations say."""

import subprocess
import sys
from concurrent.futures import InterpreterPoolExecutor

import pytest

from consensus_lab import Agreement, System, fuzz
from consensus_lab.checker.fuzzing import workers
from consensus_lab.protocols import MajorityVote
from tests.kernels import run_cells

pytestmark = pytest.mark.ci

PROTOCOL = """
{lazy}import xml.sax.saxutils
from collections import Counter
from concurrent.futures import ProcessPoolExecutor
from dataclasses import dataclass
from types import MappingProxyType
from typing import TYPE_CHECKING, NamedTuple
from consensus_lab import Agreement, Message, Node, System, fuzz
if TYPE_CHECKING:
    from collections.abc import Hashable

type Tree = list[Tree] | str
type Pair[T] = tuple[T, T]
EMPTY = {empty}
WEIGHTS = MappingProxyType(Counter())

@dataclass(frozen=True)
class Block[T: Hashable | Block, U = int]:
    value: Hashable
    parent: Block[T] | None = None

class Link(NamedTuple):
    block: Block
    next: Link | None = None

class Offer(Message):
    value: Tree
    marker: Pair[object]
    cause: Offer | None = None

class Chain(Node):
    tip: Link | None = None
    last: Hashable = EMPTY
    table: Tree = {mapping}()

    def propose(self, value: Hashable):
        self.broadcast(Offer(value, (EMPTY, EMPTY)))

    def receive(self, sender: int, message: Offer):
        assert self.last is message.marker[0] is EMPTY
        assert WEIGHTS[xml.sax.saxutils.escape("<")] == 0
        self.tip = Link(Block[str](message.value), self.tip)
        self.table = self.table | {{sender: message.value}}
        self.decide(message.value)
"""
OLD = {"lazy": "", "empty": None, "mapping": "dict"}
NEW = {"lazy": "lazy ", "empty": 'sentinel("EMPTY")', "mapping": "frozendict"}
COMPARISON = """
system = System(Chain, 3, {0: "red"})
with ProcessPoolExecutor(1) as pool:
    results = [str(fuzz(system, properties=[Agreement()], schedules=50, executor=each)) for each in (None, pool)]
print(results[0] == results[1], "no violation found" in results[0])
"""


def test_notebook_s_protocol_reaches_the_workers():
    source = PROTOCOL.format_map(NEW if sys.version_info >= (3, 15) else OLD)
    assert run_cells(source, COMPARISON).split() == ["True", "True"]


def test_script_without_a_main_guard_is_told_so(tmp_path):
    (tmp_path / "search.py").write_text(PROTOCOL.format_map(OLD) + COMPARISON)
    process = subprocess.run([sys.executable, "search.py"], cwd=tmp_path, capture_output=True, text=True)
    errors = [line for line in process.stderr.splitlines() if "ProtocolError:" in line]
    assert 'if __name__ == "__main__":' in errors[-1]


def test_other_interpreters_do_the_work(monkeypatch):
    system = System(MajorityVote, 3, {0: "red", 1: "blue"})
    expected = str(fuzz(system, properties=[Agreement()], schedules=100))
    repeated = []
    check_batch = workers.check_batch
    monkeypatch.setattr(workers, "check_batch", lambda *given: repeated.append(given[0].numbers) or check_batch(*given))
    with InterpreterPoolExecutor(2) as pool:
        assert str(fuzz(system, properties=[Agreement()], schedules=100, executor=pool)) == expected
    assert repeated == [range(25)]
