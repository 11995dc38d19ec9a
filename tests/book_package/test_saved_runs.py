"""Runs that readers have saved still open, unless their messages have changed.

Commit 23cab2dd wrote the list of names and the last three runs. The other runs are older. Never regenerate a sample.
"""

import json
import subprocess
import sys
from pathlib import Path

import pytest

from consensus_lab import ProtocolError, Run

RUNS = [json.loads(line) for line in Path(__file__).with_name("saved_runs.jsonl").read_bytes().splitlines()]
WORKER = "from consensus_book.worker import handle_request_json; print(handle_request_json(input()))"
FIND_PROTOCOLS = """
import sys, consensus_book.worker
from consensus_lab.model.formats.class_lookup import ClassResolver
for name in sys.argv[1:]:
    print(ClassResolver(None).find_protocol(name).__name__)
"""


@pytest.mark.ci
@pytest.mark.parametrize("run", RUNS, ids=lambda run: str(run["system"]["protocol"]))
def test_saved_run_opens_in_a_new_worker(run):
    request = json.dumps({"type": "open", "run": run})
    reply = json.loads(subprocess.check_output([sys.executable, "-X", "utf8", "-c", WORKER], input=request.encode()))
    assert {key: reply["scene"]["run"][key] for key in run} == run


@pytest.mark.ci
def test_new_worker_knows_every_protocol_that_a_saved_run_can_name() -> None:
    names = Path(__file__).with_name("saved_protocol_names.txt").read_text(encoding="utf-8").split()
    process = subprocess.run([sys.executable, "-c", FIND_PROTOCOLS, *names], capture_output=True, text=True)
    assert process.stdout.split() == names, f"links name their protocol, so restore its name\n{process.stderr}"


def test_run_with_a_message_whose_fields_have_changed_is_refused():
    text = Path(__file__).with_name("multi_paxos_with_snapshots.json").read_text(encoding="utf-8")
    with pytest.raises(ProtocolError, match=r"event \d+ of the run.*no message \['Promise'.* is in flight"):
        Run.from_json(text)
