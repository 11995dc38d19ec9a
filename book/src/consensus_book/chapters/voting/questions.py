"""The questions in the voting chapter, which ask the reader to predict what happens.

Each wrong answer names a `Misconception`: a false belief, with a run that refutes it and the moments that narrate that
run. The functions build those runs. `consensus_book.questions.question` describes the types.
"""

from consensus_book.chapters.voting import hold_vote
from consensus_book.questions.question import Choice, Misconception, Question
from consensus_lab import Run, Script, System
from consensus_lab.protocols import TieBreakVote
from consensus_lab.protocols.voting import Voted, VoteFor
from consensus_lab.widgets import Moment

A, B, C, D = range(4)
A_AND_D_PROPOSE = {A: "red", D: "blue"}
B_VOTES_RED = [
    Moment("start", "A proposes red and D proposes blue.", focus=["A", "D", "-> B VoteFor"]),
    Moment("D -> B VoteFor", "B happens to hear about red first.", focus=["B", "-> B VoteFor"]),
]
RACE_FOR_C = ["C", "-> C VoteFor"]


def _build_tie_break() -> Run:
    """Build a run in which A breaks a tie for blue, and C then completes a majority for red."""
    script = Script(System(TieBreakVote, 3, {A: "blue", B: "red"}, timeouts=1))
    script.propose(A, "blue").propose(B, "red").deliver_all((B, A), (A, B))
    return script.fire(A, "tie").deliver(B, C, Voted).deliver(B, C, VoteFor).run


splits_are_rare = Misconception(
    "splits-are-rare",
    "A split vote takes very bad luck.",
    make_run=lambda: hold_vote(4, A_AND_D_PROPOSE, first_heard={B: A, C: D}),
    moments=[
        *B_VOTES_RED,
        Moment(
            "A -> C VoteFor",
            "C is just as likely to hear about either color first. This time it’s blue.",
            focus=RACE_FOR_C,
        ),
        Moment(
            "end",
            "Nothing failed, but B and C heard about different colors first, so it’s two against two. That "
            "happens half the time.",
            focus=["A", "B", "C", "D"],
        ),
    ],
    show=["Termination"],
)
splits_are_certain = Misconception(
    "splits-are-certain",
    "Two simultaneous proposals nearly always split the vote.",
    make_run=lambda: hold_vote(4, A_AND_D_PROPOSE, first_heard={B: A, C: A}),
    moments=[
        *B_VOTES_RED,
        Moment(
            "D -> C VoteFor",
            "C is just as likely to hear about either color first. This time it’s red too.",
            focus=RACE_FOR_C,
        ),
        Moment(
            "end",
            "B and C both heard about red first, so red wins with three votes. They agree like this half the time.",
            focus=["A", "B", "C", "D"],
        ),
    ],
)
better_rule = Misconception(
    "better-rule",
    "A clever enough tie-break rule would be safe.",
    make_run=_build_tie_break,
    moments=[
        Moment("B -> A Voted", "A has seen one vote for each color, and C is silent.", focus=["A", "B -> A Voted"]),
        Moment(
            "A decides",
            "Any rule has to pick a winner here. Siding with the first voter, A, gives blue.",
            focus=["A: tie-break"],
        ),
        Moment(
            "C decides",
            "A broke the tie for blue, but then C gave red a majority. Whichever color a rule picks, the "
            "missing vote can go the other way.",
            focus=["A", "C", "B -> C VoteFor"],
        ),
    ],
    view="ring",
    show=["Agreement"],
)
wait_longer = Misconception(
    "wait-longer",
    "A long enough timeout makes a tie-break safe.",
    make_run=_build_tie_break,
    moments=[
        Moment("B -> A Voted", "A has seen one vote for each color, and C is silent.", focus=["A", "B -> A Voted"]),
        Moment(
            "A decides",
            "A waits an hour and picks blue. B’s request still hasn’t reached C.",
            focus=["A: waited 1 hour", "B -> C VoteFor"],
        ),
        Moment(
            "C decides",
            "A waited an hour and picked blue, but B’s request took even longer. Now it reaches C, which "
            "gives red a majority.",
            focus=["A: waited 1 hour", "C", "B -> C VoteFor"],
        ),
    ],
    view="ring",
    show=["Agreement"],
)

QUESTIONS = (
    Question(
        "how-many-splits",
        "There are four healthy nodes, so a color needs three votes. One proposes red just as another proposes blue, "
        "and message delays are random. On average, how many runs out of 100 end without a winner?",
        (
            Choice("About 5.", wrong=splits_are_rare),
            Choice("About 20.", wrong=splits_are_rare),
            Choice("About 50."),
            Choice("About 90.", wrong=splits_are_certain),
        ),
        why="Each proposer votes for its own color. The other two votes are like coin flips, and two coins land on "
        "different sides half the time.",
    ),
    Question(
        "any-rule",
        "In a three-node vote, A has seen one red vote and one blue vote, and C is silent. Consider two rules: side "
        "with the lowest-numbered voter, or wait an hour and then pick blue. Which of them guarantees Agreement?",
        (
            Choice("Only the first rule does.", wrong=better_rule),
            Choice("Only the second rule does.", wrong=wait_longer),
            Choice("Neither of the rules does."),
            Choice("Both of the rules do.", wrong=better_rule),
        ),
        why="Whichever color A picks, and however long it waits first, C may already have completed a majority for the "
        "other one.",
    ),
)
