"""Raft's snapshots, leadership transfer and membership changes."""

import pytest

from consensus_book.chapters.replication.raft_script import RaftScript
from consensus_book.protocols.raft_extensions import (
    AddServer,
    HandOver,
    InstallSnapshot,
    Members,
    MembershipRaft,
    RemoveServer,
    SnapshotRaft,
    TransferRaft,
)
from consensus_book.protocols.raft_extensions.transfer import TimeoutNow
from consensus_lab import (
    Agreement,
    Crash,
    Deliver,
    Envelope,
    Partition,
    Propose,
    ProtocolError,
    Restart,
    System,
    Validity,
    explore,
    simulate,
)
from consensus_lab.protocols.raft.history import with_history
from consensus_lab.protocols.raft.messages import AppendEntries, AppendEntriesReply
from consensus_lab.protocols.raft.properties import FIGURE_3
from consensus_lab.protocols.raft.raft import Raft, within
from consensus_lab.protocols.replication.clients import Client
from consensus_lab.protocols.state_machines import Add, Counter, Put
from tests.protocols.delivery import receive_in_state

A, B, C, D = range(4)
SAFETY = (Agreement(), Validity(), *FIGURE_3)
FAULTS = [
    (12.0, Crash(0)), (40.0, Restart(0)), (45.0, Crash(1)), (70.0, Restart(1)),
    Partition(80.0, 110.0, [{0, 3}, {1, 2}]),
]  # fmt: skip


class SnapshotAlways(SnapshotRaft):
    snapshot_threshold = 0


class CountingRaft(Raft):
    machine = Counter()


class CountingSnapshots(SnapshotAlways):
    machine = Counter()


# -- snapshots (section 7) ------------------------------------------------------------------------------------


def start_with_lagging_follower(protocol, *commands):
    """Elect A and replicate the commands to B and C, except that C misses the last one."""
    script = RaftScript(protocol, "ABC")
    script.elect(A, B)
    for command in commands[:-1]:
        script.propose(A, command)
        script.replicate(A, B, C)
    script.propose(A, commands[-1])
    script.replicate(A, B)
    return script


def test_snapshot_replaces_applied_entries():
    script = start_with_lagging_follower(SnapshotAlways, Put("k", 1), Put("k", 2))
    after = script.last.state(A)
    assert (after["log"], after["base"], after["base_term"], after["commit_index"]) == ([], 2, 1, 2)
    assert after["snapshot"] == after["state"] and after["state"][0] == {("k", 2)}


def test_restart_restores_snapshot():
    script = start_with_lagging_follower(SnapshotAlways, Put("k", 1), Put("k", 2))
    before = script.last.state(A)["state"]
    script.reboot(A)
    after = script.last.state(A)
    assert after["state"] == before and after["commit_index"] == after["last_applied"] == 2


def test_lagging_follower_receives_snapshot():
    script = start_with_lagging_follower(SnapshotAlways, Put("k", 1), Put("k", 2))
    script.fire(A, "heartbeat")
    script.deliver(A, C, InstallSnapshot)
    after = script.last.state(C)
    assert (after["base"], after["commit_index"], after["state"]) == (2, 2, script.last.state(A)["state"])
    script.deliver(C, A, AppendEntriesReply)
    assert script.last.state(A)["next_index"][C] == 3


def test_stale_snapshot_is_ignored():
    script = start_with_lagging_follower(SnapshotAlways, Put("k", 1), Put("k", 2))
    script.fire(A, "heartbeat")
    script.deliver(A, C, InstallSnapshot)
    script.deliver(C, A, AppendEntriesReply)
    script.propose(A, Put("k", 3))
    script.replicate(A, C)
    script.heartbeat(A, C)
    before = script.last.state(C)
    snapshots = [e.message for e in script.last.in_flight if isinstance(e.message, InstallSnapshot)]
    late = next(message for message in snapshots if message.last_index == 2)
    script.apply(Deliver(Envelope(A, C, late)))
    assert before["commit_index"] == 3 and script.last.state(C) == before


def test_compacted_entries_count_as_matching():
    script = start_with_lagging_follower(SnapshotAlways, Put("k", 1), Put("k", 2))
    entries = tuple(script.run.configurations[-3].state(A)["log"])
    late = AppendEntries(1, 0, 0, ((1, "whatever"), *entries), 0)
    (reply,), _, _ = receive_in_state(script.last.fields(B), B, late, SnapshotAlways)
    assert reply.success


@pytest.mark.ci
def test_snapshots_preserve_safety():
    protocol = within(with_history(SnapshotAlways), frozenset({A}), frozenset({B}))
    system = System(protocol, 3, {0: "x"}, network="lossy", timeouts=2)
    graph = explore(system, reduce=False, properties=SAFETY)
    assert graph.complete and not graph.violations


@pytest.mark.ci
@pytest.mark.parametrize("protocol", [CountingRaft, CountingSnapshots])
@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(1, 5))])
def test_retried_commands_apply_once(protocol, seed):
    adds = {4: (Add(1),) * 5, 5: (Add(10),) * 5}
    system = System([with_history(protocol)] * 4 + [Client] * 2, proposals=adds, network="lossy")
    run = simulate(system, seed, loss=0.15, duplication=0.15, faults=FAULTS, until=400)
    assert not run.check(FIGURE_3)
    assert [len(run.last.state(i)["answers"]) for i in (4, 5)] == [5, 5]
    assert {run.last.state(i)["state"][0] for i in range(4)} == {55}


# -- transfer of leadership (thesis, section 3.10) ------------------------------------------------------------


def test_transfer_catches_up_successor():
    script = start_with_lagging_follower(TransferRaft, "x", "y")
    script.propose(A, HandOver(C))
    script.replicate(A, C)
    script.deliver(A, C, TimeoutNow)
    script.propose(A, "z")
    assert script.last.state(C)["role"] == "candidate" and len(script.last.state(A)["log"]) == 2
    run = simulate(script.run.system, 1, after=script.run, until=script.run.times[-1] + 30)
    assert run.last.state(C)["role"] == "leader" and run.last.state(C)["current_term"] == 2
    assert [entry.command for _, entry in run.last.state(B)["log"] if hasattr(entry, "command")] == ["x", "y", "z"]


def test_leader_resumes_after_failed_transfer():
    script = start_with_lagging_follower(TransferRaft, "x", "y")
    script.crash(C)
    script.propose(A, HandOver(C))
    script.propose(A, "z")
    assert len(script.last.state(A)["log"]) == 2
    script.fire(A, "transfer")
    assert len(script.last.state(A)["log"]) == 3 and script.last.state(A)["transfer_target"] is None


# -- members, one at a time (thesis, section 4.1) -------------------------------------------------------------


def test_add_and_remove_server():
    proposals = {0: "x", 1: "y", 2: "z"}
    faults = [(30.0, Propose(0, AddServer(D))), (60.0, Propose(0, RemoveServer(B))), (90.0, Crash(C))]
    system = System(with_history(MembershipRaft), 4, proposals)
    run = simulate(system, 1, faults=[*((0.0, Propose(*item)) for item in proposals.items()), *faults], until=200)
    assert not run.check(FIGURE_3)
    for node in (A, D):
        entries = [entry for _, entry in run.last.state(node)["log"]]
        assert [set(e.servers) for e in entries if isinstance(e, Members)] == [{A, B, C, D}, {A, C, D}]
        assert run.last.state(node)["commit_index"] == len(entries), "A and D are two of three"


def test_removed_leader_steps_down_after_commit():
    script = RaftScript(MembershipRaft, "ABC")
    script.elect(A, B)
    script.replicate(A, B, C)
    script.propose(A, RemoveServer(A))
    assert script.last.state(A)["role"] == "leader"
    script.replicate(A, B)
    assert script.last.state(A)["role"] == "leader", "A does not count itself"
    script.replicate(A, C)
    assert script.last.state(A)["role"] == "follower"
    script.elect(B, C)
    assert script.last.state(B)["role"] == "leader"


def test_membership_change_waits_for_commits():
    script = RaftScript(MembershipRaft, "ABCDE")
    script.elect(A, B)
    script.propose(A, AddServer(D))
    assert len(script.last.state(A)["log"]) == 1, "its no-op is not committed"
    script.replicate(A, B)
    script.propose(A, AddServer(D))
    script.propose(A, AddServer(4))
    assert [entry for _, entry in script.last.state(A)["log"][1:]] == [Members(frozenset({A, B, C, D}))]


def test_non_member_does_not_campaign():
    run = simulate(System(MembershipRaft, 4), 1, faults=[(0.0, Crash(A)), (0.0, Crash(B)), (0.0, Crash(C))], until=50)
    assert run.last.state(D)["current_term"] == 0


@pytest.mark.parametrize("change", [AddServer, RemoveServer])
@pytest.mark.parametrize("server", [7, 5, -1, "x", True, None, 1.0])
def test_unknown_server_is_rejected(change, server):
    system = System(MembershipRaft, 5, {1: change(server)})
    with pytest.raises(ProtocolError, match=r"in propose\(.*: server must be a node ID from 0 to 4, got"):
        system.step(system.initial(), Propose(1, change(server)))


def test_first_snapshot_is_the_initial_state_of_the_subclass_machine():
    class Counting(SnapshotRaft):
        machine = Counter()

    server = System(Counting, 3).initial()[0]
    assert server.snapshot == server.state != System(SnapshotRaft, 3).initial()[0].state
