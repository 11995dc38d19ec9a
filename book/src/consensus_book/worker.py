"""Answer the requests of a page that has no kernel.

``web/book/hosts/worker.ts`` runs Pyodide in a web worker, and passes each request to `handle_request_json`. Importing
this module registers every request handler and protocol that a page can use, which a kernel needs too. Pyodide has no
anywidget, so nothing that is imported here may need it.
"""

# Some modules are imported only to register their handlers and protocols.
# ruff: noqa: F401

from functools import cache

import consensus_book.chapters.flp.game_requests
import consensus_book.chapters.paxos.derive_requests
import consensus_book.chapters.replication.raft_lab.playground_requests
import consensus_book.editor_requests
import consensus_book.protocols
import consensus_lab.widgets.requests.graphs
import consensus_lab.widgets.requests.runs
from consensus_book.chapters import deeper, paxos, replication, voting
from consensus_book.sources import load_source
from consensus_lab import Node
from consensus_lab.model.formats.class_lookup import register_protocols
from consensus_lab.model.node import is_protocol
from consensus_lab.widgets.requests.dispatch import Context, dispatch, handle_json


def handle_request_json(text: str, source: str = "") -> str:
    """Handle a request given as JSON text, and return the reply as JSON text.

    `source` defines the chapter's own protocols. It is trusted code from the page and never comes from a request.
    """
    return handle_json(text, lambda request: dispatch(request, Context(_load_chapter_protocols(source))))


@cache
def _load_chapter_protocols(source: str) -> tuple[type[Node], ...] | None:
    protocols = tuple(value for value in load_source(source).values() if is_protocol(value))
    return protocols or None


# A saved run refers to its classes by name. Register the book's protocols, so that such a name finds the book's class
# even if a reader has defined another with the same name.
for _package in voting, paxos, replication, deeper:
    register_protocols(filter(is_protocol, vars(_package).values()))
