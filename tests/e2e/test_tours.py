"""Every widget is silent until it is used, can be read with forced colors, and keeps updating when it is translated.

A tour is costly, so one pass checks all three.
"""

import re
from io import BytesIO

import pytest
from PIL import Image
from playwright.sync_api import expect

from consensus_book import widgets
from tests.browser import slow
from tests.e2e.games import NEXT_FRAME
from tests.e2e.harness import LIBRARY_KINDS
from tests.e2e.tours import LIVE, ROOTS, TOURS, take_tour

MIN_RANGE = 90  # between the darkest and the lightest pixel of a text, out of 255
# The first line of each text that is in the window, with nothing over it. Pictures fade some of their own on purpose.
LIST_LINES = """roots => roots.flatMap(root => {
    const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT), lines = [];
    while (walker.nextNode()) {
        const text = walker.currentNode, parent = text.parentElement, range = new Range();
        if (!/^\\s*\\w/.test(text.data) || parent.closest("svg, .vh, :disabled, [aria-disabled=true]")) continue;
        if (!parent.checkVisibility({ visibilityProperty: true, opacityProperty: true })) continue;
        if (getComputedStyle(parent).color === "rgba(0, 0, 0, 0)") continue; // hidden on purpose
        range.selectNode(text);
        const [line] = range.getClientRects();
        if (!line || line.width < 5) continue;
        const box = [line.left + 1, line.top + line.height / 4, line.right - 1, line.bottom - line.height / 4];
        const owner = parent.closest("button") ?? parent;
        const corners = [box.slice(0, 2), box.slice(2)];
        if (corners.every(corner => owner.contains(document.elementFromPoint(...corner)))) lines.push([text.data, box]);
    }
    return lines;
})"""
# Like Chrome's translator, this replaces each text node with a <font>, also in text that arrives later.
TRANSLATE = """() => {
    function translate() {
        const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT), texts = [];
        while (walker.nextNode()) texts.push(walker.currentNode);
        for (const text of texts) {
            const parent = text.parentElement;
            if (text.wasSeen || !text.data.trim() || !parent.translate) continue;
            if (parent.closest("font, script, style")) continue;
            text.wasSeen = true;
            const font = Object.assign(document.createElement("font"), { textContent: text.data });
            text.replaceWith(font);
            font.original = document.createElement("span");
            font.original.append(text);
        }
    }
    new MutationObserver(translate).observe(document.body, { childList: true, subtree: true });
    translate();
}"""
# The translations whose original the widget has since changed, moved or removed.
LIST_STALE = "all => all.filter(font => font.textContent !== font.original.textContent).map(font => font.textContent)"
# The texts that have no ancestor that matches a selector.
LIST_TEXTS = """(roots, skipped) => roots.flatMap(root => {
    const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT), texts = [];
    while (walker.nextNode()) texts.push(walker.currentNode);
    return texts.filter(text => !text.parentElement.closest(skipped)).map(text => text.data);
})"""
CODE_AND_DIAGRAMS = "svg, pre, code, .cl-line, .cm-editor, .cl-values, .cl-history, .cl-popup dl"
NAMES = ".cl-meta, .cl-inspector header, .cl-lanes, .cl-valency b"  # of protocols, nodes and values


def assert_silent_until_used(widget):
    widget.locator("button:enabled:visible, input:visible").first.press("Tab")
    expect(widget.page.locator(f"[data-widget] {LIVE}").filter(has_text=re.compile(r"\S"))).to_have_count(0)
    widget.dispatch_event("click")  # as a screen reader does, without a key or a pointer
    expect(widget.locator(f"{LIVE}:not(.cm-announced)")).not_to_have_count(0)


def list_faint_texts(page):
    """Look at the pixels, because the plate that a browser draws behind text isn't in any computed style."""
    page.evaluate(NEXT_FRAME)  # A new figure may still move the page.
    picture = Image.open(BytesIO(page.screenshot())).convert("L")
    lines = page.locator(ROOTS).evaluate_all(LIST_LINES)
    assert lines
    faint = []
    for text, box in lines:
        darkest, lightest = picture.crop(box).getextrema()
        if lightest - darkest < MIN_RANGE:
            faint.append(text)
    return faint


def assert_prose_is_translated(page):
    roots = page.locator(ROOTS)
    assert roots.locator("font").evaluate_all(LIST_STALE) == []
    expect(roots.locator(f":is({CODE_AND_DIAGRAMS}) font")).to_have_count(0)
    untranslated = roots.evaluate_all(LIST_TEXTS, f"font, {CODE_AND_DIAGRAMS}, {NAMES}")
    assert [text for text in untranslated if re.search("[A-Za-z]{3}", text)] == []


def test_every_kind_of_widget_has_a_tour():
    kinds = {getattr(widgets, name).kind for name in widgets.__all__}
    assert {kind for _, kind, _, _ in TOURS.values()} == {*kinds, *LIBRARY_KINDS, "listing"}


@pytest.mark.parametrize(("scheme", "opposite_theme"), [("dark", "light"), slow("light", "dark")])
@pytest.mark.parametrize("name", TOURS)
def test_tour(new_page, site, harness_url, name, scheme, opposite_theme):
    page = new_page(forced_colors="active", color_scheme=scheme)
    for stop, widget in enumerate(take_tour(page, name, site, harness_url)):
        if stop == 0:
            page.evaluate("theme => document.documentElement.dataset.theme = theme", opposite_theme)
            assert_silent_until_used(widget)
            page.evaluate(TRANSLATE)
        assert list_faint_texts(page) == []
        assert_prose_is_translated(page)
