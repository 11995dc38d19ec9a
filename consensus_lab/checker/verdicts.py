"""Check a consensus protocol under every assignment of proposals to nodes."""

import random
from collections.abc import Iterable, Sequence
from contextlib import suppress
from itertools import product
from math import inf
from typing import Any

from consensus_lab.checker.conclusions import describe_unused_handlers, list_called_handlers
from consensus_lab.checker.constraint import Constraint
from consensus_lab.checker.deadline import Deadline
from consensus_lab.checker.fuzzing import fuzz
from consensus_lab.checker.limits import MAX_SECONDS, validate_limits
from consensus_lab.checker.model_checker import Exploration, Runners
from consensus_lab.checker.results import Report, Result, build_interrupt
from consensus_lab.model.conditions import Condition
from consensus_lab.model.errors import ProtocolError, hide_library_frames
from consensus_lab.model.node import Node
from consensus_lab.model.ordering import Value
from consensus_lab.model.properties import (
    CONSENSUS,
    Agreement,
    Assertion,
    Property,
    Validity,
    add_assertion,
    require_properties,
)
from consensus_lab.model.run import Run
from consensus_lab.model.system import System
from consensus_lab.model.text import format_count, short_repr
from consensus_lab.model.values import copy_value, freeze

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
    limit = validate_limits(seconds, max_states, DEFAULT_MAX_STATES)
    if type(schedules) is not int or not 1 <= schedules <= 2**62:
        raise ProtocolError(f"schedules must be a positive integer of at most 2**62, got {short_repr(schedules)}")
    n = len(protocol) if isinstance(protocol, (list, tuple)) else n
    base = System(protocol, n, crashes=crashes, timeouts=timeouts, **options)
    required, constraint = _list_properties(base, properties), Constraint(base, bound, capacity)
    # `decides = False` only exempts a node from Termination. If it decides anyway, the decision must be safe.
    optional = tuple(prop for prop in (Agreement(), Validity()) if prop.name not in [other.name for other in required])
    assignments, total = _list_assignments(base, _validate_values(values))
    systems = [base.with_proposals(proposals) for proposals in assignments]

    checks, deadline = _Checks((*required, *optional)), Deadline(seconds)
    skipped = "some proposal assignments were skipped; choose one with proposals" if len(systems) < total else ""
    try:
        checks.explore(systems, constraint, limit, Deadline(seconds and EXPLORE_TIME_SHARE * seconds))
        checks.fuzz(schedules, deadline)
    except KeyboardInterrupt:
        skipped = INTERRUPTED

    has_failed = any(result.name == Assertion.name for result in checks.results)
    properties = add_assertion(base.replace(halt_on_error=True), checks.properties) if has_failed else checks.properties
    rows = [(prop, _combine(prop, checks.results, systems[-1], skipped)) for prop in properties]
    shown = tuple(row for prop, row in rows if row.status != "inconclusive" or prop not in optional)
    is_complete = not (skipped or checks.unfinished or any(row.name == Assertion.name and not row for row in shown))
    notes = describe_unused_handlers(base, checks.called) if is_complete else ()
    report = Report(shown, systems[-1], checks.describe_coverage(total), notes, str(constraint))
    if skipped == INTERRUPTED:
        raise build_interrupt(report)
    return report


class _Checks:
    """The searches of one verdict, and their `results` so far."""

    def __init__(self, properties: tuple[Property, ...]) -> None:
        self.properties, self.results, self.unfinished = properties, list[Result](), list[System]()
        self.called: set[object] = set()  # the handlers that have run
        self._finished = self._states = self._schedules = 0

    def explore(self, systems: list[System], constraint: Constraint, max_states: float, deadline: Deadline) -> None:
        """Search each system. The smallest come first, so that what they leave of the limits goes to the larger."""
        runners: Runners = {}  # the systems have most handler calls in common
        for index, system in enumerate(systems):
            shares, seconds = len(systems) - index, deadline.remaining
            limit = max_states if max_states == inf else max(1, (max_states - self._states) // shares)
            exploration = Exploration(Run(system), self.properties, constraint, runners=runners)
            exploration.run(limit, seconds and seconds / shares)
            self.results += exploration.report
            if (analysis := exploration.analysis).stop_reason == "interrupted":
                raise KeyboardInterrupt
            self.called |= list_called_handlers(analysis.space)
            self._states += len(analysis.search)
            self._finished += analysis.is_complete
            if not analysis.is_complete:
                self.unfinished.append(system)

    def fuzz(self, schedules: int, deadline: Deadline) -> None:
        """Fuzz the systems whose search didn't finish, until no more properties are violated."""
        plan = _plan_fuzzing(self.unfinished, schedules)
        for index, (system, limit) in enumerate(plan):
            while unviolated := _list_unviolated(self.properties, self.results):
                time_left = MAX_SECONDS if deadline.remaining is None else deadline.remaining
                share = time_left * (limit / sum(count for _, count in plan[index:]))
                try:
                    found = fuzz(system, properties=unviolated, schedules=limit, seconds=share, seed=index)
                except KeyboardInterrupt as interrupt:
                    self.results += getattr(getattr(interrupt, "result", None), "results", ())
                    raise
                violations = [result for result in found.results if result.status == "violated"]
                self.results += violations
                self._schedules += found.schedules
                if not violations:
                    break

    def describe_coverage(self, total: int) -> str:
        """Say how much of `total` assignments was searched."""
        coverage = f"{self._finished} of {format_count(total, 'proposal assignment')} explored completely"
        coverage += f" ({format_count(self._states, 'configuration')})"
        return coverage + (f", plus {format_count(self._schedules, 'random schedule')}" if self._schedules else "")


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
    with suppress(TypeError):  # not iterable
        copies = () if isinstance(values, (str, bytes)) else copy_value(tuple(values), "values")
        if copies and None not in copies and all(copies.count(value) == 1 for value in copies):
            return copies
    raise ProtocolError(f"values must be distinct and not None, such as ('red', 'blue'), got {short_repr(values)}")


def _list_assignments(system: System, values: Sequence[Value]) -> tuple[list[dict[int, Value]], int]:
    """Return the assignments to check, those with the fewest proposers first, and how many there are in all."""
    nodes = [i for i, cls in enumerate(system.classes) if cls.handles_proposals]
    if system.proposals or not nodes:
        return [system.proposals], 1
    total, rng = (len(values) + 1) ** len(nodes) - 1, random.Random(0)
    if total <= MAX_ASSIGNMENTS:
        rows = product((*values, None), repeat=len(nodes))
        chosen = [[(i, value) for i, value in zip(nodes, row) if value is not None] for row in rows]
        chosen.pop()  # None stands for no proposal, so in the last row nobody proposes
    else:  # the most revealing cases are a lone proposer, a pair of rivals, and everyone at once
        sizes = (min(rng.choice((1, 2, len(nodes))), len(nodes)) for _ in range(MAX_ASSIGNMENTS))
        chosen = [[(i, rng.choice(values)) for i in sorted(rng.sample(nodes, size))] for size in sizes]
    return sorted({freeze(pairs): dict(pairs) for pairs in chosen}.values(), key=len), total


def _plan_fuzzing(systems: Sequence[System], schedules: int) -> list[tuple[System, int]]:
    """Pair systems with numbers of schedules. Most go to two systems in which the proposals conflict."""
    conflicting = [system for system in systems if len(set(map(freeze, system.proposals.values()))) > 1] or [*systems]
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
    if skipped or reason:
        return Result(prop.name, "inconclusive", system, skipped or reason)
    return exercised[-1]
