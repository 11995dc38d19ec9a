"""A notebook that JupyterLab saves has a picture of each figure, and drawing one never costs the reader an edit."""

import io
import json
from contextlib import contextmanager

import pytest
from nbconvert import HTMLExporter
from nbformat.v4 import new_code_cell, new_markdown_cell, new_output
from PIL import Image
from playwright.sync_api import expect

from consensus_lab import System, simulate
from consensus_lab.protocols import MajorityVote
from consensus_lab.widgets import Figure
from tests.browser import page_factory
from tests.jupyterlab.chapter import NOTEBOOK, open_chapter, save_and_reopen
from tests.jupyterlab.files import (
    CONTENTS,
    EXPERIMENT,
    FIGURE,
    create_notebook,
    is_dirty,
    open_notebook,
    read_file,
    read_pictures,
    read_title,
    run,
    save,
    save_as,
    set_title,
    wait_until,
)
from tools.notebooks import WIDGET_VIEW
from tools.stills import list_pictured_outputs, remove_still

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


def run_and_hold(page):
    """Run the notebook, and wait until its first picture is being drawn, which then doesn't finish."""
    intercept(page, HOLD)
    run(page)
    wait_until(page, "drawing.resume")


def start_saving(page):
    """Save as Ctrl+S does, but only as far as the first write, while a picture is held."""
    page.evaluate(f"""() => new Promise(resolve => {{
        const {{ saveState }} = {NOTEBOOK}.context;
        saveState.connect((_, state) => state === "completed" && setTimeout(resolve));
        window.saving = jupyterapp.commands.execute("docmanager:save");
    }})""")


def count_writes(page):
    page.evaluate(f"""() => {{
        window.writes = 0;
        {NOTEBOOK}.context.saveState.connect((_, state) => {{ writes += state === "started" }});
    }}""")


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
    encode = "HTMLCanvasElement.prototype.toDataURL"
    original = page.evaluate_handle(f"() => {encode}")
    original.evaluate(f"original => {{ {encode} = function () {{ return original.call(this, 'image/other') }} }}")
    run(page)  # A still is drawn as soon as the notebook is quiet.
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


def test_save_is_one_write_once_the_pictures_are_drawn(page):
    path = create_notebook(page, FIGURE)
    run_and_hold(page)
    encode = "HTMLCanvasElement.prototype.toDataURL"
    page.evaluate(f"""() => new Promise(resolve => {{
        const original = {encode};
        {encode} = function (...options) {{
            {encode} = original;
            setTimeout(resolve);
            return original.apply(this, options);
        }};
        drawing.resume();
    }})""")
    count_writes(page)
    save(page)
    assert page.evaluate("writes") == 1 and all(read_pictures(page, path))


def test_closing_while_pictures_are_drawn_loses_nothing(page):
    path = create_notebook(page, FIGURE)
    for button, title, has_picture in ("Discard", "Before", False), ("Save", "During", True):
        run_and_hold(page)
        set_title(page, "Before")
        start_saving(page)
        assert read_title(page, path) == "Before"
        set_title(page, "During")
        page.evaluate(f"() => {{ window.closing = {NOTEBOOK}; closing.close() }}")
        page.locator(".jp-Dialog").wait_for()
        page.evaluate("drawing.resume(), saving")  # The picture is ready while the reader hesitates.
        page.locator(".jp-Dialog button", has_text=button).click()
        wait_until(page, "closing.context.isDisposed")
        assert read_title(page, path) == title and any(read_pictures(page, path)) == has_picture
        open_notebook(page, path)


def test_failed_picture_keeps_its_placeholder_and_is_tried_again(page):
    path = create_notebook(page, FIGURE)
    run_and_hold(page)
    for name, fail in FAILURES.items():
        set_title(page, name)
        start_saving(page)
        wait_until(page, "drawing.resume")
        page.evaluate(f"{fail}, drawing.resume = null, saving")
        assert read_title(page, path) == name and read_pictures(page, path) == [None]
        assert not is_dirty(page)
    intercept(page, DRAW)
    save(page)
    assert any(read_pictures(page, path))


def test_second_save_writes_at_once_and_waits_for_the_picture(page):
    path = create_notebook(page, FIGURE)
    run_and_hold(page)
    start_saving(page)
    set_title(page, "Edited")
    page.evaluate("saving")  # Until it has finished, JupyterLab would ignore the next one.
    assert read_title(page, path) == "Title" and is_dirty(page)
    start_saving(page)
    assert read_title(page, path) == "Edited" and read_pictures(page, path) == [None]
    page.evaluate("drawing.resume(), saving")
    assert any(read_pictures(page, path)) and not is_dirty(page)


def test_save_that_waits_its_turn_leaves_out_a_later_edit(page):
    path = create_notebook(page, FIGURE)
    run(page)
    save(page)
    page.evaluate(f"""async () => {{
        const {{ context, model }} = {NOTEBOOK};
        const title = model.cells.get(0).sharedModel;
        const first = context.save();
        await new Promise(resolve => setTimeout(resolve));
        title.setSource("Saved");
        const second = context.save();
        title.setSource("Stray");
        await Promise.all([first, second]);
    }}""")
    assert read_title(page, path) == "Saved" and is_dirty(page)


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
    run_and_hold(page)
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
