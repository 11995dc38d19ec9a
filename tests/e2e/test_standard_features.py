"""Features from Jupyter Book's manual that none of the book's own pages uses, on a page outside ``book/``."""

from io import BytesIO

import nbformat
import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook
from PIL import Image
from playwright.sync_api import expect

from tests.browser import load_page, page_factory, serve_directory
from tests.tools.checkout import Checkout
from tools.build import PAGES
from tools.cache import ROOT
from tools.serve import Handler

TOC = "format: jb-book\nroot: book/00_intro\nchapters:\n  - file: notes/week1\n"
SCRIPT = 'document.addEventListener("DOMContentLoaded", () => (document.body.dataset.hasRun = "yes"));'
SVG = '<svg xmlns="http://www.w3.org/2000/svg" width="90" height="60">{}<path d="M30 20h30v20H30z"/></svg>'
DARK_COLORS = "<style>@media (prefers-color-scheme: dark) { path { fill: #eee } }</style>"
TABS = """
````{tab-set}
```{tab-item} Paxos
:sync: paxos
Ballots
```
```{tab-item} Raft
:sync: raft
Terms
```
````
"""
MARKDOWN = """
# Week 1

![black](black.svg) ![themed](themed.svg)

Safe: {fas}`thumbs-up`, +- one.

```{div} sd-d-none
For the teacher.
```

```{admonition} Why does a majority have to answer before the proposer goes on to phase two, and not just one node?
:class: dropdown
First secret.
```

```{toggle}
Second secret.
```

```{toggle}
:show:
No secret.
```

```{code-block} python
:emphasize-lines: 2,3
n = 5
if n > 2:
    quorum = n - 2
print(quorum)
```

{cite}`fischer1985` and {cite}`fischer1985`

```{bibliography}
:filter: docname in docnames
```

## Margins

```{margin} Aside
Any two majorities share a node.
```

```{figure} black.svg
:figclass: margin-caption
A caption in the margin.
```
"""
# pandas highlights a cell by setting only its background.
TABLE = '<table><tr><td id="best" style="background: yellow; font-size: 40px">88</td></tr></table>'
FIGURE = """
from consensus_lab import System, protocols, simulate
from consensus_lab.widgets import Figure
Figure(simulate(System(protocols.MajorityVote, 3, {0: "red"})))
"""
# The right edge of an element's first text, which may take several lines.
FIND_TEXT_EDGE = """element => {
    const range = new Range();
    range.selectNode(document.createTreeWalker(element, NodeFilter.SHOW_TEXT).nextNode());
    return range.getBoundingClientRect().right;
}"""


@pytest.fixture(scope="module")
def checkout(tmp_path_factory):
    checkout = Checkout(tmp_path_factory.mktemp("checkout"))
    files = {
        "_toc.yml": TOC,
        "_static/custom.js": SCRIPT,
        "notes/black.svg": SVG.format(""),
        "notes/themed.svg": SVG.format(DARK_COLORS),
    }
    for name, text in files.items():
        (checkout.root / name).parent.mkdir(exist_ok=True)
        (checkout.root / name).write_text(text, encoding="utf-8")
    cells = [
        new_markdown_cell(MARKDOWN + TABS * 2),
        new_code_cell(r'print("\x1b[31mlost\x1b[0m")', metadata={"tags": ["margin"]}),
        new_code_cell(f"from IPython.display import HTML\nHTML({TABLE!r})", metadata={"tags": ["full-width"]}),
        new_code_cell(f"from consensus_lab.viz import Picture\nPicture({SVG.format(DARK_COLORS)!r}, 'own')"),
        new_code_cell("print('        Paxos  Raft')\nprint('nodes       3     5')", metadata={"tags": ["columns"]}),
        new_code_cell(FIGURE),  # A page with a widget delays the theme's scripts.
    ]
    nbformat.write(new_notebook(cells=cells), checkout.root / "notes/week1.ipynb")
    checkout.edit("_config.yml", "myst_enable_extensions: [", "myst_enable_extensions: [replacements, ")
    checkout.run("from tools.build import run_sphinx; run_sphinx()")
    return checkout


@pytest.fixture(scope="module")
def page(checkout, chromium):
    """Open the page in dark mode. Any script that raises an error fails the last test."""
    site = checkout.root / PAGES.relative_to(ROOT)
    with serve_directory(site, Handler) as url, page_factory(chromium) as new_page:
        page = new_page(color_scheme="dark", reduced_motion="reduce")
        load_page(page, f"{url}/notes/week1.html")
        yield page


@pytest.mark.parametrize("selector", ["img[alt=black]", "img[alt=themed]", "img[alt=own]", "#best"])
def test_content_has_contrast_in_dark_mode(page, selector):
    picture = Image.open(BytesIO(page.locator(selector).screenshot())).convert("L")
    darkest, lightest = picture.crop((6, 6, picture.width - 6, picture.height - 6)).getextrema()
    assert lightest - darkest > 150


def test_widget_keeps_its_dark_background(page):
    for selector in ".text_html:has([data-widget])", "img[alt=themed]":
        expect(page.locator(selector)).to_have_css("background-color", "rgba(0, 0, 0, 0)")


@pytest.mark.parametrize(
    ("selector", "text"),
    [(".dropdown > .admonition-title", "First secret."), (".toggle-details > summary", "Second secret.")],
)
def test_answer_is_hidden_until_it_is_asked_for(page, selector, text):
    for is_visible in False, True, False, True:
        expect(page.get_by_text(text)).to_be_visible(visible=is_visible)
        page.locator(selector).first.click()


def test_long_title_stays_clear_of_its_dropdown_s_button(page):
    title = page.locator(".dropdown > .admonition-title")
    for width in 390, 768, 1000, 1366:
        page.set_viewport_size({"width": width, "height": 900})
        assert title.evaluate(FIND_TEXT_EDGE) <= title.locator("button").bounding_box()["x"], width


def test_printed_table_keeps_its_columns_on_a_phone(page):
    page.set_viewport_size({"width": 390, "height": 900})
    heading, row = (line.evaluate(FIND_TEXT_EDGE) for line in page.locator(".tag_columns .output .line").all())
    assert heading == pytest.approx(row, abs=1)


def test_page_s_own_bibliography_has_no_links_over_its_text(page):
    expect(page.locator(".citation p")).to_contain_text("Fischer")
    expect(page.locator(".citation .backrefs")).to_have_css("display", "none")


def test_toggle_can_start_open(page):
    expect(page.get_by_text("No secret.")).to_be_visible()
    expect(page.locator(".toggle-details > summary").last).to_have_text("Click to hide")


@pytest.mark.parametrize("width", [390, 1100, 1366, 1680])
def test_margin_and_full_width_content_is_in_the_window(page, width):
    page.set_viewport_size({"width": width, "height": 900})
    for selector in "aside.margin", ".tag_margin", ".tag_full-width", ".margin-caption figcaption":
        box = page.locator(selector).bounding_box()
        assert box["x"] + box["width"] <= width, selector


def test_emphasized_lines_are_marked_and_keep_their_height(page):
    code = page.locator("pre:has(.hll)")
    expect(code.locator(".hll")).to_have_text(["if n > 2:", "quorum = n - 2"])
    expect(code.locator(".hll").first).not_to_have_css("background-color", "rgba(0, 0, 0, 0)")
    tops = [line.bounding_box()["y"] for line in code.locator(".line").all()]
    assert [top - tops[0] for top in tops] == pytest.approx([0, 22, 44, 66], abs=1)


def test_printed_color_shows(page):
    expect(page.locator(".stream").get_by_text("lost")).to_have_css("color", "rgb(231, 92, 88)")


def test_styles_that_only_this_page_uses_are_kept(page):
    expect(page.locator(".fa-thumbs-up")).to_be_visible()
    expect(page.get_by_text("For the teacher.")).to_be_hidden()


def test_page_that_jupyterlite_lacks_has_no_button_for_it(page):
    assert page.locator("a[href*='lite/lab']").count() == 0


def test_markdown_extension_can_be_enabled(page):
    expect(page.get_by_text("± one")).to_be_visible()


def test_custom_script_runs(page):
    expect(page.locator("body")).to_have_attribute("data-has-run", "yes")


def test_synchronized_tabs_follow_each_other(page):
    for tab, text in ("Raft", "Terms"), ("Paxos", "Ballots"):
        page.locator(".sd-tab-label", has_text=tab).first.click()
        expect(page.get_by_text(text, exact=True).last).to_be_visible()


def test_build_notices_changes_outside_the_book_s_folder(checkout):
    sources = checkout.run("from tools.build import list_sources; print(*list_sources(), sep='\\n')").splitlines()
    for name in "_static/custom.js", "notes/week1.ipynb", "notes/black.svg":
        assert str(checkout.root / name) in sources
