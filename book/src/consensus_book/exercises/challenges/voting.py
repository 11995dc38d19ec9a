"""Challenges that replace the coordinator with majority voting."""

from consensus_book.exercises.challenges.challenge import Challenge
from consensus_book.exercises.challenges.parsons import Distractor
from consensus_book.exercises.challenges.scores import LowerBound
from consensus_book.exercises.challenges.timed_checks import LivenessCheck, make_link_faults
from consensus_book.exercises.definition import SAFETY, Case, can_decide

ROUND_TRIP = LowerBound("delays", "The proposer must hear back from another node, and a round trip takes two delays.")

no_boss = Challenge(
    "no_boss",
    "Without a boss",
    "The node that stores the value has caught fire. The value is on its disk, where nobody can read it, and the "
    "other nodes wait forever.\n\n"
    "So no node can be special. Any one of the three may crash, and the other two have to carry on. If only one value "
    "is proposed, every live node must decide. `self.majority` is the smallest number of nodes that's more than half.",
    "WithoutABoss",
    (
        Case(proposals=((1, "tea"),), crashes=1, sometimes=can_decide("tea")),
        Case(),
        Case(crashes=1, properties=SAFETY),
    ),
    teaches="a majority of votes",
    hints={
        "Termination": "Whose message is the node waiting for, and could another node have sent it?",
        "Agreement": "How many votes did each value get, and did anybody vote for both?",
    },
    lower_bounds=(
        LowerBound(
            "messages", "The proposer must contact both other nodes, since one may be down, and each must reply."
        ),
        ROUND_TRIP,
    ),
    distractors=(
        Distractor("if self.vote is None:", "if self.vote != value:"),
        Distractor("if agreed >= self.majority:", "if agreed >= self.majority - 1:"),
    ),
)

two_against_two = Challenge(
    "two_against_two",
    "Two against two",
    "Business is good, so you add a fourth node. On its first day, two nodes vote red, two vote blue, and all four "
    "wait for a majority that never comes.\n\n"
    "Nobody has crashed, and all the votes are in. Get them to decide, for any number of nodes.\n\n"
    "If a node crashes and only one value was proposed, the others must still decide. With a crash and two values "
    "they may get stuck, but they must never disagree.",
    "TwoAgainstTwo",
    (
        Case(n=4),
        Case(n=4, proposals=((1, "tea"),), crashes=1, sometimes=can_decide("tea")),
        Case(n=3),
        Case(n=2, proposals=((0, "tea"), (1, "soup")), sometimes=()),
    ),
    teaches="odd and even",
    hints={
        "Termination": "What does each of them know by now, and what could all of them conclude from it?",
        "Agreement": "Which votes had one node counted that the other hadn't?",
    },
    lower_bounds=(ROUND_TRIP,),
)

out_of_patience = Challenge(
    "out_of_patience",
    "Out of patience",
    "Now messages can get lost. A node could wait forever for a lost vote, so each one sets a timer. When it fires, "
    "the node decides using the votes it has. That sounds reasonable.\n\n"
    "`self.set_timer(name, after)` calls `timeout(name)` once. It may fire early or late, and a node that hasn't "
    "answered may be dead, slow, or answering right now. So what is a timer good for?",
    "OutOfPatience",
    (
        Case(network="lossy", timeouts=1, properties=SAFETY),
        Case(network="lossy", timeouts=None, properties=SAFETY),
        Case(proposals=((0, "tea"),), sometimes=can_decide("tea")),
    ),
    teaches="what a timer may do",
    hints={
        "Agreement": "Whose votes did each of them count? Silence isn't a vote.",
        "never": "Which message could have been sent again?",
    },
    allows_timers=True,
    extra_checks=(
        LivenessCheck("after any one link loses its first messages, every node decides", make_link_faults()),
    ),
    lower_bounds=(ROUND_TRIP,),
)
