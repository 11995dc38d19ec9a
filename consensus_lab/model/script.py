"""Build a run by hand, one event at a time."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from itertools import permutations
from math import inf
from typing import Self

from consensus_lab.model.errors import DisabledEventError, hide_library_frames
from consensus_lab.model.events import (
    Crash,
    Deliver,
    Drop,
    Envelope,
    Event,
    Propose,
    Restart,
    Timeout,
    describe,
    get_choices,
    to_handler_call,
    with_choices,
    without_choices,
)
from consensus_lab.model.faults import Outage
from consensus_lab.model.message import Message
from consensus_lab.model.run import DEFAULT_TIME_STEP, Run
from consensus_lab.model.system import System
from consensus_lab.model.values import Value, strict_equal

MAX_DELIVERIES = 1_000  # per call of `settle`, because nodes may answer each other forever


class Script:
    """A schedule that you write by hand: you choose each proposal, delivery, timeout and fault.

    Every method except `apply` returns the script, so calls can be chained.

    Parameters
    ----------
    start : System or Run
        The system to run, or a run to continue. Its limits on faults and timeouts apply.
    strict : bool
        If True, a step that isn't possible raises `ProtocolError`. If False, it is skipped, so that one script can be
        tried on protocols that behave differently.

    Attributes
    ----------
    system : System
        The system being run.
    last : Configuration
        The current configuration.
    events : list of Event
        The schedule so far.
    sent : list of Envelope
        Every message sent so far, in order.
    sent_at : list of int
        The step at which each was sent.

    Examples
    --------
    >>> from consensus_lab.protocols import Synod
    >>> from consensus_lab.protocols.paxos import Accept, Prepare
    >>> script = Script(System(Synod, 3)).propose(0, "red")
    >>> script.exchange(0, 2, Prepare).exchange(0, 2, Accept).run.decisions
    {0: 'red'}
    >>> script.settle().run.decisions
    {0: 'red', 1: 'red', 2: 'red'}
    """

    def __init__(self, start: System | Run, *, strict: bool = True) -> None:
        self._run = run = start if isinstance(start, Run) else Run(start)
        self.system, self.strict, self.last, self.events = run.system, strict, run.last, [*run.events]
        self._trace = [*run.trace]
        self.sent = [record.envelope for record in run.message_records]
        self.sent_at = [record.sent for record in run.message_records]

    @property
    def run(self) -> Run:
        """The run so far."""
        run = self._run
        if count := len(self.events) - len(run):
            times = [*run.times, *(max(run.times, default=0) + DEFAULT_TIME_STEP * (i + 1) for i in range(count))]
            self._run = Run(run.system, self.events, times, properties=run.properties, outages=run.outages)
            self._run.trace = [*self._trace]
        return self._run

    @property
    def undelivered(self) -> list[Envelope]:
        """The messages that have been neither delivered nor dropped, in the order sent."""
        return [record.envelope for record in self.run.message_records if record.end is None]

    @hide_library_frames
    def apply(self, *events: Event) -> list[Envelope]:
        """Apply `events` in turn and return the messages that they send.

        A handler that calls `choose` gets the first option, unless the event has ``choices``.
        """
        system, count = self.system, len(self.sent)
        for event in map(system.validate_event, events):
            if reason := system.explain_disabled(self.last, event):
                self._reject(event, reason)
                continue
            outcomes = system.runner(event.node, self.last.local_states[event.node], to_handler_call(event))
            if wanted := get_choices(event):
                matches = [outcome for outcome in outcomes if strict_equal(outcome[0], wanted)]
                if not matches:
                    self._reject(event, f"the handler cannot choose {wanted!r}")
                outcomes = matches or outcomes
            choices, reaction = outcomes[0]
            self.events.append(with_choices(without_choices(event), choices))
            self.last = system.apply(self.last, event, reaction)
            self._trace.append((reaction, self.last))
            self.sent += [Envelope(event.node, to, message) for to, message in reaction.sent]
            self.sent_at += [len(self.events)] * len(reaction.sent)
        return self.sent[count:]

    def propose(self, node: int, value: Value) -> Self:
        """Propose `value` to `node`."""
        return self._then(Propose(node, value))

    def fire(self, node: int, timer: Value) -> Self:
        """Fire the timer of `node` that has the name `timer`."""
        return self._then(Timeout(node, timer))

    def crash(self, node: int) -> Self:
        """Crash `node`."""
        return self._then(Crash(node))

    def restart(self, node: int) -> Self:
        """Restart `node`, which has crashed."""
        return self._then(Restart(node))

    def reboot(self, node: int) -> Self:
        """Crash `node` and restart it."""
        return self._then(Crash(node), Restart(node))

    def deliver(self, sender: int, receiver: int, kind: type[Message] = Message, **fields: object) -> Self:
        """Deliver the latest undelivered message from `sender` to `receiver` of class `kind` with these `fields`."""
        return self._then(*self._pick(self.undelivered, sender, receiver, kind, -1, fields))

    def deliver_all(self, *channels: tuple[int, int]) -> Self:
        """Deliver the undelivered messages on each of the (sender, receiver) `channels` in turn, oldest first."""
        for channel in channels:
            self.apply(*(Deliver(e) for e in self.undelivered if (e.sender, e.receiver) == channel))
        return self

    def exchange(self, node: int, to: int | Iterable[int], kind: type[Message], position: int = -1) -> Self:
        """Deliver a request from `node` to each of the nodes `to`, each followed by its first reply, if there is one.

        The request is the one at `position` among all the messages of class `kind` that `node` has ever sent to that
        receiver. By default, it is the latest.
        """
        for receiver in [to] if isinstance(to, int) else to:
            sent = self.apply(*self._pick(self.sent, node, receiver, kind, position, {}))
            self.apply(*[Deliver(reply) for reply in sent if reply.receiver == node][:1])
        return self

    def drop(self, *kinds: type[Message]) -> Self:
        """Drop the undelivered messages whose class is among `kinds`, or by default all of them."""
        return self._drop([e for e in self.undelivered if isinstance(e.message, kinds or Message)])

    def partition(self, *groups: Collection[int]) -> Self:
        """Split the network into `groups` of nodes for the rest of the run. `settle` drops messages between them."""
        run, links = self.run, permutations(self.system.nodes, 2)
        blocked = frozenset((a, b) for a, b in links if not any(a in group and b in group for group in groups))
        outage = Outage(max(run.times, default=0) + DEFAULT_TIME_STEP, inf, blocked)
        self._run = Run(run.system, run.events, run.times, properties=run.properties, outages=(*run.outages, outage))
        return self

    def settle(self) -> Self:
        """Deliver messages in the order sent until none is left, and drop those that can't reach their receiver.

        Unless the network is lossy, those stay in flight instead.
        """
        blocked = {pair for outage in self._run.outages if outage.end == inf for pair in outage.pairs}
        for _ in range(MAX_DELIVERIES):
            undelivered, down = self.undelivered, self.last.crashed
            lost = [e for e in undelivered if (e.sender, e.receiver) in blocked or e.receiver in down]
            self._drop(lost if self.system.network.faulty else [])
            if not (reachable := [e for e in undelivered if e not in lost]):
                return self
            self.apply(Deliver(reachable[0]))
        self._reject("settle()", f"the nodes are still sending after {MAX_DELIVERIES:,} deliveries; use deliver()")
        return self

    def _then(self, *events: Event) -> Self:
        self.apply(*events)
        return self

    def _drop(self, envelopes: list[Envelope]) -> Self:
        are_merged = self.system.network.retains_messages  # so that one drop removes all identical messages
        return self._then(*map(Drop, dict.fromkeys(envelopes) if are_merged else envelopes))

    def _pick(
        self,
        envelopes: list[Envelope],
        sender: int,
        receiver: int,
        kind: type[Message],
        position: int,
        fields: dict[str, object],
    ) -> list[Deliver]:
        """Return the delivery of the match at `position`, or nothing if there is none."""
        found = [e for e in envelopes if e.sender == sender and e.receiver == receiver and isinstance(e.message, kind)]
        for name, value in fields.items():
            found = [e for e in found if getattr(e.message, name) == value]
        if self.strict and not found[position:]:
            a, b = (self.system.names[self.system.validate_node_id(i)] for i in (sender, receiver))
            others = [repr(e.message) for e in self.undelivered if (e.sender, e.receiver) == (sender, receiver)]
            advice = f"that link has {', '.join(others) or 'none'}"
            self._reject(f"{a} → {b} {kind.__name__}", f"no matching message is in flight; {advice}")
        return [*map(Deliver, found[position:][:1])]

    def _reject(self, step: Event | str, reason: str) -> None:
        if self.strict:
            text = step if isinstance(step, str) else describe(step, self.system.names)
            raise DisabledEventError(f"{self.system}: step {len(self.events) + 1}, {text}, is not possible: {reason}")
