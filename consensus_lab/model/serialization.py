"""The JSON format of runs, version 1.

::

    {"format": "consensus-lab run", "version": 1,
     "system": {"protocol": "MajorityVote",           # or a list with the name of every node's class
                "n": 3, "proposals": [[0, "red"], [1, "blue"]], "network": "reliable",
                "crashes": 0, "restarts": 0, "timeouts": 0,    # null is no limit
                "names": ["A", "B", "C"],
                "losses": 2,                            # omitted if 0
                "links": [[0, 1], [1, 0]],              # [sender, receiver]; omitted for a full mesh
                "atomic_broadcast": false,              # omitted if true
                "arguments": [null, {"tuple": [...]}],  # each node's (args, kwargs); omitted if none has any
                "halt_on_error": true},                 # omitted if false
     "seed": 7,                                       # or null
     "outages": [[3.0, null, [[0, 1]]]],              # start, end (null is never), links; omitted if empty
     "events": [["propose", 0.0, 0, "red"],           # kind, virtual time, node, value
                ["deliver", 0.8, 0, 2, ["VoteFor", "red"]],    # from, to, message; also "drop" and "duplicate"
                ["timeout", 2.0, 1, "tie"], ["crash", 2.5, 2], ["restart", 3.0, 2]]}

If a handler made choices, its event ends with a list of them. Numbers, strings, booleans and null are encoded directly,
except where JavaScript would lose information: an integral float is ``{"float": "10.0"}``, and an integer beyond 2**53
is ``{"int": "..."}``. A tuple is ``{"tuple": [...]}``, a frozenset is ``{"set": [...]}`` in canonical order, and a
nested message is ``{"message": ["Voted", "red"]}``. The tags ``list``, ``mutable_set``, ``deque`` and ``bytes``
hold items; ``dict``, ``counter``, ``defaultdict`` and ``ordered_dict`` hold (key, value) tuples. A deque
starts with its maximum length, and a defaultdict with its default. The tags ``class``, ``enum``, ``named_tuple`` and
``object`` start with a class name, followed by the value, the items or (attribute, value) tuples. Unknown keys are
ignored.

Input is untrusted. Names resolve only to existing classes, and nothing in the input is imported or executed. Every
event is replayed, so a loaded run is always valid in the model. A run is refused if replaying it would cost far more
than its size suggests.
"""

from __future__ import annotations

import json
from collections.abc import Hashable, Iterable
from math import inf, isfinite
from typing import Any, NamedTuple, Protocol

from consensus_lab.model.class_lookup import ClassResolver, Protocols
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import REPLAY_HINT, DisabledEventError, ProtocolError
from consensus_lab.model.events import Crash, Deliver, Drop, Duplicate, Event, Propose, Restart, Timeout, get_choices
from consensus_lab.model.json_values import (
    Json,
    bind_arguments,
    decode_value,
    encode_arguments,
    encode_message,
    encode_value,
    make_error,
    parse_json,
    require,
)
from consensus_lab.model.messages import Envelope
from consensus_lab.model.network import Outage, parse_links
from consensus_lab.model.ordering import Value
from consensus_lab.model.parameters import Budgets
from consensus_lab.model.runner import Runner
from consensus_lab.model.states import Reaction
from consensus_lab.model.system import System
from consensus_lab.model.text import short_repr

FORMAT, VERSION = "consensus-lab run", 1
MAX_TEXT_LENGTH, MAX_EVENTS, MAX_NODES, MAX_NAME_LENGTH = 100_000_000, 1_000_000, 1_000, 200
FREE_EVENTS = 1_000  # added to the length of every run in the next three limits
MAX_SENT_PER_EVENT = 40  # messages
MAX_COPIED_PER_EVENT = 5_000  # references to nodes, messages and proposals, which each step copies
MAX_KEPT_PER_EVENT = 200  # above this, the configurations are not kept, and are computed again on first use


class RunData(Protocol):
    """The attributes of a `Run` that are saved."""

    system: System
    events: tuple[Event, ...]
    times: tuple[float, ...]
    seed: int | str | None
    outages: tuple[Outage, ...]


class DecodedRun(NamedTuple):
    """The components of a run loaded from JSON."""

    system: System
    events: list[Event]
    times: list[float]
    seed: int | str | None
    trace: list[tuple[Reaction | None, Configuration]] | None
    outages: tuple[Outage, ...]


def dump_run(run: RunData) -> str:
    """Serialize a run to JSON text."""
    return json.dumps(encode_run(run), ensure_ascii=False, separators=(",", ":"))


def load_run(text: object, protocol: Protocols | None = None) -> DecodedRun:
    """Parse and replay a serialized run; see `Run.from_json`."""
    if not isinstance(text, str):
        raise make_error(f"expected a string, got {type(text).__name__}", "pass the result of run.to_json()")
    if len(text) > MAX_TEXT_LENGTH:
        raise make_error(f"the text is {len(text):,} characters long", f"the limit is {MAX_TEXT_LENGTH:,}")
    try:
        data = parse_json(text)
    except ProtocolError as error:
        raise make_error(str(error), "pass the result of run.to_json()") from None
    return decode_run(data, protocol)


def encode_run(run: RunData) -> dict[str, Any]:
    """Convert a run to JSON data."""
    system = run.system
    names = [cls.__name__ for cls in system.classes]
    arguments = [encode_arguments(cls) for cls in system.classes]
    return {
        "format": FORMAT,
        "version": VERSION,
        "system": {
            "protocol": names[0] if len(set(system.classes)) == 1 else names,
            "n": len(names),
            **({"arguments": arguments} if any(arguments) else {}),
            "proposals": [[node, encode_value(value)] for node, value in system.proposals.items()],
            "network": system.network.name,
            **{name: count for name, count in system.budgets._asdict().items() if count or name != "losses"},
            "names": list(system.names),
            **({} if system.links.pairs is None else {"links": sorted(map(list, system.links.pairs))}),
            **({} if system.atomic_broadcast else {"atomic_broadcast": False}),
            **({"halt_on_error": True} if system.halt_on_error else {}),
        },
        "seed": encode_value(run.seed),
        **({"outages": [_encode_outage(outage) for outage in run.outages]} if run.outages else {}),
        "events": [_encode_event(event, time) for event, time in zip(run.events, run.times)],
    }


def decode_run(data: Json, protocol: Protocols | None = None) -> DecodedRun:
    """Validate and replay a run given as JSON data; see `Run.from_object`."""
    if not isinstance(data, dict):
        raise make_error("the top-level value is not an object", 'expected {"format": "consensus-lab run", ...}')
    require(data.get("format") == FORMAT, f"format is {short_repr(data.get('format'))}", f'expected "{FORMAT}"')
    version = data.get("version")
    require(
        version == VERSION,
        f"version is {short_repr(version)}",
        f"this package reads version {VERSION}, so you may need to upgrade it",
    )
    classes = ClassResolver(protocol)
    system_data: dict[str, Json] = _get_field(data, "system", dict)
    system = _decode_system(system_data, classes)
    rows: list[Json] = _get_field(data, "events", list)
    seed_data = data.get("seed")
    seed: Value = (
        decode_value(seed_data, classes) if isinstance(seed_data, dict) else seed_data
    )  # large seeds are tagged
    require(
        seed is None or isinstance(seed, (int, str)),
        f"the seed is {short_repr(seed)}",
        "use an integer, a string or null",
    )
    require(len(rows) <= MAX_EVENTS, f"got {len(rows):,} events", f"the limit is {MAX_EVENTS:,}")
    cost, in_flight = _ReplayCost(system, len(rows)), 0
    for reaction in map(Runner(system).start, system.nodes):  # one at a time, so that too much is noticed early
        cost.add(len(reaction.envelopes), in_flight := in_flight + len(reaction.envelopes))
    configuration = system.initial()
    trace: list[tuple[Reaction | None, Configuration]] = [(None, configuration)]
    sent_messages, events, times = _SentMessages(configuration.in_flight), list[Event](), list[float]()
    for number, item in enumerate(rows, 1):
        try:
            event, time = _decode_event(item, sent_messages, classes)
            if times and time < times[-1]:
                raise make_error(f"time {time} is earlier than the previous event", "sort the events by time")
            event = _restore_choice_types(system, configuration, event)
            reaction, configuration = system.react(configuration, event, within_budget=False)
        except ProtocolError as error:
            hint = f". {REPLAY_HINT}" if isinstance(error, DisabledEventError) else ""
            raise ProtocolError(f"event {number} of the run: {error}{hint}") from None
        cost.add(len(reaction.envelopes), configuration.in_flight_count + len(configuration.environment.proposals))
        if cost.is_small:
            trace.append((reaction, configuration))
        sent_messages.record(reaction.envelopes)
        events.append(event)
        times.append(time)
    outages: list[Json] = _get_field(data, "outages", list) if "outages" in data else []
    kept = trace if cost.is_small else None
    return DecodedRun(system, events, times, seed, kept, tuple(_decode_outage(row, system) for row in outages))


class _ReplayCost:
    """The work of replaying a run. It needs a limit because one short event can send a message to every node."""

    def __init__(self, system: System, events: int) -> None:
        self._system, self._events, self._sent, self._copied = system, events + FREE_EVENTS, 0, 0

    @property
    def is_small(self) -> bool:
        """Whether all configurations so far fit in memory proportional to the length of the run."""
        return self._copied <= MAX_KEPT_PER_EVENT * self._events

    def add(self, sent: int, held: int) -> None:
        """Count a step that sends `sent` messages and leaves `held` messages and proposals, or raise ProtocolError."""
        self._sent += sent
        self._copied += self._system.n + held
        if self._sent > MAX_SENT_PER_EVENT * self._events or self._copied > MAX_COPIED_PER_EVENT * self._events:
            problem = f"it has too many messages or proposals for its length ({held:,} at once, {self._sent:,} sent)"
            raise make_error(problem, "save a run with fewer nodes, or simulate it again from its seed")


def _encode_outage(outage: Outage) -> list[Any]:
    return [outage.start, None if outage.end > MAX_TIME else outage.end, sorted(map(list, outage.pairs))]


def _decode_outage(row: Json, system: System) -> Outage:
    match row:
        case [int() | float() as start, int() | float() | None as end, list(links)] if (
            0 <= start <= (MAX_TIME if end is None else end) <= MAX_TIME
        ):
            return Outage(start, inf if end is None else end, parse_links(system.n, _decode_links(links)))
        case _:
            raise make_error(f"{short_repr(row)} is not an outage", "expected start, end and links: [3, 9, [[0, 1]]]")


# -- Systems --


def _decode_system(data: dict[str, Json], classes: ClassResolver) -> System:
    n, protocol_data = _get_field(data, "n", int), data.get("protocol")
    name_data: list[Json] = _get_field(data, "names", list)
    proposal_data: list[Json] = _get_field(data, "proposals", list)
    require(0 < n <= MAX_NODES, f"got {short_repr(n)} nodes", f"use 1 to {MAX_NODES:,}")
    class_names = protocol_data if isinstance(protocol_data, list) else [protocol_data] * n
    require(len(class_names) == n, f"got {len(class_names)} classes for {n} nodes", "name one class, or one per node")
    names = [name for name in name_data if isinstance(name, str) and len(name) <= MAX_NAME_LENGTH]
    require(names == name_data, "a node name is too long or not a string", f"use up to {MAX_NAME_LENGTH} characters")
    protocol = [classes.find_protocol(name) for name in class_names]  # first: message lookup depends on it
    if "arguments" in data:
        arguments: list[Json] = _get_field(data, "arguments", list)
        require(len(arguments) == n, f"got arguments for {len(arguments)} of {n} nodes", "use null for no arguments")
        protocol = [bind_arguments(cls, item, classes) for cls, item in zip(protocol, arguments)]
    proposals: dict[int, Value] = {}
    for pair in proposal_data:
        match pair:
            case [int(node), value] if type(node) is int:
                proposals[node] = decode_value(value, classes)
            case _:
                raise make_error(f"{short_repr(pair)} is not a proposal", 'expected a pair such as [0, "red"]')
    options: dict[str, Any] = {name: data.get(name, 0) for name in Budgets._fields}
    network, links = _get_field(data, "network", str), _decode_links(data.get("links"))
    options["halt_on_error"] = data.get("halt_on_error", False)
    options["atomic_broadcast"] = data.get("atomic_broadcast", True)
    return System(protocol, proposals=proposals, network=network, links=links, names=names, **options)


def _decode_links(pairs: Json) -> list[tuple[Any, ...]] | None:
    """Decode the (sender, receiver) pairs; None means a full mesh."""
    if pairs is None:
        return None
    links = [tuple(pair) for pair in pairs if isinstance(pair, list)] if isinstance(pairs, list) else []
    if not isinstance(pairs, list) or [len(link) for link in links] != [2] * len(pairs):
        raise make_error(f"links are {short_repr(pairs)}", "write a list of pairs, [[0, 1], [1, 0]]")
    return links


def _get_field(data: dict[str, Json], name: str, expected_type: type) -> Any:
    """Return a required field, checking its type."""
    value = data.get(name)
    if type(value) is not expected_type:
        raise make_error(f"{name} is {short_repr(value)}", f"expected a JSON {_JSON_TYPE_NAMES[expected_type]}")
    return value


_JSON_TYPE_NAMES: dict[type, str] = {dict: "object", list: "array", int: "integer", str: "string"}


# -- Events --

MAX_TIME = 1e300
MESSAGE_EVENTS = {"deliver": Deliver, "drop": Drop, "duplicate": Duplicate}
ARGUMENT_COUNTS = {"deliver": 3, "drop": 3, "duplicate": 3, "propose": 2, "timeout": 2, "crash": 1, "restart": 1}


def _encode_event(event: Event, time: float) -> list[Json]:
    """Encode an event and its time as a list."""
    kind = type(event).__name__.lower()
    row: list[Json]
    match event:
        case Deliver(envelope) | Drop(envelope) | Duplicate(envelope):
            row = [kind, time, envelope.sender, envelope.receiver, encode_message(envelope.message)]
        case Propose(node, argument) | Timeout(node, argument):
            row = [kind, time, node, encode_value(argument)]
        case _:
            row = [kind, time, event.node]
    choices = get_choices(event)
    return [*row, [_encode_choice(choice) for choice in choices]] if choices else row


def _encode_choice(choice: Value) -> Json:
    """Encode a choice, leaving floats untagged because `_restore_choice_types` recovers their type."""
    return choice if isinstance(choice, float) and isfinite(choice) else encode_value(choice)


def _decode_event(row: Json, sent_messages: _SentMessages, classes: ClassResolver) -> tuple[Event, float]:
    """Decode an event and its time."""
    if not isinstance(row, list) or len(row) < 3:
        raise make_error(f"{short_repr(row)} is not an event", 'expected a list such as ["crash", 2.5, 0]')
    kind, time, *rest = row
    if not isinstance(time, (int, float)) or isinstance(time, bool) or not abs(time) <= MAX_TIME:
        raise make_error(f"time is {short_repr(time)}", f"use a number, up to {MAX_TIME:.0e}")
    size = ARGUMENT_COUNTS.get(kind) if isinstance(kind, str) else None
    if not size:
        raise make_error(f"kind is {short_repr(kind)}", f"use one of {', '.join(ARGUMENT_COUNTS)}")
    max_size = size + (kind in ("deliver", "propose", "timeout", "restart"))
    if not size <= len(rest) <= max_size:
        raise make_error(f"{short_repr(row)} has {len(row)} items", f"{kind} takes {size + 2}, not counting choices")
    rest, chosen = rest[:size], (rest[size:] or [[]])[0]
    if not isinstance(chosen, list):
        raise make_error(f"choices are {short_repr(chosen)}", "use a list")
    choices = (tuple([decode_value(choice, classes) for choice in chosen]),) if max_size > size else ()
    if kind in MESSAGE_EVENTS:
        return MESSAGE_EVENTS[kind](sent_messages.find(*rest), *choices), time
    node = rest[0]
    if type(node) is not int:
        raise make_error(f"node is {short_repr(node)}", "use an integer node ID")
    if kind == "crash":
        return Crash(node), time
    if kind == "restart":
        return Restart(node, *choices), time
    return (Propose if kind == "propose" else Timeout)(node, decode_value(rest[1], classes), *choices), time


class _SentMessages:
    """An index of the messages sent during replay, so that deliveries never build messages from untrusted data."""

    def __init__(self, envelopes: Iterable[Envelope]) -> None:
        self._sent: dict[tuple[int, str], dict[int, Envelope]] = {}  # by sender and JSON text, and then by receiver
        self._encoded: dict[Hashable, str] = {}  # by the snapshot of the message
        self.record(envelopes)

    def record(self, envelopes: Iterable[Envelope]) -> None:
        """Record messages that were sent."""
        for envelope in envelopes:
            sender, receiver, snapshot = envelope.frozen_parts
            if snapshot not in self._encoded:
                self._encoded[snapshot] = json.dumps(encode_message(envelope.message))
            self._sent.setdefault((sender, self._encoded[snapshot]), {})[receiver] = envelope

    def find(self, sender: Json, receiver: Json, message_data: Json) -> Envelope:
        """Return the envelope of the sent message that matches the JSON data."""
        if type(sender) is int and type(receiver) is int:
            if envelope := self._sent.get((sender, json.dumps(message_data)), {}).get(receiver):
                return envelope
        problem = (
            f"no message {short_repr(message_data)} from {short_repr(sender)} to {short_repr(receiver)} is in flight"
        )
        raise DisabledEventError(*make_error(problem, "a message must be sent first").args)


def _restore_choice_types(system: System, config: Configuration, event: Event) -> Event:
    """Replace an event's choices with the handler's equal options, since JavaScript turns 10.0 into 10."""
    choices = get_choices(event)
    if not any(type(choice) is int for choice in choices) or system.explain_disabled(config, event, False):
        return event
    variants = [variant for variant in system.expand_choices(config, event) if get_choices(variant) == choices]
    return variants[0] if len(variants) == 1 else event
