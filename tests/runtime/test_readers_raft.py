"""The script that the last Raft challenge offers runs a downloaded server on real processes."""

import re
import subprocess
import sys

import pytest

from consensus_book.exercises import CATALOG
from consensus_book.processes import commit
from consensus_lab import ProtocolError, System
from consensus_lab.protocols import Client, Raft
from consensus_lab.runtime import Cluster, SimulatedCluster
from tests.book_package.challenges.raft_matrix import edit
from tests.book_package.challenges.raft_styles import Frugal
from tests.book_package.grading.answers import read_solution

(SCRIPT,) = re.findall(r"(?s)```python\n(.*?)```", CATALOG["write_raft"].how_to_run)


def run_script(folder, code):
    (folder / "write_raft.py").write_text(code, encoding="utf-8")
    (folder / "run_raft.py").write_text(SCRIPT, encoding="utf-8")
    return subprocess.run([sys.executable, "run_raft.py"], cwd=folder, capture_output=True, encoding="utf-8")


@pytest.mark.ci
def test_solution_commits_outlives_its_leader_and_catches_up(tmp_path):
    process = run_script(tmp_path, read_solution("write_raft"))
    assert process.returncode == 0, process.stderr
    first, second, third = process.stdout.strip().split("\n\n")
    assert (first.count("log: x=1"), second.count("log: x=1, x=2"), third.count("log: x=1, x=2, x=3")) == (3, 2, 3)
    assert second.count(": down") == 1 and "down" not in third


@pytest.mark.ci
def test_error_in_the_server_names_its_line(tmp_path):
    process = run_script(tmp_path, edit({"self.votes.add(voter)": "self.votes.append(voter)"}))
    assert process.returncode == 1 and re.search(r"AttributeError.*write_raft.py, line \d+", process.stderr)


@pytest.mark.ci
def test_commit_without_a_majority_times_out():
    with Cluster(Raft, n=3) as cluster:
        cluster.kill(1)
        cluster.kill(2)
        with pytest.raises(TimeoutError, match="(?s)B: down.*majority is up"):
            commit(cluster, "x=1", timeout=0.2)


@pytest.mark.parametrize("create", [Cluster, lambda classes: SimulatedCluster(System(classes))])
def test_clients_need_servers_that_answer_them(create):
    with pytest.raises(ProtocolError, match="a Client needs servers .* got Frugal; leave out the clients"):
        create([Frugal] * 3 + [Client] * 2)
