"""The page and the reader's code can't reach other origins."""

import nbformat
import pytest
from playwright.sync_api import expect

from consensus_lab.widgets import Figure
from tests.browser import load_page, serve_directory
from tests.e2e.editor import check, enter_code
from tests.e2e.figures import SPLIT
from tests.house_style import DOCUMENTS
from tests.tools.small_book import build_page
from tools.notebooks import METADATA
from tools.serve import Handler

REQUEST_FROM_PAGE = """async url => {
    const load = element => new Promise(resolve => {
        const handlers = { onload: () => resolve(true), onerror: () => resolve(false) };
        document.body.append(Object.assign(document.createElement(element), handlers, { src: url }));
    });
    return [await fetch(url).then(() => true, () => false), await load("script"), await load("img")];
}"""
REQUEST_FROM_PYTHON = """import js
request = js.XMLHttpRequest.new()
request.open("GET", {url!r}, False)
request.send()
raise ValueError(f"got status {{request.status}}")
"""


@pytest.fixture
def other_origin(tmp_path):
    """Yield a URL on a second server that welcomes requests from any origin, and the requests that it received."""
    received = []

    class Recorder(Handler):
        def end_headers(self):
            received.append(self.path)
            self.send_header("Access-Control-Allow-Origin", "*")
            super().end_headers()

    (tmp_path / "empty.js").touch()
    with serve_directory(tmp_path, Recorder) as url:
        yield f"{url}/empty.js", received


def test_policy_comes_before_every_script_and_style(book):
    pages = [*book.glob("*.html"), *(book / f"{document}.html" for document in DOCUMENTS)]
    assert len(pages) > 30
    for path in pages:
        before, *after = path.read_text(encoding="utf-8").split('<meta http-equiv="Content-Security-Policy"')
        assert len(after) == 1 and "<script" not in before and "<link" not in before, path


def test_page_cannot_reach_another_origin(site, new_page, other_origin):
    url, received = other_origin
    page = new_page(logs=())
    load_page(page, f"{site}/book/glossary.html")
    assert page.evaluate(REQUEST_FROM_PAGE, url) == [False, False, False] and not received
    page.goto(f"{site}/_static/")  # a directory listing, which has no policy
    assert page.evaluate(REQUEST_FROM_PAGE, url)[:2] == [True, True] and len(received) == 3


def test_only_the_pages_own_inline_scripts_run(site, new_page):
    page = new_page(logs=())
    load_page(page, f"{site}/book/glossary.html")
    page.evaluate("""() => {
        window.ran = [];
        window.print = () => ran.push("print");
        document.body.append(Object.assign(document.createElement("script"), { text: "ran.push('injected')" }));
        document.querySelector("[onclick*=print]").click();
    }""")
    assert page.evaluate("ran") == ["print"]


@pytest.mark.slow
def test_readers_code_cannot_reach_another_origin(site, new_page, other_origin):
    url, received = other_origin
    page = new_page(logs=(), reduced_motion="reduce")
    page.goto(f"{site}/book/your_protocol.html")
    page.locator(".cm-content").wait_for()
    for address, expected in (f"{site}/index.html", "got status 200"), (url, "NetworkError"):
        enter_code(page, REQUEST_FROM_PYTHON.format(url=address))
        check(page)
        page.locator(".cl-why", has_text=expected).wait_for()
    assert not received


def test_formulas_load_their_packages_and_glyphs_from_the_site(new_page, tmp_path):
    formulas = r"\mathbb{N} \mathcal{Q} \mathfrak{g}", r"\cancel{x} \coloneqq \color{red} y", r"\ce{A <=> B}", r"\R"
    cell = nbformat.v4.new_markdown_cell("# Title\n\n" + "\n\n".join(f"$${formula}$$" for formula in formulas))
    nbformat.write(nbformat.v4.new_notebook(cells=[cell], metadata=METADATA), tmp_path / "index.ipynb")
    macros = {"tex": {"macros": {"R": r"\mathbf{R}"}}}
    build_page(tmp_path, "book_embeds", "book_policy", myst_enable_extensions=["dollarmath"], mathjax3_config=macros)
    (tmp_path / "_build" / "html" / "favicon.ico").touch()  # Any missing file fails the test.
    page = new_page()
    with serve_directory(tmp_path / "_build" / "html", Handler) as site:
        page.goto(f"{site}/index.html")
        expect(page.locator("mjx-container > svg")).to_have_count(len(formulas))
        expect(page.locator("mjx-assistive-mml > math")).to_have_count(len(formulas))
        expect(page.locator("mjx-container").locator("merror, mtext[mathcolor=red], svg text")).to_have_count(0)


def test_author_s_formula_frame_and_allowed_host_work(new_page, other_origin, tmp_path_factory):
    url, received = other_origin
    folder = tmp_path_factory.mktemp("book")
    Figure(SPLIT).save(folder / "vote.html")
    text = '# Title\n\nA majority is $\\lfloor n/2 \\rfloor + 1$.\n\n<iframe src="vote.html" title="A vote"></iframe>'
    notebook = nbformat.v4.new_notebook(cells=[nbformat.v4.new_markdown_cell(text)], metadata=METADATA)
    nbformat.write(notebook, folder / "index.ipynb")
    settings = {"myst_enable_extensions": ["dollarmath"], "embed_hosts": [url.split("/")[2]]}
    build_page(folder, "book_embeds", "book_policy", **settings)
    page = new_page(logs=())
    with serve_directory(folder / "_build" / "html", Handler) as site:
        page.goto(f"{site}/index.html")
        expect(page.locator("mjx-container svg").first).to_be_visible()
        expect(page.frame_locator("iframe").locator(".node")).to_have_count(5)
        can_fetch, can_run_script, _is_valid_image = page.evaluate(REQUEST_FROM_PAGE, url)
    assert not can_fetch and not can_run_script
    assert len(received) == 1  # the request for a picture
