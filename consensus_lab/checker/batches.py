"""Check batches of random schedules for `fuzz`, in this thread or in an executor.

A `Batch` has all that a worker process needs, and a `BatchResult` holds only plain events, so both can be sent between
processes. Results are read in order, which makes the first counterexample the same with any number of workers.
"""

from __future__ import annotations

import random
from collections import deque
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, NamedTuple

from consensus_lab.checker.deadline import Deadline
from consensus_lab.checker.endings import stall
from consensus_lab.checker.predicates import Predicate, create_test
from consensus_lab.checker.schedulers import MAX_EVENTS, LeaderScheduler, RandomScheduler
from consensus_lab.checker.shrinking import is_state_property
from consensus_lab.model.events import Event
from consensus_lab.model.properties import Property
from consensus_lab.model.run import Run
from consensus_lab.model.system import System

if TYPE_CHECKING:
    from concurrent.futures import Executor, Future

BATCH_SIZE = 25  # schedules per executor task
MAX_PENDING_BATCHES = 16
LEADER_INTERVAL = 3  # every third schedule comes from a LeaderScheduler


@dataclass(frozen=True)
class Batch:
    """Some schedules to check. Each is determined by the seed and its number."""

    system: System
    properties: Sequence[Property]
    seed: int | str
    numbers: range
    max_events: int = MAX_EVENTS  # per schedule
    uses_leaders: bool = True  # whether to use `LeaderScheduler`, which rarely produces short counterexamples


class Counterexample(NamedTuple):
    """A schedule that violates a property."""

    property_name: str
    schedule: list[Event]


class BatchResult(NamedTuple):
    """The first counterexample in a batch, if any, and how many schedules and events were checked."""

    counterexample: Counterexample | None
    schedules: int
    events: int


def generate_batches(
    system: System, properties: Sequence[Property], seed: int, schedules: int | None
) -> Iterator[Batch]:
    """Yield batches with `schedules` schedules in all, or without end if that is None."""
    first = 0
    while schedules is None or first < schedules:
        size = BATCH_SIZE if schedules is None else min(BATCH_SIZE, schedules - first)
        yield Batch(system, properties, seed, range(first, first + size))
        first += size


def run_serially(batches: Iterable[Batch], deadline: Deadline) -> Iterator[BatchResult]:
    """Check one batch after another in this thread, until the deadline."""
    for batch in batches:
        if deadline.remaining == 0:
            return
        yield check_batch(batch, deadline)


def run_in_executor(batches: Iterable[Batch], deadline: Deadline, executor: Executor) -> Iterator[BatchResult]:
    """Submit batches until the deadline, and yield their results in the same order."""
    pending: deque[Future[BatchResult]] = deque()
    try:
        for batch in batches:
            if deadline.remaining == 0:
                break
            pending.append(executor.submit(check_batch, batch))
            if len(pending) == MAX_PENDING_BATCHES:
                yield pending.popleft().result()
        while pending:
            yield pending.popleft().result()
    finally:
        for future in pending:
            future.cancel()


def check_batch(batch: Batch, deadline: Deadline | None = None) -> BatchResult:
    """Generate and check the schedules of a batch, stopping at the first violation or at the deadline."""
    state_tests = []
    run_properties = []
    for prop in batch.properties:
        if is_state_property(prop, batch.system):
            state_tests.append(create_test(prop, batch.system, Deadline()))
        else:
            run_properties.append(prop)

    found = None
    schedules = 0
    events = 0
    for number in batch.numbers:
        scheduler = _create_scheduler(batch, number)
        found = _check_each_step(scheduler, state_tests) or _check_whole_run(scheduler, run_properties)
        schedules += 1
        events += len(scheduler.events)
        if found is not None or (deadline is not None and deadline.remaining == 0):
            break
    return BatchResult(found, schedules, events)


def _create_scheduler(batch: Batch, number: int) -> RandomScheduler:
    rng = random.Random(f"{batch.seed}/{number}")  # reproducible across machines
    if batch.uses_leaders and number % LEADER_INTERVAL == 0:
        return LeaderScheduler(batch.system, rng, batch.max_events)
    return RandomScheduler(batch.system, rng, batch.max_events)


def _check_each_step(scheduler: RandomScheduler, tests: Sequence[Predicate]) -> Counterexample | None:
    """Run the scheduler until it ends or a configuration violates a property."""
    while True:
        for test in tests:
            # A test returns True if its property is violated.
            if test(scheduler.last.vector):
                return Counterexample(test.prop.name, scheduler.events)
        if not scheduler.step():
            return None


def _check_whole_run(scheduler: RandomScheduler, properties: Sequence[Property]) -> Counterexample | None:
    """Check the properties that need the finished run, such as Termination."""
    if not properties:
        return None
    run = Run(scheduler.system).derive(scheduler.trace)
    if any(prop.eventual for prop in properties):
        # Lose the remaining messages if that ends the run, since an eventual property can't fail while they may arrive.
        run = stall(run)
    for prop in properties:
        if prop.violation(run):
            return Counterexample(prop.name, list(run.events))
    return None
