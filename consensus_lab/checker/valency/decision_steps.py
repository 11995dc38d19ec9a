"""Find the steps at which the order of two events at one node determines the decision.

A step *settles* the decision if it leads from a bivalent configuration to a univalent one, or if the node decides in
it. (If the protocol satisfies agreement, the second implies the first.) Take two events enabled at the same node. The
step is 0-way if neither order settles the decision, 1-way if one does, and 2-way if they settle different values.

This is the core of Lemma 3 of Fischer, Lynch and Paterson (1985), https://doi.org/10.1145/3149.214121: without a 2-way
step some run never decides, and with one the protocol cannot tolerate a crash of that node. A 2-way step is a *fork* if
each event settles a value by itself, and a *hook* if one event settles different values before and after the other.
`StateGraph.two_way_steps` has the source of those terms.
"""

from collections import defaultdict
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from functools import cached_property, partial
from itertools import combinations, permutations
from typing import NamedTuple

from consensus_lab.checker.search.bfs import Search
from consensus_lab.checker.valency.exact import UNKNOWN
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.engine.transitions import Vector
from consensus_lab.model.events import Event, describe, without_choices
from consensus_lab.model.run import Run
from consensus_lab.model.system import System
from consensus_lab.model.values import Value
from consensus_lab.model.values.snapshots import Snapshot, thaw
from consensus_lab.model.values.text import show

Valencies = Mapping[Vector, frozenset[Snapshot]]


class _Option(NamedTuple):
    """An event that a node can handle next."""

    event: Event
    after: Vector
    settles: Snapshot  # the value that it settles, or None


class _Race(NamedTuple):
    """Two events whose order determines the decision; see `TwoWayStep`."""

    events: tuple[Event, Event]
    values: tuple[Snapshot, Snapshot]
    is_fork: bool


@dataclass(frozen=True)
class TwoWayStep:
    """A configuration in which the order of two events at one node determines the decision.

    Attributes
    ----------
    configuration : Configuration
        The configuration before the step.
    node : int
        The node that takes the step.
    events : (Event, Event)
        Two deliveries, timeouts or proposals that are both enabled at the node.
    values : tuple
        For each event, the value decided if it happens first.
    fork : bool
        True if each event settles the decision by itself. False for a hook, where the second event must be followed by
        the first.
    """

    configuration: Configuration
    node: int
    events: tuple[Event, Event]
    values: tuple[Value, Value]
    fork: bool
    _find_run: Callable[[], Run] = field(repr=False, compare=False)

    @cached_property
    def run(self) -> Run:
        """A shortest run to the configuration."""
        return self._find_run()

    @property
    def schedules(self) -> tuple[tuple[Event, ...], tuple[Event, ...]]:
        """For each of the two values, the events that settle it."""
        first, second = self.events
        if self.fork:
            return (first,), (second,)
        return (first,), (second, first)

    def __str__(self) -> str:
        names = self.configuration.system.names
        first, second = (describe(event, names) for event in self.events)
        first_value, second_value = map(show, self.values)
        return (
            f"{names[self.node]} settles the outcome: "
            f"{first_value} if “{first}” comes first, {second_value} if “{second}” does"
        )


def find_two_way_steps(
    search: Search, vectors: list[Vector], valencies: Valencies, system: System, run_to: Callable[[Configuration], Run]
) -> tuple[TwoWayStep, ...]:
    """Find at most one 2-way step for each of `vectors` and each node.

    Two outcomes of one coin flip don't count, since they don't depend on event order. In an incomplete graph, a step is
    reported only if both values are certain.
    """
    found: list[TwoWayStep] = []
    known = set(vectors)

    def list_options(vector: Vector) -> dict[int, list[_Option]]:
        """Return the options of each node."""
        options: dict[int, list[_Option]] = defaultdict(list)
        if vector in known:
            for move, after in search.list_steps(vector, faults=False):
                value = _get_settled_value(valencies, move.node, vector, after)
                options[move.node].append(_Option(move.event, after, value))
        return options

    for vector in vectors:
        if len(valencies[vector] - {UNKNOWN}) < 2:  # not known to be bivalent
            continue
        for node, options in list_options(vector).items():
            race = _find_fork(options) or _find_hook(options, list_options)
            if race is not None:
                config = Configuration(system, vector)
                first, second = map(thaw, race.values)
                find_run = partial(run_to, config)
                found.append(TwoWayStep(config, node, race.events, (first, second), race.is_fork, find_run))
    return tuple(found)


def _get_settled_value(valencies: Valencies, node: int, before: Vector, after: Vector) -> Snapshot:
    """Return the value that a step of `node` settles, or None."""
    old = before[node].local.snapshot.decisions
    new = after[node].local.snapshot.decisions
    if new and not old:
        return new[0]
    is_univalent = len(valencies[after]) == 1 and UNKNOWN not in valencies[after]
    return next(iter(valencies[after])) if is_univalent else None


def _find_fork(options: list[_Option]) -> _Race | None:
    """Find two events that each settle a value, and not the same one."""
    decisive = [option for option in options if option.settles is not None]
    for first, second in combinations(decisive, 2):
        if first.settles != second.settles and not _is_same_coin_flip(first, second):
            return _Race((first.event, second.event), (first.settles, second.settles), is_fork=True)
    return None


def _find_hook(options: list[_Option], list_options: Callable[[Vector], dict[int, list[_Option]]]) -> _Race | None:
    """Find an event that settles one value now, and another if an event that settles nothing comes before it."""
    for first, second in permutations(options, 2):
        if first.settles is None or second.settles is not None or _is_same_coin_flip(first, second):
            continue
        later_options = list_options(second.after)[first.event.node]
        for delayed in later_options:
            if delayed.event == first.event and delayed.settles not in (None, first.settles):
                return _Race((first.event, second.event), (first.settles, delayed.settles), is_fork=False)
    return None


def _is_same_coin_flip(first: _Option, second: _Option) -> bool:
    return without_choices(first.event) == without_choices(second.event)
