"""Say how far a long job has got, to whoever is listening.

A loop that may run for long names its work with `working_on`, and calls `report_activity` as it goes. That does nothing
unless there is a listener, as there is while a notebook runs a cell. The listener gets a line of text once a second.
"""

from collections.abc import Callable, Generator, Iterable, Iterator
from contextlib import contextmanager
from math import inf
from threading import local
from time import monotonic

from consensus_lab.model.values.ordering import get_trial

INTERVAL = 1.0  # seconds from the first sign of work to the first report, and between reports
ITEMS_PER_REPORT = 100


class _Activity(local):
    """What one thread is doing, and who wants to know."""

    def __init__(self) -> None:
        self.jobs: list[Callable[[], str]] = []  # Each describes itself. The outermost is first.
        self.listener: Callable[[str], object] | None = None
        self.started = 0.0
        self.due = inf
        self.simulations = 0


_activity = _Activity()


@contextmanager
def reporting_to(listener: Callable[[str], object] | None) -> Generator[None]:
    """Return a context in which `listener` gets this thread's reports. With None, nobody does."""
    outer = _activity.listener, _activity.started, _activity.due, _activity.simulations
    _activity.listener, _activity.started, _activity.due, _activity.simulations = listener, monotonic(), inf, 0
    try:
        yield
    finally:
        _activity.listener, _activity.started, _activity.due, _activity.simulations = outer


@contextmanager
def working_on(describe: Callable[[], str]) -> Generator[None]:
    """Return a context in which each report includes ``describe()``."""
    _activity.jobs.append(describe)
    try:
        yield
    finally:
        _activity.jobs.pop()


def count_simulation() -> None:
    """Note that a simulation has ended. Most are short, so their number is what tells of progress."""
    _activity.simulations += 1
    report_activity()


def count_through[T](items: Iterable[T], total: int, unit: str) -> Iterator[T]:
    """Yield the `total` items, and report now and then how many of them are done."""
    for count, item in enumerate(items, 1):
        yield item
        if count % ITEMS_PER_REPORT == 0:
            report_activity(f"{count:,} of {total:,} {unit}")


def report_activity(detail: str = "") -> None:
    """Tell the listener what is going on, if a report is due. Inside a protocol's own code, it has to wait."""
    listener = _activity.listener
    if listener is None:
        return
    now = monotonic()
    _activity.due = min(_activity.due, now + INTERVAL)  # A quick job gets no report, however slow the imports were.
    if now < _activity.due or get_trial():
        return
    _activity.due = now + INTERVAL
    parts = [describe() for describe in _activity.jobs]
    if detail:
        parts.append(detail)
    if _activity.simulations > 1:
        parts.append(f"{_activity.simulations:,} runs simulated")
    listener(", ".join([f"Working for {now - _activity.started:.0f} s", *parts]) + "…")
