"""Tests for the choice of the fields on a card."""

import pytest

from consensus_lab import Node, System, simulate
from consensus_lab.protocols import MajorityVote
from consensus_lab.viz.scene.build import build_scene
from consensus_lab.viz.scene.card_fields import select_card_fields
from consensus_lab.viz.scene.view_model import RunViewModel


class Busy(Node):
    decides = False
    limit: int = 1
    a: int = 0
    b: int = 0
    c: int = 0
    d: int = 0
    e: int = 0

    def start(self):
        self.set_timer("work", after=1)

    def timeout(self, name):
        self.a = self.b = self.c = self.d = self.e = 1

    def receive(self, sender, message):
        pass


class Choosy(Busy):
    card_fields = ("b",)


def select(cls, **verdict):
    run = simulate(System(cls, 2))
    return select_card_fields(RunViewModel(run), build_scene(run)["steps"], [verdict])


@pytest.mark.parametrize("verdict", [{}, {"reads": [(0, "e")], "quiet": True}])
def test_card_has_the_first_fields_that_change(verdict):
    assert select(Busy, **verdict) == ([list("abcd")] * 2, [list("abcde")] * 2)


def test_fields_that_a_violated_property_reads_displace_others():
    assert select(Busy, reads=[(0, "e"), (0, "limit")]).shown == [["limit", "a", "b", "e"]] * 2


def test_choice_of_a_class_is_final():
    assert select(Choosy, reads=[(0, "e")]) == ([["b"]] * 2, [None] * 2)
    assert "telling" not in build_scene(simulate(System(Choosy, 2)))


class Chatty(Node):
    decides = False

    def start(self):
        self.set_timer("again", after=1)

    def timeout(self, name):
        self.start()

    def receive(self, sender, message):
        pass


class ChattyCard(Chatty):
    card_fields = ()


@pytest.mark.parametrize(
    ("system", "events", "is_diagram"),
    [
        (System(Chatty, 3), 100, True),
        (System(Chatty, 3), 101, False),
        (System([Chatty, ChattyCard]), 5, False),
        (System(Chatty, 3, links=[{0, 1}]), 5, False),
        (System(MajorityVote, 3), 5, False),
    ],
)
def test_small_run_of_a_user_s_protocol_prefers_a_diagram(system, events, is_diagram):
    assert build_scene(simulate(system, max_events=events)).get("prefersDiagram", False) == is_diagram
