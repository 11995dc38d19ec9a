"""Questions and misconceptions for the replication chapter, with a group of questions for each of its pages.

Each wrong answer names a misconception, which is a run that refutes it. A moment of that run is the event to pause at,
a caption, and what to highlight; see `consensus_lab.widgets.Moment`.
"""

from consensus_book.chapters.replication import (
    CommitsOldTerms,
    FastReads,
    PicksWhenApplied,
    VotesBlindly,
    read_during_partition,
)
from consensus_book.chapters.replication.log_bugs import Pick
from consensus_book.chapters.replication.raft_scenarios import figure_8
from consensus_book.chapters.replication.raft_script import RaftScript
from consensus_book.questions.question import Choice, Misconception, Question
from consensus_lab import Run, System, explore
from consensus_lab.checker import Linearizable
from consensus_lab.protocols import RegisterMachine
from consensus_lab.protocols.paxos import within
from consensus_lab.protocols.raft import with_history
from consensus_lab.protocols.raft.properties import LeaderCompleteness
from consensus_lab.protocols.replication.properties import SameStates

A, B, C = range(3)


def _build_blind_election() -> Run:
    """Build a run in which A commits an entry with C and crashes, and C then votes for B."""
    script = RaftScript(with_history(VotesBlindly), "ABC")
    script.elect(A, B, C)
    script.settle().propose(A, "x")
    script.replicate(A, C)
    script.drop().crash(A)
    script.elect(B, C)
    return script.run


def _find_divergence() -> Run:
    """Find a run in which two replicas apply the same random command, and pick different users."""
    system = System(within(PicksWhenApplied, 1), 2, {0: Pick("today", ("Ada", "Grace"))})
    return explore(system, properties=[SameStates()]).violations["SameStates"]


def _build_overwritten_commit() -> Run:
    """Build Figure 8 with a leader that commits by counting copies, up to where S5 overwrites the entry."""
    # The number counts the events of `figure_8`, so it has to change if that script does.
    return figure_8(with_history(CommitsOldTerms)).rewind(129)


same_log_same_state = Misconception(
    "same-log-same-state",
    "Replicas with the same log are always in the same state.",
    _find_divergence,
    moments=[
        (
            "B -> A Accepted",
            "The command is chosen. A applies it, and its random number generator picks Ada.",
            ["A: picks Ada"],
        ),
        (
            "end",
            "Both replicas applied the same command, but each made its own random choice. A picked Ada, and B "
            "picked Grace.",
            ["A: picks Ada", "B: picks Grace"],
        ),
    ],
    fields=["state"],
    show=[SameStates()],
)
leader_knows = Misconception(
    "leader-knows",
    "The leader always has the latest data, so it can answer reads from memory.",
    lambda: read_during_partition(FastReads),
    moments=[
        (
            "B role = leader",
            "A partition has cut off A and Alice. B wins term 2, but A doesn’t hear about it.",
            ["A", "B"],
        ),
        ("B -> Bob Answer", "Bob writes blue, and B tells him that it’s done.", ["Bob", "B.state", "B -> Bob Answer"]),
        (
            "A -> Alice Answer",
            "A tells Alice red, but Bob has already written blue. Real Raft would first check that A "
            "is still the leader.",
            ["Alice", "A.state", "B.state", "A -> Alice Answer"],
        ),
    ],
    view="cards",
    fields=["state", "answers"],
    show=[Linearizable(RegisterMachine())],
)
anybody_may_lead = Misconception(
    "anybody-may-lead",
    "Any Raft server can become the leader and catch up afterward.",
    _build_blind_election,
    moments=[
        ("A commit_index = 1", "A commits x on itself and C. B never gets it.", ["A.log[1]", "C.log[1]"]),
        (
            "B -> C RequestVote",
            "A has crashed, and B asks for votes. Unlike in real Raft, C votes without comparing their logs.",
            ["B.log[1]", "C.log[1]", "C -> B RequestVoteReply"],
        ),
        (
            "B role = leader",
            "With C’s vote, B leads without the committed entry x. A leader never fetches entries "
            "from its followers, so B can’t catch up.",
            ["B", "C"],
        ),
    ],
    show=[LeaderCompleteness()],
)
copies_are_enough = Misconception(
    "copies-are-enough",
    "An entry is committed as soon as a majority has it.",
    _build_overwritten_commit,
    moments=[
        (
            "S1 commit_index = 2",
            "S1 leads term 4. Its entry y, from term 2, is on three servers, so it commits y. Real Raft would wait.",
            ["S1"],
        ),
        (
            "S3 voted_for = S5",
            "S1 crashes. S5’s last entry is from term 3, which beats term 2, so it gets their votes.",
            ["S2.log[2]", "S3.log[2]", "S5.log[2]", "S2: votes for S5", "S3: votes for S5"],
        ),
        (
            "end",
            "Three of five servers had y, and no disk failed. But S5 won an ordinary election with z, from a later "
            "term, and now overwrites y.",
            ["S2", "S5 -> S2 AppendEntries term=5, prev_log_index=1"],
        ),
    ],
    show=[LeaderCompleteness()],
)

QUESTIONS = (
    Question(
        "a-lottery",
        "Three replicas apply the same log. One command says “pick a random user of the day.” Nothing crashes, and no"
        " messages are lost. What happens?",
        (
            Choice("They get the same user, though some may find out later.", wrong=same_log_same_state),
            Choice(
                "They get the user that the proposer’s replica picks.",
                "Replicas share commands, but they never share results.",
                wrong=same_log_same_state,
            ),
            Choice("They each pick a user, and nothing makes them match."),
        ),
        "Consensus only makes the replicas agree on the command. Each one runs it with its own random number "
        "generator.",
    ),
)

RAFT_RULES = (
    Question(
        "a-lagging-candidate",
        "Raft leader A commits an entry on itself and C, then crashes. B never got the entry, and its election timer "
        "expires first. Entries only flow from leaders to followers. What should happen next?",
        (
            Choice("C rejects B and later wins an election itself."),
            Choice("C votes for B, which can catch up once it’s the leader.", wrong=anybody_may_lead),
            Choice(
                "C votes for B, and the entry may be dropped.",
                "A client may already have been told that the write succeeded.",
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
