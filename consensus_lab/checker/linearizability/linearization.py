"""Check that every operation appears to take effect at a single point between its call and its return.

See Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects" (1990),
https://doi.org/10.1145/78969.78972. A history lists the clients' calls and responses with their times. It is
linearizable if the operations can be ordered so that a sequential state machine gives the same responses, and any
operation that returned before another was called comes first.
"""

from collections import defaultdict
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from functools import cached_property, partial
from heapq import merge
from itertools import accumulate
from math import inf
from operator import itemgetter
from typing import Any

from consensus_lab.checker.linearizability.wing_gong import (
    LinearizationSearch,
    Operation,
    Specification,
    find_minimal_conflict,
)
from consensus_lab.checker.results import Result
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.decisions import is_same_decision
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.properties import Property, Violation
from consensus_lab.model.recording_node import Record
from consensus_lab.model.run import Run
from consensus_lab.model.text import format_count
from consensus_lab.model.values import copy_value, freeze, thaw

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


def extract_history(run: Run) -> tuple[Operation, ...]:
    """Extract the client operations from a run.

    Parameters
    ----------
    run : Run
        A run with at least one `RecordingNode` or `Client`.

    Returns
    -------
    tuple of Operation
        The operations in invocation order. Times are step numbers, plus a fraction where needed to order the calls and
        returns within one step.

    Raises
    ------
    ProtocolError
        If no node records operations.
    """
    calls, returns = {}, {}
    for time, node, (kind, number, value) in _iter_records(run):
        (calls if kind == "call" else returns)[node, number] = value, time
    history = []
    for (node, number), (command, invoked) in calls.items():
        answer, returned = returns.get((node, number), (None, None))  # a pending call has neither
        history.append(Operation(run.system.names[node], command, answer, invoked, returned))
    return tuple(history)


def _iter_records(run: Run) -> Iterator[tuple[float, int, Record]]:
    """Yield (time, node, record) for each call and return in a run."""
    system = run.system
    recorders: dict[int, Any] = {i: cls for i, cls in enumerate(system.classes) if hasattr(cls, "diff_records")}
    if not recorders:
        raise ProtocolError(
            f"{system}: no node records operations, so there is no history to check; derive your client from "
            "RecordingNode and call self.record_call(command) and self.record_return(result), or use the built-in "
            "Client"
        )
    states = {i: run.configurations[0].space.runner.get_blank(i) for i in recorders}
    for step, configuration in enumerate(run.configurations):
        records = []
        for i, cls in recorders.items():
            if (after := configuration.vector[i].local) is not states[i]:
                records += [(i, record) for record in cls.diff_records(states[i].copy_fields(), after.copy_fields())]
                states[i] = after
        time, has_call = step, False
        for index, (i, record) in enumerate(records):
            if has_call and record[0] == "return":  # at equal times, returns would precede calls
                digits = len(str(len(records)))  # enough decimal places to keep the time below step + 1
                time = step + index / 10**digits
            has_call |= record[0] == "call"
            yield time, i, record


class _HashableSpecification:
    """Adapts a specification whose state may be mutable, by giving the search snapshots of it."""

    def __init__(self, machine: Any) -> None:
        self._machine, self.initial = machine, freeze(machine.initial)

    def apply(self, state: Any, command: Any) -> tuple[Any, Any]:
        """Return a snapshot of the next state, and the response."""
        state, answer = self._machine.apply(thaw(state), copy_value(command))
        return freeze(state), _Answer(answer)

    def key(self, command: Any) -> Hashable:
        """Return the object that `command` affects, or None for all objects."""
        return freeze(self._machine.key(command)) if hasattr(self._machine, "key") else None

    def is_read_only(self, command: Any) -> bool:
        """Return whether `command` is known to leave the state unchanged."""
        return hasattr(self._machine, "is_read_only") and self._machine.is_read_only(command)


class _Answer:
    """A response that also equals its copies if it is a plain object."""

    def __init__(self, value: Any) -> None:
        self._value = value

    def __eq__(self, other: object) -> bool:
        return self._value == other or is_same_decision(self._value, other)


class Linearizable(Property):
    """The property that a run's client history is linearizable.

    The history consists of the operations of every `RecordingNode` and `Client`. Pass the property to `fuzz` or
    `Run.check`. `explore` and `verdict` refuse it, because a configuration doesn't say in what order things happened.

    Parameters
    ----------
    machine : Specification
        The sequential behavior that the clients expect; see `linearize`.
    """

    needs_history = True

    def __init__(self, machine: Specification) -> None:
        if isinstance(machine, type) or not (hasattr(machine, "initial") and hasattr(machine, "apply")):
            raise ProtocolError(
                f"machine must be an object with `initial` and `apply`, such as RegisterMachine(), got {machine!r:.80}"
            )
        self.machine = machine

    def check(self, configuration: Configuration) -> None:
        raise ProtocolError("a single configuration has no history; use fuzz() or run.check()")

    def violation(self, run: Run) -> Violation | None:
        """Find the first response that no sequential order explains.

        Parameters
        ----------
        run : Run
            The run to check.

        Returns
        -------
        Violation or None
            None if the history is linearizable.

        Raises
        ------
        ProtocolError
            If the search reaches its limit.
        """
        result = linearize(extract_history(run), _HashableSpecification(self.machine))
        if result.gave_up:
            raise ProtocolError(
                f"cannot determine linearizability of {run!r} ({result}); check a prefix with run.rewind(k)"
            )
        if not result.conflict:
            return None
        clients = {run.system.names.index(op.client) for op in result.conflict}
        answers = "; ".join(map(str, result.conflict))
        return Violation(
            int(max(op.returned for op in result.conflict)), tuple(sorted(clients)), f"no order explains {answers}"
        )
