"""Single-decree Paxos (the synod), with its variants and invariants."""

from consensus_lab.protocols.paxos.synod import NO_BALLOT, Accept, Accepted, Decided, Prepare, Promise, within

__all__ = ["NO_BALLOT", "Accept", "Accepted", "Decided", "Prepare", "Promise", "within"]
