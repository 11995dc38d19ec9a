"""Time limits for searches. A long loop calls `Deadline.check`, and whoever set the limit catches `OutOfTime`."""

from math import inf
from time import monotonic

from consensus_lab.model.notebook.activity import report_activity


class OutOfTime(Exception):
    """Raised when a deadline has passed. The search stops and keeps its partial results."""


class Deadline:
    """A wall-clock deadline `seconds` from now, or no deadline if `seconds` is None."""

    def __init__(self, seconds: float | None = None) -> None:
        self.end = inf if seconds is None else monotonic() + seconds

    def check(self) -> None:
        """Raise OutOfTime if the deadline has passed. Every long loop calls this, so it also reports activity."""
        report_activity()
        if self.end != inf and monotonic() >= self.end:
            raise OutOfTime

    @property
    def remaining(self) -> float | None:
        """The number of seconds left, or None if there is no deadline."""
        return None if self.end == inf else max(0.0, self.end - monotonic())
