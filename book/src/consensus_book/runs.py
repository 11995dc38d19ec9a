"""Helpers for building the runs that the chapters and their questions display."""

from collections.abc import Callable
from itertools import count
from typing import Any

from consensus_lab.checker.exploration.explore import explore
from consensus_lab.model.events import Deliver
from consensus_lab.model.node import Message
from consensus_lab.model.properties import Property
from consensus_lab.model.run import Run
from consensus_lab.model.system import System
from consensus_lab.simulation.simulation import simulate

RED_AND_BLUE = {0: "red", 1: "blue"}

__all__ = ["deliver"]


def find_counterexample(system: System, prop: Property) -> Run:
    """Return the shortest run that violates a property."""
    return explore(system, properties=[prop], stop_on_violation=True).violations[prop.name]


def find_run(system: System, predicate: Callable[[Run], bool], **options: Any) -> Run:
    """Simulate with increasing seeds and return the first run that satisfies `predicate`."""
    return next(run for seed in count() if predicate(run := simulate(system, seed, **options)))


def is_undecided(run: Run) -> bool:
    """Return whether no node has decided."""
    return not run.decisions


def deliver(run: Run, *deliveries: tuple[type[Message], int, int]) -> Run:
    """Extend a run by delivering messages, each given as (class, sender, receiver)."""
    for delivery in deliveries:
        matches = (e for e in run.last.in_flight if (type(e.message), e.sender, e.receiver) == delivery)
        run = run.then(Deliver(next(matches)))
    return run


def deliver_all(run: Run, *channels: tuple[int, int]) -> Run:
    """Extend a run by delivering whatever is in flight on each (sender, receiver) channel in turn."""
    for channel in channels:
        run = run.then(*(Deliver(e) for e in run.last.in_flight if (e.sender, e.receiver) == channel))
    return run
