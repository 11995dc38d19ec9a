"""Helpers that create, save and read small notebooks in JupyterLab or JupyterLite."""

import base64
import secrets

import nbformat
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook

from tests.browser import POLL_INTERVAL_MS
from tests.jupyterlab.chapter import NOTEBOOK, find_errors, run_all, wait_for_kernel
from tools.notebooks import METADATA
from tools.stills import STILL, list_pictured_outputs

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


def wait_until(page, condition):
    page.wait_for_function(f"Boolean({condition})", polling=POLL_INTERVAL_MS)


def open_notebook(page, path):
    page.evaluate("async path => { await jupyterapp.commands.execute('docmanager:open', { path }) }", path)
    wait_until(page, f"{NOTEBOOK}?.context?.path === '{path}'")
    wait_for_kernel(page)


def write_notebook(page, notebook):
    """Store a notebook under a new name, and return its path."""
    path = f"{secrets.token_hex(4)}.ipynb"
    page.evaluate(
        f"model => {CONTENTS}.save('{path}', model)", {"type": "notebook", "format": "json", "content": notebook}
    )
    return path


def build_notebook(source, *other_cells, **metadata):
    cells = [new_markdown_cell("Title"), new_code_cell(IMPORTS + source), *other_cells]
    return new_notebook(cells=cells, metadata=METADATA | metadata)


def create_notebook(page, source, *other_cells, **metadata):
    """Open a new notebook with a title and a code cell in place of the current one, and return its path."""
    path = write_notebook(page, build_notebook(source, *other_cells, **metadata))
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


def read_file(page, path):
    return nbformat.from_dict(page.evaluate(f"{CONTENTS}.get('{path}', {{ content: true }})")["content"])


def read_title(page, path):
    return read_file(page, path).cells[0].source


def read_pictures(page, path):
    """Return each figure's picture as bytes, or None if it has a placeholder."""
    stills = [STILL.search(data["text/html"]) for data in list_pictured_outputs(read_file(page, path))]
    return [still and base64.b64decode(still["image"]) for still in stills]


def is_dirty(page):
    return page.evaluate(f"{NOTEBOOK}.model.dirty")


def close_notebooks(page):
    """Close every notebook without saving it, and shut down the kernels."""
    page.evaluate("""async () => {
        for (const widget of [...jupyterapp.shell.widgets("main")]) {
            await widget.sessionContext?.shutdown();
            if (widget.context) widget.dispose();
        }
    }""")
