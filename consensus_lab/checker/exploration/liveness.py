"""Check liveness properties: Termination and `leads_to`.

The search starts wherever the property begins to wait for something and follows only configurations in which it is
still waiting. A counterexample ends in a quiescent state or a fair cycle. A run that stalls only because the timeout
budget is spent is no counterexample, but it keeps the property from being proved.

A bound is treated in the same way. An event that leaves the bound is still an obligation, so cutting it off never
creates a counterexample. If a run has no fair way to continue without such an event, the property is not proved. The
exception is a *backlog*: a run that could still succeed if only it hadn't filled the channels, which is exactly what a
bound on the messages assumes away.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator
from heapq import heapify, heappop, heappush
from itertools import filterfalse

from consensus_lab.checker.exploration.engine.bounds import Deadline
from consensus_lab.checker.exploration.engine.property_reads import get_reads, restrict_view
from consensus_lab.checker.exploration.engine.successors import StateSpace
from consensus_lab.checker.exploration.fair_cycles import Fairness, find_cyclic_components
from consensus_lab.checker.exploration.graph_algorithms import find_sccs
from consensus_lab.checker.exploration.labeled_graph import LabeledGraph
from consensus_lab.checker.exploration.quiescence import drain, list_losses
from consensus_lab.checker.results import Result
from consensus_lab.model.events import Deliver, Event
from consensus_lab.model.properties import LeadsTo, Property, evaluate, is_repeat
from consensus_lab.model.run import Run
from consensus_lab.model.system import System

MAX_CYCLE_STATES = 500_000  # caps memory: a labeled graph takes over 1 KB per configuration
LEAVES_BOUND = "a run has to leave the bound while it is still waiting; loosen the bound, or look for a livelock"


def check_liveness(graph: LabeledGraph, start: Run, prop: Property, deadline: Deadline) -> Result:
    """Search `graph` for an extension of `start` that violates `prop`, preferring a shortest finite one to a cycle."""
    system, pending = start.system, _PendingStates(graph, start, prop, deadline)
    ranks = {index: rank for rank, index in enumerate(pending)}
    fairness = Fairness(graph, deadline)
    if isinstance(prop, LeadsTo):  # other properties can judge a quiescent state by itself; see `StateGraph.stuck`
        for index in filter(fairness.can_stop, deadline.limit(pending)):
            events = drain(system, [*start.events, *pending.schedule(index)])
            return Result.from_counterexample(prop, start.then(*events[len(start) :]))
    components = find_cyclic_components(graph, deadline)
    if cycle := fairness.find_cycle(components, ranks):
        events = _build_lasso(graph, system, [*start.events, *pending.schedule(cycle[0])], cycle[1])
        run = start.then(*events[len(start) :])
        if prop.violation(run):
            return Result.from_counterexample(prop, run)
        return Result.from_obstacle(prop, system, "some fair runs never end; use leads_to")

    def is_blocked(excused: Fairness, ranks: dict[int, int]) -> bool:
        """Return whether a run stops or loops while it waits, once the events that can't happen are `excused`."""
        stops = any(excused.can_stop(index) and not fairness.can_stop(index) for index in deadline.limit(ranks))
        return stops or excused.find_cycle(components, ranks) is not None

    can_run_out = system.budgets.timeouts is not None and graph.space.has_timers
    if can_run_out and is_blocked(Fairness(graph, deadline, ignore_blocked_timers=True), ranks):
        return Result.from_obstacle(prop, system, describe_blocked_timers(system))
    if cut := set(filter(graph.is_cut, deadline.limit(pending))):
        for index in _find_backlogs(graph, pending, deadline):
            del ranks[index]
        if len(cut) == len(pending) or is_blocked(
            Fairness(graph, deadline, ignore_blocked_timers=True, excused_targets=cut), ranks
        ):
            return Result.from_obstacle(prop, system, LEAVES_BOUND)
    if graph.complete:
        return Result(prop.name, "holds", system)
    advice = "set or raise seconds" if len(graph) < MAX_CYCLE_STATES else "check a smaller system"
    return Result.from_obstacle(prop, system, f"too many configurations to rule out a livelock; {advice}")


def _build_lasso(graph: LabeledGraph, system: System, prefix: list[Event], cycle: list[Event]) -> list[Event]:
    """Return the schedule to the end of a cycle, accounting for messages that are lost or that `graph` discards."""
    if system.network.retains_messages:
        # Ignored messages stay in flight, so if the first lap sends new ones, only the second returns to its start.
        run = Run(system, prefix + cycle)
        if not is_repeat(run.configurations[len(prefix)], run.last):
            prefix, run = prefix + cycle, run.then(*cycle)
        used = {record.envelope for record in run.message_records if record.sent > len(prefix)}
        used |= {event.envelope for event in cycle if isinstance(event, Deliver)}
        return prefix + [loss for loss in list_losses(run.rewind(len(prefix))) if loss.envelope not in used] + cycle
    if graph.space.reduction is None:
        return prefix + cycle
    prefix = drain(system, prefix, graph.space)
    return drain(system, prefix + cycle, graph.space)


def _find_backlogs(graph: LabeledGraph, pending: Collection[int], deadline: Deadline) -> Iterator[int]:
    """Yield the configurations that can't reach the response within the bound, but could with some messages removed."""
    if not (graph.space.constraint and graph.space.constraint.read_mask & graph.space.message_mask):
        return
    can_succeed = graph.propagate_backward([index not in pending for index in range(len(graph))], faults=False)
    successful = defaultdict(list)
    for index in filter(can_succeed.__getitem__, pending):
        successful[graph.cache_key(index, with_messages=False)].append(graph.cache_key(index, with_messages=True))
    for index in deadline.limit(filterfalse(can_succeed.__getitem__, pending)):
        key = graph.cache_key(index, with_messages=True)
        if any(other & key == other for other in successful[graph.cache_key(index, with_messages=False)]):
            yield index


def describe_blocked_timers(system: System) -> str:
    """Explain that the timeout budget made a check inconclusive."""
    if budget := system.budgets.timeouts:  # timers can fire too early, so any finite budget may run out
        return f"a run used up its timeouts (timeouts={budget}); set timeouts=None"
    return "timers never fired (timeouts=0); raise timeouts"


def may_have_cycle(space: StateSpace, deadline: Deadline) -> bool:
    """Return False if the handler calls made so far cannot form a fault-free cycle.

    In a cycle, each node returns to its own state and each consumed message is sent again. Discarding the steps that
    fail either test often leaves none, and is much cheaper than searching the state graph.
    """
    steps = list(deadline.limit(space.iter_repeatable_steps()))
    while steps:
        edges = defaultdict(list)
        for step in steps:
            edges[step.before].append(step.after)
        component = {state: k for k, states in enumerate(find_sccs(list(edges), edges, deadline)) for state in states}
        available = {None, *(message for step in steps for message in step.sent)}
        kept = [
            step for step in steps if component[step.before] == component[step.after] and step.consumed in available
        ]
        if len(kept) == len(steps):
            return True
        steps = kept
    return False


class _PendingStates(dict):
    """The configurations in which a response can be outstanding, nearest first, mapped to (parent, event)."""

    def __init__(self, graph: LabeledGraph, start: Run, prop: Property, deadline: Deadline) -> None:
        super().__init__()
        self._graph, self._prop, self._cache = graph, prop, {}
        heap, starts_pending = [], isinstance(prop, LeadsTo) and prop.find_pending(start)[0] is not None
        for index in deadline.limit(range(len(graph))):
            has_trigger, has_response = self._evaluate(index)
            if (has_trigger or index == 0 and starts_pending) and not has_response:
                heap.append((graph.depth(index), len(heap), index, None))
        heapify(heap)
        count = len(heap)
        while heap:
            depth, _, current, edge = heappop(heap)
            if current in self:
                continue
            deadline.check()
            self[current] = edge
            for event, successor in graph.edges[current] if current < len(graph.edges) else ():
                if successor not in self and not self._evaluate(successor)[1]:
                    heappush(heap, (depth + 1, count := count + 1, successor, (current, event)))

    def schedule(self, index: int) -> list[Event]:
        """Return a shortest schedule that reaches a configuration with the response outstanding."""
        events = []
        while self[index] is not None:
            index, event = self[index]
            events.append(event)
        return [*self._graph.schedule(index), *events[::-1]]

    def _evaluate(self, index: int) -> tuple[bool, bool]:
        """Return whether the property starts waiting in a configuration, and whether it stops."""
        prop = self._prop
        key = self._graph.cache_key(index, get_reads(prop) == "messages")
        if key not in self._cache:
            config = restrict_view(prop, self._graph.configuration(index))
            if isinstance(prop, LeadsTo):
                self._cache[key] = prop.is_triggered(config), prop.has_response(config)
            else:
                self._cache[key] = True, not evaluate(prop, prop.is_waiting, config)
        return self._cache[key]
