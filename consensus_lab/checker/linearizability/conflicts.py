"""Explain a history that isn't linearizable by a *conflict*: a few operations that contradict each other.

Simply leaving operations out would create false conflicts, since a read makes no sense without the write before it. So
a subset is tested generously: the machine may start in any state that it could have reached, and each overlapping
operation may take effect or not. If even then there is no order, the subset is to blame.
"""

from math import inf

from consensus_lab.checker.linearizability.history import Operation
from consensus_lab.checker.linearizability.specification import HashableSpecification
from consensus_lab.checker.linearizability.wing_gong import LinearizationSearch

MAX_SHRINK_STATES = 50_000  # in total, for all attempts to shrink a conflict
SHRINK_STATES_PER_OPERATION = 20  # added to that, since a long history has more starting states to try
ATTEMPT_SHARE = 4  # one attempt may use a quarter of what is left
CHUNK_DIVISOR = 8  # each pass removes chunks that are this many times smaller than the last


def find_minimal_conflict(failed: LinearizationSearch, machine: HashableSpecification) -> list[Operation]:
    """Return a set of operations that contradict each other, given a `failed` search.

    The set is minimal unless the budget of `MAX_SHRINK_STATES` runs out.
    """
    tester = _ConflictTester(failed, machine)
    # The search failed at `blocked_at`, so the operations that had returned by then are enough for a conflict.
    suspects = [op for op in failed.operations if _get_end(op) <= failed.blocked_at]
    suspects.sort(key=_get_end, reverse=True)

    # Take ever more of the operations that returned last, until they conflict.
    size = 1
    while size < len(suspects) and not tester.is_conflict(suspects[:size]):
        size *= 2
    conflict = suspects[:size]

    # Remove ever smaller chunks, earliest first.
    while size > 1:
        size = max(1, min(size, len(conflict)) // CHUNK_DIVISOR)
        for start in reversed(range(0, len(conflict), size)):
            smaller = conflict[:start] + conflict[start + size :]
            if smaller and tester.is_conflict(smaller):
                conflict = smaller
    return sorted(conflict, key=lambda op: op.invoked)


class _ConflictTester:
    """Tests subsets of the operations of a `failed` search, within one budget for all tests."""

    def __init__(self, failed: LinearizationSearch, machine: HashableSpecification) -> None:
        self._operations = failed.operations
        self._machine = machine
        self._reachable_states = failed.states
        self._first_call = min(op.invoked for op in failed.operations)
        self._budget = MAX_SHRINK_STATES + SHRINK_STATES_PER_OPERATION * len(failed.operations)

    def is_conflict(self, subset: list[Operation]) -> bool:
        """Return whether `subset` is known to have no order, whichever other operations take effect."""
        if self._budget <= 0:
            return False
        start = min(op.invoked for op in subset)
        end = max(map(_get_end, subset))
        chosen = set(map(id, subset))  # two operations may be equal
        others = [op for op in self._operations if id(op) not in chosen and _overlaps(op, start, end)]
        # If any operation was called before the subset, the machine may start in any state that the failed search saw.
        starts = [self._machine.initial] if start == self._first_call else self._reachable_states
        attempt = LinearizationSearch(subset, self._machine, others, starts)
        attempt.run(len(starts) + self._budget // ATTEMPT_SHARE)
        self._budget -= attempt.cost
        return attempt.has_failed


def _overlaps(op: Operation, start: float, end: float) -> bool:
    if op.is_instant:
        return start <= op.invoked <= end
    return op.invoked < end and _get_end(op) > start


def _get_end(op: Operation) -> float:
    return inf if op.returned is None else op.returned
