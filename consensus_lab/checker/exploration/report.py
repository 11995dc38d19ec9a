"""Turn a state graph into a `Report` that claims no more than the search established."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from typing import TYPE_CHECKING, Any

from consensus_lab.checker.exploration.engine.bounds import OUT_OF_TIME, OutOfTime
from consensus_lab.checker.exploration.engine.successors import StateSpace
from consensus_lab.checker.exploration.liveness import describe_blocked_timers
from consensus_lab.checker.exploration.reductions.property_reads import get_reads, restrict_view
from consensus_lab.checker.probing import Probe
from consensus_lab.checker.results import Report, Result
from consensus_lab.model.events import FAULTS
from consensus_lab.model.local_state import LocalState
from consensus_lab.model.node import Node
from consensus_lab.model.properties import LeadsTo, Property, evaluate
from consensus_lab.model.run import Run
from consensus_lab.model.support.text import format_count
from consensus_lab.model.system import System

if TYPE_CHECKING:
    from consensus_lab.checker.exploration.state_graph import StateGraph

SAMPLED_PATHS = 10  # searched for channels that grow
GROWING_SIZES = 12  # a field with more sizes than this may be unbounded
CONTAINERS = (str, bytes, tuple, list, set, frozenset, dict)
HANDLERS = ("propose", "receive", "timeout", "restart")
STOP_REASONS = {
    None: "search incomplete; raise max_states",
    "time": OUT_OF_TIME,
    "interrupted": "search interrupted; call resume() to continue",
    "violation": "search stopped at the first violation; call resume() to continue",
    "settled": "search stopped because every property is violated; call resume() to continue",
    "memory": "search incomplete (the engine's memory is full); check a smaller system",
}


def build_report(graph: StateGraph) -> Report:
    """Build a report with one result for each of the graph's properties."""
    results = tuple(_build_result(graph, prop) for prop in graph.properties)
    if obstacle := _explain_tight_bound(graph):
        results = tuple(
            result if result.run else Result(result.name, "inconclusive", graph.system, obstacle) for result in results
        )
    size = format_count(len(graph), "configuration")
    coverage = f"all {size} explored" if len(graph) > 1 else f"{size} explored"
    if not graph.complete:
        coverage = f"stopped after {size}"
        if graph._search.stop_reason == "settled":
            coverage += " because every result was known"
        elif graph.explored_depth:
            coverage += f", covering every run of up to {format_count(graph.explored_depth, 'step')}"
    searches = [
        f"{'all ' * search.complete}{format_count(search.histories, 'history', 'histories')} checked"
        for search in graph._search.histories.values()
    ]
    coverage = "; ".join(searches if 0 < len(searches) == len(results) else [coverage, *searches])
    if len(graph._start):
        coverage += f", starting after step {len(graph._start)}"
    notes = _describe_unused_handlers(graph._space) if graph.complete and not len(graph._start) else ()
    return Report(results, graph.system, coverage, notes, str(graph._search.constraint or ""))


def _explain_tight_bound(graph: StateGraph) -> str:
    """Say whether the bound excludes every first step or a whole class of messages, or return "" if it doesn't."""
    space, keys, advice = graph._space, graph._parents, "raise capacity or loosen bound"
    if not space.has_cut or graph._expanded < len(graph):
        return ""
    first = [key for event, key in space.steps(next(iter(keys))) if not isinstance(event, FAULTS)]
    if first and all(map(space.is_cut, first)):
        return f"every first step leaves the bound; {advice}"
    # Only a search with a capacity is sure to keep every message, so that reduction can't change the answer.
    has_capacity = graph._search.constraint and graph._search.constraint.capacity
    for name, mask in sorted(space.group_messages().items()) if has_capacity else ():
        if all(space.is_cut(key) for key in keys if key & mask) and any(key & mask for key in keys):
            return f"no {name} message is ever delivered, because sending one leaves the bound; {advice}"
    return ""


def _describe_unused_handlers(space: StateSpace) -> tuple[str, ...]:
    """Return a note that lists the handlers that never ran in a fully explored `space`, if there are any."""
    system = space.system
    ran = {getattr(system.classes[i], name) for i, name in system.runner.called}
    unused = [
        f"{cls.__name__}.{name}"
        for cls in dict.fromkeys(system.classes)
        for name in HANDLERS
        if getattr(cls, name) not in {getattr(Node, name), *ran}
    ]
    return (f"Handlers that never ran: {', '.join(unused)}",) if unused else ()


def _build_result(graph: StateGraph, prop: Property) -> Result:
    result = graph._checks[prop.name]
    if result.run or prop.needs_history:
        return result
    if prop.name in graph.violations:
        return Result(prop.name, "violated", graph.system, "never happens in any schedule")
    try:
        obstacle = _explain_inconclusive(graph, prop, result.reason)
    except OutOfTime:
        obstacle = OUT_OF_TIME
    if obstacle and graph.interrupted:  # Ctrl-C also ends the analysis, by making its deadline pass
        obstacle = STOP_REASONS["interrupted"]
    return Result.from_obstacle(prop, graph.system, obstacle)


def _explain_inconclusive(graph: StateGraph, prop: Property, known_obstacle: str) -> str:
    """Return why a property without a counterexample may still not hold, or "" if it does hold."""
    if graph._expanded < len(graph):
        reason = graph._search.stop_reason
        return reason in (None, "time", "memory") and _describe_growth(graph) or STOP_REASONS[reason]
    if prop.sometimes and graph._space.has_cut:
        return "never happens within the bound; loosen it"
    if graph._ignores_timers or find_blocked_run(graph, prop) is not None:
        return describe_blocked_timers(graph.system)
    return known_obstacle or ("" if _is_exercised(graph, prop) else prop.vacuous_reason)


def _describe_growth(graph: StateGraph) -> str:
    """Say what seems to make the state space infinite and how to bound it, or return "" if nothing does."""
    space, scanner, system = graph._space, graph._scanner, graph.system
    if graph._search.constraint:
        return ""
    indices = range(len(graph) - 1, len(graph) // 2, -1 - len(graph) // (2 * SAMPLED_PATHS))
    for index in () if system.network.retains_messages else indices:
        latest = {}
        for key in scanner.path_to_root(scanner.get_key(index)):
            later = latest.get(key & ~space.message_mask, key)
            if later != key and later & key == key:  # the steps between them only add messages, so they can repeat
                return "search incomplete: the channels can grow forever; limit them, for example with capacity=2"
            latest[key & ~space.message_mask] = key
    for i in system.nodes:
        if field := next(_find_growing_fields(system, i, space._codes[i]), None):
            advice = STOP_REASONS[graph._search.stop_reason]
            return f"{advice}, or if {system.names[i]}.{field} can grow forever, limit it with bound=lambda c: ..."
    return ""


def _find_growing_fields(system: System, node: int, states: Collection[LocalState]) -> Iterator[str]:
    """Yield the fields that have many sizes in `states`, or that get a new value each time an unlimited timer fires."""
    names, limit = system.classes[node].state_defaults, max(GROWING_SIZES, system.n + 1)
    columns = zip(names, zip(*(local.fields for local in states)))
    yield from (name for name, values in columns if len(set(map(_measure, values))) > limit)
    path, probe = [local for local in states if local.timers and system.budgets.timeouts is None][:1], Probe(system)
    while 0 < len(path) <= limit and path[-1].timers:
        if not (outcomes := probe(node, path[-1], ("timeout", path[-1].timers[0]))):
            break
        path.append(outcomes[0][1].local)
    columns = zip(names, zip(*(local.fields for local in path)))
    yield from (name for name, values in columns if len(set(values)) > limit)


def _measure(value: Any) -> int:
    """Return the value of an integer or the length of a built-in container, and 0 for anything else."""
    if issubclass(type(value), CONTAINERS):  # not isinstance, since a frozen object reports its user's class
        return len(value)
    return value if type(value) is int else 0


def find_blocked_run(graph: StateGraph, prop: Property) -> Run | None:
    """Return a run that ends with `prop` still waiting only because the timeout budget is spent, or None."""
    space = graph._space
    if not prop.eventual or isinstance(prop, LeadsTo) or graph.system.budgets.timeouts is None or not space.has_timers:
        return None  # a leads-to property depends on the whole run, so `check_liveness` handles it
    ends = filter(space.is_out_of_timeouts, graph._deadline.limit(graph._parents))
    for key in ends:
        if evaluate(prop, prop.is_waiting, restrict_view(prop, space.decode(key))):
            return graph._drain(graph._run_to(key))
    return None


def _is_exercised(graph: StateGraph, prop: Property) -> bool:
    """Return whether the premise of `prop` occurs in any configuration."""
    if any(evaluate(prop, prop.is_exercised, configuration) for configuration in graph._start.configurations):
        return True
    keys = graph._iter_distinct_states(get_reads(prop))
    return any(evaluate(prop, prop.is_exercised, restrict_view(prop, graph._space.decode(key))) for key in keys)
