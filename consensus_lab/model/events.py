"""Events: the transitions from one configuration to the next.

Two events are equal only if they have the same class and equal fields. ``choices`` holds the results of the handler's
``choose`` calls, which makes every event deterministic.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, fields, replace
from enum import Enum
from operator import attrgetter
from typing import Any, Literal, NamedTuple, cast, get_args

from consensus_lab.model.message import Message, MessageHolder, StartSignal
from consensus_lab.model.support.node_names import show_field
from consensus_lab.model.values import Value, freeze, show, strict_equal

# A handler's name and arguments, or just the event's name if it has no handler.
HandlerCall = tuple[str, *tuple[Value, ...]]


@dataclass(frozen=True)
class Envelope(MessageHolder):
    """A message with its sender and receiver.

    Attributes
    ----------
    sender, receiver : int
        Node IDs.
    message : Message
        The payload.
    """

    sender: int
    receiver: int
    message: Message

    _values_of = attrgetter("sender", "receiver", "message")  # tells `freeze` that equality is structural


class MessageRecord(NamedTuple):
    """A message's lifetime: the steps at which it was sent and delivered or dropped. `end` is None while in flight."""

    envelope: Envelope
    sent: int
    end: int | None
    outcome: Literal["deliver", "drop"] | None


@dataclass(frozen=True)
class Propose:
    """A client of `node` proposes `value`.

    Attributes
    ----------
    node : int
        The node ID.
    value : hashable
        The proposed value.
    choices : tuple
        The results of the handler's `choose` calls, in order.
    """

    node: int
    value: Value
    choices: tuple[Value, ...] = ()

    def __post_init__(self) -> None:
        object.__setattr__(self, "value", freeze(self.value, "the proposal"))

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Propose):
            return NotImplemented
        return (
            self.node == other.node
            and strict_equal(self.value, other.value)
            and strict_equal(self.choices, other.choices)
        )


@dataclass(frozen=True)
class Deliver:
    """A message reaches its receiver.

    Attributes
    ----------
    envelope : Envelope
        The message, with its sender and receiver.
    choices : tuple
        The results of the handler's `choose` calls, in order.
    """

    envelope: Envelope
    choices: tuple[Value, ...] = ()

    def __eq__(self, other: object) -> bool:
        return (
            isinstance(other, Deliver) and self.envelope == other.envelope and strict_equal(self.choices, other.choices)
        )

    @property
    def node(self) -> int:
        """The receiver."""
        return self.envelope.receiver


@dataclass(frozen=True)
class Drop:
    """The network loses a message. A lossy network loses all its in-flight copies.

    Attributes
    ----------
    envelope : Envelope
        The message, with its sender and receiver.
    """

    envelope: Envelope

    @property
    def node(self) -> int:
        """The intended receiver."""
        return self.envelope.receiver


@dataclass(frozen=True)
class Duplicate:
    """A lossy network makes a second copy of a message.

    Attributes
    ----------
    envelope : Envelope
        The message, with its sender and receiver.
    """

    envelope: Envelope

    @property
    def node(self) -> int:
        """The receiver."""
        return self.envelope.receiver


@dataclass(frozen=True)
class Timeout:
    """An armed timer of `node` fires.

    Attributes
    ----------
    node : int
        The node ID.
    name : hashable
        The name passed to `set_timer`.
    choices : tuple
        The results of the handler's `choose` calls, in order.
    """

    node: int
    name: Value
    choices: tuple[Value, ...] = ()

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Timeout):
            return NotImplemented
        return self.node == other.node and strict_equal((self.name, self.choices), (other.name, other.choices))


@dataclass(frozen=True)
class Crash:
    """A node crashes: it loses its non-durable state and takes no steps until it restarts.

    Attributes
    ----------
    node : int
        The node ID.
    """

    node: int


@dataclass(frozen=True)
class Restart:
    """A crashed node restarts with its durable fields and its decision.

    Attributes
    ----------
    node : int
        The node ID.
    choices : tuple
        The results of the handler's `choose` calls, in order.
    """

    node: int
    choices: tuple[Value, ...] = ()

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Restart) and self.node == other.node and strict_equal(self.choices, other.choices)


Event = Propose | Deliver | Drop | Duplicate | Timeout | Crash | Restart
EVENTS = get_args(Event)
FAULTS = (Crash, Restart, Drop)


def freeze_event(event: Event) -> Event:
    """Freeze the message, timer name and choices of an event, which may have been written by hand."""
    parts = tuple(vars(event).values())
    frozen = freeze(parts, "the event")
    return event if frozen is parts else type(event)(*frozen)


def get_choices(event: Event) -> tuple[Value, ...]:
    """Return the event's choices, or an empty tuple if it has none."""
    return getattr(event, "choices", ())


def with_choices(event: Event, choices: Sequence[Value]) -> Event:
    """Return a copy of an event that has no choices yet, with the results of its handler's `choose` calls."""
    return replace(event, choices=tuple(choices)) if choices else event


def without_choices(event: Event) -> Event:
    """Return the event with its choices removed.

    Parameters
    ----------
    event : Event
        Any event.

    Returns
    -------
    Event
        An event of the same type, for comparing events regardless of their `choose` results.
    """
    return replace(event, choices=()) if get_choices(event) else event


def to_handler_call(event: Event) -> HandlerCall:
    """Return the name and arguments of the handler that an event calls."""
    match event:
        case Deliver(Envelope(sender, _, message)):
            return "receive", sender, message
        case Propose(_, value):
            return "propose", value
        case Timeout(_, name):
            return "timeout", name
        case Crash():
            return ("crash",)
        case Restart():
            return ("restart",)
        case Drop():
            return ("drop",)
        case Duplicate():
            return ("duplicate",)


def from_handler_call(node: int, call: HandlerCall, choices: tuple[Value, ...] = ()) -> Event:
    """Return the event that makes `call` at `node`; the inverse of `to_handler_call`."""
    match call:
        case ("receive", sender, message):
            return Deliver(Envelope(sender, node, message), choices)
        case ("propose", value):
            return Propose(node, value, choices)
        case ("timeout", name):
            return Timeout(node, name, choices)
        case ("crash",):
            return Crash(node)
        case _:
            return Restart(node, choices)


def format_proposal(proposal: Value) -> str:
    """Format a proposal, such as ``Ship 7 and Status 8``; three or more commands are shown as a count."""
    commands = cast(tuple[Value, ...], proposal) if isinstance(proposal, (tuple, list)) else ()
    if commands and all(isinstance(command, Message) for command in commands):
        return " and ".join(map(show, commands)) if len(commands) < 3 else f"{len(commands)} commands"
    return show(proposal)


def format_envelope(envelope: Envelope, names: Sequence[str]) -> str:
    """Format a message and its route, as in ``A → B Ack(term=2)``. A lone word needs no name: ``A → B Voted red``."""
    message = envelope.message
    text, values = str(message), {field.name: getattr(message, field.name) for field in fields(cast(Any, message))}
    is_word = len(values) == 1 and isinstance(next(iter(values.values())), (str, Enum))
    if values and not is_word and type(message).__str__ is Message.__str__:
        parts = (f"{name}={show_field(name, value, names)}" for name, value in values.items())
        text = f"{type(message).__name__}({', '.join(parts)})"
    return f"{names[envelope.sender]} → {names[envelope.receiver]} {text}"


def describe(event: Event, names: Sequence[str]) -> str:
    """Format an event, such as ``A → B Voted red``."""
    match event:
        case Propose(node, value):
            return f"{names[node]} proposes {format_proposal(value)}"
        case Deliver(Envelope(node, _, StartSignal())):
            return f"{names[node]} starts"
        case Deliver(envelope):
            return format_envelope(envelope, names)
        case Drop(envelope):
            return f"{format_envelope(envelope, names)} is lost"
        case Duplicate(envelope):
            return f"{format_envelope(envelope, names)} is duplicated"
        case Timeout(node, name):
            return f"{names[node]} times out ({show(name)})"
        case Crash(node):
            return f"{names[node]} crashes"
        case Restart(node):
            return f"{names[node]} restarts"
    raise TypeError(f"expected an event, got {event!r}")
