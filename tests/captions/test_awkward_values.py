"""No value or name can break a caption, or change the words around it."""

import random

import pytest

from consensus_lab import Crash, Message, Node, NodeId, Restart, System, never, simulate
from consensus_lab.model.values.text import show
from consensus_lab.viz.scene.build import build_scene

STRINGS = [
    "none", "None", "it", "", "1", "True", "n1", "red ", "a, b", "x and y", "sends", "clears votes", "Nothing changes.",
    "why?", "{value}", "two\nlines", "good morning to you all", "a" * 60, "日本語の値", "שלום", "Agreement is violated",
]  # fmt: skip
NAMES = ["n1", "it", "none", "every node", "node one", "ß", "节点", "the-replica-in-the-european-region"]


class Note(Message):
    value: object


class Echo(Message):
    value: object

    caption = "I saw {value}!"


class Relay(Node):
    """It keeps a value in every kind of field, and decides whatever it hears of first."""

    last: object = None
    heard: list = []
    by_sender: dict[NodeId, object] = {}
    durable = ("heard",)

    def propose(self, value):
        self.last = value
        self.broadcast(Note(value))

    def receive(self, sender, message):
        self.heard.append(message.value)
        self.by_sender[sender] = message.value
        if isinstance(message, Note):
            self.send(sender, Echo(message.value))
        elif self.decided is None:
            self.decide(message.value)


class Voter(Relay):
    """It has stories too."""

    vote: object = None

    def receive(self, sender, message):
        if self.vote is None:
            self.vote = message.value
        super().receive(sender, message)


def tell(protocol, values, names, seed):
    """Return every sentence about a run, and about the same run as a fork."""
    system = System(protocol, 3, dict(enumerate(values)), names=names, crashes=1, restarts=1)
    run = simulate(system, seed, faults=[(1.5, Crash(1)), (2.5, Restart(1))])
    hasty = never(lambda c: c[0].last is not None and c[0].decided is not None and c[1].up, "Hasty")
    texts = []
    for options in {}, {"fork": 2}, {"properties": [hasty]}:
        scene = build_scene(run, code=False, **options)
        texts += [caption for _, caption in scene["moments"]]
        for step in scene["steps"]:
            texts += [step["caption"], step.get("story", ""), *step.get("verdicts", ())]
    return texts


@pytest.mark.parametrize("seed", range(30))
@pytest.mark.parametrize("protocol", [Relay, Voter])
def test_another_value_or_name_changes_only_its_own_words(protocol, seed):
    pick = random.Random(seed)
    values, names = pick.sample(STRINGS, 2), pick.sample(NAMES, 3)
    words = dict(zip(["Value0", "Value1", "Name0", "Name1", "Name2"], [*map(show, values), *names], strict=True))
    expected = tell(protocol, ["Value0", "Value1"], ["Name0", "Name1", "Name2"], seed)
    for placeholder, text in words.items():
        expected = [sentence.replace(placeholder, text) for sentence in expected]
    assert tell(protocol, values, names, seed) == expected


@pytest.mark.parametrize("seed", range(10))
@pytest.mark.parametrize(
    "values", [(1, "1"), (0, True), ("None", "none"), ("red", "red "), ("()", ()), ("x" * 500, 0.5)]
)
def test_values_that_look_alike_are_told(values, seed):
    for protocol in Relay, Voter:
        assert any(f"proposes {show(values[1])}" in text for text in tell(protocol, values, ["a", "b", "c"], seed))
