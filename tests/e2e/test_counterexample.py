"""Tests for the explanation of a counterexample in Explore."""

import pytest
from playwright.sync_api import expect

from consensus_lab import System, simulate, verdict
from consensus_lab.protocols import MajorityVote
from consensus_lab.widgets import Stage
from tests.e2e.sharing import expect_branch, expect_step, go_to, open_tab, press
from tests.protocols.variants import FirstHeard
from tests.widgets.relay import Relay


@pytest.fixture
def show_verdict(show):
    """Return a function that shows a verdict on a stage."""

    def show_verdict(result):
        page = show(Stage(result), request="null", reduced_motion="reduce")
        page.locator(".cl-counterexample").wait_for()
        return page

    return show_verdict


def test_cycle_repeats_and_counts_rounds(show_verdict):
    page = show_verdict(verdict(Relay, crashes=0))
    page.get_by_label("Speed").select_option("3×")
    press(page, "Replay the cycle")
    page.wait_for_function("parseInt(document.querySelector('.cl-counterexample b').textContent.slice(6)) >= 3")
    press(page, "Pause")
    go_to(page, 0)
    expect(page.locator(".cl-counterexample")).to_contain_text("Before the cycle. Every message of this round was")
    open_tab(page, "Diagram")
    expect(page.locator(".cl-time")).to_contain_text("repeats forever")


def play_correct_run(page):
    press(page, "Show the closest correct run")
    expect_branch(page, 2)
    page.get_by_label("Timeline").press("End")
    page.get_by_role("button", name="Replay").wait_for()
    assert page.locator(".cl-chip.violated, .cl-counterexample").count() == 0


def test_causal_steps_are_highlighted_and_correct_run_is_offered(show_verdict):
    page = show_verdict(verdict(MajorityVote, proposals={0: "red", 1: "blue"}))
    open_tab(page, "Events")
    expect(page.locator(".ev.causal .tx")).to_have_text(["A proposes red", "B proposes blue", "C crashes"])
    open_tab(page, "Diagram")
    expect(page.locator(".cl-time")).to_contain_text("too late")
    assert page.locator(".cl-time .arr.dimmed").count()
    play_correct_run(page)


def test_why_button_explains_violation(show):
    run = simulate(System(FirstHeard, 3, {0: "red", 1: "blue"}), seed=1)
    assert run.violations["Agreement"].step == 2
    page = show(Stage(run))
    why = page.get_by_role("button", name="Why?")
    assert why.count() == 0, "no violation yet"
    go_to(page, 2)
    why.click()
    page.locator(".cl-counterexample", has_text="It was avoidable until the last step.").wait_for()
    expect(why).to_have_count(0)
    expect_branch(page, 1)
    expect_step(page, 2)
    play_correct_run(page)
