"""Find weakly fair cycles, which are counterexamples to liveness.

Repeating a cycle forever gives an infinite run. Each message to a live node, armed timer and planned proposal is an
*obligation*. A cycle is weakly fair if every obligation either happens in it or is disabled somewhere in it. It is
enough to test each strongly connected component as a whole: an obligation that is always enabled and never happens in a
component is also unmet in every cycle within it. See Emerson and Lei, "Modalities for Model Checking" (1987),
https://doi.org/10.1016/0167-6423(87)90036-0.
"""

from collections.abc import Callable, Hashable
from functools import partial

from consensus_lab.checker.exploration.engine.bounds import NO_DEADLINE, Deadline
from consensus_lab.checker.exploration.graph_algorithms import find_sccs, iter_shortest_paths
from consensus_lab.checker.exploration.labeled_graph import LabeledGraph
from consensus_lab.model.events import FAULTS, Deliver, Event, Propose, Timeout

Edge = tuple[int, Event, int]
Obligation = tuple[Hashable, ...]  # an event class and its arguments, without choices


def find_cyclic_components(graph: LabeledGraph, deadline: Deadline = NO_DEADLINE) -> list[list[int]]:
    """Return the strongly connected components that contain a fault-free cycle."""
    edges = [
        [successor for event, successor in outgoing if not isinstance(event, FAULTS) and successor < len(graph.edges)]
        for outgoing in deadline.limit(graph.edges)
    ]
    return [
        component
        for component in find_sccs(range(len(edges)), edges, deadline)
        if len(component) > 1 or component[0] in edges[component[0]]
    ]


def find_fair_cycle(
    graph: LabeledGraph,
    components: list[list[int]],
    rank: Callable[[int], int],
    deadline: Deadline = NO_DEADLINE,
    ignore_blocked_timers: bool = False,
) -> tuple[int, list[Event]] | None:
    """Return the start index and events of a fair cycle, or None if there is none.

    `components` comes from `find_cyclic_components`. The cycle avoids configurations whose `rank` is 0. Among the
    others, it prefers the lowest rank and then the smallest depth. An armed timer is an obligation even if the timeout
    budget is spent, unless `ignore_blocked_timers` is set.
    """
    ranks = {current: rank(current) for component in components for current in component}
    edges = {
        current: [
            (event, successor) for event, successor in graph.edges[current]
            if ranks.get(successor) and not isinstance(event, FAULTS)
        ]
        for current, rank in deadline.limit(ranks.items()) if rank
    }  # fmt: skip
    candidates = list(
        find_sccs(
            edges, {current: [successor for _, successor in outgoing] for current, outgoing in edges.items()}, deadline
        )
    )
    for component in sorted(
        candidates, key=lambda component: (min(ranks[current] for current in component), min(component))
    ):
        members = frozenset(component)
        internal_edges = {
            current: [(e, successor) for e, successor in edges[current] if successor in members]
            for current in deadline.limit(sorted(component))
        }
        if any(internal_edges.values()):
            start = min(component, key=lambda current: (ranks[current], current))
            cycle = _Component(graph, internal_edges, ignore_blocked_timers).find_cycle(start, deadline)
            if cycle:
                return start, cycle
    return None


class _Component:
    """A strongly connected component and its fairness obligations."""

    def __init__(
        self, graph: LabeledGraph, edges: dict[int, list[tuple[Event, int]]], ignore_blocked_timers: bool
    ) -> None:
        self.counts_blocked_timers = graph.system.budgets.timeouts is not None and not ignore_blocked_timers
        self.graph, self.edges = graph, edges

    def find_cycle(self, start: int, deadline: Deadline) -> list[Event] | None:
        """Return the events of a fair cycle through `start`, or None if there is none."""
        starved = self.get_obligations(start)
        for current in deadline.limit(self.edges):
            if not starved:
                break
            starved &= self.get_obligations(current)
            starved -= {
                obligation
                for event, _ in self.edges[current]
                for obligation in self.find_fulfilled(current, event, starved)
            }
        if starved:
            return None
        current, events, unmet = start, [], self.get_obligations(start)
        while unmet:
            path = self.find_path(current, partial(self.find_discharged, unmet=unmet))
            for index, event, successor in path:
                unmet = unmet - self.find_discharged(index, event, successor, unmet)
                events.append(event)
                current = successor
        if current != start or not events:
            events += [event for _, event, _ in self.find_path(current, lambda *edge: edge[2] == start)]
        return events

    def find_path(self, start: int, is_goal: Callable[[int, Event, int], object]) -> list[Edge]:
        """Return a shortest path from `start` whose last edge satisfies `is_goal`. There must be one."""

        def list_edges(source: int) -> list[tuple[Edge, int]]:
            return [((source, event, target), target) for event, target in self.edges[source]]

        paths = iter_shortest_paths(start, list_edges)
        return next([*path, edge] for end, path in paths for edge, _ in list_edges(end) if is_goal(*edge))

    def get_obligations(self, index: int) -> set[Obligation]:
        """Return the obligations that are enabled at live nodes in a configuration."""
        graph = self.graph
        obligations = {_to_obligation(e) for e, _ in graph.edges[index] if not isinstance(e, FAULTS)}
        if self.counts_blocked_timers:
            for i in graph.system.nodes:
                obligations |= {(Timeout, i, name) for name in graph.local(index, i).timers}
        return obligations

    def find_discharged(self, current: int, event: Event, successor: int, unmet: set[Obligation]) -> set[Obligation]:
        """Return the obligations in `unmet` that an event fulfills or disables."""
        return self.find_fulfilled(current, event, unmet) | (unmet - self.get_obligations(successor))

    def find_fulfilled(self, current: int, event: Event, unmet: set[Obligation]) -> set[Obligation]:
        """Return the obligations in `unmet` that an event fulfills: its own, and any timers it rearms."""
        obligations = {_to_obligation(event)} & unmet
        timers = {obligation for obligation in unmet if obligation[:2] == (Timeout, event.node)}
        if timers - obligations:
            reaction, _ = self.graph.system.react(self.graph.configuration(current), event, within_budget=False)
            armed = {name for name, after in reaction.timer_updates if after is not None}
            obligations |= {obligation for obligation in timers if obligation[2] in armed}
        return obligations


def _to_obligation(event: Event) -> Obligation:
    match event:
        case Deliver(envelope):
            return Deliver, envelope
        case Propose(node, value):
            return Propose, node, value
        case Timeout(node, name):
            return Timeout, node, name
    raise AssertionError(f"fairness does not apply to {event!r}")
