"""State machine replication with Paxos: a replicated log, Multi-Paxos, CASPaxos and their clients."""

from consensus_lab.protocols.replication.clients import Answer, Request
from consensus_lab.protocols.replication.properties import SameLog, SameStates

__all__ = ["Answer", "Request", "SameLog", "SameStates"]
