"""Search every schedule of a `Case`, and explain what the search found."""

from collections.abc import Sequence
from dataclasses import replace
from math import inf
from typing import Any, Protocol

from consensus_book.grading.handler_errors import explain_handler_error
from consensus_book.grading.loop_guard import InfiniteLoopError
from consensus_book.grading.outcome import NO_PROGRESS, Outcome
from consensus_lab import (
    Assertion,
    Property,
    ProtocolError,
    Report,
    Result,
    Run,
    Sometimes,
    StateGraph,
    System,
    explore,
    fuzz,
    simulate,
)
from consensus_lab.checker.deadline import Deadline
from consensus_lab.model.conditions import LeadsTo
from consensus_lab.model.text import capitalize, format_count

MAX_STATES, MAX_SCHEDULES = 200_000, 300  # for searches without a time limit
MAX_STATES_TIMED = 5_000_000  # caps memory for searches with a time limit
MAX_EVENTS = 500  # in a simulated run
SEARCH_TIME_FRACTION = 0.6  # the rest is for building counterexamples and fuzzing
MIN_FUZZ_FRACTION = 0.2
MAX_STALLED_EVENTS = 30  # in a run that makes no progress, which may retry forever


class SearchGoals(Protocol):
    """The part of a `Case` that a search needs: what to look for, and how to put it in words."""

    @property
    def properties(self) -> tuple[Property, ...]: ...
    @property
    def sometimes(self) -> tuple[Sometimes, ...]: ...
    @property
    def timeouts(self) -> int | None: ...
    @property
    def about(self) -> str: ...
    def describe(self, names: Sequence[str]) -> str: ...


class CaseSearch:
    """A resumable search of one case's system: breadth-first exploration, then fuzzing if that didn't finish.

    `options` are passed to `explore`.
    """

    def __init__(self, case: SearchGoals, system: System, **options: Any) -> None:
        self.case, self.system, self._options = case, system, options
        self._graph: StateGraph | None = None
        self.fuzz_violations: list[Result] = []
        self.fuzzed_schedules, self.seconds, self._seed = 0, 0.0, 0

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
        if not (fuzz_only and self._graph is not None):
            try:
                self._explore(seconds)
            except ProtocolError as error:
                if isinstance(error.__cause__, InfiniteLoopError) or not self._search_for_error(seconds):
                    raise
        if not (self.graph.complete or self.results.counterexamples):
            self._fuzz(None if seconds is None else max(deadline.remaining or 0, MIN_FUZZ_FRACTION * seconds))

    def _explore(self, seconds: float | None) -> None:
        time_limit = None if seconds is None else SEARCH_TIME_FRACTION * seconds
        max_states = MAX_STATES if seconds is None else MAX_STATES_TIMED
        if self._graph is None:
            properties = *self.case.properties, *self.case.sometimes
            self._graph = explore(
                self.system, properties=properties, seconds=time_limit, max_states=max_states, **self._options
            )
        elif not self.graph.complete:
            self.graph.resume(seconds=time_limit, max_states=max_states)
        self.seconds += seconds or 0

    def _search_for_error(self, seconds: float | None) -> bool:
        """Look for a run in which a handler breaks a rule of the model, and return whether there is one."""
        system = self.system.replace(halt_on_error=True)
        options = {"seconds": seconds, "max_states": MAX_STATES, "stop_on_violation": True}
        if after := self._options.get("after"):
            options["after"] = Run(system, after.events)
        self._graph = explore(system, properties=[Assertion()], **self._options | options)
        return bool(self.results.counterexamples)

    def _fuzz(self, seconds: float | None) -> None:
        """Fuzz with a new seed, for `seconds` or else for a fixed number of schedules."""
        properties = [prop for prop in self.case.properties if not (prop.sometimes or isinstance(prop, LeadsTo))]
        if not properties:
            return
        seconds, schedules = (inf, MAX_SCHEDULES) if seconds is None else (seconds, None)
        found = fuzz(self.system, seconds=seconds, schedules=schedules, seed=self._seed, properties=properties)
        self._seed += 1
        self.fuzzed_schedules += found.schedules
        self.fuzz_violations = [result for result in found.results if result.status == "violated"]

    def describe_coverage(self) -> str:
        """Describe how much an incomplete search has covered."""
        count = len(self.graph)
        size = f"{count / 1e6:.1f} million configurations" if count >= 1e6 else format_count(count, "configuration")
        text = f"Searched {size}" + (f" in {round(self.seconds, 1):g} s" if self.seconds else "")
        if self.graph.explored_depth is not None:
            text += f", covering all schedules of up to {format_count(self.graph.explored_depth, 'event')}"
        return text + (f", plus {self.fuzzed_schedules:,} random schedules." if self.fuzzed_schedules else ".")

    def check(self, seconds: float | None = None, fuzz_only: bool = False) -> Outcome:
        """Search for about `seconds`, and explain the result. Only a complete search can pass."""
        self.resume(seconds, fuzz_only)
        return explain_handler_error(self.explain())

    def explain(self) -> Outcome:
        """Explain the most serious problem found so far, if there is one."""
        case, report, size = self.case, self.results, format_count(len(self.graph), "configuration")
        outcome = Outcome("inconclusive", report.headline, "", report, case.properties)
        if runs := sort_counterexamples(report):
            name = next(iter(runs))
            outcome.why = f"{capitalize(report[name].reason)}.{self.describe_discovery(runs[name])}"
            outcome.lines = [("violated", case.describe([*report.counterexamples]))]
            return replace(outcome, kind="violated", headline=f"{name} is violated", runs=select_runs(report))
        if not self.graph.complete:
            outcome.why = f"No violation found so far, but the search hit its limit. {self.describe_coverage()}"
            outcome.why += " Does one of your fields, such as a counter or a set, grow without bound?"
            outcome.lines = [("inconclusive", f"{case.about} (search incomplete after {size})")]
            return replace(outcome, headline="Search incomplete: too many configurations", can_resume=True)
        if stall := self._find_stall():
            run, outcome.why = stall
            outcome.lines = [("violated", case.describe(["Progress"]))]
            return replace(outcome, kind="unreachable", headline=NO_PROGRESS, runs={"A run that stalls": run})
        outcome.why = " ".join(f"{result.name}: {result.summary}." for result in report if not result)
        outcome.lines = [(report.status, f"{case.about} (complete search of {size})")]
        return replace(outcome, kind="passed", headline="Passed", runs=select_runs(report)) if report else outcome

    def _find_stall(self) -> tuple[Run, str] | None:
        """If a complete search shows a lack of progress, return a run that shows it and the reason."""
        for goal in self.case.sometimes:
            if goal.name in self.graph.violations:
                run = simulate(self.system, seed=1, max_events=MAX_STALLED_EVENTS)
                return run, f"There is no schedule in which {goal.name}."
        for prop in self.case.properties:
            if not self.results[prop.name] and (run := self.graph.find_blocked_run(prop)) is not None:
                budget = f"at most {format_count(n, 'timeout')}" if (n := self.case.timeouts) else "no timeouts"
                why = f"This check requires {prop.name} with {budget}, but the run shown ends up waiting for a timer."
                return run, why
        return None

    def describe_discovery(self, run: Run) -> str:
        """Say, after a space, whether there may be a shorter counterexample than `run`, if that is known."""
        size = format_count(len(run), "event")
        if self.fuzz_violations:
            return (
                f" Fuzzing found this counterexample with {size}. A shorter one may exist, because the exhaustive "
                f"search only covered schedules of up to {self.graph.explored_depth} events."
            )
        is_liveness = any(self.results[prop.name].run is run for prop in self.graph.properties if prop.eventual)
        is_shortest = self._options.get("after") is None and not is_liveness
        return f" The shortest counterexample in this system has {size}." if is_shortest else ""


def sort_counterexamples(report: Report) -> dict[str, Run]:
    """Return a report's counterexamples by property name, shortest first."""
    return dict(sorted(report.counterexamples.items(), key=lambda item: len(item[1])))


def select_runs(report: Report) -> dict[str, Run]:
    """Return the runs to show for a report, by title: its counterexamples, or else a sample run."""
    runs = {f"{name} is violated": run for name, run in sort_counterexamples(report).items()}
    return runs or {"A sample run": simulate(report.system, seed=1, max_events=MAX_EVENTS)}
