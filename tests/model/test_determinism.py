"""Simulations and searches produce identical output in every process."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.pyodide import run_in_pyodide

ROOT = Path(__file__).resolve().parents[2]

SCRIPT = '''
import sys
from consensus_lab import (Crash, Message, Node, Partition, Propose, Restart, Run, System, constant, explore,
                           exponential, simulate)
from consensus_lab.protocols import MajorityVote, TieBreakVote
from tests.model.shared_memory import CheckThenAct, LockThenAct, Memory
from consensus_lab.viz.state_graph.layout import GraphMap

class Heard(Message):
    words: frozenset

class Gossip(Node):
    """Keeps sets of strings, chooses from them, and sends them on."""
    words: frozenset[str] = frozenset({"alpha", "beta", "gamma"})
    pick: str | None = None

    def propose(self, value):
        self.words |= {value}
        self.pick = self.choose(self.words)
        self.broadcast(Heard(self.words))
        for word in sorted(self.words):
            self.send((self.id + 1) % len(self.nodes), Heard(frozenset({word, self.pick})))

    def receive(self, sender, message):
        self.words |= message.words
        if len(self.words) > 4:
            self.decide(max(self.words))
            self.set_timer("again")
            self.set_timer("and again", after=2)

    def timeout(self, name):
        self.pick = self.choose({name, *self.words})

three = {0: "red", 1: "blue", 2: "green"}
lossy = dict(network="lossy", crashes=1, restarts=1, timeouts=1)
for seed in range(3):
    for protocol in (Gossip, MajorityVote, TieBreakVote):
        print(simulate(System(protocol, 3, three), seed))
        faults = [(1.0, Crash(2)), (2.0, Restart(2)), Partition(0.5, 3.0, [{0}, {1, 2}]), (1.5, Propose(2, "green"))]
        run = simulate(System(protocol, 3, three, network="lossy"), seed, delay=exponential(1.0), loss=0.2,
                       duplication=0.3, faults=faults, max_events=60)
        print(run, run.to_json(), run.message_records, run.timer_records, sep="\\n")
        print(simulate(System(protocol, 3, three), seed, delay=constant(1.0)))
systems = [System(Gossip, 2, {0: "red"}), System(Gossip, 2, {1: "red"}, timeouts=1),
           System(MajorityVote, 2, {0: "red", 1: "blue"}, **lossy),
           System(TieBreakVote, 3, {0: "red", 1: "blue"}, timeouts=1, crashes=1),
           System(MajorityVote, 3, {0: "red", 1: "blue"}),
           System([Memory, CheckThenAct, CheckThenAct], proposals={1: "a", 2: "b"})]
for system in systems:
    for reduce in (True, False):
        graph = explore(system, reduce=reduce, max_states=1500)
        print(graph, len(graph), *graph, sep="\\n")
        print(*(str(run) for run in graph.stuck[:20]), sep="\\n")
        print(*(f"{name} {run}" for name, run in graph.violations.items()), sep="\\n")
        print(*(repr(event) for run in graph.violations.values() for event in run.events), sep="\\n")
        if graph.complete:
            print(GraphMap(graph).point_of)
            print([sorted(graph.valency(c)) for c in graph])
            for c in list(graph)[-5:]:
                print(graph.run_to(c))
                print([str(event) for event in system.enabled_events(c)])
'''


def run_script(python, hash_seed):
    environment = {**os.environ, "PYTHONHASHSEED": str(hash_seed), "PYTHONPATH": str(ROOT), "PYTHONIOENCODING": "utf-8"}
    process = subprocess.run(
        [str(python), "-"], input=SCRIPT, env=environment, capture_output=True, text=True, encoding="utf-8"
    )
    assert process.returncode == 0, process.stderr
    return process.stdout


@pytest.fixture(scope="module")
def expected():
    text = run_script(sys.executable, 0)
    assert text.count("decides") > 50 and "blue" in text
    return text


def find_first_difference(text, expected):
    pairs = zip(text.splitlines(), expected.splitlines(), strict=False)
    return next(((line, expected_line) for line, expected_line in pairs if line != expected_line), None)


@pytest.mark.slow
def test_output_is_independent_of_hash_seed(expected):
    text = run_script(sys.executable, 4242)
    assert find_first_difference(text, expected) is None
    assert text == expected


@pytest.mark.slow
def test_output_is_identical_in_pyodide(expected):
    text = run_in_pyodide(SCRIPT)
    assert find_first_difference(text, expected) is None
    assert text == expected


SET_ORDER_SCRIPT = """
from consensus_lab import Node, System, simulate
class SetsTimers(Node):
    words: set = {"ant", "bee", "cat"}
    def propose(self, value):
        for word in self.words:
            self.set_timer(word)
    def timeout(self, name):
        self.decide(name)
run = simulate(System(SetsTimers, 1, {0: "red"}), seed=1)
print(run)
"""


@pytest.mark.ci
def test_set_order_is_the_same_for_any_hash_seed(tmp_path):
    (tmp_path / "script.py").write_text(SET_ORDER_SCRIPT, encoding="utf-8")
    texts = set()
    for hash_seed in (0, 1):
        environment = {**os.environ, "PYTHONHASHSEED": str(hash_seed), "PYTHONPATH": str(ROOT)}
        command = [sys.executable, tmp_path / "script.py"]
        texts.add(subprocess.run(command, env=environment, capture_output=True, text=True, check=True).stdout)
    assert len(texts) == 1 and "decides ant" in texts.pop()
