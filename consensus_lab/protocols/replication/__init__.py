"""State machine replication with Paxos: a replicated log, Multi-Paxos and their clients.

Their messages share names, so import those from `replicated_log` and `multi_paxos`.
"""
