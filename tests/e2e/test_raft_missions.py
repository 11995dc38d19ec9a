"""Browser tests for the Raft playground's missions."""

import json

import pytest
from playwright.sync_api import expect

from consensus_book.chapters.replication.raft_lab.narration import MISSIONS
from consensus_book.widgets import RaftLab
from tests.browser import STORAGE_BLOCKED, STORAGE_FULL, load_page
from tests.e2e.harness import open_widget
from tests.e2e.raft_lab import A, B, C, D, E, act, choose, press, read_data, skip

STORAGE_KEY = "consensus-lab raft missions"
# The controls that something else covers, or that are outside the window.
LIST_COVERED = """selector => [...document.querySelectorAll(selector)].filter(control => {
    const { x, y, width, height } = control.getBoundingClientRect();
    const top = document.elementFromPoint(x + width / 2, y + height / 2);
    return !(control.closest(".node") ?? control).contains(top);
}).map(control => control.outerHTML)"""


@pytest.fixture(scope="module")
def lab():
    return RaftLab()


def expect_done(page, count):
    expect(page.locator("[data-mission][data-done]")).to_have_count(count)


def list_leaders(page):
    return sorted(map(int, read_data(page, ".node.leader", "node")))


def get_two_leaders(page):
    (leader,) = list_leaders(page)
    act(page, leader, "Cut off")
    skip(page, 20)
    return leader


def reset(page):
    press(page, "More…")
    press(page, "Reset missions")


def test_following_the_hints_in_order_leads_to_the_conclusion(show, lab, axe):
    page = show(lab, width=390, height=500, reduced_motion="reduce")
    details = page.locator(".cl-missions > p")

    def open_hint(index):
        expect_done(page, index)
        page.locator("[aria-current=step]").click()
        expect(details).to_have_text(MISSIONS[index]["hint"])

    open_hint(0)
    act(page, A, "Crash")
    for node in B, C, D:
        act(page, node, "Time out now")
    skip(page, 24)
    expect(details).to_contain_text("Split a vote: done!")

    open_hint(1)
    act(page, A, "Restart")
    old_leader = get_two_leaders(page)

    open_hint(2)
    for leader in list_leaders(page):
        act(page, leader, "Send it a command")
    act(page, old_leader, "Reconnect")
    skip(page, 15)
    assert not page.locator(".cl-violation").inner_text()

    open_hint(3)
    assert not axe(page)
    choose(page, "Rule turned off", "Check the candidate's log")
    skip(page, 12)
    act(page, E, "Crash")
    press(page, "Send a command")
    skip(page, 10)
    act(page, E, "Restart")
    act(page, E, "Time out now")
    skip(page, 6)
    press(page, "Send a command")
    page.get_by_label("Rule turned off").scroll_into_view_if_needed()
    expect(details).not_to_be_in_viewport(ratio=1)
    skip(page, 6)
    expect(page.locator(".cl-violation")).to_contain_text("Leader completeness is violated")
    link = details.get_by_role("link", name="Why Raft needs each rule")
    expect(details).to_be_in_viewport(ratio=0.99)
    assert not axe(page)
    page.reload()
    expect(link).to_have_attribute("href", "raft_rules.html")


def test_missions_are_remembered_until_they_are_reset(show, lab):
    page = show(lab, reduced_motion="reduce")
    for _ in range(2):
        get_two_leaders(page)
        expect_done(page, 1)
        page.reload()
        expect_done(page, 1)
        reset(page)
        page.reload()
        expect(page.locator("[data-mission]:not([data-done])")).to_have_count(4)


@pytest.mark.parametrize("storage", ["", STORAGE_BLOCKED, STORAGE_FULL], ids=["working", "blocked", "full"])
def test_run_that_completed_a_mission_does_not_undo_a_reset(new_page, harness_url, lab, storage):
    page = new_page(reduced_motion="reduce")
    page.add_init_script(storage)
    open_widget(page, lab, harness_url)
    for _ in range(2):
        old_leader = get_two_leaders(page)
        expect_done(page, 1)
        reset(page)
        act(page, old_leader, "Reconnect")
        skip(page, 10)
        expect_done(page, 0)


def test_invalid_progress_is_ignored(show, lab):
    page = show(lab, reduced_motion="reduce")
    stored = {"split-vote": {"text": 1}, "two-leaders": "<b>Done</b>", "retired": "Done"}
    page.evaluate("([key, value]) => localStorage.setItem(key, value)", [STORAGE_KEY, json.dumps(stored)])
    page.reload()
    expect_done(page, 1)
    page.get_by_role("button", name="Get two leaders at once, done").click()
    expect(page.locator(".cl-missions > p")).to_contain_text("<b>Done</b>")


@pytest.mark.parametrize(("width", "height"), [(390, 664), (360, 640), (320, 640), (1366, 650)])
def test_mission_and_controls_are_in_view_with_any_hint_open(new_page, site, width, height):
    page = new_page(width=width, height=height, reduced_motion="reduce")
    load_page(page, f"{site}/book/raft_playground.html")
    expect(page.get_by_text("Split a vote")).to_be_in_viewport(ratio=1)
    controls = "[data-mission], .node .name, .cl-notes, .cl-playback :is(button, input, select)"
    if width > 620:
        controls += ", .cl-footer select"
    page.locator("[data-mission]").first.focus()
    for mission in MISSIONS:
        page.keyboard.press("Enter")
        expect(page.get_by_text(mission["hint"])).to_be_in_viewport(ratio=1)
        assert page.evaluate(LIST_COVERED, controls) == []
        assert page.evaluate("scrollY === 0 && document.documentElement.scrollWidth <= innerWidth")
        page.keyboard.press("Tab")
