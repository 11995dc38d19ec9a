"""Find the steps at which the order of two events at one node determines the decision.

A step *settles* the decision if it leads from a bivalent configuration to a univalent one, or if the node decides in
it. (If the protocol satisfies agreement, the second implies the first.) Take two events enabled at the same node. The
step is 0-way if neither order settles the decision, 1-way if one does, and 2-way if they settle different values.

This is the core of Lemma 3 of Fischer, Lynch and Paterson (1985), https://doi.org/10.1145/3149.214121: without a 2-way
step some run never decides, and with one the protocol cannot tolerate a crash of that node. A 2-way step is a *fork* if
each event settles a value by itself, and a *hook* if one event settles different values before and after the other. See
Chandra, Hadzilacos and Toueg, "The Weakest Failure Detector for Solving Consensus" (1996), section 6,
https://doi.org/10.1145/234533.234549.
"""

from collections.abc import Callable
from dataclasses import dataclass, field
from functools import cached_property, partial
from itertools import islice

from consensus_lab.checker.exploration.analysis import Analysis
from consensus_lab.checker.exploration.engine.successors import StateSpace
from consensus_lab.checker.exploration.labeled_graph import LabeledGraph
from consensus_lab.checker.exploration.quiescence import drain
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.events import FAULTS, Crash, Event, describe, without_choices
from consensus_lab.model.run import Run
from consensus_lab.model.system import System
from consensus_lab.model.values import Value, show

MAX_STATES = 20_000  # configurations to explore after the crash

_Move = tuple[Event, int, Value]  # (event, successor, the value it settles or None)
_Race = tuple[tuple[Event, Event], tuple[Value, Value], bool]  # the events, values and fork of a TwoWayStep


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
        return (first,), (second,) if self.fork else (second, first)

    def __str__(self) -> str:
        names = self.configuration.system.names
        first, second = (describe(event, names) for event in self.events)
        first_value, second_value = map(show, self.values)
        return (
            f"{names[self.node]} settles the outcome: "
            f"{first_value} if “{first}” comes first, {second_value} if “{second}” does"
        )


def find_two_way_steps(analysis: Analysis) -> tuple[TwoWayStep, ...]:
    """Find at most one 2-way step per configuration and node, in breadth-first order.

    Two outcomes of one coin flip don't count, since they don't depend on event order. In an incomplete graph, a step is
    reported only if both values are certain.
    """
    steps, space = [], analysis.space
    for key, bits in islice(analysis.reach.items(), analysis.expanded):
        if (bits >> 1).bit_count() < 2:
            continue
        moves_by_node = {}
        for event, successor in space.steps(key):
            if not isinstance(event, FAULTS):
                moves_by_node.setdefault(event.node, []).append(
                    (event, successor, _get_settled_value(analysis, event.node, key, successor))
                )
        for node, moves in sorted(moves_by_node.items()):
            step = _find_fork(moves) or _find_hook(analysis, moves)
            if step:
                steps.append(TwoWayStep(space.decode(key), node, *step, partial(analysis.run_to, key)))
    return tuple(steps)


def _get_settled_value(analysis: Analysis, node: int, current: int, successor: int) -> Value:
    """Return the value that a step of `node` settles, or None."""
    before, after = (analysis.space.local(node, key).decisions for key in (current, successor))
    if after and not before:
        return after[0]
    bits = analysis.reach.get(successor, 1)
    is_univalent = not bits & 1 and bits.bit_count() == 1  # see `GraphScanner.compute_reach`
    return analysis.space.values[bits.bit_length() - 2] if is_univalent else None


def _find_fork(moves: list[_Move]) -> _Race | None:
    settled = [(event, value) for event, _, value in moves if value is not None]
    for position, (first, first_value) in enumerate(settled):
        for second, second_value in settled[position + 1 :]:
            if first_value != second_value and without_choices(first) != without_choices(second):
                return (first, second), (first_value, second_value), True
    return None


def _find_hook(analysis: Analysis, moves: list[_Move]) -> _Race | None:
    for first, _, first_value in moves:
        for second, middle, settled in moves if first_value is not None else ():
            if settled is None and without_choices(second) != without_choices(first):
                for event, end in analysis.space.steps(middle):
                    second_value = _get_settled_value(analysis, first.node, middle, end) if event == first else None
                    if second_value not in (None, first_value):
                        return (first, second), (first_value, second_value), False
    return None


@dataclass(frozen=True)
class CrashAnalysis:
    """The consequences of crashing a node just before its 2-way step.

    Attributes
    ----------
    run : Run
        The run up to the crash, followed by a shortest path to a stuck state if there is one.
    valency : frozenset or None
        The values that the other nodes can still decide, or None if the search was incomplete.
    waiting : tuple of int
        The live nodes that cannot decide in any schedule.
    """

    run: Run
    valency: frozenset[Value] | None
    waiting: tuple[int, ...]


def analyze_crash(step: TwoWayStep) -> CrashAnalysis:
    """Crash a node just before its 2-way step and compute what the other nodes can still decide.

    Parameters
    ----------
    step : TwoWayStep
        A result of `StateGraph.two_way_steps`.

    Returns
    -------
    CrashAnalysis
        The run with the crash, the remaining valency and the blocked nodes.
    """
    crashed = Run(_with_extra_crash(step.run.system, step.run), [*step.run.events, Crash(step.node)])
    graph = LabeledGraph(StateSpace(crashed.system), crashed.last).grow(MAX_STATES)
    values = graph.valencies(faults=False)[0]
    can_decide = graph.find_possible_deciders()[0]
    deciders = [i for i, cls in enumerate(crashed.system.classes) if cls.decides]
    waiting = tuple(i for i in deciders if not can_decide >> i & 1 and i not in crashed.last.crashed)
    end = next((index for index in range(len(graph.edges)) if _is_stuck(graph, index, deciders)), 0)
    events = [*crashed.events, *graph.schedule(end)]
    run = Run(crashed.system, drain(crashed.system, events) if waiting else events)
    return CrashAnalysis(run, frozenset(values) if graph.complete else None, waiting)


def _is_stuck(graph: LabeledGraph, index: int, deciders: list[int]) -> bool:
    is_quiescent = all(isinstance(event, FAULTS) for event, _ in graph.edges[index])
    return is_quiescent and any(not graph.local(index, i).decisions and graph.local(index, i).up for i in deciders)


def _with_extra_crash(system: System, run: Run) -> System:
    """Return the system with a crash budget large enough for `run` and one more crash."""
    crashes = max(system.budgets.crashes or 0, 1 + sum(isinstance(event, Crash) for event in run.events))
    return system.replace(crashes=crashes)
