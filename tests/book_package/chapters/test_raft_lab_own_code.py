"""The Raft playground runs a reader's own server, and stops where it fails."""

from inspect import getsource

import pytest

from consensus_book.exercises import CATALOG
from tests.book_package.challenges import raft_styles
from tests.book_package.challenges.raft_matrix import edit
from tests.book_package.challenges.raft_mistakes import CHECK_QUORUM, MISTAKES
from tests.book_package.chapters.listings.cells import send
from tests.book_package.chapters.raft_specs import make_spec
from tests.book_package.grading.answers import read_solution

A, B, C, D, E = range(5)
SOLUTION = read_solution("write_raft")
STYLES = {cls.__name__: f"{getsource(raft_styles)}\nclass Mine({cls.__name__}): pass" for cls in raft_styles.STYLES}
CORRECT = {"solution": SOLUTION, **STYLES}


def request(code, *actions, time=40, **settings):
    inner = {"type": "raft_live", "yours": True, "time": time} | make_spec(*actions, **settings)
    return send({"type": "with", "exercise": "write_raft", "code": code, "request": inner})


def play(code, *actions, **settings):
    reply = request(code, *actions, **settings)
    assert "excerpt" in reply, reply
    return reply["excerpt"]


def list_notes(excerpt):
    return [note["text"] for note in excerpt["notes"]]


def find_leader(excerpt):
    return "ABCDE".index(next(text[0] for text in list_notes(excerpt) if "is elected" in text))


def find_line(code, text):
    return next(number for number, line in enumerate(code.splitlines(), 1) if text in line)


@pytest.mark.ci
@pytest.mark.parametrize("style", ["solution", *(pytest.param(name, marks=pytest.mark.slow) for name in STYLES)])
def test_correct_server_survives_its_leader(style):
    leader = find_leader(play(CORRECT[style]))
    actions = (45, "command"), (60, "crash", leader), (110, "command"), (115, "restart", leader)
    excerpt = play(CORRECT[style], *actions, time=115)
    notes = " ".join(list_notes(excerpt))
    assert excerpt["stop"] is None and "commits x=1" in notes and "commits x=2" in notes and "none" not in notes.lower()
    assert not {note["kind"] for note in excerpt["notes"]} & {"lost", "two-leaders", "overwritten"}


@pytest.mark.ci
@pytest.mark.parametrize("style", CORRECT)
def test_votes_and_timers_are_shown_whatever_the_fields_are_called(style):
    excerpt = play(CORRECT[style], *((6 + node / 100, "timeout", node) for node in range(5)), time=6)
    assert "Split vote: A has 1, B has 1, C has 1, D has 1 and E has 1" in " ".join(list_notes(excerpt))
    views = [view for step in excerpt["scene"]["steps"] for view in step.get("set", {}).values()]
    assert {"A", "E"} <= {name for view in views for name in view.get("candidates", ())}
    assert max(len(view["timers"]) for view in views) == 1 and excerpt["scene"]["seed"] is not None  # so rings run down
    assert "wins term 1: 3 of 5" in play(CORRECT[style], (6, "timeout", A), time=6)["scene"]["majorities"][0]["text"]


def test_scene_has_only_the_readers_lines_and_fields():
    scene = play(SOLUTION)["scene"]
    assert all(text == SOLUTION.splitlines()[number - 1] for number, text in scene["code"])
    assert all("lines" in step for step in scene["steps"]) and "history_" not in str(scene)


@pytest.mark.ci
def test_notes_claim_only_what_the_code_did():
    leader = find_leader(play(code := edit(CHECK_QUORUM)))
    follower = (leader + 1) % 5
    notes = list_notes(play(code, (30, "command", follower), (31, "isolate", leader), time=60))
    assert f"{'ABCDE'[follower]} receives x=1, but isn't the leader." in notes
    assert f"{'ABCDE'[leader]} steps down." in notes


@pytest.mark.ci
@pytest.mark.parametrize(
    ("old", "new", "words"),
    [
        ("self.votes.add(voter)", "self.votes.append(voter)", "AttributeError"),
        ("self.votes.add(voter)", "while True: pass", "did not end"),
        ("self.votes.add(voter)", "assert voter < 0", "AssertionError"),
        ('self.set_timer("heartbeat", after=3)', 'self.set_timer("tick", after=3)', "got 'tick'"),
        ("def start(self):", "def start(self):\n        1 / 0  # first", "ZeroDivisionError"),
    ],
)
def test_error_stops_the_run_at_its_line(old, new, words):
    excerpt = play(code := edit({old: new}), time=5)
    line = find_line(code, new.splitlines()[-1])
    assert excerpt["stop"]["line"] == line and words in excerpt["stop"]["text"]
    assert excerpt["end"] == pytest.approx(max((step["t"] for step in excerpt["scene"]["steps"]), default=0), abs=0.002)
    assert play(code, time=500)["stop"] == excerpt["stop"]


@pytest.mark.ci
def test_violation_stops_the_run():
    actions = (6, "timeout", A), (6.01, "timeout", B)
    excerpt = play(edit(MISTAKES["votes twice"].edits), *actions, time=6)
    assert excerpt["stop"]["text"].startswith("Election safety is violated") and excerpt["end"] < 10
    assert "has stopped" in request(edit(MISTAKES["votes twice"].edits), *actions, (11, "crash", A))["error"]
    assert play(SOLUTION, *actions, time=6)["stop"] is None


def test_starter_runs_and_does_nothing():
    starter = CATALOG["raft_election"].starter
    assert play(starter)["scene"]["steps"] == []
    assert "election timer isn't set" in request(starter, (6, "timeout", A))["error"]


@pytest.mark.ci
@pytest.mark.parametrize(
    ("code", "error"),
    [
        ("def f(:", "Error on line 1. Syntax error"),
        (edit({"def start(self):": "def start(self):\n        while True: pass"}), "Error on line 23: "),
        ("x = 1", "defines no server"),
        (edit({"self.advance_commit_index()": "self.send_heartbeats()"}), "answer each other forever"),
    ],
    ids=["syntax", "loop", "no class", "flood"],
)
def test_code_that_cannot_run_says_why(code, error):
    assert error in request(code)["error"]
