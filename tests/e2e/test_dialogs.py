"""A dialog leaves the page and its history as they were, in a browser whose scrollbars take up room."""

import pytest
from playwright.sync_api import expect

from tests.browser import SETTLE, load_page, scroll_to, scroll_to_widget, slow


@pytest.fixture(scope="module")
def chromium(launch_chromium):
    with launch_chromium(has_scrollbars=True) as browser:
        yield browser


def close_dialog(page, remaining=0):
    page.locator(".cl-close").last.click()
    expect(page.locator(".cl-dialog")).to_have_count(remaining)


@pytest.mark.parametrize("width", [900, slow(390)])
@pytest.mark.parametrize(
    ("chapter", "kind", "label"), [("01_consensus", "exercise", "Full window"), ("04_paxos", "figure", "Explore")]
)
def test_closing_leaves_the_button_where_it_was(site, new_page, chapter, kind, label, width):
    page = new_page(width=width, reduced_motion="reduce")
    load_page(page, f"{site}/book/{chapter}.html")
    assert page.evaluate("innerWidth > document.documentElement.clientWidth")
    widget = page.locator(f"[data-widget={kind}]").last
    scroll_to_widget(widget)
    button = widget.get_by_role("button", name=label, exact=True)
    text_width = page.locator("article").bounding_box()["width"]
    for top in 180, 400:
        scroll_to(button, top)
        button.click()
        page.locator(".cl-close").wait_for()
        assert page.locator("article").bounding_box()["width"] == text_width
        close_dialog(page)
        page.evaluate(SETTLE)
        assert button.bounding_box()["y"] == pytest.approx(top, abs=3)


def test_full_window_keeps_the_place_when_the_code_is_above_the_window(site, new_page):
    page = new_page(width=390, height=844, reduced_motion="reduce")
    load_page(page, f"{site}/book/01_consensus.html")
    widget = page.locator("[data-widget=exercise]").first
    scroll_to_widget(widget)
    widget.locator(".cm-editor").wait_for()
    button = widget.get_by_role("button", name="Full window")
    scroll_to(button, 110)
    for _ in range(2):
        button.click()
        close_dialog(page)
        page.evaluate(SETTLE)
        assert button.bounding_box()["y"] == pytest.approx(110, abs=3)


def test_dialog_that_a_link_opens_has_its_own_history_entry(site, new_page):
    page = new_page(reduced_motion="reduce")
    load_page(page, f"{site}/book/00_intro.html")
    page.locator("a[href*='#edit=']").click()
    page.locator(".cl-dialog").wait_for()
    page.wait_for_function("() => typeof SphinxHighlight !== 'undefined'")
    for _ in range(2):
        page.locator(".cl-dialog .cl-explore").click()
        page.locator(".cl-explorer").wait_for()
        close_dialog(page, remaining=1)
    close_dialog(page)
    page.go_back()
    assert page.url.endswith("00_intro.html")
