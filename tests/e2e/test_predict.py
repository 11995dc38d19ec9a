"""Browser tests for the Predict and Review widgets."""

import pytest

from consensus_book.widgets import Predict, Review
from tests.e2e.harness import open_widget

PHONE = {"width": 320, "color_scheme": "dark"}
CHECK = "button:text('Check my prediction')"


@pytest.fixture
def ask(show):
    """Return a function that opens a question."""

    def ask(name, **options):
        page = show(Predict(name), request="null", **{"width": 760, "reduced_motion": "reduce", **options})
        page.locator(".cl-question").wait_for()
        return page

    return ask


def get_feedback(page):
    return page.locator(".cl-result").inner_text()


def test_answer_is_revealed_after_one_click(ask):
    page = ask("three-and-a-crash")
    assert not page.locator(".cl-result").is_visible() and not page.locator(CHECK).is_visible()
    page.get_by_role("button", name="third node to recover").click()
    assert get_feedback(page).startswith("No") and "exactly two left" in get_feedback(page)
    assert page.evaluate("document.activeElement.className") == "cl-result"
    stored = page.evaluate("JSON.parse(localStorage.getItem('consensus-lab predictions'))")
    assert stored == {"three-and-a-crash": {"answer": 2, "correct": False}}


def test_wrong_answers_play_their_refutations(ask):
    page = ask("three-and-a-crash")
    page.get_by_role("button", name="voted the same way").click()
    assert "Right" in get_feedback(page) and page.locator(".cl-refutation").count() == 0
    for answer, protocol in (("hear from each other", "MajorityVote"), ("third node to recover", "Coordinator")):
        page.get_by_role("button", name=answer).click()
        page.locator(".cl-refutation .cl-meta", has_text=protocol).wait_for(state="attached")
    page.locator(".cl-refutation").get_by_label("Timeline").press("End")
    assert page.locator(".cl-refutation .cl-chip.violated").count() == 0  # it works without that node


def test_answer_persists_until_reset(ask):
    page = ask("how-many-splits")
    page.locator("input[type=range]").fill("50")
    page.locator(CHECK).click()
    assert "Right." in get_feedback(page)
    page.reload()
    page.locator(".cl-scale").wait_for()
    assert "Right." in get_feedback(page)
    page.get_by_role("button", name="Ask me again").click()
    assert not page.locator(".cl-result").is_visible() and page.locator("output").inner_text() == "?"
    assert page.evaluate("localStorage.getItem('consensus-lab predictions')") == "{}"


INVALID_STATE = '{"three-and-a-crash": {"answer": "<b>", "correct": 1}}'


@pytest.mark.parametrize("stored", ["{", "[]", '{"three-and-a-crash": 3}', INVALID_STATE])
def test_ignores_invalid_saved_state(ask, stored):
    page = ask("three-and-a-crash")
    page.evaluate("stored => localStorage.setItem('consensus-lab predictions', stored)", stored)
    page.reload()
    page.locator(".cl-question").wait_for()
    assert not page.locator(".cl-result").is_visible()


def test_works_without_storage(page, harness_url):
    open_widget(page, Predict("any-rule"), harness_url, "null")
    page.evaluate("() => { Storage.prototype.setItem = () => { throw new Error('refused') } }")
    page.locator("[data-choice='2']").click()
    assert "Right" in get_feedback(page)


def test_answer_by_selecting_node(ask):
    page = ask("whom-to-crash")
    page.locator(".cl-question-stage .node[data-node='6']").click()
    assert "You picked G." in page.locator(".cl-field").inner_text()
    page.locator(CHECK).click()
    assert "Right" in get_feedback(page)


def test_answer_by_selecting_message(ask):
    page = ask("which-message")
    page.locator(".cl-question-stage .msg[data-m='3']").focus()
    page.keyboard.press("Enter")
    assert "Promise, from A to B" in page.locator(".cl-field").inner_text()
    page.locator(CHECK).click()
    page.locator(".cl-refutation q", has_text="Once a majority has promised").wait_for()


def test_answer_by_selecting_step(ask):
    page = ask("when-is-it-settled")
    for _ in range(5):
        page.locator(".cl-question-stage").get_by_label("Next moment").click()
    page.get_by_role("button", name="Pick the current step").click()
    assert "You picked step 5." in page.locator(".cl-field").inner_text() and "Right" in get_feedback(page)


def test_keyboard_navigation(ask):
    page = ask("any-rule")
    page.locator("[data-choice='0']").focus()
    for key in ("Tab", "Tab", "Enter"):
        page.keyboard.press(key)
    assert "Right" in get_feedback(page)


@pytest.mark.parametrize(
    "name, options",
    [("any-rule", {}), ("any-rule", PHONE), ("how-many-splits", PHONE)],
    ids=["choice", "choice on a phone", "number on a phone"],
)
def test_question_is_accessible_and_fits_viewport(ask, axe, name, options):
    page = ask(name, **options)
    assert axe(page) == []
    if name == "any-rule":
        page.locator("[data-choice='0']").click()
    else:
        page.locator("input").fill("3")
        page.locator(CHECK).click()
    page.locator(".cl-refutation .cl-fig").wait_for()
    assert axe(page) == []
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")


@pytest.mark.parametrize("options", [{}, PHONE], ids=["wide", "phone"])
def test_review_gives_feedback_and_a_score(show, axe, options):
    review = Review("voting")
    page = show(review, request="null", **{"width": 760, **options})
    page.get_by_role("button", name="Ask me").click()
    for number, question in enumerate(review.payload["questions"]):
        correct = [choice["correct"] for choice in question["choices"]].index(True)
        page.locator(f"[data-choice='{correct if number % 2 else (correct + 1) % 3}']").click()
        assert page.locator(".cl-feedback").inner_text().startswith("Right" if number % 2 else "No")
        assert question["why"] in page.locator(".cl-question").inner_text()
        assert page.locator("[data-choice]:enabled").count() == 0
        if number == 0:
            assert axe(page) == [] and page.evaluate("document.documentElement.scrollWidth <= innerWidth")
        page.locator("[data-do=next]").click()
    assert page.locator(".cl-question p").inner_text() == "2 of 5 right."
