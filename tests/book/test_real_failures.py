"""Each run on the "Real failures" page shows its failure, and the fix prevents it."""

from consensus_book.chapters.deeper import REAL_FAILURES
from consensus_book.chapters.deeper.real_failures import A, B, C, RollingUpgrade
from consensus_book.protocols.raft_extensions import PreVote, QuorumReadRaft
from consensus_lab import Partition, System, simulate
from consensus_lab.checker import extract_history, linearize
from consensus_lab.protocols import KeyValue, Raft


def test_old_entry_is_committed_and_overwritten():
    run = REAL_FAILURES["LogCabin"]()
    assert run.decisions[A] == "x" and run.last[B].log[0] == run.last[C].log[0] != run.last[A].log[0]
    fixed = REAL_FAILURES["LogCabin"](Raft)
    assert fixed.decisions == {A: "x"} and fixed.last[C].role == "candidate"


def test_old_leader_serves_stale_read():
    runs = REAL_FAILURES["etcd"](), REAL_FAILURES["etcd"](QuorumReadRaft)
    assert [linearize(extract_history(run), KeyValue()).status for run in runs] == ["violated", "holds"]


def test_new_leader_lacks_committed_entry():
    broken, fixed = REAL_FAILURES["dqlite"]().last, REAL_FAILURES["dqlite"](Raft).last
    assert broken[A].commit_index == 1 and broken[B].role == "leader" and not broken[B].log
    assert fixed[B].log[0] == fixed[A].log[0]


def test_upgrade_deadlocks_unless_old_requests_are_answered():
    last = REAL_FAILURES["CockroachDB"]().last
    assert [(node.role, node.current_term) for node in last[B:]] == [("follower", 3), ("follower", 1)]
    assert REAL_FAILURES["CockroachDB"](RollingUpgrade).last[C].role == "leader"


def test_disruptive_server_never_wins():
    run = REAL_FAILURES["Cloudflare"]()
    assert all(c[C].role != "leader" for c in run.configurations) and run.last[A].role == "follower"


def test_pre_vote_protects_the_leader():
    def is_deposed(protocol):
        prefix = simulate(System(protocol, 3, {A: "x"}), 1, until=40)
        leader = prefix.last[A].leader
        cut = Partition(40, 200, [{leader, (leader + 1) % 3}, {A, B, C} - {leader}])
        run = simulate(prefix.system, 1, faults=[cut], until=150)
        return run.last[leader].current_term > prefix.last[leader].current_term

    assert is_deposed(Raft) and not is_deposed(PreVote)
