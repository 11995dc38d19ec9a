"""Control the time that searches see, so that a test of a time limit doesn't depend on the machine's speed."""

import inspect
from itertools import count

from consensus_lab.checker.search.deadline import Deadline


def set_clock(monkeypatch, read=None):
    """Make ``read()`` the time in seconds. By default, the clock advances one second per reading."""
    monkeypatch.setattr(inspect.getmodule(Deadline), "monotonic", read or count().__next__)
