"""The listings in the Paxos chapter."""

from consensus_book.exercises.definition import SAFETY, Case
from consensus_book.listings.definition import TERMINATION, Exploration, Listing, Suggestion, can_all_decide
from consensus_book.runs import deliver_all
from consensus_lab.checker.exploration.explore import explore
from consensus_lab.model.events import Crash, Propose
from consensus_lab.model.properties import CONSENSUS
from consensus_lab.model.run import Run
from consensus_lab.model.system import System

A, B, C = range(3)
IMPORTS = (
    "from consensus_lab import Message, Node\n"
    "from consensus_lab.protocols.paxos import Accept, Accepted, Decided, Prepare, Promise\n"
)
FIELDS = "promised", "accepted", "proposal"
MAX_SHORTCUT_STATES = 1_000  # the printed code needs 219
THROUGH_C = frozenset({(A, C), (C, A), (B, C), (C, B)})


def _search_through_c(system: System) -> list[Run]:
    """Return the counterexamples in which A and B talk only to C. Most mistakes show up in these few schedules."""
    graph = explore(system.replace(links=THROUGH_C), properties=SAFETY, max_states=MAX_SHORTCUT_STATES)
    return sorted(graph.violations.values(), key=len)


def _interrupt_and_crash(system: System) -> Run:
    """Let B's ballot overtake A's, and then crash B."""
    return deliver_all(Run(system).then(Propose(A, "red"), Propose(B, "blue")), (B, C)).then(Crash(B))


def _crash_in_phase_2(system: System) -> Run:
    """Let A finish phase 1 and send Accept, and then crash it."""
    return deliver_all(Run(system).then(Propose(A, "red")), (A, B), (B, A)).then(Crash(A))


PAXOS = Listing(
    name="Paxos",
    chapter="paxos",
    title="Paxos",
    scope="3 nodes, lossy network, 1 retry or 1 restart",
    context=IMPORTS,
    requirements=(
        Exploration(
            "Agreement and Validity with two proposers, a lossy network and one retry",
            Case(network="lossy", timeouts=1, properties=SAFETY, sometimes=can_all_decide("blue", "red")),
            shortcut=_search_through_c,
        ),
        Exploration(
            "Agreement and Validity if a node crashes and restarts",
            Case(network="lossy", crashes=1, restarts=1, properties=SAFETY, sometimes=()),
        ),
        Exploration("Termination when nothing fails and no timer fires", Case(properties=TERMINATION, sometimes=())),
        Exploration(
            "Termination with one retry, after B interrupts A's ballot and crashes",
            Case(crashes=1, timeouts=1, properties=TERMINATION, sometimes=()),
            opening=_interrupt_and_crash,
        ),
    ),
    suggestions=(
        Suggestion("What if a proposer adopts the oldest vote?", "max(reported)", "min(reported)"),
        Suggestion("What if an acceptor forgets its promise?", '("promised", "accepted")', '("accepted",)'),
        Suggestion("What if it promises the same ballot twice?", "ballot > self.promised", "ballot >= self.promised"),
    ),
    fields=FIELDS,
    roles=("proposer", "proposer", "acceptor"),
)

TAKES_OVER = Listing(
    name="TakesOver",
    chapter="paxos",
    title="Taking over from a crashed proposer",
    scope="3 nodes, a crashed proposer, 1 retry",
    context=IMPORTS + "from consensus_book.paxos import Paxos",
    requirements=(
        Exploration(
            "Agreement, Validity and Termination if the only proposer crashes after sending Accept",
            Case(proposals=((A, "red"),), crashes=1, timeouts=1, properties=CONSENSUS, sometimes=can_all_decide("red")),
            opening=_crash_in_phase_2,
        ),
        Exploration(
            "Agreement and Validity with one retry, if A and B both propose and can only reach C",
            Case(links=THROUGH_C, timeouts=1, properties=SAFETY, sometimes=can_all_decide("blue", "red")),
        ),
    ),
    suggestions=(
        Suggestion("What if a node drops its own client's value?", " and self.client_value is None", ""),
        Suggestion(
            "What if they just decide what they're asked?",
            'self.set_timer("retry", after=6)',
            "self.decide(message.value)",
        ),
        Suggestion("What if they propose a value of their own?", "= message.value", '= "amber"'),
    ),
    fields=FIELDS,
    roles=("proposer",),
)

LISTINGS = PAXOS, TAKES_OVER
