"""Timed network faults for simulations."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from itertools import permutations

from consensus_lab.model.faults import Outage


@dataclass(frozen=True)
class Partition:
    """A network partition, during which nodes can communicate only if they share a group.

    A reliable network delays blocked messages until the partition ends; a lossy one drops them. Messages already in
    flight at `start` still arrive.

    Attributes
    ----------
    start, end : float
        The interval, in units of virtual time.
    groups : sequence of set of int
        Groups of node IDs, which may overlap. A node in no group is isolated.

    Examples
    --------
    >>> Partition(3.0, 9.0, [{0, 1}, {1, 2}]).is_blocking(5.0, 0, 2)
    True
    """

    start: float
    end: float
    groups: Sequence[Collection[int]]

    def is_blocking(self, time: float, sender: int, receiver: int) -> bool:
        """Return whether this fault blocks a message sent from `sender` to `receiver` at `time`."""
        return self.start <= time < self.end and not any(sender in group and receiver in group for group in self.groups)


@dataclass(frozen=True)
class Cut:
    """A one-way link failure.

    Blocked messages are handled as for a `Partition`. The opposite direction still works unless it is also listed.

    Attributes
    ----------
    start, end : float
        The interval, in units of virtual time.
    pairs : collection of (int, int)
        The failed (sender, receiver) links.

    Examples
    --------
    >>> [Cut(3.0, 9.0, [(0, 1)]).is_blocking(5.0, *pair) for pair in ((0, 1), (1, 0))]
    [True, False]
    """

    start: float
    end: float
    pairs: Collection[tuple[int, int]]

    def is_blocking(self, time: float, sender: int, receiver: int) -> bool:
        """Return whether this fault blocks a message sent from `sender` to `receiver` at `time`."""
        return self.start <= time < self.end and (sender, receiver) in self.pairs


def to_outage(fault: Partition | Cut, n: int) -> Outage:
    """List the links among `n` nodes that a fault blocks."""
    pairs = frozenset(pair for pair in permutations(range(n), 2) if fault.is_blocking(fault.start, *pair))
    return Outage(max(fault.start, 0), max(fault.end, 0), pairs)
