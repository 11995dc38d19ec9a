"""Make a reader's moves in the book's stored figures, with the requests that a page sends."""

import json
from functools import cache
from typing import NamedTuple

from consensus_book.worker import handle_request_json
from tests.book.variables import read_cells, read_payloads


class Shown(NamedTuple):
    """A run of a figure, and the steps at which the figure pauses."""

    payload: dict
    scene: dict
    stops: list[int]

    def send(self, **request):
        options = {"properties": self.payload["show"], "valencies": self.payload["outcomes"]}
        reply = json.loads(handle_request_json(json.dumps(request | options), self.payload.get("source", "")))
        assert "error" not in reply, (self.scene["title"], request.get("at"), request.get("event"), reply)
        return reply["scene"]

    def fork(self, at, seed=1, **event):
        """Return the scene after a move, or without one, that of Explore's "Simulate from here"."""
        move = {"event": event} if event else {}
        return self.send(type="continue", run=self.scene["run"], at=at, seed=seed, **move)


@cache
def read_figures(page):
    """Return each run of a page's figures, by title."""
    return {
        entry["title"]: Shown(payload, entry["seeds"][0][0], [moment["k"] for moment in moments[0]])
        for payload in read_payloads(read_cells(page), "figure")
        for entry, moments in zip(payload["entries"], payload["moments"], strict=True)
    }


def list_moves(scene, at):
    """Return the moves that the inspector enables after a step."""
    states = dict(enumerate(scene["nodes"]))
    for step in scene["steps"][:at]:
        states.update({int(node): state for node, state in step.get("set", {}).items()})
    live = [node for node, state in states.items() if state["state"] != "crashed"]
    proposers = set(scene.get("proposers", states))
    if any(verdict["name"] == "Linearizable" for verdict in scene["properties"]):
        proposers &= set(scene.get("clients", states))
    values = scene.get("proposals", [value for value, _ in scene["values"]])
    if "commands" not in scene["run"]:
        values = [*values, "another value"]

    moves = [{"kind": "crash" if node in live else "restart", "node": node} for node in states]
    for node in live:
        moves += [{"kind": "timeout", "node": node, "name": name} for name, *_ in states[node].get("timers", ())]
        moves += [{"kind": "propose", "node": node, "value": value} for value in values if node in proposers]
    for index, (_sender, receiver, _label, _value, sent, end, *_) in enumerate(scene["messages"]):
        if sent <= at and (end is None or at < end):
            moves += [{"kind": "deliver", "msg": index}] if receiver in live else []
            moves += [{"kind": kind, "msg": index} for kind in ("drop", "duplicate") if scene["network"] == "lossy"]
    budgets = dict.fromkeys(["propose", "deliver", "drop", "duplicate"]) | scene["budgets"]
    spent = [step["kind"] for step in scene["steps"][:at]]
    kinds = [kind for kind, budget in budgets.items() if budget is None or spent.count(kind) < budget]
    return [move for move in moves if move["kind"] in kinds]


def list_captions(scene, at):
    """Return the captions of a fork's moments after a step."""
    return [caption for step, caption in scene["moments"] if step > at]
