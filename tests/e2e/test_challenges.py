"""Browser tests for the Challenges page in the built book, checked by Pyodide."""

import re

import pytest
from playwright.sync_api import expect

from consensus_book.exercises import CATALOG
from tests.book_package.exercises.answers import read_solution
from tests.browser import scroll_to_widget
from tests.e2e.editor import check, enter_code

RAFT_STEPS = "raft_election", "raft_replication", "raft_commit", "write_raft"
POSITIONS = {"write_paxos": 6} | {name: i for i, name in enumerate(RAFT_STEPS, 8)}


@pytest.fixture
def challenges(site, new_page):
    page = new_page(reduced_motion="reduce")
    page.goto(f"{site}/book/challenges.html")
    return page


def open_task(page, name):
    widget = page.locator("[data-widget=exercise]").nth(POSITIONS[name])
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
    assert f"Check {count} of {count}" in challenges.evaluate("notes")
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
