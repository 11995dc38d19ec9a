"""Read and validate the fields that several kinds of request share. Each function raises `ProtocolError` on bad input.

The browser keeps the state, so a request carries its whole run as JSON, which is replayed here. A run from a link may
have been written by anyone, and `read_untrusted_run` limits its size.
"""

from collections.abc import Sequence
from itertools import accumulate
from math import inf
from typing import Any

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.events import Crash, Deliver, Drop, Duplicate, Event, Propose, Restart, Timeout
from consensus_lab.model.formats.class_lookup import ClassResolver
from consensus_lab.model.formats.json_values import MAX_SAFE_INT, decode_value
from consensus_lab.model.messages import Envelope
from consensus_lab.model.run import Run
from consensus_lab.model.values import Value
from consensus_lab.model.values.snapshots import freeze
from consensus_lab.protocols.replication.clients import Client
from consensus_lab.viz.scene.commands import split_proposal
from consensus_lab.viz.scene.enabled_events import MAX_TOTAL_IN_FLIGHT, find_by_label
from consensus_lab.widgets.requests.dispatch import Context, Request

MAX_EVENTS = 2_000

# Further limits on an untrusted run.
MAX_NODES = 30
MAX_NODE_EVENTS = 20_000  # nodes times events
MAX_JSON_VALUES = 100_000
MAX_JSON_DEPTH = 40
MAX_STRING_LENGTH = 200


def read_manual_steps(request: Request, last_step: int) -> set[int]:
    """Return the steps up to `last_step` whose events the user chose by hand. The run's JSON carries them along."""
    steps = request["run"].get("manual_steps")
    if not isinstance(steps, list):
        return set()
    return {step for step in steps if type(step) is int and 0 < step <= last_step}


def read_commands(request: Request, run: Run) -> list[Value]:
    """Return the commands that the user can propose in `run`. The run's JSON carries them along."""
    return _decode_values(request["run"].get("commands"), run)


def read_unsent(request: Request, run: Run, fork: int) -> list[Value]:
    """Return the values that the request's run proposes after step `fork` or leaves unsent, and `run` doesn't propose.

    The reader's own proposals don't count as the request's. The run's JSON carries the result along.
    """
    rows = request["run"]["events"][:MAX_EVENTS]
    manual_steps = read_manual_steps(request, len(rows))
    later = []
    for step, row in enumerate(rows[fork:], fork + 1):
        match row:
            case ["propose", _time, int(node), data, *_] if step not in manual_steps and node in run.system.nodes:
                later += split_proposal(run, node, *_decode_values([data], run))
    events = [event for event in (*run.events[fork:], *run.last.list_events()) if isinstance(event, Propose)]
    made = {freeze(value) for event in events for value in split_proposal(run, event.node, event.value)}
    return [value for value in later + _decode_values(request["run"].get("unsent"), run) if freeze(value) not in made]


def _decode_values(values: object, run: Run) -> list[Value]:
    if not isinstance(values, list):
        return []
    classes = ClassResolver(run.system.classes)
    for cls in run.system.classes:
        classes.find_protocol(cls.__name__)  # This allows the classes of its values.
    return [decode_value(value, classes) for value in values]


def read_fields(request: Request) -> list[list[str] | None]:
    """Return the fields that the author has chosen for each node. The run's JSON carries them along."""
    fields = request["run"].get("fields")
    if not isinstance(fields, list):
        return []
    return [names if isinstance(names, list) else None for names in fields]


def _read_run(request: Request, context: Context, length: int) -> Run:
    """Replay the first `length` events of the request's run."""
    data = request.get("run")
    if isinstance(data, dict) and isinstance(data.get("events"), list) and length >= 0:
        data = {**data, "events": data["events"][:length]}
        data.pop("decisions", None)  # They are those of the whole run.
    run = Run.from_object(data, context.protocols)
    if len(run) > MAX_EVENTS:
        raise ProtocolError(f"this run has {len(run):,} events; the limit here is {MAX_EVENTS:,}")
    return run


def read_prefix(request: Request, context: Context) -> Run:
    """Replay the request's run up to the step in its "at" field.

    A fork inherits none of the run's later faults, so the network stays as it is at that step. Otherwise a partition
    would begin or end in the middle of the fork, with no event to explain it.
    """
    step = read_int(request, "at")
    run = _read_run(request, context, step).rewind(step)
    now = max(run.times, default=0)
    begun = [outage for outage in run.outages if outage.start <= now]
    run.outages = tuple(outage if outage.end <= now else outage._replace(end=inf) for outage in begun)
    return run


def read_untrusted_run(request: Request, context: Context) -> Run:
    """Replay a run from a link or a file.

    Such a run contains no code: it refers to existing classes by name, and every event is validated by replaying it.
    Size limits prevent a malicious run from exhausting the page's time or memory.
    """
    data = request.get("run")
    _check_json_size(data)
    if isinstance(data, dict):
        _check_run_size(data)
    run = Run.from_object(data, context.protocols)
    if sum(configuration.in_flight_count for configuration in run.configurations) > MAX_TOTAL_IN_FLIGHT:
        raise ProtocolError("this run has too many messages in flight to replay here; open it in a notebook")
    return run


def count_linkable_steps(run: Run) -> int:
    """Return how many of a run's first steps a link can hold, or -1 if not even its start fits.

    The limits are those that `read_untrusted_run` sets on nodes, events and messages in flight.
    """
    if run.system.n > MAX_NODES:
        return -1
    totals = accumulate(configuration.in_flight_count for configuration in run.configurations)
    drawable = sum(total <= MAX_TOTAL_IN_FLIGHT for total in totals)  # This counts step 0 too.
    return min(drawable - 1, MAX_NODE_EVENTS // run.system.n)


def _check_json_size(data: object) -> None:
    value_count = 0
    stack = [(data, 0)]
    while stack:
        value, depth = stack.pop()
        value_count += 1
        if value_count > MAX_JSON_VALUES or depth > MAX_JSON_DEPTH:
            raise ProtocolError(f"this run has over {MAX_JSON_VALUES:,} values or {MAX_JSON_DEPTH} levels of nesting")
        if isinstance(value, str) and len(value) > MAX_STRING_LENGTH:
            raise ProtocolError(f"this run has a string of {len(value):,} characters; the limit is {MAX_STRING_LENGTH}")
        if isinstance(value, int) and abs(value) > MAX_SAFE_INT:
            raise ProtocolError("this run has a number whose magnitude exceeds 2**53")
        if isinstance(value, dict):
            for key, item in value.items():
                stack += [(key, depth + 1), (item, depth + 1)]
        elif isinstance(value, list):
            stack += [(item, depth + 1) for item in value]


def _check_run_size(data: dict[str, Any]) -> None:
    """Limit the nodes and events. A malformed field counts as empty, since `Run.from_object` will report it."""
    system = data.get("system")
    events = data.get("events")
    node_count = system["n"] if isinstance(system, dict) and type(system.get("n")) is int else 0
    event_count = len(events) if isinstance(events, list) else 0
    if node_count > MAX_NODES:
        raise ProtocolError(f"this run has {node_count:,} nodes; the limit on a page is {MAX_NODES:,}")
    if event_count > MAX_EVENTS:
        raise ProtocolError(f"this run has {event_count:,} events; the limit on a page is {MAX_EVENTS:,}")
    if node_count * event_count > MAX_NODE_EVENTS:
        raise ProtocolError(
            f"{event_count:,} events on {node_count} nodes are too many for a page; play the run in a notebook"
        )


def read_event(data: Any, run: Run, commands: Sequence[Value] = ()) -> Event:
    """Decode an `EventRequest`, which is an event to apply at the end of `run`. It may propose one of `commands`."""
    kind = data.get("kind") if isinstance(data, dict) else None
    match kind:
        case "deliver":
            return Deliver(_read_envelope(data, run))
        case "drop":
            return Drop(_read_envelope(data, run))
        case "duplicate":
            return Duplicate(_read_envelope(data, run))
        case "crash":
            return Crash(read_int(data, "node"))
        case "restart":
            return Restart(read_int(data, "node"))
        case "timeout":
            node = read_int(data, "node")
            timers = run.last.timers(run.system.validate_node_id(node))
            return Timeout(node, find_by_label(data.get("name"), timers))
        case "propose":
            node = run.system.validate_node_id(read_int(data, "node"))
            value = find_by_label(data.get("value"), [*run.system.proposals.values(), *commands])
            is_unplanned = value != run.system.proposals.get(node)
            if is_unplanned and type(value) in (tuple, list) and issubclass(run.system.classes[node], Client):
                value = (value,)  # Otherwise the client would take it for several commands.
            return Propose(node, value)
    raise ProtocolError(f"no such event: {kind!r}; use deliver, drop, duplicate, crash, restart, timeout or propose")


def _read_envelope(data: Request, run: Run) -> Envelope:
    index = read_int(data, "msg")
    if not 0 <= index < len(run.message_records):
        raise ProtocolError(f"there is no message {index} at step {len(run)}")
    return run.message_records[index].envelope


def read_int(data: Request, name: str) -> int:
    """Return an integer field, raising `ProtocolError` if it is missing or has another type."""
    value = data.get(name)
    if type(value) is not int:
        raise ProtocolError(f"{name} must be an integer, got {value!r}")
    return value
