"""The simulator's priority queue of future deliveries, losses, timeouts and faults."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from heapq import heapify, heappop, heappush
from itertools import count
from math import inf
from random import Random

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.events import Crash, Deliver, Drop, Duplicate, Event, Propose, Timeout, is_start_signal
from consensus_lab.model.messages import Envelope
from consensus_lab.model.network import Cut, Delay, Partition
from consensus_lab.model.ordering import Value
from consensus_lab.model.system import System


class EventQueue:
    """A heap of future events, ordered by time and then by insertion.

    Attributes
    ----------
    rng : random.Random
        The source of all delays and losses.
    """

    def __init__(
        self,
        system: System,
        rng: Random,
        delay: Delay,
        loss: float,
        duplication: float,
        partitions: list[Partition | Cut],
    ) -> None:
        self.network, self.rng, self.delay = system.network, rng, delay
        self.loss, self.duplication, self.partitions = loss, duplication, partitions
        self._heap: list[tuple[float, int, Event]] = []  # (time, entry ID, event)
        self._ids = count()
        self._armed: dict[Event, int] = {}  # the entry ID of each timer; any other timeout is stale
        self._in_transit = Counter[Envelope]()  # the outstanding copies of each message on a lossy network
        self._held: dict[int, list[Envelope]] = {}  # messages waiting for each crashed node
        self._latest: dict[tuple[int, int], float] = {}  # the latest arrival time on each FIFO channel

    def schedule(self, time: float, event: Event) -> int:
        """Schedule an event and return its entry ID."""
        entry_id = next(self._ids)
        heappush(self._heap, (time, entry_id, event))
        return entry_id

    def pop(self, until: float, config: Configuration) -> tuple[float, Event] | None:
        """Remove and return the next event that takes place in `config`, or None if none is due by time `until`.

        Timeouts that were reset or cleared, and proposals to crashed nodes, are discarded on the way. A message to a
        crashed node is held until `redeliver`.
        """
        while self._heap and self._heap[0][0] <= until:
            time, entry_id, event = heappop(self._heap)
            match event:
                case Deliver(envelope) if not config.vector[envelope.receiver].local.up:
                    if not is_start_signal(event):  # the restart will run `start`
                        self._held.setdefault(envelope.receiver, []).append(envelope)
                    continue
                case Deliver(envelope):
                    self._count_copies(envelope, -1)
                case Drop(envelope):
                    self._count_copies(envelope, -1)
                    if self._in_transit[envelope]:  # the model drops a message only with its last copy
                        continue
                case Duplicate(envelope):
                    self._schedule_arrival(time, envelope)
                case Timeout():
                    if self._armed.get(event) != entry_id:
                        continue
                    del self._armed[event]
                case Propose(node) if not config.vector[node].local.up:
                    continue
                case Crash(node):
                    self._armed = {timer: entry for timer, entry in self._armed.items() if timer.node != node}
                case _:
                    pass
            return time, event
        return None

    def send(self, time: float, envelopes: Iterable[Envelope]) -> None:
        """Schedule the delivery, loss or duplication of messages that are sent at `time`."""
        for envelope in envelopes:
            departure = self._find_departure(time, envelope.sender, envelope.receiver)
            if not self.network.faulty:
                if departure < inf:  # otherwise the partition never heals
                    self._schedule_arrival(departure, envelope)
            elif departure > time or (self.loss and self.rng.random() < self.loss):  # blocked, or lost at random
                self._schedule_loss(time, envelope)
            else:
                self._schedule_arrival(time, envelope)
                if self.duplication and self.rng.random() < self.duplication:
                    self.schedule(time, Duplicate(envelope))

    def resume(self, time: float, sent_at: float, envelope: Envelope) -> None:
        """Schedule a message that is in flight at `time`. If it was sent over a blocked link, it stays blocked."""
        departure = self._find_departure(sent_at, envelope.sender, envelope.receiver)
        if self.network.faulty and departure > sent_at:
            self._schedule_loss(time, envelope)
        elif departure < inf:
            self._schedule_arrival(max(time, departure), envelope)

    def _schedule_loss(self, time: float, envelope: Envelope) -> None:
        self._count_copies(envelope, 1)
        self.schedule(time + self.delay(self.rng), Drop(envelope))

    def _find_departure(self, time: float, node: int, to: int) -> float:
        """Return the earliest time, starting from `time`, at which the link from `node` to `to` is not blocked."""
        while end_times := [fault.end for fault in self.partitions if fault.is_blocking(time, node, to)]:
            time = max(end_times)
        return time

    def _schedule_arrival(self, time: float, envelope: Envelope) -> None:
        """Schedule the arrival of a message that departs at `time`."""
        self._count_copies(envelope, 1)
        self._schedule_delivery(time + self.delay(self.rng), envelope)

    def drop(self, time: float, sender: int, receiver: int) -> None:
        """Replace the pending deliveries on a link with losses at `time`."""
        for position, (_, entry_id, event) in enumerate(self._heap):
            if isinstance(event, Deliver) and (event.envelope.sender, event.node) == (sender, receiver):
                self._heap[position] = time, entry_id, Drop(event.envelope)
        heapify(self._heap)

    def redeliver(self, time: float, node: int) -> None:
        """Reschedule the messages held for `node`, ahead of later messages on FIFO channels."""
        later: list[tuple[float, Envelope]] = []
        if self.network.ordered:
            entries, self._heap = sorted(self._heap), []
            for due, entry_id, event in entries:
                if isinstance(event, Deliver) and event.node == node:
                    later.append((due, event.envelope))
                else:
                    self._heap.append((due, entry_id, event))  # a sorted list is a heap
            self._latest = {channel: due for channel, due in self._latest.items() if channel[1] != node}
        held = [(time + self.delay(self.rng), envelope) for envelope in self._held.pop(node, ())]
        for due, envelope in held + later:
            self._schedule_delivery(due, envelope)

    def update_timers(self, time: float, node: int, updates: Iterable[tuple[Value, float | None]]) -> None:
        """Apply the (name, delay) timer updates of `node`."""
        for name, after in updates:
            if after is None:
                self._armed.pop(Timeout(node, name), None)
            else:
                self.arm_at(time + after, Timeout(node, name))

    def arm_at(self, time: float, timeout: Timeout) -> None:
        """Arm or reset a timer, so that it fires at `time`."""
        self._armed[timeout] = self.schedule(time, timeout)

    def _schedule_delivery(self, time: float, envelope: Envelope) -> None:
        """Schedule a delivery, delaying it if needed to preserve FIFO order."""
        if self.network.ordered:
            channel = envelope.sender, envelope.receiver
            time = self._latest[channel] = max(time, self._latest.get(channel, 0.0))
        self.schedule(time, Deliver(envelope))

    def _count_copies(self, envelope: Envelope, change: int) -> None:
        if self.network.faulty:
            self._in_transit[envelope] += change
