"""Check liveness properties: Termination and `leads_to`.

The search starts wherever the property begins to wait for something and follows only configurations in which it is
still waiting. A counterexample ends in a quiescent state or a fair cycle. A run that stalls only because the timeout
budget is spent is no counterexample, but it keeps the property from being proved.

A bound is treated in the same way. An event that leaves the bound is still an obligation, so cutting it off never
creates a counterexample. If a run has no fair way to continue without such an event, the property is not proved. The
exception is a *backlog*: a run that could still succeed if only it hadn't filled the channels, which is exactly what a
bound on the messages assumes away.
"""

from collections import Counter, defaultdict
from collections.abc import Hashable
from functools import partial
from heapq import heappop, heappush
from itertools import count

from consensus_lab.checker.deadline import Deadline
from consensus_lab.checker.endings import _list_losses, drain
from consensus_lab.checker.fair_cycles import Fairness, find_cyclic_part
from consensus_lab.checker.predicates import Predicate, get_view
from consensus_lab.checker.results import Result
from consensus_lab.checker.search import Search
from consensus_lab.model.conditions import LeadsTo
from consensus_lab.model.events import Deliver, Event
from consensus_lab.model.fairness import is_repeat
from consensus_lab.model.properties import Property, evaluate
from consensus_lab.model.run import Run
from consensus_lab.model.system import System
from consensus_lab.model.transitions import Vector

LEAVES_BOUND = "a run has to leave the bound while it is still waiting; loosen the bound, or look for a livelock"


class LivenessCheck:
    """The check of one eventual property, on the first `size` configurations of a `search` that extends `start`.

    Attributes
    ----------
    pending : dict
        The configurations in which the property can be waiting, nearest first. Each is mapped to the one before it on
        a path along which the property waits, or to None if it starts waiting there.
    """

    def __init__(self, search: Search, size: int, start: Run, prop: Property, deadline: Deadline) -> None:
        self._search, self._start, self._prop, self._deadline = search, start, prop, deadline
        self.pending = self._find_pending(size)
        self._ranks = {vector: rank for rank, vector in enumerate(self.pending)}
        self._fairness = Fairness(search, deadline)

    def run(self, bounds_messages: bool) -> Result:
        """Return the result, preferring a shortest finite counterexample to a cycle.

        If there is neither, the property holds unless a waiting run is blocked by the timeout budget or by the bound.
        `bounds_messages` says whether the bound reads the messages in flight, in which case backlogs are excused.
        """
        prop, system, search = self._prop, self._start.system, self._search
        if isinstance(prop, LeadsTo):  # other properties can judge an ending by itself, which the monitor has done
            if end := self._find_stop(self._fairness):
                return Result.from_counterexample(prop, drain(self._run_to(end)))
        cyclic = find_cyclic_part(search, self.pending, self._deadline)
        if cycle := self._fairness.find_cycle(cyclic, self._ranks):
            run = self._build_lasso(*cycle)
            if prop.violation(run):
                return Result.from_counterexample(prop, run)
            return Result.from_obstacle(prop, system, "some fair runs never end; use leads_to")

        def is_blocked(excused: Fairness) -> bool:
            """Return whether a run stops or loops while it waits, once the events that can't happen are excused."""
            return bool(self._find_stop(excused, unless=self._fairness) or excused.find_cycle(cyclic, self._ranks))

        can_run_out = system.budgets.timeouts is not None and has_timers(search)
        if can_run_out and is_blocked(Fairness(search, self._deadline, excuses_timers=True)):
            return Result.from_obstacle(prop, system, describe_blocked_timers(system))
        if cut := set(filter(search.is_cut, self.pending)):
            if bounds_messages:
                for vector in self._find_backlogs():
                    del self._ranks[vector]
            within_bound = Fairness(search, self._deadline, excuses_timers=True, excused_targets=cut)
            if len(cut) == len(self.pending) or is_blocked(within_bound):
                return Result.from_obstacle(prop, system, LEAVES_BOUND)
        return Result.from_obstacle(prop, system)

    def _find_pending(self, size: int) -> dict[Vector, Vector | None]:
        """Run Dijkstra's algorithm from every configuration in which the property starts waiting."""
        search, prop = self._search, self._prop
        create = partial(Predicate, prop, system=self._start.system, deadline=self._deadline)
        depths: dict[Vector | None, int] = {None: -1}
        for vector in search.queue[:size]:
            depths[vector] = depths[search.parents[vector]] + 1
        if not isinstance(prop, LeadsTo):  # whether it waits doesn't depend on the path
            return dict.fromkeys(filter(create(partial(evaluate, prop, prop.is_waiting)), search.queue[:size]))

        is_triggered, has_response = create(prop.is_triggered), create(prop.has_response)
        root = search.queue[0] if prop.find_pending(self._start)[0] is not None else None  # triggered by the prefix
        triggers = [v for v in search.queue[:size] if (is_triggered(v) or v is root) and not has_response(v)]
        order, pending = count(), dict[Vector, Vector | None]()
        heap: list[tuple[int, int, Vector, Vector | None]] = [(depths[v], next(order), v, None) for v in triggers]
        while heap:
            depth, _, vector, previous = heappop(heap)
            if vector not in pending:
                self._deadline.check()
                pending[vector] = previous
                for _, after in search.list_steps(vector):
                    if after not in pending and after in depths and not has_response(after):
                        heappush(heap, (depth + 1, next(order), after, vector))
        return pending

    def _find_stop(self, fairness: Fairness, unless: Fairness | None = None) -> Vector | None:
        """Return the nearest configuration in which a run can end while it waits."""
        for vector in self._ranks:
            self._deadline.check()
            if fairness.can_stop(vector) and not (unless and unless.can_stop(vector)):
                return vector
        return None

    def _find_backlogs(self) -> list[Vector]:
        """Return the configurations that can't stop waiting within the bound, but could with some messages removed."""
        can_succeed = self._search.find_reachable(lambda v: () if v in self.pending else (True,), faults=False)
        hopeful: dict[Hashable, list[Vector]] = defaultdict(list)
        for vector in filter(can_succeed.__getitem__, self.pending):
            hopeful[get_view(vector)].append(vector)
        doomed = (vector for vector in self.pending if not can_succeed[vector])
        return [v for v in doomed if any(has_fewer_messages(other, v) for other in hopeful[get_view(v)])]

    def _run_to(self, vector: Vector) -> Run:
        """Return a shortest run that reaches a configuration while the property is waiting."""
        path = [vector]
        while previous := self.pending[path[-1]]:
            path.append(previous)
        prefix = self._search.find_path(path.pop())  # to where the property starts waiting
        return self._start.then(*self._search.list_events([*prefix, *reversed(path)]))

    def _build_lasso(self, vector: Vector, cycle: list[Event]) -> Run:
        """Return a run that ends with a cycle, including the messages that are lost or that the search discards."""
        prefix = self._run_to(vector)
        if not prefix.system.network.faulty:
            kept = {packet.envelope for site in vector[:-1] for packet in site.inbox}
            return drain(drain(prefix, kept).then(*cycle), kept)
        # Ignored messages stay in flight, so if the first lap sends new ones, only the second returns to its start.
        run = prefix.then(*cycle)
        if not is_repeat(prefix.last, run.last):
            prefix, run = run, run.then(*cycle)
        used = {record.envelope for record in run.message_records if record.sent > len(prefix)}
        used |= {event.envelope for event in cycle if isinstance(event, Deliver)}
        return prefix.then(*(loss for loss in _list_losses(prefix) if loss.envelope not in used), *cycle)


def has_timers(search: Search) -> bool:
    """Return whether a timer is armed in any state that a search has seen."""
    return any(local.snapshot.timers for local, _ in search.space.sites)


def describe_blocked_timers(system: System) -> str:
    """Explain that the timeout budget made a check inconclusive."""
    if budget := system.budgets.timeouts:  # timers can fire too early, so any finite budget may run out
        return f"a run used up its timeouts (timeouts={budget}); set timeouts=None"
    return "timers never fired (timeouts=0); raise timeouts"


def has_fewer_messages(first: Vector, second: Vector) -> bool:
    """Return whether `second` has all the messages of `first`, and any others only behind them."""
    return _number_messages(first) <= _number_messages(second)


def _number_messages(vector: Vector) -> set[Hashable]:
    """Return the messages in flight, each with its position in its FIFO channel or among its identical copies."""
    is_fifo, lengths, numbered = vector[0].space.network.ordered, Counter[Hashable](), set[Hashable]()
    for packet in (packet for site in vector[:-1] for packet in site.inbox):
        lengths[queue := (packet.sender, packet.receiver) if is_fifo else packet] += 1
        numbered.add((packet, lengths[queue]))
    return numbered
