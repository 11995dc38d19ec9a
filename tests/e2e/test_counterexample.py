"""Tests for the counterexample overlay."""

import pytest

from consensus_book.voting import FirstHeard
from consensus_lab import System, simulate, verdict
from consensus_lab.protocols import MajorityVote
from consensus_lab.widgets import Stage
from tests.widgets.handlers.test_findings import Relay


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
    line = page.locator(".cl-counterexample")
    page.locator(".cl-speed input").fill("3")
    line.get_by_role("button", name="Replay the cycle").click()
    page.wait_for_function("document.querySelector('.cl-counterexample b').textContent === 'Round 3.'")
    assert page.evaluate("widget.playing")
    page.evaluate("widget.pause(); widget.goTo(0, 0)")
    assert line.inner_text().startswith("Before the cycle. Every message of this round was delivered")
    page.locator(".spanhit").click()
    page.wait_for_function("widget.playing && widget.step >= 1")


def test_causal_steps_are_highlighted_and_correct_run_is_offered(show_verdict):
    page = show_verdict(verdict(MajorityVote, proposals={0: "red", 1: "blue"}))
    highlighted = page.locator(".ev.causal .tx").all_text_contents()
    assert highlighted == ["A proposes red", "B proposes blue", "C crashes"]
    assert page.locator(".cl-time .arr.dimmed").count() and page.locator(".since").text_content() == "too late"
    page.locator(".since text").click()
    page.wait_for_function("widget.step === 5")
    page.get_by_role("button", name="Show the closest correct run").click()
    page.wait_for_function("widget.branch === 1 && widget.playing")
    page.evaluate("widget.pause(); widget.goTo(99, 0)")
    assert page.locator(".cl-chip.violated").count() == 0 and page.locator(".cl-counterexample").count() == 0


def test_why_button_explains_violation(show):
    run = simulate(System(FirstHeard, 3, {0: "red", 1: "blue"}), seed=1)
    assert run.violations["Agreement"].step == 2
    page = show(Stage(run))
    why = page.get_by_role("button", name="Why?")
    assert why.count() == 0, "no violation yet"
    page.evaluate("widget.goTo(2, 0)")
    why.click()
    page.locator(".cl-counterexample", has_text="It was avoidable until the last step.").wait_for()
    assert why.count() == 0 and page.evaluate("[widget.branch, widget.step]") == [0, 2]
    page.get_by_role("button", name="Show the closest correct run").click()
    page.wait_for_function("widget.branch === 1")
    page.evaluate("widget.pause(); widget.goTo(99, 0)")
    assert page.locator(".cl-chip.violated").count() == 0
