"""When each message and timer of a run began and ended.

A run records only events. Figures draw a message's whole trip and a timer running down, and the simulator needs to
know what is still pending when it resumes a run. `Run.message_records` and `Run.timer_records` answer both, by calling
the functions here on the run's reactions. Steps count from 1; step 0 is the nodes' ``start``.
"""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from typing import Literal, NamedTuple

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.engine.states import Reaction
from consensus_lab.model.events import Crash, Deliver, Drop, Duplicate, Event, Timeout, without_choices
from consensus_lab.model.messages import Envelope


class MessageRecord(NamedTuple):
    """A message's lifetime: the steps at which it was sent and delivered or dropped. `end` is None while in flight."""

    envelope: Envelope
    sent: int
    end: int | None
    outcome: Literal["deliver", "drop"] | None


class TimerRecord(NamedTuple):
    """A timer's lifetime. `set_at` and `ended_at` are steps, `due` is a time, and `ended_at` is None while armed."""

    node: int
    name: str
    set_at: int
    due: float
    ended_at: int | None


def track_messages(initial: Configuration, reactions: Iterable[Reaction]) -> tuple[MessageRecord, ...]:
    """Return a record for every message, in the order sent.

    A delivery closes the message's oldest open record. A repeated delivery on a lossy network adds a record that starts
    at the original send.
    """
    records: list[MessageRecord] = []
    first_sent: dict[Envelope, int] = {}
    open_records: dict[Envelope, list[int]] = defaultdict(list)  # positions in `records`, oldest first

    def open_record(envelope: Envelope, step: int) -> None:
        first_sent.setdefault(envelope, step)
        open_records[envelope].append(len(records))
        records.append(MessageRecord(envelope, step, end=None, outcome=None))

    def close_records(envelope: Envelope, step: int, outcome: Literal["deliver", "drop"]) -> None:
        positions = open_records[envelope]
        # No copy is outstanding, so a lossy network is delivering or dropping a message that has already arrived.
        if not positions:
            open_record(envelope, first_sent[envelope])
        drops_every_copy = outcome == "drop" and initial.system.network.is_lossy
        for _ in range(len(positions) if drops_every_copy else 1):
            position = positions.pop(0)
            records[position] = MessageRecord(envelope, records[position].sent, step, outcome)

    for envelope in initial.in_flight:
        open_record(envelope, 0)
    for step, reaction in enumerate(reactions, 1):
        event = reaction.event
        if isinstance(event, Deliver):
            close_records(event.envelope, step, "deliver")
        elif isinstance(event, Drop):
            close_records(event.envelope, step, "drop")
        elif isinstance(event, Duplicate):
            open_record(event.envelope, step)
        for envelope in reaction.envelopes:
            open_record(envelope, step)
    return tuple(records)


def track_timers(
    starts: Iterable[Reaction], reactions: Sequence[Reaction], times: Sequence[float]
) -> tuple[TimerRecord, ...]:
    """Return a record for each time a timer was set, by the nodes' `starts` or by the `reactions` at these `times`."""
    records: list[TimerRecord] = []
    armed: dict[Event, int] = {}  # for each timeout, the position of its open record

    def disarm(timeout: Event, step: int) -> None:
        position = armed.pop(timeout, None)
        if position is not None:
            records[position] = records[position]._replace(ended_at=step)

    def apply(reaction: Reaction, step: int, time: float) -> None:
        event = reaction.event
        if isinstance(event, Timeout):
            disarm(without_choices(event), step)
        if isinstance(event, Crash) or reaction.local.snapshot.failure:
            for timeout in list(armed):
                if timeout.node == event.node:
                    disarm(timeout, step)
        for name, delay in reaction.timer_updates:
            timeout = Timeout(event.node, name)
            disarm(timeout, step)
            if delay is not None:
                armed[timeout] = len(records)
                records.append(TimerRecord(event.node, name, set_at=step, due=time + delay, ended_at=None))

    for reaction in starts:
        apply(reaction, step=0, time=0.0)
    for step, (reaction, time) in enumerate(zip(reactions, times), 1):
        apply(reaction, step, time)
    return tuple(records)


def skip_messages(messages: Iterable[MessageRecord], k: int) -> tuple[MessageRecord, ...]:
    """Return the messages that are sent, delivered or dropped after step `k`, with every step up to `k` as step 0."""
    kept: list[MessageRecord] = []
    for message in messages:
        sent = max(0, message.sent - k)
        if message.end is None:
            if message.sent > k:
                kept.append(message._replace(sent=sent))
        elif message.end > k:
            kept.append(message._replace(sent=sent, end=message.end - k))
    return tuple(kept)


def skip_timers(timers: Iterable[TimerRecord], k: int) -> tuple[TimerRecord, ...]:
    """Return the timers that haven't ended by step `k`, with every step up to `k` as step 0."""
    kept: list[TimerRecord] = []
    for timer in timers:
        set_at = max(0, timer.set_at - k)
        if timer.ended_at is None:
            kept.append(timer._replace(set_at=set_at))
        elif timer.ended_at > k:
            kept.append(timer._replace(set_at=set_at, ended_at=timer.ended_at - k))
    return tuple(kept)
