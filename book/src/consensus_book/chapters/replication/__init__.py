"""The replication chapter's buggy variants and scripted runs, and the Raft playground."""

from consensus_book.chapters.replication.election_moments import narrate_elections
from consensus_book.chapters.replication.inherited_entry import inherit_in_multi_paxos, inherit_in_raft
from consensus_book.chapters.replication.lock_service import Acquire, Grant, LockService
from consensus_book.chapters.replication.log_bugs import Pick, PicksWhenApplied
from consensus_book.chapters.replication.raft_bugs import (
    AcceptsStaleTerms,
    AlwaysTruncates,
    AppendsBlindly,
    ChangesEarly,
    CommitsOldTerms,
    ElectsByHalf,
    FastReads,
    ForgetsItsLog,
    ForgetsItsTerm,
    ForgetsItsVote,
    FourMembers,
    OneByOne,
    SlowClockRaft,
    VotesAgain,
    VotesBlindly,
)
from consensus_book.chapters.replication.raft_scenarios import (
    SCENARIOS,
    figure_7,
    figure_8,
    later_term,
    read_during_partition,
)
from consensus_book.chapters.replication.raft_script import RaftScript

__all__ = [
    "AcceptsStaleTerms", "Acquire", "AlwaysTruncates", "AppendsBlindly", "ChangesEarly", "CommitsOldTerms",
    "ElectsByHalf", "FastReads", "ForgetsItsLog", "ForgetsItsTerm", "ForgetsItsVote", "FourMembers", "Grant",
    "LockService", "OneByOne", "Pick", "PicksWhenApplied", "RaftScript", "SCENARIOS", "SlowClockRaft", "VotesAgain",
    "VotesBlindly", "figure_7", "figure_8", "inherit_in_multi_paxos", "inherit_in_raft", "later_term",
    "narrate_elections", "read_during_partition",
]  # fmt: skip
