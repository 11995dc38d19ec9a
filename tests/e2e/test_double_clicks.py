"""The second click of a double click doesn't press a control that the first one put there."""

import pytest
from playwright.sync_api import expect

from consensus_book.widgets import Exercise, Quiz
from consensus_lab import System, simulate
from consensus_lab.protocols import MajorityVote
from consensus_lab.widgets import Figure

NO_REPLY = "() => new Promise(() => {})"
ADD_LINK = """() => document.querySelector("main").insertAdjacentHTML(
    "beforeend", '<a href="#away" aria-label="Away" style="position: fixed; inset: 0"></a>')"""


def find_center(control):
    control.scroll_into_view_if_needed()
    box = control.bounding_box()
    return box["x"] + box["width"] / 2, box["y"] + box["height"] / 2


def click_again(page, count):
    """Click where the pointer is, as one of several quick clicks."""
    page.mouse.down(click_count=count)
    page.mouse.up(click_count=count)


def show_figure(show):
    run = simulate(System(MajorityVote, 5, {0: "red", 1: "blue"}))
    return show(Figure(run, moments=[(k, f"Moment {k}.") for k in range(len(run))]), reduced_motion="reduce")


@pytest.mark.parametrize("clicks", [2, 3])
def test_check_is_not_canceled(show, clicks):
    page = show(Exercise("off_by_one"), request=NO_REPLY)
    page.locator(".cm-editor").wait_for()
    button = page.locator(".cl-go")
    for label in "Cancel", "Check", "Cancel":
        button.click(click_count=clicks)
        expect(button).to_have_text(label)


def test_quiz_goes_on_by_one_question(show):
    page = show(Quiz(), request="null")
    page.get_by_role("button", name="Begin").dblclick()
    for number in range(1, 11):
        expect(page.locator(".cl-name")).to_have_text(f"{number} of 10")
        expect(page.locator("[aria-pressed=true]")).to_have_count(0)
        page.locator("[data-choice]").first.click()
        page.locator("[data-do=next]").dblclick()
    expect(page.locator(".cl-topics details[open]")).to_have_count(0)


def test_quick_tap_on_another_control_counts(show):
    page = show(Quiz(), request="null")
    page.get_by_role("button", name="Begin").click()
    page.locator("[data-choice]").first.click()
    page.mouse.move(*find_center(page.locator("[data-do=next]")))
    click_again(page, 2)
    expect(page.locator(".cl-name")).to_have_text("2 of 10")


def test_closing_a_dialog_follows_no_link_behind_it(show):
    page = show_figure(show)
    page.get_by_role("button", name="Explore").click()
    page.evaluate(ADD_LINK)
    page.get_by_role("button", name="Back to the text").click()
    expect(page.locator(".cl-dialog")).to_have_count(0)
    click_again(page, 2)
    assert page.evaluate("location.hash") == ""


def test_every_quick_click_on_next_counts(show):
    page = show_figure(show)
    expect(page.locator(".cl-next")).to_have_text("Step through")
    for step in 5, 10:
        page.locator(".cl-next").click(click_count=5)
        expect(page.locator("[aria-current=step] i")).to_have_text(str(step))


def test_quick_click_on_a_step_counts_after_the_list_has_scrolled(show):
    page = show_figure(show)
    step = page.locator(".cl-moments > ol button").nth(12)
    point = find_center(step)
    step.click()
    page.locator(".cl-moments > ol").evaluate("list => list.scrollBy({ top: 80, behavior: 'instant' })")
    number = page.evaluate(
        "([x, y]) => document.elementFromPoint(x, y).closest('button').firstChild.textContent", point
    )
    click_again(page, 2)
    assert number != "13"
    expect(page.locator("[aria-current=step] i")).to_have_text(number)
