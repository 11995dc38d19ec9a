"""A state graph whose edges are labeled with events.

`explore` stores no events and may merge symmetric configurations, but fairness and crash analyses need both the events
and the node identities. A permanently crashed node just takes no more steps, so crashes can be analyzed on a crash-free
graph by ignoring some nodes' edges, as in Lemma 3 of Fischer, Lynch and Paterson (1985),
https://doi.org/10.1145/3149.214121.
"""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from typing import Any, Self

from consensus_lab.checker.exploration.engine.bounds import NO_DEADLINE, Deadline
from consensus_lab.checker.exploration.engine.encoding import LiveMessages, LiveSet
from consensus_lab.checker.exploration.engine.successors import Memo, StateSpace
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.events import FAULTS, Event
from consensus_lab.model.local_state import LocalState
from consensus_lab.model.properties import Reads
from consensus_lab.model.system import System
from consensus_lab.model.values import Value, type_signature

MAX_DEPTH = 200  # events; cuts off protocols that resend a message forever


@dataclass(frozen=True)
class _MessagesTo:
    """The set of all messages addressed to one node."""

    node: int

    def __contains__(self, copy: Any) -> bool:
        return copy[1] == self.node


def messages_to_live_nodes(node: int, local: LocalState) -> LiveSet:
    """Treat messages to crashed nodes as dead. This is only sound if nodes never restart."""
    return _MessagesTo(node) if local.up else ()


class LabeledSpace(StateSpace):
    """A state space that also caches the events of each inbox."""

    def __init__(self, system: System, live_messages: LiveMessages | None) -> None:
        super().__init__(system, live_messages)
        self._caches = [{} for _ in self.tables]  # inbox -> [(event, flip, sent)]

    def steps(self, key: int) -> list[tuple[Event, int]]:
        deltas = []
        for (mask, _), cache, (i, generate) in zip(self.tables, self._caches, self._generators):
            inbox = key & mask
            if inbox not in cache:
                cache[inbox] = [
                    (self.decode_event(i, trigger, choices), flip, sent)
                    for flip, sent, trigger, choices in generate(i, inbox)
                ]
            deltas += cache[inbox]
        live, conflict_masks = self.live_mask(key), self._conflict_masks  # after the lookups, which may allocate bits
        return [
            (
                event,
                (key ^ flip)
                | (
                    self.add(key, sent & live)
                    if (conflicts := conflict_masks[sent]) < 0 or key & conflicts
                    else sent & live
                ),
            )
            for event, flip, sent in deltas
        ]


class LabeledGraph:
    """The configurations reachable from `start`, indexed in breadth-first order. Call `grow` to explore.

    Attributes
    ----------
    edges : list
        For each expanded configuration, a list of (event, successor index) pairs.
    """

    def __init__(
        self,
        system: System,
        start: Configuration | None = None,
        live_messages: LiveMessages | None = None,
        space: type[LabeledSpace] = LabeledSpace,
        max_depth: float = MAX_DEPTH,
    ) -> None:
        self.system, self._max_depth = system, max_depth
        self.space = space(system, live_messages)
        key = self.space.encode(system.initial() if start is None else start)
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
        key = self.space.encode(start)
        if key not in self._indices:
            self._indices[key] = len(self._keys)
            self._keys.append(key)
            self._parents.append(None)
            self._depths.append(0)
        return self._indices[key]

    def grow(self, max_states: float, deadline: Deadline = NO_DEADLINE) -> Self:
        """Expand the graph until it has `max_states` configurations or reaches its depth limit.

        Raises OutOfTime after the deadline. The graph remains usable after that or after a KeyboardInterrupt.
        """
        try:
            return self._grow(max_states, deadline)
        except KeyboardInterrupt:
            length = min(map(len, (self._keys, self._parents, self._depths)))
            for column in (self._keys, self._parents, self._depths):
                del column[length:]
            self._indices = {key: index for key, index in self._indices.items() if index < length}
            raise

    def _grow(self, max_states: float, deadline: Deadline) -> Self:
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
        return self._indices[self.space.encode(configuration)]

    def cache_key(self, index: int, with_messages: bool) -> int:
        """Return an encoded state, with or without its messages, for caching property results."""
        key = self._keys[index]
        return key if with_messages else key & ~self.space.message_mask

    def values(self) -> tuple[Value, ...]:
        """Return all values decided in the visited configurations."""
        return self.space.values

    def collect_bits(self, bits_of: Callable[[int, LocalState], int]) -> list[int]:
        """Return, for each configuration, the bitwise OR of ``bits_of(node, local_state)`` over its nodes."""
        space, result = self.space, [0] * len(self._keys)
        for i, mask in enumerate(space.state_masks):
            cache = Memo(lambda state, i=i: bits_of(i, space.local(i, state)))
            result = [bits | cache[key & mask] for bits, key in zip(result, self._keys)]
        return result

    def distinct(self, reads: Reads) -> Iterable[int]:
        """Group the configurations by the part that `reads` names, and return the first index in each group."""
        mask = {"decisions": self.space.proposal_mask, "nodes": ~self.space.message_mask, "messages": -1}[reads]
        codes, decisions = {}, [0] * len(self._keys)

        def encode_decisions(node: int, local: LocalState) -> int:
            # The signature separates equal values that Agreement tells apart, such as 0 and False.
            return codes.setdefault((node, local.decisions, type_signature(local.decisions)), 1 << len(codes))

        if reads == "decisions":
            decisions = self.collect_bits(encode_decisions)
        first = {}
        for index, (bits, key) in enumerate(zip(decisions, self._keys)):
            first.setdefault((bits, key & mask), index)
        return first.values()

    def valencies(self, edge_mask: Callable[[Event], int] = lambda event: -1) -> list[tuple[Value, ...]]:
        """Return the decisions reachable from each configuration within the graph, in a stable order."""
        values, decided = self.space.values, self.space.decided
        masks = self.propagate_backward(map(decided, self._keys), edge_mask)
        return [tuple(value for k, value in enumerate(values) if mask >> k & 1) for mask in masks]

    def decided(self, index: int) -> list[Value]:
        """Return the values decided in a configuration."""
        bits = self.space.decided(self._keys[index])
        return [value for k, value in enumerate(self.space.values) if bits >> k & 1]

    def local(self, index: int, node: int) -> LocalState:
        """Return the local state of `node` in a configuration."""
        return self.space.local(node, self._keys[index])

    def has_armed_timer(self, index: int, down: frozenset[int] = frozenset()) -> bool:
        """Return whether a node that is not in `down` has an armed timer."""
        return any(self.local(index, i).timers for i in self.system.nodes if i not in down)

    def has_started(self, index: int) -> bool:
        """Return whether a value has been proposed, or True if no proposals are planned."""
        key, root = self._keys[index], self._keys[0]
        planned = root & self.space.proposal_mask
        return not self.system.proposals or not planned or key & self.space.proposal_mask != planned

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

    def propagate_backward(self, seeds: Iterable[int], edge_mask: Callable[[Event], int]) -> list[int]:
        """Propagate each configuration's seed bits to every configuration that can reach it.

        Only the bits in ``edge_mask(event)`` cross an edge.
        """
        bits, predecessors = list(seeds), [[] for _ in self._keys]
        for current, edges in enumerate(self.edges):
            for event, successor in edges:
                if successor != current:
                    predecessors[successor].append((current, edge_mask(event)))
        worklist = [index for index, seed in enumerate(bits) if seed]
        while worklist:
            successor = worklist.pop()
            successor_bits = bits[successor]
            for current, mask in predecessors[successor]:
                new_bits = successor_bits & mask & ~bits[current]
                if new_bits:
                    bits[current] |= new_bits
                    worklist.append(current)
        return bits


def find_possible_deciders(
    graph: LabeledGraph, crash_sets: Sequence[frozenset[int]], count_blocked_timers: bool = False
) -> list[int]:
    """Compute, for each configuration, which nodes can still decide if a given set of nodes crashes.

    Bit ``f * n + i`` is set if node i can decide without the nodes in ``crash_sets[f]``, or if the graph is too
    incomplete to rule that out. With `count_blocked_timers`, the bit is also set if the timeout budget can prevent an
    armed timer from firing.
    """
    n = graph.system.n
    every_set = sum(1 << f * n for f in range(len(crash_sets)))
    all_bits = (1 << len(crash_sets) * n) - 1
    up_masks = [sum(((1 << n) - 1) << f * n for f, down in enumerate(crash_sets) if i not in down) for i in range(n)]
    seeds = graph.collect_bits(lambda i, local: every_set << i if local.decisions else 0)
    if count_blocked_timers and graph.system.budgets.timeouts is not None:
        armed = graph.collect_bits(lambda i, local: up_masks[i] if local.timers else 0)
        budget = graph.space.budget_masks["timeout"]
        seeds = [seed if key & budget else seed | bits for seed, bits, key in zip(seeds, armed, graph._keys)]
    seeds[len(graph.edges) :] = [all_bits] * (len(graph) - len(graph.edges))
    return graph.propagate_backward(seeds, lambda event: 0 if isinstance(event, FAULTS) else up_masks[event.node])
