"""Find fair cycles, which are counterexamples to liveness.

Repeating a cycle forever gives an infinite run. Each message to a live node, armed timer and planned proposal is an
*obligation*. A cycle is weakly fair if every obligation either happens in it or is disabled somewhere in it. It is
enough to test each strongly connected component as a whole: an obligation that is always enabled and never happens in a
component is also unmet in every cycle within it.

Faults are never obligations, and a cycle has none, because liveness is only promised once they stop. Resetting a timer
counts as its happening, since a heartbeat may rightly put off an election forever. A timer that can't fire only because
the system's ``timeouts`` limit is used up remains an obligation, since a real one would fire.

A lossy network has fair-loss links: a message is an obligation only in a cycle that sends it. If a component starves
such a message, a fair cycle may still remain among the edges that don't send it. See Emerson and Lei, "Modalities for
Model Checking" (1987), https://doi.org/10.1016/0167-6423(87)90036-0.

For example, A resends Ping at each timeout, and B has yet to receive one. The cycle "A times out" *starves* Ping, and
also sends it, so it is unfair. If A had sent Ping once and now only counts time, the same cycle would be fair.

Configurations are identified by their index in a `LabeledGraph`.
"""

from collections.abc import Callable, Container, Mapping
from functools import partial
from typing import NamedTuple

from consensus_lab.checker.exploration.engine.bounds import NO_DEADLINE, Deadline
from consensus_lab.checker.exploration.graph_algorithms import find_sccs, iter_shortest_paths
from consensus_lab.checker.exploration.labeled_graph import LabeledGraph
from consensus_lab.model.events import FAULTS, Deliver, Event, Propose, Timeout, get_choices, to_handler_call
from consensus_lab.model.local_state import Reaction
from consensus_lab.model.values import Value, strict_equal

Edge = tuple[int, Event, int]  # source, event, target
Edges = dict[int, list[tuple[Event, int]]]  # part of a graph: the (event, target) pairs of each source


class Obligation(NamedTuple):
    """A delivery, proposal or timeout at `node`, whatever its handler chooses."""

    kind: type
    node: int
    subject: Value  # the message, the proposed value or the timer's name
    sender: int | None = None


def find_cyclic_components(graph: LabeledGraph, deadline: Deadline = NO_DEADLINE) -> list[list[int]]:
    """Return the strongly connected components that contain a fault-free cycle."""
    expanded = len(graph.edges)  # the edges of later configurations are unknown
    edges = [
        [target for event, target in outgoing if not isinstance(event, FAULTS) and target < expanded]
        for outgoing in deadline.limit(graph.edges)
    ]
    return [
        component
        for component in find_sccs(range(expanded), edges, deadline)
        if len(component) > 1 or component[0] in edges[component[0]]
    ]


class Fairness:
    """The obligations of the configurations in `graph`, and the runs that meet them.

    Two options excuse some obligations, so that a caller can ask whether a run is held up only by the search's limits.

    Parameters
    ----------
    graph : LabeledGraph
        The configurations and events.
    deadline : Deadline
        When to give up with OutOfTime.
    ignore_blocked_timers : bool
        Whether to excuse an armed timer that can't fire because the timeout budget is spent.
    excused_targets : container of int
        An event that leads to one of these configurations is excused.
    """

    def __init__(
        self,
        graph: LabeledGraph,
        deadline: Deadline = NO_DEADLINE,
        ignore_blocked_timers: bool = False,
        excused_targets: Container[int] = (),
    ) -> None:
        self._graph, self._deadline, self._excused_targets = graph, deadline, excused_targets
        self._counts_blocked_timers = graph.system.budgets.timeouts is not None and not ignore_blocked_timers

    def can_stop(self, index: int) -> bool:
        """Return whether a fair run can end in a configuration, because all that is left may be lost."""
        has_known_edges = index < len(self._graph.edges) and not self._graph.is_cut(index)  # cut: outside the bound
        return has_known_edges and all(map(self._is_losable, self._get_obligations(index)))

    def find_cycle(self, components: list[list[int]], ranks: Mapping[int, int]) -> tuple[int, list[Event]] | None:
        """Return the start and the events of a fair cycle, or None if there is none.

        `components` comes from `find_cyclic_components`. The cycle stays among the configurations in `ranks`, and
        starts at one with as low a rank as possible. Ranking them by distance gives a short counterexample.
        """
        members = {index for component in components for index in component if index in ranks}
        edges = {
            index: [(event, target) for event, target in self._graph.edges[index] if not isinstance(event, FAULTS)]
            for index in self._deadline.limit(sorted(members))
        }
        stack = self._split(edges, ranks.__getitem__)
        while stack:
            component = stack.pop()
            starved = self._find_starved(component)
            if not all(map(self._is_losable, starved)):  # every cycle in it is unfair
                continue
            remaining = self._remove_senders(component, starved) if starved else component
            if remaining == component:  # it starves nothing that it sends, so it is fair
                start = min(component, key=ranks.__getitem__)
                return start, self._build_cycle(component, start)
            stack += self._split(remaining, ranks.__getitem__)  # a cycle that doesn't send those may still be fair
        return None

    def _remove_senders(self, component: Edges, messages: set[Obligation]) -> Edges:
        """Return a component without the edges that send any of `messages`."""
        return {
            source: [edge for edge in outgoing if messages.isdisjoint(self._get_sent(source, edge[0]))]
            for source, outgoing in self._deadline.limit(component.items())
        }

    def _split(self, edges: Edges, rank: Callable[[int], int]) -> list[Edges]:
        """Return the edges within each strongly connected component that has any, with the lowest rank last."""
        targets = {current: [target for _, target in edges[current] if target in edges] for current in edges}
        components = [
            {current: [edge for edge in edges[current] if edge[1] in members] for current in sorted(members)}
            for members in map(set, find_sccs(edges, targets, self._deadline))
        ]
        cyclic = [component for component in components if any(component.values())]
        return sorted(cyclic, key=lambda component: min(map(rank, component)), reverse=True)

    def _find_starved(self, component: Edges) -> set[Obligation]:
        """Return the obligations that are enabled throughout a component and never fulfilled in it."""
        starved = self._get_obligations(next(iter(component)))
        for current, outgoing in self._deadline.limit(component.items()):
            if not starved:
                break
            starved &= self._get_obligations(current)
            for event, _ in outgoing:
                starved -= self._find_fulfilled(current, event, starved)
        return starved

    def _build_cycle(self, component: Edges, start: int) -> list[Event]:
        """Return the events of a fair cycle through `start`. The component as a whole must be fair.

        Only what is enabled at `start` can stay enabled all the way around. So the cycle walks to the nearest edge that
        discharges one of those obligations, until none is left, and then walks back. Such an edge exists, or else
        the component would starve that obligation.
        """
        current, events = start, []
        unmet, sent = self._get_obligations(start), set()
        while True:
            # A losable message is owed only once the cycle has sent it.
            if owed := {obligation for obligation in unmet if obligation in sent or not self._is_losable(obligation)}:
                path = _find_path(component, current, partial(self._find_discharged, unmet=owed))
            elif current != start or not events:
                path = _find_path(component, current, lambda source, event, target: target == start)
            else:
                return events
            for source, event, target in path:
                unmet -= self._find_discharged(source, event, target, unmet)
                sent |= self._get_sent(source, event)
                events.append(event)
                current = target

    def _get_obligations(self, index: int) -> set[Obligation]:
        """Return the obligations that are enabled at live nodes in a configuration."""
        graph = self._graph
        edges = (edge for edge in graph.edges[index] if not isinstance(edge[0], FAULTS))
        obligations = {_to_obligation(event) for event, target in edges if target not in self._excused_targets}
        if self._counts_blocked_timers:
            for node in graph.system.nodes:
                obligations |= {Obligation(Timeout, node, name) for name in graph.local(index, node).timers}
        return obligations

    def _is_losable(self, obligation: Obligation) -> bool:
        """Return whether an obligation is a message that the network may lose. One that a node sends itself is not."""
        return self._graph.system.network.faulty and obligation.kind is Deliver and obligation.sender != obligation.node

    def _find_discharged(self, current: int, event: Event, successor: int, unmet: set[Obligation]) -> set[Obligation]:
        """Return the obligations in `unmet` that an event fulfills or disables."""
        return self._find_fulfilled(current, event, unmet) | (unmet - self._get_obligations(successor))

    def _find_fulfilled(self, current: int, event: Event, unmet: set[Obligation]) -> set[Obligation]:
        """Return the obligations in `unmet` that an event fulfills: its own, and any timers it rearms."""
        obligations = {_to_obligation(event)}
        if any(obligation.kind is Timeout and obligation.node == event.node for obligation in unmet):
            updates = self._react(current, event).timer_updates
            obligations |= {Obligation(Timeout, event.node, name) for name, after in updates if after is not None}
        return obligations & unmet

    def _get_sent(self, current: int, event: Event) -> set[Obligation]:
        """Return an obligation for each message that an event sends."""
        return {Obligation(Deliver, to, message, event.node) for to, message in self._react(current, event).sent}

    def _react(self, current: int, event: Event) -> Reaction:
        """Return what the handler of an event sends and which timers it sets, which the graph doesn't store."""
        graph = self._graph
        outcomes = graph.system.runner(event.node, graph.local(current, event.node), to_handler_call(event))
        return next(reaction for choices, reaction in outcomes if strict_equal(choices, get_choices(event)))


def _find_path(edges: Edges, start: int, is_goal: Callable[[int, Event, int], object]) -> list[Edge]:
    """Return a shortest path from `start` whose last edge satisfies `is_goal`. There must be one."""

    def list_edges(source: int) -> list[tuple[Edge, int]]:
        return [((source, event, target), target) for event, target in edges[source]]

    paths = iter_shortest_paths(start, list_edges)
    return next([*path, edge] for end, path in paths for edge, _ in list_edges(end) if is_goal(*edge))


def _to_obligation(event: Event) -> Obligation:
    match event:
        case Deliver(envelope):
            return Obligation(Deliver, envelope.receiver, envelope.message, envelope.sender)
        case Propose(node, value):
            return Obligation(Propose, node, value)
        case Timeout(node, name):
            return Obligation(Timeout, node, name)
    raise AssertionError(f"fairness does not apply to {event!r}")
