"""Every protocol of the library, the book and `tests.protocols`, by name."""

from consensus_book import protocols as book_protocols
from consensus_book.chapters import paxos, replication, voting
from consensus_lab import Node, protocols
from tests.protocols import quorums, variants

PROTOCOLS = {
    name: value
    for package in (
        protocols,
        book_protocols,
        book_protocols.raft_extensions,
        voting,
        paxos,
        replication,
        quorums,
        variants,
    )
    for name, value in vars(package).items()
    if isinstance(value, type) and issubclass(value, Node) and value is not Node
}
