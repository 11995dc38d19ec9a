"""Questions and misconceptions for the introduction and the consensus chapter."""

from consensus_book.chapters.voting import Failover, hold_vote
from consensus_book.questions.question import Choice, Misconception, Question
from consensus_lab import Run, Script, System, simulate
from consensus_lab.protocols import Coordinator

A, B, C, D, E = range(5)
CLICKS = {A: "shipped", B: "canceled"}
COORDINATOR_SYSTEM = System(Coordinator, 3, CLICKS, crashes=1)
FIELDS, ROLES = {"A": [], "B": [], "C": ["value"]}, {"A": "warehouse", "B": "customer", "C": "coordinator"}


def _build_split_brain() -> Run:
    """Build a run in which the backup takes over from a coordinator that is only slow."""
    script = Script(System(Failover, 3, CLICKS, timeouts=1)).propose(A, "shipped").propose(B, "canceled")
    return script.fire(B, "no answer").deliver(A, C).run


timeout_proves_death = Misconception(
    "timeout-proves-death", "A node that doesn’t answer in time has crashed.", _build_split_brain, [
        ("start", "A asks to ship and B asks to cancel. Both requests are slow to reach C."),
        ("B decides", "B’s timer fires. It takes over and decides to cancel.", ["B.value", "-> C Initialize"]),
        ("C decides", "C was slow to answer, but it never crashed. It ships the order that B has already canceled.",
         ["B.value", "C.value", "A -> C"]),
    ], fields=FIELDS | {"B": ["value"]}, roles={"A": "client", "B": "backup", "C": "coordinator"}, show=["Agreement"],
)  # fmt: skip
late_is_lost = Misconception(
    "late-is-lost", "A message that arrives late doesn’t count.",
    lambda: hold_vote(5, {A: "red", D: "blue"}, {B: A, E: D, C: D}), [
        ("A -> E VoteFor", "It’s two against two, and the requests for C’s vote are stuck in the network.",
         ["C", "-> C VoteFor"]),
        ("A -> C VoteFor", "At last they arrive, D’s first. There’s no deadline, so C votes blue.",
         ["C", "-> C VoteFor"]),
        ("end", "C’s vote came long after the others, but it still counts. All five nodes decide blue.", [*"ABCDE"]),
    ],
)  # fmt: skip
odd_has_a_winner = Misconception(
    "odd-has-a-winner", "With an odd number of voters, there’s always a winner.",
    lambda: hold_vote(5, {A: "red", D: "blue"}, {B: A, E: D}), [
        ("C crashes", "A proposes red and D proposes blue. C crashes before it can vote.", [*"ACD"]),
        ("D -> B VoteFor", "B hears about red first, so it votes red.", ["B", "-> B VoteFor"]),
        ("A -> E VoteFor", "E hears about blue first, so it votes blue.", ["E", "-> E VoteFor"]),
        ("end", "One crash was enough. Without C it’s two against two, and neither color can win.", [*"ABCDE"]),
    ], show=["Termination"],
)  # fmt: skip
concurrent_requests_conflict = Misconception(
    "concurrent-requests-conflict", "Simultaneous requests can get different answers from one coordinator.",
    lambda: simulate(COORDINATOR_SYSTEM, 1), [
        ("start", "A asks to ship and B asks to cancel, at almost the same moment."),
        ("C decides", "C handles one request at a time. It takes A’s, and stores “shipped.”", ["C.value", "A -> C"]),
        ("B -> C", "By the second request, C already has a value, so it ignores B."),
        ("end", "C accepted only one of the two requests, so both people see “shipped.”", [*"ABC", "Final"]),
    ], fields=FIELDS, roles=ROLES,
)  # fmt: skip
first_sent_wins = Misconception(
    "first-sent-wins", "The request that’s sent first wins.", lambda: simulate(COORDINATOR_SYSTEM, 2), [
        ("A proposes", "The warehouse clicks first, and A asks C to ship."),
        ("B proposes", "A millisecond later, B asks C to cancel.", ["B", "Initialize"]),
        ("C decides", "A sent its request first, but B’s got through the network faster. C cancels the order.",
         ["C.value", "Initialize"]),
    ], fields=FIELDS, roles=ROLES,
)  # fmt: skip

INTRO = (
    Question(
        "a-winner",
        "Five nodes each vote for red or blue, and a color needs three votes to win. What could leave them without a "
        "winner?",
        (
            Choice("It would take at least three crashes.", wrong=odd_has_a_winner),
            Choice("A single crash could be enough."),
            Choice("One slow message could do it.", wrong=late_is_lost),
        ),
        "If a node crashes before voting, the other four can split two against two. They’ll wait forever for the "
        "fifth vote.",
        has_spoiler=False,
    ),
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
        "Either request can reach the coordinator first. It accepts that one and gives everyone the same answer.",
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
        "B can time out while C is still running. Then both act as coordinator, and each accepts the first request it"
        " sees.",
    ),
)
