"""Browser tests for the Challenges page in the built book, checked by Pyodide."""

import re

import pytest
from bs4 import BeautifulSoup
from playwright.sync_api import expect

from consensus_book.chapters.replication.raft_lab.widget import SECTIONS
from consensus_book.exercises import CATALOG
from tests.book_package.challenges.raft_matrix import edit
from tests.book_package.challenges.raft_mistakes import MISTAKES
from tests.book_package.grading.answers import read_solution
from tests.browser import scroll_to_widget, slow
from tests.e2e.editor import check, download_code, enter_code, find_exercise
from tools.notebooks import BOOK

RAFT_STEPS = "raft_election", "raft_replication", "raft_commit", "write_raft"


@pytest.fixture
def challenges(site, new_page):
    page = new_page(reduced_motion="reduce")
    page.goto(f"{site}/book/challenges.html")
    return page


def open_task(page, name):
    widget = find_exercise(page, name)
    scroll_to_widget(widget)
    widget.locator(".cm-editor").wait_for()
    expect(widget.locator(".cl-task")).to_have_accessible_name(CATALOG[name].title)
    return widget


@pytest.mark.slow
def test_each_raft_step_starts_from_the_one_before(challenges):
    first, second, third, last = (open_task(challenges, name) for name in RAFT_STEPS)
    enter_code(first, "# one")
    expect(last.locator(".cm-content")).to_have_text("# one")
    enter_code(second, "# two")
    enter_code(first, "# one, fixed")
    challenges.reload()
    first, second, third, last = (open_task(challenges, name) for name in RAFT_STEPS)
    for step, code in (first, "# one, fixed"), (second, "# two"), (third, "# two"), (last, "# two"):
        expect(step.locator(".cm-content")).to_have_text(code)
    second.get_by_role("button", name="Reset").click()
    expect(last.locator(".cm-content")).to_have_text("# one, fixed")
    second.get_by_role("button", name="Restore my code").click()
    expect(last.locator(".cm-content")).to_have_text("# two")


@pytest.mark.slow
@pytest.mark.parametrize("name", ["write_paxos", "write_raft"])
def test_solution_passes_and_progress_is_shown(challenges, name):
    task, count = open_task(challenges, name), len(CATALOG[name].cases)
    enter_code(task, read_solution(name))
    task.locator(".cl-tools .cl-note").evaluate(
        "note => new MutationObserver(() => (window.notes += note.textContent)).observe(note, {childList: true})"
    )
    task.get_by_role("button", name="Check").click()
    expect(task.locator(".cl-result h4")).to_have_text("Passed")
    expect(task.locator(".cl-lines .holds")).to_have_count(count)
    assert all(f"Check {i + 1} of {count}" in challenges.evaluate("notes") for i in range(count))
    task.locator(".card-frame").first.wait_for()
    expect(task.locator(".cl-cards").get_by_text("StartSignal")).to_have_count(0)


@pytest.mark.slow
def test_counterexample_plays_beside_the_code_with_a_hint(challenges):
    task = open_task(challenges, "write_raft")
    enter_code(task, read_solution("write_raft").replace('"voted_for", ', ""))  # It forgets its vote.
    for _ in range(2):
        check(task)
        task.locator(".cl-fig").wait_for()
        task.locator("summary", has_text="Hint").click()
        expect(task.locator(".cl-result details p")).to_contain_text("its vote must survive a crash")
        expect(task.locator(".cl-ran").first).to_be_visible()
        step = task.locator(".cl-result details .cl-step").first
        step.click()
        expect(task.locator(".cl-position")).to_have_text(re.compile(f"^{step.inner_text().split()[1]} of"))


def open_full_window(task):
    task.get_by_role("button", name="Full window").click()
    dialog = task.locator(".cl-workspace")
    dialog.locator(".cm-editor").wait_for()
    return dialog


@pytest.mark.parametrize("width", [1280, slow(1440)])
def test_full_window_has_room_and_keeps_the_code_and_the_place(challenges, axe, width):
    challenges.set_viewport_size({"width": width, "height": 800})
    task = open_task(challenges, "write_raft")
    enter_code(task, "# before")
    for _ in range(2):
        button = task.get_by_role("button", name="Full window")
        button.scroll_into_view_if_needed()
        position = button.bounding_box()["y"]
        dialog = open_full_window(task)
        expect(dialog.get_by_role("tabpanel")).to_contain_text("Now crashed servers come back")
        enter_code(dialog, f"{'x' * 90}\nx")
        long, short = (line.bounding_box()["height"] for line in dialog.locator(".cm-line").all())
        assert long == short and dialog.get_by_role("tabpanel").bounding_box()["width"] >= 570 and axe(challenges) == []
        dialog.get_by_role("button", name="Back to the text").click()
        expect(button).to_be_focused()
        task.locator(".cm-content").press("Control+z")
        expect(task.locator(".cm-content")).to_have_text("# before")
        assert button.bounding_box()["y"] == pytest.approx(position, abs=50)


@pytest.mark.slow
def test_full_window_shows_each_result_with_its_prints(challenges):
    dialog = open_full_window(open_task(challenges, "raft_election"))
    vote = "self.voted_for = candidate"
    enter_code(dialog, read_solution("raft_election").replace(vote, "print('<b>granted</b>', '.' * 300)"))
    for _ in range(2):
        dialog.get_by_role("tab", name="Task").click()
        check(dialog)
        expect(dialog.locator(".cl-result h4")).to_have_text("Election Safety is violated")
        expect(dialog.locator(".cm-line:has-text('print(') + .cl-printed")).to_have_text(f"<b>granted</b> {'.' * 300}")


@pytest.mark.slow
def test_pass_offers_the_playground_and_a_script(challenges):
    task = open_task(challenges, "write_raft")
    enter_code(task, read_solution("write_raft"))
    check(task)
    for is_reloaded in False, True:
        if is_reloaded:
            challenges.reload()
            task = open_task(challenges, "write_raft")
        task.get_by_text("Run it on real processes").click()
        expect(task.locator(".cl-reward pre")).to_contain_text("Cluster(MyRaft, n=3)")
        expect(task.get_by_role("button", name="Next challenge")).to_have_count(0)
        task.get_by_role("button", name="Run it in the playground").click()
        lab = task.locator(".cl-playground")
        lab.get_by_text("Running your Raft").wait_for()
        lab.get_by_role("button", name="Next step").click()
        expect(lab.locator(".cl-line.key")).to_contain_text("election")
        task.get_by_role("button", name="Back to your code").click()
        expect(lab).to_have_count(0)


@pytest.mark.slow
def test_playground_runs_the_saved_draft_and_stops_at_its_error(challenges, site):
    lab = challenges.context.new_page()
    lab.goto(f"{site}/book/raft_playground.html")
    lab.get_by_role("button", name="More…").click()
    expect(lab.get_by_role("button", name="Run your Raft")).to_have_count(0)
    task, solution = open_task(challenges, "raft_election"), read_solution("raft_election")
    enter_code(task, solution.replace("self.current_term += 1", "while True: pass"))
    lab.get_by_role("button", name="Run your Raft").click()
    lab.get_by_text("Running your Raft").wait_for()
    link = lab.locator(".cl-running").get_by_role("link", name=CATALOG["raft_election"].title)
    expect(link).to_have_attribute("href", "./challenges.html#leader-election")
    expect(lab.get_by_label("Rule turned off")).to_have_count(0)
    expect(lab.locator(".cl-violation")).to_contain_text("did not end")
    expect(lab.locator(".cl-line.key")).to_contain_text("while True")
    enter_code(task, solution)
    lab.get_by_role("button", name="Run your latest draft").click()
    expect(lab.locator(".cl-violation")).to_be_empty()
    lab.get_by_role("button", name="More…").click()
    lab.get_by_role("button", name="Run the book’s Raft").click()
    expect(lab.get_by_label("Rule turned off")).to_be_visible()


def test_links_to_references_and_challenges_resolve(book):
    for _, file in {exercise.reference for exercise in CATALOG.values() if exercise.reference}:
        assert (BOOK / file).exists(), f"an exercise's reference must be a file in book/, got {file}; correct it"
    soup = BeautifulSoup((book / "book/challenges.html").read_text(encoding="utf-8"), "html.parser")
    for name, section in SECTIONS.items():
        assert CATALOG[name].title in str(soup.find(id=section)), (
            f"challenges.html must have {name} in the section {section!r}; correct SECTIONS in raft_lab/widget.py"
        )


def test_pass_is_remembered_with_its_code_and_leads_to_the_next_challenge(challenges):
    task = open_task(challenges, "off_by_one")
    check(task)
    expect(task.locator(".cl-passed")).to_have_count(0)
    enter_code(task, read_solution("off_by_one"))
    check(task)
    expect(task.locator(".cl-passed")).to_be_visible()
    challenges.reload()
    task = open_task(challenges, "off_by_one")
    expect(challenges.locator(".cl-passed")).to_have_count(1)
    following = find_exercise(challenges, "split_vote")
    for is_full_window in False, True, True:
        workspace = open_full_window(task) if is_full_window else task
        workspace.get_by_role("button", name="Next challenge").click()
        expect(following).to_be_focused()
        expect(following.locator(".cl-title")).to_be_in_viewport()
        expect(task.locator(".cl-title")).not_to_be_in_viewport()
    task.locator(".cm-content").press("x")
    expect(task.locator(".cl-passed, .cl-reward")).to_have_count(0)
    task.locator(".cm-content").press("Control+z")
    expect(task.locator(".cl-passed")).to_be_visible()


def test_full_window_has_the_rules_and_a_search(challenges, axe):
    dialog = open_full_window(open_task(challenges, "raft_commit"))
    with challenges.expect_popup() as popup:
        dialog.get_by_role("link", name="Raft on one page").click()
    expect(popup.value).to_have_title(re.compile("Raft on one page"))
    popup.value.close()
    enter_code(dialog, "one = one")
    for old, new in ("one", "two"), ("two", "six"):
        dialog.locator(".cm-content").press("Control+f")
        challenges.keyboard.type(old)
        expect(dialog.locator(".cm-searchMatch")).to_have_count(2)
        assert axe(challenges) == []
        dialog.get_by_role("textbox", name="Replace").fill(new)
        dialog.get_by_role("button", name="replace all").click()
        challenges.keyboard.press("Escape")
        expect(dialog.locator(".cm-search")).to_have_count(0)
    assert download_code(challenges.locator("[data-widget=exercise]:has(dialog[open])")) == "six = six"


@pytest.mark.slow
def test_long_replay_has_every_step(challenges):
    task = open_task(challenges, "raft_election")
    enter_code(task, edit(MISTAKES["isn't reset by heartbeats"].edits))
    check(task)
    expect(task.locator(".cl-narration > [aria-live]")).to_contain_text("AppendEntries")
    step, length = map(int, task.locator(".cl-position").inner_text().split(" of "))
    task.get_by_role("button", name="Previous").click()
    expect(task.locator(".cl-position")).to_have_text(f"{step - 1} of {length}")
    assert length > 60
