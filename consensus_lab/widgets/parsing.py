"""Parse and validate the fields that several kinds of request share."""

from typing import Any

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.events import Crash, Deliver, Drop, Duplicate, Event, Propose, Restart, Timeout
from consensus_lab.model.run import Run
from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.scene.enabled_events import find_by_label
from consensus_lab.widgets.dispatch import Context

MAX_EVENTS = 2_000
MAX_SCENE_SIZE = 5_000_000  # characters of JSON; Raft takes about 2 million for MAX_EVENTS


def read_manual_steps(request: JsonObject, last_step: int) -> set[int]:
    """Return the steps up to `last_step` that the user chose."""
    steps = request["run"].get("manual_steps")
    return {k for k in steps if type(k) is int and 0 < k <= last_step} if isinstance(steps, list) else set()


def read_run(request: JsonObject, context: Context, length: int | None = None) -> Run:
    """Replay the request's run, or only its first `length` events."""
    data = request.get("run")
    if length is not None and isinstance(data, dict) and isinstance(data.get("events"), list) and length >= 0:
        data = {**data, "events": data["events"][:length]}
    run = Run.from_object(data, context.protocols)
    if len(run) > MAX_EVENTS:
        raise ProtocolError(f"this run has {len(run):,} events; the limit here is {MAX_EVENTS:,}")
    return run


def read_prefix(request: JsonObject, context: Context) -> Run:
    """Replay the request's run up to the step in its "at" field."""
    step = read_int(request, "at")
    return read_run(request, context, step).rewind(step)


def read_event(data: Any, run: Run) -> Event:
    """Decode an event that is to be applied at the end of `run`."""
    kind = data.get("kind") if isinstance(data, dict) else None
    if kind in ("deliver", "drop", "duplicate"):
        index = read_int(data, "msg")
        if not 0 <= index < len(run.message_records):
            raise ProtocolError(f"there is no message {index} at step {len(run)}")
        return {"deliver": Deliver, "drop": Drop, "duplicate": Duplicate}[kind](run.message_records[index].envelope)
    if kind in ("crash", "restart"):
        return (Crash if kind == "crash" else Restart)(read_int(data, "node"))
    if kind == "timeout":
        node = read_int(data, "node")
        return Timeout(node, find_by_label(data.get("name"), run.last.timers(run.system.validate_node_id(node))))
    if kind == "propose":
        return Propose(read_int(data, "node"), find_by_label(data.get("value"), run.system.proposals.values()))
    raise ProtocolError(f"no such event: {kind!r}; use deliver, drop, duplicate, crash, restart, timeout or propose")


def read_int(data: JsonObject, name: str) -> int:
    """Return an integer field, raising `ProtocolError` if it is missing or has another type."""
    value = data.get(name)
    if type(value) is not int:
        raise ProtocolError(f"{name} must be an integer, got {value!r}")
    return value
