"""The ballots overlay, on Synod and its drafts and buggy variants."""

import json
import re

import pytest
from consensus_lab.viz.scene.overlays.ballots.extract import Ballots

from consensus_book.paxos.bugs import SharedBallots
from consensus_book.paxos.derivation import DETOURS, DRAFTS
from consensus_lab import Crash, Deliver, Propose, Restart, Run, System, Timeout, simulate
from consensus_lab.protocols import MajorityVote, Synod
from consensus_lab.protocols.paxos.synod import NO_BALLOT, Accept, Accepted, Decided, Prepare, Promise
from consensus_lab.protocols.paxos.synod_learners import BroadcastSynod
from consensus_lab.protocols.paxos.synod_proposers import BackoffSynod, EagerSynod, LeaderSynod
from consensus_lab.protocols.paxos.synod_quorums import AllThenOneSynod, GridSynod, WeightedSynod
from consensus_lab.viz.scene.scene import build_scene
from consensus_lab.viz.scene.view_model import RunViewModel
from tests.viz.scene.test_scene import check_scene

TWO = {0: "red", 1: "blue"}


def deliver(run, kind, *pairs):
    """Deliver one message of type `kind` for each (sender, receiver) pair."""
    for pair in pairs:
        waiting = [e for e in run.last.in_flight if isinstance(e.message, kind) and (e.sender, e.receiver) == pair]
        run = run.then(Deliver(waiting[-1]))
    return run


def start_ballot(protocol=Synod, n=3):
    """Return a run in which A has proposed red and nothing has been delivered."""
    return Run(System(protocol, n, {0: "red"}, crashes=1, restarts=1, timeouts=None)).then(Propose(0, "red"))


def list_quorums(run):
    data = build_scene(run, valencies=False)
    ballots, rows = data["ballots"], data["tags"]["rows"]
    return [(step, rows[row][0], kind, nodes, value) for step, row, kind, nodes, value in ballots["quorums"]]


def list_grants(run):
    """Return (tag, node, step, step learned, value) for each promise and vote."""
    data = build_scene(run, valencies=False)
    ballots, rows = data["ballots"], data["tags"]["rows"]
    return [(rows[row][0], *rest) for row, *rest in ballots["grants"]]


def check_ballots(data):
    """Assert the invariants that the overlay's JavaScript relies on."""
    part, n, steps = data["ballots"], len(data["names"]), len(data["steps"])
    tags, values = data["tags"], dict(data["values"])
    rows = range(len(tags["rows"]))
    assert set(part["acceptors"]) <= set(range(n)) and {grant[1] for grant in part["grants"]} <= set(part["acceptors"])
    assert len(tags["messages"]) == len(data["messages"]) and len(part["opened"]) == len(rows)
    assert all(row is None or row in rows for row in tags["messages"])
    assert len({tag for tag, _ in tags["rows"]}) == len(rows)
    assert all(owner is None or owner in range(n) for _, owner in tags["rows"])
    for row, node, step, heard, value in part["grants"]:
        assert row in rows and node in range(n) and 1 <= step <= steps and (value is None or value in values)
        assert heard is None or step <= heard <= steps
    for step, row, kind, nodes, value in part["quorums"]:
        assert row in rows and step <= steps and set(nodes) <= set(range(n))
        assert (value is None) == (kind == "prepared")
        heard = [g for g in part["grants"] if g[0] == row and g[1] in nodes and (g[4] is None) == (value is None)]
        assert all(any(g[1] == node and g[2] <= step for g in heard) for node in nodes)
    assert part["statuses"] == sorted(part["statuses"], key=lambda status: status[:2])
    for view in [*data["nodes"], *(view for step in data["steps"] for view in step.get("set", {}).values())]:
        for key in ("floor", "ballot"):
            assert view.get(key, 0) in rows
        assert "flag" not in view or view["flag"][0] in rows and view["flag"][1] in values


@pytest.mark.parametrize("draft", [*DRAFTS, *DETOURS], ids=lambda draft: draft.protocol.__name__)
def test_overlay_is_valid_for_drafts_and_bugs(draft):
    data = build_scene(draft.counterexample or simulate(draft.system(), seed=1), valencies=False)
    check_scene(data)
    check_ballots(data)
    text = " ".join(step["caption"] for step in data["steps"])
    assert not re.search(" sets (?!its timer|value)", text), "no field falls back to the generic caption"


@pytest.mark.parametrize("protocol", [EagerSynod, BackoffSynod, LeaderSynod, BroadcastSynod, WeightedSynod])
def test_overlay_is_valid_for_variants_with_faults(protocol):
    for seed in range(3):
        system = System(protocol, 3, TWO, network="lossy", crashes=1, restarts=1, timeouts=None)
        run = simulate(system, seed=seed, faults=[(1.5, Crash(2)), (3.0, Restart(2))], loss=0.1, duplication=0.1)
        data = build_scene(run, valencies=False)
        check_scene(data)
        check_ballots(data)


def test_protocol_without_ballots_has_no_overlay():
    data = build_scene(simulate(System(MajorityVote, 3, TWO), seed=1), valencies=False)
    assert "ballots" not in data and not any("floor" in view or "flag" in view for view in data["nodes"])


def test_promise_is_recorded_before_it_arrives():
    run = deliver(start_ballot(), Prepare, (0, 1))
    assert list_grants(run) == [("1A", 0, 1, 1, None), ("1A", 1, 2, None, None)] and not list_quorums(run)
    run = deliver(run, Promise, (1, 0))
    assert ("1A", 1, 2, 3, None) in list_grants(run) and list_quorums(run) == [(3, "1A", "prepared", [0, 1], None)]


def test_value_is_chosen_before_it_is_learned():
    run = deliver(deliver(deliver(start_ballot(), Prepare, (0, 1)), Promise, (1, 0)), Accept, (0, 1))
    assert list_quorums(run)[1:] == [(4, "1A", "chosen", [0, 1], "red")] and not run.decisions
    data = build_scene(run, valencies=False)
    assert data["steps"][-1]["caption"].endswith(
        "With that, red is chosen: A and B have accepted it in 1A, though nobody knows it yet."
    )
    assert data["ballots"]["statuses"][-1] == [4, 0, "red is chosen, and nobody knows", "red"]
    run = deliver(run, Accepted, (1, 0))
    assert list_quorums(run)[2:] == [(5, "1A", "known", [0, 1], "red")]
    assert build_scene(run, valencies=False)["steps"][-1]["caption"].endswith("Now A knows that red is chosen.")


def test_value_stays_chosen_in_later_ballot():
    run = deliver(deliver(deliver(start_ballot(), Prepare, (0, 1)), Promise, (1, 0)), Accept, (0, 1))
    run = run.then(Timeout(0, "retry"))
    for kind, pair in ((Prepare, (0, 2)), (Promise, (2, 0))):
        run = deliver(run, kind, pair)
    formed = [(tag, kind) for _, tag, kind, *_ in list_quorums(run)]
    assert formed == [("1A", "prepared"), ("1A", "chosen"), ("2A", "prepared")]
    statuses = build_scene(run, valencies=False)["ballots"]["statuses"]
    assert [0, "red is chosen, and nobody knows", "red"] in [row[1:] for row in statuses]


def test_view_after_restart_reflects_durable_state():
    run = deliver(deliver(deliver(start_ballot(), Prepare, (0, 1)), Promise, (1, 0)), Accept, (0, 1))
    data = build_scene(run.then(Crash(1), Restart(1)), valencies=False)
    assert (
        data["steps"][-1]["set"]["1"] | {"floor": 0, "flag": [0, "red"], "status": "accepted red"}
        == (data["steps"][-1]["set"]["1"])
    )
    forgetful = next(draft.protocol for draft in DETOURS if draft.protocol.__name__ == "ForgetsVote")
    run = deliver(deliver(deliver(start_ballot(forgetful), Prepare, (0, 1)), Promise, (1, 0)), Accept, (0, 1))
    after = build_scene(run.then(Crash(1), Restart(1)), valencies=False)["steps"][-1]
    assert "flag" not in after["set"]["1"] and after["set"]["1"]["floor"] == 0
    assert after["caption"] == "B restarts. It remembers its promise and has forgotten its last vote."


def test_proposal_is_not_shown_as_vote():
    step = build_scene(start_ballot(), valencies=False)["steps"][0]
    view = step["set"]["0"]
    assert (view["state"], view["value"], view["status"], view["ballot"]) == ("undecided", None, "wants red", 0)
    assert "mark" not in step and step["caption"].startswith("A proposes red, opens ballot 1A, promises to take part, ")


def test_message_shows_ballot_and_value():
    run = deliver(deliver(deliver(start_ballot(), Prepare, (0, 1)), Promise, (1, 0)), Accept, (0, 1))
    run = deliver(run.then(Propose(2, "blue")), Prepare, (2, 1))
    data = build_scene(run, valencies=False)
    messages = [(label, value) for _, _, label, value, *_ in data["messages"]]
    assert ("Prepare", None) in messages and ("Accept", "red") in messages and ("Accepted", "red") in messages
    assert messages[-1] == ("Promise", "red"), "the promise reports a vote for red"
    assert data["messages"][-1][-1] == [["ballot", "1C"], ["accepted", "1A red"]]
    assert "C → B Prepare 1C" in [step["text"] for step in data["steps"]]


def test_caption_explains_ignored_message():
    run = start_ballot().then(Propose(1, "blue"))
    run = deliver(deliver(run, Prepare, (1, 2)), Prepare, (0, 2))
    assert build_scene(run, valencies=False)["steps"][-1]["caption"].endswith("But it has promised 1B.")


def test_caption_lists_reported_votes():
    run = deliver(deliver(deliver(start_ballot(), Prepare, (0, 1)), Promise, (1, 0)), Accept, (0, 1))
    run = deliver(deliver(run.then(Propose(2, "blue")), Prepare, (2, 1)), Promise, (1, 2))
    text = build_scene(run, valencies=False)["steps"][-1]["caption"]
    assert "It has learned of 1A red, settles on red, accepts it, and tells everyone." in text


def test_custom_quorums_are_used():
    run = deliver(start_ballot(AllThenOneSynod), Prepare, (0, 1), (0, 2))
    run = deliver(run, Promise, (1, 0))
    assert not list_quorums(run)
    run = deliver(run, Promise, (2, 0))
    assert [(kind, nodes) for *_, kind, nodes, _ in list_quorums(run)] == [
        ("prepared", [0, 1, 2]), ("chosen", [0]), ("known", [0])
    ]  # fmt: skip
    run = deliver(deliver(start_ballot(GridSynod, 4), Prepare, (0, 2), (0, 1)), Promise, (2, 0))
    assert not list_quorums(run), "two nodes, but no row"
    assert [kind for *_, kind, _, _ in list_quorums(deliver(run, Promise, (1, 0)))] == ["prepared"]


def test_any_learner_can_learn_first():
    run = deliver(deliver(start_ballot(BroadcastSynod), Prepare, (0, 1)), Promise, (1, 0))
    run = deliver(run, Accept, (0, 1))
    vote = type(run.last.in_flight[-1].message)
    run = deliver(run, vote, (0, 2), (1, 2))
    data = build_scene(run, valencies=False)
    assert data["ballots"]["statuses"][-1][2] == "red is chosen, and C knows"


def test_shared_ballot_has_no_owner():
    run = next(draft for draft in DETOURS if draft.protocol is SharedBallots).counterexample
    data = build_scene(run, valencies=False)
    assert data["tags"]["rows"] == [["1", None]]
    assert data["ballots"]["statuses"][-1][2] == "blue and red are both chosen"


def test_tag_separates_long_names_from_round():
    run = simulate(System(Synod, 2, {0: "red"}, names=["Ada", "Bob"]), seed=1)
    assert build_scene(run, valencies=False)["tags"]["rows"] == [["1 Ada", 0]]


def test_integer_ballots():
    class Numbered(Synod):
        promised: int = 0

        def start_ballot(self):
            self.reset_proposer(self.promised - self.promised % 3 + 3 + self.id)
            self.broadcast(Prepare(self.ballot))

    data = build_scene(simulate(System(Numbered, 3, TWO), seed=1), valencies=False)
    check_ballots(data)
    assert data["tags"]["rows"] == [["3", 0], ["4", 1]]


def test_unset_ballot_is_shown_as_none():
    assert RunViewModel(Run(System(Synod, 3, TWO))).format_field("promised", NO_BALLOT) == "none"


def test_decided_message_has_no_ballot():
    run = deliver(deliver(start_ballot(), Prepare, (0, 1)), Promise, (1, 0))
    run = deliver(deliver(run, Accept, (0, 1)), Accepted, (1, 0))
    data = build_scene(run, valencies=False)
    rows = [row for row, message in zip(data["tags"]["messages"], data["messages"]) if message[2] == "Decided"]
    assert rows == [None, None] and any(isinstance(e.message, Decided) for e in run.last.in_flight)


def test_ballot_data_size_is_linear():
    run = simulate(System(EagerSynod, 5, TWO), seed=3)
    assert Ballots(run, RunViewModel(run).label_value).rows and len(
        json.dumps(build_scene(run, valencies=False)["ballots"])
    ) < 150 * len(run)
