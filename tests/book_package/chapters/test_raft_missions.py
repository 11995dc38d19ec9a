"""Tests for the Raft playground's missions, their recordings, and the narration of refused votes."""

import json

import pytest

from consensus_book.chapters.replication.raft_lab.missions import LIKELY_MOVES, MISSIONS, OPENING, extend
from consensus_book.chapters.replication.raft_lab.narration import narrate
from consensus_lab.widgets.compression import unpack
from consensus_lab.widgets.requests.dispatch import handle_request
from tests.book_package.chapters.raft_specs import make_spec, read_stored_payload, simulate_spec

A, B, C, D, E = range(5)
SPLIT_VOTE, TWO_LEADERS, OVERWRITTEN, LOST = MISSIONS

every_mission = pytest.mark.parametrize("mission", MISSIONS, ids=lambda mission: mission["id"])


def list_notes(spec, kind, until=60):
    return [note for note in narrate(simulate_spec(spec, until).run) if note["kind"] == kind]


def list_wins(mission, *moves, until=60):
    return list_notes(extend(mission["spec"], *moves), mission["id"], until)


def get_position(mission):
    return simulate_spec(mission["spec"], mission["time"]).run.last


def fetch_excerpt(spec, time):
    reply = handle_request({"type": "raft_live", "time": time} | spec)
    return json.loads(json.dumps(reply["excerpt"]))


@every_mission
def test_solution_wins(mission):
    win, *_ = list_wins(mission, *mission["solution"])
    assert win["time"] > mission["solution"][-1]["time"]


@every_mission
def test_waiting_does_not_win_even_before_the_last_move(mission):
    for count in range(len(mission["solution"])):
        assert not list_wins(mission, *mission["solution"][:count], until=150)


@every_mission
def test_other_recorded_moves_lose_unless_they_give_b_a_rival(mission):
    for move in LIKELY_MOVES[mission["id"]]:
        is_rival = mission is SPLIT_VOTE and move["kind"] == "timeout"
        assert bool(list_wins(mission, move)) == is_rival


@pytest.mark.parametrize("delay", [0.002, 1, 2, 3, 20])
def test_entry_is_overwritten_soon_however_late_the_second_move_is(delay):
    command, reconnect = OVERWRITTEN["solution"]
    time = command["time"] + delay
    (win,) = list_wins(OVERWRITTEN, command, reconnect | {"time": time})
    assert win["time"] - time < 5
    assert win["entry"] == {"index": 2, "term": 1, "command": "x=3", "servers": [A]}


def test_positions_are_as_their_situations_say():
    assert get_position(SPLIT_VOTE).crashed == {A} and get_position(SPLIT_VOTE)[B].role == "candidate"
    assert get_position(TWO_LEADERS)[A].role == get_position(OVERWRITTEN)[A].role == "leader"
    servers = get_position(LOST)
    assert [len(server.log) for server in servers] == [2, 2, 2, 2, 1] and servers[B].commit_index == 2
    assert {server.role for server in servers} == {"follower"}


def test_restarted_leader_is_not_shown_waiting_for_its_own_election():
    steps = fetch_excerpt(LOST["spec"], LOST["time"])["scene"]["steps"]
    (restart,) = (step for step in steps if step["kind"] == "restart")
    assert restart["set"][str(A)]["status"] == "follower"


def test_rule_saves_the_entry_that_the_attack_loses():
    attack = extend(LOST["spec"], *LOST["solution"])
    replay = attack | {"rule": OPENING["rule"]}
    (loss,) = list_notes(attack, "lost")
    *_, refusal = list_notes(replay, "refused", until=loss["time"])
    assert refusal["text"] == "A, B, C and D won't vote for E, because E's log is behind."
    assert refusal["entry"] == loss["entry"] == {"index": 2, "term": 1, "command": "x=2", "servers": [A, B, C, D]}
    assert not list_notes(replay, "lost")


@pytest.mark.parametrize(
    ("rule", "reason"),
    [("Check the candidate's log", "a server votes only once per term"), ("Vote once per term", "E's log is behind")],
)
def test_refusal_never_cites_the_rule_that_is_off(rule, reason):
    actions = [(15, "crash", E), (16, "command"), (25, "restart", E), (25.1, "timeout", B), (25.6, "timeout", E)]
    texts = [note["text"] for note in list_notes(make_spec(*actions, rule=rule), "refused", until=28)]
    assert texts[-1] == f"A, B, C and D won't vote for E, because {reason}."


def test_candidate_of_an_old_term_is_refused():
    spec = make_spec((20, "timeout", B), (20.1, "timeout", B), (20.2, "timeout", C))
    assert any(note["text"].endswith("for C, because term 2 is over.") for note in list_notes(spec, "refused"))


@pytest.mark.ci
@pytest.mark.parametrize("stride", [5, pytest.param(1, marks=pytest.mark.slow)])
def test_each_recording_is_the_start_of_the_live_run(stride):
    recordings = unpack(read_stored_payload()["packed"])
    assert len(recordings) > 20
    for recorded in recordings[::stride]:
        live = fetch_excerpt(recorded["spec"], recorded["spec"]["actions"][-1]["time"])
        end = min(recorded["end"], live["end"])
        assert summarize(recorded, end) == summarize(live, end)


def summarize(excerpt, end):
    """Return an excerpt's events and notes before a time."""
    steps = [step for step in excerpt["scene"]["steps"] if step["t"] < end]
    events = [(step["t"], step["kind"], step["node"], step.get("msg")) for step in steps]
    return events, [note for note in excerpt["notes"] if note["time"] < end]
