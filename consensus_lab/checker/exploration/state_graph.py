"""The result of an exhaustive search: counterexamples, stuck runs, valencies and shortest runs."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property
from itertools import chain, islice, takewhile
from math import inf
from typing import TYPE_CHECKING

from consensus_lab.checker.exploration.engine.bounds import (
    NO_BOUND,
    NO_DEADLINE,
    OUT_OF_TIME,
    Deadline,
    OutOfTime,
    Progress,
    validate_bounds,
    validate_progress,
)
from consensus_lab.checker.exploration.engine.property_search import find_first_matches
from consensus_lab.checker.exploration.engine.search import Search, run_search
from consensus_lab.checker.exploration.engine.visited import GraphScanner
from consensus_lab.checker.exploration.labeled_graph import LabeledGraph
from consensus_lab.checker.exploration.liveness import MAX_CYCLE_STATES, check_liveness, may_have_cycle
from consensus_lab.checker.exploration.quiescence import drain, find_shortest_schedules
from consensus_lab.checker.exploration.reductions.property_reads import READS, Reads, get_reads, require_known_reads
from consensus_lab.checker.exploration.report import build_report
from consensus_lab.checker.results import Report, ReportDisplayMixin, Result, build_interrupt
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import DictOrderError, ProtocolError, TooManyChoices, hide_library_frames
from consensus_lab.model.events import Event, describe
from consensus_lab.model.properties import EveryStep, LeadsTo, Property, check_property
from consensus_lab.model.run import Run
from consensus_lab.model.support.text import format_count
from consensus_lab.model.support.validation import require_type

if TYPE_CHECKING:
    import networkx

    from consensus_lab.checker.exploration.decision_steps import TwoWayStep
    from consensus_lab.model.values import Value

QUICK_CYCLE_STATES = 50_000  # searched for a livelock, unless there is a time limit or a leads-to property
PARTIAL_CYCLE_STATES = 5_000  # the same for an incomplete graph, in which liveness can't be proved anyway


class StateGraph(ReportDisplayMixin):
    """The configurations that `explore` visited and the events between them.

    ``len(graph)`` counts the configurations, and iteration yields them in breadth-first order. In a reduced graph,
    they omit messages that can no longer have an effect. The query methods still accept any reachable configuration.

    Like its `results`, a graph is truthy only if every property holds, so a test can be ``assert explore(system)``.

    Parameters
    ----------
    search, properties, start
        Internal. Use `explore` to create a graph.

    Attributes
    ----------
    system : System
        The system that was explored.
    properties : tuple of Property
        The properties that were checked.
    complete : bool
        Whether every reachable configuration within the bound was visited and checked. See `results` for what that
        proves.
    interrupted : bool
        Whether Ctrl-C stopped the search.
    engine : str
        The engine that ran the search: "python" or "compiled".
    """

    def __init__(self, search: Search, properties: tuple[Property, ...], start: Run | None = None) -> None:
        self._search, self._space = search, (space := search.space)
        self._parents, self._expanded = (parents := search.parents), (expanded := search.verified)
        self.system, self.properties = space.system.origin, properties
        self.complete, self.interrupted = expanded == len(parents), search.stop_reason == "interrupted"
        self.complete &= all(other.complete or other.result.run for other in search.histories.values())
        self._scanner = GraphScanner(space, parents, expanded) if isinstance(parents, dict) else parents
        self.engine = self._scanner.engine
        self._start = Run(self.system) if start is None else start
        self._deadline = NO_DEADLINE

    def __len__(self) -> int:
        return len(self._parents)

    def __bool__(self) -> bool:
        return bool(self.results)

    def __iter__(self) -> Iterator[Configuration]:
        return map(self._space.decode, self._parents)

    def __contains__(self, configuration: Configuration) -> bool:
        return self._find_key(configuration) in self._parents

    def __repr__(self) -> str:
        size = f"{len(self):,} configurations{'' if self.complete else ', incomplete'}"
        return f"<state graph: {size}. {self.results.headline}>"  # what pytest shows for a failed assert

    def __str__(self) -> str:
        return str(self.results)

    @cached_property
    def results(self) -> Report:
        """Whether each property holds, is violated or is inconclusive."""
        return build_report(self)

    @hide_library_frames
    def resume(
        self, *, seconds: float | None = None, max_states: int | None = None, progress: bool | Progress = False
    ) -> StateGraph:
        """Continue the search from where it stopped, extending this graph in place.

        Parameters
        ----------
        seconds : float, optional
            Time limit for this call.
        max_states : int, optional
            Maximum total number of configurations. Unlimited by default.
        progress : bool or callable
            See `explore`.

        Returns
        -------
        StateGraph
            This graph.

        Raises
        ------
        ProtocolError
            If an argument is invalid.
        KeyboardInterrupt
            After Ctrl-C. This graph keeps what was found, and can be resumed again.

        Examples
        --------
        >>> from consensus_lab import System, explore
        >>> from consensus_lab.protocols import MajorityVote
        >>> graph = explore(System(MajorityVote, 3, {0: "red", 1: "blue"}), max_states=100)
        >>> len(graph), len(graph.resume()), graph.complete
        (100, 633, True)
        """
        validate_progress(progress)
        limit = validate_bounds(seconds, max_states, NO_BOUND)
        resumed = run_search(self._search, StateGraph, max(limit, len(self)), seconds, progress)
        self.__dict__ = resumed.__dict__  # also discards the cached properties
        if self.interrupted:
            raise build_interrupt(self)
        return self

    @cached_property
    def stuck(self) -> tuple[Run, ...]:
        """Runs that end in a quiescent state with a live node undecided, shortest first.

        There is one shortest run per distinct stuck state, ignoring undelivered messages to crashed nodes. A run's
        length includes deliveries that have no effect. On a lossy network, it takes a shortest path to the nodes'
        final states and then loses the remaining messages. Unless the graph is `complete`, some may be missing.
        """
        eventual = [prop for prop in self.properties if prop.eventual]
        space, stuck_states = self._space, {}
        for key in self._find_stuck_states(eventual):
            stuck_states.setdefault(key & ~space.message_mask, []).append(key)
        runs = {state: self._drain(self._run_to(ends[0])) for state, ends in self._deadline.limit(stuck_states.items())}
        if not space.network.retains_messages and space.reduction:
            self._shorten_stuck_runs(runs, stuck_states)
        return tuple(sorted(runs.values(), key=len))

    @cached_property
    def violations(self) -> dict[str, Run]:
        """A counterexample for each violated property, by name; a shortest one unless it ends in a cycle.

        For a `sometimes` property that never happens, the counterexample is the empty run. A property that is missing
        here may still be inconclusive; see `results`.
        """
        counterexamples = {}
        for prop in self.properties:
            run = self._checks[prop.name].run
            if run and not prop.sometimes:
                counterexamples[prop.name] = run
            elif prop.sometimes and not run and self.complete and not (self._ignores_timers or self._space.has_cut):
                counterexamples[prop.name] = Run(self.system, self._start.events, self._start.times, properties=(prop,))
        return counterexamples

    @cached_property
    def witnesses(self) -> dict[str, Run]:
        """A shortest run that satisfies each `sometimes` property, keyed by property name."""
        return {prop.name: run for prop in self.properties if prop.sometimes and (run := self._checks[prop.name].run)}

    @property
    def explored_depth(self) -> int | None:
        """The number of events up to which all schedules were checked, or None if the search is complete."""
        if self.complete:
            return None
        is_unchecked = any(
            self._checks[prop.name].status == "inconclusive" for prop in self.properties if not prop.eventual
        )
        return 0 if is_unchecked or self._expanded == len(self) else self._scanner.depth(self._expanded)

    def valency(self, configuration: Configuration) -> frozenset[Value]:
        """Return the values that can still be decided from a configuration.

        A configuration is bivalent if there are two and univalent if there is one (Fischer, Lynch and Paterson, 1985,
        section 3).

        Parameters
        ----------
        configuration : Configuration
            A reachable configuration.

        Returns
        -------
        frozenset
            Every value that is decided in some schedule from `configuration`.

        Raises
        ------
        ProtocolError
            If the configuration was not visited, or the search stopped before the answer was certain.
        """
        bits = self._reach[self._require_key(configuration)]
        possible = frozenset(value for position, value in enumerate(self._space.values, 1) if bits >> position & 1)
        proposed = self.system.proposals.values()
        if bits & 1 and not (proposed and possible.issuperset(proposed)):
            raise ProtocolError(f"valency unknown: {self._explain_missing()}")
        return possible

    def two_way_steps(self) -> tuple[TwoWayStep, ...]:
        """Find the steps at which the order of two events at one node determines the decision.

        Returns
        -------
        tuple of TwoWayStep
            At most one per configuration and node, in breadth-first order.
        """
        from consensus_lab.checker.exploration.decision_steps import find_two_way_steps

        return find_two_way_steps(self)

    def run_to(self, configuration: Configuration) -> Run:
        """Return a shortest run to a configuration.

        Parameters
        ----------
        configuration : Configuration
            A configuration in the graph.

        Returns
        -------
        Run
            A run that ends in `configuration`, apart from messages that can no longer have an effect.
        """
        return self._run_to(self._require_key(configuration))

    def spanning_tree(self) -> Iterator[tuple[int | None, Event | None, Configuration, dict[int, Event] | None]]:
        """Iterate over the breadth-first spanning tree, in which every path is a valid run.

        Yields
        ------
        parent : int or None
            The index of the parent configuration; None for the root.
        event : Event or None
            The event that leads here from the parent.
        configuration : Configuration
            The configuration that this event reaches.
        successors : dict of int to Event, or None
            The first event that leads to each successor; None if the configuration was not expanded.
        """
        space = self._space
        indices = {key: index for index, key in enumerate(self._parents)}
        all_edges = []
        for index, (key, parent_key) in enumerate(self._parents.items()):
            parent = event = None
            if parent_key is not None:
                parent = indices[parent_key]
                event = all_edges[parent][index]
            edges = {}
            for step, successor in space.steps(key) if index <= self._search.expanded else ():
                edges.setdefault(indices.get(successor), step)
            edges.pop(None, None)  # successors that didn't fit in max_states
            all_edges.append(edges)
            yield (
                parent,
                event,
                space.decode(key),
                edges if edges or index < self._expanded and not space.is_cut(key) else None,
            )

    def to_networkx(self, text: bool = False) -> networkx.MultiDiGraph:
        """Convert to a networkx graph with nodes numbered in breadth-first order and one edge per event.

        Parameters
        ----------
        text : bool
            Keep only string and boolean attributes, as file formats such as GraphML require.

        Returns
        -------
        networkx.MultiDiGraph
            Nodes have the attributes `configuration` and `label`. Edges have `event`, `label` and `exact`, which is
            False if the event's result matches the target only up to discarded messages.
        """
        import networkx

        space, system, result = self._space, self.system, networkx.MultiDiGraph()
        configurations = list(self)
        indices = {key: index for index, key in enumerate(self._parents)}
        for index, config in enumerate(configurations):
            result.add_node(index, label=str(config), **({} if text else {"configuration": config}))
        for key in islice(self._parents, self._expanded):
            source = indices[key]
            for event, after in space.steps(key):
                target = indices[after]
                exact = system.react(configurations[source], event)[1] == configurations[target]
                label = describe(event, system.names)
                result.add_edge(source, target, label=label, exact=exact, **({} if text else {"event": event}))
        return result

    @cached_property
    def _reach(self) -> Mapping[int, int]:
        """The reachable decisions of each encoded state; see `GraphScanner.compute_reach`."""
        return self._scanner.compute_reach()

    def _get_univalent_value(self, key: int) -> Value:
        """Return the only value that can be decided from `key`, or None unless it is certainly univalent."""
        bits = self._reach.get(key, 1)
        return self._space.values[bits.bit_length() - 2] if not bits & 1 and bits.bit_count() == 1 else None

    def _analyze(self, deadline: Deadline) -> None:
        """Compute the results now. Properties that are not checked by the deadline are inconclusive."""
        self._deadline = deadline
        try:
            _ = self.results
        except KeyboardInterrupt:
            self.interrupted, self._deadline = True, Deadline(0)
            _ = self.results
        self._deadline = NO_DEADLINE

    def _is_settled(self, deadline: Deadline) -> bool:
        """Return whether the graph's only property has a counterexample or witness that is a shortest one."""
        self._deadline, (prop,) = deadline, self.properties
        run = next(result.run for result in self._run_checks() if result.name == prop.name)
        if run and prop.eventual and not self.system.network.faulty:
            return len(run) - len(self._start) <= self._scanner.depth(self._expanded)
        return run is not None

    def _explain_missing(self) -> str:
        """Explain why the graph may lack a reachable configuration, and what to do about it."""
        if self.complete:
            return "the search was bounded; loosen the bound"
        advice = "raise max_states" if self._search.stop_reason is None else "call resume() to continue"
        return f"search stopped at {len(self):,} configurations; {advice}"

    @property
    def _ignores_timers(self) -> bool:
        """Whether the protocol sets timers that can't fire because no timeout budget was chosen."""
        return self.system.has_default_timeouts and self._space.has_timers

    @cached_property
    def _checks(self) -> dict[str, Result]:
        """The result for each property, by name, as far as the visited configurations go; see `build_report`."""
        checks = {prop.name: Result.from_obstacle(prop, self.system, OUT_OF_TIME) for prop in self.properties}
        try:
            for result in self._run_checks():
                checks[result.name] = result
        except OutOfTime:
            self.complete = False
            if (monitor := self._search.monitor) and monitor.found:  # keep the violation that stopped the search
                prop, keys = monitor.found
                run = self._run_to(*keys)
                run = checks[prop.name].run or (self._drain(run) if prop.eventual else run)
                if not prop.eventual or self._expanded == self._search.expanded:  # else it may not be stuck
                    checks[prop.name] = Result.from_counterexample(prop, run)
        vars(self).pop("_labeled_graph", None)  # it is much larger than this graph
        return checks

    def _run_checks(self) -> Iterator[Result]:
        """Check the properties, cheapest first."""
        yield from (search.result for search in self._search.histories.values())
        searches, violated = self._search.searches, self._search.violated_by_prefix
        yield from (Result.from_counterexample(prop, self._start) for prop in self.properties if prop.name in violated)
        remaining = [prop for prop in self.properties if prop.name in searches and prop.name not in violated]
        steps = [prop for prop in remaining if isinstance(prop, EveryStep)]
        invariants = [prop for prop in remaining if prop not in steps]
        for reads in READS:
            if group := {prop.name: prop for prop in invariants if get_reads(prop) == reads}:
                states = self._iter_distinct_states(reads)
                for name, key in find_first_matches(self._space, searches, states, [*group.values()]):
                    prop, run = group.pop(name), self._run_to(key)
                    if prop.sometimes:
                        yield Result(name, "holds", self.system, f"reachable in {format_count(len(run), 'step')}", run)
                    else:
                        yield Result.from_counterexample(prop, run)
                yield from (Result(name, "holds", self.system) for name in group)
        for prop in steps:
            step = searches[prop.name].find_violation(self._deadline.limit(islice(self._parents, self._expanded)))
            yield (
                Result.from_counterexample(prop, self._run_to(*step))
                if step
                else Result(prop.name, "holds", self.system)
            )
        yield from (self._check_eventual(prop) for prop in self.properties if prop.eventual)

    def _iter_distinct_states(self, reads: Reads) -> Iterator[int]:
        """Group the encoded states by the part that `reads` names, and iterate over the first state in each group."""
        if reads == "decisions":
            return self._scanner.iter_distinct_outcomes()
        keys = iter(self._parents) if reads == "messages" else self._scanner.distinct(~self._space.message_mask)
        return self._deadline.limit(keys)

    def _check_eventual(self, prop: Property) -> Result:
        if not isinstance(prop, LeadsTo):
            ends = self._find_stuck_states([prop], may_restart=True)
            if (end := next(ends, None)) is not None:
                if self.system.network.faulty:  # nearly every state may be stuck, so compare only the nearest ones
                    depth = len(self._scanner.path_to_root(end))
                    nearest = takewhile(lambda key: len(self._scanner.path_to_root(key)) == depth, chain([end], ends))
                    return Result.from_counterexample(prop, min(map(self._drain, map(self._run_to, nearest)), key=len))
                try:
                    run = next(run for run in self.stuck if check_property(prop, run.last))
                except OutOfTime:  # settle for a run that may not be the shortest
                    run = self._drain(self._run_to(end))
                return Result.from_counterexample(prop, run)
            if not (self._space.has_cut or may_have_cycle(self._space, self._deadline)):
                return Result(prop.name, "holds", self.system)
        return check_liveness(self._labeled_graph, self._start, prop, self._deadline)

    def _find_stuck_states(self, properties: Sequence[Property], may_restart: bool = False) -> Iterator[int]:
        """Yield each quiescent state that violates one of `properties`; with `may_restart`, infer what they read."""
        if self.system.network.faulty:  # messages can be lost, so they make no difference
            keys = filter(self._space.is_quiescent, self._iter_distinct_states("nodes"))
        else:
            keys = self._deadline.limit(self._scanner.iter_quiescent_states())
        for key in keys:
            configuration = self._space.decode_quiescent(key)
            for prop in properties if may_restart else ():
                require_known_reads(prop, configuration)
            if any(check_property(prop, configuration) for prop in properties):
                yield key

    @cached_property
    def _labeled_graph(self) -> LabeledGraph:
        """The same configurations with their events, as fairness requires."""
        seconds, has_leads_to = self._deadline.remaining, any(isinstance(prop, LeadsTo) for prop in self.properties)
        if self.complete:
            limit = MAX_CYCLE_STATES if has_leads_to or seconds is not None else QUICK_CYCLE_STATES
        else:
            limit = min(len(self), QUICK_CYCLE_STATES if has_leads_to else PARTIAL_CYCLE_STATES)
        depth = inf if self._expanded == len(self) else self._scanner.depth(self._expanded)
        graph = LabeledGraph(self._space, self._start.last, max_depth=depth)
        try:
            graph.grow(limit, Deadline(seconds and seconds / 2))  # leave time to search it
        except (OutOfTime, TooManyChoices, DictOrderError):
            self.complete = False
        return graph

    def _shorten_stuck_runs(self, runs: dict[int, Run], stuck_states: dict[int, list[int]]) -> None:
        """Replace stuck runs that end with deliveries of ignored messages by shorter ones, where possible."""
        depths = {state: len(self._run_to(ends[0])) for state, ends in self._deadline.limit(stuck_states.items())}
        candidates = [state for state, run in runs.items() if len(run) > depths[state]]
        if not candidates:
            return
        ends = {end: state for state in candidates for end in stuck_states[state]}
        max_events = max(len(runs[state]) for state in candidates)
        start = next(iter(self._parents))
        for end, events in find_shortest_schedules(self._space, start, ends, max_events, self._deadline).items():
            run = self._drain(self._extend_start(events))
            if len(run) < len(runs[ends[end]]) and self.system.is_quiescent(run.last):  # it may leave the graph
                runs[ends[end]] = run

    def _find_key(self, configuration: Configuration) -> int:
        return self._space.reduce_verified(self._space.encode(configuration))

    def _require_key(self, configuration: Configuration) -> int:
        require_type(configuration, Configuration, "use graph.system.initial() or run.last")
        key = self._find_key(configuration)
        if key not in self._parents:
            reason = "no schedule leads to it" if self.complete and not self._space.has_cut else self._explain_missing()
            raise ProtocolError(f"{configuration!r} is not in the graph: {reason}")
        return key

    def _run_to(self, key: int, *later: int) -> Run:
        """Return a shortest run to an encoded state, which then continues through the `later` ones."""
        space, path = self._space, [*reversed(self._scanner.path_to_root(key)), *later]
        return self._extend_start([space.event(current, successor) for current, successor in zip(path, path[1:])])

    def _extend_start(self, events: Sequence[Event]) -> Run:
        """Return the search's starting run followed by `events`."""
        return self._start.then(*events) if len(self._start) else Run(self.system, events)

    def _drain(self, run: Run) -> Run:
        return self._extend_start(drain(self._space.system, run.events)[len(self._start) :])
