"""Complete and shorten runs to quiescent states when the search discards ignored messages.

On a reliable network, a run is not quiescent until those messages have been delivered too, so a shortest path in the
reduced graph may not be a shortest run. A breadth-first search finds one if it pauses for a step after each
message that it discards. Messages to nodes that end up crashed are never delivered, so they cost no pause.
"""

from collections.abc import Collection, Iterable, Iterator

from consensus_lab.checker.exploration.engine.bounds import Deadline
from consensus_lab.checker.exploration.engine.successors import StateSpace
from consensus_lab.checker.exploration.graph_algorithms import iter_shortest_paths
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.events import Deliver, Drop, Envelope, Event
from consensus_lab.model.properties import omit_delivered
from consensus_lab.model.run import Run
from consensus_lab.model.system import System


def drain(system: System, events: Iterable[Event], space: StateSpace | None = None) -> list[Event]:
    """Return `events` followed by every remaining delivery that has no effect.

    If a handler makes choices, its first outcome is used. If `space` is given, the messages that it keeps stay in
    flight. On a lossy network, such deliveries are not events; the messages that would have an effect are lost instead.
    """
    events = list(events)
    if system.network.retains_messages:
        return [*events, *list_losses(Run(system, events))]
    config = Run(system, events).last
    while delivery := _find_noop_delivery(system, config, space):
        events.append(system.expand_choices(config, delivery)[0])
        config = system.step(config, events[-1])
    return events


def list_losses(run: Run) -> list[Drop]:
    """Return a drop for each message that a lossy network has yet to deliver, unless its receiver would ignore it."""
    copies = run.system.deliverable(omit_delivered(run)) if run.system.network.faulty else ()
    return [Drop(Envelope(sender, to, message)) for sender, to, message, _ in copies if sender != to]


def stall(run: Run) -> Run:
    """Return `run` followed by the losses that leave it quiescent, or `run` itself if losses are not enough."""
    system = run.system
    can_stall = system.network.faulty and system.is_quiescent(run.last.with_network(frozenset()))
    return run.then(*list_losses(run)) if can_stall else run


def _find_noop_delivery(system: System, config: Configuration, space: StateSpace | None) -> Deliver | None:
    """Return an enabled delivery that has no effect, or None."""
    kept = space.decode(space.reduce_verified(space.encode(config))).network if space else ()
    for copy in system.deliverable(config):
        sender, i, message, _ = copy
        if copy not in kept and not system.has_effect(i, config.local_states[i], sender, message):
            return Deliver(Envelope(sender, i, message))
    return None


def iter_shortest_schedules(
    space: StateSpace, start: int, down: Collection[int], max_events: int, deadline: Deadline
) -> Iterator[tuple[int, list[Event]]]:
    """Yield each encoded state that takes fewer than `max_events` events, nearest first, with a shortest schedule.

    The final deliveries of discarded messages count toward the length but are not included. Those to the nodes in
    `down` don't count.
    """

    def iter_edges(vertex: tuple[int, int]) -> Iterator[tuple[Event | None, tuple[int, int]]]:
        deadline.check()
        key, unpaid = vertex
        if unpaid:
            yield None, (key, unpaid - 1)
            return
        for event, whole in space.unreduced_steps(key):
            successor = space.reduce(whole, key)
            discarded = (whole ^ successor) & ~sum(space.inbox_masks[node] for node in down)
            yield event, (successor, discarded.bit_count())

    for (key, unpaid), path in iter_shortest_paths((start, 0), iter_edges):
        if len(path) >= max_events:
            return
        if not unpaid:
            yield key, [event for event in path if event is not None]
