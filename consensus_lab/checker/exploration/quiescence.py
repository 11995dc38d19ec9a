"""Complete and shorten runs to quiescent states when the search omits dead messages.

On a reliable network, a run is not quiescent until its dead messages have been delivered too, so a shortest path in the
reduced graph may not be a shortest run. Each edge therefore costs 1 plus the number of dead messages it omits, and
Dijkstra's algorithm (1959, https://doi.org/10.1007/BF01386390) finds the cheapest path. Messages to nodes that end up
crashed cost nothing, so each vertex pairs an encoded state with the set of nodes that will be down at the end.
"""

from collections.abc import Iterable, Iterator

from consensus_lab.checker.exploration.engine.bounds import Deadline
from consensus_lab.checker.exploration.engine.encoding import LiveMessages
from consensus_lab.checker.exploration.engine.successors import StateSpace
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.events import Deliver, Envelope, Event
from consensus_lab.model.run import Run
from consensus_lab.model.system import System

Vertex = tuple[int, frozenset[int]]


def drain(system: System, events: Iterable[Event], keep: LiveMessages | None = None) -> list[Event]:
    """Return `events` followed by every remaining delivery that has no effect.

    Nothing is added on a network that keeps delivered messages, where such deliveries are not events. If a handler
    makes choices, its first outcome is used. Messages that `keep` considers live stay in flight.
    """
    events = list(events)
    if system.network.retains_messages:
        return events
    config = Run(system, events).last
    while delivery := _find_noop_delivery(system, config, keep):
        events.append(system.expand_choices(config, delivery)[0])
        config = system.step(config, events[-1])
    return events


def _find_noop_delivery(system: System, config: Configuration, keep: LiveMessages | None) -> Deliver | None:
    """Return an enabled delivery that has no effect, or None."""
    for sender, i, message, _ in system.deliverable(config):
        if keep and (sender, i, message) in keep(i, config.local_states[i]):
            continue
        if not system.has_effect(i, config.local_states[i], sender, message):
            return Deliver(Envelope(sender, i, message))
    return None


def find_shortest_schedules(
    space: StateSpace, start: int, ends: Iterable[int], max_events: int, deadline: Deadline
) -> dict[int, list[Event]]:
    """Map each quiescent state in `ends` to a shortest schedule, if it needs fewer than `max_events` events.

    The final deliveries of dead messages count toward the length but are not included.
    """
    goals = {}
    for end in ends:
        goals.setdefault(space.canonicalize_pair(end, _get_crashed_nodes(space, end)), []).append(end)
    parents = _run_dijkstra(space, start, set(goals), max_events, deadline)
    return {
        end: _reconstruct_schedule(space, parents, goal, end)
        for goal, orbit in goals.items()
        if goal in parents
        for end in deadline.limit(orbit)
    }


def _get_crashed_nodes(space: StateSpace, key: int) -> frozenset[int]:
    return frozenset(i for i in space.system.nodes if not space.local(i, key).up)


def _run_dijkstra(
    space: StateSpace, start: int, goals: set[Vertex], max_events: int, deadline: Deadline
) -> dict[Vertex, Vertex | None]:
    """Return the parent of each vertex in a shortest-path tree, stopping once all goals are reached."""
    sources = dict.fromkeys(space.canonicalize_pair(start, down) for _, down in goals)
    buckets, cost = [[] for _ in range(max_events)], dict.fromkeys(sources, 0)
    parents, remaining, settled = dict.fromkeys(sources), set(goals), set()
    buckets[0] = list(sources)
    for distance, bucket in enumerate(buckets):
        for vertex in deadline.limit(bucket):  # never grows during the loop, since every edge costs at least 1
            if vertex in settled:
                continue
            settled.add(vertex)
            remaining.discard(vertex)
            for successor, weight in _iter_weighted_edges(space, *vertex):
                total = distance + weight
                if total < cost.get(successor, max_events):
                    cost[successor], parents[successor] = total, vertex
                    buckets[total].append(successor)
        if not remaining:
            break
    return {vertex: parent for vertex, parent in parents.items() if vertex in settled}


def _iter_weighted_edges(space: StateSpace, key: int, down: frozenset[int]) -> Iterator[tuple[Vertex, int]]:
    for _, successor, dead_count in space.iter_weighted_steps(key, down):
        yield space.canonicalize_pair(successor, down), 1 + dead_count


def _reconstruct_schedule(
    space: StateSpace, parents: dict[Vertex, Vertex | None], vertex: Vertex | None, end: int
) -> list[Event]:
    """Return the events on the shortest path to `vertex`, with the nodes permuted so that it ends in `end`."""
    vertices = []
    while vertex is not None:
        vertices.append(vertex)
        vertex = parents[vertex]
    *rest, (key, down) = vertices
    keys, events = [key], []
    for next_vertex in reversed(rest):
        choices = [(dead_count, successor) for _, successor, dead_count in space.iter_weighted_steps(keys[-1], down)
                   if space.canonicalize_pair(successor, down) == next_vertex]  # fmt: skip
        keys.append(min(choices)[1])
    down, path = _get_crashed_nodes(space, end), space.permute_path(keys, end)
    for current, successor in zip(path, path[1:]):
        steps = [step for step in space.iter_weighted_steps(current, down) if step[1] == successor]
        events.append(min(steps, key=lambda step: step[2])[0])
    return events
