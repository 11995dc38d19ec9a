"""Run an exhaustive search to a limit, and start it over whenever one of its assumptions turns out to be false.

A search is optimistic. It assumes that an ignored message will never matter, that no property reads the messages in
flight, that the order of a dict makes no difference, and that no handler fails. Each assumption makes it smaller or
faster, and each is checked along the way.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from functools import cached_property

from consensus_lab.checker.exploration.analysis import Analysis
from consensus_lab.checker.exploration.engine.bounds import (
    GRACE_FACTOR,
    NO_DEADLINE,
    Deadline,
    OutOfTime,
    Progress,
    raise_gc_threshold,
)
from consensus_lab.checker.exploration.engine.breadth_first import print_progress, search_breadth_first
from consensus_lab.checker.exploration.engine.property_reads import (
    READS,
    ReadsMessages,
    get_reads,
    probe_for_message_reads,
)
from consensus_lab.checker.exploration.engine.property_search import ViolationMonitor
from consensus_lab.checker.exploration.engine.search_state import SearchState
from consensus_lab.checker.exploration.engine.successors import StateSpace
from consensus_lab.checker.exploration.ignored_messages import (
    DiscardedByMistake,
    IgnoredMessages,
    can_discard_messages,
    get_checkpoint,
)
from consensus_lab.checker.exploration.report import build_report
from consensus_lab.checker.results import Report
from consensus_lab.model.errors import DictOrderError, HandlerError
from consensus_lab.model.properties import Agreement, Assertion, Property, Termination, Validity
from consensus_lab.model.run import Run
from consensus_lab.model.system import System


class Search:
    """A resumable search of the runs that extend `start`. See `explore` for the options.

    Attributes
    ----------
    analysis : Analysis
        What the last call of `run` established.
    """

    def __init__(
        self, system: System, start: Run, conditions: tuple[Property, ...], reduce: bool, stop_on_violation: bool
    ) -> None:
        self._reduce, self._stop_on_violation = reduce, stop_on_violation
        self._start_over(system, start, conditions)

    @raise_gc_threshold()
    def run(self, max_states: int, seconds: float | None, progress: bool | Progress) -> None:
        """Search until there are `max_states` configurations, time runs out or every result is known."""
        max_states = max(max_states, len(self._state.parents))  # what has been found is kept
        on_progress = print_progress if progress is True else progress or None
        self._stops_early = self._state.stop_reason not in ("violation", "settled")  # else the user asks for more
        total_seconds = seconds and GRACE_FACTOR * seconds  # including the analysis
        deadline = Deadline(total_seconds)
        while True:
            state, system, remaining = self._state, self._state.space.system, deadline.remaining
            try:
                with self._stop_at(Deadline(remaining and remaining / GRACE_FACTOR)):
                    self._prepare()
                    monitor, limit = state.monitor if self._stops_early else None, 0
                    while limit := self._get_next_limit(limit, max_states):
                        search_breadth_first(state, limit, on_progress, monitor)
                        self._reduction.verify()
                        state.verified = state.expanded
                return self._analyze(deadline)
            except DiscardedByMistake as error:  # keep those messages
                state.clear()
                self._reduction.keep(error.messages)
            except ReadsMessages as error:  # keep all messages
                self._start_over(system, state.start, error.mark(state.conditions))
            except DictOrderError:  # tell dicts apart by their order
                self._start_over(system.for_search(sort_dicts=False), state.start, state.conditions)
                deadline = Deadline(total_seconds)
            except HandlerError:  # halt a node that fails, and find a shortest run to that
                if system.halt_on_error:
                    raise
                system = system.replace(halt_on_error=True).for_search(system.runner.sorts_dicts)
                self._start_over(system, Run(system, state.start.events, state.start.times), state.conditions)
                deadline = Deadline(total_seconds)

    @cached_property
    def report(self) -> Report:
        """The results of the last call of `run`, computed when they are first needed."""
        return build_report(self.analysis)

    def _start_over(self, system: System, start: Run, conditions: tuple[Property, ...]) -> None:
        """Replace the state by that of a new search."""
        space = StateSpace(system)
        self._reduction = IgnoredMessages(space)
        if self._reduce and can_discard_messages(system) and "messages" not in map(get_reads, conditions):
            space.reduction = self._reduction
        self._state, self._stops_early = SearchState(space, start, conditions), True

    @contextmanager
    def _stop_at(self, deadline: Deadline) -> Iterator[None]:
        """Leave the block at the deadline or on Ctrl-C, and record that as the reason for stopping."""
        state = self._state
        state.space.deadline, state.stop_reason = deadline, None
        try:
            yield
        except KeyboardInterrupt:
            state.stop_reason = "interrupted"
        except OutOfTime:
            state.stop_reason = "time"
        finally:
            state.space.deadline = NO_DEADLINE  # later queries on the graph may also call handlers
            if not self._reduction.has_discarded:
                state.verified = state.expanded

    def _prepare(self) -> None:
        """Queue the first configuration unless the search is being resumed, and stop if it is already a violation."""
        state, space = self._state, self._state.space
        for prop in state.conditions:  # most message reads show at once, before any time is spent
            probe_for_message_reads(prop, state.start.last)
        space.system.initial()  # `start` is a plain run, which doesn't check iteration order
        if not state.is_prepared:
            state.parents = {space.reduce(space.encode(state.start.last)): None}
            if self._stop_on_violation or space.system.halt_on_error:
                watched = (prop for prop in state.properties if self._stop_on_violation or isinstance(prop, Assertion))
                state.monitor = ViolationMonitor(space, state.searches, tuple(watched))
            state.is_prepared = True
        if self._stops_early and state.monitor and not state.expanded:
            if state.monitor([], state.parents) or self._stop_on_violation and state.violated_by_prefix:
                state.stop_reason = "violation"

    def _get_next_limit(self, limit: int, max_states: int) -> int | None:
        """Return the size at which to pause after the pause at `limit`, or None if the search should end here."""
        state = self._state
        if state.stop_reason or state.verified == len(state.parents) or limit == max_states:
            return None
        if limit and self._stops_early and self._is_settled():
            state.stop_reason = "settled"
            return None
        return min(max_states, get_checkpoint(max(limit, len(state.parents)))) if self._reduce else max_states

    def _is_settled(self) -> bool:
        """Return whether some property is violated and searching further can change no result."""
        state = self._state
        cheapest_first = sorted(state.properties, key=lambda prop: (prop.eventual, READS.index(get_reads(prop))))
        can_fail = any(not prop.sometimes for prop in state.properties)
        return can_fail and all(Analysis(state, (prop,), state.space.deadline).is_settled() for prop in cheapest_first)

    def _analyze(self, deadline: Deadline) -> None:
        """Set `analysis`. Build the report now if time is limited, or if a user's property may raise an error."""
        self.analysis = analysis = Analysis(self._state, self._state.properties, deadline)
        vars(self).pop("report", None)
        has_custom = any(type(prop) not in (Agreement, Validity, Termination) for prop in self._state.conditions)
        try:
            if has_custom or deadline.remaining is not None or analysis.interrupted:
                self.report = build_report(analysis)
        except KeyboardInterrupt:
            analysis.interrupted, analysis.deadline = True, Deadline(0)
            self.report = build_report(analysis)
        finally:
            analysis.deadline = NO_DEADLINE
