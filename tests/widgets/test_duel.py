"""Tests for the Duel widget's payload and request handler."""

import json

import pytest

from consensus_book.chapters.paxos.duel.handlers import create_rules
from consensus_book.chapters.paxos.proposer_duel import build_duel
from consensus_book.games.positions import WAIT
from consensus_book.widgets import Duel
from consensus_lab import Deliver
from consensus_lab.protocols.paxos import Accept
from consensus_lab.widgets.dispatch import handle_request
from tests.widgets.precompute import precomputing

RETRY = {"kind": "timeout", "node": 0, "name": "retry"}


@pytest.fixture(scope="module")
def levels():
    with precomputing():
        return {level["name"]: level for level in json.loads(json.dumps(Duel().payload["levels"]))}


def play_move(level, position, move, **changes):
    place = {"run": position["scene"]["run"], "at": position["status"]["at"], "event": move, "seed": 0}
    return json.loads(json.dumps(handle_request(level["request"] | place | changes)))


def test_only_backoff_and_leader_end_the_demo(levels):
    titles = [level["demo"]["statuses"][-1]["ending"]["title"] for level in levels.values()]
    assert titles == [*["And so on, forever"] * 2, "Game over: blue is chosen", "Game over: red is chosen"]


def test_recorded_opening_matches_live_replies(levels):
    for level in levels.values():
        first = level["start"]["next"][-1]
        for move, recorded in zip(first["status"]["moves"], first["next"], strict=True):
            assert play_move(level, first, move) == recorded


def test_clock_fires_the_timers(levels):
    level = levels["Backoff"]
    position = level["start"]
    while position["scene"]["steps"][-1]["kind"] != "timeout" and not position["status"]["ending"]:
        assert {move["kind"] for move in position["status"]["moves"]} <= {"deliver", "wait"}
        position = play_move(level, position, WAIT)
    assert float(position["status"]["score"][1].removeprefix("time ")) > 2


def test_overdue_events_happen_before_the_move(levels):
    level = levels["Backoff"]
    position = play_move(level, level["start"], WAIT)  # A's first Prepare arrives, and its second is due
    steps = play_move(level, position, {"kind": "deliver", "msg": 3})["scene"]["steps"]
    assert [step["msg"] for step in steps[2:]][:2] == [0, 1] and steps[-1]["msg"] == 3


def test_reader_controls_timers_without_clock(levels):
    level = levels["No clock"]
    assert RETRY in level["start"]["status"]["moves"] and WAIT not in level["start"]["status"]["moves"]
    assert play_move(level, level["start"], RETRY)["scene"]["messages"][-1][2] == "Prepare"


def test_second_vote_ends_duel():
    run, judge = build_duel(3), create_rules(False).judge
    accept = next(envelope for envelope in run.last.in_flight if isinstance(envelope.message, Accept))
    assert judge(run).score == ["2 ballots outbid"] and not judge(run).ending
    title, text, _ = judge(run.then(Deliver(accept))).ending
    assert title == "Game over: red is chosen"
    assert text == "A and B accepted it in ballot 3A. Nobody knows it yet, and nobody can undo it."


def test_branch_from_earlier_step(levels):
    level = levels["No clock"]
    demo = {"scene": level["demo"]["scene"], "status": level["demo"]["statuses"][0]}
    steps = play_move(level, demo, RETRY)["scene"]["steps"]
    assert [step["kind"] for step in steps] == ["propose", "timeout"]


@pytest.mark.parametrize(
    "change, error",
    [
        ({"seed": "x"}, "seed must be an integer"),
        ({"at": 99}, "got 99"),
        ({"event": {"kind": "bribe"}}, "no such event: 'bri"),
        ({"event": RETRY | {"node": 2}}, "retry"),
        ({"run": []}, "run"),
    ],
)
def test_rejects_invalid_request(levels, change, error):
    reply = play_move(levels["Backoff"], levels["Backoff"]["start"], WAIT, **change)
    assert error in reply["error"] and "\n" not in reply["error"]


def test_rejects_non_synod_protocol(levels):
    level = levels["No clock"]
    run = level["start"]["scene"]["run"]
    run = run | {"system": run["system"] | {"protocol": "Coordinator"}, "events": []}
    error = play_move(level, level["start"], WAIT, run=run, at=0)["error"]
    assert "a duel requires a Synod protocol" in error and "Coordinator" in error


def test_static_output():
    data, _ = Duel()._repr_mimebundle_()
    assert data["text/plain"].startswith("Duel('No clock', ")
    assert 'data-widget="duel"' in data["text/html"] and "A times out (retry)" in data["text/html"]
