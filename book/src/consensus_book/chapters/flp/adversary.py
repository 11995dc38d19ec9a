"""The FLP adversary: a fair scheduler that keeps a protocol from deciding.

It follows the proof of Fischer, Lynch and Paterson (1985), section 3, https://doi.org/10.1145/3149.214121. Pending
messages, proposals and timers are served oldest first. By Lemma 3, a crash-tolerant protocol always has a *detour*: a
schedule that ends with the oldest event and leaves the configuration bivalent. The adversary takes the shortest one. If
there is none, the decision depends on the order of events at one node, and the adversary crashes that node. Without a
crash budget, it can only delay the decision.
"""

from collections.abc import Iterator, Sequence
from itertools import islice, permutations
from typing import NamedTuple

from consensus_lab import Configuration, Crash, Deliver, Envelope, ProtocolError, Run, System, Termination, Timeout
from consensus_lab.checker.bounded_valency import BoundedValency
from consensus_lab.checker.graphs import iter_shortest_paths
from consensus_lab.model.events import Event, describe, without_choices
from consensus_lab.model.ordering import Value, canonical_key
from consensus_lab.model.states import Reaction

MAX_STATES = 6_000  # the largest graph that is explored exhaustively
EVENT_BUDGET = 40_000  # events across all sampled schedules, per round
MAX_DETOUR_STATES = 400  # configurations to search for each detour
MAX_RETRY_EVENTS = 24  # events in each schedule that leaves out a node


class Outlook(BoundedValency):
    """The valency of the configurations reachable from `start`, and whether they leave a node waiting forever."""

    def __init__(self, start: Configuration, max_states: int = MAX_STATES) -> None:
        super().__init__(start, max_states, EVENT_BUDGET)
        self._terminating = set()  # configurations from which a sampled schedule let every live node decide

    def record_sample(self, path: Sequence[Configuration]) -> None:
        super().record_sample(path)
        if not Termination().undecided(path[-1]):
            self._terminating.update(path)

    def find_witness(self, config: Configuration, target: Value) -> bool:
        """Also let the others start afresh without each node, which random schedules rarely do."""
        if super().find_witness(config, target):
            return True
        for absent, starter in permutations(self.system.nodes, 2):
            for held in (set(config.in_flight), set()):
                self.record_sample(self._retry_without(config, absent, starter, held))
                if self.has_witness(config, target):
                    return True
        return False

    def _retry_without(
        self, config: Configuration, absent: int, starter: int, held: set[Envelope]
    ) -> list[Configuration]:
        """Deliver what isn't `held` and doesn't involve `absent`. Whenever that runs out, time out `starter`."""
        path = [config]
        while len(path) <= MAX_RETRY_EVENTS and self.events_left and not path[-1].decisions:
            self.events_left -= 1
            events = list(self.system.non_fault_events(path[-1]))
            deliveries = [e for e in events if isinstance(e, Deliver) and e.envelope not in held]
            allowed = [e for e in deliveries if absent not in (e.envelope.sender, e.envelope.receiver)]
            allowed += [e for e in events if isinstance(e, Timeout) and e.node == starter]
            if not allowed:
                break
            path.append(self.system.step(path[-1], next(iter(self.system.expand_choices(path[-1], allowed[0])))))
        return path

    def is_bivalent(self, config: Configuration) -> bool:
        """Return whether at least two different decisions are known to be reachable."""
        return len(self.values(config)[0]) > 1

    def is_blocked(self, config: Configuration) -> bool | None:
        """Return whether some live node cannot decide in any fault-free schedule, or None if unknown.

        A configuration in which nothing has been or can be proposed does not count as blocked.
        """
        can_propose = any(i not in config.crashed for i, _ in config.pending)
        if self.system.proposals and not config.proposed and not can_propose:
            return False
        if self.exact:
            return not all(self.can_decide(config, node) for node in Termination().undecided(config))
        self.values(config)
        if config in self._terminating:
            return False
        nearby = Outlook(config, MAX_STATES // 10)
        return nearby.is_blocked(config) if nearby.exact else None


class Hint(NamedTuple):
    """The adversary's next event, with an explanation for the reader."""

    event: Event
    reason: str


def suggest_move(run: Run) -> Hint | None:
    """Return the adversary's next move, or None if a node has decided or nothing can happen."""
    config, pending = run.last, list(pending_events(run))
    # The oldest event is usually harmless, and sampling proves that much faster than a search.
    sampler = _Adversary(config, max_states=0)
    for event in run.system.expand_choices(config, pending[0]) if pending and not config.decisions else ():
        if sampler.valency.is_bivalent(run.system.step(config, event)):
            return Hint(event, sampler.explain_detour(pending[0], 0))
    return _Adversary(config).choose_move(config, pending)


def play_adversary(system: System, rounds: int = 10, *, start: Run | None = None, max_events: int = 2_000) -> Run:
    """Let the FLP adversary schedule a system, fairly postponing a decision for as long as it can.

    Parameters
    ----------
    system : System
        The system to schedule.
    rounds : int
        The number of rounds to play. A round ends when every event that was pending at its start has happened.
    start : Run, optional
        A run to continue. By default, play starts from the initial configuration.
    max_events : int
        The maximum number of events to add.

    Returns
    -------
    Run
        The adversary's run. It ends early if a node decides or nothing more can happen.

    Raises
    ------
    ProtocolError
        If `rounds` is less than 1.
    """
    if rounds < 1:
        raise ProtocolError(f"rounds must be at least 1, got {rounds!r}")
    run = Run(system) if start is None else start
    events, config, pending = list(run.events), run.last, pending_events(run)
    adversary, completed, round_start = _Adversary(config), 0, len(events)
    while completed < rounds and len(events) < len(run) + max_events and not config.decisions:
        hint = adversary.choose_move(config, list(pending))
        if hint is None:
            break
        events.append(hint.event)
        reaction, config = system.react(config, hint.event)
        pending = _update_pending(pending, hint.event, reaction, config, len(events))
        if all(step > round_start for step in pending.values()):
            completed, round_start = completed + 1, len(events)
            adversary.valency.events_left = EVENT_BUDGET
    return Run(system, events)


def find_round_boundaries(run: Run) -> list[int]:
    """Return 0 followed by each step at which a round ends; see `play_adversary`."""
    boundaries = [0]
    for step, pending in enumerate(_iter_pending(run)):
        if step and all(since > boundaries[-1] for since in pending.values()):
            boundaries.append(step)
    return boundaries


def pending_events(run: Run) -> dict[Event, int]:
    """Map each event pending at the end of a run to the step at which it became pending, oldest first."""
    *_, last = _iter_pending(run)
    return last


def _iter_pending(run: Run) -> Iterator[dict[Event, int]]:
    """Yield the pending events at the start of a run and after each step."""
    pending: dict[Event, int] = dict.fromkeys(run.system.non_fault_events(run.configurations[0]), 0)
    yield pending
    for step, event in enumerate(run.events, 1):
        pending = _update_pending(pending, event, run.reaction(step), run.configurations[step], step)
        yield pending


def _update_pending(
    pending: dict[Event, int], event: Event, reaction: Reaction, config: Configuration, step: int
) -> dict[Event, int]:
    """Return the pending events after `event`. New events and rearmed timers go to the back of the queue."""
    reset = {
        without_choices(event),
        *(Timeout(event.node, name) for name, after in reaction.timer_updates if after is not None),
    }
    due = list(config.system.non_fault_events(config))
    due_set = set(due)
    still_pending = {old: since for old, since in pending.items() if old in due_set and old not in reset}
    return still_pending | {event: step for event in due if event not in still_pending}


class _Adversary:
    def __init__(self, start: Configuration, max_states: int = MAX_STATES) -> None:
        self.system, self.names = start.system, start.system.names
        self.valency = Outlook(start, max_states)
        self._plan, self._no_detour_for = [], None  # _plan is the rest of the current detour

    def choose_move(self, config: Configuration, pending: list[Event]) -> Hint | None:
        """Choose the next event, given the pending events from oldest to newest."""
        if config.decisions or not (pending or self._list_enabled_crashes(config)):
            return None
        oldest = pending[0] if pending else None
        if oldest and oldest != self._no_detour_for and self.valency.is_bivalent(config):
            detour = self._plan if self._plan and self._plan[-1][0] == oldest else self._find_detour(config, oldest)
            if detour:
                self._plan, self._no_detour_for = detour[1:], None
                return Hint(detour[0][1], self.explain_detour(oldest, len(detour) - 1))
        self._no_detour_for = oldest
        return self._find_blocking_crash(config) or self._pick_delaying_move(config, pending)

    def _find_detour(self, config: Configuration, oldest: Event) -> list[tuple[Event, Event]] | None:
        """Find a shortest schedule that ends with `oldest` in a bivalent configuration.

        Each step is returned as a pair: the event without its choices, and with them.
        """
        system = self.system

        def iter_other_steps(current: Configuration) -> Iterator[tuple[tuple[Event, Event], Configuration]]:
            for other in system.non_fault_events(current):
                for event in system.expand_choices(current, other) if other != oldest else ():
                    if not (successor := system.react(current, event)[1]).decisions:
                        yield (other, event), successor

        for current, path in islice(iter_shortest_paths(config, iter_other_steps), MAX_DETOUR_STATES):
            if all(event != oldest for event in system.non_fault_events(current)):
                continue
            for event in system.expand_choices(current, oldest):
                if self.valency.is_bivalent(system.react(current, event)[1]):
                    return [*path, (oldest, event)]
        return None

    def explain_detour(self, oldest: Event, length: int) -> str:
        label = describe(oldest, self.names)
        if not length:
            return f"{label}: this event has waited longest, and it leaves two decisions possible."
        detour = "one other event" if length == 1 else f"{length} other events"
        return f"{label} has waited longest. To keep two decisions possible, schedule {detour} first, starting here."

    def _list_enabled_crashes(self, config: Configuration) -> list[Crash]:
        return (
            [Crash(i) for i in self.system.nodes if i not in config.crashed]
            if config.remaining_budgets.crashes != 0
            else []
        )

    def _find_blocking_crash(self, config: Configuration) -> Hint | None:
        """Find a crash after which some live node can never decide."""
        if self.valency.is_blocked(config):
            return None
        for crash in self._list_enabled_crashes(config):
            successor = self.system.react(config, crash)[1]
            if self.valency.is_blocked(successor) and not successor.decisions:
                name = self.names[crash.node]
                return Hint(crash, f"The decision depends on {name}. If {name} crashes, the protocol is stuck.")
        return None

    def _pick_delaying_move(self, config: Configuration, pending: list[Event]) -> Hint | None:
        """Pick the oldest event that blocks the protocol or, failing that, keeps it bivalent or at least undecided."""
        choices = []
        for age, other in enumerate(pending):
            for event in self.system.expand_choices(config, other):
                successor = self.system.react(config, event)[1]
                if successor.decisions:
                    rank = 3
                elif self.valency.is_blocked(successor):
                    rank = 0
                else:  # in an unbounded state space, preferring bivalence could starve the oldest event
                    rank = 1 if self.valency.exact and self.valency.is_bivalent(successor) else 2
                choices.append((rank, age, canonical_key(getattr(event, "choices", ())), event))
        if not choices:
            return None
        rank, _, _, event = min(choices, key=lambda choice: choice[:3])
        reason = {
            0: "after this, some node can never decide.",
            1: "two decisions are still possible, but the oldest event has to keep waiting.",
            2: "this is the oldest event that doesn't cause a decision.",
            3: "every remaining event causes a decision.",
        }[rank]
        return Hint(event, f"{describe(event, self.names)}: {reason}")
