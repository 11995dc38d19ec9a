"""The Raft listings in the replication chapter.

Most mistakes take three or four terms to do any harm, and that is too many to search in a page. So Check combines
scripted schedules, random variations of them, and complete searches of the first two terms. It does a fixed amount of
work whatever the time limit, so its answer is deterministic.
"""

import random
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from consensus_book.exercises.handler_errors import explain_handler_error
from consensus_book.exercises.outcome import Check, Outcome
from consensus_book.listings.definition import NO_PROGRESS, Listing, Suggestion
from consensus_book.listings.raft_schedules import (
    FAULTS,
    FIGURE_8,
    LATE_FIGURE_8,
    ORDINARY,
    SCRIPTS,
    Adversary,
    play_each,
    vary,
)
from consensus_lab.checker.exploration.explore import explore
from consensus_lab.checker.results import Report, Result
from consensus_lab.model.assertions import Assertion
from consensus_lab.model.node import Node
from consensus_lab.model.properties import Property
from consensus_lab.model.run import Run
from consensus_lab.model.system import System
from consensus_lab.model.text import capitalize, join_words
from consensus_lab.protocols.raft.properties import FIGURE_3, with_history
from consensus_lab.protocols.raft.raft import within
from consensus_lab.simulation.simulation import simulate

MAX_STATES = 50_000  # correct Raft needs 8,000
SCRIPTED = [script for scripts in SCRIPTS.values() for script in scripts]
BEFORE_RECOVERY = ["", "crash C", *SCRIPTED]
VARIED = vary([*SCRIPTED, *FIGURE_8], 50, random.Random(0))


@dataclass(frozen=True)
class RaftRequirement:
    """A requirement that `find_problem` returns None for a subclass of `Raft`.

    `subject` and `scope` say what it covers. If a property is violated, its name takes the place of `subject`.
    """

    subject: str
    scope: str
    find_problem: Callable[[type[Node]], Outcome | None]
    failure: str = ""
    properties: tuple[Property, ...] = FIGURE_3

    @property
    def about(self) -> str:
        """The properties and the schedules, in plain words."""
        return f"{self.subject} {self.scope}"

    def start(self, protocol: type[Node], namespace: Mapping[str, Any]) -> Check:
        """Prepare to check `protocol`."""

        def check(seconds: float | None, fuzz_only: bool) -> Outcome:
            if (outcome := self.find_problem(protocol)) is None:
                outcome = _conclude("passed", "", "", _run_ordinarily(protocol))
            status = "holds" if outcome else "inconclusive" if outcome.kind == "inconclusive" else "violated"
            subject = next(iter(outcome.results.counterexamples), self.subject)
            return replace(outcome, lines=[(status, f"{subject} {self.scope}")])

        return check


def _find_violation(scripts: Iterable[str], protocol: type[Node]) -> Outcome | None:
    for adversary in play_each(protocol, scripts):
        if adversary.violated:
            return _explain_violation(protocol, adversary)
    return None


def _search(candidates: tuple[set[int], ...], proposals: dict[int, str], protocol: type[Node]) -> Outcome | None:
    system = System(within(with_history(protocol), *candidates), 3, proposals, network="lossy", timeouts=None)
    graph = explore(system, properties=FIGURE_3, max_states=MAX_STATES, stop_on_violation=True)
    for run in graph.results.counterexamples.values():
        for adversary in play_each(protocol, [""]):
            adversary.apply(*run.events)
            if adversary.violated:
                return _explain_violation(protocol, adversary)
    if graph:
        return None
    why = f"No violation was found, but one search ended without an answer after {len(graph):,} configurations."
    return _conclude("inconclusive", "Search incomplete", why, _run_ordinarily(protocol))


def _find_stall(protocol: type[Node]) -> Outcome | None:
    for adversary in play_each(protocol, BEFORE_RECOVERY):
        start, problem = len(adversary.events), adversary.recover()
        if problem:
            return _explain_stall(_replay(protocol, adversary), problem, start)
    # Scripts ignore the clock, and give commands only to leaders.
    run = simulate(System(protocol, 3, {1: "x"}), seed=0, until=60, max_events=200)
    terms = [max(node.current_term for node in c) for c in run.configurations]
    if terms[len(run) // 2] < terms[-1]:
        return _explain_stall(run.rewind(terms.index(terms[len(run) // 2] + 1)), "elections keep starting")
    return None if run.decisions else _explain_stall(run, "B's command isn't committed")


def _run_ordinarily(protocol: type[Node]) -> Run:
    return _replay(protocol, next(play_each(protocol, [ORDINARY])))


def _replay(protocol: type[Node], adversary: Adversary) -> Run:
    """Return a schedule as a run of the reader's own class, which has no history variables."""
    system = System(protocol, adversary.system.n, halt_on_error=isinstance(adversary.violated, Assertion), **FAULTS)
    return Run(system, adversary.events, properties=FIGURE_3)


def _explain_violation(protocol: type[Node], adversary: Adversary) -> Outcome:
    run = _replay(protocol, adversary.shrink())
    name, violation = next(iter(run.violations.items()))
    outcome = _conclude("violated", f"{name} is violated", f"{capitalize(violation.reason)}.", run)
    results = outcome.results.with_violations([Result(name, "violated", run.system, violation.reason, run)])
    return explain_handler_error(replace(outcome, results=results, runs={outcome.headline: run}, step=violation.step))


def _explain_stall(run: Run, problem: str, start: int = 0) -> Outcome:
    why = f"No message is lost and no server crashes{f' after step {start}' if start else ''}, and yet {problem}."
    return replace(_conclude("unreachable", NO_PROGRESS, why, run), step=start)


def _conclude(kind: Any, headline: str, why: str, run: Run) -> Outcome:
    results = tuple(Result(prop.name, "inconclusive", run.system, "no violation found") for prop in FIGURE_3)
    report = Report(results, run.system, "some schedules checked")
    return Outcome(kind, headline, why, report, FIGURE_3, {"A run of this code": run}, step=0)


def _list_requirements(failure: str = "") -> tuple[RaftRequirement, ...]:
    return (
        RaftRequirement(
            "Raft's five safety properties",
            f"in {len(SCRIPTED)} scripted schedules: {join_words(SCRIPTS)}",
            partial(_find_violation, [*SCRIPTED, *(f"{script};recover" for script in BEFORE_RECOVERY)]),
        ),
        RaftRequirement(
            "All five",
            f"in Figure 8, on 3 and 5 servers, and in {len(VARIED)} random schedules (a sample, not a proof)",
            partial(_find_violation, [*FIGURE_8, *LATE_FIGURE_8, *VARIED]),
            failure,
        ),
        RaftRequirement(
            "All five", "in a complete search of one election among 3 servers", partial(_search, ({0, 1, 2},), {})
        ),
        RaftRequirement(
            "All five",
            "in a complete search of one command and two terms, with A and then B as the candidate",
            partial(_search, ({0}, {1}), {0: "x"}),
        ),
        RaftRequirement("Progress", "after each scripted schedule, and with one server down", _find_stall),
    )


IMPORTS = (
    "from consensus_lab.protocols import Raft\n"
    "from consensus_lab.protocols.raft import AppendEntries, AppendEntriesReply, RequestVoteReply\n"
)
SCOPE = "3 or 5 servers, selected schedules"
ENOUGH_COPIES = "len(self.replicas(index)) >= self.majority"

VOTER = Listing(
    name="Voter",
    chapter="replication",
    checksum="05f0adf7",
    title="Raft's voting rule",
    scope=SCOPE,
    context=IMPORTS,
    requirements=_list_requirements(),
    suggestions=(
        Suggestion("What if a server can vote twice in a term?", "self.voted_for in (None, candidate)", "True"),
        Suggestion("What if the longer log wins?", "theirs >= mine", "last_log_index >= self.last_index()"),
        # Safe: the vote counts in the voter's term, and since asking, the candidate has only followed later leaders.
        Suggestion("What if it grants a request from an old term?", "term == self.current", "term <= self.current"),
    ),
    fields=("current_term", "voted_for", "log"),
)

FOLLOWER = Listing(
    name="Follower",
    chapter="replication",
    checksum="6553157a",
    title="Raft's append rule",
    scope=f"{SCOPE}, 2 entries per message",
    # Some mistakes show only if a message can't hold the rest of the log, which would otherwise take 100 entries.
    context=f"{IMPORTS}\n\nclass Voter(Raft):\n    batch = 2\n",
    requirements=_list_requirements(),
    suggestions=(
        Suggestion(
            "What if a follower deletes entries without a conflict?",
            "self.store(index, request.entries)",
            "self.log[index:] = request.entries",
        ),
        Suggestion(
            "What if it ignores the previous entry's term?",
            "self.has_entry(index, request.prev_log_term)",
            "index <= self.last_index()",
        ),
        # Safe: the entry conflicts with the log of the current leader, which has every committed entry.
        Suggestion(
            "What if it deletes entries when it rejects a request?",
            "        else:\n",
            "        else:\n            self.truncate(index)\n",
        ),
    ),
    fields=("current_term", "log", "commit_index"),
)

COUNTS_COPIES = Listing(
    name="CountsCopies",
    chapter="replication",
    checksum="b7eefd57",
    title="Raft's commit rule",
    scope=SCOPE,
    context=IMPORTS,
    requirements=_list_requirements("Figure 8"),
    suggestions=(
        Suggestion(
            "What if a leader only counts entries from its own term?",
            f"return {ENOUGH_COPIES}",
            f"is_own = self.term_at(index) == self.current_term\n        return is_own and {ENOUGH_COPIES}",
        ),
        Suggestion("What if it sends all its entries at once?", "1  # Send one entry per message.", "100"),
        # Safe: if every server has the entry, so does every later leader (section 5.4.2 of the paper).
        Suggestion(
            "What if it commits an old entry that every server has?",
            f"return {ENOUGH_COPIES}",
            "is_old = self.term_at(index) < self.current_term\n"
            "        needed = len(self.nodes) if is_old else self.majority\n"
            "        return len(self.replicas(index)) >= needed",
        ),
    ),
    fields=("current_term", "log", "commit_index"),
)

LISTINGS = VOTER, FOLLOWER, COUNTS_COPIES
