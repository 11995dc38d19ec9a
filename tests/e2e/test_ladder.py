"""Browser tests for challenges and Parsons puzzles."""

import re

import pytest

from consensus_book.exercises.challenges import CHALLENGES
from consensus_book.widgets import Ladder
from tests.browser import resize
from tests.e2e.harness import open_widget
from tests.e2e.test_exercise import check, enter_code, get_headline

PUZZLE = CHALLENGES["two_voices"].puzzle


def test_challenge_fails_then_passes_and_progress_is_saved(site, new_page, axe):
    page = new_page(reduced_motion="reduce")
    page.goto(f"{site}/book/ladder.html")
    ring = page.locator(".bd-sidebar-primary a[href='#'] .cl-done")
    assert ring.get_attribute("title") == f"0 of {len(CHALLENGES)} challenges passed"
    page.get_by_role("button", name="Begin with 1: One voice").click()
    page.locator(".cm-editor").wait_for()
    check(page)
    assert get_headline(page) == "Termination is violated"
    page.locator(".cl-fig").wait_for()
    page.locator("summary", has_text="Hint").click()
    assert page.locator("details", has_text="does receive() decide it?").inner_text()

    enter_code(page, CHALLENGES["one_voice"].solution)
    check(page)
    assert get_headline(page) == "Passed"
    assert page.locator(".cl-scores li").all_inner_texts()[0].startswith("2\nmessages\nbest known")
    for width, scheme in [(390, "dark"), (1280, "light")]:
        page.emulate_media(color_scheme=scheme)
        page.locator(f"html[data-theme={scheme}]").wait_for()
        resize(page, width)
        assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
        assert axe(page, within="[data-widget=ladder]") == []

    page.goto(f"{site}/book/ladder.html")
    assert ring.get_attribute("title") == f"1 of {len(CHALLENGES)} challenges passed"
    best = page.locator("[data-rung=one_voice]").inner_text().partition("the best known:\n")[2]
    assert best.split("\nthe best known:\n") == ["2 messages", "1 delay", "0 on disk"]
    page.get_by_role("button", name="Continue with 2: Two voices").click()
    page.locator(".cl-puzzle").wait_for()


@pytest.fixture
def puzzle(new_page, harness_url):
    """Return a function that opens the first puzzle on a new page."""

    def puzzle(**options):
        page = new_page(reduced_motion="reduce", **options)
        open_widget(page, Ladder(), harness_url)
        page.locator("[data-rung=two_voices]").click()
        page.locator(".cl-puzzle").wait_for()
        return page

    return puzzle


def test_solve_puzzle_by_touch(puzzle, axe):
    page = puzzle(width=390, color_scheme="dark", has_touch=True, is_mobile=True)
    for piece, depth in PUZZLE.solution:
        page.locator(".cl-pool .cl-line", has_text=match_piece(piece)).tap()
        while get_indentation(page) > depth:
            page.get_by_role("button", name="Decrease indent").tap()
    assert axe(page) == [] and page.evaluate("document.documentElement.scrollWidth <= innerWidth")
    check(page)
    assert get_headline(page) == "Passed"


def test_solve_puzzle_by_keyboard(puzzle):
    page = puzzle()
    focused = "document.activeElement.textContent"
    while page.evaluate(focused) not in PUZZLE.pieces:
        page.keyboard.press("Tab")
    for piece, depth in PUZZLE.solution:
        lines = page.locator(".cl-line").all_inner_texts()
        distance = lines.index(PUZZLE.pieces[piece]) - lines.index(page.evaluate(focused))
        for _ in range(abs(distance)):
            page.keyboard.press("ArrowDown" if distance > 0 else "ArrowUp")
        page.keyboard.press("Enter")
        while get_indentation(page) > depth:
            page.keyboard.press("ArrowLeft")
    page.keyboard.press("Control+Enter")
    page.locator(".cl-result h4", has_text="Passed").wait_for()


def match_piece(piece):
    return re.compile(f"^{re.escape(PUZZLE.pieces[piece])}$")


def get_indentation(page):
    """Return the indentation level of the most recently placed line."""
    picked = page.locator(".cl-piece", has=page.locator("[aria-pressed=true].cl-line"))
    return int(picked.evaluate("row => row.style.getPropertyValue('--depth')"))
