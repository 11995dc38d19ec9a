"""The Wing-Gong search for a linearization of one object's history.

Wing and Gong, "Testing and Verifying Concurrent Objects" (1993), https://doi.org/10.1006/jpdc.1993.1015, try each
operation that could take effect next and backtrack when a response does not match. Two optimizations come from Lowe,
"Testing for Linearizability" (2017), https://doi.org/10.1002/cpe.3928. Visited search states are memoized, and
linearization is just in time: an operation takes effect only when it must return, or just before one that must.

Every operation with an unknown outcome could double the search. To limit that, a state is skipped if the search has
already reached the same point using only a subset of those operations, which leaves more options open.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator, Sequence
from math import inf

from consensus_lab.checker.linearizability.history import Operation, Specification

SearchState = tuple[int, int, Hashable]  # returns processed, bit mask of open calls already applied, machine state

RETURN, CALL_OF_INSTANT, RETURN_OF_INSTANT, CALL = range(4)  # the order of calls and returns that have the same time
MAX_SUBSETS = 64  # compared per search state, so that a step takes constant time


class LinearizationSearch:
    """Depth-first search for an order of `operations` that explains their responses.

    Each `optional` operation may take effect once during its interval or not at all, whatever its response. The machine
    begins in any of `starts`, by default its initial state. If the search exceeds `max_states`, it stops and sets both
    attributes to None.

    Attributes
    ----------
    order : list of Operation or None
        The linearization, including any optional or pending operations that it needs.
    blocked : Operation or None
        If there is no linearization, the first operation whose return cannot be explained.
    """

    def __init__(
        self,
        operations: Sequence[Operation],
        machine: Specification,
        optional: Sequence[Operation] = (),
        starts: Iterable[Hashable] | None = None,
        max_states: float = inf,
    ) -> None:
        self._operations, self._apply = [*operations, *optional], machine.apply
        is_read_only = getattr(machine, "is_read_only", lambda command: False)
        self._reads = [is_read_only(op.command) for op in self._operations]
        self._optional = [op.returned is None for op in operations] + [True] * len(optional)
        self._bits, self._returns, self._open = _index_operations(self._operations)
        self._optional_masks = [sum(self._bits[k] for k in calls if self._optional[k]) for calls in (*self._open, ())]
        self._subsets = {}  # search state without its optional operations -> the masks with which it was reached
        self._parents = {}  # search state -> (previous state, index of the operation applied)
        self.order: list[Operation] | None = None
        self.blocked: Operation | None = None
        self._search([machine.initial] if starts is None else starts, max_states)

    @property
    def states(self) -> list[Hashable]:
        """The machine states visited, in discovery order."""
        return list(dict.fromkeys(state for _, _, state in self._parents))

    @property
    def cost(self) -> int:
        """The number of search states visited plus the number of operations indexed."""
        return len(self._parents) + len(self._operations)

    def _search(self, starts: Iterable[Hashable], max_states: float) -> None:
        furthest, stack = 0, []
        for start in starts:
            current = self._advance(0, 0, start)
            self._visit(current, None, None)
            stack.append((current, self._expand(current)))
        while stack:
            current, moves = stack[-1]
            furthest = max(furthest, current[0])
            if current[0] == len(self._returns):
                self.order = self._trace_order(current)
                return
            if len(self._parents) > max_states:
                return
            if successor := next(moves, None):
                stack.append((successor, self._expand(successor)))
            else:
                stack.pop()
        self.blocked = self._operations[self._returns[furthest]]

    def _expand(self, current: SearchState) -> Iterator[SearchState]:
        """Yield the unvisited successors.

        If the first successor is a dead end, all others are marked as visited at once, which prunes longer paths to
        them.
        """
        moves = self._generate_moves(*current)
        for successor, index in moves:
            if self._visit(successor, current, index):
                yield successor
                yield from [sibling for sibling, k in moves if self._visit(sibling, current, k)]

    def _visit(self, current: SearchState, parent: SearchState | None, index: int | None) -> bool:
        """Record a search state. Return False if an earlier one makes it redundant."""
        if current in self._parents:
            return False
        i, done, state = current
        if optional := self._optional_masks[i]:
            subsets = self._subsets.setdefault((i, done & ~optional, state), [])
            for subset in subsets:
                if subset & done == subset:
                    return False
            subsets.insert(0, done)
            del subsets[MAX_SUBSETS:]
        self._parents[current] = parent, index
        return True

    def _generate_moves(self, i: int, done: int, state: Hashable) -> Iterator[tuple[SearchState, int | None]]:
        """Yield each successor, with the index of the operation applied, before the `i`-th return.

        A read that matches the current state is applied immediately, since it cannot affect other operations.
        """
        if i == len(self._returns):
            return
        waiting = [index for index in self._open[i] if not done & self._bits[index]]
        for index in waiting:
            if self._reads[index] and not self._optional[index]:
                op = self._operations[index]
                if self._apply(state, op.command)[1] == op.answer:
                    yield self._advance(i, done | self._bits[index], state), index
                    return
        for index in waiting:
            if not self._reads[index]:
                op, optional = self._operations[index], self._optional[index]
                after, answer = self._apply(state, op.command)
                # An optional operation may give any response, but is worth applying only if it changes the state.
                should_apply = (after != state) if optional else (answer == op.answer)
                if should_apply:
                    yield self._advance(i, done | self._bits[index], after), index
        if self._optional[self._returns[i]]:
            yield self._advance(i + 1, done, state), None

    def _advance(self, i: int, done: int, state: Hashable) -> SearchState:
        """Skip past the returns of operations that have already taken effect."""
        while i < len(self._returns) and done & self._bits[self._returns[i]]:
            done ^= self._bits[self._returns[i]]
            i += 1
        return i, done, state

    def _trace_order(self, current: SearchState | None) -> list[Operation]:
        order = []
        while current is not None:
            current, index = self._parents[current]
            if index is not None:
                order.append(self._operations[index])
        return order[::-1]


def _index_operations(operations: Sequence[Operation]) -> tuple[list[int], list[int], list[tuple[int, ...]]]:
    """Return each operation's bit, the operations in return order, and the operations open at each return.

    Bits are reused after an operation returns, which keeps search states small.
    """
    events = []
    for index, op in enumerate(operations):  # ties: returns, then instantaneous operations, then calls
        events.append((op.invoked, CALL_OF_INSTANT if op.is_instant else CALL, index))
        if op.returned is not None:
            events.append((op.returned, RETURN_OF_INSTANT if op.is_instant else RETURN, index))
    bits, spare, calls, returns, open_at = [0] * len(operations), [], [], [], []
    for _, kind, index in sorted(events):
        if kind in (CALL, CALL_OF_INSTANT):
            bits[index] = spare.pop() if spare else 1 << len(calls)
            calls.append(index)
        else:
            returns.append(index)
            calls.remove(index)
            open_at.append((index, *calls))
            spare.append(bits[index])
    return bits, returns, open_at
