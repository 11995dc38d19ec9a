"""Handle the stage's requests to open, extend, continue and reseed a run."""

import random
from collections.abc import Collection
from typing import Any

from consensus_lab.checker import Linearizable
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.events import Event, without_choices
from consensus_lab.model.json_values import MAX_SAFE_INT
from consensus_lab.model.properties import CONSENSUS, Property
from consensus_lab.model.run import Run
from consensus_lab.model.system import System
from consensus_lab.protocols.raft.history import has_raft_fields
from consensus_lab.protocols.replication.properties import SameStates
from consensus_lab.simulation import Cut, simulate
from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.scene.enabled_events import MAX_TOTAL_IN_FLIGHT, tabulate_enabled_events
from consensus_lab.viz.scene.scene import build_scene, default_properties
from consensus_lab.widgets.dispatch import Context, handler
from consensus_lab.widgets.parsing import (
    MAX_EVENTS,
    MAX_SCENE_SIZE,
    read_event,
    read_int,
    read_manual_steps,
    read_prefix,
    read_run,
)

MAX_NODES = 30
MAX_NODE_EVENTS = 20_000  # nodes times events
MAX_JSON_VALUES, MAX_JSON_DEPTH, MAX_STRING_LENGTH = 100_000, 40, 200
RAFT_DURATION = 40.0  # virtual time to simulate, since Raft never becomes quiescent


@handler("extend")
def handle_extend(request: JsonObject, context: Context) -> JsonObject:
    """Apply one event chosen by the user."""
    prefix = read_prefix(request, context)
    run = apply_with_random_choices(prefix, read_event(request.get("event"), prefix))
    return build_scene_reply(request, context, run, {*read_manual_steps(request, len(prefix)), len(run)})


@handler("continue")
def handle_continue(request: JsonObject, context: Context) -> JsonObject:
    """Simulate the rest of a run from the requested step, adding at most "limit" events."""
    prefix, seed = read_prefix(request, context), read_int(request, "seed")
    until = compute_end_time(prefix.system, prefix.times[-1] if prefix.times else 0.0)
    limit = read_int(request, "limit") if "limit" in request else MAX_EVENTS
    run = simulate(prefix.system, seed, after=prefix, until=until, max_events=min(limit, MAX_EVENTS - len(prefix)))
    return build_scene_reply(request, context, run, read_manual_steps(request, len(prefix)))


@handler("seed")
def handle_seed(request: JsonObject, context: Context) -> JsonObject:
    """Simulate the run's system from the start with a new seed and the same partitions."""
    start, seed = read_run(request, context, 0), read_int(request, "seed")
    cuts = [Cut(*outage) for outage in start.outages]
    run = simulate(start.system, seed, faults=cuts, until=compute_end_time(start.system), max_events=MAX_EVENTS)
    return build_scene_reply(request, context, run)


@handler("moves")
def handle_moves(request: JsonObject, context: Context) -> JsonObject:
    """List the events enabled at the requested step."""
    prefix = read_prefix(request, context)
    return {"next": tabulate_enabled_events(prefix, len(prefix))}


@handler("open")
def handle_open(request: JsonObject, context: Context) -> JsonObject:
    """Validate and replay an untrusted run from a link or a file, and return its scene.

    Such a run contains no code: it refers to existing classes by name, and every event is validated by replaying it.
    Size limits prevent a malicious run from exhausting the page's time or memory.
    """
    data = request.get("run")
    _check_size(data)
    run = Run.from_object(data, context.protocols)
    if sum(configuration.in_flight_count for configuration in run.configurations) > MAX_TOTAL_IN_FLIGHT:
        raise ProtocolError("this run has too many messages in flight to replay here; open it in a notebook")
    return build_scene_reply(request, context, run, read_manual_steps(request, len(run)))


def _check_size(data: Any) -> None:
    """Reject oversized input before deserializing it."""
    value_count, stack = 0, [(data, 0)]
    while stack:
        item, depth = stack.pop()
        value_count += 1
        if value_count > MAX_JSON_VALUES or depth > MAX_JSON_DEPTH:
            raise ProtocolError(f"this run has over {MAX_JSON_VALUES:,} values or {MAX_JSON_DEPTH} levels of nesting")
        if isinstance(item, str) and len(item) > MAX_STRING_LENGTH:
            raise ProtocolError(f"this run has a string of {len(item):,} characters; the limit is {MAX_STRING_LENGTH}")
        if isinstance(item, int) and abs(item) > MAX_SAFE_INT:
            raise ProtocolError("this run has a number whose magnitude exceeds 2**53")
        if isinstance(item, dict):
            stack += [(part, depth + 1) for pair in item.items() for part in pair]
        elif isinstance(item, list):
            stack += [(part, depth + 1) for part in item]
    system, events = (data.get(name) if isinstance(data, dict) else None for name in ("system", "events"))
    nodes = system.get("n") if isinstance(system, dict) else None
    nodes, events = nodes if type(nodes) is int else 0, len(events) if isinstance(events, list) else 0
    for noun, count, limit in (("nodes", nodes, MAX_NODES), ("events", events, MAX_EVENTS)):
        if count > limit:
            raise ProtocolError(f"this run has {count:,} {noun}; the limit on a page is {limit:,}")
    if nodes * events > MAX_NODE_EVENTS:
        raise ProtocolError(f"{events:,} events on {nodes} nodes are too many for a page; play the run in a notebook")


def build_scene_reply(
    request: JsonObject, context: Context, run: Run, manual_steps: Collection[int] = ()
) -> JsonObject:
    """Return a reply with the run's scene. Unknown names in the request's "properties" are left unchecked."""
    properties = {prop.name: prop for prop in default_properties(run)}
    if isinstance(names := request.get("properties"), list):
        properties |= {prop.name: prop for prop in _list_built_in_properties(run.system) if prop.name in names}
    properties |= {prop.name: prop for prop in context.properties}
    scene = build_scene(
        run,
        properties=properties.values(),
        manual_steps=manual_steps,
        valencies=request.get("valencies") is True,
        max_size=MAX_SCENE_SIZE,
    )
    return {"scene": scene}


def _list_built_in_properties(system: System) -> list[Property]:
    candidates: list[Any] = [getattr(cls, "machine", None) for cls in system.classes]
    machines = [machine for machine in candidates if hasattr(machine, "apply")]
    return [*CONSENSUS, SameStates(), *map(Linearizable, machines[:1])]


def apply_with_random_choices(run: Run, event: Event) -> Run:
    """Append `event` to a run, drawing its handler's choices at random.

    The generator is seeded with the run's length, so equal requests get equal replies. Raises `ProtocolError` if the
    event is not enabled.
    """
    try:
        return run.then(event)
    except ProtocolError:
        candidates = [
            candidate
            for candidate in run.system.enabled_events(run.last)
            if without_choices(candidate) == event and candidate != event
        ]
        if not candidates:
            raise
        return run.then(random.Random(len(run)).choice(candidates))


def compute_end_time(system: System, now: float = 0.0) -> float | None:
    """Return when to stop a simulation that starts at `now`; only Raft needs a limit."""
    return now + RAFT_DURATION if any(has_raft_fields(system, node) for node in system.nodes) else None
