"""Browser tests for the Predict widget."""

import pytest
from playwright.sync_api import expect

from consensus_book.widgets import Predict
from tests.browser import load_page, scroll_to_widget, slow
from tests.e2e.harness import open_widget

PHONE = {"width": 320, "color_scheme": "dark"}


@pytest.fixture
def ask(show):
    """Return a function that opens a question."""

    def ask(name, **options):
        page = show(Predict(name), request="null", **{"width": 760, "reduced_motion": "reduce", **options})
        page.locator(".cl-question").wait_for()
        return page

    return ask


def get_feedback(page):
    return page.locator(".cl-feedback").inner_text()


def test_answer_is_revealed_after_one_click(ask):
    page = ask("two-clicks")
    assert not page.locator(".cl-result").is_visible()
    page.get_by_role("button", name="their own click").click()
    assert get_feedback(page).startswith("Wrong")
    expect(page.locator(".cl-result")).to_contain_text("the same answer")
    assert page.evaluate("document.activeElement.className") == "cl-result"
    stored = page.evaluate("JSON.parse(localStorage.getItem('consensus-lab predictions'))")
    assert stored == {"two-clicks": {"answer": 1, "correct": False}}


def test_wrong_answers_show_their_refutations(ask):
    page = ask("two-clicks")
    page.get_by_role("button", name="arrives first").click()
    assert "Right" in get_feedback(page) and page.locator(".cl-refutation").count() == 0
    for answer, belief in (
        ("click came first", "sent first"),
        ("their own click", "different answers"),
    ):
        page.get_by_role("button", name=answer).click()
        expect(page.locator(".cl-refutation q")).to_contain_text(belief)
        expect(page.locator(".cl-refutation .cl-fig .node")).to_have_count(3)
    expect(page.locator(".cl-refutation .node[data-state=decided]")).to_have_count(3)
    page.get_by_role("button", name="their own click").click()
    expect(page.locator(".cl-refutation")).to_have_count(0)


@pytest.mark.parametrize("width", [760, 390])
def test_refutation_is_as_wide_as_the_text_and_rests_on_its_key_moment(ask, width):
    page = ask("two-clicks", width=width, reduced_motion="no-preference")
    page.locator("[data-choice='0']").click()
    figure = page.locator(".cl-refutation .cl-fig")
    expect(figure.locator(".cl-narration > [aria-live]")).to_contain_text("B’s got through the network faster")
    assert figure.get_by_role("button", name="Step through").is_visible()
    assert figure.bounding_box()["width"] >= page.locator("#here").bounding_box()["width"] - 8


def test_wrong_answer_is_labeled(ask):
    page = ask("two-clicks")
    page.locator("[data-choice='0']").click()
    expect(page.locator("[data-choice='0']")).to_contain_text("Wrong, but")
    expect(page.get_by_role("button", name="arrives first. correct")).to_be_visible()
    expect(page.locator(".cl-refutation p").first).to_have_text("Misconception: The request that’s sent first wins.")
    expect(page.locator(".cl-refutation q")).to_have_css("font-weight", "400")


@pytest.mark.parametrize("width", [360, slow(1366)])
def test_choice_stays_under_the_thumb_and_holds_its_grade(site, new_page, width):
    page = new_page(width=width, height=640, reduced_motion="reduce")
    load_page(page, f"{site}/book/04_paxos.html")
    question = page.locator(".cl-predict").first
    scroll_to_widget(question)
    question.locator(".cl-choices").wait_for()
    for choice in question.locator(".cl-choice").all():
        choice.evaluate("choice => choice.scrollIntoView({ block: 'center' })")
        choice.hover()
        top = choice.bounding_box()["y"]
        choice.click()
        expect(choice.locator(".cl-feedback")).to_be_in_viewport()
        expect(question.locator(".cl-refutation:not(:has(.cl-fig))")).to_have_count(0)
        assert choice.bounding_box()["y"] == pytest.approx(top, abs=2)
        question.get_by_role("button", name="Ask me again").click()
        expect(question.locator(".cl-prompt").first).to_be_in_viewport()


def test_text_after_an_unanswered_question_is_visible(site, page):
    load_page(page, f"{site}/book/02_voting.html")
    question = page.locator("#is-there-a-better-tie-break-rule > .cell:has(.cl-predict)")
    scroll_to_widget(question)
    expect(question.locator(".cl-question")).to_be_in_viewport()
    expect(question.locator("~ p").first).to_be_visible()


def test_answer_persists_until_reset(ask):
    page = ask("how-many-splits")
    page.get_by_role("button", name="About 50").click()
    assert "Right." in get_feedback(page)
    page.reload()
    page.locator(".cl-feedback").wait_for()
    assert "Right." in get_feedback(page)
    page.get_by_role("button", name="Ask me again").click()
    assert not page.locator(".cl-result").is_visible() and page.locator(".cl-feedback").count() == 0
    assert page.evaluate("localStorage.getItem('consensus-lab predictions')") == "{}"


INVALID_STATE = '{"two-clicks": {"answer": "<b>", "correct": 1}}'


@pytest.mark.parametrize("stored", ["{", "[]", '{"two-clicks": 3}', INVALID_STATE])
def test_ignores_invalid_saved_state(ask, stored):
    page = ask("two-clicks")
    page.evaluate("stored => localStorage.setItem('consensus-lab predictions', stored)", stored)
    page.reload()
    page.locator(".cl-question").wait_for()
    assert not page.locator(".cl-result").is_visible()


def test_works_without_storage(page, harness_url):
    open_widget(page, Predict("any-rule"), harness_url, "null")
    page.evaluate("() => { Storage.prototype.setItem = () => { throw new Error('refused') } }")
    page.locator("[data-choice='2']").click()
    assert "Right" in get_feedback(page)


def test_inspecting_a_message_in_the_explorer_is_not_an_answer(ask):
    page = ask("which-message")
    page.get_by_role("button", name="Explore").click()
    page.locator(".cl-explorer .msg[data-m='3']").press("Enter")
    page.get_by_role("button", name="Back to the text").click()
    expect(page.locator(".cl-result")).to_be_hidden()


def test_answer_by_selecting_message(ask):
    page = ask("which-message")
    page.locator(".cl-question-stage .msg[data-m='3']").focus()
    page.keyboard.press("Enter")
    expect(page.locator(".cl-field")).to_contain_text("Promise, from A to C")
    expect(page.locator(".cl-result")).to_be_focused()
    page.locator(".cl-refutation q", has_text="Once a majority has promised").wait_for()


def test_answer_by_selecting_step(ask):
    page = ask("when-is-it-settled")
    for _ in range(4):
        page.locator(".cl-question-stage").get_by_role("button", name="Next").click()
    page.get_by_role("button", name="Pick the current step").click()
    assert "You picked step 5." in page.locator(".cl-field").inner_text() and "Right" in get_feedback(page)


def test_keyboard_navigation(ask):
    page = ask("any-rule")
    page.locator("[data-choice='0']").focus()
    for key in ("Tab", "Tab", "Enter"):
        page.keyboard.press(key)
    assert "Right" in get_feedback(page)


@pytest.mark.parametrize("options", [{}, PHONE], ids=["wide", "phone"])
def test_question_is_accessible_and_fits_viewport(ask, axe, options):
    page = ask("any-rule", **options)
    assert axe(page) == []
    page.locator("[data-choice='0']").click()
    page.locator(".cl-refutation .cl-fig").wait_for()
    assert axe(page) == []
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
