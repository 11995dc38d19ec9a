"""The result of an exhaustive search: counterexamples, stuck runs, valencies and shortest runs."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cached_property
from itertools import islice
from typing import TYPE_CHECKING

from consensus_lab.checker.exploration.decision_steps import TwoWayStep, find_two_way_steps
from consensus_lab.checker.exploration.engine.bounds import NO_BOUND, Progress, validate_bounds, validate_progress
from consensus_lab.checker.exploration.search import Search
from consensus_lab.checker.results import Report, ReportDisplayMixin, build_interrupt
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import ProtocolError, hide_library_frames
from consensus_lab.model.events import Event, describe
from consensus_lab.model.properties import Property
from consensus_lab.model.run import Run
from consensus_lab.model.support.validation import require_type
from consensus_lab.model.values import Value

if TYPE_CHECKING:
    import networkx


class StateGraph(ReportDisplayMixin):
    """The configurations that `explore` visited and the events between them.

    ``len(graph)`` counts the configurations, and iteration yields them in breadth-first order. In a reduced graph,
    they omit messages that can no longer have an effect. The query methods still accept any reachable configuration.

    Like its `results`, a graph is truthy only if every property holds, so a test can be ``assert explore(system)``.

    Parameters
    ----------
    search : Search
        Internal. Use `explore` to create a graph.

    Attributes
    ----------
    system : System
        The system that was explored.
    properties : tuple of Property
        The properties that were checked.
    interrupted : bool
        Whether Ctrl-C stopped the search.
    """

    def __init__(self, search: Search) -> None:
        self._search, self._analysis = search, (analysis := search.analysis)
        self._space, self._parents = analysis.space, analysis.parents
        self.system, self.properties = analysis.system, analysis.properties
        self.interrupted = analysis.interrupted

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

    @property
    def complete(self) -> bool:
        """Whether every reachable configuration within the bound was checked. See `results` for what that proves."""
        return self._analysis.complete

    @property
    def results(self) -> Report:
        """Whether each property holds, is violated or is inconclusive."""
        return self._search.report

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
        self._search.run(limit, seconds, progress)
        self.__dict__ = vars(StateGraph(self._search))  # also discards the cached properties
        if self.interrupted:
            raise build_interrupt(self)
        return self

    @property
    def stuck(self) -> tuple[Run, ...]:
        """Runs that end in a quiescent state with a live node undecided, shortest first.

        There is one shortest run per distinct stuck state, ignoring undelivered messages to crashed nodes. A run's
        length includes deliveries that have no effect. On a lossy network, it takes a shortest path to the nodes'
        final states and then loses the remaining messages. Unless the graph is `complete`, some may be missing.
        """
        return self._analysis.stuck

    @cached_property
    def violations(self) -> dict[str, Run]:
        """A counterexample for each violated property, by name; a shortest one unless it ends in a cycle.

        For a `sometimes` property that never happens, the counterexample is the empty run. A property that is missing
        here may still be inconclusive; see `results`.
        """
        counterexamples, start = {}, self._analysis.start
        for prop in self.properties:
            run = self._analysis.checks[prop.name].run
            if run and not prop.sometimes:
                counterexamples[prop.name] = run
            elif prop.sometimes and not run and self._analysis.has_every_run:
                counterexamples[prop.name] = Run(self.system, start.events, start.times, properties=(prop,))
        return counterexamples

    @cached_property
    def witnesses(self) -> dict[str, Run]:
        """A shortest run that satisfies each `sometimes` property, keyed by property name."""
        checks = self._analysis.checks
        return {prop.name: run for prop in self.properties if prop.sometimes and (run := checks[prop.name].run)}

    @property
    def explored_depth(self) -> int | None:
        """The number of events up to which all schedules were checked, or None if the search is complete."""
        return self._analysis.explored_depth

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
        bits = self._analysis.reach[self._require_key(configuration)]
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
        return find_two_way_steps(self._analysis)

    def find_blocked_run(self, prop: Property) -> Run | None:
        """Find a run that stalls only because it has used up its timeouts.

        Parameters
        ----------
        prop : Property
            One of the graph's `properties`, such as Termination.

        Returns
        -------
        Run or None
            A run at whose end `prop` is still waiting and only a timer could help, or None if there is none.
        """
        return self._analysis.find_blocked_run(prop)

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
        return self._analysis.run_to(self._require_key(configuration))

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
            for step, successor in space.steps(key) if index <= self._analysis.state.expanded else ():
                edges.setdefault(indices.get(successor), step)
            edges.pop(None, None)  # successors that didn't fit in max_states
            all_edges.append(edges)
            yield (
                parent,
                event,
                space.decode(key),
                edges if edges or index < self._analysis.expanded and not space.is_cut(key) else None,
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
        for key in islice(self._parents, self._analysis.expanded):
            source = indices[key]
            for event, after in space.steps(key):
                target = indices[after]
                exact = system.react(configurations[source], event)[1] == configurations[target]
                label = describe(event, system.names)
                result.add_edge(source, target, label=label, exact=exact, **({} if text else {"event": event}))
        return result

    def _explain_missing(self) -> str:
        """Explain why the graph may lack a reachable configuration, and what to do about it."""
        if self.complete:
            return "the search was bounded; loosen the bound"
        advice = "raise max_states" if self._analysis.state.stop_reason is None else "call resume() to continue"
        return f"search stopped at {len(self):,} configurations; {advice}"

    def _find_key(self, configuration: Configuration) -> int:
        return self._space.reduce_verified(self._space.encode(configuration))

    def _require_key(self, configuration: Configuration) -> int:
        require_type(configuration, Configuration, "use graph.system.initial() or run.last")
        key = self._find_key(configuration)
        if key not in self._parents:
            reason = "no schedule leads to it" if self.complete and not self._space.has_cut else self._explain_missing()
            raise ProtocolError(f"{configuration!r} is not in the graph: {reason}")
        return key
