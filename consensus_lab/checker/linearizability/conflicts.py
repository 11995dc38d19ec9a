"""Explain a history that isn't linearizable by a *conflict*: a few operations that contradict each other.

Simply leaving operations out would create false conflicts, since a read makes no sense without the write before it. So
a subset is tested generously: the machine may start in any state that it could have reached, and each overlapping
operation may take effect or not. If even then there is no order, the subset is to blame.
"""

from collections.abc import Sequence
from math import inf

from consensus_lab.checker.linearizability.history import Operation, Specification
from consensus_lab.checker.linearizability.wing_gong import LinearizationSearch

MAX_SHRINK_STATES = 50_000  # in total, for all attempts to shrink a conflict


def find_minimal_conflict(
    operations: Sequence[Operation], machine: Specification, search: LinearizationSearch
) -> list[Operation]:
    """Return a set of operations that contradict each other, given a failed `search`.

    They have no linearization from any state that the machine could have reached, even if all other operations are
    treated as optional. The set is minimal unless the budget of `MAX_SHRINK_STATES` runs out.
    """
    assert search.blocked is not None
    end = _get_end(search.blocked)
    before = sorted((op for op in operations if _get_end(op) <= end), key=_get_end, reverse=True)
    states, first_call = search.states, min(op.invoked for op in operations)
    budget = MAX_SHRINK_STATES + 20 * len(operations)  # a long history has more starting states to try

    def is_conflict(subset: list[Operation]) -> bool:
        nonlocal budget
        start, end, ids = min(op.invoked for op in subset), max(map(_get_end, subset)), set(map(id, subset))
        others = [op for op in operations if id(op) not in ids and _overlaps(op, start, end)]
        starts = [machine.initial] if start == first_call else states
        attempt = LinearizationSearch(subset, machine, others, starts, len(starts) + budget // 4)
        budget -= attempt.cost
        return attempt.blocked is not None

    size = 1  # take ever more of the operations that returned last, until they conflict
    while size < len(before) and not (budget > 0 and is_conflict(before[:size])):
        size *= 2
    subset = before[:size]
    while size > 1:  # remove ever smaller chunks, earliest first
        size = max(1, min(size, len(subset)) // 8)
        for k in reversed(range(0, len(subset), size)):
            if budget > 0 and (smaller := subset[:k] + subset[k + size :]) and is_conflict(smaller):
                subset = smaller
    return sorted(subset, key=lambda op: op.invoked)


def _overlaps(op: Operation, start: float, end: float) -> bool:
    if op.is_instant:
        return start <= op.invoked <= end
    return op.invoked < end and _get_end(op) > start


def _get_end(op: Operation) -> float:
    return inf if op.returned is None else op.returned
