"""What a user sees after a mistake."""

import traceback

import pytest

from consensus_lab import Message, Node, ProtocolError, Run, System, always, explore, fuzz, simulate, verdict
from consensus_lab.protocols import Coordinator, TieBreakVote
from tests.subprocesses import run_pytest


class Ping(Message):
    pass


class Sender(Node):
    def propose(self, value):
        self.send(1, Ping())

    def receive(self, sender, message):
        pass


class Looping(Sender):
    def receive(self, sender, message):
        while True:
            self.choose([1, 2])


class Dividing(Sender):
    def receive(self, sender, message):
        self.decide(1 / 0)


def divides(c):
    return 1 / 0


FRONT_ENDS = {
    "explore": lambda system, properties: explore(system, properties=properties),
    "fuzz": lambda system, properties: fuzz(system, properties=properties, schedules=5),
    "verdict": lambda system, properties: verdict(system.classes, properties=properties),
    "simulate": lambda system, properties: simulate(system).check(properties),
}


def list_frames(error):
    """Return the frames that Python prints for an exception and its causes."""
    frames, shown = [], traceback.TracebackException.from_exception(error)
    while shown:
        frames += shown.stack
        shown = shown.__cause__ or (None if shown.__suppress_context__ else shown.__context__)
    return frames


@pytest.mark.parametrize("check", FRONT_ENDS.values(), ids=FRONT_ENDS)
@pytest.mark.parametrize(
    ("protocol", "prop", "culprit"), [(Sender, always(divides), "divides"), (Looping, always(len), "receive")]
)
def test_traceback_shows_only_the_users_frames(check, protocol, prop, culprit):
    with pytest.raises(ProtocolError) as caught:
        check(System(protocol, 2, {0: "red"}), [prop])
    frames = list_frames(caught.value)
    assert {frame.filename for frame in frames} == {__file__} and frames[-1].name == culprit


def test_simulation_shows_the_failing_line():
    with pytest.raises(ProtocolError) as caught:
        simulate(System(Dividing, 2, {0: "red"}))
    assert [frame.line for frame in list_frames(caught.value)][1:] == ["self.decide(1 / 0)"]


def test_internal_error_keeps_its_traceback(monkeypatch):
    monkeypatch.setattr(Run, "__init__", None)
    with pytest.raises(TypeError) as caught:
        explore(System(Sender, 2))
    assert "explore" in [frame.name for frame in list_frames(caught.value)]


@pytest.mark.parametrize(
    ("name", "suggestion"),
    [("cancel_timer", "clear_timer"), ("stop_timer", "clear_timer"), ("unset_timer", "clear_timer"),
     ("start_timer", "set_timer"), ("setTimer", "set_timer"), ("brodcast", "broadcast"), ("send_all", "broadcast"),
     ("node_id", "id"), ("vote", "votes"), ("zebra", None)],
)  # fmt: skip
def test_near_miss_gets_a_suggestion(name, suggestion):
    class Guessing(Sender):
        votes: int = 0

        def receive(self, sender, message):
            getattr(self, name)

    reason = explore(System(Guessing, 2, {0: "red"})).results["Assertion"].reason
    assert f"Did you mean {suggestion}?" in reason if suggestion else "Did you mean" not in reason


def test_graph_is_truthy_only_if_every_property_holds():
    correct = System(Coordinator, 3, {0: "red", 1: "blue"})
    assert explore(correct)
    assert not explore(correct, max_states=3) and not explore(correct, properties=[])
    assert not explore(System(TieBreakVote, 3, {0: "red", 1: "blue"}, timeouts=1))


FAILING_TESTS = """
from consensus_lab import System, explore
from consensus_lab.protocols import TieBreakVote

system = System(TieBreakVote, 3, {0: "red", 1: "blue"}, timeouts=1)

def test_graph():
    assert explore(system)

def test_transcript():
    results = explore(system).results
    assert results, results.transcript()
"""


@pytest.mark.ci
def test_pytest_explains_a_failed_check(tmp_path):
    (tmp_path / "test_user.py").write_text(FAILING_TESTS, encoding="utf-8")
    results = explore(System(TieBreakVote, 3, {0: "red", 1: "blue"}, timeouts=1)).results
    bare, with_transcript = run_pytest(tmp_path).split(" test_transcript ", 1)
    assert "Agreement is violated" in bare
    assert all(line in with_transcript for line in results.transcript().splitlines())


@pytest.mark.parametrize(("protocol", "found"), [(TieBreakVote, "Agreement is violated"), (Coordinator, "no viol")])
def test_fuzz_result_has_no_truth_value(protocol, found):
    with pytest.raises(ProtocolError, match=rf"{found}.*assert fuzz\(...\).run is None"):
        bool(fuzz(System(protocol, 3, {0: "red", 1: "blue"}, timeouts=2), schedules=100))
