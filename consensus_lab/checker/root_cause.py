"""Root-cause analysis of a counterexample.

The analysis answers three questions:

- *Which events caused the violation?* A minimal subset of the events that still violates the property. They lie in
  the causal past of the violation (Lamport 1978, https://doi.org/10.1145/359545.359563).
- *When did it become inevitable?* At the first configuration from which every schedule violates the property, even
  without further faults. Such a configuration is called *doomed*.
- *What could have happened instead?* A successful run that diverges from this one as late as possible.
"""

import random
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass

from consensus_lab.checker.bounded_valency import list_inputs, list_timeouts
from consensus_lab.checker.exhaustive import explore
from consensus_lab.checker.graphs import iter_shortest_paths
from consensus_lab.checker.reduction import CrashStopSpace
from consensus_lab.checker.search import Search
from consensus_lab.model.conditions import Sometimes
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.events import Event, Timeout
from consensus_lab.model.properties import CONSENSUS, Property, Termination, check_property
from consensus_lab.model.run import Run
from consensus_lab.model.script import Script
from consensus_lab.model.transitions import Vector

SAMPLE_SIZE = 6  # random continuations to try before an exhaustive search
MAX_SAMPLE_EVENTS = 150
MAX_STATES = 4_000  # limit on the graph of continuations
MAX_PROOF_STATES = 60_000  # limit on the search that proves a configuration doomed


@dataclass(frozen=True)
class RootCause:
    """The explanation of a property violation.

    Attributes
    ----------
    step : int
        The step at which the property is violated.
    needed : tuple of int or None
        A minimal set of steps that causes the violation, or None if unknown.
    inevitable : int or None
        The first step after which every schedule violates the property, or None if unknown.
    alternative : Run or None
        A successful run that shares the longest prefix found with the counterexample.
    """

    step: int
    needed: tuple[int, ...] | None
    inevitable: int | None
    alternative: Run | None


def explain_violation(run: Run, prop: Property, max_states: int = MAX_STATES) -> RootCause:
    """Explain why `run` violates `prop`, exploring about `max_states` continuations.

    Raises `ProtocolError` if the run does not violate the property, or if the property depends on a run's history.

    Examples
    --------
    >>> from consensus_lab import System, Termination, explore
    >>> from consensus_lab.protocols import MajorityVote
    >>> graph = explore(System(MajorityVote, n=2, proposals={0: "red", 1: "blue"}))
    >>> split = explain_violation(graph.violations["Termination"], Termination())
    >>> split.needed, split.inevitable
    ((1, 2), 2)
    """
    violation = prop.violation(run)
    if violation is None:
        raise ProtocolError(f"{prop.name} holds in {run!r}: there is nothing to explain")
    run = run.rewind(violation.step)
    continuations = _Continuations(_disable_faults(run), prop, max_states)
    inevitable = continuations.find_first_doomed_step()
    alternative = continuations.find_successful_branch()
    return RootCause(
        violation.step,
        _find_needed_steps(continuations, inevitable),
        inevitable,
        alternative and run.rewind(alternative[0]).then(*alternative[1]),
    )


def find_terminating_branch(run: Run, max_states: int = MAX_STATES) -> Run | None:
    """Return a successful run that diverges from an undecided one as late as possible, or None."""
    continuations = _Continuations(_disable_faults(run), Termination(), max_states)
    branch = continuations.find_successful_branch()
    if branch is None:
        return None
    step, events = branch
    return run.rewind(step).then(*events)


def _disable_faults(run: Run) -> Run:
    """Return the same run in a system that allows no further faults."""
    return Run(run.system.replace(crashes=0, restarts=0, losses=0), run.events)


def _find_needed_steps(continuations: "_Continuations", inevitable: int | None) -> tuple[int, ...] | None:
    """Return a minimal set of steps that causes the violation, or None if unknown."""
    if not continuations.prop.eventual:
        return _minimize_steps(
            continuations.run, lambda run: (violation := continuations.prop.violation(run)) and violation.step
        )
    if inevitable is None:
        return None
    try:
        return _minimize_steps(
            continuations.run.rewind(inevitable), lambda run: len(run) if continuations.is_doomed(run) else None
        )
    except _SearchLimitError:
        return None


def _minimize_steps(run: Run, find_violation: Callable[[Run], int | None]) -> tuple[int, ...]:
    """Return a minimal set of step numbers for which `find_violation` still returns a step."""
    steps = _replay_steps(run, range(1, len(run) + 1), find_violation)
    assert steps is not None, "the full run must violate the property"
    size = len(steps)
    while size:
        for start in range(len(steps) - size, -1, -size):
            candidate = _replay_steps(run, steps[:start] + steps[start + size :], find_violation)
            if candidate is not None:
                steps = candidate
                break
        else:
            size //= 2
    return tuple(steps)


def _replay_steps(run: Run, steps: Iterable[int], find_violation: Callable[[Run], int | None]) -> list[int] | None:
    """Replay only `steps`, and return those that were applied up to the violation, or None if there is none."""
    system, c, applied = run.system, run.system.initial(), []
    for k in steps:
        try:
            c = system.react(c, run.events[k - 1], within_budget=False)[1]
        except ProtocolError:  # depends on an omitted step
            continue
        applied.append(k)
    step = find_violation(Run(system, [run.events[k - 1] for k in applied]))
    return None if step is None else applied[:step]


def _sample_endings(start: Configuration) -> Iterator[tuple[list[Event], Configuration]]:
    """Try a few random schedules from `start`, and yield the events and the end of each that becomes quiescent."""
    rng = random.Random(0)
    for _ in range(SAMPLE_SIZE):
        script = Script(start)
        while len(script.events) < MAX_SAMPLE_EVENTS:
            events = list_inputs(script)
            if not events or rng.random() < 0.1:
                events += list_timeouts(script)
            if not events:
                break
            script.apply(rng.choice(start.system.expand_choices(script.last, rng.choice(events))))
        if len(script.events) < MAX_SAMPLE_EVENTS and script.last.is_quiescent():
            yield script.events, script.last


class _SearchLimitError(Exception):
    """The question cannot be answered within the search limits."""


class _Continuations:
    """The fault-free continuations of each prefix of a run.

    Prefixes are added from longest to shortest, for as long as their continuations fit in `max_states` configurations.
    """

    def __init__(self, run: Run, prop: Property, max_states: int) -> None:
        self.run, self.prop = run, prop
        self.first_step = len(run) + 1  # the first step whose continuations are all known
        while self.first_step and self._fits(run.configurations[self.first_step - 1], max_states):
            self.first_step -= 1
        steps = range(self.first_step, len(run) + 1)
        self._search = Search(CrashStopSpace(run.system), run.configurations[min(self.first_step, len(run))].vector)
        self._roots = {step: self._search.add_root(run.configurations[step].vector) for step in steps}
        self._doomed: set[Vector] = set()
        if steps:
            self._search.expand()
            self._doomed = self._find_doomed_states()

    def _fits(self, start: Configuration, max_states: int) -> bool:
        search = Search(CrashStopSpace(start.system, start.space.runner), start.vector)
        search.expand(max_states)
        return search.is_finished

    def _find_doomed_states(self) -> set[Vector]:
        """Return the configurations from which every schedule violates the property."""
        search = self._search
        if self.prop.eventual:
            can_succeed = search.find_reachable(lambda vector: (True,) if self._is_fulfilled(vector) else ())
            return {vector for vector in search.queue if not can_succeed[vector]}
        stack = [vector for vector in search.queue if check_property(self.prop, self._present(vector))]
        # Work backward from the violations. A configuration is doomed once all of its steps lead to doomed ones, and
        # `open_steps` counts those that are not yet known to.
        doomed, sources, open_steps = set(stack), defaultdict(list), Counter[Vector]()
        for vector in search.queue:
            for _, after in search.list_steps(vector):
                sources[after].append(vector)
                open_steps[vector] += 1
        while stack:
            for source in sources[stack.pop()]:
                open_steps[source] -= 1
                if not open_steps[source] and source not in doomed:
                    doomed.add(source)
                    stack.append(source)
        return doomed

    def _is_fulfilled(self, vector: Vector) -> bool:
        """Return whether the liveness property can no longer be violated from a configuration."""
        config = self._present(vector)
        return self.prop.is_satisfied(config) or not (
            self._search.list_moves(vector) or check_property(self.prop, config)
        )

    def _present(self, vector: Vector) -> Configuration:
        return Configuration(self.run.system, vector)

    def find_first_doomed_step(self) -> int | None:
        """Return the first step after which every schedule violates the property, or None if unknown."""
        doomed = [k for k, root in self._roots.items() if root in self._doomed]
        if not doomed:
            return None
        if doomed[0] > self.first_step or doomed[0] == 0:
            return doomed[0]
        # The earliest step that was searched is already doomed, so an even earlier one may be too.
        return self._bisect_doomed_step(doomed[0]) if self.prop.eventual else None

    def _bisect_doomed_step(self, step: int) -> int | None:
        """Find the first doomed step up to `step` by bisection. A doomed run stays doomed."""
        low = 0
        try:
            while low < step:
                middle = (low + step) // 2
                if self.is_doomed(self.run.rewind(middle)):
                    step = middle
                else:
                    low = middle + 1
        except _SearchLimitError:
            return None
        return step

    def is_doomed(self, run: Run) -> bool:
        """Return whether every continuation of `run` violates the liveness property, or raise `_SearchLimitError`."""
        prop = self.prop
        if any(not check_property(prop, last) for _, last in _sample_endings(run.last)):
            return False
        if type(prop).is_satisfied is Property.is_satisfied:  # the property cannot report success
            raise _SearchLimitError
        graph = explore(
            run.system, after=run, properties=(Sometimes("satisfied", prop.is_satisfied),), max_states=MAX_PROOF_STATES
        )
        if not (graph.complete or graph.witnesses):
            raise _SearchLimitError
        return not graph.witnesses

    def find_successful_branch(self) -> tuple[int, list[Event]] | None:
        """Return the latest step found to have a successful continuation, and that continuation's events."""
        for k, root in reversed(self._roots.items()):
            events = self._find_path_to_success(root)
            if events is not None:
                return k, events
        for k in range(self.first_step - 1, -1, -1):
            for events, last in _sample_endings(self.run.configurations[k]):
                if self._is_successful(last):
                    return k, events
        return None

    def _find_path_to_success(self, start: Vector) -> list[Event] | None:
        """Return a shortest schedule from `start` to a successful configuration in which only timers are left."""
        for end, moves in iter_shortest_paths(start, self._search.list_steps):
            is_final = all(isinstance(move.event, Timeout) for move in self._search.list_moves(end))
            if is_final and self._is_successful(self._present(end)):
                return [move.event for move in moves]
        return None

    def _is_successful(self, config: Configuration) -> bool:
        """Return whether every required decision has been made and no property is violated."""
        return not Termination().undecided(config) and not any(
            check_property(prop, config) for prop in (*CONSENSUS, self.prop)
        )
