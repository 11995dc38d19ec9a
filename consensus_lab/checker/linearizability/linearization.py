"""Check that every operation appears to take effect at a single point between its call and its return.

See Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects" (1990),
https://doi.org/10.1145/78969.78972. A history lists the clients' calls and responses with their times. It is
linearizable if the operations can be ordered so that a sequential state machine gives the same responses, and any
operation that returned before another was called comes first.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field
from functools import cached_property, partial
from heapq import merge
from itertools import accumulate
from math import inf
from operator import itemgetter
from typing import Any

from consensus_lab.checker.linearizability.conflicts import find_minimal_conflict
from consensus_lab.checker.linearizability.history import Operation, Specification
from consensus_lab.checker.linearizability.wing_gong import LinearizationSearch
from consensus_lab.checker.results import Result
from consensus_lab.model.text import format_count

MAX_STATES = 1_000_000  # per object, before the search gives up
MAX_PRINTED = 20  # operations of a conflict


@dataclass(frozen=True, repr=False, kw_only=True)
class Linearization(Result):
    """The `Result` of `linearize`, with the evidence for it. It applies to one history, so it has no system or run.

    The status is "inconclusive" if the search gave up or no operation completed.

    Attributes
    ----------
    history : tuple of Operation
        The history that was checked.
    order : tuple of Operation or None
        A valid sequential order. Pending operations appear only if they are needed.
    """

    name: str = "Linearizable"
    system: Any = None
    history: tuple
    order: tuple | None = None
    _find_conflict: Callable[[], Iterable[Operation]] = field(default=tuple, compare=False)

    @property
    def scope(self) -> str:
        """The size of the history."""
        return format_count(len(self.history), "operation")

    @property
    def gave_up(self) -> bool:
        """Whether the search reached its limit without a result."""
        return self.status == "inconclusive" and self.order is None

    @cached_property
    def conflict(self) -> tuple:
        """Operations that contradict each other whether or not the rest took effect; empty if there is no violation.

        The set is computed on first use, and is as small as a bounded search can make it.
        """
        return tuple(self._find_conflict())

    @property
    def points(self) -> tuple[float, ...]:
        """The linearization points: a nondecreasing time for each operation in `order`, within its interval.

        Points that share an interval are spaced evenly.
        """
        deadlines = [time for (time, _), _ in _attach_deadlines(self.order or ())]
        calls = list(accumulate((op.invoked for op in self.order or ()), max))
        end = max((op.returned or op.invoked for op in self.history), default=0) + 1
        points, point = [], -inf
        for k, (call, deadline) in enumerate(zip(calls, deadlines)):
            point, deadline = max(point, call), min(deadline, end)
            competing = next((j for j in range(k + 1, len(calls)) if calls[j] >= deadline), len(calls)) - k
            point += (deadline - point) / (competing + 1)
            points.append(point)
        return tuple(points)

    def __repr__(self) -> str:
        if self.status != "violated":
            return f"linearizable: {self.scope}" if self else self.summary
        summary = (
            f"{len(self.conflict)} of {self.scope} contradict each other"
            if len(self.conflict) > 1
            else "no order explains this response"
        )
        if len(self.conflict) > MAX_PRINTED:
            summary += f"; these are the last {MAX_PRINTED}"
        return "\n".join([f"not linearizable: {summary}", *map(str, self.conflict[-MAX_PRINTED:])])


def linearize(history: Iterable[Operation], machine: Specification) -> Linearization:
    """Search for a sequential order of the operations that is consistent with `machine`.

    Parameters
    ----------
    history : iterable of Operation
        The clients' calls and responses.
    machine : Specification
        An object with a hashable ``initial`` state and ``apply(state, command)``, which returns the next state and the
        response. Two optional methods speed up the search. ``key(command)`` names the independent object that a command
        affects, or returns None if it affects all; each object is checked separately (Herlihy and Wing, section 3).
        ``is_read_only(command)`` returns True if the command never changes the state.

    Returns
    -------
    Linearization
        A valid order, or a minimal set of conflicting operations.
    """
    history = tuple(history)
    unchecked, orders = _partition_by_key(history, machine), []
    for limit in (MAX_STATES // 100, MAX_STATES):  # a cheap first pass over all objects finds most violations
        earliest: Any = None
        unresolved = []
        for operations in unchecked:
            if unresolved and limit == MAX_STATES:
                break
            search = LinearizationSearch(operations, machine, max_states=limit)
            if search.order is not None:
                orders.append(_attach_deadlines(search.order))
            elif search.blocked is None:  # reached the limit
                unresolved.append(operations)
            elif earliest is None or search.blocked.returned < earliest[1].blocked.returned:
                earliest = operations, search
        if earliest:
            operations, search = earliest
            find_conflict = partial(find_minimal_conflict, operations, machine, search)
            reason = f"no order explains {search.blocked}"
            return Linearization(status="violated", reason=reason, history=history, _find_conflict=find_conflict)
        unchecked = unresolved
    if unchecked:
        count = format_count(len(history), "operation")
        reason = f"gave up on {count} after {MAX_STATES:,} states; check a shorter history"
        return Linearization(status="inconclusive", reason=reason, history=history)
    order = tuple(op for _, op in merge(*orders, key=itemgetter(0)))
    if all(op.returned is None for op in history):
        reason = "no operation completed successfully, so there is nothing to check"
        return Linearization(status="inconclusive", reason=reason, history=history, order=order)
    return Linearization(status="holds", history=history, order=order)


def _partition_by_key(history: Sequence[Operation], machine: Specification) -> list[Sequence[Operation]]:
    """Split a history into one subhistory per independent object."""
    key = getattr(machine, "key", None)
    objects = defaultdict(list)
    for op in history:
        object_key = key(op.command) if key else None  # None means that the command may affect every object
        objects[object_key].append(op)
    return [history] if None in objects else list(objects.values())


def _attach_deadlines(order: Sequence[Operation]) -> list[tuple[tuple[float, bool], Operation]]:
    """Pair each operation with the earliest return among it and all later operations.

    A deadline is ``(time, is_instant)``, so instantaneous operations sort after others that return at the same time.
    """
    deadline, pairs = (inf, False), []
    for op in reversed(order):
        if op.returned is not None:
            deadline = min(deadline, (op.returned, op.is_instant))
        pairs.append((deadline, op))
    return pairs[::-1]
