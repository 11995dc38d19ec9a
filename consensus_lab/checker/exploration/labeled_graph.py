"""A state graph whose edges are labeled with events.

`explore` stores no events, but fairness and crash analyses need them.
"""

from collections.abc import Iterable
from typing import Any, Self

from consensus_lab.checker.exploration.engine.bounds import NO_DEADLINE, Deadline
from consensus_lab.checker.exploration.engine.successors import StateSpace
from consensus_lab.checker.exploration.engine.visited import propagate_bits
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.events import FAULTS, Event
from consensus_lab.model.local_state import LocalState
from consensus_lab.model.values import Value

MAX_DEPTH = 200  # events; cuts off protocols that resend a message forever


class LabeledGraph:
    """The configurations reachable from `start`, indexed in breadth-first order. Call `grow` to explore.

    Attributes
    ----------
    edges : list
        For each expanded configuration, a list of (event, successor index) pairs.
    """

    def __init__(self, space: StateSpace, start: Configuration, max_depth: float = MAX_DEPTH) -> None:
        self.space, self.system, self._max_depth = space, space.system, max_depth
        key = space.reduce(space.encode(start))
        self._keys, self._indices, self._depths = [key], {key: 0}, [0]
        self._parents: list[Any] = [None]
        self.edges = []

    def __len__(self) -> int:
        return len(self._keys)

    @property
    def complete(self) -> bool:
        """Whether every reachable configuration has been expanded."""
        return len(self.edges) == len(self._keys)

    def add_root(self, start: Configuration) -> int:
        """Add another starting configuration and return its index."""
        key = self.space.reduce(self.space.encode(start))
        if key not in self._indices:
            self._indices[key] = len(self._keys)
            self._keys.append(key)
            self._parents.append(None)
            self._depths.append(0)
        return self._indices[key]

    def grow(self, max_states: float, deadline: Deadline = NO_DEADLINE) -> Self:
        """Expand the graph until it has `max_states` configurations or reaches its depth limit.

        Raises OutOfTime after the deadline. The graph remains usable after that.
        """
        keys, parents, depths, steps = self._keys, self._parents, self._depths, self.space.steps
        intern, count = self._indices.setdefault, len(self._keys)
        while len(self.edges) < count < max_states and depths[len(self.edges)] < self._max_depth:
            deadline.check()
            current, edges = len(self.edges), []
            depth = depths[current] + 1
            for event, key in steps(keys[current]):
                successor = intern(key, count)
                if successor == count:
                    keys.append(key)
                    parents.append((current, event))
                    depths.append(depth)
                    count += 1
                edges.append((event, successor))
            self.edges.append(edges)
        return self

    def configuration(self, index: int) -> Configuration:
        """Return the configuration at `index`."""
        return self.space.decode(self._keys[index])

    def index_of(self, configuration: Configuration) -> int:
        """Return the index of a configuration, or raise KeyError if it was not visited."""
        return self._indices[self.space.reduce(self.space.encode(configuration))]

    def cache_key(self, index: int, with_messages: bool) -> int:
        """Return an encoded state, with or without its messages, for caching property results."""
        key = self._keys[index]
        return key if with_messages else key & ~self.space.message_mask

    def values(self) -> tuple[Value, ...]:
        """Return all values decided in the visited configurations."""
        return self.space.values

    def valencies(self, faults: bool = True) -> list[tuple[Value, ...]]:
        """Return the decisions reachable from each configuration within the graph, in a stable order."""
        values, decided = self.space.values, self.space.decided
        masks = self.propagate_backward(map(decided, self._keys), faults)
        return [tuple(value for k, value in enumerate(values) if mask >> k & 1) for mask in masks]

    def local(self, index: int, node: int) -> LocalState:
        """Return the local state of `node` in a configuration."""
        return self.space.local(node, self._keys[index])

    def is_cut(self, index: int) -> bool:
        """Return whether a configuration is outside the bound, so that its edges are missing."""
        return self.space.is_cut(self._keys[index])

    def depth(self, index: int) -> int:
        """Return the length of a shortest schedule to a configuration."""
        return self._depths[index]

    def schedule(self, index: int) -> list[Event]:
        """Return a shortest schedule to a configuration."""
        events = []
        while self._parents[index] is not None:
            index, event = self._parents[index]
            events.append(event)
        return events[::-1]

    def propagate_backward(self, seeds: Iterable[int], faults: bool = True) -> list[int]:
        """Propagate each configuration's seed bits to every configuration that can reach it.

        With ``faults=False``, only schedules without crashes, restarts and losses count.
        """
        bits, predecessors = list(seeds), [[] for _ in self._keys]
        for current, edges in enumerate(self.edges):
            for event, successor in edges:
                if successor != current and (faults or not isinstance(event, FAULTS)):
                    predecessors[successor].append(current)
        propagate_bits(bits, predecessors, [index for index, seed in enumerate(bits) if seed])
        return bits

    def find_possible_deciders(self) -> list[int]:
        """Return, for each configuration, a bit set of the nodes that can still decide without further faults.

        Bit i is also set if the graph is too incomplete to rule out that node i decides.
        """
        nodes, expanded = self.system.nodes, len(self.edges)
        seeds = [sum(1 << i for i in nodes if self.local(index, i).decisions) for index in range(expanded)]
        seeds += [(1 << len(nodes)) - 1] * (len(self) - expanded)
        return self.propagate_backward(seeds, faults=False)
