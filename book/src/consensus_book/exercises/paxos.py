"""Exercises for the Paxos chapter."""

from consensus_book.exercises.definition import SAFETY, Case, Exercise, can_decide
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.invariants import Sometimes


def _is_decided_by_two_votes(configuration: Configuration) -> bool:
    votes = [configuration.state(i).get("accepted") for i in configuration.system.nodes]
    return bool(configuration.decisions) and len(votes) - votes.count(None) == 2


pick_a_value = Exercise(
    "pick_a_value",
    "Whose value?",
    "This synod is complete except for the method that picks a ballot's value, which is called once a majority has "
    "promised. The version below ignores the reported votes and always proposes its own client's value.\n\n"
    "Write the correct version. The checker tries every schedule of two competing proposers with two ballots each.",
    "MyPick",
    (Case(timeouts=None, properties=SAFETY),),
)

two_votes = Exercise(
    "two_votes",
    "Two votes are enough",
    "There are four nodes, and we want any *two* votes to choose a value. Two isn't a majority, so in the code below, "
    "two pairs of nodes can choose different values.\n\n"
    "Leave `phase_2` alone. What does `phase_1` have to be? `at_least(k, n)` makes any k of the n nodes a quorum.",
    "TwoVotes",
    (
        Case(
            n=4, network="lossy", timeouts=None, properties=SAFETY,
            sometimes=(*can_decide("red", "blue"), Sometimes("two votes decide it", _is_decided_by_two_votes)),
        ),
    ),
)  # fmt: skip

synod_exam = Exercise(
    "synod_exam",
    "The synod, from memory",
    "Write the acceptor's two handlers, the proposer's choice of value, and the line that says what's stored on disk. "
    "The rest is provided.\n\n"
    "Two nodes propose different values. The checker drops, duplicates and delays messages, fires timers at any "
    "moment, and lets a node crash and restart. You don't have to guarantee a decision, only that no two nodes ever "
    "decide differently. But red and blue must both be *possible*, so doing nothing won't pass.",
    "MySynod",
    (
        Case(proposals=((0, "red"),), properties=SAFETY, sometimes=can_decide("red")),
        Case(properties=SAFETY),
        Case(network="lossy", timeouts=1, properties=SAFETY),
        Case(network="lossy", crashes=1, restarts=1, properties=SAFETY),
        Case(network="lossy", crashes=1, timeouts=None, properties=SAFETY),
    ),
)
