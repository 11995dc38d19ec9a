"""Time and size limits for searches, and garbage collector tuning."""

import gc
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from math import inf
from time import monotonic
from typing import TypeVar

from consensus_lab.model.errors import ProtocolError

T = TypeVar("T")
OUT_OF_TIME = "search incomplete; raise seconds"
GRACE_FACTOR = 1.25  # analyzing what a search found may extend its time limit by this factor
MAX_SECONDS = 1e12
NO_BOUND = 1 << 62  # more configurations than fit in memory
GC_THRESHOLD = 100_000  # allocations between collections
Progress = Callable[[int, int], object]  # receives the numbers of found and of unexpanded configurations


class OutOfTime(Exception):
    """The deadline has passed. The search stops and keeps its partial results."""


class Deadline:
    """A wall-clock deadline `seconds` from now, or no deadline if `seconds` is None."""

    def __init__(self, seconds: float | None = None) -> None:
        self._end = inf if seconds is None else monotonic() + seconds

    def check(self) -> None:
        """Raise OutOfTime if the deadline has passed."""
        if monotonic() >= self._end:
            raise OutOfTime

    def limit(self, items: Iterable[T]) -> Iterator[T]:
        """Iterate over `items`, checking the deadline before each one."""
        return iter(items) if self._end == inf else self._check_each(items)

    def _check_each(self, items: Iterable[T]) -> Iterator[T]:
        for item in items:
            self.check()
            yield item

    @property
    def remaining(self) -> float | None:
        """The number of seconds left, or None if there is no deadline."""
        return None if self._end == inf else max(0.0, self._end - monotonic())


NO_DEADLINE = Deadline()


def validate_bounds(seconds: float | None, max_states: int | None, default: int) -> int:
    """Validate both bounds and return the configuration limit, which is `default` if neither is given."""
    if not (seconds is None or type(seconds) in (int, float) and 0 <= seconds <= MAX_SECONDS):
        raise ProtocolError(f"seconds must be a non-negative number or None, got {seconds!r}")
    if max_states is None:
        return default if seconds is None else NO_BOUND
    if type(max_states) is not int or max_states < 1:
        raise ProtocolError(f"max_states must be a positive integer, got {max_states!r}")
    return max_states


def validate_progress(progress: object) -> None:
    """Raise ProtocolError unless `progress` is a bool or a callable."""
    if not (isinstance(progress, bool) or callable(progress)):
        raise ProtocolError(f"progress must be a bool or a function of (found, remaining), got {progress!r}")


@contextmanager
def raise_gc_threshold() -> Iterator[None]:
    """Temporarily collect garbage less often, since a search keeps most of the objects it allocates."""
    original = gc.get_threshold()
    gc.set_threshold(max(GC_THRESHOLD, original[0]) if original[0] else 0, *original[1:])
    try:
        yield
    finally:
        gc.set_threshold(*original)
