"""A value that names a color is drawn in that color or in gray, and only gray is shared."""

import pytest

from consensus_book.protocols import Register
from consensus_lab import System, explore, simulate
from consensus_lab.protocols import Client, MajorityVote, Put, Raft, Read, Write
from consensus_lab.viz.pictures.style import SLOTS
from consensus_lab.viz.scene.build import build_scene
from consensus_lab.viz.state_graph.layout import GraphMap


def read_colors(run):
    return {label: SLOTS[slot] for label, slot in build_scene(run, code=False)["values"]}


def vote(*values):
    return simulate(System(MajorityVote, 5, dict(enumerate(values))), seed=0)


@pytest.mark.parametrize(
    "value",
    ["teal", "Gold", "LIME", "pInK", "black", "white", "brown", "gray", "grey", "cyan", "dark teal", "darkteal",
     "teamPink", "PINK_1", "red and blue", "blue-green"],
)  # fmt: skip
def test_color_outside_the_palette_is_gray(value):
    assert read_colors(vote(value, "soup")) == {value: "grey", "soup": "red"}


@pytest.mark.parametrize(
    "expected",
    [
        {"soup": "blue", "RED": "red"},
        {"Blue": "blue", "purple": "violet"},
        {"light blue": "blue", "dark blue": "grey"},
        {"dark red": "grey", "Red": "grey", "red": "red"},
        {"violet": "violet", "purple": "grey"},
        {"green": "green", "yellow": "amber"},
        {"ORANGE": "amber", "dark green": "green", "soup": "red"},
        {"orange": "amber", "yellow": "grey"},
        {"yellow": "amber", "amber": "grey"},
        {"soup": "red", "salad": "blue", "pizza": "amber", "sushi": "violet", "tacos": "grey"},
        {"blueprint": "red", "shared": "blue", "REDO": "amber"},
    ],
)
def test_each_palette_color_goes_to_one_value(expected):
    assert read_colors(vote(*expected)) == expected


def test_gray_values_are_told_apart_by_their_text():
    scene = build_scene(vote("pink", "teal"), code=False)
    statuses = {state["status"] for step in scene["steps"] for state in step.get("set", {}).values()}
    assert {"voted pink", "voted teal"} <= statuses


def test_command_has_the_color_that_it_mentions():
    proposals = {3: Write("green"), 4: Write("Blue"), 5: Read()}
    colors = read_colors(simulate(System([Register] * 3 + [Client] * 3, proposals=proposals), seed=1))
    assert colors == {"Write green": "green", "Write Blue": "blue", "Read": "grey", "green": "green", "Blue": "blue"}


@pytest.mark.parametrize("value", ["pink", Put("x", "pink")])
def test_pink_entry_does_not_take_the_color_of_its_term(value):
    colors = read_colors(simulate(System(Raft, 3, {0: value}), seed=1, until=20))
    assert set(colors.values()) == {"grey"}


def test_state_graph_keeps_two_gray_values_on_opposite_sides():
    graph_map = GraphMap(explore(System(MajorityVote, 3, {0: "pink", 1: "teal"})))
    assert {SLOTS[slot] for slot in graph_map.slots.values()} == {"grey"}
    left_to_right = [("pink",), ("pink", "teal"), ("teal",)]
    start = 0
    for size in graph_map.layers:
        valencies = [graph_map.get_category(point).valency for point in range(start, start + size)]
        assert valencies == sorted(valencies, key=left_to_right.index)
        start += size
