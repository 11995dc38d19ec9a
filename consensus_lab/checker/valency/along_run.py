"""Compute the valency at each step of a run, for the figures that show when a decision became inevitable.

An exact search is tried first. Where that would be too large, the valency is known only if a lower bound (the values
that some schedule was seen to decide) meets an upper bound (the values that no argument rules out).
"""

from collections import deque
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cache

from consensus_lab.checker.search.bfs import Search
from consensus_lab.checker.search.probing import probe
from consensus_lab.checker.search.reduction import CrashStopSpace
from consensus_lab.checker.valency.bounded import BoundedValency
from consensus_lab.checker.valency.exact import Values, get_all_decided, get_decided, get_proposals
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.engine.memo import MemoizedHandlers
from consensus_lab.model.engine.states import LocalState
from consensus_lab.model.engine.transitions import StateSpace
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.events import Deliver, Event
from consensus_lab.model.parameters import Budgets
from consensus_lab.model.run import Run
from consensus_lab.model.values import Value
from consensus_lab.model.values.ordering import sort_canonically
from consensus_lab.model.values.snapshots import Snapshot, freeze, thaw, thaw_set

# The effort that `compute_valencies` spends on one run.
RUN_STATES = 200  # configurations searched exhaustively
RUN_REACTIONS = 1_100  # handler calls for the upper bound
RUN_EVENTS = 1_000  # events in sampled schedules
LONG_RUN_EVENTS = 240  # these budgets shrink to a tenth as a run approaches this length
TIMEOUTS_ONLY = Budgets(crashes=0, restarts=0, timeouts=None)


@dataclass
class _Bounds:
    """What is known about the valency of one configuration."""

    lower: Values  # these can be decided
    upper: Values | None  # no others can; None if unknown

    @property
    def uncertain(self) -> Values:
        """The values that have been neither seen nor ruled out."""
        return frozenset() if self.upper is None else self.upper - self.lower

    @property
    def valency(self) -> frozenset[Value] | None:
        """The valency, or None unless the bounds meet."""
        return None if self.upper is None or self.uncertain else thaw_set(self.lower)


def compute_valencies(run: Run) -> tuple[frozenset[Value] | None, ...]:
    """Compute the values that can still be decided at each point in a run.

    Any message order and any number of timeouts are allowed, but no further crashes. Valency only shrinks along a run,
    so the run is processed backward. Once too many configurations are reachable to visit them all, probing each node by
    itself gives an upper bound, and the decisions seen later in the run or in sampled schedules give a lower bound.

    Parameters
    ----------
    run : Run
        The run to analyze.

    Returns
    -------
    tuple of (frozenset or None)
        One entry for each of the ``len(run) + 1`` configurations, or None where the bounds differ. Values already
        decided are included. A value that no node proposes is found only if an explored schedule decides it.
    """
    scale = max(0.1, 1 - len(run) / LONG_RUN_EVENTS)
    system = run.system.replace(**TIMEOUTS_ONLY._asdict(), atomic_broadcast=True)
    # The library's protocols don't depend on the order of dicts, so theirs can be sorted without the costly check.
    is_built_in = all(cls.__module__.startswith("consensus_lab.protocols.") for cls in system.classes)
    memo = MemoizedHandlers(system, sorts_dicts=is_built_in)
    memo.checks_order = False
    space = CrashStopSpace(system, memo)

    @cache  # most of a long run is never needed
    def get_config(step: int) -> Configuration:
        # Take the run's configuration, but replace its budgets: no more faults, and any number of timeouts.
        *sites, environment = space.adopt(run.configurations[step].vector)
        return Configuration(system, (*sites, space.get_environment(TIMEOUTS_ONLY, environment.proposals, frozenset())))

    bounds = _compute_bounds(get_config, len(run), scale)
    sampler = BoundedValency(get_config(len(run)), max_states=0, max_events=int(RUN_EVENTS * scale))
    _raise_lower_bounds(bounds, sampler, get_config)
    return tuple(bound.valency for bound in bounds)


def _compute_bounds(get_config: Callable[[int], Configuration], last_step: int, scale: float) -> list[_Bounds]:
    """Return the bounds for each configuration of a run, working backward with one growing search."""
    end = get_config(last_step)
    search = Search(end.space, end.vector)
    upper_bound = _UpperBound(end.space, int(RUN_REACTIONS * scale))
    proposed = get_proposals(end)
    # The lower bound. Whatever can be decided from a later step can be decided from an earlier one, so it only grows.
    seen = get_decided(end.vector)
    is_exact = True  # until the search first fails to finish
    bounds = []
    for step in range(last_step, -1, -1):
        if proposed and proposed <= seen:  # assuming Validity, there is nothing more to find
            bounds.append(_Bounds(seen, proposed))
            continue
        if is_exact:
            search.add_root(get_config(step).vector)
            with suppress(ProtocolError):  # a handler raises, which leaves the search unfinished
                search.expand(int(RUN_STATES * scale))
            seen |= get_all_decided(search)
            is_exact = search.is_finished
        upper = None
        if is_exact:
            upper = seen
        elif upper_bound.budget > 0:
            upper = upper_bound.widen(get_config(step))
        if upper is None and proposed:
            upper = proposed  # assume Validity
        bounds.append(_Bounds(seen, upper))
    return bounds[::-1]


def _raise_lower_bounds(
    bounds: list[_Bounds], sampler: BoundedValency, get_config: Callable[[int], Configuration]
) -> None:
    """Sample schedules for the values that are uncertain, and add those that are decided to the lower bounds."""
    uncertain = [bound.uncertain for bound in bounds]
    for value in sort_canonically(map(thaw, frozenset().union(*uncertain))):
        snapshot = freeze(value)
        steps = [step for step, values in enumerate(uncertain) if snapshot in values]
        for step in steps[: _count_witnessed(sampler, value, get_config, steps)]:
            bounds[step].lower |= {snapshot}


def _count_witnessed(
    valency: BoundedValency, value: Value, get_config: Callable[[int], Configuration], steps: Sequence[int]
) -> int:
    """Return the length of the prefix of `steps` from which sampling shows that `value` can be decided.

    A witness for one step also serves every earlier step, since the run leads from there to it. So the steps with a
    witness form a prefix, and bisection can find its end.
    """
    low = 0
    high = len(steps)
    middle = 0  # a binary search, except that it tries the front first
    with suppress(ProtocolError):  # a handler raises
        while low < high:
            if valency.find_witness(get_config(steps[middle]), value):
                low = middle + 1
            else:
                high = middle
            middle = (low + high) // 2
    return low


class _UpperBound:
    """The values that nodes could decide if their inputs could arrive in any order, any number of times.

    That includes unreachable states, so handlers are only probed. The bound is widened from the end of a run to its
    start, so each configuration reuses the work for later ones.
    """

    def __init__(self, space: StateSpace, budget: int) -> None:
        self._runner = space.memo
        self.budget = budget  # the number of probes left
        self._values: set[Snapshot] = set()
        # For each node, the states and the inputs so far, as ordered sets. Each input is tried in each state.
        self._states: list[dict[LocalState, None]] = [{} for _ in space.system.nodes]
        self._inputs: list[dict[Event, None]] = [{} for _ in space.system.nodes]
        self._worklist: deque[tuple[LocalState, Event]] = deque()

    def widen(self, config: Configuration) -> Values | None:
        """Extend the bound to cover `config` and return it, or return None once the budget is exhausted."""
        self._add_inputs([*config.pending_events, *map(Deliver, config.in_flight)])
        for local in config.local_states:
            self._add_state(local)
        while self._worklist and self.budget > 0:
            local, event = self._worklist.popleft()
            reactions = probe(self._runner, local, event)
            if reactions is None:  # the handler might do anything
                self.budget = 0
                break
            self.budget -= 1
            for reaction in reactions:
                self._add_state(reaction.local)
                self._add_inputs(map(Deliver, reaction.envelopes))
        return frozenset(self._values) if self.budget > 0 else None

    def _add_state(self, local: LocalState) -> None:
        if local.up and local not in self._states[local.node]:
            self._states[local.node][local] = None
            self._values.update(local.snapshot.decisions)
            self._worklist += [(local, event) for event in (*self._inputs[local.node], *local.timeouts)]

    def _add_inputs(self, events: Iterable[Event]) -> None:
        for event in events:
            if event not in self._inputs[event.node]:
                self._inputs[event.node][event] = None
                self._worklist += [(local, event) for local in self._states[event.node]]
