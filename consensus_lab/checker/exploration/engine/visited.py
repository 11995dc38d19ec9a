"""Scans over the visited set, with the same interface for the Python engine and the compiled engine."""

from collections.abc import Callable, Hashable, Iterator, Mapping
from itertools import islice
from typing import Any, NoReturn

from consensus_lab.checker.exploration.engine.successors import StateSpace
from consensus_lab.checker.exploration.engine.wasm_engine import BATCH_SIZE, FULL, MORE, MemoryFull, WasmEngine
from consensus_lab.model.errors import ProtocolError

MAX_VALUES = 31  # decision values that fit in the compiled engine's 32-bit masks; more fall back to Python


class GraphScanner:
    """Scans over a visited set, implemented in Python. See `Search` for the arguments."""

    engine = "python"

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


class CompiledGraph(Mapping):
    """A live view of the compiled engine's visited set that maps each encoded state to its parent."""

    engine = "compiled"

    def __init__(self, wasm: WasmEngine) -> None:
        self.wasm = wasm

    def __reduce__(self) -> NoReturn:
        raise ProtocolError(
            "a graph from the compiled engine cannot be pickled; pickle its runs instead, "
            'or search with explore(..., engine="python")'
        )

    def __len__(self) -> int:
        return len(self.wasm)

    def __iter__(self) -> Iterator[int]:
        return (key for _, key in self.wasm.read(0, len(self)))

    def __contains__(self, key: object) -> bool:
        return isinstance(key, int) and self.wasm.find(key) is not None

    def __getitem__(self, key: int) -> int | None:
        _, *ancestors = self.path_to_root(key)
        return ancestors[0] if ancestors else None

    def items(self) -> Iterator[tuple[int, int | None]]:  # pyright: ignore[reportIncompatibleMethodOverride]  # a single pass
        keys = []
        for parent, key in self.wasm.read(0, len(self)):
            keys.append(key)
            yield key, None if parent is None else keys[parent]

    @property
    def memory(self) -> int:
        """The size of the engine's memory in bytes."""
        return self.wasm.call("pages") << 16

    # The remaining methods mirror GraphScanner.

    def iter_quiescent_states(self) -> Iterator[int]:
        """Iterate over the expanded states in which only faults can happen."""
        return self._scan("next_quiescent")

    def distinct(self, mask: int) -> Iterator[int]:
        """Iterate over encoded states, skipping any that match an earlier one on the bits in `mask`."""
        self.wasm.select(mask)
        return self._scan("next_distinct")

    def iter_distinct_outcomes(self) -> Iterator[int]:
        """Iterate over encoded states, skipping any with the same decided and proposed values as an earlier one."""
        if len(self.wasm.space.values) > MAX_VALUES:
            return GraphScanner(self.wasm.space, self, self.wasm.expanded).iter_distinct_outcomes()
        self.wasm.select(self.wasm.space.proposal_mask)
        return self._scan("next_outcome")

    def depth(self, index: int) -> int:
        """Return the length of a shortest path to the configuration at `index`."""
        return self.wasm.call("depth", index)

    def get_key(self, index: int) -> int:
        """Return the encoded state at `index`."""
        return next(self.wasm.read(index, index + 1))[1]

    def path_to_root(self, key: int) -> list[int]:
        """Return the encoded states on a shortest path from the root to `key`, in reverse order."""
        index = self.wasm.find(key)
        if index is None:
            raise KeyError(key)
        return self.wasm.path_to_root(index)

    def compute_reach(self) -> Mapping[int, int]:
        """Compute the masks described in `GraphScanner.compute_reach`, leaving them in the engine's memory."""
        wasm = self.wasm
        if len(wasm.space.values) > MAX_VALUES:
            return GraphScanner(wasm.space, self, wasm.expanded).compute_reach()
        self._run_to_completion("seed_reach")
        wasm.call("begin_propagation")
        self._run_to_completion("propagate_reach", BATCH_SIZE)
        while wasm.call("begin_propagation"):
            self._run_to_completion("propagate_reach", BATCH_SIZE)
        return _Reach(self, wasm)

    def _scan(self, name: str) -> Iterator[int]:
        self.wasm.call("rewind")
        return iter(list(self.wasm.scan(name)))  # eagerly, because scans share their cursors

    def _run_to_completion(self, name: str, *args: int) -> None:
        while (status := self.wasm.run(name, *args)) == MORE:
            pass
        if status == FULL:
            raise MemoryFull


class _Reach(Mapping):
    """A view of the reach masks in the compiled engine's memory."""

    def __init__(self, visited: CompiledGraph, wasm: WasmEngine) -> None:
        self._visited, self._wasm = visited, wasm

    def __len__(self) -> int:
        return len(self._visited)

    def __iter__(self) -> Iterator[int]:
        return iter(self._visited)

    def __getitem__(self, key: int) -> int:
        index = self._wasm.find(key)
        if index is None:
            raise KeyError(key)
        return next(self._wasm.read_reach(index, index + 1))

    def items(self) -> Iterator[tuple[int, int]]:  # pyright: ignore[reportIncompatibleMethodOverride]  # a single pass
        return zip(self._visited, self._wasm.read_reach(0, len(self)))
