"""Search every schedule of a `Case`, and explain what the search found.

A search in the editor has a time limit. It first explores breadth-first, which finds the shortest counterexample and,
if it finishes, proves that there is none. If it doesn't finish, the rest of the time goes to fuzzing, which reaches
deeper. The state graph is kept, so "Search further" continues where the search stopped.

A *stall* is a lack of progress that a complete search shows: a `sometimes` condition that no schedule meets, or a run
that can only go on with more timeouts than the case allows.

A `Report` or a `Result` is true only if its status is "holds", so ``not report`` means violated or inconclusive.
"""

import re
from collections.abc import Sequence
from math import inf
from typing import Any, Protocol

from consensus_book.grading.handler_errors import explain_handler_error
from consensus_book.grading.loop_guard import InfiniteLoopError
from consensus_book.grading.outcome import NO_PROGRESS, Outcome
from consensus_lab import (
    Assertion,
    Configuration,
    Property,
    ProtocolError,
    Report,
    Result,
    Run,
    Sometimes,
    StateGraph,
    System,
    Timeout,
    explore,
    simulate,
)
from consensus_lab.checker.exhaustive.conclusions import GROWING_CHANNELS
from consensus_lab.checker.exhaustive.constraint import Constraint
from consensus_lab.checker.exhaustive.growth import has_growing_channels
from consensus_lab.checker.exhaustive.model_checker import ModelChecker
from consensus_lab.checker.fuzzing.fuzz import search_randomly
from consensus_lab.checker.results import Status
from consensus_lab.checker.search.deadline import Deadline
from consensus_lab.model.properties.temporal import Always, EveryStep, LeadsTo
from consensus_lab.model.values.text import capitalize, format_count, quote_property

MAX_STATES = 200_000  # for searches without a time limit
PROBE_STATES = 1_500  # to see whether a search needs a bound on the channels
MAX_SCHEDULES = 300  # for fuzzing without a time limit
MAX_STATES_TIMED = 5_000_000  # caps memory for searches with a time limit
MAX_STATES_AFTER_VIOLATION = 2_000  # The verdict is known, so the search can only shorten the counterexample.
MAX_EVENTS = 500  # in a simulated run
SEARCH_TIME_FRACTION = 0.6  # the rest is for building counterexamples and fuzzing
MIN_FUZZ_FRACTION = 0.2  # of the time limit, even if the exploration has used all of it
MAX_STALLED_EVENTS = 30  # in a run that makes no progress, which may retry forever
# The book's own properties are written like the built-in ones, without quotation marks.
BOOK_PROPERTIES = ("ExactlyOnce", "Fencing", "Finality", "Progress", "Receipts", "VoteValidity", "Withdrawal")


class SearchGoals(Protocol):
    """The part of a `Case` that a search needs: what to look for, and how to put it in words."""

    @property
    def properties(self) -> tuple[Property, ...]: ...
    @property
    def sometimes(self) -> tuple[Sometimes, ...]: ...
    def describe(self, names: Sequence[str] = (), system: System | None = None) -> str: ...


class CaseSearch:
    """A resumable search of one case's system: breadth-first exploration, then fuzzing if that didn't finish.

    `options` are passed to `explore`. One of them is ``after``, a run that every explored schedule starts with.

    `check` searches and returns an `Outcome`. A caller that explains the result itself uses `resume` and `results`.
    """

    def __init__(self, case: SearchGoals, system: System, **options: Any) -> None:
        self.case = case
        self.system = system
        self.fuzz_violations: list[Result] = []
        self.fuzzed_schedules = 0
        self.seconds = 0.0  # the sum of the time limits so far
        self._options = options
        self._graph: StateGraph | None = None
        self._max_states = MAX_STATES  # of the latest exploration
        self._fuzz_seed = 0

    @property
    def graph(self) -> StateGraph:
        """The state graph explored so far."""
        assert self._graph is not None, "call resume() first"
        return self._graph

    @property
    def results(self) -> Report:
        """The results of the exploration, plus any violation that fuzzing found."""
        return self.graph.results.with_violations(self.fuzz_violations)

    def resume(self, seconds: float | None, fuzz_only: bool = False) -> None:
        """Start or continue the search for about `seconds`. With `fuzz_only`, don't extend an existing graph."""
        deadline = Deadline(seconds)
        if self._graph is None or not fuzz_only:
            try:
                self._explore(seconds)
            except ProtocolError as error:
                # The error ended the search without a run to show, so search again for a run that reaches it. If there
                # is none, report the error by itself. An infinite loop is always reported by itself.
                if isinstance(error.__cause__, InfiniteLoopError):
                    raise
                self._search_for_error(seconds)
                if not self.results.counterexamples:
                    raise
        if self.graph.complete or self.results.counterexamples:
            return
        if seconds is None:
            self._fuzz(seconds=inf, schedules=MAX_SCHEDULES)
        else:
            self._fuzz(seconds=max(deadline.remaining or 0, MIN_FUZZ_FRACTION * seconds), schedules=None)

    def is_hopeless(self) -> bool:
        """Return whether messages pile up forever, and a few random schedules find no violation."""
        try:
            if not _fills_channels(self._options.get("after") or Run(self.system)):
                return False
            self._fuzz(seconds=inf, schedules=MAX_SCHEDULES)
        except ProtocolError:  # `resume` finds it again, and reports it.
            return False
        return not self.fuzz_violations

    def _explore(self, seconds: float | None) -> None:
        time_limit = None if seconds is None else SEARCH_TIME_FRACTION * seconds
        max_states = MAX_STATES if seconds is None else MAX_STATES_TIMED
        if self.fuzz_violations:
            max_states = MAX_STATES_AFTER_VIOLATION
        self._max_states = max_states
        if self._graph is None:
            properties = *self.case.properties, *self.case.sometimes
            self._graph = explore(
                self.system, properties=properties, seconds=time_limit, max_states=max_states, **self._options
            )
        elif not self.graph.complete:
            self.graph.resume(seconds=time_limit, max_states=max_states)
        self.seconds += seconds or 0

    def _search_for_error(self, seconds: float | None) -> None:
        """Start over, and look for a run in which a handler breaks a rule of the model, so that it can be replayed."""
        system = self.system.replace(halt_on_error=True)
        options = self._options | {"seconds": seconds, "max_states": MAX_STATES, "stop_on_violation": True}
        opening = self._options.get("after")
        if opening:
            options["after"] = Run(system, opening.events)
        self._graph = explore(system, properties=[Assertion()], **options)

    def _fuzz(self, seconds: float, schedules: int | None) -> None:
        """Try random schedules, with a new seed each time."""
        # Only the state graph is used for `sometimes` and `leads_to` properties.
        properties = [prop for prop in self.case.properties if not (prop.sometimes or isinstance(prop, LeadsTo))]
        if self._options.get("after"):  # A random schedule skips the opening, on which progress may depend.
            properties = [prop for prop in properties if not prop.eventual]
        if not properties:
            return
        found = search_randomly(self.system, properties, seconds=seconds, schedules=schedules, seed=self._fuzz_seed)
        self._fuzz_seed += 1
        self.fuzzed_schedules += found.schedules
        self.fuzz_violations = [result for result in found.results if result.status == "violated"]

    def describe_coverage(self) -> str:
        """Describe how much an incomplete search has covered."""
        count = len(self.graph)
        size = f"{count / 1e6:.1f} million configurations" if count >= 1e6 else format_count(count, "configuration")
        text = f"Searched {size}"
        if self.seconds:
            text += f" in {round(self.seconds, 1):g} s"
        if self.graph.explored_depth is not None:
            text += f", covering all schedules of up to {format_count(self.graph.explored_depth, 'event')}"
        if self.fuzzed_schedules:
            text += f", plus {self.fuzzed_schedules:,} random schedules"
        return f"{text}."

    def check(self, seconds: float | None = None, fuzz_only: bool = False) -> Outcome:
        """Search for about `seconds`, and explain the result. Only a complete search can pass."""
        self.resume(seconds, fuzz_only)
        return explain_handler_error(self.explain())

    def explain(self) -> Outcome:
        """Explain the most serious problem found so far, if there is one."""
        report = self.results
        if report.counterexamples:
            return self._explain_violation(report)
        if not self.graph.complete:
            return self._explain_incomplete(report)
        stall = self._explain_stall(report)
        if stall is not None:
            return stall
        why = " ".join(f"{result.name}: {result.summary}." for result in report if not result)
        size = format_count(len(self.graph), "configuration")
        lines: list[tuple[Status, str]] = [(report.status, f"{self._describe()} (complete search of {size})")]
        if not report:
            return Outcome("inconclusive", report.headline, why, report, self.case.properties, lines=lines)
        return Outcome("passed", "Passed", why, report, self.case.properties, select_runs(report), lines)

    def _describe(self, names: Sequence[str] = ()) -> str:
        return self.case.describe(names, self.system)

    def _explain_violation(self, report: Report) -> Outcome:
        name, shortest = next(iter(sort_counterexamples(report).items()))
        return Outcome(
            kind="violated",
            headline=_describe_violation(name),
            why=to_sentence(report[name].reason, name, self.case.properties) + self.describe_discovery(shortest),
            results=report,
            properties=self.case.properties,
            runs=select_runs(report),
            lines=[("violated", self._describe(list(report.counterexamples)))],
        )

    def _explain_incomplete(self, report: Report) -> Outcome:
        size = format_count(len(self.graph), "configuration")
        is_growing = any(result.reason == GROWING_CHANNELS for result in report)
        advice = ""
        if self.graph.interrupted:
            cause, ending = "interrupted", "was interrupted"
        elif self.seconds and len(self.graph) < self._max_states:
            cause, ending = "out of time", "reached its time limit"
        else:
            cause, ending = "too many configurations", f"reached its limit of {self._max_states:,} configurations"
            advice = " Does one of your fields, such as a counter or a set, grow without bound?"
        if "bound" in self._options or is_growing:  # `Case.start` sets a bound on copies.
            advice = " Every message that you resend multiplies the schedules. Can you resend fewer of them?"
        return Outcome(
            kind="inconclusive",
            headline=f"Search incomplete: {cause}",
            why=f"No violation found so far, but the search {ending}. {self.describe_coverage()}{advice}",
            results=report,
            properties=self.case.properties,
            lines=[("inconclusive", f"{self._describe()} (search incomplete after {size})")],
            can_resume=True,
        )

    def _explain_stall(self, report: Report) -> Outcome | None:
        stall = self._find_stall(report)
        if stall is None:
            return None
        run, why = stall
        return Outcome(
            kind="unreachable",
            headline=NO_PROGRESS,
            why=why,
            results=report,
            properties=self.case.properties,
            runs={"A run that stalls": run},
            lines=[("violated", self._describe(["Progress"]))],
        )

    def _find_stall(self, report: Report) -> tuple[Run, str] | None:
        """If a complete search shows a lack of progress, return a run that shows it and the reason."""
        budget = describe_timeouts(self.system.budgets.timeouts)
        for goal in self.case.sometimes:
            if goal.name in self.graph.violations:
                why = f"There is no schedule in which {goal.name}."
                if any(map(_has_blocked_timer, self.graph)):
                    why = (
                        f"This check allows {budget}, and within that limit there is no schedule in which {goal.name}."
                    )
                # No schedule meets a violated goal, so any run serves as an example.
                return _simulate_within_budget(self.system), why
        for prop in self.case.properties:
            if report[prop.name]:  # It holds.
                continue
            run = self.graph.find_blocked_run(prop)
            if run is not None:
                why = f"This check requires {prop.name} with {budget}, but the run shown ends up waiting for a timer."
                return run, why
        return None

    def describe_discovery(self, run: Run) -> str:
        """Say, after a space, whether there may be a shorter counterexample than `run`, if that is known."""
        size = format_count(len(run), "event")
        if any(result.run is run for result in self.fuzz_violations):
            return f" Fuzzing found this counterexample with {size}. A shorter one may exist."
        # Breadth-first search guarantees the shortest run only for a safety property, and only if it started from the
        # initial configuration.
        is_liveness = any(self.results[prop.name].run is run for prop in self.graph.properties if prop.eventual)
        is_shortest = self._options.get("after") is None and not is_liveness
        return f" The shortest counterexample in this system has {size}." if is_shortest else ""


def _describe_violation(name: str) -> str:
    return f"{name if name in BOOK_PROPERTIES else quote_property(name)} is violated"


def to_sentence(reason: str, name: str, properties: Sequence[Property]) -> str:
    """Return the reason why the named property is violated as a sentence. Code at its start keeps its case."""
    quotes_condition = any(type(prop) in (Always, EveryStep) for prop in properties if prop.name == name)
    starts_with_word = re.match(r"[a-z'-]+[ ,:]", reason)
    return f"{capitalize(reason) if starts_with_word and not quotes_condition else reason}."


def describe_timeouts(limit: int | None) -> str:
    """Put a limit on timeouts in words, such as "at most 3 timeouts"."""
    if limit is None:
        return "unlimited timeouts"
    return f"at most {format_count(limit, 'timeout')}" if limit else "no timeouts"


def _has_blocked_timer(configuration: Configuration) -> bool:
    return configuration.remaining_budgets.timeouts == 0 and any(map(configuration.timers, configuration.system.nodes))


def _simulate_within_budget(system: System) -> Run:
    """Return a short run. A simulation ignores the limit on timeouts, so stop before it is exceeded."""
    run = simulate(system, seed=1, max_events=MAX_STALLED_EVENTS)
    for step, event in enumerate(run.events):
        if isinstance(event, Timeout) and _has_blocked_timer(run.configurations[step]):
            return run.rewind(step)
    return run


def sort_counterexamples(report: Report) -> dict[str, Run]:
    """Return a report's counterexamples by property name, shortest first."""
    runs = report.counterexamples
    return {name: runs[name] for name in sorted(runs, key=lambda name: len(runs[name]))}


def select_runs(report: Report) -> dict[str, Run]:
    """Return the runs to show for a report, by title: its counterexamples, or else a sample run."""
    runs = {_describe_violation(name): run for name, run in sort_counterexamples(report).items()}
    return runs or {"A sample run": simulate(report.system, seed=1, max_events=MAX_EVENTS)}


def _fills_channels(start: Run) -> bool:
    """Return whether a brief search from the end of a run finds that the messages in flight can grow forever."""
    checker = ModelChecker(start, (), Constraint(start.system, None, None))
    checker.run(PROBE_STATES)
    search = checker.search
    return not search.is_finished and has_growing_channels(search)
