"""Build scenes, check their format and read the events that they offer."""

import json

from consensus_lab import (
    Deliver,
    Message,
    Node,
    Propose,
    System,
    Timeout,
    simulate,
)
from consensus_lab.model.values.text import show
from consensus_lab.viz.scene.printing.chips import list_parts
from consensus_lab.viz.scene.types import MessageRow


def list_offered(run, k, table):
    """Return (kind, index, label) for each event offered after step `k`."""
    explicit = {row[0] for row in table.get("deliver", ())}
    in_flight = [f.sent <= k and (f.end is None or k < f.end) for f in run.message_records]
    implicit = [
        ("deliver", number, "")
        for number, is_in_flight in enumerate(in_flight)
        if is_in_flight and number not in explicit
    ]
    rows = [(kind, *row) for kind, group in table.items() for row in group]
    current = [row for row in rows if row[2] <= k and (row[3] is None or k <= row[3])]
    return implicit + [(kind, number, "".join(text)) for kind, number, _, _, *text in current]


def make_event_key(event):
    """Convert a model event to the form of an offer, identifying a delivery by its envelope."""
    match event:
        case Deliver(envelope):
            return "deliver", envelope, ""
        case Propose(node, argument) | Timeout(node, argument):
            return type(event).__name__.lower(), node, show(argument)
    return type(event).__name__.lower(), event.node, ""


class Elect(Message):
    uid: int


class Elected(Message):
    uid: int


class RingElection(Node):
    decides = False
    leader: int | None = None

    def __init__(self):
        self.uid = 10 + (7 * self.id) % len(self.nodes)

    def start(self):
        self.forward(Elect(self.uid))

    def forward(self, message):
        self.send((self.id + 1) % len(self.nodes), message)

    def receive(self, sender, message):
        if isinstance(message, Elect) and message.uid > self.uid:
            self.forward(message)
        elif self.leader is None and (isinstance(message, Elected) or message.uid == self.uid):
            self.leader = message.uid
            self.forward(Elected(message.uid))


def elect(n):
    return simulate(System(RingElection, n, network="fifo"))


KINDS = {"deliver", "propose", "drop", "duplicate", "timeout", "crash", "restart"}


def as_lists(data):
    """Replace each named tuple with a list, as a trip through JSON does."""
    if isinstance(data, dict):
        return {key: as_lists(value) for key, value in data.items()}
    if isinstance(data, list) or hasattr(data, "_fields"):
        return [as_lists(item) for item in data]
    return data


def check_scene(data):
    """Assert the invariants that the stage relies on."""
    assert json.loads(json.dumps(data)) == as_lists(data)
    n, steps, texts = len(data["names"]), data["steps"], dict(data["values"])
    assert len(data["nodes"]) == n and all(slot in range(5) for slot in texts.values())
    named = [slot for text, slot in texts.items() if slot < 4 and "proposals" not in data]
    assert len(named) == len(set(named))
    views = list(data["nodes"])
    for step in steps:
        assert step["kind"] in KINDS and step["node"] in range(n) and step["caption"].strip() and step["text"]
        assert step["caption"][-1] in ".”"
        quotes_code = step.get("effect") == "fails"
        assert quotes_code or ".." not in step["caption"] and "None" not in step["caption"]
        for i, view in step.get("set", {}).items():
            assert view != views[int(i)]
            before = dict(data["nodes"][int(i)]["fields"])
            views[int(i)] = view
            assert all(name in before for name in dict(view["fields"]))
        for view in views:
            check_view(view, n, texts)
    for k, step in enumerate(steps, 1):
        if step["kind"] in ("deliver", "drop"):
            message = MessageRow(*data["messages"][step["msg"]])
            assert (message.receiver, message.end, message.fate) == (step["node"], k, step["kind"])
            assert message.sender != message.receiver
        elif step["kind"] == "duplicate":
            assert MessageRow(*data["messages"][step["msg"]]).sent == k
    for sender, receiver, label, value, sent, end, fate, fields, content in data["messages"]:
        assert {sender, receiver} <= set(range(n)) and label.isidentifier() and (value is None or value in texts)
        assert 0 <= sent <= len(steps) and (end is None) == (fate is None) and (end is None or sent < end <= len(steps))
        assert all(name.isidentifier() and chips and is_chips(chips) for name, chips in fields) and is_chips(content)
    for verdict in data["properties"]:
        assert verdict["sign"] in ("ne", "cross", "none", "bang") and len(verdict["between"]) in (0, 2)
        assert verdict["violated"] is None or verdict["violated"] in range(len(steps) + 1) and verdict["why"]
    assert data["valency"] is None or data["valency"][0].step == 0
    assert set(data["budgets"]) <= {"crash", "restart", "timeout"} and 0 not in data["budgets"].values()


def is_chips(chips):
    return type(chips) is list and all(isinstance(part, str) and part for part in list_parts(chips))


def check_view(view, n, texts):
    assert view["state"] in ("undecided", "voted", "decided", "crashed") and view["status"]
    assert view["value"] is None or view["value"] in texts
    assert (view["state"] != "voted") or view["value"]
    if "tally" in view:
        assert len(view["tally"]) == n and all(vote is None or vote in texts for vote in view["tally"])
    assert all(name.isidentifier() and chips and is_chips(chips) for name, chips in view["fields"])
    for name, armed, due in view.get("timers", []):
        assert name and armed >= 0 and (due is None or due > armed)
