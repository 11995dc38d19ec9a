"""A scheduler that runs one leader at a time and varies the nodes it can reach.

Leader-based protocols often fail when two majorities overlap too little: the one that elected a leader and the one
that accepted another leader's entries. An *epoch* therefore consists of one node's timeouts and proposals, and the
messages between that node and its audience. The audience starts as a bare majority or all nodes. Whenever a reply
makes the leader send to several nodes, it has probably reached a quorum, and the audience is redrawn. It may then
also be a single node or empty.
"""

import random

from consensus_lab.checker.fuzzing.random_scheduler import RandomScheduler
from consensus_lab.model.events import Deliver, Event, Propose
from consensus_lab.model.system import System


class LeaderScheduler(RandomScheduler):
    """A generator of one schedule, as a sequence of epochs, each with a single leader."""

    def __init__(self, system: System, rng: random.Random, max_events: int) -> None:
        super().__init__(system, rng, max_events)
        self._start_turn()

    def step(self) -> bool:
        if not super().step():
            return False
        event, (reaction, _) = self.events[-1], self.trace[-1]
        if isinstance(event, Deliver) and event.node == self._leader and len({to for to, _ in reaction.sent}) > 1:
            self._draw_audience(allow_minority=True)
        return True

    def _pick_event(self) -> Event | None:
        """Pick the oldest message to or from the leader.

        If there is none, pick the leader's proposal or timeout, or start a new epoch.
        """
        for _ in range(8):
            event = self._take(lambda candidates: candidates[0], Deliver)
            if event is not None:
                return event
            proposals = [event for event in self._pending if isinstance(event, Propose) and event.node == self._leader]
            proposal = next(filter(self._has_effect, proposals), None)
            if proposal and self._rng.random() < 0.8:
                self._pending.remove(proposal)
                return proposal
            timers = self._list_timeouts((self._leader,))
            if timers and self._rng.random() < 0.6:  # otherwise the epoch ends
                return self._rng.choice(timers)
            self._start_turn()
        return self._pick_fallback()

    def _start_turn(self) -> None:
        """Switch to another leader, preferring nodes with a proposal."""
        proposers = sorted({node for node, _ in self.trace[0][1].pending})
        candidates = proposers if self._rng.random() < 0.8 else self.system.nodes
        self._leader = self._rng.choice([i for i in candidates if i != self._leader] or self.system.nodes)
        self._draw_audience()
        self._discard_messages()

    def _draw_audience(self, allow_minority: bool = False) -> None:
        """Choose the nodes that the leader can reach: a bare majority, all, or optionally at most one."""
        others = [i for i in self.system.nodes if i != self._leader]
        sizes = [(len(others) + 1) // 2, len(others)]
        if allow_minority:
            sizes += [0, min(1, len(others))]
        self._group = frozenset([self._leader, *self._rng.sample(others, self._rng.choice(sizes))])

    def _is_active(self, event: Propose | Deliver) -> bool:
        if isinstance(event, Deliver) and self._leader not in (event.node, event.envelope.sender):
            return False
        return super()._is_active(event)
