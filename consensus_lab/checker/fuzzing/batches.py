"""Check batches of random schedules for `fuzz`.

A schedule is determined by the seed and its number, so a batch has the same result wherever it is checked. Results are
read in order, which makes the first counterexample the same with any number of workers.
"""

from __future__ import annotations

import random
from collections.abc import Generator, Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from consensus_lab.checker.fuzzing.schedulers import MAX_EVENTS, LeaderScheduler, RandomScheduler
from consensus_lab.checker.fuzzing.shrinking import is_state_property
from consensus_lab.checker.search.deadline import Deadline
from consensus_lab.checker.search.predicates import Predicate, create_test
from consensus_lab.checker.search.quiescence import stall
from consensus_lab.model.events import Deliver, Event, Timeout
from consensus_lab.model.node import handles_proposals
from consensus_lab.model.properties.definitions import Property, evaluate
from consensus_lab.model.run import Run
from consensus_lab.model.system import System

BATCH_SIZE = 25  # schedules per executor task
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


@dataclass(frozen=True)
class Coverage:
    """What some schedules have tested. Add two to combine them."""

    schedules: int = 0
    events: int = 0
    has_timers: bool = False  # whether any node armed a timer
    exercised: frozenset[str] = frozenset()  # the properties that were put to the test; see `_list_exercised`

    def __add__(self, other: Coverage) -> Coverage:
        return Coverage(
            schedules=self.schedules + other.schedules,
            events=self.events + other.events,
            has_timers=self.has_timers or other.has_timers,
            exercised=self.exercised | other.exercised,
        )


class BatchResult(NamedTuple):
    """The first counterexample in a batch, if any, and what was checked up to and including it."""

    counterexample: Counterexample | None
    coverage: Coverage


def split_into_batches(schedules: int | None) -> Iterator[range]:
    """Yield the schedule numbers of each batch: `schedules` of them in all, or without end if that is None."""
    first = 0
    while schedules is None or first < schedules:
        size = BATCH_SIZE if schedules is None else min(BATCH_SIZE, schedules - first)
        yield range(first, first + size)
        first += size


def run_serially(
    system: System, properties: Sequence[Property], seed: int, ranges: Iterable[range], deadline: Deadline
) -> Generator[BatchResult]:
    """Check a batch for each range of schedule numbers, one after another, until the deadline."""
    for numbers in ranges:
        if deadline.remaining == 0:
            return
        yield check_batch(Batch(system, properties, seed, numbers), deadline)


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
    coverage = Coverage()
    for number in batch.numbers:
        scheduler = _create_scheduler(batch, number)
        found = _check_each_step(scheduler, state_tests) or _check_whole_run(scheduler, run_properties)
        unexercised = [prop for prop in batch.properties if prop.name not in coverage.exercised]
        has_timers = coverage.has_timers or _has_timers(scheduler)
        coverage += Coverage(1, len(scheduler.events), has_timers, _list_exercised(scheduler, unexercised))
        if found is not None or (deadline is not None and deadline.remaining == 0):
            break
    return BatchResult(found, coverage)


def _has_timers(scheduler: RandomScheduler) -> bool:
    """Return whether a timer is armed at any point of a schedule."""
    _, initial = scheduler.trace[0]
    states = [*initial.local_states, *(reaction.local for reaction, _ in scheduler.trace if reaction)]
    return any(local.snapshot.timers for local in states)


def _list_exercised(scheduler: RandomScheduler, properties: Sequence[Property]) -> frozenset[str]:
    """Return the names of the properties that a schedule puts to the test, if that depends on a proposal.

    It can only if the nodes handle proposals and none is planned. Then the nodes must act of their own accord, and the
    premise of the property must occur.
    """
    system = scheduler.system
    if system.proposals or not any(map(handles_proposals, system.classes)):
        return frozenset(prop.name for prop in properties)
    if not any(isinstance(event, (Deliver, Timeout)) for event in scheduler.events):
        return frozenset()
    names = []
    for prop in properties:
        if any(evaluate(prop, prop.is_exercised, configuration) for _, configuration in scheduler.trace):
            names.append(prop.name)
    return frozenset(names)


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
