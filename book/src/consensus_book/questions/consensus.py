"""Questions and misconceptions for the introduction and the consensus chapter."""

from consensus_book.questions.question import Choice, Misconception, Question, Source
from consensus_book.runs import RED_AND_BLUE, find_counterexample, find_run
from consensus_book.voting import AlwaysRed, FirstHeard, ImpatientCoordinator
from consensus_lab.model.events import Crash
from consensus_lab.model.properties import Agreement, Validity
from consensus_lab.model.run import Run
from consensus_lab.model.system import System
from consensus_lab.protocols import CheckThenAct, Coordinator, MajorityVote, Memory
from consensus_lab.simulation.delays import exponential
from consensus_lab.simulation.simulation import simulate

LOCKS = Source(
    "Found in exams on concurrency: several locks around one piece of data (Strömbäck and others, 2019)",
    "https://core.ac.uk/display/235215411",
)
COORDINATOR_SYSTEM = System(Coordinator, 3, RED_AND_BLUE, crashes=1)


def _build_race() -> Run:
    """Build a run in which both threads check before either writes."""
    return find_counterexample(
        System([Memory, CheckThenAct, CheckThenAct], proposals={1: "red", 2: "blue"}), Agreement()
    )


def _has_late_decision(run: Run) -> bool:
    """Return whether all five nodes decide in an unusually slow run."""
    return run.times[-1] > 8 and len(run.decisions) == 5


checked_first = Misconception(
    "checked-first", "If I check a variable before setting it, it only gets set once.",
    "Another thread can run between the check and the write. Here both threads find the variable empty, so both set "
    "it.",
    _build_race, "consensus#example-the-user-of-the-day",
)  # fmt: skip
one_at_a_time = Misconception(
    "one-at-a-time", "Only one thread runs at a time, so there can’t be a race.",
    "Threads take turns, and a turn can end between the check and the write. Nothing happens simultaneously in this "
    "run, and the threads still get different answers.",
    _build_race, "consensus#example-the-user-of-the-day",
)  # fmt: skip
lock_on_each = Misconception(
    "lock-on-each", "If every server takes a lock, the servers can’t conflict.",
    "A lock only affects the threads that share it. Each server takes its own lock, finds its own variable empty, and"
    " picks its own value.",
    lambda: find_counterexample(System(FirstHeard, 3, RED_AND_BLUE), Agreement()),
    "consensus#example-the-user-of-the-day", source=LOCKS,
)  # fmt: skip
agreement_is_all = Misconception(
    "agreement-is-all", "Consensus just means that everyone decides the same value.",
    "These nodes always decide red, even though the only proposal is blue. That satisfies Agreement but violates "
    "Validity.",
    lambda: find_counterexample(System(AlwaysRed, 3, {0: "blue"}), Validity()),
    "consensus#agreement-validity-and-termination",
    step=1,
)  # fmt: skip
timeout_proves_death = Misconception(
    "timeout-proves-death", "A node that doesn’t answer in time has crashed.",
    "In this run, A is the coordinator and B is the backup. A is fine, but B times out before hearing from it and "
    "picks a different value.",
    lambda: find_counterexample(System(ImpatientCoordinator, 3, RED_AND_BLUE, timeouts=1), Agreement()),
    "consensus#failover-and-split-brain",
)  # fmt: skip
dead_take_it_along = Misconception(
    "dead-take-it-along", "When a node crashes, the messages it has sent disappear too.",
    "C sends its answer and then crashes. The messages are already in the network, so A and B still get them.",
    lambda: simulate(COORDINATOR_SYSTEM, 1, faults=[(1.0, Crash(2))]), "consensus#fault-tolerance",
)  # fmt: skip
all_are_needed = Misconception(
    "all-are-needed", "If any server is down, the others can’t decide.",
    "A crashes, and the others decide anyway. Which nodes you can lose depends on the protocol. This one only depends"
    " on its coordinator, C.",
    lambda: simulate(COORDINATOR_SYSTEM, 1, faults=[(0.3, Crash(0))]), "consensus#fault-tolerance",
)  # fmt: skip
late_is_lost = Misconception(
    "late-is-lost", "A message that arrives late doesn’t count.",
    "Some of these votes take a long time to arrive. The protocol has no deadline, so the nodes wait for them and "
    "then decide the same value.",
    lambda: find_run(System(MajorityVote, 5, {0: "red", 3: "blue"}), _has_late_decision, delay=exponential(2.0)),
    "model#the-network-is-asynchronous",
)  # fmt: skip
odd_has_a_winner = Misconception(
    "odd-has-a-winner", "With an odd number of voters, there’s always a winner.",
    "That’s true for two colors if everyone votes. Here one node crashes first, and the other four split evenly.",
    lambda: find_run(
        System(MajorityVote, 5, {0: "red", 3: "blue"}), lambda run: not run.decisions, faults=[(1.2, Crash(2))]
    ),
    "voting#does-an-odd-number-of-nodes-help",
)  # fmt: skip

concurrent_requests_conflict = Misconception(
    "concurrent-requests-conflict", "Simultaneous requests can get different answers from one coordinator.",
    "A and B send their requests at the same moment, but C handles them one at a time. By the second request, it "
    "already has a value.",
    lambda: simulate(COORDINATOR_SYSTEM, 1), "consensus#example-ship-or-cancel",
)  # fmt: skip
first_sent_wins = Misconception(
    "first-sent-wins", "The request that’s sent first wins.",
    "A sends its request first, but B’s gets through the network faster. C only sees the order in which they arrive.",
    lambda: simulate(COORDINATOR_SYSTEM, 2), "consensus#example-ship-or-cancel",
)  # fmt: skip

MISCONCEPTIONS = (
    checked_first, one_at_a_time, lock_on_each, concurrent_requests_conflict, first_sent_wins, agreement_is_all,
    timeout_proves_death, dead_take_it_along, all_are_needed, late_is_lost, odd_has_a_winner,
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
        has_spoiler=True,
    ),
    Question(
        "which-crash",
        "A and B have sent their requests to the coordinator, C. The network doesn’t lose messages. Which of these "
        "crashes leaves a healthy node waiting forever?",
        (
            Choice("C crashes just before the requests arrive."),
            Choice("C crashes just before its answers arrive.", wrong=dead_take_it_along),
            Choice("A crashes just before the requests arrive.", wrong=all_are_needed),
            Choice("A crashes just before C’s answers arrive.", wrong=all_are_needed),
        ),
        "Only C can pick a value, so everyone depends on it until it has sent its answers. After that, the messages "
        "arrive without its help.",
        has_spoiler=True,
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
                "The backup can’t repeat an answer that it hasn’t received. In this run, A is the coordinator, and B "
                "takes over before hearing from it.",
                wrong=timeout_proves_death,
            ),
        ),
        "B can time out while C is still running. Then both act as coordinator, and each accepts the first request it"
        " sees.",
        has_spoiler=True,
    ),
)
