"""Size, accessibility, widget and link checks for every page of the book."""

import json
from collections import Counter
from functools import cache
from html.parser import HTMLParser
from urllib.parse import unquote, urlsplit

import pytest

from tests.browser import load_page, page_factory, resize, scroll_to_widget, slow, sweep
from tests.e2e.pages import WIDGET_PAGES
from tests.house_style import DOCUMENTS

PAGES = [f"{document}.html" for document in DOCUMENTS]

every_page = pytest.mark.parametrize("name", PAGES)


@pytest.fixture(scope="module")
def _tabs(chromium):
    with page_factory(chromium) as new_page:
        yield cache(new_page), new_page.check


@pytest.fixture
def tab(_tabs):
    """Yield a variant of `new_page` that reuses one page per set of options."""
    tab, check = _tabs
    yield tab
    check()


MAX_PAGE_BYTES = 700_000  # Transfer size, with text compressed.
LAZY_ASSETS = ("fontawesome.js", "searchtools", "searchindex", "language_data", ".ttf")
IS_WIDGET_MOUNTED = "!!document.querySelector('[data-widget]:has(+ .with-first-widget):not(:has(> script))')"


def expand_details(page):
    page.evaluate("for (const details of document.querySelectorAll('details')) details.open = true")


def start_widgets(page):
    """Scroll to each widget, wait until it has a control, and return them all."""
    expand_details(page)
    widgets = page.locator("[data-widget]").all()
    for widget in widgets:
        scroll_to_widget(widget)
        widget.locator("button:visible, input:visible").first.wait_for()
    return widgets


@every_page
def test_page_loads_within_its_size_limit_and_its_widgets_start(name, site, tab):
    page = tab(width=390, color_scheme="dark", reduced_motion="reduce")
    page.goto("about:blank")  # The previous page may still be loading an editor.
    client, urls, sizes = page.context.new_cdp_session(page), [], []
    client.send("Network.enable")
    client.send("Network.setCacheDisabled", {"cacheDisabled": True})
    client.on("Network.loadingFinished", lambda event: sizes.append(event["encodedDataLength"]))
    client.on("Network.requestWillBeSent", lambda event: urls.append(event["request"]["url"]))
    with page.add_init_script(f"document.addEventListener('first-frame', () => (window.drawn = {IS_WIDGET_MOUNTED}))"):
        load_page(page, f"{site}/{name}")
    if name in WIDGET_PAGES:  # Deferred assets load only after the first widget is mounted.
        assert page.evaluate("window.drawn")
    assert [name for name in urls if any(part in name for part in LAZY_ASSETS)] == []
    assert len(sizes) > 5 and sum(sizes) < MAX_PAGE_BYTES
    client.detach()
    assert start_widgets(page) or name not in WIDGET_PAGES


BLOCKING = "head > link[rel=stylesheet], head > script[src]:not([defer])"


@pytest.mark.parametrize("name", ["book/00_intro.html", "book/deeper/raft_safety.html"])
def test_files_that_block_rendering_are_requested_together_and_once(name, site, tab, page):
    plain = tab(java_script_enabled=False)
    plain.goto(f"{site}/{name}")
    needed = plain.locator(BLOCKING).evaluate_all("tags => tags.map(tag => tag.href ?? tag.src)")
    assert len(needed) > 1
    requested, held = [], []

    def hold_until_all_are_requested(route):
        requested.append(route.request.url)
        held.append(route)
        while held and set(needed) <= set(requested):
            held.pop().fallback()

    page.route("**/_static/**", hold_until_all_are_requested)
    load_page(page, f"{site}/{name}")
    counts = Counter(urlsplit(url).path for url in requested)
    assert [url for url in needed if counts[urlsplit(url).path] != 1] == []


# The desktop layout is the same on every page, and the widgets' own tests cover light mode.
@pytest.mark.parametrize(
    ("name", "width", "scheme"),
    [
        (PAGES[0], 1280, "light"),
        (PAGES[0], 390, "dark"),
        *(slow(name, 390, "dark") for name in PAGES[1:]),
    ],
)
def test_page_is_responsive_and_accessible(name, width, scheme, site, tab, axe):
    page = tab(width=width, color_scheme=scheme, reduced_motion="reduce")
    load_page(page, f"{site}/{name}")
    assert page.locator("html").get_attribute("data-theme") == scheme
    for viewport_width in (width, 320, width):
        resize(page, viewport_width)
        assert page.evaluate("document.documentElement.scrollWidth") == viewport_width
    page.evaluate(REMOVE_DUPLICATES)
    assert axe(page) == []


# Repeated elements make up most of a page and share their violations, so axe checks one of each kind.
REMOVE_DUPLICATES = """() => {
    const seen = new Set(), repeated = "[data-widget], pre span[class], .copybtn, dl.py dl.py, .toc-h4";
    for (const part of document.querySelectorAll(repeated)) {
        const kind = `${part.className} ${part.querySelector("svg[role]")?.getAttribute("class")}`;
        if (seen.has(kind)) part.remove();
        seen.add(kind);
    }
}"""


@pytest.mark.parametrize("name", sweep(WIDGET_PAGES, WIDGET_PAGES[0]))
def test_widgets_start_on_a_page_that_is_opened_from_disk(name, book, tab):
    page = tab()
    page.goto((book / name).as_uri())
    assert start_widgets(page)


# Return [details text, alt text, whether the image is visible, transcript] for each widget.
# Questions, lists and editors have only text, and a listing's buttons need no fallback.
READ_FALLBACKS = """() => Promise.all([...document.querySelectorAll("[data-widget]:not(.cl-listing)")]
    .map(async widget => {
    const readText = selector => widget.querySelector(selector).innerText.trim();
    if (widget.querySelector(".admonition, :scope > ul, :scope > ol")) return [readText("details")];
    if (widget.matches(".cl-exercise")) return [readText("figcaption"), readText("pre")];
    const picture = widget.querySelector("figure img");
    picture.loading = "eager";
    await picture.decode();
    return [readText("details"), picture.alt.trim(), picture.getBoundingClientRect().height > 100, readText("pre")];
}))"""


@pytest.mark.parametrize("name", sweep(WIDGET_PAGES, "book/02_voting.html", "book/03_flp.html"))
def test_fallbacks_render_without_javascript(name, site, tab):
    page = tab(java_script_enabled=False)
    page.goto(f"{site}/{name}")
    expand_details(page)
    widgets = page.evaluate(READ_FALLBACKS)
    assert widgets and all(all(parts) for parts in widgets)
    assert page.locator(".cl-rerun:visible").count() == 0


def test_pages_omit_the_scripts_of_unused_extensions(book):
    html = (book / "book/glossary.html").read_text(encoding="utf-8")
    assert [name for name in ("thebe", "togglebutton.", "/widgets-") if name in html.lower()] == []


def test_root_redirects_to_first_page(site, page):
    page.goto(f"{site}/")
    page.wait_for_url(f"{site}/{PAGES[0]}")


def test_footer_leads_to_the_licenses_of_pyodide_and_python(site, book, page):
    page.goto(f"{site}/book/deeper/around_flp.html")
    page.get_by_role("link", name="Third-party licenses").click()
    notice, package = page.locator("pre").inner_text(), json.loads((book / "_static/pyodide/package.json").read_bytes())
    assert f"https://github.com/pyodide/pyodide/tree/{package['version']}" in notice
    assert "Mozilla Public License Version 2.0\n====" in notice and "PSF hereby" in notice


class LinkParser(HTMLParser):
    def __init__(self, text):
        super().__init__()
        self.targets, self.anchors, self.images = [], {""}, []
        self.feed(text)

    def handle_starttag(self, tag, attributes):
        attributes = dict(attributes)
        self.anchors |= {attributes[key] for key in ("id", "name") if attributes.get(key)}
        self.targets += [attributes[key] for key in ("href", "src") if attributes.get(key)]
        if tag == "img":
            self.images.append(attributes)


@pytest.fixture(scope="module")
def links(book):
    return {
        path: LinkParser(path.read_text(encoding="utf-8"))
        for path in [book / name for name in (*PAGES, "genindex.html", "search.html")]
    }


@every_page
def test_internal_links_resolve(name, book, links):
    broken_links = []
    for target in links[book / name].targets:
        parts = urlsplit(target)
        if parts.scheme or parts.netloc:
            continue
        path = ((book / name).parent / unquote(parts.path)).resolve() if parts.path else book / name
        fragment = unquote(parts.fragment)
        if not path.is_file() or (path in links and fragment not in links[path].anchors):
            broken_links.append(target)
    assert broken_links == [], f"update or remove these links in the source of {name}"


@every_page
def test_pictures_have_alternative_text(name, book, links):
    # The logo is decorative.
    pictures = [image for image in links[book / name].images if "logo__image" not in image.get("class", "")]
    assert [image["src"][:80] for image in pictures if not image.get("alt", "").strip()] == [], "add alt text"
