"""One attempt at a search, and the counterexamples in what it has found."""

from collections.abc import Iterable
from functools import cached_property, partial
from typing import Literal

from consensus_lab.checker.constraint import Constraint
from consensus_lab.checker.deadline import Deadline
from consensus_lab.checker.endings import drain
from consensus_lab.checker.fair_cycles import may_have_cycle
from consensus_lab.checker.liveness import LivenessCheck, has_timers
from consensus_lab.checker.monitor import Monitor, is_idle
from consensus_lab.checker.predicates import Predicate, create_test, get_view
from consensus_lab.checker.reduction import ReducedSpace
from consensus_lab.checker.results import Result
from consensus_lab.checker.search import Search
from consensus_lab.model.conditions import LeadsTo
from consensus_lab.model.properties import Assertion, Property, add_assertion, evaluate
from consensus_lab.model.run import Run
from consensus_lab.model.system import System
from consensus_lab.model.text import format_count
from consensus_lab.model.transitions import StateSpace, Vector

StopReason = Literal["interrupted", "time", "violation", "settled"] | None  # None: finished, or at max_states

# An unfinished search can't prove liveness, so only this many of its configurations are searched for a cycle.
PARTIAL_CYCLE_STATES, PARTIAL_LEADS_TO_STATES = 5_000, 50_000


class Analysis:
    """A search of `space` from the end of the run `start`, and what it shows about some `properties`.

    Attributes
    ----------
    search : Search
        The configurations found so far.
    monitor : Monitor
        Those among them that settle a property.
    covered : int
        The number of configurations whose successors have been found and checked, and have certainly not lost one to a
        discarded message.
    stop_reason : StopReason
        Why the search last stopped.
    is_complete : bool
        Whether every configuration is covered, and there was time to check every property.
    """

    def __init__(
        self,
        space: StateSpace,
        start: Run,
        properties: tuple[Property, ...],
        constraint: Constraint,
        deadline: Deadline,
    ) -> None:
        self.space, self.constraint, self.deadline = space, constraint, deadline
        self._start, self._properties = start, properties
        is_bounded = bool(str(constraint))  # the description is empty if there is no bound or capacity
        self._is_cut = create_test(constraint, start.system, deadline) if is_bounded else None
        # These two are placeholders, which `begin` replaces. Even the first configuration of a reduced space needs
        # handlers to be called, and those calls may raise or be interrupted.
        self.search = Search(StateSpace(start.system), start.last.vector)
        self.monitor = Monitor(self.search, start.system, [], deadline)
        self.covered, self.is_complete = 0, False
        self.stop_reason: StopReason = None
        self._violated_by_prefix: set[str] = set()

    def begin(self) -> Search:
        """Queue the first configuration, unless the search is being resumed."""
        if self.search.space is not self.space:
            start, search = self._start, Search(self.space, self._start.last.vector, self._is_cut)
            watched = {prop.name: prop for prop in (Assertion(), *self._properties)}
            safety = [prop for prop in watched.values() if len(start) and not (prop.eventual or prop.sometimes)]
            self._violated_by_prefix = {prop.name for prop in safety if prop.violation(start)}
            self.monitor, self.search = Monitor(search, start.system, [*watched.values()], self.deadline), search
        return self.search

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
        return bool(self._is_cut) and any(map(self.search.is_cut, self.search.queue[: self.covered]))

    @property
    def explored_depth(self) -> int:
        """The number of events up to which every schedule has been checked."""
        return 0 if self.is_covered else self.search.get_depth(self.search.queue[self.covered])

    def has_violation(self, name: str | None) -> bool:
        """Return whether the property called `name`, or any if that is None, is known to be violated."""
        witnesses = {prop.name for prop in self._properties if prop.sometimes}
        stuck = (other for other, endings in self.monitor.stuck.items() if endings)
        violated = {*self.monitor.found, *self._violated_by_prefix, *stuck} - witnesses
        return name in violated if name else bool(violated)

    def is_settled(self) -> bool:
        """Return whether some property is violated, and searching further can change no result."""
        if all(prop.sometimes for prop in self.properties):
            return False
        for prop in sorted(self.properties, key=lambda prop: prop.eventual):  # cheapest first
            if (run := self.check(prop).run) is None:
                return False
            may_get_shorter = prop.eventual and not self.system.network.faulty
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
            return Result(prop.name, "holds", self.system, f"reachable in {format_count(len(run), 'step')}", run)
        return Result.from_counterexample(prop, run)

    def run_to(self, vector: Vector, *later: Vector) -> Run:
        """Return a shortest run to a configuration, which then continues through the `later` ones."""
        return self.start.then(*self.search.list_events([*self.search.find_path(vector), *later]))

    def list_stuck_runs(self) -> list[Run]:
        """Return a run for each view in which an eventual property is violated and nothing more can happen."""
        endings = {vector for name in self.monitor.stuck for vector in self._list_endings(name)}
        first_by_view: dict[object, Vector] = {}
        for vector in filter(endings.__contains__, self.search.queue):
            first_by_view.setdefault(get_view(vector), vector)
        return sorted((drain(self.run_to(vector)) for vector in first_by_view.values()), key=len)

    def find_blocked_run(self, prop: Property) -> Run | None:
        """Return a run that ends with `prop` still waiting only because the timeout budget is spent, or None."""
        if not prop.eventual or isinstance(prop, LeadsTo) or self.system.budgets.timeouts is None:
            return None  # a leads-to property depends on the whole run, so `LivenessCheck` handles it
        if not has_timers(self.search):
            return None
        is_waiting = Predicate(prop, partial(evaluate, prop, prop.is_waiting), self.system, self.deadline)
        for vector in self.search.queue:
            is_blocked = vector[-1].budgets.timeouts == 0 and is_idle(vector, timers=False) and not is_idle(vector)
            if is_blocked and not self.search.is_cut(vector) and is_waiting(vector):
                return drain(self.run_to(vector))
        return None

    def is_exercised(self, prop: Property) -> bool:
        """Return whether the premise of `prop` occurs in any configuration."""
        function = partial(evaluate, prop, prop.is_exercised)
        test = Predicate(prop, function, self.system, self.deadline)
        return any(map(function, self.start.configurations)) or any(map(test, self.search.queue))

    @property
    def ignores_timers(self) -> bool:
        """Whether the protocol sets timers that can't fire because no timeout budget was chosen."""
        return self.system.has_default_timeouts and has_timers(self.search)

    def _check_eventual(self, prop: Property) -> Result:
        if not isinstance(prop, LeadsTo):
            if run := self._find_shortest_ending(self._list_endings(prop.name)):
                return Result.from_counterexample(prop, run)
            if not (self.has_cut or may_have_cycle(self.space, self.deadline)):
                return Result.from_obstacle(prop, self.system)
        limit = PARTIAL_LEADS_TO_STATES if isinstance(prop, LeadsTo) else PARTIAL_CYCLE_STATES
        size = self.covered if self.is_covered else min(self.covered, limit)
        bounds_messages = self._is_cut is not None and self._is_cut.reads_messages
        return LivenessCheck(self.search, size, self.start, prop, self.deadline).run(bounds_messages)

    def _list_endings(self, name: str) -> list[Vector]:
        """Return the idle configurations that violate a property, unless a discarded message might yet wake them."""
        is_certain = self.system.network.faulty or self.covered == self.search.expanded
        unverified = set() if is_certain else set(self.search.queue[self.covered :])
        return [vector for vector in self.monitor.stuck.get(name, ()) if vector not in unverified]

    def _find_shortest_ending(self, endings: Iterable[Vector]) -> Run | None:
        """Return the shortest run to one of `endings`, counting the ignored or lost messages that finish it."""
        best, max_depth = None, None
        for vector in endings:
            depth = len(self.start) + self.search.get_depth(vector)
            if max_depth is not None and (depth > max_depth or self.deadline.remaining == 0):
                break
            run = drain(self.run_to(vector))
            if best is None or len(run) < len(best):
                # On a lossy network nearly every configuration may be an ending, so only the nearest are compared.
                best = run
                max_depth = depth if self.system.network.faulty else len(run) - 1
        return best
