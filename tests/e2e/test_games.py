"""Browser tests for the adversary game."""

import random

import pytest
from playwright.sync_api import expect

from consensus_book.widgets import AdversaryGame
from consensus_lab import System
from consensus_lab.protocols import Coordinator, MajorityVote, RotatingCoordinator
from tests.browser import load_page, scroll_to_widget, stopped_clock
from tests.e2e.games import (
    NEXT_FRAME,
    SLOW_PYTHON,
    busy_python,
    deliver,
    expect_score,
    get_button,
    get_message,
    get_node,
    slow_click,
)
from tests.widgets.precompute import precomputing

HARMLESS = ["Voted red, A to B", "Voted blue, B to A", "Voted red, A to C", "Voted blue, B to C"]


@pytest.fixture(scope="module")
def adversary():
    with precomputing():
        return AdversaryGame({"Vote": MajorityVote, "Coordinator": Coordinator, "Rotating": RotatingCoordinator})


@pytest.fixture
def play(show):
    """Return a function that opens a game at one of its levels."""

    def play(widget, level=None, **options):
        page = show(widget, **{"width": 790, "reduced_motion": "reduce", **options})
        if level:
            page.get_by_label("Level").select_option(label=level)
        return page

    return play


def expect_ending(page, text):
    expect(page.locator(".cl-ending")).to_contain_text(text, timeout=60_000)


def test_opening_needs_no_python(play, adversary):
    page = play(adversary, request="null")
    get_button(page, "Hint").click()
    expect(page.locator(".cl-story")).to_contain_text("Hint: ")
    deliver(page, *HARMLESS[:2])
    expect_score(page, "2 moves")
    deliver(page, HARMLESS[2])
    expect(page.locator(".cl-note")).to_contain_text("Python isn't available here to deliver Voted red.")


def test_ending_undo_and_play_again(play, adversary):
    page = play(adversary, reduced_motion="no-preference")
    deliver(page, HARMLESS[0], "VoteFor blue, B to C")
    expect_ending(page, "Game over: blue wins")
    expect(page.locator(".cl-game > header .chip")).to_have_text(["blue"])
    get_button(page, "Undo").evaluate("button => { button.click(); button.click(); }")
    expect_score(page, "0 moves")
    expect(page.locator(".cl-game > header .chip")).to_have_text(["red", "blue"])
    get_node(page, "C").click()
    expect_ending(page, "The protocol depends on C")
    get_button(page, "Play again").click()
    expect(page.locator(".msg")).to_have_count(6)
    expect(get_button(page, "Undo")).to_be_disabled()


def test_node_with_several_moves_has_a_menu(play, adversary):
    page = play(adversary, "Rotating")
    get_node(page, "B").click()
    expect(page.locator(".cl-popup button")).to_have_text(["fire the retry timer", "crash B"])
    get_button(page, "fire the retry timer").click()
    expect(get_message(page, "B to C")).to_be_visible()


def test_hint_marks_its_move(play, adversary):
    page = play(adversary)
    deliver(page, HARMLESS[0])
    get_button(page, "Hint").click()
    expect(page.locator(".cl-story")).to_contain_text("The decision depends on C")
    expect(get_node(page, "C")).to_have_attribute("aria-pressed", "true")


def test_clicks_are_queued_while_python_is_busy(play, adversary):
    page = play(adversary, request=SLOW_PYTHON)
    deliver(page, *HARMLESS[:2])
    with busy_python(page):
        deliver(page, HARMLESS[2])
        expect(get_message(page, HARMLESS[2])).to_have_attribute("aria-pressed", "true")
        deliver(page, "VoteFor red, A to C", "VoteFor blue, B to C")  # the game ends before the last one
    expect_ending(page, "red wins")
    expect_score(page, "4 moves")


def test_reply_between_press_and_release_does_not_lose_the_click(play, adversary):
    page = play(adversary, request=SLOW_PYTHON)
    deliver(page, *HARMLESS[:2])
    slow_click(page, get_message(page, HARMLESS[2]).click, get_message(page, HARMLESS[3]))
    expect_score(page, "4 moves")


def test_starting_over_discards_pending_moves(play, adversary):
    page = play(adversary, request=SLOW_PYTHON)
    with busy_python(page):
        deliver(page, *HARMLESS[:3])
        get_button(page, "Start over").click()
        deliver(page, HARMLESS[1])
    page.evaluate(f"reply.then(() => {NEXT_FRAME})")
    expect_score(page, "1 move")


def test_keyboard(play, adversary):
    page = play(adversary)
    get_message(page, HARMLESS[0]).press("Enter")
    expect_score(page, "1 move")
    page.keyboard.press("Backspace")
    expect_score(page, "0 moves")
    get_node(page, "B").focus()
    page.keyboard.press("Tab")
    page.keyboard.press("Space")
    expect_ending(page, "stuck")


def test_demo_plays_without_python(play, adversary):
    page = play(adversary, "Coordinator", request="null")
    get_button(page, "Show me").click()
    expect_ending(page, "The protocol depends on C")


def test_reader_takes_over_from_the_demo(play, adversary):
    page = play(adversary, "Rotating")
    with stopped_clock(page, once="3 moves"):  # past the recorded opening
        get_button(page, "Show me").click()
        expect_score(page, "3 moves")
        get_button(page, "Stop").click()
    get_node(page, "B").click()
    get_button(page, "crash B").click()
    expect(page.locator(".cl-story")).to_contain_text("B crashes")
    assert page.evaluate("requests[0].at < requests[0].run.events.length")


@pytest.mark.slow
def test_game_works_with_pyodide(site, new_page):
    page = new_page(reduced_motion="reduce")
    load_page(page, f"{site}/book/03_flp.html")
    game = page.locator("[data-widget=adversary_game]")
    scroll_to_widget(game)
    game.get_by_label("Level").select_option(label="Majority vote")
    deliver(game, *HARMLESS[:2], "VoteFor blue, B to C")  # the last move isn't recorded
    expect_ending(game, "blue wins")


def test_escapes_markup_in_names(play):
    evil = "<img src=x onerror=alert(1)>"
    page = play(AdversaryGame({evil: System(Coordinator, 3, {0: evil, 1: "blue"}, names=["A<b>", "B", "C"])}))
    deliver(page, "A<b> to C")
    expect_ending(page, evil)
    assert page.locator("#here img, #here p b").count() == 0


@pytest.mark.parametrize("options", [{}, {"width": 320, "color_scheme": "dark"}], ids=str)
def test_accessible_and_fits_viewport(play, adversary, axe, options):
    page = play(adversary, **options)
    assert axe(page) == []
    deliver(page, "VoteFor red, A to C")
    expect_ending(page, "red wins")
    assert axe(page) == []
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")


MEASURE = """() => {
    const origin = document.querySelector(".cl-game").getBoundingClientRect();
    const find = selector => [...document.querySelectorAll(selector)].map(part => part.getBoundingClientRect());
    const boxes = find(".cl-board :is(.pill-frame, .card-frame)");
    const overlap = (a, b) => Math.min(a.right - b.left, b.right - a.left, a.bottom - b.top, b.bottom - a.top) > 1;
    const story = document.querySelector(".cl-commentary");
    return {
        layout: find(".cl-board, .card-frame, .cl-game > footer button")
            .map(({ x, y, width, height }) => [x - origin.x, y - origin.y, width, height].map(Math.round)),
        pills: Object.fromEntries([...document.querySelectorAll(".msg:not(.bare)")]
            .map(pill => [pill.dataset.m, pill.getAttribute("transform")])),
        overlaps: boxes.filter((a, i) => boxes.slice(0, i).some(b => overlap(a, b))).length,
        isClipped: story.scrollHeight > story.clientHeight,
    };
}"""


@pytest.mark.slow
@pytest.mark.parametrize("width", [390, 790])
@pytest.mark.parametrize("level", ["Vote", "Rotating"])
def test_nothing_moves_or_overlaps_during_play(play, adversary, level, width):
    page, rng = play(adversary, level, width=width), random.Random(0)
    expected = page.evaluate(MEASURE) | {"overlaps": 0, "isClipped": False}
    pills = expected.pop("pills")
    for _ in range(25):
        if has_ended := page.locator(".cl-ending").count():
            get_button(page, "Undo").click()
        else:
            rng.choice(page.locator(".cl-board :is(.msg:not(.bare), [data-node])").all()).click()
        if page.locator(".cl-popup").count():
            page.locator(".cl-popup button").first.click()
        expect(page.locator(".cl-note")).to_be_empty()
        page.evaluate(NEXT_FRAME)
        measured = page.evaluate(MEASURE)
        before, pills = pills, measured.pop("pills")
        assert measured == expected
        if not has_ended and not page.locator(".cl-ending").count():  # a majority's label may displace a pill
            assert all(before.get(message, place) == place for message, place in pills.items())
