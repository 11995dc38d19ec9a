"""Browser tests for the note on a pass that broke a rule."""

from dataclasses import replace

import pytest
from playwright.sync_api import expect

from consensus_book.exercises import CATALOG
from consensus_book.widgets import Exercise
from tests.book_package.grading.noted import CODE, NOTED


@pytest.fixture
def check(show, monkeypatch):
    def check(**options):
        monkeypatch.setitem(CATALOG, NOTED.name, NOTED)  # removes it afterward
        page = show(Exercise(replace(NOTED, starter=CODE)), **options)
        page.get_by_role("button", name="Check").click()
        page.locator(".cl-fig").wait_for()
        return page

    return check


def test_run_opens_at_the_note_and_its_link_returns_there(check):
    page = check(width=390, height=500)
    position = page.locator(".cl-position")
    expect(page.locator(".cl-result h4")).to_have_text("Passed, but at step 3, B hesitated")
    expect(page.locator(".cl-result > header p")).to_have_text("A node should answer at once.")
    expect(position).to_contain_text("3 of")
    page.locator(".cl-fig").get_by_role("button", name="Next").click()
    expect(position).not_to_contain_text("3 of")
    page.get_by_role("button", name="step 3", exact=True).press("Enter")
    expect(position).to_contain_text("3 of")
    expect(page.locator(".cl-fig")).to_be_in_viewport(ratio=0.5)


@pytest.mark.parametrize("color_scheme", ["light", "dark"])
def test_note_is_accessible(check, axe, color_scheme):
    page = check(color_scheme=color_scheme)
    expect(page.locator(".cl-result")).to_have_attribute("data-kind", "noted")
    assert axe(page) == []
