"""Saved runs match the published JSON schema."""

import json
from importlib.resources import files

import pytest
from jsonschema import Draft202012Validator

from consensus_book.protocols import BenOr
from consensus_lab import Crash, ProtocolError, Restart, Run, System, simulate
from consensus_lab.protocols import MajorityVote, Raft, TieBreakVote

HOSTILE = 'red; end\n"<script>#*/'
NAMES = ['a "b"', "end", "c;d"]
RUNS = {
    "lossy": simulate(System(MajorityVote, 3, {0: "red", 1: 7}, network="lossy"), 3, loss=0.2, duplication=0.2),
    "hostile": simulate(System(MajorityVote, 3, {0: HOSTILE, 1: "end"}, names=NAMES), 1),
    "timers": simulate(
        System(TieBreakVote, 4, {0: ("a", 1.0), 1: True}), 1, faults=[(0.5, Crash(3)), (9.0, Restart(3))]
    ),
    "choices": simulate(System(BenOr, 3, {0: 0, 1: 1, 2: 1}), 5, max_events=200),
    "raft": simulate(System(Raft, 3, {0: "x"}, links=[{0, 1, 2}]), 2, until=20),
}
(SCHEMA_FILE,) = files("consensus_lab").rglob("run.schema.json")
SCHEMA = Draft202012Validator(json.loads(SCHEMA_FILE.read_text("utf-8")))


@pytest.mark.parametrize("run", RUNS.values(), ids=RUNS)
def test_run_json_matches_schema(run):
    SCHEMA.validate(json.loads(run.to_json()))


@pytest.mark.parametrize(
    "change",
    [
        {"format": "a run"}, {"version": 2}, {"events": [["explode", 1.0, 0]]}, {"events": [["crash", 1.0]]},
        {"events": [["crash", "soon", 0]]}, {"system": {}}, {"events": [["propose", 1.0, 0, {"code": "x"}]]},
    ],
)  # fmt: skip
def test_schema_and_parser_reject_invalid_runs(change):
    data = json.loads(RUNS["lossy"].to_json()) | change
    assert not SCHEMA.is_valid(data)
    with pytest.raises(ProtocolError):
        Run.from_json(json.dumps(data))
