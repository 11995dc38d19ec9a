"""A file that fails to load: after a deployment the reader is told to reload, and otherwise to try again."""

import pytest
from playwright.sync_api import expect

from tests.browser import scroll_to_widget, sweep
from tests.e2e.sharing import explore, open_tab, press


def scroll_to(page, kind):
    widget = page.locator(f"[data-widget={kind}]").first
    scroll_to_widget(widget)
    return widget


def edit_from_figure(page):
    figure = page.locator("[data-widget=figure]").first
    press(figure, "Edit code")
    return figure


def edit_from_listing(page):
    listing = scroll_to(page, "listing")
    press(listing, "Edit")
    return listing


def simulate(page):
    stage = explore(page)
    open_tab(stage, "What if")
    press(stage, "Simulate from here")
    return stage


BRANCH = ".cl-branches option:checked:not(:first-child)"
PATHS = {  # the files that fail, an action that needs them and returns its widget, and what shows that it worked
    "widget": ("module-book-*", lambda page: scroll_to(page, "predict"), "[data-widget=predict].cl-stage"),
    "figure": ("module-book-*", edit_from_figure, ".cl-listing-dialog"),
    "listing": ("module-listing_*", edit_from_listing, ".cl-listing-dialog"),
    "editor": ("module-editor-*", lambda page: scroll_to(page, "exercise"), ".cm-editor"),
    "client": ("module-python-*", simulate, BRANCH),
    "wheel": ("consensus_lab-*", simulate, BRANCH),
    "archives": ("{consensus_lab,python_stdlib}-*", simulate, BRANCH),
}


def fail_to_load(path, respond, site, new_page):
    """Return a page on which `respond` answers the requests for a path's files, and the widget that needs them."""
    files, act, _ = PATHS[path]
    page = new_page(logs=(), reduced_motion="reduce")
    page.context.route(f"**/_static/{files}", respond)
    page.goto(f"{site}/book/01_consensus.html")
    return page, act(page)


@pytest.mark.slow
@pytest.mark.parametrize("path", PATHS)
def test_file_of_an_earlier_deployment_asks_for_a_reload(path, site, new_page):
    _, widget = fail_to_load(path, lambda route: route.fulfill(status=404), site, new_page)
    widget.get_by_text("Reload the page").wait_for()
    expect(widget.get_by_text("Check your connection").or_(widget.get_by_text("Try again"))).to_have_count(0)


@pytest.mark.parametrize("path", sweep(PATHS, "widget", "figure", "listing", "editor", "client"))
def test_network_failure_can_be_retried(path, site, new_page):
    page, widget = fail_to_load(path, lambda route: route.abort(), site, new_page)
    message = widget.get_by_text("Check your connection")
    message.wait_for()
    result = page.locator(PATHS[path][2])
    assert result.count() == 0
    page.context.unroute_all()
    press(widget, "Try again")
    result.first.wait_for(state="attached")
    expect(message).to_have_count(0)
