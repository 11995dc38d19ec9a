"""Scans over the visited set."""

from collections.abc import Callable, Hashable, Iterator, Mapping
from itertools import islice
from typing import Any

from consensus_lab.checker.exploration.engine.successors import StateSpace


class GraphScanner:
    """Scans over a visited set. See `SearchState` for the arguments."""

    def __init__(self, space: StateSpace, parents: Mapping[int, int | None], expanded: int) -> None:
        self._space, self._parents, self._expanded = space, parents, expanded

    def iter_quiescent_states(self) -> Iterator[int]:
        """Iterate over the expanded states in which only faults can happen."""
        return filter(self._space.is_quiescent, islice(self._parents, self._expanded))

    def distinct(self, mask: int) -> Iterator[int]:
        """Iterate over encoded states, skipping any that match an earlier one on the bits in `mask`."""
        return self._iter_distinct_by(lambda key: key & mask)

    def iter_distinct_outcomes(self) -> Iterator[int]:
        """Iterate over encoded states, skipping any with the same decided and proposed values as an earlier one."""
        space = self._space
        return self._iter_distinct_by(lambda key: (space.decided(key), key & space.proposal_mask))

    def _iter_distinct_by(self, project: Callable[[int], Hashable]) -> Iterator[int]:
        seen = set()
        for key in self._parents:
            if (signature := project(key)) not in seen:
                seen.add(signature)
                yield key

    def depth(self, index: int) -> int:
        """Return the length of a shortest path to the configuration at `index`."""
        return len(self.path_to_root(self.get_key(index))) - 1

    def get_key(self, index: int) -> int:
        """Return the encoded state at `index`."""
        return next(islice(self._parents, index, None))

    def path_to_root(self, key: int) -> list[int]:
        """Return the encoded states on a shortest path from the root to `key`, in reverse order."""
        keys = [key]
        while (parent := self._parents[keys[-1]]) is not None:
            keys.append(parent)
        return keys

    def compute_reach(self) -> Mapping[int, int]:
        """Map each encoded state to a bit mask of the decisions reachable from it.

        Bit 0 means that an unexpanded state is reachable. Bit k + 1 means that ``space.values[k]`` can be decided.
        """
        space = self._space
        reach = {key: space.decided(key) << 1 for key in self._parents}
        predecessors = {key: [] for key in reach}
        for index, key in enumerate(reach):
            if index >= self._expanded or space.is_cut(key):
                reach[key] |= 1
            else:
                for successor in space.successors(key):
                    predecessors[successor].append(key)
        propagate_bits(reach, predecessors, [key for key, bits in reach.items() if bits])
        return reach


def propagate_bits(bits: Any, predecessors: Mapping[int, list[int]] | list[list[int]], worklist: list[int]) -> None:
    """Add the `bits` of each vertex in `worklist` to those of every vertex that can reach it."""
    while worklist:
        successor = worklist.pop()
        successor_bits = bits[successor]
        for vertex in predecessors[successor]:
            if successor_bits & ~bits[vertex]:
                bits[vertex] |= successor_bits
                worklist.append(vertex)
