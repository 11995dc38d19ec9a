"""What the monitor sees of one step of a run, and what it reports about it.

The monitor has to understand any reader's Raft. So it sees only messages, timers and the four fields that the tasks
prescribe, and never a field such as ``voted_for`` or ``next_index``.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from enum import IntEnum
from types import SimpleNamespace
from typing import Any, NamedTuple

from consensus_lab.model.events import Event

Log = Sequence[tuple[int, Any]]  # terms and commands; a reader may use a list or a tuple

# Rules that apply to both elections and replication.
IGNORE_OLD_REPLIES = "A server ignores replies from earlier terms."
REJECT_OLD_REQUESTS = "A server rejects requests from earlier terms."
WHEN_TO_RESET = (
    "Only three things reset it: starting an election, granting a vote, and hearing from the current leader."
)


class Severity(IntEnum):
    """What breaking a rule puts at risk. The lowest value is the most serious."""

    SAFETY = 0
    PROGRESS = 1
    MINOR = 2  # often harmless
    WASTE = 3  # a needless message, which many correct servers send


class Breach(NamedTuple):
    """A rule that a server breaks in a step."""

    severity: Severity
    deed: str  # what it did, in words that continue "At step 7, C"
    rule: str  # what it should do, in full sentences


class Server(SimpleNamespace):
    """A copy of a server's fields. It is faster to read than a node's view, which copies a field on each access."""

    role: str
    current_term: int
    log: Log
    commit_index: int


@dataclass(slots=True)
class Step:
    """One step of a run, as seen at the server that takes it."""

    number: int
    event: Event
    node: int
    before: Server
    after: Server
    term: int  # after the step
    sent: tuple[tuple[int, Any], ...]  # receivers and messages
    timers: tuple[object, ...]  # the names of those that are running after the step
    resets_election_timer: bool

    def was_leader_of(self, term: int) -> bool:
        """Return whether the server led a term before this step."""
        return self.before.role == "leader" and self.before.current_term == term


def get_term(log: Log, index: int) -> int:
    """Return the term of the entry at an index, which counts from 1, or 0 if there is no such entry."""
    if not 0 < index <= len(log):
        return 0
    term, _ = log[index - 1]
    return term
