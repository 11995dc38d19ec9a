"""Challenges that build Paxos one role at a time."""

from itertools import combinations

from consensus_book.exercises.challenges.bounded_checks import BoundedSearchCheck, FuzzCheck
from consensus_book.exercises.challenges.challenge import Challenge
from consensus_book.exercises.challenges.parsons import Distractor
from consensus_book.exercises.challenges.scores import FaultFreeCheck
from consensus_book.exercises.challenges.timed_checks import LivenessCheck, make_crash_faults
from consensus_book.exercises.definition import SAFETY, Case
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.properties import Property
from consensus_lab.model.text import join_words
from consensus_lab.model.values import show

SURVIVORS_DECIDE = LivenessCheck("after any one node crashes, the others decide", make_crash_faults())
TWO_PROPOSERS = Case(network="lossy", properties=SAFETY)
# The limit is enough to search the reference solutions exhaustively.
ONE_RETRY = BoundedSearchCheck(Case(network="lossy", timeouts=1, properties=SAFETY), 50_000)
MANY_RETRIES = FuzzCheck(Case(network="lossy", timeouts=4, properties=SAFETY), 200)

a_promise = Challenge(
    "a_promise",
    "What is a promise?",
    "One node voted red, one voted blue, and the third is dead. Nobody can take a vote back, so they're stuck "
    "forever. The way out is to vote *again*, in a new ballot with a higher number.\n\n"
    "The proposer is provided. It sends everyone `Prepare`, waits for a `Promise` from a majority, adopts the value "
    "of the latest vote they report, and asks everyone to `Accept` it. You write the acceptor. This one says yes to "
    "everything. What should a promise mean?\n\n"
    "Ballots are pairs, and `(2, 0) > (1, 1)`.",
    "Promises",
    (TWO_PROPOSERS,),
    teaches="an acceptor's promise",
    hints={
        "Agreement": "After promising one ballot, what should an acceptor do about earlier ones?",
        "never": "Is there any ballot your acceptor can say yes to?",
    },
    allows_timers=True,
    extra_checks=(SURVIVORS_DECIDE, ONE_RETRY, MANY_RETRIES),
    distractors=(
        Distractor("case Prepare(ballot) if ballot > self.promised:", "case Prepare(ballot):"),
        Distractor("case Accept(ballot, value) if ballot >= self.promised:", "case Accept(ballot, value):"),
    ),
)

whose_value = Challenge(
    "whose_value",
    "Whose value is it?",
    "This time the acceptors are correct and the proposer isn't. It proposes its own client's value after a single "
    "promise, and declares victory after a single vote.\n\n"
    "Write `count`. `Promise(ballot, accepted)` carries the sender's last vote: a (ballot, value) pair, or None. "
    "`Accepted(ballot)` is a vote for your proposal. Either can arrive late, from a ballot you abandoned long ago.",
    "WhoseValue",
    (TWO_PROPOSERS,),
    teaches="a proposer's choice",
    hints={
        "Agreement": "What might have been decided already, and who could have told the proposer?",
        "never": "How many nodes have to say yes before the proposer continues?",
    },
    allows_timers=True,
    extra_checks=(SURVIVORS_DECIDE, ONE_RETRY, MANY_RETRIES),
)


class Chosen(Property):
    """The reporter decides only a chosen value: one that every future ballot would adopt."""

    def check(self, configuration: Configuration) -> tuple[tuple[int, ...], str] | None:
        system = configuration.system
        votes = {i: configuration.state(i)["accepted"] for i in system.servers}
        for reporter, value in configuration.decisions.items():
            for quorum in combinations(system.servers, len(system.servers) // 2 + 1):
                latest = max((votes[i] for i in quorum if votes[i]), default=None)
                if latest is None or latest[1] != value:
                    reply = "no vote" if latest is None else f"{show(latest[1])} as the latest vote"
                    reporter_name, quorum_names = (
                        join_words([system.names[i] for i in nodes]) for nodes in ((reporter,), quorum)
                    )
                    return (
                        (reporter,),
                        f"{reporter_name} decided {show(value)}, but asking {quorum_names} now finds {reply}",
                    )
        return None


THREE_PROPOSALS = ((0, "red"), (1, "green"), (2, "blue"))
WITH_REPORTER = {"n": 4, "classes": ("Voter", "Voter", "Voter", "WhoWon"), "names": ("A", "B", "C", "reporter")}

who_won = Challenge(
    "who_won",
    "Who has won?",
    "So far, the proposer has counted the votes and announced the result. If it crashes just before the announcement, "
    "a value is chosen and nobody knows. So let's have the voters send their votes to a reporter, who does the "
    "counting.\n\n"
    "Write the reporter. Votes can arrive in any order, and some arrive twice. Each has a `sender`, a `vote.ballot` "
    "and a `vote.value`. This reporter decides the first value it hears. Yours should decide only when the result "
    "can't change.",
    "WhoWon",
    (Case(**WITH_REPORTER, network="lossy", properties=(*SAFETY, Chosen())),),
    teaches="learning what is chosen",
    hints={
        "Agreement": "When is a value chosen, and not just popular?",
        "Chosen": "Did the votes the reporter counted belong together?",
        "never": "How many votes does the reporter wait for?",
    },
    extra_checks=(
        LivenessCheck(
            "after any one voter crashes, the reporter decides",
            make_crash_faults(),
            Case(**WITH_REPORTER, network="lossy"),
        ),
        BoundedSearchCheck(
            Case(**WITH_REPORTER, network="lossy", proposals=THREE_PROPOSALS, properties=(*SAFETY, Chosen())), 30_000
        ),
    ),
    fault_free=FaultFreeCheck(tuple(Case(**WITH_REPORTER, proposals=((node, "red"),)) for node in range(3))),
    distractors=(
        Distractor(
            "voters = self.voters.setdefault(vote.ballot, set())", "voters = self.voters.setdefault(vote.value, set())"
        ),
        Distractor(
            "if len(voters) >= self.majority:",
            "if len(self.voters) >= self.majority:",
        ),
    ),
)

the_synod = Challenge(
    "the_synod",
    "The synod",
    "Now you're on your own: only the code that starts a ballot is provided. Write the acceptor, the proposer and the "
    "learner, and choose what to store on disk, because a node can now crash and restart. You've written most of this "
    "in the last three challenges.\n\n"
    "When it passes, you'll have implemented Paxos.",
    "TheSynod",
    (TWO_PROPOSERS,),
    teaches="Paxos, all of it",
    hints={
        "Agreement": "Which of the rules of the last three challenges would have stopped this?",
        "never": "Who should have answered?",
    },
    allows_timers=True,
    extra_checks=(
        SURVIVORS_DECIDE,
        BoundedSearchCheck(Case(network="lossy", crashes=1, restarts=1, properties=SAFETY), 40_000),
        ONE_RETRY,
        MANY_RETRIES,
    ),
)
