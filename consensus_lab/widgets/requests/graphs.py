"""Replay the path to a configuration selected in the state graph widget."""

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.run import DEFAULT_TIME_STEP
from consensus_lab.widgets.requests.dispatch import Context, Request, handler
from consensus_lab.widgets.requests.runs import SceneReply, handle_open


@handler("state")
def handle_state(request: Request, context: Context) -> SceneReply:
    """Apply the request's "events" (serialized without times) to its empty "run", and return the scene."""
    run = request.get("run")
    rows = request.get("events")
    if not isinstance(run, dict):
        raise ProtocolError(f"run must be a serialized run with no events, got {run!r:.80}")
    if not isinstance(rows, list) or not all(isinstance(row, list) and row for row in rows):
        raise ProtocolError(f"events must be a list of events without their times, got {rows!r:.80}")
    events = [[kind, DEFAULT_TIME_STEP * step, *details] for step, (kind, *details) in enumerate(rows, 1)]
    return handle_open({"run": run | {"events": events}}, context)
