"""Requests for runs of the Raft playground."""

from consensus_book.chapters.replication.raft_lab.widget import OPENING


def make_spec(*actions, **settings):
    return OPENING | settings | {"actions": [dict(zip(("time", "kind", "node", "to"), row)) for row in actions]}
