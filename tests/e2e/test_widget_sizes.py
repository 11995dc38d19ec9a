"""The chapters' widgets fit on one screen as the reader uses them."""

from functools import partial

import pytest

from consensus_book.widgets import AdversaryGame, Exercise, Predict
from consensus_lab import System, explore
from consensus_lab.protocols import Coordinator, MajorityVote
from consensus_lab.widgets import GraphView

HEADER_HEIGHT = 50  # the book's sticky header
SCREENS = {"laptop": {"width": 790, "height": 800}, "phone": {"width": 390, "height": 844}}  # without the sidebars


@pytest.fixture(params=SCREENS)
def screen(show, request):
    return partial(show, reduced_motion="reduce", **SCREENS[request.param])


def assert_fits(page, selector="#here"):
    page.evaluate("new Promise(done => requestAnimationFrame(() => setTimeout(done)))")
    assert page.locator(selector).bounding_box()["height"] <= page.viewport_size["height"] - HEADER_HEIGHT
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")


@pytest.mark.slow
def test_state_graph(screen):
    page = screen(GraphView(explore(System(MajorityVote, 3, {0: "red", 1: "blue"}))))
    assert_fits(page)
    page.locator(".plot").press("End")
    assert_fits(page)
    page.get_by_role("button", name="Show how to get here").click()
    page.locator(".cl-fig").wait_for()
    assert_fits(page)
    page.get_by_role("button", name="Close the run").click()
    assert page.locator(".plot").is_visible() and page.locator(".cl-fig").count() == 0


@pytest.mark.slow
def test_game(screen):
    assert_fits(screen(AdversaryGame(Coordinator)))


def test_exercise_counterexample(screen):
    page = screen(Exercise("hand_over"))
    page.get_by_role("button", name="Check").click()
    page.locator(".cl-fig").wait_for()
    assert_fits(page, ".cl-scene")


@pytest.mark.parametrize("size", [{"width": 880, "height": 800}, SCREENS["phone"]], ids=SCREENS)
def test_refutation(show, size):
    widget = Predict("how-many-splits")
    page = show(widget, reduced_motion="reduce", **size)  # A page with figures has no sidebar for its contents.
    wrong = next(i for i, choice in enumerate(widget.payload["choices"]) if choice["wrong"])
    page.locator(f"[data-choice='{wrong}']").click()
    page.locator(".cl-fig").wait_for()
    assert_fits(page, ".cl-result")
