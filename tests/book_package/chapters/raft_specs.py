"""Requests for runs of the Raft playground."""

from consensus_book.chapters.replication.raft_lab.missions import OPENING
from consensus_book.chapters.replication.raft_lab.servers import BookServers
from consensus_book.chapters.replication.raft_lab.simulation import simulate_actions
from tests.book.variables import read_cells
from tools.payloads import iter_widgets


def read_stored_payload():
    """Return the payload of the book's page, which has the missions' recordings."""
    (output,) = (output for cell in read_cells("raft_playground") for output in cell.get("outputs", []))
    ((_, payload),) = iter_widgets(output["data"]["text/html"])
    return payload


def make_spec(*actions, **settings):
    return OPENING | settings | {"actions": [dict(zip(("time", "kind", "node", "to"), row)) for row in actions]}


def simulate_spec(spec, until):
    return simulate_actions(BookServers().create_system(spec), spec, until)
