"""Protocols that precede Paxos in the book: a coordinator, majority voting, and voting in rounds."""

from consensus_lab.protocols.voting.coordinator import Final, Initialize
from consensus_lab.protocols.voting.majority import Voted, VoteFor
from consensus_lab.protocols.voting.rotating import InRound

__all__ = ["Final", "InRound", "Initialize", "VoteFor", "Voted"]
