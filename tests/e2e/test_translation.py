"""On a translated page, every widget keeps updating, and its prose is translated."""

import re

from playwright.sync_api import expect

from consensus_book import widgets
from tests.e2e.harness import LIBRARY_KINDS
from tests.e2e.tours import ROOTS, TOURS, every_tour, take_tour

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
            text.replaceWith(Object.assign(document.createElement("font"), { textContent: text.data }));
        }
    }
    window.translator ??= new MutationObserver(translate);
    translator.observe(document.body, { childList: true, subtree: true });
    translate();
}"""
# The texts that have no ancestor that matches a selector.
LIST_TEXTS = """(roots, skipped) => roots.flatMap(root => {
    const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT), texts = [];
    while (walker.nextNode()) texts.push(walker.currentNode);
    return texts.filter(text => !text.parentElement.closest(skipped)).map(text => text.data);
})"""
FOCUSED = "[document.activeElement.localName, document.activeElement.getAttribute('class')]"
CODE_AND_DIAGRAMS = "svg, pre, code, .cl-line, .cm-editor, .cl-values, .cl-history, .cl-popup dl"
NAMES = ".cl-meta, .cl-inspector header, .cl-lanes, .cl-valency b"  # of protocols, nodes and values


def list_texts(page, skipped):
    return page.locator(ROOTS).evaluate_all(LIST_TEXTS, skipped)


def test_every_kind_of_widget_has_a_tour():
    kinds = {getattr(widgets, name).kind for name in widgets.__all__}
    assert {kind for _, kind, _, _ in TOURS.values()} == {*kinds, *LIBRARY_KINDS, "listing"}


@every_tour
def test_translated_widget_matches_the_original(new_page, site, harness_url, name):
    original, translated = new_page(), new_page()
    for _ in zip(*(take_tour(page, name, site, harness_url) for page in (original, translated)), strict=True):
        translated.evaluate(TRANSLATE)
        # CodeMirror draws only the lines near the window.
        assert list_texts(translated, ".cm-editor") == list_texts(original, ".cm-editor")
        assert translated.evaluate(FOCUSED) == original.evaluate(FOCUSED)
        expect(translated.locator(ROOTS).locator(f":is({CODE_AND_DIAGRAMS}) font")).to_have_count(0)
        untranslated = list_texts(translated, f"font, {CODE_AND_DIAGRAMS}, {NAMES}")
        assert [text for text in untranslated if re.search("[A-Za-z]{3}", text)] == []
