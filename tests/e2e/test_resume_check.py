"""Browser tests for resuming a check that ran out of time."""

import re

import pytest
from playwright.sync_api import expect

from consensus_book.grading.editor import checking
from consensus_book.widgets import YourProtocol
from tests.e2e.editor import enter_code
from tests.e2e.harness import open_widget

COUNTS = """class Counts(Node):
    count: int = 0

    def propose(self, value):
        self.send((self.id + 1) % 3, Number(1))

    def receive(self, sender, message):
        self.count += message.number
        self.send((self.id + 1) % 3, Number(self.count % 1000))


class Number(Message):
    number: int
"""


@pytest.fixture
def start_check(show, monkeypatch):
    """Return a function that briefly checks a protocol with an infinite state space."""

    def start_check(seconds=0.2, **options):
        monkeypatch.setattr(checking, "_read_seconds", lambda message: seconds if message["seconds"] == 10 else None)
        page = show(YourProtocol(), **{"width": 892, **options})
        page.locator(".cm-content").fill("from consensus_lab import Message, Node\n\n\n" + COUNTS)
        page.get_by_role("button", name="Check").click()
        page.get_by_role("button", name="Search further").wait_for()
        return page

    return start_check


def test_search_resumes_where_it_stopped(start_check):
    page = start_check(seconds=1)
    why = page.locator(".cl-why")
    first = why.inner_text()
    assert "configurations in 1 s, covering all schedules of up to" in first
    page.get_by_role("button", name="Search further").click()
    page.wait_for_function("before => document.querySelector('.cl-why').textContent !== before", arg=first)
    assert "configurations in 2 s, covering all schedules of up to" in why.inner_text()


@pytest.mark.slow
def test_fuzzing_does_not_extend_exhaustive_search(start_check, axe):
    page = start_check(width=390, color_scheme="dark")
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
    assert axe(page) == []
    before = page.locator(".cl-why").inner_text()
    page.get_by_role("button", name="Fuzz").click()
    page.wait_for_function("before => document.querySelector('.cl-why').textContent !== before", arg=before)
    size = re.compile(r"Searched (.*?) configurations")
    after = page.locator(".cl-why").inner_text()
    assert size.search(before)[1] == size.search(after)[1] and "random schedules" in after


def test_clicks_wait_their_turn_while_python_is_busy(show):
    page = show(YourProtocol(), request="() => new Promise(resolve => (window.replies ??= []).push(resolve))")

    def reply(number):
        result = {"kind": "inconclusive", "headline": f"Reply {number}", "why": "", "can_resume": True}
        page.wait_for_function("number => window.replies?.[number]", arg=number)
        page.evaluate("([number, check]) => replies[number]({check})", [number, result])
        expect(page.locator(".cl-result h4")).to_have_text(result["headline"])

    page.locator(".cm-content").wait_for()
    enter_code(page, "# first")
    page.get_by_role("button", name="Check").click()
    reply(0)
    for name in "Search further", "Search further", "Fuzz":  # A double click counts once.
        page.get_by_role("button", name=name).click()
        expect(page.get_by_role("button", name=name)).to_have_attribute("aria-busy", "true")
    enter_code(page, "# second")
    page.keyboard.press("Control+Enter")
    page.get_by_label("Custom property").fill("mine")
    page.keyboard.press("Enter")
    for number in range(1, 5):
        reply(number)
    assert page.evaluate("requests.slice(1).map(r => [r.code, r.property, r.resume, r.fuzz_only])") == [
        ["# first", "", True, False],
        ["# first", "", True, True],
        ["# second", "", False, False],
        ["# second", "mine", False, False],
    ]
    expect(page.get_by_role("button", name="Check")).to_be_visible()


def test_check_is_not_lost_when_codemirror_replaces_the_textarea(page, harness_url):
    downloads = []
    page.route("**/editor.js", lambda route: downloads.append(route))
    open_widget(page, YourProtocol(), harness_url, request="() => new Promise(() => {})")
    page.locator("textarea").fill(COUNTS)
    while not downloads:
        page.evaluate("new Promise(requestAnimationFrame)")
    downloads[0].continue_()
    page.wait_for_function("consensusLab.editor")
    page.get_by_role("button", name="Check").click()
    page.locator(".cm-content", has_text="class Counts").wait_for()
    assert page.evaluate("requests.map(request => request.code)") == [COUNTS]
