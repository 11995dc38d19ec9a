"""With forced colors, as in a Windows contrast theme, the text of every widget can be read."""

from io import BytesIO

from PIL import Image

from tests.e2e.editor import wait_for_effects
from tests.e2e.tours import ROOTS, every_tour, take_tour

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


def list_faint_texts(page):
    """Look at the pixels, because the plate that a browser draws behind text isn't in any computed style."""
    picture = Image.open(BytesIO(page.screenshot())).convert("L")
    lines = page.locator(ROOTS).evaluate_all(LIST_LINES)
    assert lines
    faint = []
    for text, box in lines:
        darkest, lightest = picture.crop(box).getextrema()
        if lightest - darkest < MIN_RANGE:
            faint.append(text)
    return faint


@every_tour
def test_text_stands_out_even_if_the_books_theme_is_the_opposite(new_page, site, harness_url, name):
    page = new_page(forced_colors="active")
    for _ in take_tour(page, name, site, harness_url):
        for scheme, theme in ("dark", "light"), ("light", "dark"):
            page.emulate_media(color_scheme=scheme)
            wait_for_effects(page)
            page.evaluate("theme => document.documentElement.dataset.theme = theme", theme)
            assert list_faint_texts(page) == [], scheme
