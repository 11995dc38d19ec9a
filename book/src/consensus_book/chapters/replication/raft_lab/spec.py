"""The *spec* of a playground run: its settings, its seed, and each action of the reader with its time.

A spec determines its run, so adding an action never changes the steps before it. ``web/book/raft_lab/types.ts``
declares the same types.
"""

from typing import Literal, NotRequired, TypedDict, get_args

from consensus_lab import ProtocolError
from consensus_lab.widgets.requests.dispatch import Request
from consensus_lab.widgets.requests.parsing import read_int

NodeActionKind = Literal["command", "crash", "restart", "timeout", "isolate", "reconnect"]
LinkActionKind = Literal["block", "unblock", "drop"]
NODE_ACTIONS = get_args(NodeActionKind)
LINK_ACTIONS = get_args(LinkActionKind)
CLUSTER_SIZES = (3, 5)
MAX_TIME = 1e9


class TimedAction(TypedDict):
    """Something that the reader did."""

    time: float
    kind: NodeActionKind | LinkActionKind
    node: NotRequired[int]  # a server, or the sender on a link; a command without one goes to the leader
    to: NotRequired[int]  # the receiver on a link


class Spec(TypedDict):
    """Everything that determines a run, apart from the code of a reader's own server."""

    rule: str | None  # the key in `VARIANTS` of the rule that is turned off; unused for a reader's server
    servers: int
    randomized: bool | None  # whether election timeouts are random; unused for a reader's server
    seed: int
    actions: list[TimedAction]  # in order of time


def read_spec(request: Request) -> Spec:
    """Return the spec in a request, or raise `ProtocolError`. Its rule and server IDs are checked when they're used."""
    servers = read_int(request, "servers")
    if servers not in CLUSTER_SIZES:
        raise ProtocolError(f"'servers' must be {' or '.join(map(str, CLUSTER_SIZES))}, got {servers!r}")
    actions = _read_actions(request)
    return {
        "rule": request.get("rule"),
        "servers": servers,
        "randomized": request.get("randomized"),
        "seed": read_int(request, "seed"),
        "actions": actions,
    }


def read_time(data: Request) -> float:
    """Return the "time" of a request or an action, or raise `ProtocolError`."""
    time = data.get("time")
    if not isinstance(time, (int, float)) or not 0 <= time < MAX_TIME:
        raise ProtocolError(f"time must be a non-negative number, got {time!r:.80}")
    return time


def _read_actions(request: Request) -> list[TimedAction]:
    actions = request.get("actions")
    if not isinstance(actions, list):
        raise ProtocolError(f"actions must be a list, got {actions!r:.80}")
    kinds = NODE_ACTIONS + LINK_ACTIONS
    previous_time = 0.0
    for action in actions:
        if not isinstance(action, dict) or action.get("kind") not in kinds:
            raise ProtocolError(f"invalid action {action!r:.80}; its kind must be one of {', '.join(kinds)}")
        time = read_time(action)
        if time <= previous_time:
            raise ProtocolError(f"action times must increase, got {time} after {previous_time}")
        previous_time = time
        if action["kind"] != "command" or "node" in action:
            read_int(action, "node")
        if action["kind"] in LINK_ACTIONS:
            read_int(action, "to")
    return actions
