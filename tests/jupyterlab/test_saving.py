"""A notebook that JupyterLab saves has a picture of each figure, and drawing one never costs the reader an edit."""

import base64
import io
import json
import secrets
from contextlib import contextmanager

import nbformat
import pytest
from nbconvert import HTMLExporter
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook, new_output
from PIL import Image
from playwright.sync_api import expect

from consensus_lab import System, simulate
from consensus_lab.protocols import MajorityVote
from consensus_lab.widgets import Figure
from tests.browser import POLL_INTERVAL_MS, page_factory
from tests.jupyterlab.chapter import NOTEBOOK, find_errors, open_chapter, run_all, save_and_reopen, wait_for_kernel
from tools.notebooks import METADATA, WIDGET_VIEW
from tools.stills import STILL, list_pictured_outputs, remove_still

IMPORTS = """
from consensus_lab import System, simulate
from consensus_lab.protocols import MajorityVote
from consensus_lab.widgets import Experiment, Figure, Stage

def vote(nodes):
    return simulate(System(MajorityVote, nodes, {0: "red", 1: "blue"}))
"""
FIGURE = "Figure(vote(3), 'A \"vote\" for $1 & <b>')"
EXPERIMENT = "Experiment(lambda nodes: Figure(vote(nodes)), nodes=[3, 4, 5])"
CONTENTS = "jupyterapp.serviceManager.contents"
# Pass each picture's SVG to `drawing.intercept`, and let the test decide when the time for it is up.
CONTROL_DRAWING = """() => {
    const { set, get } = Object.getOwnPropertyDescriptor(HTMLImageElement.prototype, "src");
    Object.defineProperty(HTMLImageElement.prototype, "src", { get, set(url) {
        if (!url.includes("foreignObject")) return set.call(this, url);
        drawing.count++;
        drawing.intercept(url, url => set.call(this, url));
    } });
    const schedule = setTimeout;
    window.setTimeout = (callback, delay, ...rest) => {
        if (delay !== 15000) return schedule(callback, delay, ...rest);
        drawing.timeOut = callback;
    };
}"""
DRAW = "(url, load) => load(url)"
HOLD = "(url, load) => { drawing.resume = (other = url) => load(other) }"
FAILURES = {
    "error": "drawing.resume('data:image/svg+xml,broken')",
    "blank": """drawing.resume('data:image/svg+xml,<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"/>')""",
    "timeout": "drawing.timeOut()",
}


@pytest.fixture(scope="module")
def window(lab, chromium):
    with page_factory(chromium) as new_page:
        page = new_page(height=1300, logs=())  # Save As logs a 404 when it checks that the name is free.
        open_chapter(page, lab("stage.ipynb"))
        intercept(page, DRAW)
        page.evaluate(CONTROL_DRAWING)
        yield page


@pytest.fixture
def page(window):
    intercept(window, DRAW)
    yield window
    assert window.locator(".jp-Dialog").all_text_contents() == []


def intercept(page, function):
    page.evaluate(f"() => {{ window.drawing = {{ count: 0, intercept: {function} }} }}")


def wait_until(page, condition):
    page.wait_for_function(f"Boolean({condition})", polling=POLL_INTERVAL_MS)


def open_notebook(page, path):
    page.evaluate("async path => { await jupyterapp.commands.execute('docmanager:open', { path }) }", path)
    wait_until(page, f"{NOTEBOOK}?.context?.path === '{path}'")
    wait_for_kernel(page)


def create_notebook(page, source, *other_cells):
    """Open a new notebook with a title and a code cell in place of the current one, and return its path."""
    path = f"{secrets.token_hex(4)}.ipynb"
    cells = [new_markdown_cell("Title"), new_code_cell(IMPORTS + source), *other_cells]
    model = {"type": "notebook", "format": "json", "content": new_notebook(cells=cells, metadata=METADATA)}
    page.evaluate(f"model => {CONTENTS}.save('{path}', model)", model)
    previous = page.evaluate_handle("[...jupyterapp.shell.widgets('main')]")
    open_notebook(page, path)
    previous.evaluate("widgets => widgets.forEach(widget => widget.dispose())")
    return path


def run(page, selector=".cl-fig"):
    assert find_errors(run_all(page)) == []
    page.evaluate(f"void {NOTEBOOK}.content.scrollToItem(0)")
    page.locator(selector).first.wait_for(state="attached")


def set_title(page, text):
    page.evaluate(f"text => {NOTEBOOK}.model.cells.get(0).sharedModel.setSource(text)", text)


def save(page):
    page.evaluate("jupyterapp.commands.execute('docmanager:save')")


def save_as(page, path):
    page.evaluate(f"() => {{ window.saving = {NOTEBOOK}.context.saveAs() }}")
    page.locator(".jp-Dialog input").fill(path)
    page.locator(".jp-Dialog .jp-mod-accept").click()
    return page.evaluate("saving")


@contextmanager
def limit_uploads(page, size):
    """Refuse to write more than `size` bytes, as a proxy does."""

    def handle(route):
        if len(route.request.post_data_buffer or b"") > size:
            route.fulfill(status=413, content_type="text/html", body="<h1>413 Request Entity Too Large</h1>")
        else:
            route.fallback()

    page.route("**/api/contents/**", handle)
    try:
        yield
    finally:
        page.unroute("**/api/contents/**", handle)


def dismiss_error(page):
    page.locator(".jp-Dialog", has_text="File Save Error").locator(".jp-Dialog-footer button").click()
    expect(page.locator(".jp-Dialog")).to_have_count(0)


def start_saving(page):
    """Save as Ctrl+S does, but only as far as the first picture."""
    intercept(page, HOLD)
    page.evaluate("() => { window.saving = jupyterapp.commands.execute('docmanager:save') }")
    wait_until(page, "drawing.resume")


def read_file(page, path):
    return nbformat.from_dict(page.evaluate(f"{CONTENTS}.get('{path}')")["content"])


def read_title(page, path):
    return read_file(page, path).cells[0].source


def read_pictures(page, path):
    """Return each figure's picture as bytes, or None if it has a placeholder."""
    stills = [STILL.search(data["text/html"]) for data in list_pictured_outputs(read_file(page, path))]
    return [still and base64.b64decode(still["image"]) for still in stills]


def test_every_figure_is_saved_with_a_picture(page):
    prose = [new_markdown_cell("Some prose.\n\n" * 100) for _ in range(12)]
    path = create_notebook(page, FIGURE, *prose[:6], new_code_cell("Figure(vote(5))"), *prose[6:])
    run(page)
    for _ in range(2):
        save(page)
        first, unseen = read_pictures(page, path)
        assert first != unseen and Image.open(io.BytesIO(unseen)).getcolors(100) is None
        assert page.evaluate("drawing.count") == 2 and not page.evaluate(f"{NOTEBOOK}.model.dirty")
    exported, _ = HTMLExporter().from_notebook_node(read_file(page, path))
    assert exported.count("data-still") == 2 and "run this cell again" not in exported
    save_and_reopen(page)
    expect(page.get_by_alt_text('A "vote" for $1 & <b>, at step')).to_be_visible()


def test_picture_is_png_if_the_browser_cannot_encode_webp(page):
    path = create_notebook(page, FIGURE)
    run(page)
    encode = "HTMLCanvasElement.prototype.toDataURL"
    original = page.evaluate_handle(f"() => {encode}")
    original.evaluate(f"original => {{ {encode} = function () {{ return original.call(this, 'image/other') }} }}")
    save(page)
    original.evaluate(f"original => {{ {encode} = original }}")
    (picture,) = read_pictures(page, path)
    assert Image.open(io.BytesIO(picture)).format == "PNG"


def test_experiment_is_saved_at_its_current_setting(page):
    path = create_notebook(page, EXPERIMENT)
    run(page)
    save(page)
    pictures = read_pictures(page, path)
    for nodes in 4, 5:
        page.locator(".noUi-handle").press("ArrowRight")
        wait_until(page, f"{NOTEBOOK}.model.dirty")  # Otherwise an export wouldn't save first.
        save(page)
        assert f"<p>Nodes: {nodes}</p>" in read_file(page, path).cells[1].outputs[0].data["text/html"]
        pictures += read_pictures(page, path)
    assert all(pictures) and len(set(pictures)) == 3


@pytest.mark.slow
def test_stage_is_pictured_at_its_end_unless_it_opens_at_a_later_step(page):
    path = create_notebook(page, "run = vote(3)\ndisplay(run, Stage(run, step=len(run)), Stage(run, step=2))")
    run(page, ".cl-main")
    save(page)
    default, end, early = read_pictures(page, path)
    assert early and default == end != early


@pytest.mark.slow
def test_game_is_pictured_at_its_first_level_and_keeps_the_readers_progress(page):
    pictures = []
    for draft in "OneBallot", "AskFirst":
        progress = json.dumps({"at": draft, "reached": draft})
        page.evaluate("progress => localStorage.setItem('consensus-lab derive', progress)", progress)
        path = create_notebook(page, "from consensus_book.widgets import Derive\nDerive()")
        run(page, ".cl-level")
        save(page)
        pictures += read_pictures(page, path)
        assert page.evaluate("localStorage.getItem('consensus-lab derive')") == progress
    assert all(pictures) and len(set(pictures)) == 1


@pytest.mark.slow
def test_picture_depends_on_neither_the_windows_width_nor_its_colors(page):
    check = "from consensus_book.exercises import CATALOG\nCATALOG['off_by_one'].check(MajorityVote)"
    pictures = []
    for width, scheme in (600, "dark"), (1280, "light"):
        page.set_viewport_size({"width": width, "height": 1300})
        page.emulate_media(color_scheme=scheme)
        path = create_notebook(page, check)
        run(page)
        save(page)
        pictures += read_pictures(page, path)
    assert all(pictures) and len(set(pictures)) == 1


def test_closing_while_pictures_are_drawn_loses_nothing(page):
    path = create_notebook(page, FIGURE)
    for button, title, has_picture in ("Discard", "Before", False), ("Save", "During", True):
        run(page)
        set_title(page, "Before")
        start_saving(page)
        assert read_title(page, path) == "Before"
        page.evaluate(f"() => {{ window.closing = {NOTEBOOK}; closing.close() }}")
        page.locator(".jp-Dialog").wait_for()
        set_title(page, "During")
        page.locator(".jp-Dialog button", has_text=button).click()
        if button == "Discard":
            wait_until(page, "closing.context.isDisposed")
        page.evaluate("drawing.resume(), saving")
        wait_until(page, "closing.context.isDisposed")
        assert read_title(page, path) == title and any(read_pictures(page, path)) == has_picture
        open_notebook(page, path)


def test_failed_picture_keeps_its_placeholder_and_every_edit(page):
    path = create_notebook(page, FIGURE)
    run(page)
    for name, fail in FAILURES.items():
        start_saving(page)
        set_title(page, name)
        page.evaluate("void jupyterapp.commands.execute('docmanager:save')")  # JupyterLab ignores this one.
        page.evaluate(f"{fail}, saving")
        assert read_title(page, path) == name and read_pictures(page, path) == [None]
        assert not page.evaluate(f"{NOTEBOOK}.model.dirty")
    intercept(page, DRAW)
    save(page)
    assert any(read_pictures(page, path))


def test_second_save_writes_at_once_and_waits_for_the_picture(page):
    path = create_notebook(page, FIGURE)
    run(page)
    start_saving(page)
    set_title(page, "Autosaved")
    page.evaluate(f"""() => {{
        {NOTEBOOK}.context.fileChanged.connect(() => {{ drawing.hasWritten = true }});
        window.autosaving = {NOTEBOOK}.context.save();
    }}""")
    wait_until(page, "drawing.hasWritten")
    assert read_title(page, path) == "Autosaved"
    page.evaluate("drawing.hasWritten = false")
    assert page.evaluate("drawing.resume(), autosaving.then(() => drawing.hasWritten)")
    page.evaluate("saving")  # It writes again too, and the file can't be read in the meantime.
    assert any(read_pictures(page, path))


@pytest.mark.slow
@pytest.mark.parametrize("owner, method", [(f"{NOTEBOOK}.context", "saveAs"), ("window", "structuredClone")])
def test_notebook_is_saved_as_usual_if_a_method_is_missing(page, owner, method):
    path = create_notebook(page, FIGURE)
    page.evaluate(f"() => {{ window.original = {owner}.{method}; {owner}.{method} = undefined }}")
    run(page)
    set_title(page, "Edited")
    save(page)
    page.evaluate(f"() => {{ {owner}.{method} = original }}")
    title, figure = read_file(page, path).cells
    assert title.source == "Edited" and WIDGET_VIEW in figure.outputs[0].data


def test_untrusted_output_is_never_mounted(page):
    data, _ = Figure(simulate(System(MajorityVote, 4, {0: "red"})))._repr_mimebundle_()
    path = create_notebook(page, FIGURE, new_code_cell(outputs=[new_output("display_data", data)]))
    page.evaluate(f"{NOTEBOOK}.content.activeCellIndex = 1")
    page.evaluate("jupyterapp.commands.execute('notebook:run-cell')")
    page.locator(".cl-fig").wait_for()
    save(page)
    own, strangers = read_pictures(page, path)
    assert own and not strangers and page.evaluate("drawing.count") == 1


def test_edit_during_the_last_write_is_marked_as_unsaved(page):
    create_notebook(page, FIGURE)
    run(page)
    start_saving(page)
    page.evaluate(f"""() => {{
        {CONTENTS}.save = (...options) => {{
            delete {CONTENTS}.save;
            {NOTEBOOK}.model.cells.get(0).sharedModel.setSource("Edited");
            return {CONTENTS}.save(...options);
        }};
    }}""")
    page.evaluate("drawing.resume(), saving")
    assert page.evaluate(f"{NOTEBOOK}.model.dirty")


@pytest.mark.slow
@pytest.mark.parametrize("chapter", ["03_flp", "04_paxos"])
def test_run_chapter_fits_the_default_limit_of_nginx_with_its_pictures(page, chapter):
    path = create_notebook(page, FIGURE, *read_file(page, f"book/{chapter}.ipynb").cells)
    run(page)
    with limit_uploads(page, 2**20):
        save(page)
    pictures = read_pictures(page, path)
    assert len(pictures) > 5 and all(pictures)


def test_partly_run_chapter_is_saved_without_any_picture_once_it_is_too_large(page):
    stored = [cell for cell in read_file(page, "book/04_paxos.ipynb").cells if cell.get("outputs")]
    path = create_notebook(page, FIGURE, *stored)
    expected = [remove_still(data["text/html"]) for data in list_pictured_outputs(read_file(page, path))]
    assert any(read_pictures(page, path))
    page.evaluate(f"{NOTEBOOK}.content.activeCellIndex = 1")
    page.evaluate("jupyterapp.commands.execute('notebook:run-cell')")
    page.locator(".cl-fig").wait_for()
    with limit_uploads(page, len(json.dumps(stored))):
        save(page)
        dismiss_error(page)
        assert not any(read_pictures(page, path))
        set_title(page, "Edited")
        save(page)
    assert read_title(page, path) == "Edited" and not page.evaluate(f"{NOTEBOOK}.model.dirty")
    assert not any(read_pictures(page, path))
    saved = [data["text/html"] for data in list_pictured_outputs(read_file(page, path))]
    assert all("as too large" in html and "save the notebook in" not in html for html in saved)
    assert [remove_still(html) for html in saved[1:]] == expected


def test_save_as_leaves_out_the_pictures_only_after_a_refusal_of_their_size(page):
    path = create_notebook(page, FIGURE)
    run(page)
    save_as(page, f"missing/{path}")
    dismiss_error(page)
    path = f"whole-{path}"
    assert save_as(page, path) is True
    (picture,) = read_pictures(page, path)
    assert Image.open(io.BytesIO(picture)).format == "WEBP"
    with limit_uploads(page, len(json.dumps(read_file(page, path))) - len(picture)):
        save_as(page, f"copy-{path}")
        dismiss_error(page)
        save_as(page, f"copy-{path}")
    assert read_pictures(page, f"copy-{path}") == [None]


def test_save_is_let_out_of_a_widget_but_save_as_is_not(page):
    path = create_notebook(
        page, f"from consensus_book.widgets import Exercise\ndisplay({FIGURE}, Exercise('off_by_one'))"
    )
    run(page)
    page.evaluate("""() => {
        window.saves = [];
        jupyterapp.commands.commandExecuted.connect((_, { id, result }) => {
            if (id.startsWith("docmanager:save")) saves.push(result);
        });
    }""")
    page.locator(".cl-exercise").scroll_into_view_if_needed()
    for selector in ".cl-next", ".cl-exercise .cm-content", ".cl-fig button:has-text('Explore')":
        set_title(page, selector)
        page.locator(selector).click()
        for key in "Control+Shift+s", "Control+s":
            page.keyboard.press(key)
        wait_until(page, "saves.length")
        assert len(page.evaluate("Promise.all(saves.splice(0))")) == 1
        assert read_title(page, path) == selector
    page.get_by_role("button", name="Back to the text").click()
    expect(page.locator(".cl-dialog")).to_have_count(0)
