"""A screen reader hears what the reader did, and nothing else."""

import re

from playwright.sync_api import expect

from consensus_book.widgets import RaftLab
from tests.e2e.raft_lab import A, act, choose, press
from tests.e2e.tours import LIVE, take_tour

LISTEN = """region => {
    window.heard = [];
    const observer = new MutationObserver(() => region.textContent && heard.push(region.textContent));
    observer.observe(region, { childList: true, characterData: true, subtree: true });
}"""


def test_measurements_are_spoken_with_their_labels(page, site, harness_url):
    *_, widget = take_tour(page, "plot", site, harness_url)
    rows = zip(widget.locator("dt").all_inner_texts(), widget.locator("dd").all_inner_texts(), strict=True)
    expect(widget.locator(LIVE)).to_have_text(" ".join(f"{label}: {value}." for label, value in rows))


def test_right_fix_is_announced(page, site, harness_url):
    *_, widget = take_tour(page, "derive", site, harness_url)
    expect(widget.locator(LIVE).filter(has_text="Right:")).to_have_count(1)
    expect(page.locator(":focus")).to_have_accessible_description(re.compile("Goal:"))


def test_running_cluster_announces_a_move_and_its_first_result(show):
    page = show(RaftLab(), reduced_motion="reduce")
    choose(page, "Speed", "10×")
    page.locator(f".cl-story > .vh{LIVE}").evaluate(LISTEN)
    act(page, A, "Crash")
    press(page, "Play")
    expect(page.locator(".cl-notes")).to_contain_text("is elected")
    assert page.evaluate("heard") == ["A crashes.", "B is elected leader of term 2."]


def test_endless_elections_are_announced_once(show):
    page = show(RaftLab(), reduced_motion="reduce")
    choose(page, "Speed", "10×")
    press(page, "More…")
    choose(page, "Election timeouts", "Identical timeouts")
    press(page, "Play")
    page.locator("[data-win]").wait_for()  # The first split vote completes a mission.
    page.locator(f".cl-story > .vh{LIVE}").evaluate(LISTEN)
    press(page, "Play on")
    expect(page.locator(".cl-tally p")).to_have_text(re.compile(r"term ([5-9]|\d\d)"))
    assert len(page.evaluate("heard")) <= 1
