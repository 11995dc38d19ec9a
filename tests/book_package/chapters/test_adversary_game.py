"""Tests for the AdversaryGame widget and its request handlers."""

import json
import linecache
from types import SimpleNamespace

import pytest

from consensus_book.chapters.flp.game_requests import build_opening, judge
from consensus_book.chapters.flp.game_widget import play_round
from consensus_book.games import positions
from consensus_book.games.positions import build_position
from consensus_book.protocols import BenOr
from consensus_book.widgets import AdversaryGame
from consensus_book.worker import handle_request_json
from consensus_lab import Crash, Message, Node, ProtocolError, Run, Script, System, Timeout, explore
from consensus_lab.model.values.text import show
from consensus_lab.protocols import Coordinator, MajorityVote, RotatingCoordinator, TieBreakVote
from consensus_lab.protocols.voting import VoteFor
from consensus_lab.viz.scene.build import build_scene
from consensus_lab.viz.scene.enabled_events import tabulate_enabled_events
from consensus_lab.widgets.requests import runs as random_choice
from consensus_lab.widgets.requests.dispatch import handle_request
from tests.viz.scene.scenes import list_offered
from tests.widgets.precompute import precomputing

PROTOCOLS = (Coordinator, MajorityVote, TieBreakVote, BenOr)


class Wake(Message):
    pass


class Flip(Node):
    """A protocol in which each node decides by coin toss."""

    def propose(self, value):
        self.send((self.id + 1) % len(self.nodes), Wake())

    def receive(self, sender, message):
        if self.decided is None:
            self.decide(self.choose(frozenset({"red", "blue"})))


def make_system(cls, **faults):
    return System(cls, 3, {0: "red", 1: "blue"}, **({"crashes": 1, "timeouts": None} | faults))


def send_request(action, run, **fields):
    return handle_request({"type": action, "run": build_scene(run)["run"], "at": len(run), **fields})


def play_events(run, *indices):
    """Extend a run, selecting each event by its index among the enabled events."""
    for index in indices:
        run = run.then(run.system.enabled_events(run.last)[index])
    return run


@pytest.mark.parametrize("cls", PROTOCOLS)
def test_moves_cover_exactly_the_enabled_events(cls):
    run = build_opening(make_system(cls))
    moves = build_position(run, judge)["status"]["moves"]
    reported = [(e["kind"], e.get("msg", e.get("node")), e.get("value", e.get("name", ""))) for e in moves]
    assert sorted(reported) == sorted(map(tuple, list_offered(run, len(run), tabulate_enabled_events(run))))


def test_opening_leaves_only_messages_that_matter():
    run = build_opening(make_system(MajorityVote))
    assert [(node.vote, len(node.votes)) for node in run.last] == [("red", 1), ("blue", 1), (None, 0)]
    assert len(run.last.in_flight) == 6 and judge(run).score == ["0 moves", "0 points"]


def test_game_ends_exactly_when_bivalence_is_lost():
    system = make_system(MajorityVote)
    graph, run = explore(system, reduce=False), build_opening(system)
    for _ in range(4):
        for event in judge(run).moves:
            status, values = judge(run.then(event)), graph.valency(run.then(event).last)
            assert set(status.outlook[1:]) == set(map(show, values))
            assert bool(status.ending) == (len(values) < 2) == (not status.moves)
        run = run.then(next(event for event in judge(run).moves if not judge(run.then(event)).ending))


def test_value_that_wins_only_through_an_old_message_keeps_the_game_going():
    run = build_opening(make_system(RotatingCoordinator)).then(*(Timeout(node, "retry") for node in (0, 0, 1, 0)))
    run = run.then(next(e for e in judge(run).moves if "Estimate(4," in repr(e)))
    assert run.last[1].value == "red" and judge(run).outlook[1:] == ["red", "blue"]


def test_ending_admits_an_incomplete_search():
    ending = judge(Script(build_opening(make_system(RotatingCoordinator))).deliver(0, 1).run).ending
    assert ending["value"] == "red" and "Our search finds no way" in ending["text"]


@pytest.mark.parametrize("side", ["red", "blue"])
def test_adversary_does_not_control_coin(monkeypatch, side):
    rigged_rng = SimpleNamespace(choice=lambda choices: next(choice for choice in choices if choice.choices == (side,)))
    monkeypatch.setattr(random_choice, "random", SimpleNamespace(Random=lambda seed: rigged_rng))
    run = play_events(Run(System(Flip, 2, {0: "red"})), 0)
    assert play_round(run).events[-1].choices == (side,)


def test_ending_names_the_deciding_step():
    status = judge(Script(build_opening(make_system(MajorityVote))).deliver(0, 2, VoteFor).run)
    text = "That step (A → C VoteFor red) settled it. No other value can win now."
    assert status.ending == {"title": "Game over: red wins", "text": text, "value": "red"}
    assert status.score[0] == "1 move"


def test_coordinator_crash_is_reported_as_stuck():
    ending = judge(build_opening(make_system(Coordinator)).then(Crash(2))).ending
    text = "The protocol depends on C. Now A and B can never decide, so no value can win."
    assert ending == {"title": "Game over: stuck", "text": text, "value": None}


def test_reports_possible_disagreement():
    run = build_opening(make_system(TieBreakVote))
    while not run.decisions:
        run = play_round(run)
    assert judge(run).ending["text"].endswith("But blue can be decided as well: this protocol can disagree.")


def test_unfair_play_scores_no_round_and_gets_a_reminder(monkeypatch):
    run = build_opening(make_system(RotatingCoordinator)).then(*[Timeout(1, "retry")] * 5)
    assert judge(run).remark == ""
    run = run.then(Timeout(1, "retry"))
    assert judge(run).score == ["6 moves", "0 points"] and judge(run).remark.startswith("Waiting for 6 moves: A")
    monkeypatch.setattr(positions, "MAX_EVENTS", len(run))
    status = build_position(run, judge)["status"]
    assert status["ending"]["title"] == "Still undecided" and status["moves"] == []


@pytest.mark.ci
def test_following_hints_scores_fair_rounds():
    position = build_position(build_opening(make_system(RotatingCoordinator)), judge)
    for _ in range(12):
        place = {"run": position["scene"]["run"], "at": position["status"]["at"]}
        hint = handle_request({"type": "hint", **place})["hint"]
        assert hint["move"] in position["status"]["moves"] and hint["text"]
        position = handle_request({"type": "adversary", "event": hint["move"], **place})
    assert not position["status"]["ending"] and int(position["status"]["score"][1].split()[0]) >= 2


@pytest.mark.ci
@pytest.mark.parametrize("cls", PROTOCOLS)
def test_recorded_opening_matches_live_replies_and_demo_ends(cls):
    with precomputing():
        [level] = json.loads(json.dumps(AdversaryGame(cls).payload["levels"]))
    start = level["start"]
    for move, recorded in zip(start["status"]["moves"], start["next"], strict=True):
        request = {"type": "adversary", "run": start["scene"]["run"], "at": start["status"]["at"], "event": move}
        assert len(recorded.pop("next", [])) == len(recorded["status"]["moves"])
        assert json.loads(json.dumps(handle_request(request))) == recorded
    *earlier, last = level["demo"]["statuses"]
    assert earlier[0] == start["status"] and not any(status["ending"] for status in earlier)
    assert (last["ending"]["title"] == "And so on, forever") == (cls is BenOr)


@pytest.mark.slow
def test_adversary_keeps_ben_or_undecided():
    run = build_opening(make_system(BenOr, crashes=0))
    for rounds in (1, 2, 3):
        run = play_round(run)
        assert not judge(run).ending and int(judge(run).score[1].split()[0]) >= rounds


def test_page_and_kernel_replies_match_for_custom_protocol(monkeypatch):
    source = (
        "from consensus_lab import Message, Node\n\nclass Say(Message):\n    value: object\n\n"
        "class Loud(Node):\n    def propose(self, value):\n        self.broadcast(Say(value))\n\n"
        "    def receive(self, sender, message):\n        self.decide(message.value)\n"
    )
    names = {"__name__": "__main__"}
    monkeypatch.setitem(linecache.cache, "<cell>", (len(source), None, source.splitlines(True), "<cell>"))  # as IPython
    exec(compile(source, "<cell>", "exec"), names)
    widget = AdversaryGame([names["Loud"]])
    start = widget.payload["levels"][0]["start"]
    place = {"run": start["scene"]["run"], "at": 0, "event": {"kind": "propose", "node": 0, "value": "red"}}
    for action in ("hint", "adversary"):
        text = json.dumps({"type": action, **place})
        reply = widget.request(text)
        assert json.loads(handle_request_json(text, source)) == json.loads(reply) and "error" not in reply


@pytest.mark.parametrize("at", [-1, 1, "0", None, True])
def test_rejects_invalid_step(at):
    assert list(send_request("hint", Run(make_system(Coordinator)), at=at)) == ["error"]


@pytest.mark.parametrize(
    ("change", "error"),
    [
        ({"at": 99}, "got 99"),
        ({"event": {"kind": "bribe"}}, "no such event: 'bri"),
        ({"event": {"kind": "timeout", "node": 2, "name": "retry"}}, "retry"),
        ({"run": []}, "run"),
    ],
)
def test_rejects_invalid_move(change, error):
    run = build_scene(Run(make_system(Coordinator)))["run"]
    reply = handle_request({"type": "adversary", "run": run, "at": 0, "event": {"kind": "crash", "node": 2}} | change)
    assert error in reply["error"] and "\n" not in reply["error"]


def test_move_branches_from_an_earlier_step():
    reply = send_request("adversary", build_opening(make_system(Coordinator)), at=1, event={"kind": "crash", "node": 2})
    assert [step["kind"] for step in reply["scene"]["steps"]] == ["propose", "crash"]


@pytest.mark.slow
def test_default_payload_and_static_output():
    widget = AdversaryGame()
    assert repr(widget) == "AdversaryGame('Coordinator', 'Majority vote', 'Tie-break', 'Ben-Or')"
    for level in widget.payload["levels"]:
        assert level["start"]["status"]["outlook"][1:] == ["red", "blue"]
    data, _ = widget._repr_mimebundle_()
    assert 'data-widget="adversary_game"' in data["text/html"]
    assert "C crashes" in widget.transcript and "a game against Coordinator" in widget.fallback_html


def test_accepts_systems_and_custom_names():
    system = System(MajorityVote, 2, {0: "red", 1: "blue"})
    assert repr(AdversaryGame({"Two <b>voters</b>": system})) == "AdversaryGame('Two <b>voters</b>')"
    assert repr(AdversaryGame([system])) == "AdversaryGame('Majority Vote')"
    assert "<b>voters" not in AdversaryGame({"Two <b>voters</b>": system})._repr_mimebundle_()[0]["text/html"]


INVALID_OPPONENTS = [([], "must not be empty"), ([Node], "receive"), (7, "Node subclass")]


@pytest.mark.parametrize(("opponents", "message"), INVALID_OPPONENTS)
def test_rejects_invalid_opponents(opponents, message):
    with pytest.raises(ProtocolError, match=message):
        AdversaryGame(opponents)


def test_game_with_a_live_kernel_records_no_moves():
    [level] = AdversaryGame(Coordinator).payload["levels"]
    assert level["start"]["status"]["moves"]
    assert "next" not in level["start"]
