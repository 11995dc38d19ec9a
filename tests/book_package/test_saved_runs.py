"""Links to runs that were saved from the first release still open, unless their messages have changed."""

import json
import subprocess
import sys
from pathlib import Path

import pytest

from consensus_lab import ProtocolError, Run

RUNS = [json.loads(line) for line in Path(__file__).with_name("saved_runs.jsonl").read_bytes().splitlines()]
WORKER = "from consensus_book.worker import handle_request_json; print(handle_request_json(input()))"


@pytest.mark.ci
@pytest.mark.parametrize("run", RUNS, ids=lambda run: str(run["system"]["protocol"]))
def test_saved_run_opens_in_a_new_worker(run):
    request = json.dumps({"type": "open", "run": run})
    reply = json.loads(subprocess.check_output([sys.executable, "-X", "utf8", "-c", WORKER], input=request.encode()))
    assert reply["scene"]["run"]["events"] == run["events"]


def test_run_with_a_message_whose_fields_have_changed_is_refused():
    text = Path(__file__).with_name("multi_paxos_with_snapshots.json").read_text(encoding="utf-8")
    with pytest.raises(ProtocolError, match=r"event \d+ of the run.*no message \['Promise'.* is in flight"):
        Run.from_json(text)
