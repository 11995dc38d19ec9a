"""Run an exhaustive search to a limit, and start it over whenever one of its guesses turns out to be wrong.

A search is optimistic. It guesses that an ignored message will never matter, either to its receiver or to a property,
and that the order of a dict makes no difference. Each guess makes it smaller, and each is checked on the way.

It goes in rounds, each four times as large as the last, so that a wrong guess wastes little work. After each round it
verifies what it has discarded, and stops if it already has a counterexample for every property.
"""

from collections.abc import Callable, Generator
from contextlib import contextmanager
from math import inf

from consensus_lab.checker.conclusions import build_report
from consensus_lab.checker.constraint import Constraint
from consensus_lab.checker.deadline import Deadline, OutOfTime
from consensus_lab.checker.evidence import Analysis, StopReason
from consensus_lab.checker.limits import GRACE_FACTOR, collect_less_garbage
from consensus_lab.checker.predicates import ReadsMessages
from consensus_lab.checker.reduction import ReducedSpace, can_discard_messages
from consensus_lab.checker.results import Report
from consensus_lab.model.class_versions import require_one_version
from consensus_lab.model.errors import HandlerError, ProtocolError
from consensus_lab.model.ordering import OrderMatters
from consensus_lab.model.properties import Assertion, Property, check_property
from consensus_lab.model.run import Run
from consensus_lab.model.runner import Runner, TooManyChoices
from consensus_lab.model.shared_state import SharedState
from consensus_lab.model.transitions import StateSpace

Progress = Callable[[int, int], object]  # receives the numbers of found and of unexpanded configurations
Runners = dict[bool, Runner]  # by whether they sort dicts; searches of the same classes and network can share them

FIRST_ROUND, ROUND_FACTOR = 750, 4  # configurations
MAX_CHUNK = 1_000  # configurations that are expanded before the properties are checked
PROGRESS_INTERVAL = 10_000  # configurations
MIN_REACTIONS = 1_000  # outcomes that one event may have, however small max_states is


class _DiscardedByMistake(Exception):
    """Raised when some discarded messages have an effect later."""


class Exploration:
    """A resumable search of the runs that extend `start`, and what it has established. See `explore` for the options.

    Attributes
    ----------
    analysis : Analysis
        The current attempt, which holds the search itself.
    report : Report
        The results of the last call of `run`.
    """

    report: Report

    def __init__(
        self,
        start: Run,
        properties: tuple[Property, ...],
        constraint: Constraint,
        reduce: bool = True,
        stop_on_violation: bool = False,
        runners: Runners | None = None,
    ) -> None:
        _reject_history_properties(properties)
        self._start, self._properties, self._constraint = _halt_if_needed(start), properties, constraint
        self._reduce, self._stop_on_violation = reduce, stop_on_violation
        self._runners = {} if runners is None else runners
        if failure := check_property(constraint, self._start.last):
            raise ProtocolError(f"the search must start within its bound ({constraint}); {failure[1]}")
        self._code = SharedState([*start.system.classes, *properties, constraint.bound])
        require_one_version(self._code.classes)
        self._deadline = Deadline()
        # The guesses.
        self._sorts_dicts, self._discards = True, reduce and can_discard_messages(start.system)
        self.analysis = self._create_analysis(self._create_space())

    def run(self, max_states: float, seconds: float | None = None, progress: Progress | None = None) -> None:
        """Search until there are `max_states` configurations, time runs out or every result is known."""
        max_states = max(max_states, len(self.analysis.search))  # what has been found is kept
        # A search that is resumed after it stopped early continues to its limit.
        may_stop_early = self.analysis.stop_reason not in ("violation", "settled")
        end = Deadline(seconds).end
        with self.unedited_code() as edited, collect_less_garbage():
            if edited:
                raise ProtocolError(f"resuming requires the same code, but {edited[0]} has changed; call explore again")
            while True:
                try:
                    self._deadline.end = end
                    self.analysis.stop_reason = self._search(max_states, may_stop_early, progress)
                    self._deadline.end = end + (GRACE_FACTOR - 1) * (seconds or 0)
                    self.report = self._build_report()
                    return
                except _DiscardedByMistake:
                    space = self.analysis.space
                except ReadsMessages:
                    self._discards = False
                    space = self._create_space()
                except OrderMatters:
                    if not self._sorts_dicts:
                        raise
                    self._sorts_dicts = False
                    end = Deadline(seconds).end  # this is a different and larger search, so it gets the full time
                    space = self._create_space()
                finally:
                    self._deadline.end = inf  # for later queries
                self.analysis, may_stop_early = self._create_analysis(space), True

    @contextmanager
    def unedited_code(self) -> Generator[list[str]]:
        """Return a context in which the code is as it was when the search began. It gives the names of any edits."""
        with self._code.as_scanned() as edited, self._start.system.memoize():
            yield edited

    def _create_space(self) -> StateSpace:
        system = self._start.system
        if self._sorts_dicts not in self._runners:
            self._runners[self._sorts_dicts] = Runner(system, self._sorts_dicts, halts_on_bugs=True)
        runner = self._runners[self._sorts_dicts]
        return ReducedSpace(system, runner) if self._discards else StateSpace(system, runner)

    def _create_analysis(self, space: StateSpace) -> Analysis:
        return Analysis(space, self._start, self._properties, self._constraint, self._deadline)

    def _search(self, max_states: float, may_stop_early: bool, progress: Progress | None) -> StopReason:
        """Run rounds, and return why they stopped early, or None if the search finished or reached its size limit."""
        analysis, limit = self.analysis, FIRST_ROUND if self._reduce else inf
        analysis.space.runner.max_reactions = None if max_states == inf else int(max(max_states, MIN_REACTIONS))
        try:
            search = analysis.begin()
            while limit <= len(search):
                limit *= ROUND_FACTOR
            while True:
                has_violation = self._run_round(min(limit, max_states), may_stop_early, progress)
                self._verify()
                if has_violation:
                    return "violation"
                if search.is_finished or limit >= max_states:
                    return None
                if may_stop_early and analysis.is_settled():
                    return "settled"
                limit *= ROUND_FACTOR
        except TooManyChoices:  # like reaching max_states
            return None
        except OutOfTime:
            return "time"
        except KeyboardInterrupt:
            return "interrupted"

    def _run_round(self, limit: float, may_stop_early: bool, progress: Progress | None) -> bool:
        """Search until there are `limit` configurations. Return True if a violation ends the round sooner."""
        analysis, search = self.analysis, self.analysis.search
        chunk = int(min(MAX_CHUNK, 1 + limit / 100))
        level_end = 0  # where the configurations of the current depth end in the queue; a chunk stops there too
        has_room = True
        stops_for = None if self._stop_on_violation else Assertion.name  # any property, or only a failed handler
        while True:
            analysis.monitor.catch_up()
            if not analysis.has_discarded:  # there is nothing to verify
                analysis.covered = search.expanded
            if may_stop_early and analysis.has_violation(stops_for):
                return True
            if search.is_finished or not has_room:
                return False
            if search.expanded >= level_end:
                level_end = len(search)
            size, end = len(search), min(search.expanded + chunk, level_end)
            search.expand(limit, end - search.expanded, self._deadline)
            has_room = search.expanded == end
            if progress and len(search) // PROGRESS_INTERVAL > size // PROGRESS_INTERVAL:
                progress(len(search), len(search) - search.expanded)

    def _verify(self) -> None:
        """Check what has been discarded. Only then does the part that was expanded count as `covered`."""
        space = self.analysis.space
        if isinstance(space, ReducedSpace) and (mistakes := space.find_mistakes(self._deadline)):
            space.keep(mistakes)
            raise _DiscardedByMistake
        self.analysis.covered = self.analysis.search.expanded

    def _build_report(self) -> Report:
        """Build the report now, so that editing the code for the next search can't change it."""
        try:
            return build_report(self.analysis)
        except KeyboardInterrupt:
            self.analysis.stop_reason, self._deadline.end = "interrupted", -inf
            return build_report(self.analysis)


def _reject_history_properties(properties: tuple[Property, ...]) -> None:
    """Raise ProtocolError for a property of whole runs, since a search merges the runs that reach one configuration."""
    for prop in properties:
        if prop.needs_history:
            raise ProtocolError(
                f"an exhaustive search requires properties of configurations, got {prop.name}, which depends on a "
                "run's history; use fuzz(system, properties=...), or simulate(system).check(properties)"
            )


def _halt_if_needed(start: Run) -> Run:
    """Return the run, in a system that halts on errors if a `start` handler fails."""
    try:
        start.configurations  # noqa: B018
    except HandlerError:
        return Run(start.system.replace(halt_on_error=True), start.events, start.times)
    return start
