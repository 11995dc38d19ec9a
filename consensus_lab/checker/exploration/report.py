"""Turn an analysis into a `Report` that claims no more than the search established."""

from collections.abc import Collection, Iterator
from typing import Any

from consensus_lab.checker.exploration.analysis import Analysis
from consensus_lab.checker.exploration.engine.bounds import OUT_OF_TIME, OutOfTime
from consensus_lab.checker.exploration.engine.successors import StateSpace
from consensus_lab.checker.exploration.liveness import describe_blocked_timers
from consensus_lab.checker.probing import Probe
from consensus_lab.checker.results import Report, Result
from consensus_lab.model.events import FAULTS
from consensus_lab.model.local_state import LocalState
from consensus_lab.model.node import Node
from consensus_lab.model.properties import Property
from consensus_lab.model.support.text import format_count
from consensus_lab.model.system import System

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
}


def build_report(analysis: Analysis) -> Report:
    """Build a report with one result for each property."""
    results = tuple(_build_result(analysis, prop) for prop in analysis.properties)
    if obstacle := _explain_tight_bound(analysis):
        results = tuple(
            result if result.run else Result(result.name, "inconclusive", analysis.system, obstacle)
            for result in results
        )
    is_whole = analysis.complete and not len(analysis.start)
    notes = _describe_unused_handlers(analysis.space) if is_whole else ()
    return Report(results, analysis.system, _describe_coverage(analysis), notes, str(analysis.state.constraint or ""))


def _describe_coverage(analysis: Analysis) -> str:
    """Say how many configurations were checked."""
    size = format_count(len(analysis.parents), "configuration")
    if analysis.complete:
        coverage = f"all {size} explored" if len(analysis.parents) > 1 else f"{size} explored"
    elif analysis.state.stop_reason == "settled":
        coverage = f"stopped after {size} because every result was known"
    elif depth := analysis.explored_depth:
        coverage = f"stopped after {size}, covering every run of up to {format_count(depth, 'step')}"
    else:
        coverage = f"stopped after {size}"
    return f"{coverage}, starting after step {len(analysis.start)}" if len(analysis.start) else coverage


def _explain_tight_bound(analysis: Analysis) -> str:
    """Say whether the bound excludes every first step or a whole class of messages, or return "" if it doesn't."""
    space, keys, advice = analysis.space, analysis.parents, "raise capacity or loosen bound"
    if not space.has_cut or analysis.expanded < len(analysis.parents):
        return ""
    first = [key for event, key in space.steps(next(iter(keys))) if not isinstance(event, FAULTS)]
    if first and all(map(space.is_cut, first)):
        return f"every first step leaves the bound; {advice}"
    # Only a search with a capacity is sure to keep every message, so that reduction can't change the answer.
    has_capacity = analysis.state.constraint and analysis.state.constraint.capacity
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


def _build_result(analysis: Analysis, prop: Property) -> Result:
    result = analysis.checks[prop.name]
    if result.run:
        return result
    if prop.sometimes and analysis.has_every_run:
        return Result(prop.name, "violated", analysis.system, "never happens in any schedule")
    try:
        obstacle = _explain_inconclusive(analysis, prop, result.reason)
    except OutOfTime:
        obstacle = OUT_OF_TIME
    if obstacle and analysis.interrupted:  # Ctrl-C also ends the analysis, by making its deadline pass
        obstacle = STOP_REASONS["interrupted"]
    return Result.from_obstacle(prop, analysis.system, obstacle)


def _explain_inconclusive(analysis: Analysis, prop: Property, known_obstacle: str) -> str:
    """Return why a property without a counterexample may still not hold, or "" if it does hold."""
    if analysis.expanded < len(analysis.parents):
        reason = analysis.state.stop_reason
        return reason in (None, "time") and _describe_growth(analysis) or STOP_REASONS[reason]
    if prop.sometimes and analysis.space.has_cut:
        return "never happens within the bound; loosen it"
    if analysis.ignores_timers or analysis.find_blocked_run(prop) is not None:
        return describe_blocked_timers(analysis.system)
    return known_obstacle or ("" if analysis.is_exercised(prop) else prop.vacuous_reason)


def _describe_growth(analysis: Analysis) -> str:
    """Say what seems to make the state space infinite and how to bound it, or return "" if nothing does."""
    space, scanner, system = analysis.space, analysis.scanner, analysis.system
    if analysis.state.constraint:
        return ""
    size = len(analysis.parents)
    indices = range(size - 1, size // 2, -1 - size // (2 * SAMPLED_PATHS))
    for index in () if system.network.retains_messages else indices:
        latest = {}
        for key in scanner.path_to_root(scanner.get_key(index)):
            later = latest.get(key & ~space.message_mask, key)
            if later != key and later & key == key:  # the steps between them only add messages, so they can repeat
                return "search incomplete: the channels can grow forever; limit them, for example with capacity=2"
            latest[key & ~space.message_mask] = key
    for i in system.nodes:
        if field := next(_find_growing_fields(system, i, space.list_locals(i)), None):
            advice = STOP_REASONS[analysis.state.stop_reason]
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
