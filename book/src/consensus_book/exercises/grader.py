"""Grade a protocol by model checking each case, falling back to fuzzing if the search doesn't finish."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from consensus_book.exercises.outcome import INCOMPLETE, SAMPLE_RUN, Outcome, describe_size, simulate_sample
from consensus_lab.checker.exploration.engine.bounds import Deadline
from consensus_lab.checker.exploration.explore import explore
from consensus_lab.checker.exploration.report import find_blocked_run
from consensus_lab.checker.exploration.state_graph import StateGraph
from consensus_lab.checker.fuzzing.fuzz import FuzzResult, fuzz
from consensus_lab.checker.results import Report
from consensus_lab.model.events import Deliver, Timeout
from consensus_lab.model.invariants import Sometimes, has_happened
from consensus_lab.model.liveness import LeadsTo
from consensus_lab.model.node import Node
from consensus_lab.model.properties import Property, describe_fair_cycle
from consensus_lab.model.run import Run
from consensus_lab.model.system import System
from consensus_lab.model.text import format_count, join_words
from consensus_lab.simulation.delays import constant
from consensus_lab.simulation.simulation import simulate
from consensus_lab.viz.scene.view_model import RunViewModel

if TYPE_CHECKING:
    from consensus_book.exercises.definition import Case


MAX_STATES = 200_000  # for searches without a time limit
MAX_STATES_TIMED = 5_000_000  # caps memory for searches with a time limit
MAX_EVENTS = 500  # when looking for a stall
SEARCH_TIME_FRACTION = 0.6  # the rest is for building counterexamples and fuzzing
NO_PROGRESS = "Safe, but it doesn't make enough progress"


class CaseSearch:
    """A resumable search of one system: breadth-first exploration, then fuzzing.

    Each property in `properties` must hold in every schedule, and each condition in `sometimes` must be reachable.
    `options` are passed to `explore`.
    """

    def __init__(
        self, system: System, properties: tuple[Property, ...], sometimes: tuple[Property, ...] = (), **options: Any
    ) -> None:
        self.system, self.properties, self.sometimes, self._options = system, properties, sometimes, options
        self._graph: StateGraph | None = None
        self.fuzz_failure: FuzzResult | None = None
        self.fuzzed_schedules, self.seconds, self._seed = 0, 0, 0

    @property
    def graph(self) -> StateGraph:
        """The state graph explored so far."""
        assert self._graph is not None, "call explore() first"
        return self._graph

    def explore(self, seconds: float | None = None) -> None:
        """Start or resume the breadth-first search, using a fraction of the time limit."""
        time_limit = None if seconds is None else SEARCH_TIME_FRACTION * seconds
        max_states = MAX_STATES if seconds is None else MAX_STATES_TIMED
        if self._graph is None:
            properties = *self.properties, *self.sometimes
            self._graph = explore(
                self.system, properties=properties, seconds=time_limit, max_states=max_states, **self._options
            )
        elif not self.graph.complete:
            self.graph.resume(seconds=time_limit, max_states=max_states)
        self.seconds += seconds or 0

    def fuzz(self, seconds: float) -> None:
        """Fuzz with a new seed if the search is incomplete and has found no violation."""
        properties = [prop for prop in self.properties if not (prop.sometimes or isinstance(prop, LeadsTo))]
        if self.graph.complete or self.graph.interrupted or self.counterexamples or not properties:
            return
        result = fuzz(self.system, seconds=seconds, seed=self._seed, properties=properties)
        if result.interrupted:
            raise KeyboardInterrupt  # abort the remaining cases too
        self._seed += 1
        self.fuzzed_schedules += result.schedules
        self.fuzz_failure = result if result else None

    @property
    def results(self) -> Report:
        """The results of the exploration, plus any violation that fuzzing found."""
        return self.graph.results.with_violations(self.fuzz_failure.results if self.fuzz_failure else ())

    @property
    def counterexamples(self) -> dict[str, Run]:
        """Counterexamples by property name, shortest first."""
        return dict(sorted(self.results.counterexamples.items(), key=lambda item: len(item[1])))

    def describe_coverage(self) -> str:
        """Describe how much an incomplete search has covered."""
        count = len(self.graph)
        size = f"{count / 1e6:.1f} million configurations" if count >= 1e6 else format_count(count, "configuration")
        text = f"Searched {size}" + (f" in {round(self.seconds, 1):g} s" if self.seconds else "")
        if self.graph.explored_depth is not None:
            text += f", covering all schedules of up to {format_count(self.graph.explored_depth, 'event')}"
        return text + (f", plus {self.fuzzed_schedules:,} random schedules." if self.fuzzed_schedules else ".")


class Grader:
    """A resumable grader that checks an exercise's cases in order and stops at the first failure."""

    explore_options: dict[str, Any] = {}

    def __init__(self, cases: Iterable[Case], protocol: type[Node], namespace: Mapping[str, Any]) -> None:
        self._protocol, self._namespace = protocol, namespace
        self._systems = [(case, case.system(protocol, namespace)) for case in cases]
        for _, system in self._systems:
            system.runner = system.runner.reuse(self._systems[0][1].runner)  # share the handler cache between cases
        self._passed_lines, self._state_count, self._search = [], 0, None

    def resume(self, seconds: float | None = None) -> Outcome:
        """Start or continue grading for about `seconds`. Without a time limit, the outcome is deterministic."""
        deadline = Deadline(seconds)
        for case, system in self._systems[len(self._passed_lines) :]:
            if self._search is None:
                self._search = CaseSearch(system, case.properties, case.sometimes, **self.explore_options)
            search = self._search
            search.explore(deadline.remaining)
            case, search = self._retry_without_crashes(case, search, deadline)
            if seconds is not None:
                search.fuzz(deadline.remaining or 0)
            checks = _check_violations, _check_completeness, _check_reachability, _check_timeouts, _check_conclusiveness
            failures = (check(search, case) for check in checks)
            failure = next((outcome for outcome in failures if outcome is not None), None)
            line = f"{case}: {describe_size(search.graph)}"
            if failure is not None:
                failure.lines = [*self._passed_lines, ("open" if failure.kind == "bound" else "broken", line)]
                return failure
            self._passed_lines.append(("holds", line))
            self._state_count, self._search = self._state_count + len(search.graph), None
        return self._build_success()

    def _retry_without_crashes(self, case: Case, search: CaseSearch, deadline: Deadline) -> tuple[Case, CaseSearch]:
        """Retry an inconclusive search without crashes to explore deeper. Use the retry only if it finds a bug."""
        crash_free = replace(case, crashes=0, restarts=0)
        if crash_free == case or search.graph.complete or search.counterexamples:
            return case, search
        retry = CaseSearch(crash_free.system(self._protocol, self._namespace), case.properties, stop_on_violation=True)
        retry.explore(deadline.remaining)
        return (crash_free, retry) if retry.counterexamples else (case, search)

    def _build_success(self) -> Outcome:
        case, system = self._systems[-1]
        names = join_words([prop.name for prop in case.properties])
        why = f"{names} {'holds' if len(case.properties) == 1 else 'hold'} in every schedule."
        if len({case.properties for case, _ in self._systems}) > 1:
            why = "The required properties hold in every schedule of every case."
        why += f" Checked {self._state_count:,} configurations."
        why = " ".join([why, *system.runner.order_warnings.values()])
        return Outcome(
            "passed", "Passed", why, self._passed_lines, {SAMPLE_RUN: simulate_sample(system)}, case.properties
        )


def _check_violations(search: CaseSearch, case: Case) -> Outcome | None:
    """Return a failure if a property is violated."""
    if not search.counterexamples:
        return None
    return Outcome.from_violations(search.counterexamples, case.properties, describe_discovery(search))


def describe_discovery(search: CaseSearch) -> str:
    """Describe how the first counterexample was found and whether it is the shortest."""
    run = next(iter(search.counterexamples.values()))
    size = f"{len(run)} event{'s' * (len(run) != 1)}"
    if not search.fuzz_failure:
        return f"The {'' if describe_fair_cycle(run) else 'shortest '}counterexample has {size}."
    return (
        f"Fuzzing found this counterexample with {size}. A shorter one may exist, because the exhaustive search "
        f"only covered schedules of up to {search.graph.explored_depth} events."
    )


def _check_completeness(search: CaseSearch, case: Case) -> Outcome | None:
    """Return an inconclusive outcome if the search hit its limit."""
    if search.graph.complete:
        return None
    why = f"No violation found so far, but the search hit its limit. {search.describe_coverage()}"
    why += " Does one of your fields, such as a counter or a set, grow without bound?"
    return Outcome("bound", INCOMPLETE, why, properties=case.properties, can_resume=True)


def _check_timeouts(search: CaseSearch, case: Case) -> Outcome | None:
    """Return a failure if the protocol needs more timeouts than the case allows."""
    for prop in case.properties:
        if not search.results[prop.name] and (run := find_blocked_run(search.graph, prop)) is not None:
            budget = f"at most {format_count(case.timeouts, 'timeout')}" if case.timeouts else "no timeouts"
            why = f"This case requires {prop.name} with {budget}, but the run shown ends up waiting for a timer."
            return Outcome("never", NO_PROGRESS, why, runs={"A run that stalls": run}, properties=case.properties)
    return None


def _check_conclusiveness(search: CaseSearch, case: Case) -> Outcome | None:
    """Return an inconclusive outcome unless every property holds."""
    if report := search.results:
        return None
    why = " ".join(f"{result.name}: {result.summary}." for result in report if not result)
    return Outcome("bound", report.headline, why, properties=case.properties)


def _check_reachability(search: CaseSearch, case: Case) -> Outcome | None:
    """Return a failure if a required state is unreachable."""
    for goal in case.sometimes:
        if goal.name in search.graph.violations:
            why = f"Nothing bad happens, but not enough happens either: there is no schedule in which {goal.name}."
            title, run, step = SAMPLE_RUN, simulate_sample(search.system), None
            if stall := _find_stall(search.system, goal):
                title, (run, step, explanation) = "A run without faults", stall
                why += f" In the run shown, only one node proposes and every message arrives. {explanation}"
            return Outcome("never", NO_PROGRESS, why, runs={title: run}, properties=case.properties, step=step)
    return None


def _find_stall(system: System, goal: Sometimes) -> tuple[Run, int, str] | None:
    """Find where a fault-free run with a single proposer stops making progress.

    Return the run, the step and an explanation, or None if the run reaches `goal` or a decision.
    """
    for i, value in system.proposals.items():
        run = simulate(system.with_proposals({i: value}), seed=1, delay=constant(1), max_events=MAX_EVENTS)
        if run.decisions or any(has_happened(goal, c) for c in run.configurations):
            return None
        if step := _find_ignored_delivery(run):
            envelope, names = run.events[step - 1].envelope, system.names
            label = RunViewModel(run).format_message(envelope.message)  # as labeled in the widget
            delivery = f"{names[envelope.receiver]} receives “{label}” from {names[envelope.sender]}"
            return run, step, f"At event {step}, {delivery} and ignores it. Should it?"
        if step := _find_idle_step(run):
            return run, step, f"After event {step}, no messages are in flight. Should a node have sent one?"
    return None


def _find_ignored_delivery(run: Run) -> int | None:
    """Return the first step that delivers a type of message that every receiver ignores."""
    first_steps = {}
    for step, event in enumerate(run.events, 1):
        if isinstance(event, Deliver):
            message_type = type(event.envelope.message)
            if not _is_no_op(run, step):
                first_steps[message_type] = None
            first_steps.setdefault(message_type, step)
    return min((step for step in first_steps.values() if step), default=None)


def _is_no_op(run: Run, step: int) -> bool:
    """Return whether a step changes no state, sends no message and touches no timer."""
    node, (reaction, after) = run.events[step - 1].node, run.trace[step]
    unchanged = after.local_states[node] == run.configurations[step - 1].local_states[node]
    return unchanged and (reaction is None or not (reaction.sent or reaction.timer_updates))


def _find_idle_step(run: Run) -> int | None:
    """Return the first step that leaves no message in flight and either precedes a timeout or ends the run."""
    for step, event in enumerate([*run.events, None]):
        in_flight = (
            record.sent <= step and (record.end is None or record.end > step) for record in run.message_records
        )
        if step and (event is None or isinstance(event, Timeout)) and not any(in_flight):
            return step
    return None
