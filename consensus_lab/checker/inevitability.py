"""Find the step at which a counterexample went wrong, which is often well before its violation.

A configuration is *doomed* if every schedule from it violates the property, even without further faults. The violation
becomes *inevitable* at the run's first doomed configuration. A failed Check opens there, and Explore marks the step.

The last few configurations of a run have few continuations, so one search finds out which of them are doomed. If they
all are, a liveness property is followed further back by bisection, which takes a search for each step that it tries.
"""

import random
from collections import Counter, defaultdict
from collections.abc import Iterator

from consensus_lab.checker.exhaustive.explore import explore
from consensus_lab.checker.search.bfs import Search
from consensus_lab.checker.search.reduction import CrashStopSpace
from consensus_lab.checker.valency.bounded import list_inputs, list_timeouts
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.engine.transitions import Vector
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.properties.definitions import Property, check_property
from consensus_lab.model.properties.temporal import Sometimes
from consensus_lab.model.run import Run
from consensus_lab.model.script import Script

SAMPLE_SIZE = 6  # random continuations to try before an exhaustive search
MAX_SAMPLE_EVENTS = 150
EARLY_TIMEOUT_PROBABILITY = 0.1  # that a sample may fire a timer although it has other events
MAX_STATES = 4_000  # limit on the graph of continuations
MAX_PROOF_STATES = 60_000  # limit on the search that proves a configuration doomed


def find_inevitable_step(run: Run, prop: Property, max_states: int = MAX_STATES) -> int | None:
    """Return the first step of `run` after which every schedule violates `prop`, or None if that is unknown.

    It explores about `max_states` continuations. Raises `ProtocolError` if the run does not violate the property, or if
    the property depends on a run's history.

    Examples
    --------
    >>> from consensus_lab import System, Termination, explore
    >>> from consensus_lab.protocols import MajorityVote
    >>> graph = explore(System(MajorityVote, n=2, proposals={0: "red", 1: "blue"}))
    >>> find_inevitable_step(graph.violations["Termination"], Termination())
    2
    """
    violation = prop.violation(run)
    if violation is None:
        raise ProtocolError(f"{prop.name} holds in {run!r}: there is nothing to explain")
    prefix = _disable_faults(run.rewind(violation.step))
    return _Continuations(prefix, prop, max_states).find_first_doomed_step()


def _disable_faults(run: Run) -> Run:
    """Return the same run in a system that allows no further faults."""
    return Run(run.system.replace(crashes=0, restarts=0, losses=0), run.events)


def _sample_endings(start: Configuration) -> Iterator[Configuration]:
    """Try a few random schedules from `start`, and yield the end of each that becomes quiescent."""
    rng = random.Random(0)
    for _ in range(SAMPLE_SIZE):
        script = Script(start)
        while len(script.events) < MAX_SAMPLE_EVENTS:
            events = list_inputs(script)
            if not events or rng.random() < EARLY_TIMEOUT_PROBABILITY:
                events += list_timeouts(script)
            if not events:
                break
            variants = start.system.expand_choices(script.last, rng.choice(events))
            script.apply(rng.choice(variants))
        if len(script.events) < MAX_SAMPLE_EVENTS and script.last.is_quiescent():
            yield script.last


class _SearchLimitError(Exception):
    """The question cannot be answered within the search limits."""


class _Continuations:
    """The fault-free continuations of each prefix of a run.

    Prefixes are added from longest to shortest, for as long as their continuations fit in `max_states` configurations.
    """

    def __init__(self, run: Run, prop: Property, max_states: int) -> None:
        self.run = run
        self.prop = prop
        # The first step whose continuations fit in `max_states`. It stays past the end if not even the last one's do.
        self.first_step = len(run) + 1
        while self.first_step and self._fits(run.configurations[self.first_step - 1], max_states):
            self.first_step -= 1
        steps = range(self.first_step, len(run) + 1)
        first = run.configurations[min(self.first_step, len(run))]
        self._search = Search(CrashStopSpace(run.system), first.vector)
        self._roots = {step: self._search.add_root(run.configurations[step].vector) for step in steps}
        self._doomed: set[Vector] = set()
        if steps:
            self._search.expand()
            self._doomed = self._find_doomed_states()

    def _fits(self, start: Configuration, max_states: int) -> bool:
        search = Search(CrashStopSpace(start.system, start.space.memo), start.vector)
        search.expand(max_states)
        return search.is_finished

    def _find_doomed_states(self) -> set[Vector]:
        """Return the configurations from which every schedule violates the property."""
        search = self._search
        # A liveness property is doomed wherever no path leads to a configuration that fulfills it.
        if self.prop.eventual:
            return set(search.queue) - search.find_sources(self._is_fulfilled)
        # `check_property` returns None if the property holds, so these are the violations.
        stack = [vector for vector in search.queue if check_property(self.prop, self._to_configuration(vector))]
        # Work backward from the violations. A configuration is doomed once all of its steps lead to doomed ones, and
        # `open_steps` counts those that are not yet known to.
        doomed = set(stack)
        sources: dict[Vector, list[Vector]] = defaultdict(list)
        open_steps: Counter[Vector] = Counter()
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
        config = self._to_configuration(vector)
        if self.prop.is_satisfied(config):
            return True
        return not self._search.list_moves(vector) and not check_property(self.prop, config)

    def _to_configuration(self, vector: Vector) -> Configuration:
        return Configuration(self.run.system, vector)

    def find_first_doomed_step(self) -> int | None:
        """Return the first step after which every schedule violates the property, or None if unknown."""
        step = next((step for step, root in self._roots.items() if root in self._doomed), None)
        # The answer is final unless it is the earliest step that was searched and the run has earlier ones.
        if step is None or step == 0 or step > self.first_step:
            return step
        # The earliest step that was searched is already doomed, so an even earlier one may be too.
        return self._bisect_doomed_step(step) if self.prop.eventual else None

    def _bisect_doomed_step(self, step: int) -> int | None:
        """Find the first doomed step up to `step` by bisection. A doomed run stays doomed."""
        low = 0
        try:
            while low < step:
                middle = (low + step) // 2
                if self._is_doomed(self.run.rewind(middle)):
                    step = middle
                else:
                    low = middle + 1
        except _SearchLimitError:
            return None
        return step

    def _is_doomed(self, run: Run) -> bool:
        """Return whether every continuation of `run` violates the liveness property, or raise `_SearchLimitError`."""
        prop = self.prop
        # One continuation that ends without a violation is enough, and sampling is the cheap way to find one.
        if any(not check_property(prop, last) for last in _sample_endings(run.last)):
            return False
        # The search below looks for a configuration in which `is_satisfied` is true. If the property doesn't override
        # that method, it is always false, and finding none would prove nothing.
        if type(prop).is_satisfied is Property.is_satisfied:
            raise _SearchLimitError
        graph = explore(
            run.system, after=run, properties=(Sometimes("satisfied", prop.is_satisfied),), max_states=MAX_PROOF_STATES
        )
        if not (graph.complete or graph.witnesses):
            raise _SearchLimitError
        return not graph.witnesses
