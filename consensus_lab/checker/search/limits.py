"""What `explore`, `verdict` and `fuzz` have in common in their use of time and memory."""

import gc
from collections.abc import Generator
from contextlib import contextmanager
from math import inf

from consensus_lab.model.errors import require

GRACE_FACTOR = 1.25  # analyzing what a search found may extend its time limit by this factor
MAX_SECONDS = 1e12
MAX_COUNT = 2**62  # as good as unlimited, but small enough for arithmetic with floats
GC_THRESHOLD = 100_000  # allocations between collections


def validate_limits(seconds: float | None, max_states: int | None, default: float) -> float:
    """Validate both limits of a search, and return that on configurations, which is `default` if neither is given."""
    is_valid = seconds is None or (type(seconds) in (int, float) and 0 <= seconds <= MAX_SECONDS)
    require(is_valid, "seconds must be a non-negative number or None", seconds)
    if max_states is None:
        return default if seconds is None else inf
    require(type(max_states) is int and max_states > 0, "max_states must be a positive integer", max_states)
    return min(max_states, MAX_COUNT)


@contextmanager
def collect_less_garbage() -> Generator[None]:
    """Temporarily collect garbage less often, since a search keeps most of the objects that it allocates."""
    original = gc.get_threshold()
    youngest, *older = original
    if youngest:  # zero turns collection off
        gc.set_threshold(max(GC_THRESHOLD, youngest), *older)
    try:
        yield
    finally:
        gc.set_threshold(*original)
