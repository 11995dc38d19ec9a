"""Every exercise and every editable listing, by name.

Each chapter lists its own in ``EXERCISES`` and ``LISTINGS``. Requests from the editor and the widgets in
`consensus_book.widgets` look them up here. A name is also the key of a reader's draft, so it must never change.
"""

from consensus_book.challenges.paxos import tasks as paxos_tasks
from consensus_book.challenges.raft import tasks as raft_tasks
from consensus_book.chapters.consensus import exercises as consensus_exercises
from consensus_book.chapters.consensus import listings as consensus_listings
from consensus_book.chapters.flp import exercises as flp_exercises
from consensus_book.chapters.paxos import exercises as paxos_exercises
from consensus_book.chapters.paxos import listings as paxos_listings
from consensus_book.chapters.replication import exercises as replication_exercises
from consensus_book.chapters.replication import listings as replication_listings
from consensus_book.chapters.replication import raft_listings
from consensus_book.chapters.voting import exercises as voting_exercises
from consensus_book.chapters.voting import listings as voting_listings

# Showing a teacher's own exercise in a notebook adds it to this dict.
CATALOG = {
    exercise.name: exercise
    for exercise in (
        *consensus_exercises.EXERCISES,
        *voting_exercises.EXERCISES,
        *flp_exercises.EXERCISES,
        *paxos_tasks.EXERCISES,
        *paxos_exercises.EXERCISES,
        *raft_tasks.EXERCISES,
        *replication_exercises.EXERCISES,
    )
}
BUILTIN_NAMES = frozenset(CATALOG)

LISTINGS = {
    listing.name: listing
    for listing in (
        *consensus_listings.LISTINGS,
        *voting_listings.LISTINGS,
        *paxos_listings.LISTINGS,
        *raft_listings.LISTINGS,
        *replication_listings.LISTINGS,
    )
}
