"""Browser tests for exercises in the built book, checked by Pyodide."""

import pytest
from playwright.sync_api import expect

from consensus_book.exercises import CATALOG
from consensus_book.widgets import Exercise, YourProtocol
from tests.book_package.grading.answers import grade, read_solution
from tests.browser import page_factory, scroll_to_widget, slow
from tests.e2e.editor import (
    check,
    download_code,
    enter_code,
    find_exercise,
    get_headline,
    open_editor,
    wait_for_effects,
)
from tests.e2e.harness import open_widget
from tests.e2e.sharing import explore, press, simulate_branch
from tests.verdict_table import TABLE

FIRST_EXERCISE = CATALOG["single_coordinator"]
FIXED = f"{FIRST_EXERCISE.starter}\n\n{read_solution('single_coordinator')}"
INFINITE_LOOP = FIRST_EXERCISE.starter.replace("self.decide(value)", "sum(iter(int, 1))")  # evades loop guards
# Lets `window.timeout` replace the minute that a request may take.
ADJUSTABLE_TIMEOUT = """{
    const start = setTimeout;
    window.setTimeout = (action, ms, ...rest) => start(action, ms === 60_000 ? window.timeout ?? ms : ms, ...rest);
}"""


@pytest.fixture(scope="module")
def chapter(chromium, site):
    """Open one page for the whole module, so that Pyodide starts only once."""
    with page_factory(chromium) as new_page:
        page = new_page(reduced_motion="reduce")
        page.goto(f"{site}/book/01_consensus.html")
        yield page


@pytest.fixture
def exercise(chapter):
    """Return the first exercise in the book."""
    exercise = find_exercise(chapter, FIRST_EXERCISE.name)
    scroll_to_widget(exercise)
    exercise.locator(".cm-editor").wait_for()
    return exercise


def test_buggy_protocol_fails_and_fixed_one_passes(exercise):
    for notice in "Your code has changed since this check.", "This code has passed.":
        enter_code(exercise, FIRST_EXERCISE.starter)
        check(exercise)
        assert get_headline(exercise) == "Agreement is violated"
        assert exercise.locator(".cl-lines .violated").inner_text().endswith("B proposes blue, no faults")
        enter_code(exercise, "class Unfinished(")
        stage = explore(exercise)
        simulate_branch(stage)  # creates a branch using the code that was checked
        exercise.get_by_role("button", name="Back to the text").click()
        enter_code(exercise, FIXED)
        expect(exercise.get_by_text(notice)).to_be_visible()
        check(exercise)
        assert get_headline(exercise) == "Passed"
        assert exercise.locator(".cl-lines .holds").count() == len(FIRST_EXERCISE.cases)
        assert not exercise.locator(".cl-stale").is_visible()


def test_marks_follow_the_result_and_the_step(show):
    page = show(Exercise("hand_over"), reduced_motion="reduce")
    page.locator(".cm-content").wait_for()

    def list_marked():
        wait_for_effects(page)
        return page.locator(".cm-content .cl-ran").all_inner_texts()

    for word in "pear", "plum", "plum":
        code = CATALOG["hand_over"].starter.replace("self.decide(value)", f"self.decide({word!r})\t# a tab")
        enter_code(page, code)
        check(page)
        marked = list_marked()
        assert word in page.locator(".cl-why").inner_text() and "self.broadcast(Final(value))" in marked[-1]
        page.get_by_role("button", name="Previous step").click()
        assert list_marked() != marked
        page.get_by_role("button", name="Where it went wrong").click()
        assert list_marked() == marked
        enter_code(page, code)  # which changes nothing
        assert list_marked() == marked
        page.keyboard.type("#")
        assert list_marked() == []
        page.keyboard.press("Backspace")
        assert list_marked() == marked


def test_marks_return_with_the_checked_code_of_an_earlier_step(show):
    starter, key = CATALOG["hand_over"].starter, "consensus-lab exercise earlier"
    widget = Exercise("hand_over")
    page = show(widget, payload=widget.payload | {"follows": ["earlier"]}, reduced_motion="reduce")
    page.locator(".cm-content").wait_for()
    check(page)
    edit = "([key, text]) => { localStorage[key] = JSON.stringify({ text }); dispatchEvent(new Event('storage')); }"
    for _ in range(2):
        page.evaluate(edit, [key, f"{starter}# edited"])
        expect(page.locator(".cm-content")).to_contain_text("# edited")
        page.evaluate(edit, [key, starter])
        expect(page.locator(".cm-content")).not_to_contain_text("# edited")
        page.locator(".cm-content .cl-ran").first.wait_for()


def test_page_can_run_protocol_defined_in_chapter(chapter):
    figure = chapter.locator("#failover-and-split-brain [data-widget=figure]")  # runs the chapter's Failover class
    scroll_to_widget(figure)
    figure.locator(".cl-fig").wait_for(state="attached")
    stage = explore(figure)
    simulate_branch(stage)
    figure.get_by_role("button", name="Back to the text").click()


def test_reader_steps_through_a_figure_forks_it_and_checks_an_edit(chapter):
    for widget in chapter.locator("[data-widget=figure]").all():
        scroll_to_widget(widget)
    figure = chapter.get_by_role("group", name="Ask the coordinator")
    caption = figure.locator(".cl-narration > [aria-live]")
    expect(caption).to_contain_text("A's request arrives first")
    press(figure, "Step through")
    expect(caption).to_contain_text("A picks Ada")
    press(figure, "Next")
    expect(caption).to_contain_text("A's request arrives first")

    for node, name in enumerate("AB"):
        figure.locator(f"[data-node='{node}']").click()
        press(figure, "Crash")
        expect(caption).to_contain_text(f"{name} crashes")
        press(figure, "Back to the original run")

    editor = open_editor(chapter, "Coordinator")
    check(editor)
    assert get_headline(editor) == "Termination is violated"
    enter_code(editor, download_code(editor).replace(" if self.value is None", ""))
    check(editor)
    assert get_headline(editor) == "Agreement is violated"
    editor.locator(".cl-close").click()
    editor.wait_for(state="detached")


def test_error_is_shown_at_its_line(exercise):
    for _ in range(2):
        enter_code(exercise, FIRST_EXERCISE.starter.replace("self.decide(value)", "self.decid(value)"))
        check(exercise)
        assert get_headline(exercise).startswith("Error on line")
        assert exercise.locator(".cl-bad-line").inner_text().strip() == "self.decid(value)"
        assert "has no attribute 'decid'" in exercise.locator(".cl-line-error").inner_text()
        enter_code(exercise, "class Handover(:\n    pass")
        assert exercise.locator(".cl-bad-line").count() == 0  # until it is checked again
        exercise.get_by_role("textbox").press("Control+Enter")
        exercise.locator(".cl-line-error", has_text="Syntax error: invalid syntax.").wait_for()
        assert exercise.locator(".cl-scene").is_hidden()


def test_escapes_markup_in_submission(exercise):
    evil = "<img src=x onerror=alert(1)>"
    enter_code(exercise, FIXED.replace("self.decide(value)", f"self.decide({evil!r})").replace("Handover", "Évil"))
    check(exercise)
    assert get_headline(exercise) == "Validity is violated" and evil in exercise.locator(".cl-why").inner_text()
    assert exercise.locator("img[src]").count() == 0  # CodeMirror uses empty images as spacers.


def test_keyboard_can_leave_editor(exercise):
    exercise.get_by_role("textbox").focus()
    exercise.page.keyboard.press("Tab")
    assert exercise.locator(".cm-content").evaluate("box => box.contains(document.activeElement)")
    exercise.page.keyboard.press("Escape")
    exercise.page.keyboard.press("Tab")
    assert exercise.page.evaluate("document.activeElement.textContent") == "Check"


def test_livelock_is_shown_as_violation(page, harness_url):
    open_widget(page, YourProtocol(), harness_url)
    page.locator(".cm-content").wait_for()
    enter_code(page, TABLE["livelock"].source)
    page.get_by_role("button", name="Check").click()
    assert "can repeat forever" in page.locator(".cl-lines .violated").inner_text()
    assert get_headline(page) == "Termination is violated"


def test_failed_assert_is_marked_and_playable(page, harness_url):
    open_widget(page, Exercise("hand_over"), harness_url)
    page.locator(".cm-content").wait_for()
    line = "print('got', value); assert value == 'shipped'"
    enter_code(page, CATALOG["hand_over"].starter.replace("self.decide(value)", line))
    for _ in range(2):
        check(page)
        assert page.locator(".cl-bad-line").inner_text().strip() == line
        assert get_headline(page) == "Assertion is violated"
        page.get_by_role("button", name="Where it went wrong").click()
        page.locator(".cl-scene").get_by_text("It prints “got canceled”").locator("visible=true").first.wait_for()


def test_counterexample_rests_where_it_went_wrong(show):
    page = show(Exercise("hand_over"))
    for _ in range(2):
        check(page)
        step = page.get_by_role("button", name="Where it went wrong").inner_text().split()[-1]
        page.locator(".cl-position", has_text="of").wait_for()
        assert page.locator(".cl-position").inner_text().startswith(f"{step} of")
        assert not page.get_by_role("button", name="Pause").count()


def test_where_it_went_wrong_returns_to_the_run_that_was_checked(show):
    page = show(Exercise("hand_over"), reduced_motion="reduce")
    check(page)
    position = page.locator(".cl-position", has_text="of")
    original = position.inner_text()
    for _ in range(2):
        simulate_branch(explore(page))
        press(page, "Back to the text")
        expect(position).not_to_have_text(original)
        page.get_by_role("button", name="Where it went wrong").click()
        expect(position).to_have_text(original)


def test_code_survives_reload_and_reset_is_undoable(page, harness_url):
    code = page.locator(".cm-content")
    open_widget(page, Exercise("hand_over"), harness_url, request="null")
    code.wait_for()
    for _ in range(2):
        enter_code(page, "# mine")
        page.reload()
        expect(code).to_have_text("# mine")
        page.get_by_role("button", name="Reset").click()
        expect(page.get_by_role("button", name="Restore my code")).to_be_focused()
        assert download_code(page) == CATALOG["hand_over"].starter
        page.reload()  # the backup also survives a reload
        page.get_by_role("button", name="Restore my code").click()
        expect(code).to_have_text("# mine")


@pytest.mark.slow
def test_textarea_fallback_cancel_and_timeout(site, new_page):
    editor_requests = []

    def block_editor(route):
        editor_requests.append(route.request.url)
        route.fulfill(body="", content_type="text/javascript")

    page = new_page(reduced_motion="reduce")
    page.add_init_script(ADJUSTABLE_TIMEOUT)
    page.route("**/*editor-*.js*", block_editor)
    page.goto(f"{site}/book/01_consensus.html")
    page.locator("[data-widget] button:visible").first.wait_for()
    assert editor_requests == []  # the editor loads lazily
    exercise = find_exercise(page, FIRST_EXERCISE.name)
    scroll_to_widget(exercise)
    code = exercise.locator("textarea")
    assert code.input_value() == FIRST_EXERCISE.starter
    code.fill(INFINITE_LOOP)
    exercise.get_by_role("button", name="Check").click()
    exercise.get_by_role("button", name="Cancel").click()
    exercise.get_by_text("Canceled. Nothing has changed.").wait_for()
    code.fill("class Handover(:\n    pass\n")
    check(exercise)
    assert get_headline(exercise) == "Error on line 1" and editor_requests
    selected = "area => area.value.slice(area.selectionStart, area.selectionEnd)"
    assert code.evaluate(selected) == "class Handover(:"
    code.fill(INFINITE_LOOP)
    page.evaluate("window.timeout = 300")
    check(exercise)
    assert "more than 60 seconds, so it was stopped" in exercise.locator(".cl-tools .cl-note").inner_text()
    page.evaluate("delete window.timeout")
    code.fill("while True:\n    pass\n")  # A new worker answers, and this time the loop guard is enough.
    check(exercise)
    exercise.locator(".cl-why", has_text="this loop did not end").wait_for()


def test_hint_is_offered_only_for_a_failure(show, axe):
    page = show(Exercise("single_coordinator"), reduced_motion="reduce")
    page.locator(".cm-content").wait_for()
    page.get_by_role("button", name="Check").click()
    page.locator("summary", has_text="Hint").click()
    assert page.get_by_text("Who could settle which came first?").is_visible() and axe(page) == []
    enter_code(page, read_solution("single_coordinator"))
    page.get_by_role("button", name="Check").click()
    page.locator(".cl-result h4", has_text="Passed").wait_for()
    assert page.locator("summary", has_text="Hint").is_hidden()


def test_top_level_print_is_shown_as_text_even_if_the_code_fails(show, axe):
    page = show(Exercise("hand_over"))
    page.locator(".cm-content").wait_for()
    enter_code(page, "print('<b>one</b>')\nprint('two')\n1 / 0")
    check(page)
    assert get_headline(page) == "Error on line 3"
    assert page.locator(".cl-output pre").text_content() == "<b>one</b>\ntwo\n" and axe(page) == []


def test_step_follows_a_widget_with_its_own_copy_of_the_bundle(page, harness_url):
    """In a notebook, every widget evaluates the bundle again."""
    open_widget(page, Exercise("raft_election"), harness_url)
    page.locator(".cm-content").wait_for()
    page.add_script_tag(url="book.js")
    mount = """payload => void consensusLab.book.mount(
        document.body.appendChild(document.createElement("aside")), "exercise", payload,
        {request: null, load: async name => consensusLab[name]})"""
    page.evaluate(mount, Exercise("raft_replication").payload)
    later = page.locator("aside")
    later.scroll_into_view_if_needed()
    later.locator(".cm-content").wait_for()
    assert len({hint.get_attribute("id") for hint in page.locator(".cl-hint").all()}) == 2
    enter_code(page.locator("#here"), "# one")
    expect(later.locator(".cm-content")).to_have_text("# one")
    later.get_by_role("textbox").press("Control+z")  # The edit wasn't made here.
    assert download_code(later) == "# one"


def test_given_code_is_named_first_and_a_refusal_shows_what_to_restore(page, harness_url):
    open_widget(page, Exercise("pay_once"), harness_url)
    expect(page.locator(".cl-task > .cl-prose")).to_contain_text("leave it as it is: Charge, Receipt and Customer.")
    starter = download_code(page)
    for old, new in ("receipts: list[int] = []", "receipts: list[int] = [1]"), ("after=4", "after=5"):
        enter_code(page, starter.replace(old, new))
        check(page)
        expect(page.locator(".cl-result pre")).to_contain_text(old)
        expect(page.locator(".cl-checked-class")).to_have_count(0)


@pytest.mark.parametrize("name", ["pay_once", slow("off_by_one"), slow("write_paxos")])
def test_downloaded_answer_runs_by_itself(page, harness_url, name):
    open_widget(page, Exercise(name), harness_url, request="null")
    page.locator(".cm-content").wait_for()
    enter_code(page, read_solution(name))  # It uses the starter's imports and classes without defining them.
    code = download_code(page)
    assert code.endswith(read_solution(name))
    assert grade(name, code).passed
    enter_code(page, code)
    assert download_code(page) == code
