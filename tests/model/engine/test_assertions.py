"""Exceptions in handlers come with a run, and printed text belongs to its step."""

import sys
from concurrent.futures import ThreadPoolExecutor

import pytest

from consensus_book.editor_requests import handle_check
from consensus_book.grading.submission import load_submission
from consensus_lab import HandlerError, Node, Run, System, explore, fuzz, simulate, verdict
from consensus_lab.viz.scene.build import build_scene

SOURCE = """from consensus_lab import Message, Node
class Put(Message):
    pass
class Ordered(Node):
    last: int = 0
    def start(self):
        if self.id:
            self.send(0, Put())
    def propose(self, value):
        pass
    def receive(self, sender, message):
        print("from", sender, "after", self.last)
        self.choose("ab")
        assert sender > self.last, "out of order"
        self.last = sender
"""
PASSIVE = SOURCE + "    decides = False\n"
REASON = 'A raised AssertionError: out of order (<your code>, line 14: assert sender > self.last, "out of order")'
SEARCHES = {
    "explore": lambda cls: explore(System(cls, 3)),
    "faults": lambda cls: explore(System(cls, 3, crashes=1, restarts=1)),
    "lossy": lambda cls: explore(System(cls, 3, network="lossy"), reduce=False),
    "resume": lambda cls: explore(System(cls, 3), max_states=1).resume(),
    "fuzz": lambda cls: fuzz(System(cls, 3), properties=[], schedules=25),
    "verdict": verdict,
}


def load(source=SOURCE):
    return load_submission(source)["Ordered"]


@pytest.mark.ci
@pytest.mark.parametrize("search", SEARCHES)
def test_search_reports_shortest_run(search, capsys):
    protocol = load()
    report = SEARCHES[search](protocol).results
    result = report["Assertion"]
    assert (result.status, result.reason, len(result.run)) == ("violated", REASON, 2)
    assert not any(report), "nothing holds while a handler fails"
    assert Run.from_json(result.run.to_json(), protocol).violations["Assertion"].step == 2
    assert REASON in build_scene(result.run)["steps"][-1]["caption"]
    assert len(simulate(result.run.system, after=result.run)) == 2
    assert str(result.run).count("| from") == 2 and not capsys.readouterr().out


@pytest.mark.parametrize("search", ["explore", "fuzz", "verdict"])
def test_other_exception_in_start(search):
    result = SEARCHES[search](load(SOURCE.replace("if self.id:", "if 1 / self.id:"))).results["Assertion"]
    assert len(result.run) == 0 and "ZeroDivisionError" in result.reason and "line 7" in result.reason


def test_asserts_alone_can_hold():
    protocol = load(PASSIVE)
    assert explore(System(protocol, 2), properties=[]).results["Assertion"]
    assert (verdict(protocol, 2).status, verdict(protocol, 3).status) == ("holds", "violated")


def test_simulation_error_has_the_run():
    with pytest.raises(HandlerError, match="line 14") as raised:
        simulate(System(load(), 3), seed=0)
    assert raised.value.run.violations["Assertion"].reason == REASON
    assert "| from 1 after 2" in raised.value.__notes__[0]


@pytest.mark.parametrize("exercise", ["playground", "off_by_one"])
def test_page_marks_the_line_and_plays_the_run(exercise):
    code = SOURCE.replace("Ordered", "TidyVote")
    reply = handle_check({"exercise": exercise, "code": code, "system": {}}, None)["check"]
    assert (reply["kind"], reply["line"]) == ("violated", 14), reply
    assert "Assertion" in reply["headline"] and reply["stage"]["entries"]


def test_output_belongs_to_its_step_in_any_thread(capsys):
    class Chatty(Node):
        def start(self):
            print("ready")

        def propose(self, value):
            print("got", value)

        def receive(self, sender, message):
            pass

    stdout = sys.stdout
    with ThreadPoolExecutor(4) as pool:
        runs = list(pool.map(lambda value: simulate(System(Chatty, 1, {0: value})), range(20)))
    assert [(run.output(0), run.output(1)) for run in runs] == [("ready\n", f"got {k}\n") for k in range(20)]
    assert "It prints “got 3”" in build_scene(runs[3])["steps"][0]["caption"]
    assert sys.stdout is stdout and not capsys.readouterr().out
