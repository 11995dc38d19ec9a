"""State machine replication with Paxos: a replicated log, Multi-Paxos and their clients.

Their messages share names, so import those from `replicated_log` and `multi_paxos`.
"""

from consensus_lab.protocols.replication.clients import Answer, Request
from consensus_lab.protocols.replication.properties import SameLog, SameStates
from consensus_lab.protocols.replication.replicas import Server

__all__ = ["Answer", "Request", "SameLog", "SameStates", "Server"]
