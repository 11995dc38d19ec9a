"""Extensions of Raft from Ongaro's thesis. Each is a subclass of `Raft`, in a module that explains it."""

from consensus_book.protocols.raft_extensions.membership import AddServer, Members, MembershipRaft, RemoveServer
from consensus_book.protocols.raft_extensions.pre_vote import CheckQuorum, PreVote, PreVoteRequest
from consensus_book.protocols.raft_extensions.reads import LeaseReadRaft, LocalReadRaft, QuorumReadRaft
from consensus_book.protocols.raft_extensions.snapshots import InstallSnapshot, SnapshotRaft
from consensus_book.protocols.raft_extensions.transfer import HandOver, TransferRaft

__all__ = [
    "AddServer", "CheckQuorum", "HandOver", "InstallSnapshot", "LeaseReadRaft", "LocalReadRaft", "Members",
    "MembershipRaft", "PreVote", "PreVoteRequest", "QuorumReadRaft", "RemoveServer", "SnapshotRaft", "TransferRaft",
]  # fmt: skip
