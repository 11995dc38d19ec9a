"""Single-decree Paxos (the synod), and its strategies for retrying."""

from consensus_lab.protocols.paxos.synod import NO_BALLOT, Accept, Accepted, Decided, Prepare, Promise, within

__all__ = ["NO_BALLOT", "Accept", "Accepted", "Decided", "Prepare", "Promise", "within"]
