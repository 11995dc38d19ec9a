"""Raft, with its messages and safety properties."""

from consensus_lab.protocols.raft.messages import (
    AppendEntries,
    AppendEntriesReply,
    InTerm,
    NoOp,
    RequestVote,
    RequestVoteReply,
)
from consensus_lab.protocols.raft.properties import (
    FIGURE_3,
    LeaderCompleteness,
    LogMatching,
    StateMachineSafety,
    has_history,
    with_history,
)
from consensus_lab.protocols.raft.raft import with_fixed_timeout, within

__all__ = [
    "AppendEntries", "AppendEntriesReply", "FIGURE_3", "InTerm", "LeaderCompleteness", "LogMatching", "NoOp",
    "RequestVote", "RequestVoteReply", "StateMachineSafety", "has_history", "with_fixed_timeout", "with_history",
    "within",
]  # fmt: skip
