"""Browser tests for the widgets in the built Paxos chapter, using Pyodide."""

import pytest

from consensus_book.exercises import CATALOG
from tests.browser import scroll_to_widget
from tests.e2e.editor import check, enter_code, find_exercise, get_headline
from tests.e2e.sharing import explore


@pytest.mark.slow
def test_wrong_answer_shows_counterexample(site, new_page):
    page = new_page(reduced_motion="reduce")
    page.goto(f"{site}/book/04_paxos.html")
    exercise = find_exercise(page, "withdraw")
    scroll_to_widget(exercise)
    exercise.get_by_role("heading", name=CATALOG["withdraw"].title).wait_for()
    exercise.locator(".cm-editor").wait_for()
    enter_code(exercise, CATALOG["withdraw"].starter)
    check(exercise)
    assert get_headline(exercise) == "Withdrawal is violated"
    stage = explore(exercise)
    stage.get_by_label("Timeline").press("End")
    stage.locator(".cl-chip.violated", has_text="Withdrawal").wait_for()
