"""Exercises for the consensus chapter."""

from consensus_book.exercises.definition import SAFETY, Case, Exercise, can_decide
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.invariants import Sometimes
from consensus_lab.model.properties import Termination

PROPOSALS = ((0, "shipped"), (1, "canceled"))
BOTH_POSSIBLE = can_decide("shipped", "canceled")

keep_promise = Exercise(
    "keep_promise",
    "A coordinator that keeps a promise",
    "Once the coordinator has told anyone *shipped*, it must never tell anyone *canceled*. This one answers, crashes, "
    "and restarts with no memory. Press Check and watch.\n\n"
    "Then fix it. Fields stored on disk survive a crash: list their names in the tuple `durable`. A node's decision "
    "is already on disk.",
    "Promise",
    (
        Case(proposals=PROPOSALS, sometimes=BOTH_POSSIBLE),
        Case(proposals=PROPOSALS, sometimes=BOTH_POSSIBLE, crashes=1, restarts=1, properties=SAFETY),
        Case(proposals=PROPOSALS, sometimes=BOTH_POSSIBLE, crashes=2, restarts=2, properties=SAFETY),
    ),
)


class TerminationWhileMemoryIsUp(Termination):
    """Wait-freedom: every live thread decides unless the memory itself crashes."""

    name = "Termination"

    def is_waiting(self, configuration: Configuration) -> bool:
        return 0 not in configuration.crashed and super().is_waiting(configuration)


compare_and_set = Exercise(
    "compare_and_set",
    "Compare and set",
    "A lock makes a read and a write atomic, but if its holder crashes, every other thread is "
    'stuck. Processors have something better: a single instruction, *compare-and-set*, that says "if the value is '
    "this, change it to that, and tell me what it is now\". Here's a memory that supports it.\n\n"
    "Write the thread without using a lock. The memory is node 0. Both threads must end up with the "
    "same user, and if one crashes, the other must not wait for it.",
    "CasThread",
    (
        Case(
            classes=("CasMemory", "CasThread", "CasThread"),
            names=("memory", "thread 1", "thread 2"),
            proposals=((1, "Ada"), (2, "Grace")),
            sometimes=can_decide("Ada", "Grace"),
        ),
        Case(
            classes=("CasMemory", "CasThread", "CasThread"),
            names=("memory", "thread 1", "thread 2"),
            proposals=((1, "Ada"), (2, "Grace")),
            sometimes=can_decide("Ada", "Grace"),
            crashes=1,
            properties=(*SAFETY, TerminationWhileMemoryIsUp()),
        ),
    ),
)


def _has_ask_in_flight(configuration: Configuration) -> bool:
    return any(type(envelope.message).__name__ == "Ask" for envelope in configuration.in_flight)


read_before_decision = Exercise(
    "read_before_decision",
    "Reading too early",
    "The product manager wants the order page to show something right away, so each server asks the coordinator when "
    "it starts. Which property does that violate, and after how many events? Try to find the run in your head, then "
    "press Check.\n\n"
    "Then fix the class. The servers must still ask.",
    "Curious",
    (
        Case(
            proposals=PROPOSALS,
            sometimes=(Sometimes("a server asks", _has_ask_in_flight), *BOTH_POSSIBLE),
        ),
    ),
)

single_coordinator = Exercise(
    "single_coordinator",
    "Which came first?",
    "Two nodes get different proposals at the same moment. Each node decides the first value it hears, and they don't "
    "all hear the same one first.\n\n"
    "Nothing crashes here, and no messages are lost. You need a single place that determines which value came "
    "*first*.\n\n"
    "`self.send(1, Ask(value))` sends a message to node 1, and `self.broadcast(Final(value))` sends one to every node, "
    "including the sender. When a message arrives, that node's `receive` method runs.",
    "FirstValue",
    (
        Case(),
        Case(proposals=((1, "tea"),), sometimes=can_decide("tea")),
        Case(n=4, proposals=((1, "tea"), (2, "soup"), (3, "cake")), sometimes=can_decide("tea", "soup", "cake")),
    ),
    hints={
        "Agreement": "The nodes saw the proposals in different orders. Who could settle which came first?",
        "Termination": "Whose answer is missing?",
        "unreachable": "Every proposal must have a chance to win.",
    },
)
