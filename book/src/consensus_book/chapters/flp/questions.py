"""Questions and misconceptions for the FLP chapter."""

from consensus_book.questions.question import (
    RED_AND_BLUE,
    Choice,
    Illustration,
    Misconception,
    PointAndClickQuestion,
    Question,
)
from consensus_lab import Run, Script, System, constant, simulate
from consensus_lab.protocols import MajorityVote, RotatingCoordinator
from consensus_lab.protocols.voting import Voted, VoteFor

__all__ = ["QUESTIONS", "simulate_recovery"]

A, B, C = range(3)


def build_vote() -> Run:
    """Build a three-node vote in which C casts the deciding vote two steps before anyone decides."""
    script = Script(System(MajorityVote, 3, RED_AND_BLUE)).propose(A, "red").propose(B, "blue")
    script.deliver(B, A, VoteFor).deliver(A, B, Voted).deliver(B, C, VoteFor)
    return script.deliver(A, C, VoteFor).deliver(C, B, Voted).deliver(B, C, Voted).run


def simulate_recovery() -> Run:
    """Simulate a rotating coordinator whose first two rounds time out before the network speeds up."""
    system = System(RotatingCoordinator, 3, {A: "red", B: "blue", C: "red"}, crashes=1)
    slow = simulate(system, delay=constant(7), until=10)
    return simulate(system, delay=constant(1), after=slow)


settled_when_decided = Misconception(
    "settled-when-decided", "The outcome stays open until the first node decides.", build_vote, [
        (4, "At step 4, either color can still win. It depends on which request reaches C first.",
         ["C", "-> C VoteFor"]),
        (5, "At step 5, C casts the second vote for blue. Nobody has decided yet, but red can no longer win.",
         ["B.vote", "C.vote", "B -> C VoteFor"]),
    ], fields=["vote"], outcomes=True,
)  # fmt: skip
early_timeouts_do_damage = Misconception(
    "early-timeouts-do-damage", "Mistaking a slow node for a crashed one always does lasting damage.",
    simulate_recovery, [
        ("C round = 2", "The nodes give up on B, the coordinator of round 1.",
         ["B: led round 1", "A", "C: leads round 2", "C -> B Estimate"]),
        ("C round = 3", "They give up on C, the coordinator of round 2.",
         ["C: led round 2", "A: leads round 3", "A -> C Estimate"]),
        ("B -> C Estimate", "The network speeds up. The old messages arrive, and are ignored.",
         ["C.round", "-> C Estimate"]),
        ("end", "Rounds 1 and 2 timed out, but that did no harm. In round 3, all three nodes decide red.",
         ["A: leads round 3", "B: round 1 timed out", "C: round 2 timed out"]),
    ], fields=["round"],
)  # fmt: skip
vote_by_step = Illustration(build_vote, [
    (1, "Step 1: A votes red, and asks the others to do the same.", ["A", "VoteFor"]),
    (2, "Step 2: B votes blue, and asks the others to do the same.", ["B", "VoteFor blue"]),
    (3, "Step 3: B’s request reaches A, which has already voted."),
    (4, "Step 4: B hears that A voted red."),
    (5, "Step 5: B’s request reaches C, which votes blue."),
    (6, "Step 6: A’s request reaches C, which has already voted."),
    (7, "Step 7: B hears that C voted blue, and decides blue."),
    (8, "Step 8: C hears that B voted blue, and decides blue too."),
], fields=["vote", "votes"], still=0)  # fmt: skip

QUESTIONS = (
    PointAndClickQuestion(
        "when-is-it-settled",
        "Three nodes are voting, and at first either color can win. Step through the run, and stop as soon as only "
        "one color can still win.",
        "step", vote_by_step, (5,), "It's step 5.",
        "C's vote gives blue two of the three votes. Whatever the network does after that, red can't win.",
        {None: Choice("", wrong=settled_when_decided)},
    ),
    Question(
        "after-the-slowdown",
        "Three nodes run the rotating coordinator protocol on a slow network, and give up on two healthy "
        "coordinators in a row. Then the network becomes fast, and the delayed messages all arrive. How does it end?",
        (
            Choice("The old rounds resume, and the nodes disagree.", wrong=early_timeouts_do_damage),
            Choice("The new rounds fail too, and the nodes stall.", wrong=early_timeouts_do_damage),
            Choice("The next round finishes, and the nodes agree."),
        ),
        "Nodes ignore requests from rounds they've left, and the timeouts didn't commit anyone to a color. One "
        "round with prompt messages is all they need.",
    ),
)  # fmt: skip
