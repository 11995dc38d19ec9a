"""The listings in the consensus chapter: what Check verifies about a reader's edit of each, and which edits to suggest.

A case with a ``known_failure`` is one that the printed code is known to fail, because the chapter is about that flaw.
"""

from functools import partial

from consensus_book.grading.exercise import SAFETY
from consensus_book.grading.listing import TERMINATION, Listing, Suggestion, can_all_decide, create_case
from consensus_lab import Agreement, Validity

CLICKS = (0, "shipped"), (1, "canceled")
OUTCOMES = can_all_decide("shipped", "canceled")
_create_case = partial(create_case, proposals=CLICKS, timeouts=None)  # any number of timeouts

COORDINATOR = Listing(
    name="Coordinator",
    chapter="01_consensus",
    title="The coordinator",
    scope="3 nodes, with and without a crash",
    context="from consensus_lab import Message, Node",
    requirements=(
        _create_case(SAFETY, "even if a node crashes", crashes=1, sometimes=OUTCOMES),
        _create_case(TERMINATION, "when nothing fails"),
        _create_case(TERMINATION, "if a node crashes", crashes=1, known_failure="the single point of failure"),
    ),
    suggestions=(
        Suggestion("take-every-request", "What if C takes every request?", " if self.value is None:", ":"),
        Suggestion("lowest-id", "What if the lowest ID coordinates?", "max(self.nodes)", "min(self.nodes)"),
        Suggestion(
            "ask-every-node",
            "What if every node is asked?",
            "self.send(max(self.nodes), Initialize(value))",
            "self.broadcast(Initialize(value))",
        ),
    ),
    fields=("value",),
)

FAILOVER = Listing(
    name="Failover",
    chapter="01_consensus",
    title="Failover",
    scope="3 nodes, with a crash or a slow network",
    context="from consensus_lab import Message, Node\n"
    "from consensus_lab.protocols.voting.coordinator import Coordinator, Final, Initialize",
    requirements=(
        _create_case(SAFETY, "when nothing fails", timeouts=0, sometimes=OUTCOMES),
        _create_case((Validity(), *TERMINATION), "even if a node crashes", crashes=1),
        _create_case((Agreement(),), "when a timer fires although nothing has failed", known_failure="the split brain"),
    ),
    suggestions=(
        Suggestion("wait-longer", "What if nodes wait much longer?", "after=5", "after=5000"),
        Suggestion("ask-again", "What if they ask C again instead?", "sorted(self.nodes)[-2]", "max(self.nodes)"),
    ),
    fields=("value",),
)

LISTINGS = COORDINATOR, FAILOVER
