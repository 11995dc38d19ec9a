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

flexible_quorums = Exercise(
    "flexible_quorums",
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

# Red is A's value, so B can be the first to decide it only if the nodes vote again in B's ballot.
TAKEOVER = Sometimes("B takes over from A and is the first to decide red", lambda c: c.decisions == {1: "red"})
PAXOS_CASES = (
    Case(network="lossy", properties=SAFETY),
    Case(proposals=((0, "red"),), sometimes=can_decide("red")),
    *(  # any two nodes can decide without the third
        Case(proposals=((i, "red"),), links=((i, j), (j, i)), properties=SAFETY, sometimes=can_decide("red"))
        for i, j in ((0, 1), (1, 2), (2, 0))
    ),
    Case(links=((0, 1), (1, 0)), properties=SAFETY, sometimes=(TAKEOVER,)),
    Case(network="lossy", timeouts=None, properties=SAFETY),
)

paxos_acceptor = Exercise(
    "paxos_acceptor",
    "What is a promise?",
    "One node voted red, one voted blue, and the third is dead. Nobody can take a vote back, so they're stuck "
    "forever. The way out is to vote *again*, in a new ballot with a higher number.\n\n"
    "The proposer is provided. It sends everyone `Prepare`, waits for a `Promise` from a majority, adopts the value "
    "of the latest vote they report, and asks everyone to `Accept` it. You write the acceptor. This one says yes to "
    "everything. What should a promise mean?\n\n"
    "Ballots are pairs, and `(2, 0) > (1, 1)`.",
    "MyAcceptor",
    PAXOS_CASES,
    hints={
        "Agreement": "After promising one ballot, what should an acceptor do about earlier ones?",
        "Termination": "Is there any ballot your acceptor can say yes to?",
        "unreachable": "Which ballots should your acceptor say yes to, even after it has voted?",
    },
)

paxos_proposer = Exercise(
    "paxos_proposer",
    "A proposer in a hurry",
    "This time the acceptors are correct and the proposer isn't. It proposes its own client's value after a single "
    "promise, and declares victory after a single vote.\n\n"
    "Write `count`. `Promise(ballot, accepted)` carries the sender's last vote: a (ballot, value) pair, or None. "
    "`Accepted(ballot)` is a vote for your proposal. Either can arrive late, from a ballot you abandoned long ago.",
    "MyProposer",
    PAXOS_CASES,
    hints={
        "Agreement": "What might have been decided already, and who could have told the proposer?",
        "unreachable": "How many nodes have to say yes before the proposer continues?",
    },
)

paxos_synod = Exercise(
    "paxos_synod",
    "The whole synod",
    "Now you're on your own: only the code that starts a ballot is provided. Write the acceptor, the proposer and the "
    "learner, and choose what to store on disk, because a node can now crash and restart.\n\n"
    "The checker uses three nodes, two proposers and at most two ballots each. Some mistakes only show up in a larger "
    "system, so compare your code with the solution even if it passes.",
    "MyPaxos",
    (*PAXOS_CASES, Case(network="lossy", crashes=1, restarts=1, properties=SAFETY)),
    hints={
        "Agreement": "Which of the acceptor's or the proposer's rules would have stopped this?",
        "unreachable": "Who should have answered?",
    },
)
