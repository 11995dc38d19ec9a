"""The front page: a headline, two buttons, the live split vote and a card for each chapter."""

import pytest
from playwright.sync_api import expect

from tests.browser import load_page, slow
from tests.e2e.figures import assert_fits, every_screen
from tests.house_style import TITLE

CHAPTERS = ["01_consensus", "02_voting", "03_flp", "04_paxos", "05_replication"]


def caption(page):
    return page.locator(".cl-narration > [aria-live]").first


@pytest.mark.parametrize(("width", "height"), [(1366, 650), (390, 664), slow(1920, 1000)])
def test_first_screen_has_the_name_the_vote_and_a_working_header(site, new_page, width, height):
    page = new_page(width=width, height=height, reduced_motion="reduce")
    load_page(page, f"{site}/book/00_intro.html")
    expect(page.locator(".cl-book-name, .logo__title").locator("visible=true")).to_have_text([TITLE])
    for part in ".bd-article h1", ".cl-start ul", ".cl-narration", ".tally":
        expect(page.locator(part).first).to_be_in_viewport(ratio=1)
    assert page.evaluate("document.documentElement.scrollWidth") == width

    page.get_by_role("button", name="Launch interactive content").click()
    expect(page.get_by_role("link", name="JupyterLite")).to_be_in_viewport()
    page.locator(".bd-header-article").get_by_role("button", name="Search").click()
    expect(page.get_by_role("searchbox")).to_be_focused()
    page.keyboard.press("Escape")
    page.locator(".primary-toggle").click()
    page.get_by_role("link", name="Raft playground").click()
    expect(page.get_by_role("heading", level=1)).to_contain_text("Raft playground")


def test_text_follows_the_browser_s_font_size_and_fits_a_phone(site, new_page):
    page = new_page(width=320, reduced_motion="reduce")
    page.context.new_cdp_session(page).send("Page.setFontSizes", {"fontSizes": {"standard": 24}})
    load_page(page, f"{site}/book/00_intro.html")
    expect(page.locator("article section section > p").first).to_have_css("font-size", "24px")
    assert page.evaluate("document.documentElement.scrollWidth") == 320


def test_start_reading_is_an_early_tab_stop_and_reduced_motion_shows_the_ending(site, new_page):
    page = new_page(reduced_motion="reduce")
    load_page(page, f"{site}/book/00_intro.html")
    stops = []
    for _ in range(8):
        page.keyboard.press("Tab")
        stops.append(page.evaluate("document.activeElement.textContent"))
    assert "Start reading" in stops
    assert page.locator(".cl-toggle").inner_text() == "Replay" and "Two against two" in caption(page).inner_text()

    page.locator(".node[data-node='2'] .hit").click(force=True)  # This rewinds to the race for C.
    expect(page.locator(".node[data-node='2']")).to_have_attribute("data-state", "undecided")
    expect(page.locator(".msg.focus")).to_have_count(2)


@pytest.mark.parametrize("theme", ["light", "dark"])
def test_cards_load_their_theme_s_pictures_after_the_vote(site, new_page, theme):
    page = new_page(color_scheme=theme)
    page.add_init_script("document.addEventListener('first-frame', () => window.firstFrame = performance.now())")
    load_page(page, f"{site}/book/00_intro.html")
    pictures = page.locator(".cl-chapters img:visible")
    expect(pictures).to_have_count(len(CHAPTERS))
    for picture in pictures.all():
        page.wait_for_function("image => image.naturalWidth && image.complete", arg=picture.element_handle())
    requests = page.evaluate("""performance.getEntriesByType("resource").filter(({ name }) => name.includes("previews"))
        .map(({ name, startTime }) => [name.split("/").pop(), startTime >= firstFrame])""")
    assert dict(requests) == {f"{name}-{theme}.webp": True for name in CHAPTERS}
    page.locator(".cl-chapters li").nth(2).click()
    page.wait_for_url("**/03_flp.html")


def open_with_paused_clock(page, site):
    page.clock.install(time=0)
    page.clock.pause_at(1)
    page.goto(f"{site}/book/00_intro.html")
    expect(page.locator(".cl-fig[data-playing]")).to_be_visible()


@every_screen
def test_vote_plays_once_and_crashes_without_python(site, new_page, width, height, limit):
    page, urls = new_page(width=width, height=height, save_data=False, logs=()), []
    page.context.route("**/pyodide/**", lambda route: route.abort())
    page.on("request", lambda request: urls.append(request.url))
    open_with_paused_clock(page, site)
    page.evaluate("""() => new Promise(resolve => { // The figure starts when an observer reports that it is in view.
        new IntersectionObserver(resolve).observe(document.body);
    })""")
    page.clock.run_for(1_000)
    expect(page.locator(".msg").first).to_be_attached()
    page.clock.run_for(15_500)
    expect(page.get_by_role("button", name="Replay")).to_be_visible()
    page.clock.resume()
    assert "Two against two" in caption(page).inner_text()
    for part in ".bd-article h1 + p", ".cl-fig", ".cl-start ul":
        expect(page.locator(part).first).to_be_in_viewport(ratio=1)

    page.mouse.wheel(0, 100)
    page.wait_for_function("scrollY")
    assert not page.workers and not [url for url in urls if "python" in url or "pyodide" in url]
    with page.expect_worker():
        for i, name in enumerate("ABCDE"):
            page.locator(f".node[data-node='{i}'] .hit").click(force=True)
            expect(caption(page)).to_contain_text("C stays up" if name == "C" else f"{name} crashes")
            expect(page.locator(".node[data-state=crashed]")).to_have_count(int(name != "C"))
            expect(page.locator(f".node[data-state=crashed][data-node='{i}']")).to_have_count(int(name != "C"))
    assert_fits(page.locator(".cl-fig"), limit)


@pytest.mark.parametrize(("width", "height"), [(1366, 630), (360, 640)])
def test_first_screen_plays_in_a_short_window(site, new_page, width, height):
    open_with_paused_clock(new_page(width=width, height=height), site)


@pytest.mark.parametrize("scheme", ["light", "dark"])
def test_each_card_has_one_picture_without_javascript(site, new_page, scheme):
    page = new_page(java_script_enabled=False, color_scheme=scheme)
    page.goto(f"{site}/book/00_intro.html")
    cards = page.locator(".cl-thumbnail").all()
    assert {card.locator("img:visible").count() for card in cards} == {1}
