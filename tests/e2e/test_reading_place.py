"""Reloads, links and changes of width leave the reader where they expect to be."""

import pytest
from playwright.sync_api import expect

from tests.browser import SETTLE, STORAGE_FULL, expect_top, load_page, scroll_to, slow

LAPTOP, PHONE = {"width": 1366, "height": 768}, {"width": 390, "height": 664}
every_screen_and_browser = pytest.mark.parametrize(
    ("screen", "has_anchoring"),
    [(PHONE, False), slow(PHONE, True), slow(LAPTOP, False), slow(LAPTOP, True)],
    ids=["phone without anchoring", "phone", "laptop without anchoring", "laptop"],
)
NO_ANCHORING = """{ // Safari has no scroll anchoring.
    const sheet = new CSSStyleSheet();
    sheet.replaceSync("* { overflow-anchor: none }");
    document.adoptedStyleSheets = [sheet];
}"""


@pytest.fixture
def open_page(site, new_page):
    def open_page(address, screen, has_anchoring=True):
        page = new_page(**screen, reduced_motion="reduce")
        if not has_anchoring:
            page.add_init_script(NO_ANCHORING)
        load_page(page, f"{site}/book/{address}")
        page.evaluate(SETTLE)
        return page

    return open_page


def expect_settled(element, y, tolerance=3):
    element.page.evaluate(SETTLE)
    expect_top(element, y, tolerance)


def expect_below_header(heading):
    expect_settled(heading, 99, tolerance=50)


@every_screen_and_browser
def test_reload_returns_to_the_same_challenge(open_page, screen, has_anchoring):
    page = open_page("challenges.html", screen, has_anchoring)
    exercise = page.locator("#leader-election [data-widget=exercise]")
    scroll_to(exercise, -200)
    for _ in range(2):
        page.reload()
        expect_settled(exercise, -200)


def test_leaving_raises_no_error_once_storage_has_filled_up(open_page):
    page = open_page("01_consensus.html", {})
    scroll_to(page.locator("article h2").first, -200)
    page.evaluate(f"() => {{ {STORAGE_FULL} document.dispatchEvent(new Event('visibilitychange')); }}")
    assert page.evaluate("history.scrollRestoration") == "auto"


@pytest.mark.parametrize(
    "fragment", ["#run=one-ballot&step=2", slow("#figure=one-ballot&step=2"), slow("#why-paxos-is-safe")]
)
def test_reload_prefers_the_reader_s_place_to_the_link_that_they_came_by(open_page, fragment):
    page = open_page(f"04_paxos.html{fragment}", LAPTOP)
    page.keyboard.press("Escape")
    heading = page.locator("#summary > h2")
    scroll_to(heading, 200)
    page.reload()
    expect_settled(heading, 200)
    expect(page.locator("dialog[open]")).to_have_count(0)


def test_back_button_returns_to_the_same_place(open_page, site):
    page = open_page("04_paxos.html", LAPTOP)
    heading = page.locator("#why-paxos-is-safe > h2")
    scroll_to(heading, 300)
    page.evaluate("location.hash = 'summary'")
    expect_below_header(page.locator("#summary > h2"))
    scroll_to(heading, 100)
    load_page(page, f"{site}/book/glossary.html")
    page.go_back()
    expect_settled(heading, 100)


@every_screen_and_browser
def test_links_to_headings_end_at_the_heading(open_page, screen, has_anchoring):
    page = open_page("challenges.html#leader-election", screen, has_anchoring)
    expect_below_header(page.locator("#leader-election > :first-child"))
    for section in page.locator("section:has(> .cell [data-widget=exercise])").all()[::-5]:
        section.evaluate("section => location.hash = section.id")
        expect_below_header(section.locator("h2, h3").first)


@every_screen_and_browser
@pytest.mark.parametrize(
    ("address", "selector"),
    [("04_paxos.html", "#why-paxos-is-safe > p"), slow("reference/api/widgets.html", "#saving-and-sharing-a-run > p")],
    ids=["chapter", "reference"],
)
def test_text_stays_when_the_width_changes(open_page, address, selector, screen, has_anchoring):
    changed = {"width": 683, "height": 768} if screen == LAPTOP else {"width": 664, "height": 390}
    page = open_page(address, screen, has_anchoring)
    paragraph = page.locator(selector).first
    scroll_to(paragraph, 70)
    for size in changed, screen, changed:
        page.set_viewport_size(size)
        expect_settled(paragraph, 70)


def test_reader_can_scroll_away_from_a_link(open_page):
    page = open_page("04_paxos.html#why-paxos-is-safe", LAPTOP)
    heading = page.locator("#why-paxos-is-safe > h2")
    expect_below_header(heading)
    top = heading.bounding_box()["y"]
    page.evaluate("scrollBy(0, -40)")
    expect_settled(heading, top + 40, tolerance=1)
    page.keyboard.press("End")
    page.evaluate(SETTLE)
    expect(heading).not_to_be_in_viewport()
