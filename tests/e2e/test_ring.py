"""Tests for the ring view of a vote."""

from itertools import combinations
from math import dist

import pytest
from playwright.sync_api import expect

from consensus_book.chapters.voting import vote_in_turn
from consensus_lab import Crash, Propose, Run, System, Timeout, simulate
from consensus_lab.protocols import TieBreakVote
from consensus_lab.widgets import Figure, Stage
from tests.browser import slow
from tests.e2e.figures import seek
from tests.e2e.legibility import find_defects
from tests.viz.scene.scenes import elect

A, B, C, D, E = range(5)
SYSTEM = System(TieBreakVote, 5, {A: "red", D: "blue"}, crashes=1, timeouts=None)
START = Run(SYSTEM).then(Propose(A, "red"), Propose(D, "blue"), Crash(C))
TIE = vote_in_turn(START, {B: A, E: D}).then(Timeout(B, "tie"))
MOMENTS = [
    ("A proposes", "A asks for votes.", ["A", "VoteFor"]),
    ("B vote = red", "B votes.", ["B", "A -> B VoteFor", "B -> D Voted"]),
    ("D -> B VoteFor", "B ignores the second request."),
    ("E vote = blue", "E votes.", ["E", "A -> C VoteFor"]),
    ("end", "B breaks the tie."),
]
COUNT_COVERED = """() => {
    const boxes = selector => [...document.querySelectorAll(selector)].map(e => e.getBoundingClientRect());
    const overlaps = (a, b) => Math.min(a.right, b.right) - Math.max(a.left, b.left) > 8
        && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 8;
    const pills = boxes(".pill-frame"), all = [...pills, ...boxes(".body, .words text, .tally")];
    return pills.filter(a => all.some(b => a !== b && overlaps(a, b))).length;
}"""


@pytest.fixture
def vote(show):
    def vote(position, **media):
        page = show(Figure(TIE, view="ring", moments=MOMENTS), **media)
        page.locator(".cl-ring").wait_for()
        seek(page, position)
        return page

    return vote


def test_only_messages_that_captions_are_about_are_in_focus(vote):
    labels = {message.get_attribute("aria-label") for message in vote(1).locator(".msg.focus").all()}
    awaited = "Message VoteFor red, A to C"  # an earlier caption and a later one are about it
    assert labels == {"Message VoteFor red, A to B", "Message Voted red, B to D", awaited}


def test_broadcast_has_one_pill(vote):
    page = vote(0)
    expect(page.locator(".route")).to_have_count(4)
    expect(page.locator(".msg:not(.bare)")).to_have_text(["VoteForred"])


def test_ignored_message_stops_at_its_receiver(vote):
    expect(vote(2).locator(".msg.stopped")).to_have_text(["VoteForblueignored"])


def test_focused_message_to_a_crashed_node_is_not_hidden(vote):
    expect(vote(3).locator(".msg.focus")).to_have_attribute("aria-label", "Message VoteFor red, A to C")


def test_tally_has_a_place_for_each_vote_that_a_majority_needs(vote):
    page = vote(4)
    expect(page.locator(".tally [role=img]")).to_have_text(["redAB", "blueDE"])
    expect(page.locator(".tally .open")).to_have_count(2)
    expect(page.locator(".node.focus .words text")).to_have_text(["timed out", "decided blue"])


@pytest.mark.parametrize("width", [320, 860])
@pytest.mark.parametrize("n", [1, 2, 3, 4, 7, 12])
def test_nodes_stay_in_the_picture_and_apart(show, n, width):
    page = show(Figure(simulate(System(TieBreakVote, n, {A: "red"})).rewind(1), view="ring"), width=width)
    picture = page.locator(".cl-ring").bounding_box()
    boxes = [body.bounding_box() for body in page.locator(".body").all()]
    assert len(boxes) == n
    for axis, size in ("x", "width"), ("y", "height"):
        assert all(0 <= box[axis] - picture[axis] <= picture[size] - box[size] for box in boxes)
    assert all(dist((a["x"], a["y"]), (b["x"], b["y"])) > a["width"] for a, b in combinations(boxes, 2))


@pytest.mark.parametrize("width", [390, 790])
def test_pills_cover_nothing(vote, width):
    page = vote(0, width=width)
    for position in range(3):
        seek(page, position)
        assert page.locator(".pill-frame").count() and page.evaluate(COUNT_COVERED) == 0


def test_frame_is_the_same_in_both_directions(vote):
    page, frames = vote(0), []
    for position in (1.5, 4, 1.5):
        seek(page, position)
        frames.append(page.locator(".cl-ring").evaluate("svg => svg.outerHTML"))
    assert frames[0] == frames[2] != frames[1]


@pytest.mark.parametrize("scheme", ["light", "dark"])
def test_is_accessible(vote, axe, scheme):
    assert not axe(vote(1, color_scheme=scheme), "#here")


def test_bare_arrow_gets_a_pill_when_it_is_clicked(show):
    page = show(Stage(simulate(System(TieBreakVote, 7, {A: "red", D: "blue"}), seed=3), step=6))
    message = page.locator(".msg.bare").last.get_attribute("data-m")
    page.locator(f".msg[data-m='{message}']").hover()
    page.locator(f".bare.hovered[data-m='{message}']").click()
    expect(page.locator(f".msg:not(.bare)[data-m='{message}']")).to_have_attribute("aria-pressed", "true")


@pytest.mark.parametrize("width", [1280, 390])
@pytest.mark.parametrize("n", [6, 12, slow(8), slow(9), slow(11)])
def test_election_shows_its_winner_and_the_chosen_fields(show, n, width):
    winner = f"leader: {9 + n}"
    for fields, words in (None, [winner, "uid: 10"]), (["uid"], ["uid: 10"]), ([], []):
        page = show(Figure(elect(n), fields=fields, still=-1), width=width)
        expect(page.locator(".node").first.locator(".words text")).to_have_text(words)
        assert find_defects(page.locator(".cl-fig")) == []
