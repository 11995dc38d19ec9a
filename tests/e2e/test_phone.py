"""A phone shows a whole figure at once, and says where a link has led."""

import pytest
from playwright.sync_api import expect

from consensus_book.chapters.replication.raft_bugs import VotesBlindly
from consensus_book.chapters.replication.raft_scenarios import SCENARIOS
from consensus_lab.protocols.raft.history import with_history
from consensus_lab.widgets import Figure
from tests.browser import SETTLE, load_page, scroll_to_widget, slow, sweep
from tests.e2e.legibility import list_pages
from tests.house_style import TITLE

PHONE, SMALL_PHONE, LAPTOP = (
    {"width": 390, "height": 664},
    {"width": 360, "height": 640},
    {"width": 1366, "height": 650},
)
# Whether the top and the bottom of an element are on the screen, with nothing over them.
IS_UNCOVERED = """selector => {
    const element = document.querySelector(selector);
    if (!element) return false;
    const { left, width, top, bottom } = element.getBoundingClientRect();
    return [top + 3, bottom - 3].every(y => element.contains(document.elementFromPoint(left + width / 2, y)));
}"""


@pytest.fixture
def open_page(site, new_page):
    def open_page(address, screen=PHONE):
        page = new_page(**screen, reduced_motion="reduce")
        load_page(page, f"{site}/book/{address}")
        return page

    return open_page


def expect_uncovered(page, *selectors):
    for selector in selectors:
        page.wait_for_function(IS_UNCOVERED, arg=selector)


def expect_wheel_to_scroll(dialog):
    """Scroll a dialog up and down with the wheel. A script could scroll it even if a reader can't."""
    dialog.locator(".cl-close").first.hover()
    dialog.page.mouse.wheel(0, -5000)
    expect(dialog).to_have_js_property("scrollTop", 0)
    dialog.page.mouse.wheel(0, 5000)
    expect(dialog).not_to_have_js_property("scrollTop", 0)


@pytest.mark.slow
@pytest.mark.parametrize("screen", [PHONE, SMALL_PHONE], ids=["390", "360"])
@pytest.mark.parametrize("name", list_pages("Figure"))
def test_every_figure_fits(open_page, name, screen):
    page = open_page(f"{name}.html", screen)
    page.evaluate("for (const details of document.querySelectorAll('details')) details.open = true")
    widgets = page.locator("[data-widget=figure]").all()
    assert widgets
    for widget in widgets:
        scroll_to_widget(widget)
        widget.locator(".cl-picture > svg").first.wait_for(state="attached")
        page.wait_for_function("widget => widget.offsetHeight <= innerHeight", arg=widget.element_handle())


def test_header_leaves_on_the_way_down_and_returns_on_the_way_up(open_page):
    page = open_page("02_voting.html")
    header = page.locator(".bd-header-article")
    for _ in range(2):
        page.mouse.wheel(0, 900)
        expect(header).not_to_be_in_viewport(ratio=0.01)
        page.mouse.wheel(0, -60)
        expect(header).to_be_in_viewport(ratio=0.99)
    header.locator(".fa-rocket").click()
    expect(page.get_by_role("link", name="JupyterLite")).to_be_in_viewport(ratio=0.99)


@pytest.mark.parametrize("address", ["00_intro.html", "02_voting.html", "raft_playground.html"])
def test_header_has_the_book_s_name_beside_its_buttons(open_page, address):
    page = open_page(address, {"width": 320, "height": 640})
    name = page.locator(".bd-header-article").get_by_text(TITLE, exact=True)
    expect(name).to_be_in_viewport(ratio=1)
    # A longer name ends in an ellipsis, but there is room for two words.
    assert name.evaluate("name => name.clientWidth >= Math.min(name.scrollWidth, 115)")
    expect(page.locator(".article-header-buttons")).to_be_in_viewport(ratio=1)
    page.set_viewport_size(LAPTOP)
    expect(name).to_be_visible(visible=address == "00_intro.html")  # The other pages have it in the sidebar.


def test_link_shows_the_whole_figure_under_its_title_and_the_book_s_name(open_page):
    page = open_page("05_replication.html#figure=raft-survives-a-partition&step=2", SMALL_PHONE)

    def expect_arrival(title):
        expect(page.locator(".cl-link-label > *")).to_have_text([title, TITLE])
        expect_uncovered(page, ".cl-link-label", f".cl-fig[aria-label='{title}']")

    expect_arrival("Raft survives a partition")
    page.evaluate("location.hash = 'figure=an-ordinary-election&step=2'")  # further up
    expect_arrival("An ordinary election")
    page.locator(".cl-fig[aria-label='An ordinary election']").get_by_role("button", name="Explore").click()
    expect_wheel_to_scroll(page.locator("dialog:modal"))
    page.get_by_role("tab", name="Diagram").click()
    for node in range(2):  # The main picture has scrolled away.
        page.locator(f"[role=tabpanel] text[data-node='{node}']").click()
        expect(page.locator(".cl-inspector")).to_be_in_viewport(ratio=0.99)
        page.keyboard.press("Escape")


@pytest.mark.parametrize("address", ["04_paxos.html#figure=a-promise", "01_consensus.html#figure=one-node-crashes"])
def test_link_gives_the_figure_the_arrow_keys(open_page, address):
    page = open_page(f"{address}&step=2", LAPTOP)
    number = page.locator(".cl-fig:focus [aria-current] i")
    expect(number).to_have_text("2")
    for key, step in ("ArrowRight", "3"), ("ArrowLeft", "2"):
        page.keyboard.press(key)
        expect(number).to_have_text(step)


@pytest.mark.parametrize("screen", [SMALL_PHONE, LAPTOP], ids=["phone", "laptop"])
@pytest.mark.parametrize("name", sweep(["04_paxos", "01_consensus", "02_voting", "05a_raft_rules"], "04_paxos"))
def test_suggested_edit_shows_its_verdict_picture_and_caption(open_page, name, screen):
    page = open_page(f"{name}.html", screen)
    listing = page.locator("[data-widget=listing]").first
    scroll_to_widget(listing)
    for i in range(2):
        listing.get_by_role("button", name="What if").nth(i).click()
        expect_uncovered(page, "dialog .cl-picture", "dialog .cl-narration", "dialog .cl-result h4")
        if screen is SMALL_PHONE:
            expect_wheel_to_scroll(page.locator("dialog:modal"))
        page.keyboard.press("Escape")
        expect(page.locator(".cl-listing-editor")).to_have_count(0)

    for size in {"width": screen["height"], "height": screen["width"]}, screen:  # Turn it while the editor is open.
        listing.locator(".cl-edit").click()
        page.locator("dialog .cm-editor").wait_for()
        page.set_viewport_size(size)
        page.evaluate(SETTLE)
        page.locator(".cl-close").click()
        expect(page.locator(".cl-listing-editor")).to_have_count(0)
        page.evaluate(SETTLE)
        expect(listing).to_be_in_viewport()


@pytest.mark.slow
@pytest.mark.parametrize("screen", [SMALL_PHONE, LAPTOP], ids=["phone", "laptop"])
def test_check_shows_its_verdict_picture_and_caption(open_page, screen):
    page = open_page("04_paxos.html", screen)
    exercise = page.locator("[data-widget=exercise]").first
    scroll_to_widget(exercise)
    exercise.get_by_role("button", name="Check").click()
    expect_uncovered(page, ".cl-scene .cl-picture", ".cl-scene .cl-narration", ".cl-exercise .cl-result h4")
    expect(exercise.locator(".cl-narration > [aria-live]")).to_contain_text(" It ")  # Only a full caption has that.


def test_long_caption_scrolls_in_a_window_without_room_for_it(show):
    run = SCENARIOS[VotesBlindly](with_history(VotesBlindly))
    window = SMALL_PHONE | {"height": 520}
    page = show(Figure(run), **window, reduced_motion="reduce")
    caption = page.locator(".cl-narration > [aria-live]")
    expect(caption).to_contain_text("cancels its timer")
    page.wait_for_function("document.querySelector('.cl-fig').offsetHeight <= innerHeight")
    for _ in range(2):
        expect(caption).to_have_attribute("tabindex", "0")
        expect(caption).to_have_js_property("scrollTop", 0)
        caption.hover()
        page.mouse.wheel(0, 500)
        expect(caption).not_to_have_js_property("scrollTop", 0)
        caption.press("ArrowLeft")
        expect(caption).not_to_contain_text("is violated")
        page.keyboard.press("ArrowRight")
        expect(caption).to_contain_text("is violated")


@pytest.mark.parametrize("screen", [{"width": 844, "height": 390}, slow({"width": 932, "height": 340})], ids=str)
def test_explore_shows_the_whole_cluster_on_a_phone_on_its_side(open_page, screen):
    page = open_page("05_replication.html", screen)
    for figure in page.locator("[data-widget=figure]").all():
        scroll_to_widget(figure)
        figure.get_by_role("button", name="Explore").click()
        for part in ".cl-main .cl-picture > svg", ".cl-narration", ".cl-transport":
            page.wait_for_function(IS_UNCOVERED, arg=f".cl-explorer {part}")
        page.locator(".cl-explorer > .cl-box").evaluate("box => box.scrollTo(0, box.scrollHeight)")
        expect_uncovered(page, ".cl-explorer .cl-line.key")
        page.get_by_role("tab", name="What if").click()
        page.wait_for_function(IS_UNCOVERED, arg=".cl-explorer .cl-main .cl-picture > svg")
        page.get_by_role("button", name="Back to the text").click()
        expect(page.locator(".cl-explorer")).to_have_count(0)


@pytest.mark.parametrize("screen", [PHONE, slow(SMALL_PHONE)], ids=["phone", "small phone"])
def test_explore_shows_the_whole_picture_on_an_upright_phone(open_page, screen):
    page = open_page("05_replication.html#run=raft-survives-a-partition&step=68", screen)
    expect_uncovered(page, ".cl-explorer .cl-canvas", ".cl-explorer .cl-close", ".cl-explorer .cl-transport")


@pytest.mark.parametrize("tab", [slow("Code"), "What if"])
def test_tab_at_the_bottom_of_an_upright_phone_shows_its_panel(open_page, tab):
    page = open_page("00_intro.html")
    page.get_by_role("button", name="Explore").first.click()
    page.get_by_role("tab", name=tab).dispatch_event("click")  # Playwright's own click may scroll.
    expect(page.get_by_role("tabpanel")).to_be_in_viewport(ratio=0.99)
    expect_uncovered(page, ".cl-explorer [role=tablist]", ".cl-explorer .cl-transport")
