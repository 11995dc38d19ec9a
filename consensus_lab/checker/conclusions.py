"""Turn an analysis into a `Report` that claims no more than the search established, and says why not more."""

from collections import deque
from collections.abc import Collection, Iterator
from typing import Any

from consensus_lab.checker.deadline import OutOfTime
from consensus_lab.checker.evidence import Analysis
from consensus_lab.checker.liveness import describe_blocked_timers, has_fewer_messages
from consensus_lab.checker.predicates import get_view
from consensus_lab.checker.probing import probe
from consensus_lab.checker.results import Report, Result
from consensus_lab.model.events import Crash
from consensus_lab.model.node import HANDLERS, Node
from consensus_lab.model.properties import Property
from consensus_lab.model.run import Run
from consensus_lab.model.runner import Runner
from consensus_lab.model.states import LocalState
from consensus_lab.model.system import System
from consensus_lab.model.text import format_count
from consensus_lab.model.transitions import StateSpace
from consensus_lab.model.values import thaw

SAMPLED_PATHS = 10  # searched for channels that grow
GROWING_SIZES = 12  # a field with more sizes than this may be unbounded
STOP_REASONS = {
    None: "search incomplete; raise max_states",
    "time": "search incomplete; raise seconds",
    "interrupted": "search interrupted; call resume() to continue",
    "violation": "search stopped at the first violation; call resume() to continue",
    "settled": "search stopped because every property is violated; call resume() to continue",
}


def build_report(analysis: Analysis) -> Report:
    """Build a report with one result for each property, and set ``analysis.is_complete``."""
    analysis.is_complete = analysis.is_covered
    results = [_build_result(analysis, prop) for prop in analysis.properties]
    obstacle = _explain_tight_bound(analysis) or describe_missing_crash(analysis.start)
    if obstacle and analysis.is_covered:
        results = [r if r.run else Result(r.name, "inconclusive", analysis.system, obstacle) for r in results]
    is_whole = analysis.is_complete and not len(analysis.start)
    notes = describe_unused_handlers(analysis.system, list_called_handlers(analysis.space)) if is_whole else ()
    return Report(tuple(results), analysis.system, _describe_coverage(analysis), notes, str(analysis.constraint))


def _build_result(analysis: Analysis, prop: Property) -> Result:
    try:
        result = analysis.check(prop)
        if result.run:
            return result
        if prop.sometimes and analysis.is_covered and not (analysis.ignores_timers or analysis.has_cut):
            return Result(prop.name, "violated", analysis.system, "never happens in any schedule")
        obstacle = _explain_inconclusive(analysis, prop, result.reason)
    except OutOfTime:
        analysis.is_complete, obstacle = False, STOP_REASONS["time"]
    if obstacle and analysis.stop_reason == "interrupted":  # Ctrl-C also ends the analysis, as if time had run out
        obstacle = STOP_REASONS["interrupted"]
    return Result.from_obstacle(prop, analysis.system, obstacle)


def _explain_inconclusive(analysis: Analysis, prop: Property, known_obstacle: str) -> str:
    """Return why a property without a counterexample may still not hold, or "" if it does hold."""
    if not analysis.is_covered:
        reason = analysis.stop_reason
        growth = _describe_growth(analysis) if reason in (None, "time") else ""
        return growth or STOP_REASONS[reason]
    if prop.sometimes and analysis.has_cut:
        return "never happens within the bound; loosen it"
    if analysis.ignores_timers or analysis.find_blocked_run(prop):
        return describe_blocked_timers(analysis.system)
    return known_obstacle or ("" if analysis.is_exercised(prop) else prop.vacuous_reason)


def _describe_coverage(analysis: Analysis) -> str:
    """Say how many configurations were checked."""
    size = format_count(len(analysis.search), "configuration")
    if analysis.is_complete:
        coverage = f"all {size} explored" if len(analysis.search) > 1 else f"{size} explored"
    elif analysis.stop_reason == "settled":
        coverage = f"stopped after {size} because every result was known"
    elif depth := analysis.explored_depth:
        coverage = f"stopped after {size}, covering every run of up to {format_count(depth, 'step')}"
    else:
        coverage = f"stopped after {size}"
    return f"{coverage}, starting after step {len(analysis.start)}" if len(analysis.start) else coverage


def describe_missing_crash(start: Run) -> str:
    """Say which allowed fault can't happen in any run that extends `start` because no node crashes, or return ""."""
    system = start.system
    if system.budgets.crashes != 0 or any(isinstance(event, Crash) for event in start.events):
        return ""
    if system.budgets.restarts != 0:
        return "no node can restart, because none can crash (crashes=0); raise crashes"
    if not system.atomic_broadcast:
        return "no broadcast can be cut short, because no node can crash (crashes=0); raise crashes"
    return ""


def _explain_tight_bound(analysis: Analysis) -> str:
    """Say whether the bound excludes every first step or a whole class of messages, or return "" if it doesn't."""
    search, advice = analysis.search, "raise capacity or loosen bound"
    if not (analysis.is_covered and analysis.has_cut):
        return ""
    first = [after for _, after in search.list_steps(search.queue[0], faults=False)]
    if first and all(map(search.is_cut, first)):
        return f"every first step leaves the bound; {advice}"
    if not analysis.constraint.capacity:
        return ""  # only a search with a capacity is sure to keep every message, which the next test needs
    inside, outside = set[str](), set[str]()
    for vector in search.queue:
        names = (type(packet.envelope.message).__name__ for site in vector[:-1] for packet in site.inbox)
        (outside if search.is_cut(vector) else inside).update(names)
    if excluded := outside - inside:
        return f"no {min(excluded)} message is ever delivered, because sending one leaves the bound; {advice}"
    return ""


def list_called_handlers(space: StateSpace) -> set[object]:
    """Return the handlers that run in some configuration of a fully explored `space`."""
    classes, called = space.system.classes, set[tuple[int, str]]()
    for (local, inbox), site in space.sites.items():  # the key includes any messages that the site has discarded
        called |= {(local.node, name) for moves in site.moves.values() for m in moves for name in m.reaction.handlers}
        if local.up and any(packet.sender != local.node for packet in inbox):  # if only to ignore a message
            called.add((local.node, "receive"))
    return {getattr(classes[node], name) for node, name in called}


def describe_unused_handlers(system: System, called: Collection[object]) -> tuple[str, ...]:
    """Return a note that lists the handlers that are not among those `called`, if there are any."""
    unused = [
        f"{cls.__name__}.{name}"
        for cls in dict.fromkeys(system.classes)
        for name in HANDLERS
        if name != "start" and getattr(cls, name) not in {getattr(Node, name), *called}
    ]
    return (f"Handlers that never ran: {', '.join(unused)}",) if unused else ()


def _describe_growth(analysis: Analysis) -> str:
    """Say what seems to make the state space infinite and how to bound it, or return "" if nothing does."""
    search, system, size = analysis.search, analysis.system, len(analysis.search)
    if str(analysis.constraint):
        return ""
    # Sample the later half of the queue, last first. A lossy network keeps no copies, so repeats can't fill it.
    stride = 1 + size // (2 * SAMPLED_PATHS)
    ends = [] if system.network.faulty else search.queue[size - 1 : size // 2 : -stride]
    for end in ends:
        earlier = {}
        for vector in search.find_path(end):
            before = earlier.get(view := get_view(vector))
            if before and has_fewer_messages(before, vector):  # the steps between them can repeat, adding messages
                return "search incomplete: the channels can grow forever; limit them, for example with capacity=2"
            earlier[view] = vector
    states = dict.fromkeys(local for local, _ in search.space.sites)
    for node, name in enumerate(system.names):
        own_states = [local for local in states if local.node == node]
        if field := next(_iter_growing_fields(search.space.runner, own_states), None):
            advice = STOP_REASONS[analysis.stop_reason]
            return f"{advice}, or if {name}.{field} can grow forever, limit it with bound=lambda c: ..."
    return ""


def _iter_growing_fields(runner: Runner, states: Collection[LocalState]) -> Iterator[str]:
    """Yield the fields that have many sizes in `states`, or that get a new value each time an unlimited timer fires."""
    names, limit = next(iter(states)).snapshot.names, max(GROWING_SIZES, runner.system.n + 1)
    for name in names:
        if len({_measure(thaw(value)) for value in {local.fields.get(name) for local in states}}) > limit:
            yield name
    # If timeouts are unlimited, take the first state with an armed timer, and fire one timer after another.
    path = [local for local in states if local.timeouts and runner.system.budgets.timeouts is None][:1]
    while 0 < len(path) <= limit and path[-1].timeouts:
        if not (reactions := probe(runner, path[-1], path[-1].timeouts[0])):
            break
        path.append(reactions[0].local)
    yield from (name for name in names if len({local.fields.get(name) for local in path}) > limit)


def _measure(value: Any) -> int:
    """Return the value of an integer or the length of a built-in container, and 0 for anything else."""
    if isinstance(value, (str, bytes, tuple, list, set, frozenset, dict, deque)):
        return len(value)
    return value if type(value) is int else 0
