"""Compute valencies with bounded effort. For exact ones, see `StateGraph.valency`.

The valency of a configuration is the set of values decided in the configurations reachable from it (Fischer, Lynch and
Paterson, 1985, section 3, https://doi.org/10.1145/3149.214121).

If few configurations are reachable, all are visited and the answers are exact. Otherwise a value counts once a schedule
that decides it has been found, so two witnesses prove bivalence. This follows the constructive adversary of Constable,
"Effectively Nonblocking Consensus Procedures Can Execute Forever" (2008), https://hdl.handle.net/1813/11512. Effort is
counted in steps, not time, so the result is the same on every machine.
"""

import random
from collections import deque
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import cache, cached_property
from typing import cast

from consensus_lab.checker.exploration.ignored_messages import create_crash_stop_space
from consensus_lab.checker.exploration.labeled_graph import LabeledGraph
from consensus_lab.checker.probing import Probe
from consensus_lab.checker.random_walk import RandomWalk
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.events import HandlerCall
from consensus_lab.model.faults import Budgets
from consensus_lab.model.local_state import LocalState
from consensus_lab.model.properties import Termination, list_decisions
from consensus_lab.model.run import Run
from consensus_lab.model.system import System
from consensus_lab.model.values import Value, canonical_key

SAMPLES_PER_VALUE = 8
MAX_SAMPLE_EVENTS = 160

# The effort that `compute_valencies` spends on one run.
RUN_STATES = 200  # configurations searched exhaustively
RUN_REACTIONS = 1_100  # handler calls for the upper bound
RUN_EVENTS = 1_000  # events in sampled schedules
LONG_RUN_EVENTS = 240  # these budgets shrink to a tenth as a run approaches this length
TIMEOUTS_ONLY = Budgets(crashes=0, restarts=0, timeouts=None)


class BoundedValency:
    """Valency queries for the configurations reachable from `start`. Call `explore_from` first.

    Parameters
    ----------
    start : Configuration
        The first configuration of the exhaustive search.
    max_states : int
        The size at which that search gives up.
    max_events : int
        The total number of events in the schedules that are sampled once it has given up.

    Attributes
    ----------
    graph : LabeledGraph
        The configurations that the exhaustive search visited.
    events_left : int
        What remains of `max_events`.
    """

    def __init__(self, start: Configuration, max_states: int, max_events: int) -> None:
        self.system, self.events_left, self._max_states = start.system, max_events, max_states
        self.graph = LabeledGraph(create_crash_stop_space(self.system), start)
        self._witnessed = {}  # configuration -> values decided in schedules sampled from it
        self._sampled = set()

    @property
    def exact(self) -> bool:
        """Whether the exhaustive search finished."""
        return self.graph.complete

    def explore_from(self, start: Configuration) -> None:
        """Extend the exhaustive search to the configurations reachable from `start`."""
        self.graph.add_root(start)
        self.graph.grow(self._max_states)
        vars(self).pop("_exact_values", None)

    def values(self, config: Configuration) -> tuple[frozenset[Value], bool]:
        """Return the values that can still be decided, and whether that set is known to be complete."""
        if self.exact:
            return frozenset(self._exact_values[self.graph.index_of(config)]), True
        candidates = frozenset(self.system.proposals.values()) | config.proposed
        if config not in self._sampled:
            self._sampled.add(config)
            for value in sorted(candidates, key=canonical_key):
                self.find_witness(config, value)
        found = self._get_known_values(config)
        return found, candidates <= found

    def find_witness(self, config: Configuration, target: Value) -> bool:
        """Return whether some sampled schedule decides `target`. Sampling favors its proposers and biases the coins."""
        rng = random.Random(0)
        proposers = [i for i in self.system.nodes if self.system.proposals.get(i) == target]
        for attempt in range(SAMPLES_PER_VALUE):
            if target in self._get_known_values(config) or not self.events_left:
                break
            others = [i for i in self.system.nodes if i not in proposers]
            rng.shuffle(others)
            rank = {i: position for position, i in enumerate((*rng.sample(proposers, len(proposers)), *others))}
            timeout_rate = (0.0, 0.0, 0.3, 0.3)[attempt % 4]
            self.record_sample(self._sample_path(config, target, rank if attempt % 2 == 0 else None, timeout_rate, rng))
        return target in self._get_known_values(config)

    def record_sample(self, path: Sequence[Configuration]) -> None:
        """Remember the outcome of a sampled schedule for each configuration on it."""
        values = {value for _, value in list_decisions(path[-1])}
        for config in path:
            self._witnessed[config] = self._witnessed.get(config, frozenset()) | values

    @cached_property
    def _exact_values(self) -> list[tuple[Value, ...]]:
        return self.graph.valencies()

    def _get_known_values(self, config: Configuration) -> frozenset[Value]:
        return self._witnessed.get(config, frozenset()) | {value for _, value in list_decisions(config)}

    def _sample_path(
        self, config: Configuration, target: Value, rank: dict[int, int] | None, timeout_rate: float, rng: random.Random
    ) -> list[Configuration]:
        """Return the configurations of one random schedule, which ends once all live nodes decide or it gets stuck."""
        path, walk, down, undecided = [config], RandomWalk(config, rng), config.crashed, Termination().undecided
        while len(path) <= MAX_SAMPLE_EVENTS and self.events_left and undecided(walk.last):
            self.events_left -= 1
            steps = walk.list_enabled_calls(down)
            if not steps or rng.random() < timeout_rate:
                steps += walk.timeouts()
            if not steps:
                break
            step = rng.choice(steps) if rank is None else min(steps, key=lambda step: rank[_get_source_node(*step)])
            walk.take(step, target)
            path.append(walk.last)
        return path


def _get_source_node(node: int, call: HandlerCall) -> int:
    """Return the sender if the call is a delivery, and otherwise the node itself."""
    return cast(int, call[1]) if call[0] == "receive" else node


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
    # Trying other orders would cost too much here, so only the library's protocols, which need none, lose dict order.
    sorts = all(cls.__module__.startswith("consensus_lab.protocols.") for cls in system.classes)
    system.runner = system.runner.copy_for_search(sort_dicts=sorts, checks_order=False)

    @cache  # most of a long run is never needed
    def get_config(step: int) -> Configuration:
        c = run.configurations[step]
        nodes = tuple(local.sort_dicts() for local in c.local_states) if sorts else c.local_states
        return Configuration(system, nodes, c.network, c.pending, c.proposed, TIMEOUTS_ONLY)

    valency = BoundedValency(get_config(len(run)), int(RUN_STATES * scale), int(RUN_EVENTS * scale))
    lower, upper = _compute_bounds(get_config, len(run), valency, _UpperBound(system, int(RUN_REACTIONS * scale)))
    gaps = [(high or frozenset()) - low for low, high in zip(lower, upper)]
    for value in sorted(frozenset().union(*gaps), key=canonical_key):
        uncertain = [k for k, gap in enumerate(gaps) if value in gap]
        for k in uncertain[: _count_witnessed(valency, value, get_config, uncertain)]:
            lower[k] |= {value}
    return tuple(low if high is not None and low >= high else None for low, high in zip(lower, upper))


def _compute_bounds(
    get_config: Callable[[int], Configuration], last: int, valency: BoundedValency, bound: "_UpperBound"
) -> tuple[list[frozenset[Value]], list[frozenset[Value] | None]]:
    """Return lower and upper bounds on the valency of each configuration of a run. An unknown upper bound is None."""
    proposed = frozenset(valency.system.proposals.values()) | get_config(last).proposed
    seen = frozenset(value for _, value in list_decisions(get_config(last)))
    lower, upper, exact = [], [], True
    for step in range(last, -1, -1):
        high = proposed
        if not proposed or not seen >= proposed:
            if exact:
                with suppress(ProtocolError):  # a handler raises, which leaves the search incomplete
                    valency.explore_from(get_config(step))
                seen, exact = seen.union(valency.graph.values()), valency.exact
            high = seen if exact else bound.widen(get_config(step)) if bound.budget > 0 else None
            if high is None:
                high = proposed or None
        lower.append(seen)
        upper.append(high)
    return lower[::-1], upper[::-1]


def _count_witnessed(
    valency: BoundedValency, value: Value, get_config: Callable[[int], Configuration], steps: Sequence[int]
) -> int:
    """Return the length of the prefix of `steps` from which sampling shows that `value` can be decided."""
    low, high, probe = 0, len(steps), 0  # binary search, probing the start first
    with suppress(ProtocolError):  # a handler raises
        while low < high:
            if valency.find_witness(get_config(steps[probe]), value):
                low = probe + 1
            else:
                high = probe
            probe = (low + high) // 2
    return low


class _UpperBound:
    """The values that nodes could decide if their inputs could arrive in any order, any number of times.

    That includes unreachable states, so handlers are only probed. The bound is widened from the end of a run to its
    start, so each configuration reuses the work for later ones.
    """

    def __init__(self, system: System, reactions: int) -> None:
        self._system, self._probe, self.budget, self._values = system, Probe(system), reactions, set()
        self._states, self._inputs = ([{} for _ in system.nodes] for _ in range(2))
        self._worklist = deque()

    def widen(self, config: Configuration) -> frozenset[Value] | None:
        """Extend the bound to cover `config` and return it, or return None once the budget is exhausted."""
        for i, value in sorted(config.pending, key=lambda pair: pair[0]):
            self._add_input(i, ("propose", value))
        for sender, i, message, _ in sorted(config.network, key=self._system.sort_key):
            self._add_input(i, ("receive", sender, message))
        for i, local in enumerate(config.local_states):
            self._add_state(i, local)
        while self._worklist and self.budget > 0:
            node, local, call = self._worklist.popleft()
            outcomes = self._probe(node, local, call)
            self.budget = 0 if outcomes is None else self.budget - 1
            for _, reaction in outcomes or ():
                self._add_state(node, reaction.local)
                for to, message in reaction.sent:
                    self._add_input(to, ("receive", node, message))
        return frozenset(self._values) if self.budget > 0 else None

    def _add_state(self, node: int, local: LocalState) -> None:
        if local.up and local not in self._states[node]:
            self._states[node][local] = None
            self._values.update(local.decisions)
            calls = [*self._inputs[node], *(("timeout", name) for name in local.timers)]
            self._worklist += [(node, local, call) for call in calls]

    def _add_input(self, node: int, call: HandlerCall) -> None:
        if call not in self._inputs[node]:
            self._inputs[node][call] = None
            self._worklist += [(node, local, call) for local in self._states[node]]
