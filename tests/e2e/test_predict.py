"""Browser tests for the Predict, Misconceptions, Review and Overview widgets."""

import pytest

from consensus_book.widgets import Misconceptions, Overview, Predict, Review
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
    return page.locator(".cl-result").inner_text()


def test_answer_is_revealed_after_confidence_rating(ask):
    page = ask("three-and-a-crash")
    assert not page.locator(".cl-confidence").is_visible()
    page.get_by_role("button", name="hear from each other").click()
    assert page.locator(".cl-confidence").is_visible() and not page.locator(".cl-result").is_visible()
    page.get_by_role("button", name="third node to recover").click()  # the choice can still be changed
    page.get_by_role("button", name="Certain").click()
    assert "Surprises like this one" in get_feedback(page) and "exactly two left" in get_feedback(page)
    assert page.evaluate("document.activeElement.className") == "cl-result"


def test_wrong_answers_play_their_refutations(ask):
    page = ask("three-and-a-crash")
    page.get_by_role("button", name="voted the same way").click()
    page.get_by_role("button", name="A guess").click()
    assert "Right" in get_feedback(page) and page.locator(".cl-refutation").count() == 0
    for answer, protocol in (("hear from each other", "MajorityVote"), ("third node to recover", "Coordinator")):
        page.get_by_role("button", name=answer).click()
        page.locator(".cl-refutation .cl-meta", has_text=protocol).wait_for(state="attached")
    page.locator(".cl-refutation").get_by_label("Timeline").press("End")
    assert page.locator(".cl-refutation .cl-chip.violated").count() == 0  # it works without that node


def test_answer_persists_until_reset(ask):
    page = ask("how-many-splits")
    page.locator("input[type=range]").fill("50")
    page.get_by_role("button", name="Fairly sure").click()
    assert "Right." in get_feedback(page)
    page.reload()
    page.locator(".cl-scale").wait_for()
    assert "Right." in get_feedback(page)
    page.get_by_role("button", name="Ask me again").click()
    assert not page.locator(".cl-result").is_visible() and page.locator("output").inner_text() == "?"
    assert page.evaluate("localStorage.getItem('consensus-lab progress')") == '{"answers":{},"read":{}}'


INVALID_STATE = '{"answers": {"three-and-a-crash": {"said": "<b>", "sure": 9, "right": 1, "wrong": 0, "day": 1}}}'


@pytest.mark.parametrize("stored", ["{", "[]", '{"answers": 3}', INVALID_STATE])
def test_ignores_invalid_saved_state(ask, stored):
    page = ask("three-and-a-crash")
    page.evaluate("stored => localStorage.setItem('consensus-lab progress', stored)", stored)
    page.reload()
    page.locator(".cl-question").wait_for()
    assert not page.locator(".cl-result").is_visible()


def test_works_without_storage(page, harness_url):
    open_widget(page, Predict("any-rule"), harness_url, "null")
    page.evaluate("() => { Storage.prototype.setItem = () => { throw new Error('refused') } }")
    page.locator("[data-choice='2']").click()
    page.get_by_role("button", name="Certain").click()
    assert "Right" in get_feedback(page)


def test_answer_by_selecting_node(ask):
    page = ask("whom-to-crash")
    page.locator(".cl-question-stage .node[data-node='6']").click()
    assert "You picked G." in page.locator(".cl-field").inner_text()
    page.get_by_role("button", name="A guess").click()
    assert "Right" in get_feedback(page)


def test_answer_by_selecting_message(ask):
    page = ask("which-message")
    page.locator(".cl-question-stage .msg[data-m='3']").focus()
    page.keyboard.press("Enter")
    assert "Promise, from A to B" in page.locator(".cl-field").inner_text()
    page.get_by_role("button", name="A guess").click()
    page.locator(".cl-refutation q", has_text="Once a majority has promised").wait_for()


def test_answer_by_selecting_step(ask):
    page = ask("when-is-it-settled")
    for _ in range(5):
        page.locator(".cl-question-stage").get_by_label("Next moment").click()
    page.get_by_role("button", name="Pick the current step").click()
    page.get_by_role("button", name="A guess").click()
    assert "You picked step 5." in page.locator(".cl-field").inner_text() and "Right" in get_feedback(page)


def test_keyboard_navigation(ask):
    page = ask("any-rule")
    page.locator("[data-choice='0']").focus()
    for key in ("Tab", "Tab", "Enter", "Tab", "Tab", "Enter"):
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
    page.get_by_role("button", name="Certain").click()
    page.locator(".cl-refutation .cl-fig").wait_for()
    assert axe(page) == []
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")


@pytest.fixture(scope="module")
def beliefs():
    return Misconceptions("voting")


@pytest.fixture
def open_catalog(show, beliefs):
    """Return a function that opens a chapter's misconceptions."""

    def open_catalog(**options):
        page = show(beliefs, request="null", **{"width": 800, "reduced_motion": "reduce", **options})
        page.locator(".cl-belief").first.wait_for()
        return page

    return open_catalog


def test_one_misconception_expands_at_a_time(open_catalog):
    page = open_catalog()
    for name in ("one-message-one-vote", "wait-longer"):
        page.locator(f"[data-belief={name}]").click()
        page.locator(".cl-refuted").get_by_label("Timeline").press("End")
        page.locator(".cl-refuted .cl-chip.violated:visible", has_text="Agreement").wait_for()
        assert page.locator(".cl-refuted").count() == 1
    page.locator("[data-belief=wait-longer]").click()
    assert page.locator(".cl-refuted").count() == 0


def test_url_fragment_opens_misconception(open_catalog):
    page = open_catalog()
    page.evaluate("location.hash = 'better-rule'")
    page.locator("#better-rule .cl-refuted").wait_for()


@pytest.mark.parametrize("options", [{}, PHONE], ids=["wide", "phone"])
def test_catalog_is_accessible_and_fits_viewport(open_catalog, axe, options):
    page = open_catalog(**options)
    page.locator("[data-belief=wait-longer]").click()
    page.locator(".cl-refuted .cl-fig").wait_for()
    assert axe(page) == []
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")


@pytest.fixture
def section(show):
    """Return a function that shows a widget without clearing browser storage."""

    def section(widget, **options):
        page = show(widget, request="null", **{"width": 760, "reduced_motion": "reduce", **options})
        page.locator(f".cl-{widget.kind} section").wait_for()
        return page

    return section


def answer_all(page, choice):
    """Answer every review question with the same choice, and return the prompts."""
    page.locator("[data-do=ask]").click()
    prompts = []
    while page.locator(".cl-prompt").count():
        prompts.append(page.locator(".cl-prompt").inner_text())
        page.locator(f"[data-choice='{choice}']").click()
        page.locator("[data-sure='2']").click()
        page.locator("[data-do=next]").click()
    return prompts


def test_review_repeats_wrong_answers_first(section):
    review = Review("voting")
    first = answer_all(section(review), 0)
    assert len(first) == 3
    stored = section(review).evaluate("JSON.parse(localStorage.getItem('consensus-lab progress')).answers")
    wrong = [
        question["ask"]
        for question in review.payload["questions"]
        if question["name"] in stored and not stored[question["name"]]["right"]
    ]
    assert wrong and answer_all(section(review), 0)[: len(wrong)] == wrong


def test_progress_export_delete_and_import(section, tmp_path):
    answer_all(section(Review("voting")), 0)
    page = section(Overview())
    page.evaluate("localStorage.setItem('consensus-lab passed off_by_one', '{}')")
    page.evaluate("localStorage.setItem('unrelated key', '1')")
    page = section(Overview())
    rows = page.locator(".cl-chapters").inner_text()
    assert "1 of 1 predicted" in rows and "1 of 6 exercises passed" in rows
    with page.expect_download() as saved:
        page.get_by_role("button", name="Export my progress").click()
    saved.value.save_as(tmp_path / "mine.json")
    page.get_by_role("button", name="Delete my progress").click()
    page.get_by_role("button", name="Really delete everything?").click()
    assert "1 of 1 predicted" not in page.locator(".cl-chapters").inner_text()
    assert page.evaluate("Object.keys(localStorage)") == ["unrelated key"]
    page.locator("input[type=file]").set_input_files(tmp_path / "mine.json")
    page.get_by_text("Progress imported.").wait_for()
    assert page.locator(".cl-chapters").inner_text() == rows


@pytest.mark.parametrize("text", ["{", "[]", '{"unrelated key": "1"}', '{"consensus-lab progress": 3}'])
def test_import_rejects_invalid_file(section, tmp_path, text):
    page = section(Overview())
    (tmp_path / "other.json").write_text(text, encoding="utf-8")
    page.locator("input[type=file]").set_input_files(tmp_path / "other.json")
    page.get_by_text("That isn’t a progress file. Choose one exported from this page.").wait_for()
    assert page.evaluate("localStorage.getItem('consensus-lab progress')") is None


@pytest.mark.parametrize("widget", [Review("paxos"), Overview()], ids=repr)
@pytest.mark.parametrize("options", [{}, PHONE], ids=["wide", "phone"])
def test_review_and_overview_are_accessible_and_fit_viewport(section, axe, widget, options):
    page = section(widget, **options)
    assert axe(page) == []
    if widget.kind == "review":
        page.locator("[data-do=ask]").click()
        page.locator("[data-choice='0']").click()
        page.get_by_role("button", name="Certain").click()
        assert axe(page) == []
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
