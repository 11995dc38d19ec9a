"""Questions and misconceptions for the replication chapter."""

from collections.abc import Callable
from functools import partial

from consensus_book.chapters.replication import (
    CommitsOldTerms,
    FastReads,
    PicksWhenApplied,
    VotesBlindly,
    read_during_partition,
)
from consensus_book.chapters.replication.log_bugs import Pick
from consensus_book.chapters.replication.raft_scenarios import SCENARIOS
from consensus_book.questions.question import Choice, Misconception, Question
from consensus_lab import Run, System, explore
from consensus_lab.protocols import Raft
from consensus_lab.protocols.paxos import within
from consensus_lab.protocols.raft import FIGURE_3, with_history
from consensus_lab.protocols.replication import SameStates

raft_misconception = partial(Misconception, properties=FIGURE_3)


def _defer_scenario(variant: type[Raft]) -> Callable[[], Run]:
    """Return a function that builds the scenario in which a buggy Raft variant violates a property."""
    return lambda: SCENARIOS[variant](with_history(variant))


same_log_same_state = Misconception(
    "same-log-same-state", "Replicas with the same log are always in the same state.",
    "Both replicas apply the same command, but each makes its own random choice, and they pick different users.",
    lambda: explore(
        System(within(PicksWhenApplied, 1), 2, {0: Pick("today", ("Ada", "Grace"))}), properties=[SameStates()]
    ).violations["SameStates"],
    properties=(SameStates(),),
)  # fmt: skip
leader_knows = Misconception(
    "leader-knows", "The leader always has the latest data, so it can answer reads from memory.",
    "A is cut off by a partition. The others pick a new leader and change the value, but A doesn’t know that and "
    "returns the old one.",
    lambda: read_during_partition(FastReads), step=22,
)  # fmt: skip
anybody_may_lead = raft_misconception(
    "anybody-may-lead", "Any Raft server can become the leader and catch up afterward.",
    "A Raft leader never fetches entries from its followers. In this run, voters don’t compare logs, so B is elected "
    "without a committed entry.",
    _defer_scenario(VotesBlindly),
)  # fmt: skip
copies_are_enough = raft_misconception(
    "copies-are-enough", "An entry is committed as soon as a majority has it.",
    "An old entry reaches three of five servers. A server with an entry from a later term still wins the next "
    "election and overwrites it.",
    _defer_scenario(CommitsOldTerms), step=101,
)  # fmt: skip

QUESTIONS = (
    Question(
        "a-lottery",
        "Three replicas apply the same log. One command says “pick a random user of the day.” Nothing crashes, and no"
        " messages are lost. What happens?",
        (
            Choice("They get the same user, though some may find out later.", wrong=same_log_same_state),
            Choice(
                "They get the user that the proposer’s replica picks.",
                "Replicas share commands, but they never share results. Here each one picks a different user.",
                wrong=same_log_same_state,
            ),
            Choice("They each pick a user, and nothing makes them match."),
        ),
        "Consensus only makes the replicas agree on the command. Each one runs it with its own random number "
        "generator.",
    ),
    Question(
        "a-lagging-candidate",
        "Raft leader A commits an entry on itself and C, then crashes. B never got the entry, and its election timer "
        "expires first. Entries only flow from leaders to followers. What should happen next?",
        (
            Choice("C rejects B and later wins an election itself."),
            Choice("C votes for B, which can catch up once it’s the leader.", wrong=anybody_may_lead),
            Choice(
                "C votes for B, and the entry may be dropped.",
                "A client may already have been told that the write succeeded. Here C votes for B anyway, and the new"
                " leader lacks a committed entry.",
                wrong=anybody_may_lead,
            ),
        ),
        "B can’t win without C’s vote, so C can protect the entry by saying no. Nothing is lost.",
    ),
    Question(
        "an-old-entry",
        "In a five-server Raft cluster, the leader of term 4 has an uncommitted entry from term 2. It copies the "
        "entry until three servers have it. A fourth server, which led term 3, is down. What would it take to lose "
        "that entry now?",
        (
            Choice("A disk failure on some of those three servers.", wrong=copies_are_enough),
            Choice("An ordinary crash, followed by an election."),
            Choice("A server that votes twice in one term.", wrong=copies_are_enough),
        ),
        "Another server may hold an entry from term 3 at that index. Its log counts as more up to date than any that "
        "ends in term 2, so it can win and overwrite the entry.",
    ),
)

BUILDING_ON_THE_LOG = (
    Question(
        "a-lonely-leader",
        "A leader answers reads from memory, and the value is red. A partition cuts off the leader and Alice. The "
        "other servers elect a new leader, and Bob writes blue. Then Alice reads. What does she get?",
        (
            Choice("Blue, though it may take longer.", wrong=leader_knows),
            Choice("An error, since her server has been replaced.", wrong=leader_knows),
            Choice("Red, with no sign that anything’s wrong."),
        ),
        "News of the election can’t cross the partition, so the old leader answers as usual.",
    ),
)
