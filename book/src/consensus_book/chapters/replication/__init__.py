"""The replication chapter's buggy variants and scripted runs, and the Raft playground."""

from consensus_book.chapters.replication.election_moments import narrate_elections
from consensus_book.chapters.replication.inherited_entry import inherit_in_multi_paxos, inherit_in_raft
from consensus_book.chapters.replication.lock_service import Acquire, Grant, LockService
from consensus_book.chapters.replication.log_bugs import AppliesPastGaps, Pick, PicksWhenApplied, RenumbersRetries
from consensus_book.chapters.replication.partial_networks import (
    DISRUPTIVE_SERVER_LINKS,
    simulate_constrained_election,
    simulate_disruptive_server,
    simulate_isolated_leader,
)
from consensus_book.chapters.replication.raft_bugs import (
    BUGS,
    AcceptsStaleTerms,
    AlwaysTruncates,
    AppendsBlindly,
    ChangesEarly,
    CommitsOldTerms,
    ElectsByHalf,
    FastReads,
    ForgetsItsLease,
    ForgetsItsLog,
    ForgetsItsTerm,
    ForgetsItsVote,
    FourMembers,
    LongestLogLeads,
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
    "AppendsBlindly", "AppliesPastGaps", "BUGS", "ChangesEarly", "CommitsOldTerms", "AlwaysTruncates",
    "DISRUPTIVE_SERVER_LINKS", "ElectsByHalf", "ForgetsItsLease", "ForgetsItsLog", "ForgetsItsTerm", "ForgetsItsVote",
    "FourMembers", "LongestLogLeads", "RenumbersRetries", "AcceptsStaleTerms", "OneByOne", "Pick", "PicksWhenApplied",
    "SCENARIOS", "RaftScript", "SlowClockRaft", "VotesAgain", "VotesBlindly", "figure_7",
    "figure_8", "later_term", "simulate_constrained_election", "simulate_disruptive_server",
    "simulate_isolated_leader", "FastReads", "read_during_partition", "Acquire", "Grant", "LockService",
    "inherit_in_multi_paxos", "inherit_in_raft", "narrate_elections",
]  # fmt: skip
