"""Requests for runs of the Raft playground."""

from consensus_book.chapters.replication.raft_lab.servers import BookServers
from consensus_book.chapters.replication.raft_lab.simulation import simulate_actions
from consensus_book.chapters.replication.raft_lab.widget import OPENING


def make_spec(*actions, **settings):
    return OPENING | settings | {"actions": [dict(zip(("time", "kind", "node", "to"), row)) for row in actions]}


def simulate_spec(spec, until):
    return simulate_actions(BookServers().create_system(spec), spec, until)
