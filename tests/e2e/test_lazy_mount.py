"""Tests for lazy mounting of widgets in long chapters."""

from urllib.parse import parse_qs, urlsplit

import pytest
from bs4 import BeautifulSoup
from playwright.sync_api import expect

from tests.browser import load_page, scroll_to_widget
from tests.e2e.sharing import copy_link, expect_step, press

LONG_CHAPTER = "book/02_voting.html"
UNMOUNTED = "[data-widget]:has(> script)"
IS_MOUNTED = "widget => !widget.querySelector(':scope > script')"


def wait_until_mounted(page, widget):
    page.wait_for_function(IS_MOUNTED, arg=widget.element_handle())


NEXT_PARAGRAPH = """figure => [...document.querySelectorAll(".bd-article section > p")]
    .find(text => figure.compareDocumentPosition(text) === Node.DOCUMENT_POSITION_FOLLOWING)"""
PREVIOUS_QUESTION = """figure => [...document.querySelectorAll("[data-widget=predict]")]
    .findLast(question => figure.compareDocumentPosition(question) === Node.DOCUMENT_POSITION_PRECEDING)"""


def test_widget_mounts_near_viewport_without_shifting_text(site, page):
    page.goto(f"{site}/{LONG_CHAPTER}")
    page.wait_for_function("document.querySelector('.cl-fig')")
    assert page.locator(UNMOUNTED).count() > 10
    page.add_style_tag(content="* { overflow-anchor: none }")  # some browsers lack scroll anchoring
    after_question = page.locator(".cell:has([data-widget=predict]) + .cell")
    figure = after_question.locator(f"{UNMOUNTED}[data-widget=figure]").last.element_handle()
    paragraph = figure.evaluate_handle(NEXT_PARAGRAPH).as_element()
    paragraph.evaluate("text => text.scrollIntoView()")
    y = paragraph.bounding_box()["y"]
    page.wait_for_function(IS_MOUNTED, arg=figure)
    page.wait_for_function(IS_MOUNTED, arg=figure.evaluate_handle(PREVIOUS_QUESTION))
    assert abs(paragraph.bounding_box()["y"] - y) < 5
    # How many widgets were near the viewport on the way depends on timing, but the last four never were.
    assert not any(widget.evaluate(IS_MOUNTED) for widget in page.locator("[data-widget]").all()[-4:])


# Scrolls to the second figure immediately and records the page's state when the theme's scripts start loading.
SCROLL_AND_OBSERVE = """{
    const payloads = new Set(), parse = JSON.parse;
    JSON.parse = (text, reviver) => {
        if (String(text).startsWith('{"version"')) payloads.add(text);
        return parse(text, reviver);
    };
    const figure = () => document.querySelectorAll("[data-widget=figure]")[1];
    document.addEventListener("first-frame", () => queueMicrotask(() => figure().scrollIntoView()));
    new MutationObserver(() => {
        if (document.head?.querySelector("script[src*=bootstrap]"))
            window.observed ??= { drawn: !!figure().querySelector(".cl-fig .node"), parsed: payloads.size };
    }).observe(document, { childList: true, subtree: true });
}"""


def test_visible_figure_mounts_before_theme_and_later_payloads(site, page):
    page.add_init_script(SCROLL_AND_OBSERVE)
    page.add_init_script("addEventListener('load', event => event.stopImmediatePropagation())")  # no time limit
    load_page(page, f"{site}/{LONG_CHAPTER}")
    observed = page.evaluate("observed")
    assert observed["drawn"] and 0 < observed["parsed"] < page.locator("[data-widget]").count() / 2


def test_first_figure_mounts_before_an_earlier_question(site, page):
    page.add_init_script("""document.addEventListener("first-frame", () => {
        window.mounted = [...document.querySelectorAll(".cl-stage")].map(widget => widget.dataset.widget);
    })""")
    load_page(page, f"{site}/book/05b_building_on_the_log.html")
    assert page.locator("[data-widget]").first.get_attribute("data-widget") == "predict"
    assert page.evaluate("mounted") == ["figure"]


def test_experiments_mount_offline_once_the_chapter_has_loaded(site, new_page):
    page = new_page(save_data=False)
    load_page(page, f"{site}/{LONG_CHAPTER}")
    experiments = page.locator("[data-widget=experiment]").all()
    count_recordings = "Object.keys(consensusLab).filter(name => name.startsWith('recordings')).length"
    page.wait_for_function(f"{count_recordings} === {len(experiments)}")
    page.context.set_offline(True)
    assert experiments
    for experiment in experiments:
        scroll_to_widget(experiment)
        expect(experiment.get_by_role("slider").first).to_be_visible()


@pytest.mark.slow
def test_link_selects_widget_by_occurrence(book, site, page):
    """Four copies of a figure share a run ID."""
    html = BeautifulSoup((book / LONG_CHAPTER).read_text(encoding="utf-8"), "html.parser")
    cell = html.select("[data-widget=figure]")[1].find_parent(class_="cell")
    cell.insert_after(BeautifulSoup(str(cell) * 3, "html.parser"))
    page.route(f"**/{LONG_CHAPTER}", lambda route: route.fulfill(body=str(html), content_type="text/html"))
    page.goto(f"{site}/{LONG_CHAPTER}#run=a-split-vote&nth=3&step=2")
    stage = page.get_by_role("dialog")
    expect_step(stage, 2)
    press(stage, "Next event")
    expect_step(stage, 3)
    query = parse_qs(urlsplit(copy_link(page)).fragment)
    assert (query["nth"], query["step"]) == (["3"], ["3"])
    page.get_by_role("button", name="Back to the text").click()
    expect(page.locator("[data-widget=figure]").nth(3)).to_be_in_viewport(ratio=0.9)


@pytest.mark.slow
def test_invalid_fragment_and_payload_do_not_block_other_widgets(site, new_page):
    page = new_page(logs=())
    damage = "document.querySelectorAll('[data-widget] > script')[1].textContent = '!'"
    page.add_init_script(f"document.addEventListener('first-frame', () => {{ {damage} }})")
    page.goto(f"{site}/book/deeper/real_failures.html#%zz")
    last = page.locator("[data-widget]").last
    scroll_to_widget(last)
    wait_until_mounted(page, last)
