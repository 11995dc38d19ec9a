"""Check properties on the configurations that a search has visited, and build their counterexamples."""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property
from itertools import chain, islice, takewhile
from math import inf

from consensus_lab.checker.exploration.engine.bounds import OUT_OF_TIME, Deadline, OutOfTime
from consensus_lab.checker.exploration.engine.property_reads import (
    READS,
    Reads,
    get_reads,
    probe_for_message_reads,
    restrict_view,
)
from consensus_lab.checker.exploration.engine.search_state import SearchState
from consensus_lab.checker.exploration.engine.visited import GraphScanner
from consensus_lab.checker.exploration.labeled_graph import LabeledGraph
from consensus_lab.checker.exploration.liveness import MAX_CYCLE_STATES, check_liveness, may_have_cycle
from consensus_lab.checker.exploration.quiescence import drain, iter_shortest_schedules
from consensus_lab.checker.results import Result
from consensus_lab.model.errors import DictOrderError, TooManyChoices
from consensus_lab.model.events import Event
from consensus_lab.model.properties import EveryStep, LeadsTo, Property, check_property, evaluate
from consensus_lab.model.run import Run
from consensus_lab.model.support.text import format_count

QUICK_CYCLE_STATES = 50_000  # searched for a livelock, unless there is a time limit or a leads-to property
PARTIAL_CYCLE_STATES = 5_000  # the same for an incomplete graph, in which liveness can't be proved anyway


class Analysis:
    """The answers that `state` gives about `properties`. Those that are not known by the `deadline` are inconclusive.

    `StateGraph` is the public view of an analysis, and `build_report` puts it into words.

    Attributes
    ----------
    expanded : int
        The number of leading encoded states in `parents` that certainly have all their successors there.
    scanner : GraphScanner
        Scans `parents`.
    """

    def __init__(self, state: SearchState, properties: tuple[Property, ...], deadline: Deadline) -> None:
        self.state, self.properties, self.deadline = state, properties, deadline
        self.space, self.system, self.start = state.space, state.space.system.origin, state.start
        self.parents, self.expanded = (parents := state.parents), state.verified
        self.scanner = GraphScanner(self.space, parents, self.expanded)
        self.complete, self.interrupted = self.expanded == len(parents), state.stop_reason == "interrupted"

    @cached_property
    def stuck(self) -> tuple[Run, ...]:
        """See `StateGraph.stuck`."""
        eventual = [prop for prop in self.properties if prop.eventual]
        space, stuck_states = self.space, {}
        for key in self._find_stuck_states(eventual):
            stuck_states.setdefault(key & ~space.message_mask, []).append(key)
        runs = {state: self._drain(self.run_to(ends[0])) for state, ends in self.deadline.limit(stuck_states.items())}
        if not space.network.retains_messages and space.reduction:
            self._shorten_stuck_runs(runs, stuck_states)
        return tuple(sorted(runs.values(), key=len))

    @property
    def explored_depth(self) -> int | None:
        """See `StateGraph.explored_depth`."""
        if self.complete:
            return None
        is_unchecked = any(
            self.checks[prop.name].status == "inconclusive" for prop in self.properties if not prop.eventual
        )
        return 0 if is_unchecked or self.expanded == len(self.parents) else self.scanner.depth(self.expanded)

    @property
    def has_every_run(self) -> bool:
        """Whether the search was complete, and neither a bound nor the default timeout budget kept it from a run."""
        return self.complete and not (self.ignores_timers or self.space.has_cut)

    def find_blocked_run(self, prop: Property) -> Run | None:
        """Return a run that ends with `prop` still waiting only because the timeout budget is spent, or None."""
        space, timeouts = self.space, self.system.budgets.timeouts
        if not prop.eventual or isinstance(prop, LeadsTo) or timeouts is None or not space.has_timers:
            return None  # a leads-to property depends on the whole run, so `check_liveness` handles it
        ends = filter(space.is_out_of_timeouts, self.deadline.limit(self.parents))
        for key in ends:
            if evaluate(prop, prop.is_waiting, restrict_view(prop, space.decode(key))):
                return self._drain(self.run_to(key))
        return None

    def is_exercised(self, prop: Property) -> bool:
        """Return whether the premise of `prop` occurs in any configuration."""
        if any(evaluate(prop, prop.is_exercised, configuration) for configuration in self.start.configurations):
            return True
        keys = self._iter_distinct_states(get_reads(prop))
        return any(evaluate(prop, prop.is_exercised, restrict_view(prop, self.space.decode(key))) for key in keys)

    @cached_property
    def reach(self) -> Mapping[int, int]:
        """The reachable decisions of each encoded state; see `GraphScanner.compute_reach`."""
        return self.scanner.compute_reach()

    def is_settled(self) -> bool:
        """Return whether the only property has a counterexample or witness that is a shortest one."""
        (prop,) = self.properties
        run = next(result.run for result in self._run_checks() if result.name == prop.name)
        if run and prop.eventual and not self.system.network.faulty:
            return len(run) - len(self.start) <= self.scanner.depth(self.expanded)
        return run is not None

    @property
    def ignores_timers(self) -> bool:
        """Whether the protocol sets timers that can't fire because no timeout budget was chosen."""
        return self.system.has_default_timeouts and self.space.has_timers

    @cached_property
    def checks(self) -> dict[str, Result]:
        """The result for each property, by name, as far as the visited configurations go; see `build_report`."""
        checks = {prop.name: Result.from_obstacle(prop, self.system, OUT_OF_TIME) for prop in self.properties}
        try:
            for result in self._run_checks():
                checks[result.name] = result
        except OutOfTime:
            self.complete = False
            if (monitor := self.state.monitor) and monitor.found:  # keep the violation that stopped the search
                prop, keys = monitor.found
                run = self.run_to(*keys)
                run = checks[prop.name].run or (self._drain(run) if prop.eventual else run)
                if not prop.eventual or self.expanded == self.state.expanded:  # else it may not be stuck
                    checks[prop.name] = Result.from_counterexample(prop, run)
        vars(self).pop("_labeled_graph", None)  # it is much larger than this graph
        return checks

    def _run_checks(self) -> Iterator[Result]:
        """Check the properties, cheapest first."""
        searches, violated = self.state.searches, self.state.violated_by_prefix
        yield from (Result.from_counterexample(prop, self.start) for prop in self.properties if prop.name in violated)
        remaining = [prop for prop in self.properties if prop.name in searches and prop.name not in violated]
        steps = [prop for prop in remaining if isinstance(prop, EveryStep)]
        invariants = [prop for prop in remaining if prop not in steps]
        for reads in READS:
            if group := [prop for prop in invariants if get_reads(prop) == reads]:
                yield from self._check_states(group, self._iter_distinct_states(reads))
        for prop in steps:
            step = searches[prop.name].find_violation(self.deadline.limit(islice(self.parents, self.expanded)))
            if step:
                yield Result.from_counterexample(prop, self.run_to(*step))
            else:
                yield Result(prop.name, "holds", self.system)
        yield from (self._check_eventual(prop) for prop in self.properties if prop.eventual)

    def _check_states(self, properties: list[Property], keys: Iterator[int]) -> Iterator[Result]:
        """Check invariants and `sometimes` properties in one pass, which finds the first match of each."""
        for key in keys:
            for prop in [*properties]:
                if not self.state.searches[prop.name].matches(key):
                    continue
                properties.remove(prop)
                run = self.run_to(key)
                if prop.sometimes:
                    yield Result(prop.name, "holds", self.system, f"reachable in {format_count(len(run), 'step')}", run)
                else:
                    yield Result.from_counterexample(prop, run)
            if not properties:
                return
        yield from (Result(prop.name, "holds", self.system) for prop in properties)

    def _iter_distinct_states(self, reads: Reads) -> Iterator[int]:
        """Group the encoded states by the part that `reads` names, and iterate over the first state in each group."""
        if reads == "decisions":
            return iter(self._distinct_outcomes)
        keys = iter(self.parents) if reads == "messages" else self.scanner.distinct(~self.space.message_mask)
        return self.deadline.limit(keys)

    @cached_property
    def _distinct_outcomes(self) -> list[int]:
        """The first state with each set of decided and proposed values. There are few, but finding them is slow."""
        return list(self.scanner.iter_distinct_outcomes())

    def _check_eventual(self, prop: Property) -> Result:
        if not isinstance(prop, LeadsTo):
            ends = self._find_stuck_states([prop], may_restart=True)
            if (end := next(ends, None)) is not None:
                if self.system.network.faulty:  # nearly every state may be stuck, so compare only the nearest ones
                    depth = len(self.scanner.path_to_root(end))
                    nearest = takewhile(lambda key: len(self.scanner.path_to_root(key)) == depth, chain([end], ends))
                    return Result.from_counterexample(prop, min(map(self._drain, map(self.run_to, nearest)), key=len))
                try:
                    run = next(run for run in self.stuck if check_property(prop, run.last))
                except OutOfTime:  # settle for a run that may not be the shortest
                    run = self._drain(self.run_to(end))
                return Result.from_counterexample(prop, run)
            if not (self.space.has_cut or may_have_cycle(self.space, self.deadline)):
                return Result(prop.name, "holds", self.system)
        return check_liveness(self._labeled_graph, self.start, prop, self.deadline)

    def _find_stuck_states(self, properties: Sequence[Property], may_restart: bool = False) -> Iterator[int]:
        """Yield each quiescent state that violates one of `properties`; with `may_restart`, infer what they read."""
        if self.system.network.faulty:  # messages can be lost, so they make no difference
            keys = filter(self.space.is_quiescent, self._iter_distinct_states("nodes"))
        else:
            keys = self.deadline.limit(self.scanner.iter_quiescent_states())
        for key in keys:
            configuration = self.space.decode_quiescent(key)
            for prop in properties if may_restart else ():
                probe_for_message_reads(prop, configuration)
            if any(check_property(prop, configuration) for prop in properties):
                yield key

    @cached_property
    def _labeled_graph(self) -> LabeledGraph:
        """The same configurations with their events, as fairness requires."""
        seconds, has_leads_to = self.deadline.remaining, any(isinstance(prop, LeadsTo) for prop in self.properties)
        if self.complete:
            limit = MAX_CYCLE_STATES if has_leads_to or seconds is not None else QUICK_CYCLE_STATES
        else:
            limit = min(len(self.parents), QUICK_CYCLE_STATES if has_leads_to else PARTIAL_CYCLE_STATES)
        depth = inf if self.expanded == len(self.parents) else self.scanner.depth(self.expanded)
        graph = LabeledGraph(self.space, self.start.last, max_depth=depth)
        try:
            graph.grow(limit, Deadline(seconds and seconds / 2))  # leave time to search it
        except (OutOfTime, TooManyChoices, DictOrderError):
            self.complete = False
        return graph

    def _shorten_stuck_runs(self, runs: dict[int, Run], stuck_states: dict[int, list[int]]) -> None:
        """Replace stuck runs that end with deliveries of ignored messages by shorter ones, where possible."""
        space, goals = self.space, defaultdict(dict)  # crashed nodes -> encoded state -> its key in `runs`
        for state, ends in self.deadline.limit(stuck_states.items()):
            if len(runs[state]) > len(self.run_to(ends[0])):
                goals[runs[state].last.crashed] |= dict.fromkeys(ends, state)
        for down, ends in goals.items():
            max_events = max(len(runs[state]) for state in ends.values()) - len(self.start)
            for end, events in iter_shortest_schedules(
                space, next(iter(self.parents)), down, max_events, self.deadline
            ):
                if end in ends:
                    run = self._drain(self._extend_start(events))
                    if len(run) < len(runs[ends[end]]) and self.system.is_quiescent(run.last):  # it may leave the graph
                        runs[ends[end]] = run

    def run_to(self, key: int, *later: int) -> Run:
        """Return a shortest run to an encoded state, which then continues through the `later` ones."""
        space, path = self.space, [*reversed(self.scanner.path_to_root(key)), *later]
        return self._extend_start([space.event(current, successor) for current, successor in zip(path, path[1:])])

    def _extend_start(self, events: Sequence[Event]) -> Run:
        """Return the search's starting run followed by `events`."""
        return self.start.then(*events) if len(self.start) else Run(self.system, events)

    def _drain(self, run: Run) -> Run:
        return self._extend_start(drain(self.space.system, run.events)[len(self.start) :])
