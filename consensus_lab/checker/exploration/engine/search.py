"""A resumable exhaustive search."""

from collections.abc import Callable
from typing import TYPE_CHECKING, Any, TypeVar, cast

from consensus_lab.checker.exploration.engine.bounds import (
    GRACE_FACTOR,
    NO_DEADLINE,
    Deadline,
    OutOfTime,
    Progress,
    raise_gc_threshold,
)
from consensus_lab.checker.exploration.engine.breadth_first import Parents, print_progress
from consensus_lab.checker.exploration.engine.constraint import Constraint
from consensus_lab.checker.exploration.engine.property_search import PropertySearch, PropertySearches, ViolationMonitor
from consensus_lab.checker.exploration.engine.selection import advance
from consensus_lab.checker.exploration.engine.successors import StateSpace
from consensus_lab.checker.exploration.engine.visited import CompiledGraph
from consensus_lab.checker.exploration.reductions.ignored_messages import (
    IgnoredMessages,
    can_discard_messages,
    get_checkpoint,
)
from consensus_lab.checker.exploration.reductions.property_reads import (
    READS,
    get_reads,
    require_known_reads,
    retry_on_message_read,
)
from consensus_lab.model.errors import DictOrderError, HandlerError
from consensus_lab.model.properties import Assertion, Property, add_assertion
from consensus_lab.model.run import Run
from consensus_lab.model.system import System

if TYPE_CHECKING:
    from consensus_lab.checker.exploration.state_graph import StateGraph

HISTORY_TIME_SHARE = 0.6  # the fraction of the time limit for properties that need a history
MAX_UNNEEDED_STATES = 50_000  # the initial size limit of a graph that no result depends on


Graph = TypeVar("Graph", bound="StateGraph")
IsSettled = Callable[[Property, Deadline], bool]  # whether a property already has its final counterexample or witness


class Search:
    """The state of a search from `start`. See `explore` for the options.

    Attributes
    ----------
    conditions : tuple of Property
        The `properties`, and the `constraint` if there is one.
    space : StateSpace
        The encoding and successor function.
    parents : mapping of int to int
        Every encoded state found, in breadth-first order, mapped to the encoded state it was first reached from.
    expanded : int
        The number of leading encoded states whose successors are all in `parents`.
    verified : int
        The value of `expanded` when the reduction was last verified. Discarding has cost these states no successor.
    stop_reason : StopReason
        Why the search last stopped.
    violated_by_prefix : set of str
        The names of the invariants and step properties that the starting run already violates.
    histories : dict of str to HistorySearch
        The separate search for each property that needs a history.
    """

    def __init__(
        self,
        system: System,
        start: Run,
        properties: tuple[Property, ...],
        reduce: bool,
        stop_on_violation: bool,
        engine: str,
    ) -> None:
        self.prefix, self._reduce, self._engine = start, reduce, engine
        self.constraint = next((prop for prop in properties if isinstance(prop, Constraint)), None)
        self.properties = add_assertion(system, (prop for prop in properties if prop is not self.constraint))
        self._start, self.conditions = start.last, (*self.properties, *filter(None, [self.constraint]))
        self._stop_on_violation, self.monitor, self._prepared = stop_on_violation, None, False
        self.space, self.expanded, self.verified = StateSpace(system), 0, 0
        self.parents: Parents | CompiledGraph = {self.space.encode(self._start): None}
        if reduce and can_discard_messages(system) and all(get_reads(prop) != "messages" for prop in self.conditions):
            self.space.reduction = IgnoredMessages(self.space)
        if self.constraint:
            self.space.constraint = PropertySearch(self.space, self.constraint, self.space.decode)
        self.searches = PropertySearches(self.space, self.properties)
        checked = (prop for prop in self.properties if len(start) and prop.name in self.searches and not prop.sometimes)
        self.violated_by_prefix = {prop.name for prop in checked if prop.violation(start)}
        self.histories = {}
        self.stop_reason = None

    def with_properties(self, properties: tuple[Property, ...]) -> "Search":
        """Return a new, unstarted search for different properties."""
        return Search(self.space.system, self.prefix, properties, self._reduce, self._stop_on_violation, self._engine)

    def with_system(self, system: System) -> "Search":
        """Return a new, unstarted search of a variant of the same system."""
        prefix = Run(system, self.prefix.events, self.prefix.times)
        return Search(system, prefix, self.conditions, self._reduce, self._stop_on_violation, self._engine)

    @raise_gc_threshold()
    def resume(self, max_states: int, seconds: float | None, progress: bool | Progress, is_settled: IsSettled) -> None:
        """Search until there are `max_states` configurations, time runs out or every property `is_settled`."""
        deadline, report = Deadline(seconds), print_progress if progress is True else progress or None
        try:
            self.space.system.initial()  # the prefix is a plain run, which doesn't check iteration order
            if self._search_histories(max_states, seconds) and not self._prepared:
                max_states = min(max_states, MAX_UNNEEDED_STATES)
            self._search(max_states, deadline, report, is_settled)
        except KeyboardInterrupt:  # outside the engine
            self.stop_reason = "interrupted"
        except OutOfTime:
            self.stop_reason = "time"
        finally:
            self.space.deadline = NO_DEADLINE  # later queries on the graph may also call handlers
            if isinstance(self.parents, CompiledGraph):
                self.parents.wasm.call("set_expanded", self.verified)  # its scans must stop there

    def _search(self, max_states: int, deadline: Deadline, report: Progress | None, is_settled: IsSettled) -> None:
        """Alternate between searching and verifying the reduction, starting over after each mistake."""
        space, reduction, limit = self.space, self.space.reduction, 0
        stops_early = self.stop_reason not in ("violation", "settled")
        while True:
            space.deadline = deadline
            if not self._prepared:
                self._prepare()
            monitor = self.monitor if stops_early else None
            is_violated = self._stop_on_violation and self.violated_by_prefix
            if monitor and not self.expanded and (monitor([], self.parents) or is_violated):
                self.stop_reason = "violation"
                return
            limit = min(max_states, get_checkpoint(max(limit, len(self.parents)))) if self._reduce else max_states
            result = advance(space, self.parents, self.expanded, limit, report, monitor, self._engine)
            self.parents, self.expanded, self.stop_reason = result
            if self.stop_reason == "interrupted" and reduction:
                return
            if reduction and (mistakes := reduction.find_mistakes()):
                self._prepared, limit = False, 0
                reduction.keep(mistakes)
                continue
            self.verified = self.expanded
            if self.stop_reason or self.expanded == len(self.parents) or limit == max_states:
                return
            if stops_early and self._is_finished(is_settled, deadline):
                self.stop_reason = "settled"
                return

    def _is_finished(self, is_settled: IsSettled, deadline: Deadline) -> bool:
        """Return whether some property is violated and searching further can change no result."""
        cheapest_first = sorted(self.properties, key=lambda prop: (prop.eventual, READS.index(get_reads(prop))))
        can_fail = any(not prop.sometimes for prop in self.properties)
        return can_fail and all(is_settled(prop, deadline) for prop in cheapest_first)

    def _search_histories(self, max_states: int, seconds: float | None) -> bool:
        """Check the properties that need a history, and return whether that leaves nothing else to check."""
        properties = [cast(Any, prop) for prop in self.properties if prop.needs_history]
        for prop in properties:
            if prop.name not in self.histories:
                self.histories[prop.name] = prop.create_search(
                    self.space.system, self.prefix, self._reduce, self.constraint
                )
            deadline = Deadline(seconds and HISTORY_TIME_SHARE * seconds / len(properties))
            self.histories[prop.name].resume(max_states, deadline)
        is_violated = any(search.result.run for search in self.histories.values())
        return self._stop_on_violation and is_violated or 0 < len(properties) == len(self.properties)

    def _prepare(self) -> None:
        """Start the search, or start it over."""
        root = self.space.reduce(self.space.encode(self._start))
        self.parents = {root: None}
        self.expanded = self.verified = 0
        if self._stop_on_violation:
            self.monitor = ViolationMonitor(self.space, self.searches, self.properties)
        elif self.space.system.halt_on_error:
            assertions = tuple(prop for prop in self.properties if isinstance(prop, Assertion))
            self.monitor = ViolationMonitor(self.space, self.searches, assertions)
        self._prepared = True


def run_search(
    search: Search,
    make_graph: Callable[[Search, tuple[Property, ...], Run | None], Graph],
    max_states: int,
    seconds: float | None,
    progress: bool | Progress,
) -> Graph:
    """Resume a search, restarting if a property reads messages, a handler raises or dict order matters."""
    deadline = Deadline(seconds and GRACE_FACTOR * seconds)

    def attempt(properties: tuple[Property, ...]) -> Graph:
        for prop in properties:  # most message reads show at once, before any time is spent
            require_known_reads(prop, search.prefix.last)
        current = search if properties is search.conditions else search.with_properties(properties)
        remaining = deadline.remaining

        def is_settled(prop: Property, until: Deadline) -> bool:
            return make_graph(current, (prop,), current.prefix)._is_settled(until)

        current.resume(max_states, remaining and remaining / GRACE_FACTOR, progress, is_settled)
        graph = make_graph(current, current.properties, current.prefix)
        # Errors in user-defined properties should surface now, not on first use.
        has_custom = any(type(prop).__module__ != Property.__module__ for prop in properties)
        if has_custom or seconds is not None or graph.interrupted:
            graph._analyze(deadline)
        return graph

    try:
        return retry_on_message_read(search.conditions, attempt)
    except DictOrderError:
        system = search.space.system.for_search(sort_dicts=False)
    except HandlerError:
        if (system := search.space.system).halt_on_error:
            raise
        system = system.replace(halt_on_error=True).for_search(system.runner.sorts_dicts)
    return run_search(search.with_system(system), make_graph, max_states, seconds, progress)
