"""Check a consensus protocol under every assignment of proposals to nodes."""

import random
from collections.abc import Iterable, Sequence
from contextlib import suppress
from itertools import product
from typing import Any

from consensus_lab.checker.exploration.engine.bounds import MAX_SECONDS, NO_BOUND, Deadline, validate_bounds
from consensus_lab.checker.exploration.engine.constraint import parse_constraint
from consensus_lab.checker.exploration.explore import explore
from consensus_lab.checker.fuzzing.fuzz import fuzz
from consensus_lab.checker.results import Report, Result, build_interrupt
from consensus_lab.model.errors import ProtocolError, hide_library_frames
from consensus_lab.model.node import Node
from consensus_lab.model.properties import (
    CONSENSUS,
    Agreement,
    Assertion,
    Condition,
    Property,
    Validity,
    add_assertion,
    require_properties,
)
from consensus_lab.model.serialization.values import short_repr
from consensus_lab.model.support.text import format_count
from consensus_lab.model.system import System
from consensus_lab.model.values import Value, freeze

DEFAULT_MAX_STATES = 100_000
MAX_ASSIGNMENTS = 80  # enough for four proposers and two values
QUICK_SCHEDULES = 25
INTERRUPTED = "search interrupted"
EXPLORE_TIME_SHARE = 0.6  # the rest of a time limit is for fuzzing


@hide_library_frames
def verdict(
    protocol: type[Node] | Sequence[type[Node]],
    n: int = 3,
    *,
    values: Sequence[Value] = ("red", "blue"),
    crashes: int | None = 1,
    timeouts: int | None = None,
    properties: Iterable[Property] = (),
    bound: Condition | None = None,
    capacity: int | None = None,
    seconds: float | None = None,
    max_states: int | None = None,
    schedules: int = 2_500,
    **options: Any,
) -> Report:
    """Check Agreement, Validity and Termination, whichever nodes propose and whatever they propose.

    Each assignment of proposals is searched with `explore`, and then with `fuzz` if that search didn't finish. If there
    are more than 80 assignments, only a sample is checked.

    Parameters
    ----------
    protocol : type[Node] or list of type[Node]
        The node class, or one class per node. Nodes without a `propose` handler get no proposals.
    n : int
        The number of nodes. Ignored if `protocol` is a list.
    values : sequence
        The distinct values that can be proposed.
    crashes, timeouts : int or None
        The maximum number of such events per run, or None for no limit. By default, any one node may crash, including
        the only proposer, and timers may fire any number of times.
    properties : iterable of Property
        Additional properties. One with the name of a consensus property replaces it, as ``Validity(also=["abort"])``
        does for atomic commit. If all classes have ``decides = False``, Termination is not checked, and Agreement and
        Validity are reported only if a node decides anyway.
    bound, capacity : optional
        Limit each exhaustive search to part of the state space; see `explore`.
    seconds : float, optional
        A time limit, shared among the assignments. If it is reached, the result may differ between machines.
    max_states : int, optional
        The number of configurations to visit, shared among the assignments. Defaults to 100,000 unless `seconds` is
        given.
    schedules : int
        The number of random schedules for each of two unfinished assignments: those with conflicting values and the
        fewest and most proposers. The others get up to 25.
    **options
        Passed to `System`. Use `proposals` to check a single assignment.

    Returns
    -------
    Report
        The shortest counterexample found for each property. A property holds only if every assignment was searched
        completely, and a `sometimes` property holds if any assignment satisfies it.

    Raises
    ------
    ProtocolError
        If an argument is invalid, or if no node class decides and no properties are given.
    KeyboardInterrupt
        After Ctrl-C. The exception's ``result`` attribute holds the report so far.

    Examples
    --------
    >>> from consensus_lab.protocols import Coordinator
    >>> verdict(Coordinator).headline
    'Termination is violated'
    >>> verdict(Coordinator, crashes=0).headline
    'All properties hold'
    """
    max_states = validate_bounds(seconds, max_states, DEFAULT_MAX_STATES)
    if type(schedules) is not int or not 1 <= schedules <= NO_BOUND:
        raise ProtocolError(f"schedules must be a positive integer of at most 2**62, got {short_repr(schedules)}")
    n = len(protocol) if isinstance(protocol, (list, tuple)) else n
    base = System(protocol, n, crashes=crashes, timeouts=timeouts, **options)
    required, scope = _list_properties(base, properties), "".join(map(str, parse_constraint(base, bound, capacity)))
    # `decides = False` only exempts a node from Termination. If it decides anyway, the decision must be safe.
    optional = tuple(prop for prop in (Agreement(), Validity()) if prop.name not in [other.name for other in required])
    properties = *required, *optional
    assignments, total = _list_assignments(base, _validate_values(values))
    systems = [base.with_proposals(proposals) for proposals in assignments]
    for system in systems:
        system.runner = base.runner  # the assignments have most handler calls in common

    deadline, explore_deadline = Deadline(seconds), Deadline(seconds and EXPLORE_TIME_SHARE * seconds)
    results: list[Result] = []
    notes, unfinished, states, sampled = [], [], 0, 0
    skipped = "some proposal assignments were skipped; choose one with proposals" if len(systems) < total else ""
    try:
        with base.runner.retain():
            for index, system in enumerate(systems):  # smallest first, so that what they leave goes to the larger ones
                shares, time_left = len(systems) - index, explore_deadline.remaining
                limit = max(1, (max_states - states) // shares)
                share = time_left and time_left / shares
                graph = explore(
                    system, properties=properties, bound=bound, capacity=capacity, max_states=limit, seconds=share
                )
                results += graph.results
                notes.append(graph.results.notes)
                states += len(graph)
                unfinished += [] if graph.complete else [system]
            plan = _plan_fuzzing(unfinished, schedules)
            for index, (system, limit) in enumerate(plan):
                while unviolated := _list_unviolated(properties, results):
                    time_left = MAX_SECONDS if deadline.remaining is None else deadline.remaining
                    share = time_left * (limit / sum(count for _, count in plan[index:]))
                    found = fuzz(system, properties=unviolated, schedules=limit, seconds=share, seed=index)
                    violations = [result for result in found.results if result.status == "violated"]
                    results += violations
                    sampled += found.schedules
                    if not violations:
                        break
    except KeyboardInterrupt as interrupt:
        skipped = INTERRUPTED
        if (partial := getattr(interrupt, "result", None)) is not None:
            results += partial.results

    coverage = f"{len(notes) - len(unfinished)} of {format_count(total, 'proposal assignment')} explored completely"
    coverage += f" ({format_count(states, 'configuration')})"
    coverage += f", plus {format_count(sampled, 'random schedule')}" if sampled else ""
    if any(result.name == Assertion.name for result in results):
        properties = add_assertion(base.replace(halt_on_error=True), properties)
    combined = tuple(
        row
        for prop in properties
        if (row := _combine(prop, results, systems[-1], skipped)).status != "inconclusive" or prop not in optional
    )
    # The searches share their record of the handlers that ran, so the last one's notes cover them all.
    is_complete = not (skipped or unfinished or any(row.name == Assertion.name and not row for row in combined))
    report = Report(combined, systems[-1], coverage, notes[-1] if is_complete else (), scope)
    if skipped == INTERRUPTED:
        raise build_interrupt(report)
    return report


def _list_properties(system: System, extra: Iterable[Property]) -> tuple[Property, ...]:
    consensus = CONSENSUS if any(cls.decides for cls in system.classes) else ()
    by_name = {prop.name: prop for prop in (*consensus, *require_properties(extra))}
    if properties := add_assertion(system, by_name.values()):
        return properties
    raise ProtocolError(
        f"{system}: verdict() needs a node class that decides, but all have decides = False. Use "
        "verdict(..., properties=[...]) or explore(system, properties=[...])"
    )


def _validate_values(values: Iterable[Value]) -> tuple[Value, ...]:
    with suppress(TypeError):  # not iterable, or not hashable
        frozen = () if isinstance(values, (str, bytes)) else freeze(tuple(values), "values")
        if frozen and len(set(frozen)) == len(frozen) and None not in frozen:
            return frozen
    raise ProtocolError(f"values must be distinct and not None, such as ('red', 'blue'), got {short_repr(values)}")


def _list_assignments(system: System, values: Sequence[Value]) -> tuple[list[dict[int, Value]], int]:
    """Return the assignments to check, those with the fewest proposers first, and how many there are in all."""
    nodes = [i for i, cls in enumerate(system.classes) if cls.handles_proposals]
    if system.proposals or not nodes:
        return [system.proposals], 1
    total, rng = (len(values) + 1) ** len(nodes) - 1, random.Random(0)
    if total <= MAX_ASSIGNMENTS:
        rows = product((*values, None), repeat=len(nodes))
        chosen = [[(i, value) for i, value in zip(nodes, row) if value is not None] for row in rows][:-1]
    else:  # the most revealing cases are a lone proposer, a pair of rivals, and everyone at once
        sizes = (min(rng.choice((1, 2, len(nodes))), len(nodes)) for _ in range(MAX_ASSIGNMENTS))
        chosen = [[(i, rng.choice(values)) for i in sorted(rng.sample(nodes, size))] for size in sizes]
    return sorted(map(dict, dict.fromkeys(map(tuple, chosen))), key=len), total


def _plan_fuzzing(systems: Sequence[System], schedules: int) -> list[tuple[System, int]]:
    """Pair systems with numbers of schedules. Most go to two systems in which the proposals conflict."""
    conflicting = [system for system in systems if len(set(system.proposals.values())) > 1] or [*systems]
    deep = dict.fromkeys(conflicting[:1] + conflicting[-1:], schedules)
    return [*((system, min(schedules, QUICK_SCHEDULES)) for system in systems if system not in deep), *deep.items()]


def _list_unviolated(properties: Sequence[Property], results: Sequence[Result]) -> list[Property]:
    """Return the properties that are still worth fuzzing."""
    settled = {result.name for result in results if result.status == "violated"}
    if Agreement.name in settled:  # no other failure of consensus is as serious
        settled |= {prop.name for prop in CONSENSUS}
    return [prop for prop in properties if not (prop.sometimes or settled & {prop.name, Assertion.name})]


def _combine(prop: Property, results: Sequence[Result], system: System, skipped: str) -> Result:
    """Combine the results of all searches for `prop`. `skipped` says why assignments are missing, if any are."""
    results = [result for result in results if result.name == prop.name]
    if with_runs := [(len(result.run), index) for index, result in enumerate(results) if result.run]:
        return results[min(with_runs)[1]]  # a counterexample, or a witness for a `sometimes` property
    exercised = [result for result in results if result.reason != prop.vacuous_reason] or results
    reason = next((result.reason for result in exercised if result.status == "inconclusive"), "")
    return Result(prop.name, "inconclusive", system, skipped or reason) if skipped or reason else exercised[-1]
