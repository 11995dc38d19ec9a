"""Raft, with its extensions and safety properties."""

from consensus_lab.protocols.raft.membership import AddServer, Members, RemoveServer
from consensus_lab.protocols.raft.messages import AppendEntries, AppendEntriesReply, RequestVote, RequestVoteReply
from consensus_lab.protocols.raft.pre_vote import PreVoteRequest
from consensus_lab.protocols.raft.properties import (
    FIGURE_3,
    LeaderCompleteness,
    LogMatching,
    StateMachineSafety,
    with_history,
)
from consensus_lab.protocols.raft.raft import within
from consensus_lab.protocols.raft.reads import (
    LeaseReadRaft,
    LocalReadRaft,
    QuorumReadRaft,
)
from consensus_lab.protocols.raft.snapshots import InstallSnapshot
from consensus_lab.protocols.raft.transfer import HandOver

__all__ = [
    "AddServer", "AppendEntries", "AppendEntriesReply", "FIGURE_3", "HandOver", "InstallSnapshot", "LeaderCompleteness",
    "LeaseReadRaft", "LocalReadRaft", "LogMatching", "Members", "PreVoteRequest", "QuorumReadRaft", "RemoveServer",
    "RequestVote", "RequestVoteReply", "StateMachineSafety", "with_history", "within",
]  # fmt: skip
