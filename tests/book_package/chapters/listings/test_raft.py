"""What Check says about edits of the three Raft listings."""

import pytest

from consensus_book.chapters.replication import raft_listings as raft
from consensus_lab.protocols import Raft
from consensus_lab.widgets.payloads import get_main_scene
from tests.book_package.chapters.listings.cells import check_listing, edit_listing, read_suggested_results, send
from tests.book_package.chapters.listings.raft_edits import EDITS, HEADLINES

INCOMPLETE_LEADER = "Leader Completeness is violated"
SUGGESTIONS = {  # the headline, the number of servers in the run, and how the comparison starts
    ("Voter", 0): ("Election Safety is violated", 3, ""),
    ("Voter", 1): (INCOMPLETE_LEADER, 3, ""),
    ("Voter", 2): ("No violation", 3, ""),
    ("Follower", 0): (INCOMPLETE_LEADER, 3, ""),
    ("Follower", 1): ("Log Matching is violated", 3, ""),
    ("Follower", 2): ("No violation", 3, ""),
    ("CountsCopies", 0): ("No violation", 3, "Your edit fixed Figure 8"),
    ("CountsCopies", 1): (INCOMPLETE_LEADER, 5, "Your edit kept Figure 8"),
    ("CountsCopies", 2): ("No violation", 3, "Your edit fixed Figure 8"),
}


def get_scene(result):
    return get_main_scene(result["stage"]["entries"][0])


@pytest.mark.parametrize(
    ("name", "i"), [(item.name, i) for item in raft.LISTINGS for i in range(len(item.suggestions))]
)
def test_each_suggestion_has_its_outcome(name, i):
    result, (headline, servers, comparison) = read_suggested_results(name)[i], SUGGESTIONS[name, i]
    assert (result["headline"], len(get_scene(result)["names"])) == (headline, servers)
    assert result["comparison"].startswith(comparison)
    assert len(get_scene(result)["steps"]) <= 40


@pytest.mark.ci
@pytest.mark.parametrize("edit", EDITS, ids=lambda edit: f"{edit[0]}: {edit[2]}")
def test_a_mistake_is_caught(edit):
    result = check_listing(*edit)
    assert result["headline"] == HEADLINES[edit]
    name = result["headline"].removesuffix(" is violated").replace(" ", "")
    violated = [prop["name"] for prop in get_scene(result)["properties"] if prop["violated"]]
    assert result["kind"] != "violated" or name in violated
    failed = [line.split(" in ")[0] for status, line in result["lines"] if status == "violated"]
    assert result["kind"] != "violated" or result["headline"].removesuffix(" is violated") in failed
    assert (result["kind"] == "error") == (not result["lines"])


@pytest.mark.slow
def test_a_stall_does_not_hide_figure_8():
    result = check_listing("CountsCopies", ">= self.majority", "> self.majority")
    assert result["comparison"] == "Your edit kept Figure 8. It also stalls where the printed code doesn't."


@pytest.mark.ci
def test_entries_that_look_alike_are_told_apart_by_their_terms():
    result = check_listing("Follower", "min(request.leader_commit, index)", "request.leader_commit")
    assert result["why"].startswith("At index 3, A applied NoOp from term 3 and C NoOp from term 2.")


def test_a_search_that_hits_its_limit_does_not_pass(monkeypatch):
    monkeypatch.setattr(raft, "MAX_STATES", 10)
    outcome = raft.VOTER.requirements[2].start(Raft, {})(None, False)
    assert (outcome.kind, outcome.lines[0][0]) == ("inconclusive", "inconclusive")


def test_a_fork_runs_the_edited_code():
    suggestion = raft.VOTER.suggestions[0]
    edit = "Voter", suggestion.old, suggestion.new
    scene = get_scene(check_listing(*edit))
    inner = {"type": "extend", "run": scene["run"], "at": len(scene["steps"]), "event": {"kind": "crash", "node": 2}}
    fork = send({"type": "with", "exercise": "Voter", "code": edit_listing(*edit), "request": inner})["scene"]
    assert len(fork["steps"]) == len(scene["steps"]) + 1
    assert [prop["name"] for prop in fork["properties"] if prop["violated"]] == ["ElectionSafety"]
