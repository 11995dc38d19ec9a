"""The puzzle of two majorities with no node in common."""

import pytest
from playwright.sync_api import expect

from consensus_book.widgets import Majorities


def toggle(page, name, color):
    page.get_by_role("button", name=f"{name} votes {color}").get_by_text(color).click()


def test_second_majority_overlaps_the_first(show):
    page = show(Majorities(), request="null")
    status, shared = page.get_by_role("status"), page.locator("[data-slot=both]")
    expect(status).to_contain_text("Blue needs 3 more votes.")
    toggle(page, "D", "blue")
    toggle(page, "E", "blue")
    expect(status).to_have_text("Blue needs 1 more vote, but every node has already voted.")
    expect(shared).to_have_count(0)
    toggle(page, "B", "blue")
    expect(status).to_have_text("Both colors have a majority, but B would have to vote twice.")
    expect(shared).to_have_text(["B"])
    toggle(page, "B", "red")
    expect(status).to_have_text("Red needs 1 more vote, but every node has already voted.")


def test_halves_are_not_majorities_with_the_keyboard(show):
    page = show(Majorities(), request="null")
    page.get_by_role("button", name="4 nodes").press("Enter")
    page.get_by_role("button", name="C votes red").press("Space")
    page.get_by_role("button", name="C votes blue").press("Space")
    page.keyboard.press("Tab")
    page.keyboard.press("Enter")
    expect(page.get_by_role("status")).to_contain_text("Red needs 1 more vote and blue needs 1 more vote, but")


def test_later_ballot_misses_red_only_if_it_was_not_chosen(show):
    page = show(Majorities("ballots"), request="null")
    status = page.get_by_role("status")
    replies = [page.get_by_role("button", name=f"{name} answers") for name in "EDC"]
    replies[0].click()
    replies[1].click()
    expect(status).to_have_text("The proposer needs 1 more answer, but everyone who’s left voted for red.")
    replies[2].press("Space")
    expect(status).to_have_text("Red was chosen. The proposer hears about red from C.")
    assert [reply.inner_text() for reply in replies] == ["none", "none", "red"]
    page.get_by_role("button", name="C voted red").press("Space")
    expect(status).to_have_text("The proposer misses red, but red wasn’t chosen. It needs 1 more vote.")
    page.get_by_role("button", name="A answers").press("Space")
    expect(status).to_have_text("The proposer hears about red from A, although red wasn’t chosen.")


@pytest.mark.parametrize(("story", "action"), [("votes", "votes blue"), ("ballots", "answers")])
@pytest.mark.parametrize("scheme", ["light", "dark"])
def test_largest_cluster_fits_a_phone_and_is_accessible(show, axe, scheme, story, action):
    page = show(Majorities(story), width=390, color_scheme=scheme, reduced_motion="reduce")
    page.get_by_role("button", name="7 nodes").click()
    for name in "DE":
        page.get_by_role("button", name=f"{name} {action}").click()
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
    assert not axe(page, "#here")


def test_fallback_describes_the_overlap():
    assert "C is in both" in Majorities().fallback_html
