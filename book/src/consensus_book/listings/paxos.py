"""The listings in the Paxos chapter."""

from consensus_book.exercises.definition import SAFETY, Case
from consensus_book.listings.definition import Listing, Suggestion

LISTINGS = (
    Listing(
        name="Paxos",
        chapter="paxos",
        title="Paxos",
        scope="Agreement and Validity: 3 nodes, lossy network, 1 retry",
        context="from consensus_lab import Node\n"
        "from consensus_lab.protocols.paxos import Accept, Accepted, Decided, Prepare, Promise",
        cases=(Case(network="lossy", timeouts=1, properties=SAFETY),),
        suggestions=(Suggestion("What if a proposer adopts the oldest vote?", "max(reported)", "min(reported)"),),
    ),
)
