"""Randomized schedule search for systems too large to explore exhaustively.

Prefer `explore` whenever it can finish. `fuzz` samples schedules that tend to expose bugs and shrinks the first one
that violates a property. Its counterexamples are ordinary runs, but finding none proves nothing.
"""

import random
from collections import deque
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from consensus_lab.checker.conclusions import describe_missing_crash
from consensus_lab.checker.deadline import Deadline
from consensus_lab.checker.endings import stall
from consensus_lab.checker.limits import GRACE_FACTOR, collect_less_garbage
from consensus_lab.checker.predicates import Predicate, create_test
from consensus_lab.checker.results import Report, ReportDisplayMixin, Result, build_interrupt
from consensus_lab.checker.schedulers import MAX_EVENTS, LeaderScheduler, RandomScheduler
from consensus_lab.checker.shrinking import is_state_property, shrink
from consensus_lab.model.errors import HandlerError, ProtocolError, as_tuple, hide_library_frames, require, require_seed
from consensus_lab.model.events import Event
from consensus_lab.model.node import Node
from consensus_lab.model.properties import CONSENSUS, Property, add_assertion, require_properties
from consensus_lab.model.run import Run
from consensus_lab.model.system import System
from consensus_lab.model.text import format_count

if TYPE_CHECKING:
    from concurrent.futures import Executor

BATCH_SIZE = 25  # schedules per executor task
SHORTENING_ATTEMPTS = 300  # extra schedules drawn in search of a shorter counterexample
MIN_SHRINK_SECONDS = 1  # even a very short search gets time to shrink what it finds
MAX_PENDING_BATCHES = 16

Batch = tuple[System, Sequence[Property], int, range]  # the arguments of check_schedules
Counterexample = tuple[str, list[Event]]  # the name of the violated property, and the schedule
BatchResult = tuple[Counterexample | None, int, int]  # the integers count the schedules and the events checked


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
    limits: tuple[str, ...] = field(default=(), kw_only=True, compare=False, repr=False)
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
            if self.run and (violation := prop.violation(self.run)):  # the run may violate several
                run = self.run if prop.name == self.property else self.run.rewind(violation.step)
                results[prop.name] = Result.from_counterexample(prop, run)
        notes = tuple(
            f"The {handler} handler never ran ({handler}s=0)"
            for handler in ("timeout", "restart")
            if getattr(self.system.budgets, f"{handler}s") == 0
            and any(getattr(cls, handler) is not getattr(Node, handler) for cls in self.system.classes)
        )
        if self.interrupted:
            coverage = f"interrupted after {coverage}"
        return Report(tuple(results.values()), self.system, coverage, notes)

    def _explain_inconclusive(self, prop: Property) -> str:
        if obstacle := describe_missing_crash(Run(self.system)):
            return obstacle
        if not self.limits:
            return "no violation found"
        proof = "" if prop.needs_history else ", or use explore for a proof"
        return f"no violation found; raise {' and '.join(self.limits)}{proof}"


@hide_library_frames
@collect_less_garbage()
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
        Runs batches in parallel, for example a process pool or Dask's ``Client.get_executor()``. The workers must be
        able to import the node classes, and a process pool can't send them a property that contains a lambda. By
        default the search runs in the calling thread.

    Returns
    -------
    FuzzResult
        The first counterexample, shrunk, and the search statistics.

    Raises
    ------
    ProtocolError
        If an argument is invalid or a handler violates a rule of the model.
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
    options = seconds, seed, schedules, executor
    try:
        with system.memoize():
            return _search(system, properties, *options)
    except HandlerError:  # repeat the search, this time reporting a failed handler as a violation of Assertion
        system = system.replace(halt_on_error=True)
        with system.memoize():
            if (result := _search(system, add_assertion(system, properties), *options)).run:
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
    """Run `fuzz` with validated arguments."""
    deadline, grace = Deadline(seconds), Deadline(max(MIN_SHRINK_SECONDS, GRACE_FACTOR * seconds))
    batches = _generate_batches(system, properties, seed, schedules)
    total, events, violation = 0, 0, None
    results = _run_serially(batches, deadline) if executor is None else _run_in_executor(batches, deadline, executor)
    try:
        for violation, count, length in results:
            total, events = total + count, events + length
            if violation is not None:
                break
    except KeyboardInterrupt:
        result = FuzzResult(None, None, total, events, seed, interrupted=True, system=system, properties=properties)
        raise build_interrupt(result) from None
    if violation is None:
        reached = {"seconds": deadline.remaining == 0, "schedules": total == schedules}
        limits = tuple(name for name in reached if reached[name])
        return FuzzResult(None, None, total, events, seed, system=system, properties=properties, limits=limits)
    name, schedule = violation
    prop = next(prop for prop in properties if prop.name == name)
    shortest, interrupted = _minimize(system, schedule, prop, seed, grace)
    run = Run(system, shortest, properties=(prop,))
    found = FuzzResult(run, name, total, events, seed, len(schedule), interrupted, system=system, properties=properties)
    if interrupted:
        raise build_interrupt(found)
    return found


def _validate_arguments(
    system: System, properties: Property | Iterable[Property], seed: int, seconds: float, schedules: int | None
) -> tuple[Property, ...]:
    """Validate the arguments of `fuzz`, and return the properties as a tuple."""
    require(isinstance(system, System), "system must be a System", system)
    require_seed(seed)
    require(type(seconds) in (int, float) and seconds >= 0, "seconds must be a non-negative number", seconds)
    is_count = schedules is None or type(schedules) is int and schedules > 0
    require(is_count, "schedules must be a positive integer or None", schedules)
    listed = (properties,) if isinstance(properties, Property) else as_tuple(properties, "properties must be a list")
    for prop in listed:
        is_valid = isinstance(prop, Property) and not prop.sometimes
        require(is_valid, "properties must be Property instances that a single run can violate", prop)
    if listed := add_assertion(system, require_properties(listed)):
        return listed
    raise ProtocolError("properties must contain at least one Property, such as Agreement()")


def _generate_batches(
    system: System, properties: Sequence[Property], seed: int, schedules: int | None
) -> Iterator[Batch]:
    first = 0
    while schedules is None or first < schedules:
        count = BATCH_SIZE if schedules is None else min(BATCH_SIZE, schedules - first)
        yield system, properties, seed, range(first, first + count)
        first += count


def _run_serially(batches: Iterable[Batch], deadline: Deadline) -> Iterator[BatchResult]:
    for batch in batches:
        if deadline.remaining == 0:
            return
        yield check_schedules(*batch, deadline=deadline)


def _run_in_executor(batches: Iterable[Batch], deadline: Deadline, executor: "Executor") -> Iterator[BatchResult]:
    """Yield results in submission order, so that the first counterexample is deterministic."""
    pending = deque()
    try:
        for batch in batches:
            if deadline.remaining == 0:
                break
            pending.append(executor.submit(check_schedules, *batch))
            if len(pending) == MAX_PENDING_BATCHES:
                yield pending.popleft().result()
        while pending:
            yield pending.popleft().result()
    finally:
        for future in pending:
            future.cancel()


def _minimize(
    system: System, schedule: list[Event], prop: Property, seed: int, deadline: Deadline
) -> tuple[list[Event], bool]:
    """Shrink a counterexample, then fuzz for a shorter one.

    Return the shortest schedule found and whether Ctrl-C was pressed.
    """
    best = schedule
    try:
        best = shrink(system, schedule, prop, deadline)
        for index in range(SHORTENING_ATTEMPTS):
            if not best or deadline.remaining == 0:
                break
            indices = range(index, index + 1)
            violation, _, _ = check_schedules(system, (prop,), f"{seed}, shorter", indices, len(best) - 1, epochs=False)
            if violation:
                best = min(best, shrink(system, violation[1], prop, deadline), key=len)
    except KeyboardInterrupt:
        return best, True
    return best, False


def check_schedules(
    system: System,
    properties: Sequence[Property],
    seed: int | str,
    indices: range,
    max_events: int = MAX_EVENTS,
    epochs: bool = True,
    deadline: Deadline | None = None,
) -> BatchResult:
    """Generate the schedules with the given indices, stopping at the first violation or at the deadline.

    Return ``(property name, events)`` or None, then the number of schedules and of events checked. With `epochs`, every
    third schedule comes from `LeaderScheduler`, which rarely produces short counterexamples.
    """
    tests = [create_test(prop, system, Deadline()) for prop in properties if is_state_property(prop, system)]
    run_properties = [prop for prop in properties if all(test.prop is not prop for test in tests)]
    events = 0
    for count, index in enumerate(indices, 1):
        scheduler_class = LeaderScheduler if epochs and index % 3 == 0 else RandomScheduler
        rng = random.Random(f"{seed}/{index}")  # reproducible across machines
        scheduler = scheduler_class(system, rng, max_events)
        name = _check_each_step(scheduler, tests)
        violation = (name, scheduler.events) if name else _check_whole_run(scheduler, run_properties)
        events += len(scheduler.events)
        if violation:
            return violation, count, events
        if deadline and deadline.remaining == 0:
            return None, count, events
    return None, len(indices), events


def _check_each_step(scheduler: RandomScheduler, tests: Sequence[Predicate]) -> str | None:
    """Run the scheduler, and return the name of the first property violated along the way."""
    while True:
        for test in tests:
            if test(scheduler.last.vector):
                return test.prop.name
        if not scheduler.step():
            return None


def _check_whole_run(scheduler: RandomScheduler, properties: Sequence[Property]) -> Counterexample | None:
    """Return the first property that the finished run violates, with the schedule."""
    if not properties:
        return None
    run = Run(scheduler.system).derive(scheduler.trace)
    run = stall(run) if any(prop.eventual for prop in properties) else run
    return next(((prop.name, list(run.events)) for prop in properties if prop.violation(run)), None)
