"""Tests for the Detour widget."""

import pytest

from consensus_lab import Deliver, Message, Node, Propose, ProtocolError, Run, System, Timeout
from consensus_lab.widgets import Detour


class Wish(Message):
    value: str


class Latest(Node):
    """A decides the latest wish when its bell rings."""

    latest: str | None = None

    def propose(self, value):
        self.send(0, Wish(value))

    def receive(self, sender, message):
        if self.decided is None:
            self.latest = message.value
            self.set_timer("bell", after=3)

    def timeout(self, name):
        self.decide(self.latest)


BELL = Timeout(0, "bell")
RED, BLUE, LATE = Propose(1, "red"), Propose(2, "blue"), Propose(3, "red")


def find_delivery(run, sender):
    return next(Deliver(envelope) for envelope in run.last.in_flight if envelope.sender == sender)


@pytest.fixture
def hook():
    """Return a run with one wish delivered, the pending timeout, and events that can precede it."""
    run = Run(System(Latest, 4, {1: "red", 2: "blue", 3: "red"}, timeouts=None)).then(RED)
    run = run.then(find_delivery(run, 1))
    return run, BELL, [BLUE, LATE, find_delivery(run.then(BLUE), 2)]


def test_only_step_on_same_node_changes_outcome(hook):
    (case,) = Detour({"A hook": hook}).payload["cases"]
    assert [stop["then"]["label"] for stop in case["stops"]] == ["red decided"] * 3 + ["blue decided"]
    assert [stop["here"]["shape"] for stop in case["stops"]] == ["open"] * 4
    assert [step["same"] for step in case["steps"]] == [False, False, True]
    assert "red decided without it, blue decided after it" in case["stops"][-1]["caption"]


def test_static_output_escapes_markup(hook):
    widget = Detour({"<b>": hook}, about={"<b>": "<img src=x>"})
    assert repr(widget) == "Detour('<b>': 4 stops)"
    data, _ = widget._repr_mimebundle_()
    assert "<b>" not in data["text/html"] and "<img src=x" not in data["text/html"]
    assert "C → A Wish blue" in data["image/svg+xml"] and "blue decided" in widget.transcript


def test_rejects_disabled_event(hook):
    run, bell, _ = hook
    with pytest.raises(ProtocolError, match="bell"):
        Detour({"Twice": (run, bell, [bell])})
