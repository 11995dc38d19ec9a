"""Tests for the Derive widget's payload and request handler."""

import json

import pytest

from consensus_book.chapters.paxos import Paxos, SharedBallots, VoteAsBefore
from consensus_book.chapters.paxos.derivation import DETOURS, DRAFTS, find_draft, find_fixes
from consensus_book.chapters.paxos.derive_requests import (
    DRAFTS_BY_NAME,
    describe_bounds,
    summarize_search,
)
from consensus_book.chapters.paxos.derive_widget import build_draft_details
from consensus_book.widgets import Derive
from consensus_lab import Run
from consensus_lab.widgets.compression import pack, unpack
from consensus_lab.widgets.requests.dispatch import handle_request

every_draft = pytest.mark.parametrize("draft", [*DRAFTS, *DETOURS], ids=lambda draft: draft.protocol.__name__)


@pytest.fixture(scope="module")
def widget():
    return Derive()


@pytest.fixture
def payload(widget):
    return widget.payload


@pytest.mark.ci
def test_payload_lists_all_drafts_and_fixes(payload):
    assert payload["steps"] == [draft.protocol.__name__ for draft in DRAFTS]
    assert {draft["name"] for draft in payload["drafts"]} == set(DRAFTS_BY_NAME) == set(unpack(payload["packed"]))
    for draft in payload["drafts"]:
        assert set(draft["fixes"]) == {
            fix.protocol.__name__ for fix in find_fixes(DRAFTS_BY_NAME[draft["name"]].protocol)
        }


@pytest.mark.ci
def test_correct_fix_position_varies(payload):
    drafts = {draft["name"]: draft for draft in payload["drafts"]}
    steps = payload["steps"]
    positions = {drafts[name]["fixes"].index(right) for name, right in zip(steps, steps[1:])}
    assert len(positions) > 1


@pytest.mark.ci
@every_draft
def test_counterexample_replays_and_violates_property(payload, draft):
    details = unpack(payload["packed"])[draft.protocol.__name__]
    expected = build_draft_details(draft)
    assert details == json.loads(json.dumps(expected))
    if draft.violates:
        run = Run.from_object(details["scene"]["run"])
        assert run.system.classes[0] is draft.protocol and draft.violates in run.check(draft.properties)
        (violated,) = [chip for chip in details["scene"]["properties"] if chip["name"] == draft.violates]
        assert violated["violated"] == len(run)
    else:
        assert draft.protocol is Paxos
        assert list(Run.from_object(details["scene"]["run"], [Paxos]).decisions.values()) == ["red"] * 3


@pytest.mark.ci
def test_only_the_synod_holds(payload):
    kinds = {draft["name"]: draft["found"]["kind"] for draft in payload["drafts"]}
    assert {name for name, kind in kinds.items() if kind == "holds"} == {"Paxos"}
    assert {name for name, kind in kinds.items() if kind == "stuck"} == {"OneBallot", "VoteAsBefore"}


@pytest.mark.ci
def test_rerun_matches_recorded_result(payload):
    recorded = {draft["name"]: draft["found"] for draft in payload["drafts"]}
    for name in ("OneBallot", "ManyBallots"):
        assert handle_request({"type": "draft", "name": name}) == {"draft": recorded[name]}


@pytest.mark.parametrize("name", ["Raft", None, ["Paxos"]])
def test_rejects_unknown_draft(name):
    assert "unknown draft" in handle_request({"type": "draft", "name": name})["error"]


def test_describes_checked_system():
    assert describe_bounds(find_draft(Paxos)) == (
        "3 nodes, lossy network, A proposes red, B proposes blue, at most one crash, at most one restart, "
        "unlimited timeouts, 2 ballots per node"
    )
    assert summarize_search(find_draft(VoteAsBefore))["breaks"] == "Majority possible"


def test_first_draft_shows_source_and_others_show_diffs():
    assert all(line[:1] in (" ", "") for line in build_draft_details(DRAFTS[0])["code"].splitlines())
    assert {line[0] for line in build_draft_details(DRAFTS[1])["code"].splitlines()} == {"@", "+", "-", " "}
    assert build_draft_details(find_draft(SharedBallots))["code"] == find_draft(SharedBallots).diff()


def test_excerpts_are_short_and_mark_new_lines():
    for draft in DRAFTS:
        lines = [line for line in draft.excerpt().splitlines() if line != "@@"]
        assert 0 < len(lines) <= 12 and all(line[2:] in draft.source() for line in lines)
        assert any(line.startswith("+") for line in lines) == bool(draft.predecessor)


def test_compression_round_trip():
    assert unpack(pack({"a": [1, None, "é≠"]})) == {"a": [1, None, "é≠"]}


@pytest.mark.ci
def test_static_output_lists_all_drafts(widget):
    data, _ = widget._repr_mimebundle_()
    assert data["text/plain"] == "Derive(5 drafts and 13 wrong turns)"
    assert 'data-widget="derive"' in data["text/html"]
    transcript = data["text/html"].partition("<pre>")[2]
    assert all(f"{draft.title}: " in transcript for draft in (*DRAFTS, *DETOURS))
    assert transcript.count(f"holds in all {len(DRAFTS[-1].graph):,} configurations") == 2  # draft 4's fix, and draft 5
