"""The listings in the voting chapter: what Check verifies about a reader's edit of each, and which edits to suggest.

A case with a ``known_failure`` is one that the printed code is known to fail, because the chapter is about that flaw.
"""

from consensus_book.grading.exercise import SAFETY
from consensus_book.grading.listing import TERMINATION, Listing, Suggestion, can_all_decide, create_case
from consensus_lab import Agreement, Validity, simulate

OUTCOMES = can_all_decide("red", "blue")

MAJORITY_VOTE = Listing(
    name="MajorityVote",
    chapter="02_voting",
    title="Majority voting",
    scope="3 or 4 nodes, with duplicates or a crash",
    context="from consensus_lab import Message, Node, NodeId",
    requirements=(
        create_case(
            SAFETY,
            "3 nodes, even if messages are lost or duplicated",
            network="lossy",
            timeouts=None,
            sometimes=OUTCOMES,
        ),
        create_case(SAFETY, "4 nodes", n=4, timeouts=None),
        create_case(TERMINATION, "3 nodes, when nothing fails", timeouts=None),
        create_case(
            TERMINATION,
            "4 nodes",
            n=4,
            timeouts=None,
            known_failure="the split vote",
            shortcut=lambda system: (simulate(system, seed, max_events=50) for seed in range(10)),
        ),
        create_case(
            TERMINATION, "3 nodes, if one crashes", crashes=1, timeouts=None, known_failure="the stall after a crash"
        ),
    ),
    suggestions=(
        Suggestion("vote-again", "What if a node can vote again?", " if self.vote is None:", ":"),
        Suggestion(
            "half-is-enough", "What if half of the votes is enough?", ">= self.majority", ">= len(self.nodes) / 2"
        ),
        Suggestion(
            "vote-on-hearing",
            "What if hearing a vote counts as being asked?",
            "                self.votes[sender] = value\n",
            "                self.receive(sender, VoteFor(value))\n                self.votes[sender] = value\n",
        ),
    ),
)

TIE_BREAK_VOTE = Listing(
    name="TieBreakVote",
    chapter="02_voting",
    title="The tie-break",
    scope="3 nodes, with a crash or a slow node",
    context="from consensus_lab import Message, Node, NodeId\n"
    "from consensus_lab.protocols.voting.majority import MajorityVote, Voted, VoteFor",
    requirements=(
        create_case(SAFETY, "when nothing fails", timeouts=0, sometimes=OUTCOMES),
        create_case((Validity(), *TERMINATION), "even if a node crashes", crashes=1, timeouts=None),
        create_case(
            (Agreement(),),
            "when a timer fires although nothing has failed",
            timeouts=None,
            known_failure="the disagreement after a timeout",
        ),
    ),
    suggestions=(
        Suggestion("wait-longer", "What if nodes wait much longer?", "tie_timeout = 2.0", "tie_timeout = 2000.0"),
        Suggestion("red-wins", "What if red wins ties?", "key=str)", "key=str, reverse=True)"),
        Suggestion("last-vote", "What if nodes wait for the last vote?", "elif missing == 1:", "elif missing == 0:"),
    ),
)

LISTINGS = MAJORITY_VOTE, TIE_BREAK_VOTE
