"""Browser tests for editing a chapter's listings in the built book."""

import json
import re

import pytest
from book_listings import read_code
from playwright.sync_api import expect

from consensus_book.catalog import LISTINGS
from tests.browser import load_page, page_factory, scroll_to_widget, sweep
from tests.e2e.editor import (
    check,
    download_code,
    enter_code,
    find_buttons,
    get_headline,
    list_font_sizes,
    open_editor,
    wait_for_effects,
)
from tests.e2e.sharing import explore, simulate_branch

CHAPTERS = list(dict.fromkeys(listing.chapter for listing in LISTINGS.values()))
PAXOS = read_code(LISTINGS["Paxos"])
OLDEST_VOTE = PAXOS.replace("max(reported)", "min(reported)")


def close_editor(editor):
    editor.locator(".cl-close").click()
    editor.wait_for(state="detached")


@pytest.fixture(scope="module")
def _paxos_chapter(chromium, site):
    """Open one page for the whole module, so that Pyodide starts only once."""
    with page_factory(chromium) as new_page:
        page = new_page(height=800, reduced_motion="reduce")
        load_page(page, f"{site}/book/04_paxos.html")
        yield page


@pytest.fixture
def chapter(_paxos_chapter):
    yield _paxos_chapter
    _paxos_chapter.evaluate("document.querySelector('.cl-listing-dialog')?.close()")
    _paxos_chapter.locator(".cl-listing-dialog").wait_for(state="detached")
    _paxos_chapter.evaluate("localStorage.clear(); dispatchEvent(new StorageEvent('storage'))")


def test_violation_opens_at_the_edited_line(chapter, axe):
    editor = open_editor(chapter, "Paxos")
    downloaded = download_code(editor)
    assert downloaded.endswith(f"# Your code.\n{PAXOS}")
    assert "from consensus_lab import Message, Node" in downloaded
    for code in OLDEST_VOTE, f"{OLDEST_VOTE}\n# again":
        enter_code(editor, code)
        check(editor)
        assert get_headline(editor) == "Agreement is violated"
        line = editor.locator(".cl-ran", has_text="(reported)[1]")
        expect(line.locator(".cl-changed")).to_have_text("min")
        expect(line.locator(".cl-values")).to_have_text("red")
        expect(line).to_be_in_viewport()
        expect(editor.locator(".cl-transport")).to_be_in_viewport(ratio=1)
        assert axe(chapter, ".cl-listing-dialog") == []
        editor.get_by_role("button", name="Next").click()
        expect(line).to_have_count(0)
        editor.get_by_role("button", name="Where it went wrong").click()
        expect(line).to_have_count(1)

        stage = explore(editor)  # forks run the edited code
        simulate_branch(stage)
        chapter.keyboard.press("Escape")
        editor.locator(".cl-explorer").wait_for(state="hidden")
        enter_code(editor, code + "\n")
        expect(editor.locator(".cl-ran")).to_have_count(0)
        expect(editor.locator(".cl-stale")).to_be_visible()


def test_each_suggestion_marks_the_lines_that_ran(chapter):
    editor = open_editor(chapter, "Paxos")
    for index in 1, 3, 1, 3:  # The second opens at a restart, which runs no lines.
        editor.get_by_label("Start from").select_option(index=index)
        wait_for_effects(chapter)
        assert editor.locator(".cl-ran").count()


@pytest.mark.slow
def test_doing_nothing_is_not_a_success(chapter):
    editor = open_editor(chapter, "Paxos")
    enter_code(editor, PAXOS.replace("self.broadcast(Prepare(self.ballot))", "pass"))
    check(editor)
    assert editor.locator(".cl-result").get_attribute("data-kind") == "violated"


@pytest.mark.slow
def test_correct_code_shows_what_was_checked_and_a_run(chapter):
    editor = open_editor(chapter, "TakesOver")
    check(editor)
    assert editor.locator(".cl-result").get_attribute("data-kind") == "holds"
    lines = [f"{item.about}; at most 1 timeout (complete search of" for item in LISTINGS["TakesOver"].requirements]
    expect(editor.locator(".cl-lines li")).to_have_count(len(lines))
    expect(editor.locator(".cl-lines li")).to_contain_text(lines)
    editor.locator(".cl-fig").wait_for()


@pytest.mark.slow
def test_edit_is_kept_and_marked_while_the_chapter_shows_the_original(site, page):
    load_page(page, f"{site}/book/04_paxos.html")
    editor = open_editor(page, "Paxos")
    enter_code(editor, "# mine")
    for index in 1, 2:  # Looking at suggestions changes nothing.
        editor.get_by_label("Start from").select_option(index=index)
    close_editor(editor)
    page.reload()
    buttons = find_buttons(page, "Paxos")
    expect(buttons.locator("button:has(.cl-edited:visible)")).to_have_text(["EditEdited"])
    assert page.locator(".cell:has([data-widget=listing]) pre").first.inner_text().strip() == PAXOS
    editor = open_editor(page, "Paxos")
    editor.get_by_role("button", name="Reset").click()
    close_editor(editor)
    expect(buttons.locator(".cl-edited:visible")).to_have_count(0)
    editor = open_editor(page, "Paxos")
    editor.get_by_role("button", name="Restore my code").click()
    assert download_code(editor) == "# mine"


def test_draft_of_a_suggested_edit_survives_a_new_wording(site, page):
    question = LISTINGS["Coordinator"].suggestions[0].question
    page.goto(f"{site}/book/glossary.html")
    stored = ["consensus-lab exercise Coordinator take-every-request", json.dumps({"text": "# mine"})]
    page.evaluate("stored => localStorage.setItem(...stored)", stored)
    load_page(page, f"{site}/book/01_consensus.html")
    assert download_code(open_editor(page, "Coordinator", question)) == "# mine"

    def reword(route):
        response = route.fetch()
        route.fulfill(response=response, body=response.text().replace(question, "Reworded?"))

    page.route(re.compile(r"consensus\.html|listing_Coordinator"), reword)
    page.goto("about:blank")
    load_page(page, f"{site}/book/01_consensus.html")
    expect(find_buttons(page, "Coordinator").locator("button:has(.cl-edited)")).to_have_text("Reworded?Edited")
    editor = open_editor(page, "Coordinator", "Reworded?")
    assert download_code(editor) == "# mine" and "Reworded? (edited)" in editor.get_by_label("Start from").inner_text()


HOLD_REQUESTS_AFTER_A_RESULT = """() => {
    const { postMessage } = Worker.prototype;
    Worker.prototype.postMessage = function (message) {
        window.release = () => postMessage.call(this, message);
        if (!document.querySelector(".cl-work .cl-result:not(:has(.cl-stale))")) release();
    };
}"""


def test_new_failure_shows_at_once_and_keeps_its_step_when_the_other_lines_come(site, page):
    load_page(page, f"{site}/book/01_consensus.html")
    page.evaluate(HOLD_REQUESTS_AFTER_A_RESULT)
    editor = open_editor(page, "Coordinator")
    code = LISTINGS["Coordinator"].suggestions[0].apply(read_code(LISTINGS["Coordinator"]))
    for comment in "# once", "# again":
        enter_code(editor, f"{code}\n{comment}")
        editor.get_by_role("button", name="Check").click()
        expect(editor.locator(".cl-lines li")).to_have_count(1)
        assert get_headline(editor) == "Agreement is violated"
        editor.get_by_role("button", name="Previous step").click()
        expect(editor.locator(".cl-position")).to_have_text("3 of 4")
        figure = editor.locator(".cl-scene").element_handle()
        page.evaluate("release()")
        expect(editor.locator(".cl-lines li")).to_have_count(2)
        expect(editor.get_by_role("button", name="Check")).to_be_visible()
        assert figure.is_visible() and editor.locator(".cl-position").inner_text() == "3 of 4"


def test_back_closes_explore_and_then_the_editor(site, page):
    page.goto(f"{site}/book/glossary.html")
    load_page(page, f"{site}/book/01_consensus.html")
    close_editor(open_editor(page, "Coordinator"))  # This must leave no entry in the history.
    editor = open_editor(page, "Coordinator", LISTINGS["Coordinator"].suggestions[0].question)
    editor.get_by_role("button", name="Explore").click()
    for dialogs in 2, 1:
        expect(page.locator("dialog[open]")).to_have_count(dialogs)
        page.evaluate("history.back()")
    editor.wait_for(state="detached")
    assert page.url.endswith("/01_consensus.html")
    page.evaluate("history.back()")
    page.wait_for_url("**/glossary.html")


def test_each_draft_keeps_its_undo_history(chapter):
    editor = open_editor(chapter, "Paxos")
    for index in 0, 1:
        editor.get_by_label("Start from").select_option(index=index)
        enter_code(editor, f"# draft {index}")
        enter_code(editor, "# replaced")
    close_editor(editor)
    editor = open_editor(chapter, "Paxos")
    for key, expected in ("Control+z", "# draft {}"), ("Control+y", "# replaced"):
        for index in 0, 1:
            editor.get_by_label("Start from").select_option(index=index)
            editor.get_by_role("textbox").press(key)
            expect(editor.locator(".cm-content")).to_have_text(expected.format(index))


def test_unsaved_edit_survives_closing_the_editor(site, page):
    load_page(page, f"{site}/book/01_consensus.html")
    page.evaluate("() => { Storage.prototype.setItem = () => { throw new Error('full'); }; }")
    editor = open_editor(page, "Coordinator")
    enter_code(editor, "# mine")
    close_editor(editor)
    expect(find_buttons(page, "Coordinator")).to_contain_text("can't save your changes")
    editor = open_editor(page, "Coordinator")
    assert download_code(editor) == "# mine"
    expect(editor.locator(".cl-save-warning")).to_contain_text("can't save your code")


@pytest.mark.slow
def test_figure_leads_to_the_same_editor(chapter):
    editor = open_editor(chapter, "Paxos")
    enter_code(editor, "# mine")
    chapter.keyboard.press("Escape")  # This leaves the editor, not the dialog.
    chapter.keyboard.press("Tab")
    expect(editor.get_by_role("button", name="Check")).to_be_focused()
    chapter.keyboard.press("Escape")
    editor.wait_for(state="detached")
    expect(find_buttons(chapter, "Paxos").get_by_role("button").first).to_be_focused()
    figure = chapter.locator("#the-paxos-algorithm [data-widget=figure]")
    scroll_to_widget(figure)
    figure.get_by_role("button", name="Edit code").click()
    expect(editor.locator(".cm-content")).to_have_text("# mine")


@pytest.mark.parametrize("chapter_name", sweep(CHAPTERS, CHAPTERS[0]))
def test_suggestions_play_on_a_phone_without_python(chapter_name, site, new_page):
    page, requests = new_page(width=390, height=844, has_touch=True, reduced_motion="reduce"), []
    page.on("request", lambda request: requests.append(request.url))
    load_page(page, f"{site}/book/{chapter_name}.html")
    assert not [url for url in requests if "listing_" in url or "editor-" in url]
    for listing in (listing for listing in LISTINGS.values() if listing.chapter == chapter_name):
        for suggestion in listing.suggestions:
            editor = open_editor(page, listing.name, suggestion.question)
            expect(editor.locator(".cl-fig")).to_be_in_viewport()
            expect(editor.locator(".cl-result h4")).to_be_in_viewport()
            editor.evaluate("dialog => dialog.scrollTo(0, 0)")
            expect(editor.locator(".cl-changed, .cl-ran").locator("visible=true").first).to_be_attached()
            assert editor.evaluate("dialog => dialog.scrollWidth <= dialog.clientWidth")
            assert min(list_font_sizes(editor)) >= 16
            close_editor(editor)
    assert not [url for url in requests if "pyodide" in url]


def test_suggestion_has_the_same_short_caption_on_a_phone_and_a_laptop(site, new_page):
    captions = []
    for width in 390, 1440:
        page = new_page(width=width, height=800, reduced_motion="reduce")
        load_page(page, f"{site}/book/04_paxos.html")
        editor = open_editor(page, "Paxos", LISTINGS["Paxos"].suggestions[0].question)
        expect(editor.locator(".cl-narration")).to_contain_text("A has two promises", use_inner_text=True)
        captions.append(editor.locator(".cl-narration").inner_text().split())
    assert captions[0] == captions[1]


def test_figure_inside_a_question_has_no_edit_button(page, site):
    load_page(page, f"{site}/book/01_consensus.html")
    question = page.locator("[data-widget=predict]").first
    scroll_to_widget(question)
    question.locator("[data-choice='0']").click()
    question.get_by_role("button", name="Explore").wait_for()
    assert question.get_by_role("button", name="Edit code").count() == 0


def test_first_screen_links_to_a_suggested_edit_and_keeps_the_draft(site, new_page):
    page = new_page(reduced_motion="reduce")
    load_page(page, f"{site}/book/04_paxos.html")
    enter_code(open_editor(page, "Paxos"), f"{PAXOS}\n# mine")
    load_page(page, f"{site}/book/00_intro.html")
    page.get_by_role("link", name="break Paxos").click()
    editor = page.locator(".cl-listing-dialog")
    assert get_headline(editor) == "Agreement is violated" and download_code(editor).endswith(OLDEST_VOTE)
    close_editor(editor)
    assert download_code(open_editor(page, "Paxos")).endswith(f"{PAXOS}\n# mine")


# Return how far each wrapped line's later rows start to the right of its first character.
MEASURE_HANGING_INDENTS = """lines => lines.flatMap(line => {
    const range = new Range(), texts = document.createTreeWalker(line, NodeFilter.SHOW_TEXT);
    while (texts.nextNode() && !texts.currentNode.data.trim());
    range.selectNodeContents(line);
    range.setStart(texts.currentNode, texts.currentNode.data.search(/\\S/));
    const [first, ...rest] = range.getClientRects();
    return rest.filter(({ top }) => top >= first.bottom).map(({ left }) => left - first.left);
})"""


def test_listings_wrap_with_a_hanging_indent_on_a_phone(site, new_page):
    page = new_page(width=390)
    load_page(page, f"{site}/book/04_paxos.html")
    assert page.locator(".bd-article pre").evaluate_all("all => all.every(pre => pre.scrollWidth <= pre.clientWidth)")
    listing = page.locator(".cell_input pre", has_text="class Paxos(")
    assert listing.text_content() == f"{PAXOS}\n"  # which the Copy button copies
    indents = listing.locator(".line").evaluate_all(MEASURE_HANGING_INDENTS)
    assert len(indents) > 10 and min(indents) > 20
