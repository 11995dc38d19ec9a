"""Exercises for the voting chapter."""

from pathlib import Path

from consensus_book.chapters.voting.elections import sample_elections
from consensus_book.grading.exercise import SAFETY, Case, Exercise, can_decide
from consensus_lab import Propose, Run, System

FOLDER = Path(__file__).parent
BLUE_FIRST = ((0, "blue"), (1, "red"))
LUNCH = ("tea", "soup", "cake")
UNPROPOSED = "Where did the decided value come from? It has to be one that a node voted for."


def _propose_all(system: System) -> Run:
    """Let every node vote for its own proposal before it hears of any other."""
    return Run(system).then(*(Propose(node, value) for node, value in system.proposals.items()))


TIE = Case(
    n=4,
    proposals=((0, "red"), (1, "blue"), (2, "red"), (3, "blue")),
    timeouts=None,
    timeouts_if_resending=1,
    sometimes=(),
    opening=_propose_all,
    description="4 nodes that have voted two against two",
)

# Four nodes with timers have too many schedules, so those cases leave timers to the others and to `sample_elections`.
off_by_one = Exercise(
    "off_by_one",
    "Off by one",
    "A colleague has tidied up the vote counting. It works with three nodes, and all the tests used three nodes. "
    "Press Check to see what happens with four.\n\n"
    "Find the mistake, and make the code work for any number of nodes.",
    "TidyVote",
    (
        Case(n=3),
        Case(n=4, timeouts=0, properties=SAFETY),
        Case(n=3, network="lossy", crashes=1, properties=SAFETY),
        sample_elections(LUNCH[:2]),
    ),
    starter=FOLDER / "starters/off_by_one.py",
    solution=FOLDER / "solutions/off_by_one.md",
    hints={
        "Agreement": "How many votes had each of the two nodes counted, and out of how many? Could those two groups "
        "of voters have nobody in common?",
        "Termination": "How many votes does the leading value have? Is that more than half?",
        "Validity": UNPROPOSED,
        "unreachable": "Any value must win with more than half of the votes, whatever the number of nodes.",
    },
)

tie_break = Exercise(
    "tie_break",
    "Your own tie-break rule",
    "When the timer fires, one vote is missing, and `pick` has to name a winner. It gets the votes received so far as "
    "`{node: value}`, and it can use `self.id`, `self.nodes` and `self.choose([...])`, which picks at random (the "
    "checker tries every option). It may be called before the node itself has voted.\n\n"
    "Write a rule you believe in, press Check, and read the run that breaks it. Which case of the argument above did "
    "it run into?\n\n"
    "When you've had enough, give something up: `pick` can also return `None` to keep waiting. It's called again when "
    "the last vote arrives. Find a rule where nobody ever disagrees, and everybody decides as long as all nodes are "
    "up, even if four of them split two against two.",
    "MyRule",
    (
        Case(crashes=1, timeouts=2, properties=SAFETY),
        Case(crashes=1, timeouts=2, proposals=BLUE_FIRST, properties=SAFETY),
        TIE,
        sample_elections(LUNCH, breaks_ties=True),
    ),
    starter=FOLDER / "starters/tie_break.py",
    solution=FOLDER / "solutions/tie_break.md",
    hints={
        "Agreement": "Which votes had each node seen when it decided? What could the missing vote have changed?",
        "Termination": "All the votes are in, so there's nothing left to wait for. What does `pick` return?",
        "Validity": UNPROPOSED,
        "unreachable": "Once all the votes are in, `pick` must name a winner, whatever the values and however many "
        "nodes there are.",
    },
)

change_a_vote = Exercise(
    "change_a_vote",
    "A change of mind",
    "Maybe we can fix a split vote if some voters give in. This node does: if the votes it has seen are tied and it "
    "voted red, it switches to blue and tells everyone. Only a node's latest vote counts, so once it has said blue it "
    "stays blue, even if its older red vote arrives later. Is that safe? Try to find a bad run in your head, then "
    "press Check.\n\n"
    "Then change `should_switch` so that nobody disagrees, and no cluster of any size gets stuck while all of its "
    "nodes are up.",
    "SwitchingVote",
    (
        Case(n=2),
        Case(n=3),
        TIE,
        Case(n=3, crashes=1, properties=SAFETY),
        sample_elections(("red", "blue"), breaks_ties=True),
    ),
    starter=FOLDER / "starters/change_a_vote.py",
    solution=FOLDER / "solutions/change_a_vote.md",
    hints={
        "Agreement": "One node's red vote was counted in one place, and its blue vote in another. When it switched, "
        "could it be sure that red hadn't won?",
        "Termination": "The vote is tied and nobody gives in. What do the red voters know by now?",
        "Validity": UNPROPOSED,
        "unreachable": "Either color must be able to win, and a tie must be broken whatever the number of nodes.",
    },
)

split_vote = Exercise(
    "split_vote",
    "Two against two",
    "Business is good, so you add a fourth node. On its first day, two nodes vote red, two vote blue, and all four "
    "wait for a majority that never comes.\n\n"
    "Nobody has crashed, and all the votes are in. Get them to decide, however many nodes and values there are.\n\n"
    "A value with a majority must still win without waiting for the other votes, since a node may have crashed. With "
    "a crash and no majority, the nodes are allowed to get stuck.",
    "SplitVote",
    (
        Case(n=4, timeouts=0),
        Case(n=4, timeouts=0, proposals=((1, "tea"),), crashes=1, sometimes=can_decide("tea")),
        Case(n=3),
        Case(n=2, proposals=((0, "tea"), (1, "soup")), sometimes=()),
        sample_elections(LUNCH, breaks_ties=True),
    ),
    starter=FOLDER / "starters/split_vote.py",
    solution=FOLDER / "solutions/split_vote.md",
    hints={
        "Termination": "What does each of them know by now, and what could all of them conclude from it?",
        "Agreement": "Which votes had been counted at each of the two decisions? Can a later vote change the outcome?",
        "Validity": UNPROPOSED,
        "unreachable": "In a cluster of any size, a majority must be enough to decide, and so must all the votes.",
    },
)

EXERCISES = (off_by_one, tie_break, change_a_vote, split_vote)
