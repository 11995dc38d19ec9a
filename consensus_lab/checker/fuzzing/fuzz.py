"""Randomized schedule search for systems too large to explore exhaustively.

Prefer `explore` whenever it can finish. `fuzz` samples schedules that tend to expose bugs and shrinks the first one
that violates a property. Its counterexamples are ordinary runs, but finding none proves nothing.

Schedules are numbered, and each is determined by the seed and its number. They are checked in *batches*, which an
executor can run in parallel. `schedulers` draws a schedule, `batches` checks a batch, `workers` sends one to another
process, and `shrinking` makes a counterexample shorter.
"""

from collections.abc import Iterable
from contextlib import closing
from dataclasses import dataclass, field
from functools import partial
from typing import TYPE_CHECKING, NamedTuple

from consensus_lab.checker.fuzzing.batches import Batch, Coverage, check_batch, run_serially, split_into_batches
from consensus_lab.checker.fuzzing.shrinking import shrink
from consensus_lab.checker.results import Report, ReportDisplayMixin, Result, build_interrupt, describe_missing_crash
from consensus_lab.checker.search.deadline import Deadline
from consensus_lab.checker.search.limits import GRACE_FACTOR, collect_less_garbage
from consensus_lab.model.errors import HandlerError, ProtocolError, as_tuple, hide_library_frames, require, require_seed
from consensus_lab.model.events import Event
from consensus_lab.model.node import Node, handles_proposals
from consensus_lab.model.properties.definitions import CONSENSUS, Property, add_assertion, require_properties
from consensus_lab.model.run import Run
from consensus_lab.model.system import System
from consensus_lab.model.values.text import format_count, join_words

if TYPE_CHECKING:
    from concurrent.futures import Executor

SHORTENING_ATTEMPTS = 300  # extra schedules drawn in search of a shorter counterexample
SHORTENING_TIME_SHARE = 0.5  # of the time for shrinking; the rest is for delta debugging
MIN_SHRINK_SECONDS = 1  # even a very short search gets time to shrink what it finds


@dataclass(frozen=True)
class FuzzResult(ReportDisplayMixin):
    """The result of `fuzz`.

    It has no truth value, because finding no violation doesn't show that the properties hold. A test can be
    ``assert fuzz(system).run is None``.

    Attributes
    ----------
    run : Run or None
        The shrunk counterexample, or None if there is none.
    property : str or None
        The name of the property for which the run was found. `results` lists any others that it violates.
    schedules, events : int
        The number of schedules checked, including the counterexample, and their total number of events.
    seed : int
        The random seed.
    original_length : int or None
        The number of events in the counterexample before shrinking.
    shrinking_timed_out : bool
        Whether the time limit stopped the counterexample from being shrunk further.
    interrupted : bool
        Whether Ctrl-C stopped the search.
    system : System
        The system that was tested.
    properties : tuple of Property
        The properties that were checked.
    limits : tuple of str
        Which of the arguments ``"seconds"`` and ``"schedules"`` ended a search that found nothing.
    results : Report
        One result per property. Sampling proves nothing, so each is either violated or inconclusive.
    """

    run: Run | None
    property: str | None
    schedules: int
    events: int
    seed: int
    original_length: int | None = None
    interrupted: bool = False
    system: System = field(kw_only=True, compare=False, repr=False)
    properties: tuple[Property, ...] = field(kw_only=True, compare=False, repr=False)
    shrinking_timed_out: bool = field(default=False, kw_only=True, compare=False, repr=False)
    limits: tuple[str, ...] = field(default=(), kw_only=True, compare=False, repr=False)
    missing_argument: str = field(default="", kw_only=True, compare=False, repr=False)  # `fuzz` raises it instead
    results: Report = field(init=False, compare=False, repr=False)

    def __post_init__(self) -> None:
        object.__setattr__(self, "results", self._build_report())  # now, in case the code is edited later

    def __bool__(self) -> bool:
        found = f"{self.property} is violated" if self.run else "no violation was found, which proves nothing"
        raise ProtocolError(
            f"the result of fuzz() is neither true nor false ({found}); to require that it finds no violation, write "
            "assert fuzz(...).run is None"
        )

    def __str__(self) -> str:
        return self.results.transcript()

    def _build_report(self) -> Report:
        results = {
            prop.name: Result(prop.name, "inconclusive", self.system, self._explain_inconclusive(prop))
            for prop in self.properties
        }
        coverage = f"{format_count(self.schedules, 'random schedule')} ({self.events:,} events, seed {self.seed})"
        for prop in self.properties:
            violation = prop.violation(self.run) if self.run else None  # the run may violate several
            if self.run and violation:
                run = self.run if prop.name == self.property else self.run.rewind(violation.step)
                results[prop.name] = Result.from_counterexample(prop, run)
        if self.interrupted:
            coverage = f"interrupted after {coverage}"
        notes = self._describe_unused_handlers()
        if self.shrinking_timed_out:
            notes += ("Shrinking ran out of time; raise seconds for a shorter counterexample",)
        return Report(tuple(results.values()), self.system, coverage, notes)

    def _describe_unused_handlers(self) -> tuple[str, ...]:
        budgets = self.system.budgets
        notes = []
        if not self.system.proposals and any(map(handles_proposals, self.system.classes)):
            notes.append("The propose handler never ran (no proposals)")
        for handler, budget in ("timeout", budgets.timeouts), ("restart", budgets.restarts):
            is_defined = any(getattr(cls, handler) is not getattr(Node, handler) for cls in self.system.classes)
            if is_defined and budget == 0:
                notes.append(f"The {handler} handler never ran ({handler}s=0)")
        return tuple(notes)

    def _explain_inconclusive(self, prop: Property) -> str:
        if self.missing_argument:
            return self.missing_argument
        if not self.limits:
            return "no violation found"
        proof = "" if prop.needs_history else ", or use explore for a proof"
        return f"no violation found; raise {' and '.join(self.limits)}{proof}"


@hide_library_frames
def fuzz(
    system: System,
    *,
    seconds: float = 10,
    seed: int = 0,
    properties: Property | Iterable[Property] = CONSENSUS,
    schedules: int | None = None,
    executor: "Executor | None" = None,
) -> FuzzResult:
    """Search random schedules for a property violation.

    Parameters
    ----------
    system : System
        The system to test. Only the faults that its budgets allow are injected.
    seconds : float
        The wall-clock time limit. An executor finishes the batches it has started, and shrinking may take 25% longer.
    seed : int
        The random seed. The same seed finds the same run with any number of workers.
    properties : iterable of Property
        The properties to check. `sometimes` properties are rejected because a single run cannot violate them.
    schedules : int, optional
        The maximum number of schedules to check.
    executor : concurrent.futures.Executor, optional
        Checks schedules in up to 16 other processes, for example a process pool or Dask's ``Client.get_executor()``.
        Code from a notebook or script is copied to the workers, but they must have the same version of every module
        that it imports. Threads give no speedup. By default the search runs in the calling thread.

    Returns
    -------
    FuzzResult
        The first counterexample, shrunk, and the search statistics.

    Raises
    ------
    ProtocolError
        If an argument is invalid or a handler violates a rule of the model. If no violation is found and an argument
        that the test needs is missing: `proposals`, `timeouts` for a protocol that sets timers, `crashes` for restarts
        or non-atomic broadcasts, or `properties` for nodes that don't decide. If a worker is lost, hasn't replied a
        minute after the time limit, or doesn't get the same result as this process.
    KeyboardInterrupt
        After Ctrl-C. The exception's ``result`` attribute holds the result so far.

    Examples
    --------
    >>> from consensus_lab.protocols import TieBreakVote
    >>> found = fuzz(System(TieBreakVote, 3, {0: "red", 1: "blue"}, timeouts=2), schedules=100)
    >>> found.property, len(found.run)
    ('Agreement', 6)
    """
    properties = _validate_arguments(system, properties, seed, seconds, schedules)
    is_executor = executor is None or hasattr(executor, "submit")
    require(is_executor, "executor must be a concurrent.futures.Executor or None", executor)
    result = search_randomly(system, properties, seconds=seconds, seed=seed, schedules=schedules, executor=executor)
    if result.missing_argument:
        raise ProtocolError(f"{system}: fuzz() found no violation, but {result.missing_argument}")
    return result


@collect_less_garbage()
def search_randomly(
    system: System,
    properties: Iterable[Property],
    *,
    seconds: float,
    seed: int,
    schedules: int | None,
    executor: "Executor | None" = None,
) -> FuzzResult:
    """Like `fuzz`, for valid arguments. If `system` lacks an argument, the result is inconclusive, as in `explore`."""
    search = partial(_search, seconds=seconds, seed=seed, schedules=schedules, executor=executor)
    try:
        with system.memoize():
            return search(system, add_assertion(system, properties))
    except HandlerError:  # repeat the search, this time reporting a failed handler as a violation of Assertion
        system = system.replace(halt_on_error=True)
        with system.memoize():
            result = search(system, add_assertion(system, properties))
        if result.run:
            return result
        raise


def _search(
    system: System,
    properties: tuple[Property, ...],
    seconds: float,
    seed: int,
    schedules: int | None,
    executor: "Executor | None",
) -> FuzzResult:
    """Search until the first violation or limit. A failed handler raises, unless the system halts on errors."""
    deadline = Deadline(seconds)
    shrink_deadline = Deadline(max(MIN_SHRINK_SECONDS, GRACE_FACTOR * seconds))
    ranges = split_into_batches(schedules)
    if executor is None:
        results = run_serially(system, properties, seed, ranges, deadline)
    else:
        from consensus_lab.checker.fuzzing.workers import run_in_executor  # it imports cloudpickle

        results = run_in_executor(system, properties, seed, ranges, deadline, executor)
    create_result = partial(FuzzResult, seed=seed, system=system, properties=properties)

    coverage = Coverage()
    found = None
    try:
        with closing(results):  # which cancels the batches that an executor hasn't started
            for batch_result in results:
                coverage += batch_result.coverage
                found = batch_result.counterexample
                if found is not None:
                    break
    except KeyboardInterrupt:
        result = create_result(None, None, coverage.schedules, coverage.events, interrupted=True)
        raise build_interrupt(result) from None

    create_result = partial(create_result, schedules=coverage.schedules, events=coverage.events)
    if found is None:
        limits = []
        if deadline.remaining == 0:
            limits.append("seconds")
        if coverage.schedules == schedules:
            limits.append("schedules")
        missing = _describe_missing_argument(system, properties, coverage)
        return create_result(None, None, limits=tuple(limits), missing_argument=missing)

    prop = next(prop for prop in properties if prop.name == found.property_name)
    shrunk = _minimize(system, found.schedule, prop, seed, shrink_deadline)
    result = create_result(
        Run(system, shrunk.schedule, properties=(prop,)),
        prop.name,
        original_length=len(found.schedule),
        interrupted=shrunk.is_interrupted,
        shrinking_timed_out=shrunk.has_timed_out,
    )
    if shrunk.is_interrupted:
        raise build_interrupt(result)
    return result


def _describe_missing_argument(system: System, properties: tuple[Property, ...], coverage: Coverage) -> str:
    """Say which argument must be given before any number of schedules can test `system`, or return ""."""
    if properties == CONSENSUS and not any(cls.decides for cls in system.classes):
        return "the default properties are about decisions, and every class has decides = False; pass properties"
    if obstacle := describe_missing_crash(Run(system)):
        return obstacle
    if coverage.has_timers and system.has_default_timeouts:
        return "timers never fired, because timeouts was left out; pass timeouts=None, or timeouts=0 to keep them off"
    untested = [prop.name for prop in properties if prop.name not in coverage.exercised]
    if untested and coverage.schedules:
        proposer = next(node for node, cls in enumerate(system.classes) if handles_proposals(cls))
        fix = f"pass proposals={{{proposer}: ...}}"
        return f"no schedule tested {join_words(untested)}, because nothing is proposed; {fix}"
    return ""


def _validate_arguments(
    system: System, properties: Property | Iterable[Property], seed: int, seconds: float, schedules: int | None
) -> tuple[Property, ...]:
    """Validate the arguments of `fuzz`, and return the properties as a tuple."""
    require(isinstance(system, System), "system must be a System", system)
    require_seed(seed)
    require(type(seconds) in (int, float) and seconds >= 0, "seconds must be a non-negative number", seconds)
    is_count = schedules is None or (type(schedules) is int and schedules > 0)
    require(is_count, "schedules must be a positive integer or None", schedules)
    listed = (properties,) if isinstance(properties, Property) else as_tuple(properties, "properties must be a list")
    for prop in listed:
        is_valid = isinstance(prop, Property) and not prop.sometimes
        require(is_valid, "properties must be Property instances that a single run can violate", prop)
    listed = add_assertion(system, require_properties(listed))
    if not listed:
        raise ProtocolError("properties must contain at least one Property, such as Agreement()")
    return listed


class _Shrunk(NamedTuple):
    """The shortest counterexample found, and what stopped the search for a shorter one, if anything."""

    schedule: list[Event]
    has_timed_out: bool = False
    is_interrupted: bool = False


def _minimize(system: System, schedule: list[Event], prop: Property, seed: int, deadline: Deadline) -> _Shrunk:
    """Fuzz for shorter counterexamples, and then shrink the shortest.

    Delta debugging comes second because its cost grows with the square of the length, and because it can't remove
    events that later ones depend on, such as the elections that raise a term.
    """
    time_left = deadline.remaining
    drawing_deadline = Deadline(None if time_left is None else SHORTENING_TIME_SHARE * time_left)
    has_timed_out = False
    try:
        for number in range(SHORTENING_ATTEMPTS):
            has_timed_out = drawing_deadline.remaining == 0
            if has_timed_out or not schedule:
                break
            numbers = range(number, number + 1)
            batch = Batch(system, (prop,), f"{seed}, shorter", numbers, len(schedule) - 1, uses_leaders=False)
            if found := check_batch(batch).counterexample:
                schedule = min(schedule, found.schedule, key=len)  # the losses that end a run can make it longer
        schedule = shrink(system, schedule, prop, deadline)
    except KeyboardInterrupt:
        return _Shrunk(schedule, is_interrupted=True)
    return _Shrunk(schedule, has_timed_out or deadline.remaining == 0)
