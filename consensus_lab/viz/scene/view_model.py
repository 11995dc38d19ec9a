"""Derive display state from a run: each node's value, vote tally and formatted fields.

The rules are structural, so they also work for user-defined protocols. A node's value is its decision or, if it has
none, its vote: the proposed or decided value in one of `VOTE_FIELDS`, or in any field if it has none of those. Its
tally is the first field that maps nodes to values, as a dict or a set of pairs.
"""

import re
from collections.abc import Callable, Collection, Hashable, Iterator, Sequence
from functools import cached_property
from typing import NamedTuple, TypeVar

from consensus_lab.model.events import Deliver, Event, Propose, describe
from consensus_lab.model.local_state import LocalState
from consensus_lab.model.message import Message
from consensus_lab.model.node import Node
from consensus_lab.model.run import Run
from consensus_lab.model.values import Value, canonical_key, show
from consensus_lab.viz.scene.printer import Chips, Printer, list_parts, to_text
from consensus_lab.viz.scene.text import isolate_bidi

T = TypeVar("T")


class Held(NamedTuple):
    """A node's tentative value."""

    field: str
    label: str
    contents: Value  # the whole field, which may include a ballot


class Appearance(NamedTuple):
    """The parts of a node's state that determine how it is drawn."""

    decided: list[str]
    held: Held | None
    tally: list[str | None] | None


COLOR_SLOTS = {"red": 0, "blue": 1, "amber": 2, "violet": 3}
FALLBACK_SLOT = 4  # shared by all remaining values once the palette is exhausted
REFUSAL = re.compile(r"Nack|Reject|Refus|Denied|Deny|Stale|^No$")
CONSENT = re.compile(r"^ok$|success|granted|accepted|approved")
VOTE_FIELDS = ("vote", "voted", "accepted")


class RunViewModel:
    """The display state of every node at every step of a run."""

    def __init__(self, run: Run) -> None:
        self.run, self.system = run, run.system
        self.names = tuple(isolate_bidi(name) for name in run.system.names)
        self._value_labels = {}
        for value in _iter_values(run):
            self._value_labels.setdefault(_make_key(value), show(value))
        self.proposals = list(dict.fromkeys(self._value_labels.values()))
        commands = [show(value) for _, value in self._value_labels if _is_command(value)]
        self.slots = assign_color_slots(self.proposals, commands)
        labels = {(type(value), value): text for (_, value), text in self._value_labels.items() if text not in commands}
        self.printer = Printer(run, self.names, labels)
        self._live_states = self._track_live_states()
        self._tally_fields = {cls: self._find_tally_field(cls) for cls in set(run.system.classes)}
        self._value_fields = {cls: self._find_value_fields(cls) for cls in set(run.system.classes)}
        self._cache = {}

    def to_chips(self, value: Value, name: str = "") -> Chips:
        """Print any value, which may be mutable; see `Printer.to_chips`."""
        return self.printer.to_chips(value, name)

    def print_field(self, name: str, value: Value) -> Chips:
        """Print a field of a node or message. The value must be frozen, because the result is cached."""
        return self._memoize(name, value, lambda value: self.to_chips(value, name))

    def print_entry(self, entry: Value) -> Chips:
        """Print one item of a `log` field."""
        return self._memoize(tuple, entry, lambda entry: self.to_chips([entry], "log"))

    def print_content(self, message: Message) -> Chips:
        """Print what follows a message's name on its pill."""
        return self._memoize(Message, message, self.printer.print_content)

    def label_value(self, value: Value) -> str | None:
        """Return the label of a proposed or decided value, or None for any other value."""
        try:
            return self._value_labels.get(_make_key(value))
        except TypeError:
            return None

    def get_local_state(self, step: int, node: int) -> LocalState:
        """Return the state of `node` after `step`, or its last live state if it is down."""
        return self._live_states[step][node]

    def is_up(self, step: int, node: int) -> bool:
        """Return whether `node` is up after `step`."""
        return self.run.configurations[step].local_states[node].up

    def get_fields(self, step: int, node: int) -> dict[str, Value]:
        """Return the fields of `get_local_state` by name."""
        return dict(zip(self.system.classes[node].state_defaults, self.get_local_state(step, node).fields))

    def get_appearance(self, step: int, node: int) -> Appearance:
        """Return the appearance of `node` after `step`; a crash leaves it unchanged."""
        return self._appearances[step][node]

    def get_decisions(self, step: int, node: int) -> list[str]:
        """Return the labels of the values that `node` has decided by `step`."""
        return self.get_appearance(step, node).decided

    def get_role(self, step: int, node: int) -> str | None:
        """Return the role of `node` after `step`, if it has a field called `role` or `is_leader`."""
        fields = self.get_fields(step, node)
        role = fields.get("role") or ("leader" if fields.get("is_leader") else None)
        return role and to_text(self.print_field("role", role))

    def get_card_fields(self, node: int) -> list[str] | None:
        """Return the fields that the class of `node` chooses for its card, or None if it makes no choice."""
        cls = self.system.classes[node]
        names = None if "card_fields" in cls.state_defaults else getattr(cls, "card_fields", None)
        return [name for name in names if name in cls.state_defaults] if isinstance(names, (tuple, list)) else None

    def find_held_value(self, node: int, local: LocalState) -> Held | None:
        """Return the tentative value of `node` in `local`, if any."""
        for position, name in self._value_fields[self.system.classes[node]]:
            value = local.fields[position]
            text = self.label_value(value)
            if text is None and name in VOTE_FIELDS and type(value) is tuple and len(value) == 2:
                text = self.label_value(value[1])  # a (ballot, value) pair
            if text is not None:
                return Held(name, text, value)
        return None

    def find_stop(self, step: int) -> str | None:
        """Return "ignored" if `step` delivers a message to no effect, or "rejected" if it is answered with a refusal.

        A refusal has a name such as ``Nack``, or a field such as ``success`` that is False.
        """
        event = self.run.events[step - 1]
        if not isinstance(event, Deliver) or event.envelope.sender == event.node:
            return None
        reaction = self.run.reaction(step)
        for to, reply in reaction.sent:
            denied = (name for name in reply._fields if getattr(reply, name) is False)
            if to == event.envelope.sender and (
                REFUSAL.search(type(reply).__name__) or any(map(CONSENT.search, denied))
            ):
                return "rejected"
        before, after = (c.local_states[event.node] for c in self.run.configurations[step - 1 : step + 1])
        return "ignored" if before == after and not reaction.sent and not reaction.timer_updates else None

    def get_tally(self, step: int, node: int) -> list[str | None] | None:
        """Return the vote that `node` has received from each node, or None if it keeps no tally."""
        return self.get_appearance(step, node).tally

    def format_message(self, message: Message) -> str:
        """Format a message for the event list."""
        return self._memoize(str, message, self.printer.format_message)

    def quote_message(self, message: Message) -> str:
        """Return the message's ``caption`` in quotation marks, or "" if it has no valid one."""
        fields = {name: to_text(self.print_field(name, getattr(message, name))) for name in message._fields}
        try:
            text = "" if "caption" in fields else getattr(message, "caption", "").format_map(fields)
        except (LookupError, AttributeError, ValueError):
            return ""
        return text and f"“{text}”"

    def describe_event(self, event: Event) -> str:
        """Format an event for the event list, e.g. ``A → B Voted red``."""
        if isinstance(event, Deliver) and event.envelope.sender != event.node:
            sender, receiver = self.names[event.envelope.sender], self.names[event.envelope.receiver]
            return f"{sender} → {receiver} {self.format_message(event.envelope.message)}"
        if isinstance(event, Propose) and isinstance(event.value, Message) and self.quote_message(event.value):
            return f"{self.names[event.node]} is told to {self.quote_message(event.value).strip('“”')}"
        return describe(event, self.names)

    def format_proposal(self, value: Value) -> str:
        """Format a proposed value as it is printed on cards."""
        return to_text(self.printer.to_chips(value))

    def find_message_value(self, message: Message) -> str | None:
        """Return the label of the value that a message carries, preferring its ``value`` field."""
        return self._memoize(int, message, self._find_message_value)

    def _find_message_value(self, message: Message) -> str | None:
        for name in sorted(message._fields, key=lambda name: name != "value"):
            if (text := self.label_value(getattr(message, name))) is not None:
                return text
        return next((part for part in list_parts(self.print_content(message)) if self._is_value(part)), None)

    def _is_value(self, text: str) -> bool:
        return text in self.slots and not text.isdigit()  # a number inside a field is more likely a round or an index

    def _memoize(self, purpose: Hashable, value: Value, compute: Callable[[Value], T]) -> T:
        """Memoize ``compute(value)`` by identity, retaining `value` so that its ID is not reused."""
        key = purpose, id(value)
        if key not in self._cache:
            self._cache[key] = compute(value), value
        return self._cache[key][0]

    def _build_tally(self, pairs: Collection[tuple[int, Value]]) -> list[str | None]:
        votes = dict(_sort_pairs(as_pairs(pairs))[::-1])
        return [self.label_value(votes[node]) if node in votes else None for node in self.system.nodes]

    def _is_node(self, value: Value) -> bool:
        return type(value) is int and value in self.system.nodes

    def _is_pair(self, pair: Value) -> bool:
        return isinstance(pair, tuple) and len(pair) == 2 and self._is_node(pair[0])

    def _track_live_states(self) -> list[tuple[LocalState, ...]]:
        """Return each node's most recent live state, for every step."""
        initial, *others = self.run.configurations
        rows = [initial.local_states]
        for event, configuration in zip(self.run.events, others):
            i, row = event.node, rows[-1]
            local = configuration.local_states[i]
            rows.append((*row[:i], local, *row[i + 1 :]) if local.up and local is not row[i] else row)
        return rows

    @cached_property
    def _appearances(self) -> list[list[Appearance]]:
        rows = [[self._build_appearance(i, local) for i, local in enumerate(self._live_states[0])]]
        for event, before, after in zip(self.run.events, self._live_states, self._live_states[1:]):
            i, row = event.node, rows[-1]
            rows.append(row if after is before else [*row[:i], self._build_appearance(i, after[i]), *row[i + 1 :]])
        return rows

    def _build_appearance(self, node: int, local: LocalState) -> Appearance:
        position = self._tally_fields[self.system.classes[node]]
        tally = None if position is None else self._memoize(list, local.fields[position], self._build_tally)
        return Appearance([show(value) for value in local.decisions], self.find_held_value(node, local), tally)

    def _find_value_fields(self, cls: type[Node]) -> list[tuple[int, str]]:
        """Return the position and name of each field that may hold a node's tentative value."""
        fields = [*enumerate(cls.state_defaults)]
        votes = [(position, name) for position, name in fields if name in VOTE_FIELDS]
        return [field for field in votes or fields if self.label_value(cls.state_defaults[field[1]]) is None]

    def _find_tally_field(self, cls: type[Node]) -> int | None:
        """Return the position of the field that tallies votes, if any."""
        initial, *others = self._live_states
        states = [local for local, node_class in zip(initial, self.system.classes) if node_class is cls]
        updates = [(event.node, row) for event, row in zip(self.run.events, others)]
        states += [row[i] for i, row in updates if self.system.classes[i] is cls]
        for position in range(len(cls.state_defaults)):
            seen = {local.fields[position] for local in states}
            if all(issubclass(type(value), (frozenset, dict)) for value in seen):
                pairs = frozenset().union(*map(as_pairs, seen))
                if pairs and all(self._is_pair(pair) and self.label_value(pair[1]) is not None for pair in pairs):
                    return position
        return None


def as_pairs(value: Value) -> Value:
    """Return the items of a dict as a set of pairs, and any other value unchanged."""
    return frozenset(value.items()) if isinstance(value, dict) else value


def _make_key(value: Value) -> tuple[bool, Value]:
    return isinstance(value, bool), value  # distinguish True from 1


def _sort_pairs(pairs: Collection[tuple[int, Value]]) -> list[tuple[int, Value]]:
    """Sort (node, value) pairs canonically, with a fast path for distinct nodes."""
    return sorted(pairs) if len(dict(pairs)) == len(pairs) else sorted(pairs, key=canonical_key)


def _iter_values(run: Run) -> Iterator[Value]:
    """Yield every planned, proposed and decided value of a run."""
    yield from run.system.proposals.values()
    for event in run.events:
        if isinstance(event, Propose):
            yield event.value
    for local in run.last.local_states:
        yield from local.decisions


def _is_command(value: Value) -> bool:
    """Return whether a proposed value is a state machine's command, or a client's sequence of them."""
    return isinstance(value[0] if isinstance(value, tuple) and value else value, Message)


def assign_color_slots(texts: Sequence[str], commands: Collection[str] = ()) -> dict[str, int]:
    """Map value labels to palette slots: color names get the matching slot, and other labels the next free one.

    `commands` are neutral unless they name one color. The colors that they name become values too.

    >>> assign_color_slots(["Ada", "Write red", "Read"], commands=["Write red", "Read"])
    {'Ada': 1, 'Write red': 0, 'Read': 4, 'red': 0}
    """
    colors = {text: [word for word in re.findall(r"\w+", text) if word in COLOR_SLOTS] for text in commands}
    slots = {text: COLOR_SLOTS[words[0]] if len(words) == 1 else FALLBACK_SLOT for text, words in colors.items()}
    slots |= COLOR_SLOTS
    unique = dict.fromkeys([*texts, *(word for words in colors.values() for word in words)])
    free = [slot for slot in range(FALLBACK_SLOT) if slot not in map(slots.get, unique)]
    return {text: slots[text] if text in slots else free.pop(0) if free else FALLBACK_SLOT for text in unique}
