"""The protocol listings that a reader can edit in the built book, and what Check verifies for each.

The code of a listing is a notebook cell, so it isn't repeated here.
"""

from consensus_book.listings import consensus, paxos, raft, replication, voting
from consensus_book.listings.definition import Exploration, Listing, Requirement, Suggestion

LISTINGS = {
    listing.name: listing for chapter in (consensus, voting, paxos, raft, replication) for listing in chapter.LISTINGS
}

__all__ = ["LISTINGS", "Exploration", "Listing", "Requirement", "Suggestion"]
