"""What can go wrong in a system: how many faults a run may contain, and which links exist.

`losses` lets a reliable or FIFO network drop a limited number of messages. A three-node majority vote survives one
loss, but two can leave a node waiting forever:

>>> from consensus_lab import Crash, Drop, Propose, Run, System, explore
>>> from consensus_lab.protocols import MajorityVote
>>> [list(explore(System(MajorityVote, 3, {0: "red"}, losses=losses)).violations) for losses in (0, 1, 2)]
[[], [], ['Termination']]

With `atomic_broadcast=False`, a crashed node's undelivered messages can be dropped without spending the loss budget.
Here A sends a request and its own vote to both peers, then crashes. Any of the four messages can be lost:

>>> def count_droppable(atomic):
...     system = System(MajorityVote, 3, {0: "red"}, crashes=1, atomic_broadcast=atomic)
...     crashed = Run(system, [Propose(0, "red"), Crash(0)]).last
...     return sum(isinstance(event, Drop) for event in system.enabled_events(crashed))
>>> count_droppable(atomic=True), count_droppable(atomic=False)
(0, 4)

Links are directed. A message sent over a missing link is discarded immediately and is never in flight.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any, NamedTuple

from consensus_lab.model.errors import ProtocolError

Pairs = frozenset[tuple[int, int]]
LINKS_HINT = "pass groups of connected nodes, e.g. [{0, 1}, {1, 2}], or (sender, receiver) pairs, e.g. {(0, 1)}"


class Budgets(NamedTuple):
    """The number of events of each kind that a run may contain. None means unlimited.

    Budgets limit model checking, fuzzing and manual stepping, but not simulation.

    >>> Budgets(crashes=1, timeouts=None).spend("crashes")
    Budgets(crashes=0, restarts=0, timeouts=None, losses=0)
    """

    crashes: int | None = 0
    restarts: int | None = 0
    timeouts: int | None = 0
    losses: int | None = 0

    def get(self, name: str) -> int | None:
        """Return the budget called `name`."""
        return getattr(self, name)

    def spend(self, name: str) -> Budgets:
        """Return a copy with the budget `name` reduced by one, unless it is zero or unlimited."""
        remaining = self.get(name)
        return self._replace(**{name: remaining - 1}) if remaining else self


BUDGET_BY_EVENT = {"crash": "crashes", "restart": "restarts", "timeout": "timeouts", "drop": "losses"}
"""The budget that each kind of event spends."""


class Outage(NamedTuple):
    """The (sender, receiver) links that are down from time `start` until time `end`, which may be infinite."""

    start: float
    end: float
    pairs: Pairs


class Links:
    """The directed links between `n` nodes, built from the `links` argument of `System`.

    Attributes
    ----------
    pairs : frozenset of (int, int), or None
        The (sender, receiver) pairs, or None for a full mesh.

    Examples
    --------
    >>> sorted(Links(3, [{0, 1}, {1, 2}]).pairs)
    [(0, 1), (1, 0), (1, 2), (2, 1)]
    >>> print(Links(3, [{0, 1}, {1, 2}]).describe("ABC"))
    no link A–C
    """

    def __init__(self, n: int, links: Any = None) -> None:
        if isinstance(links, Links):
            links = links.pairs
        pairs = None if links is None else parse_links(n, links)
        self._n, self.pairs = n, None if pairs is None or len(pairs) == n * (n - 1) else pairs

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Links) and self._n == other._n and self.pairs == other.pairs

    def __hash__(self) -> int:
        return hash(self.pairs)

    def describe(self, names: Sequence[str]) -> str:
        """List either the existing or the missing links, whichever are fewer; a full mesh needs no description."""
        if self.pairs is None:
            return ""
        if self._n * (self._n - 1) <= 2 * len(self.pairs):
            missing = parse_links(self._n, [set(range(self._n))]) - self.pairs
            return f"no link {_format_links(missing, names)}"
        return f"links {_format_links(self.pairs, names)} only" if self.pairs else "no links"


def parse_links(n: int, links: Any) -> Pairs:
    """Expand groups and pairs into a set of (sender, receiver) pairs."""
    try:
        items = list(links)
    except TypeError:
        raise ProtocolError(f"links must be iterable, got {links!r:.80}; {LINKS_HINT}") from None
    pairs: set[tuple[int, int]] = set()
    for item in items:
        cls = item.__class__
        is_group = issubclass(cls, (set, frozenset))
        if not (is_group or issubclass(cls, tuple) and len(item) == 2 and item[0] != item[1]):
            raise ProtocolError(f"links must contain sets or pairs of distinct nodes, got {item!r:.80}; {LINKS_HINT}")
        for node in item:
            if type(node) is not int or not 0 <= node < n:
                raise ProtocolError(f"links: {item!r:.80}: there is no node {node!r}; node IDs are 0 to {n - 1}")
        pairs |= {(i, j) for i in item for j in item if i != j} if is_group else {item}
    return frozenset(pairs)


def _format_links(pairs: Iterable[tuple[int, int]], names: Sequence[str]) -> str:
    """Format links as ``A–B, B→C``, where a dash is a two-way link."""
    links = set(pairs)
    two_way = {(i, j) for i, j in links if (j, i) in links}
    edges = sorted((i, j) for i, j in links if (i, j) not in two_way or i < j)
    return ", ".join(f"{names[i]}{'–' if (i, j) in two_way else '→'}{names[j]}" for i, j in edges)
