"""Turn the `Evidence` of a search into a `Report` that claims no more than was established, and says why not more.

A counterexample speaks for itself. A property without one holds only if no *obstacle* may have hidden one: the search
stopped early, its bound was too tight, timers never fired, a permitted fault couldn't happen, or the property's premise
never came up. Most functions here test for one obstacle, and return a sentence of advice, or "" if it is absent.
"""

from collections.abc import Collection

from consensus_lab.checker.exhaustive.evidence import Evidence
from consensus_lab.checker.exhaustive.growth import find_growing_field, has_growing_channels
from consensus_lab.checker.exhaustive.liveness import describe_blocked_timers
from consensus_lab.checker.results import Report, Result, describe_missing_crash
from consensus_lab.checker.search.deadline import OutOfTime
from consensus_lab.model.engine.transitions import SITES, StateSpace
from consensus_lab.model.node import HANDLERS, Node
from consensus_lab.model.properties.definitions import Property
from consensus_lab.model.system import System
from consensus_lab.model.values.text import format_count

GROWING_CHANNELS = "search incomplete: the channels can grow forever; limit them, for example with capacity=2"
STOP_REASONS = {
    None: "search incomplete; raise max_states",
    "time": "search incomplete; raise seconds",
    "interrupted": "search interrupted; call resume() to continue",
    "violation": "search stopped at the first violation; call resume() to continue",
    "settled": "search stopped because every property is violated; call resume() to continue",
}


def build_report(evidence: Evidence) -> Report:
    """Build a report with one result for each property, and set ``evidence.is_complete``."""
    evidence.is_complete = evidence.is_covered
    results = [_build_result(evidence, prop) for prop in evidence.properties]
    obstacle = _explain_tight_bound(evidence) or describe_missing_crash(evidence.start)
    if obstacle and evidence.is_covered:
        for index, result in enumerate(results):
            if not result.run:
                results[index] = Result(result.name, "inconclusive", evidence.system, obstacle)
    notes = ()
    if evidence.is_complete and len(evidence.start) == 0:
        notes = describe_unused_handlers(evidence.system, list_called_handlers(evidence.space))
    return Report(tuple(results), evidence.system, _describe_coverage(evidence), notes, str(evidence.constraint))


def _build_result(evidence: Evidence, prop: Property) -> Result:
    try:
        result = evidence.check(prop)
        # A run is truthy even if it is empty, so this tests whether there is a counterexample or a witness.
        if result.run:
            return result
        if prop.sometimes and evidence.is_covered and not (evidence.ignores_timers or evidence.has_cut):
            return Result(prop.name, "violated", evidence.system, "never happens in any schedule")
        obstacle = _explain_inconclusive(evidence, prop, result.reason)
    except OutOfTime:
        evidence.is_complete = False
        obstacle = STOP_REASONS["time"]
    if obstacle and evidence.stop_reason == "interrupted":  # Ctrl-C also ends the analysis, as if time had run out
        obstacle = STOP_REASONS["interrupted"]
    return Result.from_obstacle(prop, evidence.system, obstacle)


def _explain_inconclusive(evidence: Evidence, prop: Property, known_obstacle: str) -> str:
    """Return why a property without a counterexample may still not hold, or "" if it does hold."""
    if not evidence.is_covered:
        reason = evidence.stop_reason
        growth = _describe_growth(evidence) if reason in (None, "time") else ""
        return growth or STOP_REASONS[reason]
    if prop.sometimes and evidence.has_cut:
        return "never happens within the bound; loosen it"
    if evidence.ignores_timers or evidence.find_blocked_run(prop):
        return describe_blocked_timers(evidence.system)
    if known_obstacle:
        return known_obstacle
    return "" if evidence.is_exercised(prop) else prop.vacuous_reason


def _describe_coverage(evidence: Evidence) -> str:
    """Say how many configurations were checked."""
    size = format_count(len(evidence.search), "configuration")
    if evidence.is_complete:
        coverage = f"all {size} explored" if len(evidence.search) > 1 else f"{size} explored"
    elif evidence.stop_reason == "settled":
        coverage = f"stopped after {size} because every result was known"
    elif depth := evidence.explored_depth:
        coverage = f"stopped after {size}, covering every run of up to {format_count(depth, 'step')}"
    else:
        coverage = f"stopped after {size}"
    if len(evidence.start):
        coverage += f", starting after step {len(evidence.start)}"
    return coverage


def _explain_tight_bound(evidence: Evidence) -> str:
    """Say whether the bound excludes every first step or a whole class of messages, or return "" if it doesn't."""
    search = evidence.search
    advice = "raise capacity or loosen bound"
    if not (evidence.is_covered and evidence.has_cut):
        return ""
    # The configurations that are one fault-free step from the start.
    first = [after for _, after in search.list_steps(search.queue[0], faults=False)]
    if first and all(map(search.is_cut, first)):
        return f"every first step leaves the bound; {advice}"
    if not evidence.constraint.capacity:
        # The next test reads the inboxes, so it needs a search that has discarded no messages. A capacity guarantees
        # that: checking it reads the messages, which turns the reduction off.
        return ""
    inside: set[str] = set()  # the names of the messages that are in flight within the bound
    outside: set[str] = set()
    for vector in search.queue:
        names = outside if search.is_cut(vector) else inside
        for site in vector[SITES]:
            names.update(type(packet.envelope.message).__name__ for packet in site.inbox)
    if excluded := outside - inside:
        return f"no {min(excluded)} message is ever delivered, because sending one leaves the bound; {advice}"
    return ""


def list_called_handlers(space: StateSpace) -> set[object]:
    """Return the handlers that run in some configuration of a fully explored `space`.

    They are returned as function objects, so a handler that several classes inherit counts as called for all of them.
    """
    called: set[tuple[int, str]] = set()  # a node, and the name of one of its handlers
    for (local, inbox), site in space.sites.items():  # the key includes any messages that the site has discarded
        for moves in site.moves.values():
            for move in moves:
                for name in move.reaction.handlers:
                    called.add((local.node, name))
        # A discarded message has no move, but `receive` did run to find out that it is ignored.
        if local.up and any(packet.sender != local.node for packet in inbox):
            called.add((local.node, "receive"))
    return {getattr(space.system.classes[node], name) for node, name in called}


def describe_unused_handlers(system: System, called: Collection[object]) -> tuple[str, ...]:
    """Return a note that lists the handlers that are not among those `called`, if there are any."""
    unused = []
    for cls in dict.fromkeys(system.classes):
        for name in HANDLERS:
            handler = getattr(cls, name)
            # A handler that is the same function as `Node`'s is the default, which the protocol didn't write.
            if name != "start" and handler != getattr(Node, name) and handler not in called:
                unused.append(f"{cls.__name__}.{name}")
    return (f"Handlers that never ran: {', '.join(unused)}",) if unused else ()


def _describe_growth(evidence: Evidence) -> str:
    """Say what seems to make the state space infinite and how to bound it, or return "" if nothing does."""
    if evidence.constraint.is_bounded:
        return ""
    if has_growing_channels(evidence.search):
        return GROWING_CHANNELS
    for node, name in enumerate(evidence.system.names):
        if field := find_growing_field(evidence.search.space, node):
            advice = STOP_REASONS[evidence.stop_reason]
            return f"{advice}, or if {name}.{field} can grow forever, limit it with bound=lambda c: ..."
    return ""
