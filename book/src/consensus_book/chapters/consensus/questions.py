"""The questions in the consensus chapter, which ask the reader to predict what happens.

Each wrong answer names a `Misconception`: a false belief, with a run that refutes it and the moments that narrate that
run. The functions build those runs. `consensus_book.questions.question` describes the types.
"""

from consensus_book.chapters.voting import Failover
from consensus_book.questions.question import Choice, Misconception, Question
from consensus_lab import Run, Script, System, simulate
from consensus_lab.protocols import Coordinator
from consensus_lab.widgets import Moment

A, B, C = range(3)
CLICKS = {A: "shipped", B: "canceled"}
COORDINATOR_SYSTEM = System(Coordinator, 3, CLICKS, crashes=1)
FIELDS = {"A": [], "B": [], "C": ["value"]}
ROLES = {"A": "warehouse", "B": "customer", "C": "coordinator"}


def _build_split_brain() -> Run:
    """Build a run in which the backup takes over from a coordinator that is only slow."""
    script = Script(System(Failover, 3, CLICKS, timeouts=1)).propose(A, "shipped").propose(B, "canceled")
    return script.fire(B, "no answer").deliver(A, C).run


timeout_proves_death = Misconception(
    "timeout-proves-death",
    "A node that doesn’t answer in time has crashed.",
    make_run=_build_split_brain,
    moments=[
        Moment("start", "A asks to ship and B asks to cancel. Both requests are slow to reach C."),
        Moment(
            "B decides", "B’s timer fires. It takes over and decides to cancel.", focus=["B.value", "-> C Initialize"]
        ),
        Moment(
            "C decides",
            "C was slow to answer, but it never crashed. It ships the order that B has already canceled.",
            focus=["B.value", "C.value", "A -> C"],
        ),
    ],
    fields=FIELDS | {"B": ["value"]},
    roles={"A": "client", "B": "backup", "C": "coordinator"},
    show=["Agreement"],
)
concurrent_requests_conflict = Misconception(
    "concurrent-requests-conflict",
    "Simultaneous requests can get different answers from one coordinator.",
    make_run=lambda: simulate(COORDINATOR_SYSTEM, seed=1),
    moments=[
        Moment("start", "A asks to ship and B asks to cancel, at almost the same moment."),
        Moment(
            "C decides",
            "C handles one request at a time. It takes A’s, and stores “shipped.”",
            focus=["C.value", "A -> C"],
        ),
        Moment("B -> C", "By the second request, C already has a value, so it ignores B."),
        Moment(
            "end",
            "C accepted only one of the two requests, so both people see “shipped.”",
            focus=["A", "B", "C", "Final"],
        ),
    ],
    fields=FIELDS,
    roles=ROLES,
)
first_sent_wins = Misconception(
    "first-sent-wins",
    "The request that’s sent first wins.",
    make_run=lambda: simulate(COORDINATOR_SYSTEM, seed=2),
    moments=[
        Moment("A proposes", "The warehouse clicks first, and A asks C to ship."),
        Moment("B proposes", "A millisecond later, B asks C to cancel.", focus=["B", "Initialize"]),
        Moment(
            "C decides",
            "A sent its request first, but B’s got through the network faster. C cancels the order.",
            focus=["C.value", "Initialize"],
        ),
    ],
    fields=FIELDS,
    roles=ROLES,
)


QUESTIONS = (
    Question(
        "two-clicks",
        "The warehouse clicks Ship on node A. A millisecond later, the customer clicks Cancel on node B. Both "
        "requests go to the coordinator, and nothing fails. What do the two people see?",
        (
            Choice("Both see “shipped,” since that click came first.", wrong=first_sent_wins),
            Choice("Each of them may see their own click succeed.", wrong=concurrent_requests_conflict),
            Choice("Both see the result of whichever request arrives first."),
        ),
        why="Either request can reach the coordinator first. It accepts that one and gives everyone the same answer.",
    ),
    Question(
        "nobody-crashes",
        "B takes over as coordinator if C doesn’t answer in time. Suppose that no node crashes and no message is "
        "lost, but the network is slow. What’s the worst that can happen to an order?",
        (
            Choice("It’s settled late, by C alone.", wrong=timeout_proves_death),
            Choice("It’s settled twice, with different results."),
            Choice(
                "It’s settled twice, with the same result each time.",
                "The backup can’t repeat an answer that it hasn’t received.",
                wrong=timeout_proves_death,
            ),
        ),
        why="B can time out while C is still running. Then both act as coordinator, and each accepts the first "
        "request it sees.",
    ),
)
