"""Visit the key moments of a page's figures, and find the text in them that can't be read."""

import json

from tests.browser import ROOT, load_page
from tests.e2e.figures import seek
from tests.house_style import HOUSE_NOTEBOOKS

MIN_FONT_SIZE = 11  # pixels
VIEWPORT_HEIGHT = 1100  # Hit testing needs the whole figure on the screen, clear of the page's header.

FIND_DEFECTS = """async (root, [minFontSize, isWindow]) => {
    const SLACK = 1.5, PROBE_SPACING = 4; // pixels
    root.scrollIntoView({ behavior: "instant", block: "center" });
    await document.fonts.ready;
    for (let i = 0; i < 3; i++) await new Promise(requestAnimationFrame); // A resize takes effect a frame later.

    const listAncestors = element => element === root ? [root] : [element, ...listAncestors(element.parentElement)];
    const getOpacity = element => listAncestors(element).reduce((all, e) => all * getComputedStyle(e).opacity, 1);
    const isShown = element => element.checkVisibility({ visibilityProperty: true }) && getOpacity(element) > 0.05
        && listAncestors(element).every(e => getComputedStyle(e).display !== "none"); // for SVG groups
    const getScale = element => {
        const matrix = element.getScreenCTM?.();
        return matrix ? Math.hypot(matrix.a, matrix.b) : element.currentCSSZoom;
    };
    const isFrame = element => element === root || (element.matches("svg") && !element.ownerSVGElement);
    const isEdge = element => isFrame(element) || getComputedStyle(element).overflow !== "visible";
    function getBox(edge) {
        if (!edge.ownerSVGElement) return edge.getBoundingClientRect();
        const [x, y, width, height] = [edge.x, edge.y, edge.width, edge.height].map(({ baseVal }) => baseVal.value);
        const { a, d, e, f } = edge.parentElement.getScreenCTM(); // A nested SVG's own box is that of its contents.
        return new DOMRect(a * x + e, d * y + f, a * width, d * height);
    }
    const getOverlap = (a, b) => Math.min(
        Math.min(a.right, b.right) - Math.max(a.left, b.left), Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top));
    const canvas = document.createElement("canvas").getContext("2d", { willReadFrequently: true });
    function isOpaque(element) {
        const { fill, fillOpacity, backgroundColor } = getComputedStyle(element);
        const isShape = element instanceof SVGGeometryElement;
        canvas.clearRect(0, 0, 1, 1);
        canvas.fillStyle = "transparent"; // An invalid color, such as "none", leaves this in place.
        canvas.fillStyle = isShape ? fill : backgroundColor;
        canvas.fillRect(0, 0, 1, 1);
        const alpha = canvas.getImageData(0, 0, 1, 1).data[3] / 255;
        return alpha * (isShape ? fillOpacity : 1) * getOpacity(element) > 0.5;
    }
    function isCovered({ element, left, right, top, bottom }) {
        for (let x = left + SLACK; x < right - SLACK; x += PROBE_SPACING)
            for (const y of [top + SLACK, bottom - SLACK]) {
                const stack = document.elementsFromPoint(x, y);
                const above = stack.slice(0, Math.max(stack.findIndex(other => other.contains(element)), 0));
                if (above.some(other => root.contains(other) && isOpaque(other))) return true;
            }
        return false;
    }

    const lines = [], walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
    for (let node; (node = walker.nextNode()); ) {
        const text = node.data.trim(), element = node.parentElement, range = new Range();
        if (!text || element.closest(".vh, option, title, desc") || !isShown(element)) continue;
        range.setStart(node, node.data.indexOf(text));
        range.setEnd(node, range.startOffset + text.length);
        const edges = listAncestors(element).filter(isEdge);
        for (const { left, right, top, bottom, width, height } of range.getClientRects()) {
            // A line's box is taller than its letters.
            const line = { text, element, edges, left, right, top: top + height / 5, bottom: bottom - height / 5 };
            // A window on something longer, such as the code strip, may leave out whole lines.
            const isLeftOut = edges.some(edge => !isFrame(edge) && getOverlap(line, getBox(edge)) <= 0);
            // A long list of steps scrolls, as does an experiment's, so only its current step has to be in view.
            const scrolling = ".cl-fig-outcome ~ .cl-moments ol, .cl-moments ol:has(> :nth-child(12))";
            const list = element.closest(scrolling)?.getBoundingClientRect();
            const isAtEdge = list && (top < list.top || bottom > list.bottom);
            const isScrolledAway = isAtEdge && !element.closest("[aria-current]");
            const sides = isWindow && element.closest("svg svg") ? getBox(element.closest("svg")) : null;
            const crossesSide = sides && (left < sides.left || right > sides.right);
            if (width && !isLeftOut && !isScrolledAway && !crossesSide) lines.push(line);
        }
    }

    const defects = new Set(), probing = new CSSStyleSheet();
    probing.replaceSync("* { pointer-events: auto !important }");
    document.adoptedStyleSheets.push(probing);
    lines.forEach((line, i) => {
        const { text, element, edges, left, right, top, bottom } = line;
        const size = parseFloat(getComputedStyle(element).fontSize) * getScale(element);
        if (size < minFontSize - 0.05) defects.add(`"${text}" is ${size.toFixed(1)} px`);
        for (const box of edges.map(getBox))
            if (Math.max(box.left - left, right - box.right, box.top - top, bottom - box.bottom) > SLACK)
                defects.add(`"${text}" is clipped`);
        if (isCovered(line)) defects.add(`"${text}" is covered`);
        for (const other of lines.slice(0, i))
            if (getOverlap(line, other) > SLACK) defects.add(`"${text}" overlaps "${other.text}"`);
    });
    document.adoptedStyleSheets.pop();

    const describe = message => message.ariaLabel.replace(/ to \\S+$/, ""); // A broadcast shares one pill.
    for (const picture of root.querySelectorAll(".cl-network")) {
        const labeled = [...picture.querySelectorAll(".msg:not(.bare)")].map(describe);
        for (const message of picture.querySelectorAll(".msg.focus.bare"))
            if (!labeled.includes(describe(message))) defects.add(`"${message.ariaLabel}" has no pill`);
    }
    return [...defects];
}"""


def find_defects(element, is_window=False):
    """Describe each text in an element that overlaps another, is clipped or covered, is too small, or is missing.

    If a diagram `is_window` onto a longer one, a text that crosses the window's left or right side is excused.
    """
    return element.evaluate(FIND_DEFECTS, [MIN_FONT_SIZE, is_window])


def list_pages(*widgets):
    """Return the notebooks that call any of some widgets, such as ``"Figure"``."""
    return [
        path.relative_to(ROOT / "book").with_suffix("").as_posix()
        for path in HOUSE_NOTEBOOKS
        if any(f"{widget}(" in _read_code(path) for widget in widgets)
    ]


def _read_code(notebook):
    cells = json.loads(notebook.read_bytes())["cells"]
    return "\n".join("".join(cell["source"]) for cell in cells if cell["cell_type"] == "code")


def visit_figures(page, url):
    """Open a page and yield each of its figures, including those in questions. This answers every question."""
    load_page(page, url)
    for widget in page.locator("[data-widget=figure], [data-widget=predict]").all():
        page.evaluate("for (const details of document.querySelectorAll('details')) details.open = true")
        widget.evaluate("widget => widget.scrollIntoView({ behavior: 'instant', block: 'center' })")
        is_question = widget.get_attribute("data-widget") == "predict"
        for figure in _visit_question(widget) if is_question else [widget.locator(".cl-fig")]:
            figure.locator(".cl-picture svg").first.wait_for(state="attached")
            yield figure


def _visit_question(widget):
    widget.locator(".cl-question").wait_for()
    refutation, choices = widget.locator(".cl-refutation .cl-fig"), widget.locator(".cl-choice")
    if not choices.count():
        figure = widget.locator(".cl-question-stage .cl-fig")
        yield figure
        pick = widget.get_by_role("button", name="Pick the current step")
        for answer in pick.all() or figure.locator("[data-m][tabindex]").all():
            answer.press("Enter")
            if widget.locator(".cl-refutation").count():
                break
            widget.get_by_role("button", name="Ask me again").click()
        yield refutation
        return
    choices.first.click()
    seen = set()
    for choice in widget.locator(".cl-choice[data-status=wrong]").all():
        if choice.get_attribute("aria-expanded") == "false":
            choice.click()
        if (belief := widget.locator(".cl-refutation q").text_content()) not in seen:
            seen.add(belief)
            yield refutation


def visit_moments(figure):
    """Show each key moment of a figure, and yield its caption."""
    for i in range(figure.locator(".cl-stops i").count()):
        seek(figure, i)
        yield figure.locator(".cl-narration > [aria-live]").text_content()
