"""The runs that a reader makes from the book's figures stop at the right step, and their captions are true."""

import random

import pytest

from tests.book.moves import list_captions, list_moves, read_figures
from tests.captions.omissions import list_omissions
from tests.house_style import HOUSE_NOTEBOOKS

CHAPTERS = [path.stem for path in HOUSE_NOTEBOOKS if path.name.startswith("0")]


def list_elections(scene, after):
    return [each["step"] for each in scene["majorities"] if " wins term " in each["text"] and each["step"] > after]


def assert_told(scene, at):
    """Assert that the move after step `at` and the first election and commit are moments, and nothing is omitted."""
    later = [each for each in scene.get("majorities", ()) if each["step"] > at]
    commits = [each["step"] for each in later if "index" in each]
    elections = [each["step"] for each in later if " wins term " in each["text"]]
    assert {at + 1, *commits[:1], *elections[:1]} <= {step for step, _ in scene["moments"]}
    assert list_omissions(scene, at) == []


@pytest.mark.slow
@pytest.mark.parametrize("page", CHAPTERS)
def test_each_kind_of_move_plays_on_and_opens_from_its_link(page):
    figures = read_figures(page)
    assert figures
    for title, shown in figures.items():
        options = [(at, move) for at in shown.stops for move in list_moves(shown.scene, at)]
        random.Random(title).shuffle(options)
        for at, move in {move["kind"]: (at, move) for at, move in options}.values():
            scene = shown.fork(at, **move)
            assert_told(scene, at)
            assert "run ends" not in scene["ending"]
            opened = shown.send(type="open", run=scene["run"], fork=at)
            assert opened["moments"] == scene["moments"], (title, at, move)


@pytest.mark.ci
def test_failover_is_most_of_its_fork():
    scene = read_figures("05_replication")["Prepare once"].fork(8, kind="crash", node=0)
    assert len(scene["steps"]) < 80
    assert scene["ending"].endswith("The run goes on.") and "run ends" not in scene["ending"]


@pytest.mark.ci
def test_fork_that_ends_is_shown_whole():
    scene = read_figures("04_paxos")["Why Paxos is safe"].fork(22, kind="propose", node=2, value="blue")
    assert len(scene["steps"]) > 150
    assert scene["ending"].startswith("Every node decided red") and "goes on" not in scene["ending"]


@pytest.mark.ci
@pytest.mark.parametrize(("title", "at"), [("A disruptive server", 14), ("Two overlapping changes", 43)])
def test_recurring_elections_are_shown_once(title, at):
    scene = read_figures("deeper/raft_production")[title].fork(at, seed=2)
    first, *_ = list_elections(scene, at)
    assert first in dict(scene["moments"])
    assert scene["ending"].endswith("The run goes on.")


@pytest.mark.ci
def test_ending_says_that_there_is_no_majority():
    scene = read_figures("04_paxos")["A restart"].fork(6, kind="crash", node=0)
    assert scene["ending"].endswith("With one of three nodes up, there is no majority. The run goes on.")


@pytest.mark.ci
def test_follower_applies_an_entry_and_does_not_commit_it():
    scene = read_figures("05a_raft_rules")["Matching by index"].fork(48, kind="timeout", node=0, name="election")
    assert "and applies x=2. State machine safety is violated: " in " ".join(list_captions(scene, 48))
    assert "A applies x=2" in [majority["text"] for majority in scene["majorities"]]


@pytest.mark.ci
def test_servers_are_named_in_captions():
    scene = read_figures("05_replication")["Prepare once"].fork(4, kind="propose", node=2, value="Put y 2")
    assert any("adds B to in_sync" in step["caption"] for step in scene["steps"])
    changes = read_figures("deeper/raft_production")["Two overlapping changes"]
    scene = changes.fork(22, kind="propose", node=1, value="AddServer 4")
    assert list_captions(scene, 22)[0] == "S2 is told to add S5. Nothing changes."


@pytest.mark.ci
def test_every_proposal_that_is_offered_can_be_made():
    shown = read_figures("05b_building_on_the_log")["A late write"]
    assert shown.scene["proposers"] == [2, 3]  # The lock and the storage server take none.
    scene = shown.fork(4, kind="propose", node=3, value="old")
    assert list_captions(scene, 4)[0] == "B proposes old. Nothing changes."


@pytest.mark.ci
def test_repair_of_a_log_is_told():
    shown = read_figures("05a_raft_rules")["Repairing a log"]
    at = shown.stops[0]
    assert any(
        "and discards x=2 and x=3 in favor of x=9." in caption
        for caption in list_captions(shown.fork(at, kind="crash", node=1), at)
    )


@pytest.mark.ci
def test_ballot_that_decides_is_told():
    shown = read_figures("04_paxos")["Why Paxos is safe"]
    scene = shown.fork(22, kind="crash", node=4)
    assert (
        "D has three promises, whose latest vote is 3D red. It accepts red and sends Accept to everyone."
        in list_captions(scene, 22)
    )


@pytest.mark.ci
def test_ending_says_that_a_partition_leaves_no_majority():
    shown = read_figures("05_replication")["Raft survives a partition"]
    assert "no side has a majority" in shown.fork(shown.stops[3], kind="crash", node=4)["ending"]
    assert "no side has a majority" not in shown.fork(shown.stops[3], kind="crash", node=0)["ending"]


@pytest.mark.ci
def test_violation_at_the_last_step_is_told_once():
    shown = read_figures("05b_building_on_the_log")["A stale read"]
    *_, caption = list_captions(shown.fork(36, kind="drop", msg=30), 36)
    assert caption.startswith("Alice hears Answer red from A") and caption.endswith("The run goes on.")
    assert caption.count("Linearizable is violated: no order explains") == 1


@pytest.mark.ci
def test_request_that_cannot_commit_is_told():
    shown = read_figures("05_replication")["The bank account on Raft"]
    run = shown.fork(32, kind="crash", node=1)["run"]
    scene = shown.send(type="continue", run=run, at=33, seed=1, event={"kind": "crash", "node": 2})
    story = " ".join(list_captions(scene, 33))
    assert "A hears “my request 2: Add -70” from D" in story and "there is no majority" in story


@pytest.mark.ci
def test_entry_is_shown_before_it_is_discarded():
    scene = read_figures("05_replication")["Two commands, one log"].fork(2, kind="drop", msg=3)
    taken, discarded = [caption for caption in list_captions(scene, 2) if caption.startswith("B ")]
    assert taken.startswith("B hears Accept from A, adds #1 1A Ship 7 to accepted")
    assert discarded == "B hears Accept from C and discards Ship 7 in favor of Cancel 7."


@pytest.mark.ci
def test_restart_is_told_by_the_fields_on_its_card():
    shown = read_figures("05_replication")["Two commands, one log"]
    at = shown.stops[-1]
    crashed = shown.send(type="extend", run=shown.scene["run"], at=at, event={"kind": "crash", "node": 0})
    scene = shown.send(type="continue", run=crashed["run"], at=at + 1, seed=1, event={"kind": "restart", "node": 0})
    assert list_captions(scene, at + 1)[0].startswith("A restarts. It remembers its log and “accepted”. ")


def test_restarted_server_says_that_it_forgot_its_vote():
    shown = read_figures("05a_raft_rules")["A forgotten vote"]
    scene = shown._replace(scene=shown.fork(4, kind="crash", node=1)).fork(5, kind="restart", node=1)
    assert list_captions(scene, 5)[0] == "B restarts. It remembers its term and has forgotten its role and its vote."


def test_restarted_server_has_no_decision_to_remember():
    shown = read_figures("05_replication")["An ordinary write"]
    at = len(shown.scene["steps"])
    scene = shown._replace(scene=shown.fork(at, kind="crash", node=0)).fork(at + 1, kind="restart", node=0)
    assert "remembers" in scene["steps"][at + 1]["caption"] and "decision" not in scene["steps"][at + 1]["caption"]


def test_nodes_that_decide_twice_are_named_once():
    shown = read_figures("04_paxos")["Two ballots"]
    crashed = shown.fork(2, kind="crash", node=2)
    scene = shown._replace(scene=crashed).fork(len(crashed["steps"]), kind="restart", node=2)
    assert scene["ending"].startswith("A decided red and then blue, and B and C decided blue and then red")


def test_crash_is_not_blamed_if_the_run_was_stuck_already():
    shown = read_figures("04_paxos")["The two phases of Paxos"]
    at = shown.stops[1]
    restarted = shown._replace(scene=shown.fork(at, kind="crash", node=2)).fork(at + 1, kind="restart", node=2)
    end = len(restarted["steps"])
    [caption] = list_captions(shown._replace(scene=restarted).fork(end, kind="crash", node=0), end)
    assert caption == "A crashes. Nothing more can happen, so nobody can decide."


def test_chapter_s_own_paxos_tells_its_promise_and_its_new_ballot():
    shown = read_figures("04_paxos")["Why Paxos is safe"]
    scene = shown._replace(scene=shown.fork(20, kind="crash", node=3)).fork(21, kind="restart", node=3)
    assert list_captions(scene, 21)[0].startswith("D restarts. It remembers “promised” and “accepted”")
    scene = read_figures("04_paxos")["The two phases of Paxos"].fork(2, kind="timeout", node=2, name="retry")
    assert "ballot to 2C" in list_captions(scene, 2)[0]


def test_command_that_a_fork_leaves_out_is_named_in_later_forks_and_in_its_link():
    shown = read_figures("05_replication")["Prepare once"]
    at = shown.stops[1]
    scene = shown.fork(at, kind="crash", node=1)
    again = shown._replace(scene=scene).fork(at + 1, kind="restart", node=1)
    for each in scene, again, shown.send(type="open", run=scene["run"], fork=at):
        assert "The original run’s later command, y=2, isn’t sent here." in list_captions(each, at)[-1]
    sent = shown._replace(scene=scene).fork(at + 1, kind="propose", node=0, value="Put y 2")
    assert "isn’t sent" not in sent["ending"]


def test_takeover_is_told_and_a_routine_poll_is_not():
    shown = read_figures("05_replication")["Prepare once"]
    captions = list_captions(shown.fork(shown.stops[1], kind="crash", node=0), shown.stops[1])
    assert any(caption.startswith("C ") and "sends Prepare" in caption for caption in captions)
    assert not any("sends Missing" in caption for caption in captions)
