"""A reader's fork keeps the original run's partitions and properties, and gets key moments of its own."""

import json
from math import inf

import pytest

from consensus_book.chapters.deeper.real_failures import read_from_old_leader
from consensus_book.chapters.replication import RaftScript
from consensus_lab import Deliver, Partition, Run, System, never, simulate
from consensus_lab.protocols import MajorityVote, Put, Raft
from consensus_lab.widgets import Figure
from consensus_lab.widgets.requests.dispatch import handle_request

CRASH_B = {"kind": "crash", "node": 1}


def isolate_proposer(network="reliable", end=inf):
    system = System(MajorityVote, 4, {0: "red", 3: "blue"}, network=network, crashes=1)
    return simulate(system, faults=[Partition(0, end, [{0}, {1, 2, 3}])])


def build_request(kind, run, **fields):
    return {"type": kind, "run": json.loads(run.to_json()), **fields}


def send(kind, run, **fields):
    return Run.from_object(handle_request(build_request(kind, run, **fields))["scene"]["run"])


@pytest.mark.slow
@pytest.mark.parametrize("end", [20, inf])
@pytest.mark.parametrize("network", ["reliable", "fifo", "lossy"])
def test_no_message_crosses_the_partition(network, end):
    original = isolate_proposer(network, end)
    forks = [send("continue", send("extend", original, at=k, event=CRASH_B), at=k + 1, seed=1) for k in range(6)]
    # A fork is made during the partition, so it keeps that forever.
    for run, healed in [*((fork, inf) for fork in forks), (send("open", original), end)]:
        crossings = [
            time
            for event, time in zip(run.events, run.times)
            if isinstance(event, Deliver) and 0 in (event.envelope.sender, event.envelope.receiver)
        ]
        assert run.outages == tuple(outage._replace(end=healed) for outage in original.outages)
        assert all(time > healed for time in crossings)
        assert bool(crossings) == (healed < inf and network != "lossy")


def test_saved_run_forks_before_its_decisions():
    assert len(send("extend", isolate_proposer(), at=1, event=CRASH_B)) == 2


@pytest.mark.parametrize("outages", [7, [7], [[2, 1, []]], [[0, 10**400, []]], [[0, 1, [[0, 9]]]], [[0, 1, [[[], 1]]]]])
def test_invalid_outages_are_rejected(outages):
    request = build_request("continue", isolate_proposer(), at=2, seed=1)
    request["run"]["outages"] = outages
    assert list(handle_request(request)) == ["error"]


def test_built_in_property_is_checked_by_name():
    run = read_from_old_leader()
    request = build_request("continue", run, at=len(run), seed=1, properties=["Linearizable", "Unknown"])
    result = handle_request(request, run.system.classes)["scene"]["properties"][-1]
    assert result["name"] == "Linearizable" and result["violated"]


def test_kernel_checks_custom_property():
    run = isolate_proposer()
    figure = Figure(run, moments=[("end", "The end.")], show=[never(lambda c: c.crashed, "No crash")])
    result = figure.handle_request(build_request("extend", run, at=2, event=CRASH_B))["scene"]["properties"][-1]
    assert (result["name"], result["violated"]) == ("No crash", 3)


def crash_and_continue(run, at, node):
    """Send the request that a figure sends when a reader crashes a node, and return the scene."""
    request = {"type": "continue", "run": run, "at": at, "event": {"kind": "crash", "node": node}, "seed": 1}
    return handle_request(json.loads(json.dumps(request)))["scene"]


def list_elections(scene):
    return [majority["step"] for majority in scene["majorities"] if " wins term " in majority["text"]]


@pytest.mark.ci
def test_fork_of_a_fork_has_moments_for_its_election_and_keeps_some_earlier_ones():
    script = RaftScript(Raft, "ABCDE")
    script.elect(0, 1, 2, 3, 4)
    script.settle().propose(0, Put("x", 1)).settle()
    run, at, leader = json.loads(script.run.to_json()), len(script.run), 0
    for _ in range(2):
        scene = crash_and_continue(run, at, leader)
        crash = at + 1
        steps = [step for step, _ in scene["moments"]]
        first_election, *later_elections = list_elections(scene)
        new_election = min(step for step in later_elections if step > crash)
        assert {first_election, crash, new_election} <= set(steps)
        assert not any("ignores" in caption for step, caption in scene["moments"] if step > crash)
        run, at, leader = json.loads(json.dumps(scene["run"])), new_election, scene["steps"][new_election - 1]["node"]
