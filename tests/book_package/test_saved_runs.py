"""Links to runs that were saved before their protocols moved to the book's package still open."""

import json
import subprocess
import sys
from pathlib import Path

import pytest

RUNS = [json.loads(line) for line in Path(__file__).with_name("saved_runs.jsonl").read_bytes().splitlines()]
WORKER = "from consensus_book.worker import handle_request_json; print(handle_request_json(input()))"


@pytest.mark.parametrize("run", RUNS, ids=lambda run: str(run["system"]["protocol"]))
def test_saved_run_opens_in_a_new_worker(run):
    request = json.dumps({"type": "open", "run": run})
    reply = json.loads(subprocess.check_output([sys.executable, "-X", "utf8", "-c", WORKER], input=request.encode()))
    assert reply["scene"]["run"]["events"] == run["events"]
