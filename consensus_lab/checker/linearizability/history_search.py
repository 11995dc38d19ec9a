"""Enumerate every history that a system's clients can observe, and check each for linearizability.

A configuration does not record which of two calls came first, so the search pairs it with a history variable: auxiliary
state that records the past without affecting behavior. See Abadi and Lamport, "The Existence of Refinement Mappings"
(1991), section 2.4, https://doi.org/10.1016/0304-3975(91)90224-P.
"""

from collections import deque
from functools import cache
from typing import Any, cast

from consensus_lab.checker.exploration.engine.bounds import NO_DEADLINE, Deadline, OutOfTime
from consensus_lab.checker.exploration.engine.property_reads import get_reads
from consensus_lab.checker.exploration.engine.property_search import PropertySearch
from consensus_lab.checker.exploration.engine.successors import StateSpace
from consensus_lab.checker.exploration.ignored_messages import (
    DiscardedByMistake,
    IgnoredMessages,
    can_discard_messages,
    get_checkpoint,
)
from consensus_lab.checker.exploration.liveness import describe_blocked_timers
from consensus_lab.checker.exploration.report import STOP_REASONS
from consensus_lab.checker.linearizability.linearization import (
    FrozenSpecification,
    Specification,
    diff_records,
    extract_history,
    find_recorders,
    linearize,
    list_records,
    pair_operations,
)
from consensus_lab.checker.results import Result
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.properties import Property, Violation
from consensus_lab.model.run import Run
from consensus_lab.model.support.recording import Record
from consensus_lab.model.system import System

NO_OPERATIONS = "no operation ever returned; check the proposals and the calls to record_return()"
History = tuple[tuple[tuple[int, Record], ...], ...]
"""Alternating groups of calls and of returns, each with the node that recorded it."""
State = tuple[int, int]  # a configuration's key and the ID of a history


class Linearizable(Property):
    """The property that a run's client history is linearizable.

    The history consists of the operations of every `RecordingNode` and `Client`. Pass the property to `explore`,
    `fuzz`, `verdict` or `Run.check`. If no operation ever returns, a search is inconclusive.

    Parameters
    ----------
    machine : Specification
        The sequential behavior that the clients expect; see `linearize`.
    """

    needs_history = True
    vacuous_reason = NO_OPERATIONS

    def __init__(self, machine: Specification) -> None:
        if isinstance(machine, type) or not (hasattr(machine, "initial") and hasattr(machine, "apply")):
            raise ProtocolError(
                f"machine must be an object with `initial` and `apply`, such as RegisterMachine(), got {machine!r:.80}"
            )
        self.machine = machine

    def check(self, configuration: Configuration) -> None:
        raise ProtocolError("a single configuration has no history; use explore(), fuzz() or run.check()")

    def create_search(self, system: System, start: Run, reduce: bool, constraint: Property | None) -> "HistorySearch":
        """Return the search that `explore` uses for all extensions of `start`; `reduce` discards ignored messages."""
        return HistorySearch(system, start, self, reduce, constraint)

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
        result = linearize(extract_history(run), FrozenSpecification(self.machine))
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


class HistorySearch:
    """A resumable breadth-first search of the (configuration, history) pairs that can follow the run `start`.

    Attributes
    ----------
    result : Result
        What the search has established so far. A counterexample is a shortest one.
    complete : bool
        Whether every reachable pair was visited.
    """

    def __init__(
        self, system: System, start: Run, prop: Linearizable, reduce: bool = True, constraint: Property | None = None
    ) -> None:
        self.result = Result(prop.name, "inconclusive", start.system, STOP_REASONS["interrupted"])
        self.complete, self._property = False, prop
        self._start, self._system, self._machine = start, system, FrozenSpecification(prop.machine)
        self._recorders = find_recorders(start.system)
        self._space = StateSpace(system)
        if constraint:
            self._space.constraint = PropertySearch(self._space, constraint, self._space.decode)
        if reduce and can_discard_messages(start.system) and not (constraint and get_reads(constraint) == "messages"):
            self._space.reduction = IgnoredMessages(self._space, self._recorders)
        self._parents: dict[State, Any] = {}
        self._ids: dict[History, int] = {}
        self._histories: list[History] = []
        self._invalid: set[int] = set()  # the IDs of histories that are not linearizable
        self._gave_up = False
        self._counterexample: Run | None = None
        self._queue = self._restart()

    @property
    def histories(self) -> int:
        """The number of distinct histories found that contain at least one response."""
        return sum(len(groups) > 1 for groups in self._histories)

    @property
    def configurations(self) -> int:
        """The number of (configuration, history) pairs visited."""
        return len(self._parents)

    def resume(self, max_states: float, deadline: Deadline = NO_DEADLINE) -> Result:
        """Search until there is a counterexample or a limit is reached."""
        self._space.deadline = deadline
        try:
            if not self._counterexample:
                self._search_and_verify(max_states)
            obstacle = STOP_REASONS[None] if self._queue else ""
        except OutOfTime:
            obstacle = STOP_REASONS["time"]
        except KeyboardInterrupt:
            self._queue = self._restart()  # it may be inconsistent
            raise
        self.complete = not (obstacle or self._counterexample)
        if self._counterexample:
            self.result = Result.from_counterexample(self._property, self._counterexample)
        else:
            reason = obstacle or self._explain_inconclusive()
            self.result = Result.from_obstacle(self._property, self._system, reason)
        return self.result

    def _explain_inconclusive(self) -> str:
        """Return the reason a complete search is inconclusive, or an empty string if it is conclusive."""
        if self._system.has_default_timeouts and self._space.has_timers:
            return describe_blocked_timers(self._system)
        if self._gave_up:
            return "a history is too long to check; use fewer operations"
        return "" if self.histories else NO_OPERATIONS

    def _search_and_verify(self, max_states: float) -> None:
        reduction = self._space.reduction
        while True:
            limit = min(max_states, get_checkpoint(len(self._parents)))
            run = self._search(self._queue, limit)
            self._counterexample = run or self._counterexample
            try:
                if isinstance(reduction, IgnoredMessages):
                    reduction.verify()
            except DiscardedByMistake as error:
                cast(IgnoredMessages, reduction).keep(error.messages)
                self._queue = self._restart()
                continue
            if run or not self._queue or limit == max_states:
                return

    def _restart(self) -> deque[State]:
        """Clear the visited states, and return a new queue."""
        groups: History = ()
        for _, node, record in list_records(self._start):
            groups = _append_record(groups, node, record)
        root = self._space.reduce(self._space.encode(self._start.last))
        self._parents = {(root, self._intern(groups)): None}
        return deque(self._parents)

    def _search(self, queue: deque[State], max_states: float) -> Run | None:
        """Expand the queued states until there are `max_states`, and return the first counterexample."""
        space, parents, advance = self._space, self._parents, cache(self._advance)
        if queue and queue[0][1] in self._invalid:
            return self._trace_run(queue[0])
        while queue:
            space.deadline.check()
            key, history = state = queue[0]
            for after in space.successors(key):
                extended = history
                for i in self._recorders:
                    if (key ^ after) & (mask := space.state_masks[i]):
                        extended = advance(history, i, key & mask, after & mask)
                if (successor := (after, extended)) in parents:
                    continue
                if len(parents) >= max_states:
                    return None
                parents[successor] = state
                if extended in self._invalid:
                    return self._trace_run(successor)
                queue.append(successor)
            queue.popleft()
        return None

    def _advance(self, history: int, node: int, before: int, after: int) -> int:
        """Return the ID of the history after `node` moves between two encoded states."""
        groups = self._histories[history]
        for record in diff_records(self._system, node, self._space.local(node, after), self._space.local(node, before)):
            groups = _append_record(groups, node, record)
        return self._intern(groups)

    def _intern(self, groups: History) -> int:
        """Return the ID of a history, checking it if it is new."""
        if groups not in self._ids:
            records = [(time, *entry) for time, group in enumerate(groups) for entry in group]
            result = linearize(pair_operations(records, self._system.names), self._machine)
            self._gave_up |= result.gave_up
            if result.order is None and not result.gave_up:
                self._invalid.add(len(self._histories))
            self._histories.append(groups)
            self._ids[groups] = len(self._histories) - 1
        return self._ids[groups]

    def _trace_run(self, state: State) -> Run:
        events = []
        while parent := self._parents[state]:
            events.append(self._space.event(parent[0], state[0]))
            state = parent
        return self._start.then(*events[::-1])


def _append_record(groups: History, node: int, record: Record) -> History:
    """Extend a history. The order within a group doesn't matter, so groups are sorted to merge equivalent histories."""
    if (record[0] == "call") == (len(groups) % 2 == 0):
        groups += ((),)
    return (*groups[:-1], tuple(sorted((*groups[-1], (node, record)))))
