"""What an exhaustive search has found so far, and the counterexamples in it.

`ModelChecker` extends `Evidence` with the loop that adds to it. `build_report` and `StateGraph` only read it.
Three terms recur:

- A configuration is *covered* once its successors have been found and checked, and it is certain that discarding a
  message lost none of them. Only the covered part of a search can show that a property holds.
- An *ending* is a configuration in which nothing more is sure to happen, and an eventual property is still waiting.
  For example, no timer is armed, only ignored messages are in flight, and a live node is undecided.
- The *prefix* is the run that the search starts from. It is empty unless `explore` was given ``after``.
"""

from collections.abc import Hashable, Iterable
from functools import cached_property, partial
from math import inf
from typing import Literal

from consensus_lab.checker.exhaustive.constraint import Constraint
from consensus_lab.checker.exhaustive.fair_cycles import may_have_cycle
from consensus_lab.checker.exhaustive.liveness import LivenessCheck, has_timers
from consensus_lab.checker.exhaustive.monitor import Monitor, is_idle
from consensus_lab.checker.results import Result
from consensus_lab.checker.search.bfs import Search
from consensus_lab.checker.search.deadline import Deadline
from consensus_lab.checker.search.predicates import Predicate, create_test, get_view
from consensus_lab.checker.search.quiescence import drain
from consensus_lab.checker.search.reduction import ReducedSpace
from consensus_lab.model.engine.transitions import ENVIRONMENT, StateSpace, Vector
from consensus_lab.model.properties.definitions import Assertion, Property, add_assertion, evaluate, prepare_system
from consensus_lab.model.properties.temporal import LeadsTo
from consensus_lab.model.run import Run
from consensus_lab.model.system import System

# Why a search stopped. "violation": a handler failed, or `stop_on_violation` applied. "settled": searching further
# could change no result; see `Evidence.is_settled`. None: it finished, or reached `max_states`.
StopReason = Literal["interrupted", "time", "violation", "settled"] | None

# An unfinished search can't prove liveness, so only this many of its configurations are searched for a cycle.
PARTIAL_CYCLE_STATES = 5_000
PARTIAL_LEADS_TO_STATES = 50_000


class Evidence:
    """A search from the end of the run `start`, and what it shows about some `properties`.

    Attributes
    ----------
    given_system : System
        The caller's system. The one that is searched may also have history variables; see `Property.prepare`.
    space : StateSpace
        The space that is being searched. `start_over` sets it, and everything else that the search finds.
    search : Search
        The configurations found so far.
    monitor : Monitor
        The first of them to violate each property or to satisfy a `sometimes`, and the endings.
    covered : int
        The number of configurations at the front of the queue that are covered.
    stop_reason : StopReason
        Why the search last stopped.
    is_complete : bool
        Whether every configuration is covered, and there was time to check every property. `build_report` sets it.
    """

    def __init__(self, start: Run, properties: tuple[Property, ...], constraint: Constraint) -> None:
        self.constraint = constraint
        # The predicates share this object, so a new time limit changes its `end` instead of replacing it.
        self.deadline = Deadline()
        self.given_system = start.system
        self._start = start.with_classes(prepare_system(start.system, properties))
        self._properties = properties

    def start_over(self, space: StateSpace) -> None:
        """Forget what has been found, and prepare to search `space`."""
        start = self._start
        self.space = space
        self._is_cut = create_test(self.constraint, start.system, self.deadline) if self.constraint.is_bounded else None
        # These two are placeholders, which `begin` replaces. Even the first configuration of a reduced space needs
        # handlers to be called, and those calls may raise or be interrupted.
        self.search = Search(StateSpace(start.system), start.last.vector)
        self.monitor = Monitor(self.search, start.system, [], self.deadline)
        self.covered = 0
        self.is_complete = False
        self.stop_reason: StopReason = None
        self._violated_by_prefix: set[str] = set()

    def begin(self) -> Search:
        """Queue the first configuration, unless the search is being resumed."""
        # The placeholder from `start_over` has a space of its own, so this is true only if `begin` has already run.
        if self.search.space is self.space:
            return self.search
        start = self._start
        search = Search(self.space, start.last.vector, self._is_cut)
        # A failed handler is always reported, so Assertion is watched even if it wasn't requested.
        watched = list({prop.name: prop for prop in (Assertion(), *self._properties)}.values())
        if len(start):
            safety = [prop for prop in watched if not (prop.eventual or prop.sometimes)]
            self._violated_by_prefix = {prop.name for prop in safety if prop.violation(start)}
        self.monitor = Monitor(search, start.system, watched, self.deadline)
        self.search = search
        return search

    @property
    def start(self) -> Run:
        """The run that every other extends. Once a handler has failed, its system halts on errors."""
        return self._halting_start if Assertion.name in self.monitor.found else self._start

    @cached_property
    def _halting_start(self) -> Run:
        return Run(self._start.system.replace(halt_on_error=True), self._start.events, self._start.times)

    @property
    def system(self) -> System:
        """The system of `start`."""
        return self.start.system

    @property
    def properties(self) -> tuple[Property, ...]:
        """The properties to report on, which include Assertion if a handler has failed."""
        return add_assertion(self.system, self._properties)

    @property
    def has_discarded(self) -> bool:
        """Whether any message has been discarded."""
        return isinstance(self.space, ReducedSpace) and bool(self.space.discarded)

    @property
    def is_covered(self) -> bool:
        """Whether every reachable configuration is covered."""
        return self.covered == len(self.search)

    @property
    def has_cut(self) -> bool:
        """Whether the bound has cut off any configuration that is covered."""
        return self._is_cut is not None and any(map(self.search.is_cut, self.search.queue[: self.covered]))

    @property
    def explored_depth(self) -> int:
        """The number of events up to which every schedule has been checked."""
        return 0 if self.is_covered else self.search.get_depth(self.search.queue[self.covered])

    def list_violated(self) -> set[str]:
        """Return the names of the properties that are known to be violated, without looking for cycles."""
        stuck = {name for name, endings in self.monitor.stuck.items() if endings}
        sometimes = {prop.name for prop in self._properties if prop.sometimes}  # finding one of these satisfies it
        return {*self.monitor.found, *self._violated_by_prefix, *stuck} - sometimes

    def is_settled(self) -> bool:
        """Return whether some property is violated, and searching further can change no result."""
        if all(prop.sometimes for prop in self.properties):
            return False
        for prop in sorted(self.properties, key=lambda prop: prop.eventual):  # cheapest first
            run = self.check(prop).run
            if run is None:
                return False
            # The first counterexample to a safety property is a shortest one. That to an eventual property may not be,
            # since its length includes a cycle or the deliveries that `drain` adds. So keep searching until every
            # shorter run has been checked, except on a lossy network.
            may_get_shorter = prop.eventual and not self.system.network.is_lossy
            if may_get_shorter and len(run) - len(self.start) > self.explored_depth:
                return False
        return True

    def check(self, prop: Property) -> Result:
        """Return the result for a property as far as the configurations found go; `build_report` adds the rest."""
        if prop.name in self._violated_by_prefix:
            return Result.from_counterexample(prop, self.start)
        if prop.eventual:
            return self._check_eventual(prop)
        if prop.name not in self.monitor.found:
            return Result.from_obstacle(prop, self.system)
        run = self.run_to(*self.monitor.found[prop.name])
        if prop.sometimes:
            return Result.from_witness(prop, run)
        return Result.from_counterexample(prop, run)

    def run_to(self, vector: Vector, *later: Vector) -> Run:
        """Return a shortest run to a configuration, which then continues through the `later` ones."""
        return self.start.then(*self.search.list_events([*self.search.find_path(vector), *later]))

    def find_blocked_run(self, prop: Property) -> Run | None:
        """Return a run that ends with `prop` still waiting only because the timeout budget is spent, or None."""
        if not prop.eventual or isinstance(prop, LeadsTo):
            return None  # a leads-to property depends on the whole run, so `LivenessCheck` handles it
        if self.system.budgets.timeouts is None or not has_timers(self.search):
            return None
        is_waiting = Predicate(prop, partial(evaluate, prop, prop.is_waiting), self.system, self.deadline)
        for vector in self.search.queue:
            environment = vector[ENVIRONMENT]
            # Only an armed timer keeps this configuration from being idle, and the budget doesn't let it fire.
            is_blocked = environment.budgets.timeouts == 0 and is_idle(vector, timers=False) and not is_idle(vector)
            if is_blocked and not self.search.is_cut(vector) and is_waiting(vector):
                return drain(self.run_to(vector))
        return None

    def is_exercised(self, prop: Property) -> bool:
        """Return whether the premise of `prop` occurs in any configuration."""
        function = partial(evaluate, prop, prop.is_exercised)
        test = Predicate(prop, function, self.system, self.deadline)
        return any(map(function, self.start.configurations)) or any(map(test, self.search.queue))

    def list_endings(self, name: str) -> list[Vector]:
        """Return the endings of the property called `name` that are certain.

        The search may have discarded a message that would let a node make progress. An ending is therefore left out
        until it is covered. On a lossy network every ending is certain, because that message could be lost.
        """
        endings = list(self.monitor.stuck.get(name, ()))
        if self.system.network.is_lossy or self.covered == self.search.expanded:
            return endings
        unverified = set(self.search.queue[self.covered :])
        return [vector for vector in endings if vector not in unverified]

    def list_distinct_endings(self) -> list[Vector]:
        """Return the nearest certain ending, of any property, for each state of the nodes."""
        endings = {vector for name in self.monitor.stuck for vector in self.list_endings(name)}
        nearest_by_view: dict[Hashable, Vector] = {}
        for vector in self.search.queue:
            if vector in endings:
                nearest_by_view.setdefault(get_view(vector), vector)
        return list(nearest_by_view.values())

    def _check_eventual(self, prop: Property) -> Result:
        """Look for a run that stops or loops forever while `prop` is waiting."""
        # Two shortcuts often make the search for a cycle unnecessary. An ending is already a counterexample. And if
        # there is none, no cycle is possible and the bound cut nothing off, there is nothing left to find.
        if not isinstance(prop, LeadsTo):
            if run := self._find_shortest_ending(self.list_endings(prop.name)):
                return Result.from_counterexample(prop, run)
            if not (self.has_cut or may_have_cycle(self.space, self.deadline)):
                return Result.from_obstacle(prop, self.system)
        limit = PARTIAL_LEADS_TO_STATES if isinstance(prop, LeadsTo) else PARTIAL_CYCLE_STATES
        size = self.covered if self.is_covered else min(self.covered, limit)
        bounds_messages = self._is_cut is not None and self._is_cut.reads_messages
        return LivenessCheck(self.search, size, self.start, prop, self.deadline).run(bounds_messages)

    def _find_shortest_ending(self, endings: Iterable[Vector]) -> Run | None:
        """Return the shortest run to one of `endings`, counting the ignored or lost messages that finish it."""
        best = None
        max_depth = inf  # the endings are in order of depth, and those beyond this one aren't worth trying
        for vector in endings:
            depth = len(self.start) + self.search.get_depth(vector)
            if best is not None and (depth > max_depth or self.deadline.remaining == 0):
                break
            run = drain(self.run_to(vector))
            if best is None or len(run) < len(best):
                best = run
                # On a lossy network nearly every configuration may be an ending, so only the nearest are compared.
                max_depth = depth if self.system.network.is_lossy else len(run) - 1
        return best
