"""Figures use a property's name as it was given, and read meaning only into the names that the reference lists."""

import pytest

from consensus_lab import Message, Node, System, always, simulate
from consensus_lab.viz.scene.appearance import VOTE_FIELDS
from consensus_lab.viz.scene.build import build_scene
from consensus_lab.viz.scene.logs import COMMIT_FIELDS
from consensus_lab.viz.scene.view_model import CONSENT_FIELDS, REFUSAL_CLASSES
from tools.notebooks import BOOK


class Ask(Message):
    pass


class Rally(Node):
    decides = False
    hits: int = 0

    def propose(self, value):
        self.receive(1, Ask())

    def receive(self, sender, message):
        self.hits += 1
        self.send(sender, message)


def build_counterexample(length, name):
    run = simulate(System(Rally, 2, {0: "red"}), max_events=length)
    return build_scene(run, properties=[always(lambda c: c[0].hits + c[1].hits < length, name)])


@pytest.mark.parametrize("name", ["No split vote", "NoSplitVote", "kept"])
def test_given_name_is_quoted_in_the_banner_and_the_captions(name):
    scene = build_counterexample(3, name)
    assert scene["properties"][0]["headline"] == f"“{name}” is violated"
    assert f"“{name}” is violated" in scene["ending"] and f"“{name}” is violated" in scene["steps"][-1]["verdicts"][0]


@pytest.mark.parametrize("length", [9, 40, 41])
def test_counterexample_has_full_captions_and_if_short_one_for_every_step(length):
    scene = build_counterexample(length, "P")
    moments = dict(scene["moments"])
    assert (len(moments) == length + 1) == (length <= 40)
    assert all(scene["steps"][step - 1]["caption"] in text for step, text in moments.items() if step)


@pytest.mark.parametrize(
    "name, field, is_refusal",
    [
        ("Promise", "has_accepted", False),
        ("Reply", "has_successor", False),
        ("StaleRead", "flag", False),
        ("Reply", "vote_granted", True),
        ("Nack", "flag", True),
    ],
)
def test_only_a_whole_name_makes_a_refusal(name, field, is_refusal):
    reply = type(name, (Message,), {"__annotations__": {field: bool}})

    class Answerer(Node):
        def propose(self, value):
            self.send(1, Ask())

        def receive(self, sender, message):
            if message == Ask():
                self.send(sender, reply(False))

    assert ("rejects" in str(build_scene(simulate(System(Answerer, 2, {0: "red"}))))) == is_refusal


def test_reference_lists_the_names():
    page = (BOOK / "reference/api/widgets.md").read_text(encoding="utf-8")
    names = *REFUSAL_CLASSES, *CONSENT_FIELDS, *VOTE_FIELDS, *COMMIT_FIELDS
    assert [name for name in names if f"`{name}`" not in page] == [], "list them in book/reference/api/widgets.md"
