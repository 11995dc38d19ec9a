"""The theme's search, navigation, menus, color modes and print layout."""

import re

import pytest
from bs4 import BeautifulSoup

from tests.browser import SETTLE, STORAGE_BLOCKED, STORAGE_FULL, load_page, print_to_pdf, scroll_to_widget, slow
from tests.e2e.pages import WIDGET_PAGES


@pytest.mark.parametrize("name", ["book/01_consensus.html", slow("book/glossary.html")])
def test_icons_menus_and_tooltips_render(name, site, page):
    load_page(page, f"{site}/{name}")
    page.wait_for_function("[...document.fonts].some(font => font.family === 'Icons' && font.status === 'loaded')")
    for icon in ("fa-magnifying-glass", "fa-download", "fa-circle-half-stroke"):
        box = page.locator(f".{icon}:visible").first.bounding_box()
        assert 10 < box["height"] < 30 and box["width"] > 8
    assert page.get_by_role("button", name="Color mode").is_visible()
    page.get_by_role("button", name="Download this page").click()
    page.get_by_role("link", name=".ipynb").or_(page.get_by_role("link", name=".md")).wait_for()
    assert page.locator(".btn-download-source-button").get_attribute("download") == ""
    page.keyboard.press("Escape")
    page.locator(".btn-fullscreen-button").hover()
    page.locator(".tooltip.show").wait_for()


@pytest.mark.parametrize("name", ["book/00_intro.html", "book/glossary.html", "search.html"])
def test_page_opts_out_of_dark_reader(name, book):
    soup = BeautifulSoup((book / name).read_text(encoding="utf-8"), "html.parser")
    assert soup.select("head > meta[name=darkreader-lock]")


# Return the style of a listing and its tokens, and that of the same markup as the widgets would render it.
READ_CODE_STYLES = """() => {
    const read = element => {
        const { fontStyle, fontWeight, fontSize, lineHeight, fontFamily, color, backgroundColor } =
            getComputedStyle(element);
        return [[fontStyle, fontWeight, fontSize, lineHeight, fontFamily].join(), color, backgroundColor];
    };
    const add = (parent, className) => parent.appendChild(Object.assign(document.createElement("div"), { className }));
    const code = add(add(document.querySelector(".bd-article"), "cl-stage"), "cl-code");
    return [
        ["pre", ".k", ".c1", ".s2"].map(selector => read(document.querySelector(`.cell_input ${selector}`))),
        [code, ...["cl-keyword", "cl-comment", "cl-string"].map(name => add(code, name))].map(read),
    ];
}"""


@pytest.mark.parametrize("scheme", ["light", "dark"])
def test_listings_and_widgets_share_a_code_style(scheme, site, new_page):
    page = new_page(color_scheme=scheme)
    load_page(page, f"{site}/book/04_paxos.html")
    listing, widget = page.evaluate(READ_CODE_STYLES)
    assert listing == widget and len({color for _, color, _ in listing}) == 4


@pytest.mark.parametrize("width", [390, slow(1280)])
def test_search_opens_by_keyboard_and_finds_results(width, site, new_page):
    page = new_page(width=width)
    load_page(page, f"{site}/book/glossary.html")
    page.keyboard.press("Control+k")
    field = page.locator("#pst-search-dialog input")
    field.wait_for()
    field.fill("quorum")
    field.press("Enter")
    page.wait_for_url("**/search.html?q=quorum")
    page.locator("#search-results li a").first.wait_for()


def test_each_toggle_in_the_sidebar_is_named_for_what_it_opens(site, page):
    load_page(page, f"{site}/book/04_paxos.html")
    toggles = page.locator(".bd-docs-nav summary")
    names = toggles.evaluate_all("toggles => toggles.map(toggle => toggle.ariaLabel ?? toggle.textContent.trim())")
    assert {"Chapters", "Reference", "Subpages of 5. State machine replication"} <= set(names)
    assert len(set(names)) == len(names) and all(names)


def assert_buttons_work(frame):
    """Check the color mode, sidebar and search buttons."""
    html = frame.locator("html")
    for mode in ("auto", "dark", "light", "auto"):
        assert html.get_attribute("data-mode") == mode
        frame.locator(".theme-switch-button").click()
    sidebar = frame.locator(".bd-docs-nav a", has_text="Raft playground").first
    assert not sidebar.is_visible()
    frame.locator(".primary-toggle").click()
    sidebar.wait_for()
    frame.locator("dialog[open]").press("Escape")
    frame.locator(".search-button__button:visible").first.click()
    frame.locator("#pst-search-dialog[open] input").wait_for()


@pytest.mark.parametrize(
    "name, storage",
    [slow("book/glossary.html", ""), (WIDGET_PAGES[0], STORAGE_BLOCKED), (WIDGET_PAGES[0], STORAGE_FULL)],
    ids=["available", "blocked", "full"],
)
def test_buttons_work_with_or_without_storage(name, storage, site, new_page):
    page = new_page(width=390)
    page.add_init_script(storage)
    load_page(page, f"{site}/{name}")
    assert_buttons_work(page)


def test_color_mode_persists_and_ignores_invalid_values(site, new_page):
    page = new_page(color_scheme="light")
    load_page(page, f"{site}/book/glossary.html")
    page.locator(".theme-switch-button").click()
    load_page(page, f"{site}/book/references.html")
    assert page.locator("html").get_attribute("data-theme") == "dark"
    page.evaluate("localStorage.setItem('mode', 'purple')")
    load_page(page, f"{site}/book/glossary.html")
    assert page.locator("html").get_attribute("data-theme") == "light"


def test_printing_uses_light_mode_temporarily(site, new_page):
    page = new_page(color_scheme="dark")
    load_page(page, f"{site}/book/glossary.html")
    page.evaluate("addEventListener('beforeprint', () => window.printTheme = document.documentElement.dataset.theme)")
    page.pdf()
    page.wait_for_function("document.documentElement.dataset.theme === 'dark'")
    assert page.evaluate("window.printTheme") == "light"


@pytest.mark.parametrize("paper", ["Letter", slow("A4")])
def test_paxos_summary_prints_on_one_page_with_its_picture(site, page, paper):
    load_page(page, f"{site}/book/reference/paxos_summary.html")
    pdf = print_to_pdf(page, format=paper)
    assert len(re.findall(rb"/Type /Page\b", pdf)) == 1
    assert b"/Subtype /Image" in pdf


def test_long_code_blocks_break_across_printed_pages(site, page):
    load_page(page, f"{site}/book/your_protocol.html")
    page.evaluate("""() => {
        const block = document.querySelector(".cell_input .highlight").closest("div[class*=highlight-]");
        block.querySelector("pre").textContent = "line\\n".repeat(45);
        document.querySelector("article").innerHTML = block.outerHTML.repeat(3);
    }""")
    assert len(re.findall(rb"/Type /Page\b", page.pdf(format="A4"))) == 2


REMOVE_DUPLICATE_WIDGETS = """document.addEventListener("first-frame", () => {
    const seen = new Set();
    for (const widget of document.querySelectorAll("[data-widget]")) {
        if (seen.has(widget.dataset.widget)) widget.remove();
        seen.add(widget.dataset.widget);
    }
})"""


@pytest.mark.slow
def test_widgets_print_as_static_content_without_answers(site, page):
    page.add_init_script(REMOVE_DUPLICATE_WIDGETS)
    load_page(page, f"{site}/book/03_flp.html")
    widgets = page.locator("[data-widget]")
    for widget in widgets.all():
        scroll_to_widget(widget)
        widget.locator("button, input").first.wait_for(state="attached")
    visible_tags_script = """() => [...document.querySelectorAll("[data-widget]")].map(widget => [
        ...widget.querySelectorAll("button, figure img, pre")]
            .filter(element => element.checkVisibility()).map(element => element.tagName))"""
    page.emulate_media(media="print")
    page.evaluate("dispatchEvent(new Event('beforeprint'))")
    kinds = page.evaluate("[...document.querySelectorAll('[data-widget]')].map(widget => widget.dataset.widget)")
    tags = {"predict": [], "exercise": ["PRE"]}
    assert page.evaluate(visible_tags_script) == [tags.get(kind, ["IMG"]) for kind in kinds]
    assert page.locator("[data-widget] > .admonition:visible").count() == 1  # the question
    assert page.locator(".bd-article summary:visible").count() == 0
    page.locator(".bd-article details.admonition").first.evaluate("details => { details.open = true; }")
    assert page.locator(".bd-article summary:visible").count() == 1  # Expanded sections are printed.
    page.emulate_media(media="screen")
    page.evaluate("dispatchEvent(new Event('afterprint'))")
    for kind, visible in zip(kinds, page.evaluate(visible_tags_script)):
        assert "IMG" not in visible and (kind == "experiment" or "BUTTON" in visible)


@pytest.mark.slow
def test_layout_below_first_widget_is_deferred_except_on_reload(site, page):
    page.add_init_script("""document.addEventListener("first-widget", () => {
        window.layoutDeferred =
            getComputedStyle(document.querySelector(".with-first-widget:last-of-type")).display !== "none"
            && document.documentElement.dataset.starting === "" })""")
    load_page(page, f"{site}/{WIDGET_PAGES[0]}")
    assert page.evaluate("[window.layoutDeferred, document.documentElement.dataset.starting ?? null]") == [True, None]
    page.reload()
    assert page.evaluate("window.layoutDeferred") is False


@pytest.mark.parametrize(("name", "current"), [("00_intro", []), ("04_paxos", []), ("glossary", ["Reference"])])
def test_sidebar_expands_chapters_playgrounds_and_current_part(name, current, book):
    soup = BeautifulSoup((book / "book" / f"{name}.html").read_text(encoding="utf-8"), "html.parser")
    expanded = soup.select("li.toctree-l0 > details[open] > summary")
    assert [summary.get_text(strip=True) for summary in expanded] == ["Chapters", "Playgrounds", *current]
    assert soup.select_one("li.toctree-l1 > details[open] a[href$='05a_raft_rules.html']")


def test_each_menu_in_the_header_shows_the_keyboard_focus(site, page):
    load_page(page, f"{site}/book/02_voting.html")
    page.keyboard.press("Tab")
    buttons = page.locator(".bd-header-article .dropdown-toggle").all()
    assert buttons
    for button in buttons:
        button.focus()
        assert button.evaluate("button => getComputedStyle(button).outlineStyle") == "solid"


def test_search_puts_no_boxes_behind_a_figure_s_labels(site, new_page):
    page = new_page(reduced_motion="reduce")  # A figure that plays redraws its labels, which removes the boxes.
    load_page(page, f"{site}/book/00_intro.html")
    page.locator(".cl-picture text").first.wait_for(state="attached")
    page.evaluate(SETTLE)
    page.evaluate("localStorage.sphinx_highlight_terms = 'a'; SphinxHighlight.highlightSearchWords()")
    page.locator(".cl-picture rect.highlighted").first.wait_for(state="attached")
    assert page.locator(".cl-picture rect.highlighted:visible").count() == 0
