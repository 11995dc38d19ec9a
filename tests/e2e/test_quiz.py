"""Browser test for the Quiz widget."""

import pytest
from playwright.sync_api import expect

from consensus_book.chapters.posttest import POSTTEST
from consensus_book.widgets import Predict, Quiz
from tests.e2e.harness import open_widget


def test_complete_quiz_by_keyboard_across_reload(show, axe):
    page = show(Quiz(), request="null", width=390, color_scheme="dark")
    page.locator(".cl-quiz").get_by_role("button", name="Begin").focus()
    press(page, "Begin")
    for number, question in enumerate(POSTTEST):
        if number == 5:
            page.reload()
            page.locator(".cl-quiz").get_by_role("button", name="Continue").focus()
            press(page, "Continue")
        press(page, question.answer if number % 2 else "I don’t know.")
        press(page, "Next" if number < 9 else "Done")
    assert "5 of 10 right." in page.locator(".cl-feedback").inner_text()
    assert page.locator(".cl-topics [data-correct]").count() == 5
    page.locator(".cl-topics summary").first.press("Enter")
    assert "You said: I don’t know." in page.locator(".cl-topics li").first.inner_text()
    assert axe(page) == [] and page.evaluate("document.documentElement.scrollWidth <= innerWidth")
    press(page, "Delete my answers")
    press(page, "Really delete them?")
    page.reload()
    page.get_by_role("button", name="Begin").wait_for()


@pytest.mark.parametrize(("width", "height"), [(1280, 800), (360, 480)])
def test_next_never_uncovers_a_choice_and_each_screen_is_in_view(show, width, height):
    page = show(Quiz(), request="null", width=width, height=height)
    page.add_style_tag(content="body { padding-block: 100vh }")
    page.get_by_role("button", name="Begin").click()
    for _ in POSTTEST:
        expect(page.locator(".cl-prompt")).to_be_in_viewport(ratio=0.99)
        expect(page.locator("[aria-pressed=true]")).to_have_count(0)
        last = page.locator("[data-choice]").last
        last.evaluate("choice => choice.scrollIntoView({ block: 'center' })")
        last.click()
        box = page.locator("[data-do=next]").bounding_box()
        x, y = box["x"] + box["width"] / 2, box["y"] + box["height"] / 2
        page.mouse.click(x, y)
        assert not page.evaluate("([x, y]) => !!document.elementFromPoint(x, y).closest('[data-choice]')", [x, y])
    expect(page.locator(".cl-feedback")).to_be_in_viewport(ratio=0.99)


def test_answer_changes_no_other_in_storage(show):
    page = show(Quiz(), request="null")
    page.get_by_role("button", name="Begin").click()
    # Another tab answers the last question, and then deletes every answer.
    for question, other in zip(POSTTEST, [{POSTTEST[-1].name: {"answer": 0, "correct": False}}, {}]):
        page.evaluate("other => localStorage.setItem('consensus-lab quiz', JSON.stringify(other))", other)
        page.locator("[data-choice]").first.click()
        page.get_by_role("button", name="Next").click()
        assert set(page.evaluate("JSON.parse(localStorage.getItem('consensus-lab quiz'))")) == {question.name, *other}


@pytest.mark.parametrize("misses_events", [False, True])
def test_older_tab_shows_a_finished_quiz_and_leaves_it_alone(page, harness_url, misses_events):
    if misses_events:
        page.add_init_script("addEventListener('storage', event => event.stopImmediatePropagation())")
    newer = page.context.new_page()
    for tab in page, newer:
        open_widget(tab, Quiz(), harness_url, request="null")
        tab.get_by_role("button", name="Begin").click()
    for question in POSTTEST:
        newer.get_by_role("button", name=question.answer, exact=True).click()
        newer.locator("[data-do=next]").click()
    if misses_events:
        page.get_by_role("button", name="I don’t know.").click()
    expect(page.locator(".cl-feedback")).to_have_text("10 of 10 right.")
    newer.reload()
    expect(newer.locator(".cl-feedback")).to_have_text("10 of 10 right.")
    page.get_by_role("button", name="Delete my answers").click()
    page.get_by_role("button", name="Really delete them?").click()
    expect(newer.get_by_role("button", name="Begin")).to_be_visible()


def test_older_tab_shows_a_prediction(page, harness_url):
    newer = page.context.new_page()
    for tab in page, newer:
        open_widget(tab, Predict("any-rule"), harness_url, request="null")
    for index in 0, 1:
        newer.locator("[data-choice]").nth(index).click()
        expect(page.locator("[data-choice]").nth(index).locator(".cl-feedback")).to_be_visible()
        newer.get_by_role("button", name="Ask me again").click()
        expect(page.locator(".cl-feedback")).to_have_count(0)


def press(page, text):
    """Tab to the button with the given text and press it."""
    while page.evaluate("document.activeElement.textContent") != text:
        page.keyboard.press("Tab")
    page.keyboard.press("Enter")
