"""nbval ignores what differs between runs and machines, and says what to do about any other difference."""

import base64
import json
import re
import zlib

import nbformat
import pytest
from nbformat.v4 import new_code_cell, new_notebook, new_output

from tests.subprocesses import run_nbval
from tools.notebooks import BOOK, store
from tools.payloads import decompress_payloads

GLUED = """
from myst_nb import glue
from consensus_lab import System, protocols, simulate
from consensus_lab.widgets import Figure
glue("vote", Figure(simulate(System(protocols.MajorityVote, 3, {0: "red"}))), display=False)
"""
CELLS = {
    "stderr": "import os, sys\nprint(os.getpid(), file=sys.stderr)",
    "semicolon": "1 + 1;",
    "address": "from IPython.display import IFrame\nIFrame('a', 1, 1)",
    "settings": "from matplotlib import rcParams\nrcParams['savefig.bbox'], os.environ['MPLBACKEND'], 'mine' in dir()",
    "glued": GLUED,
    "random": "import uuid\nuuid.uuid4()",
    "tagged": "uuid.uuid4()",
}


@pytest.fixture(scope="module")
def result(tmp_path_factory):
    """Store a notebook under an author's personal settings. Check it, and one that Jupyter saved, without them."""
    folder, home = tmp_path_factory.mktemp("nbval"), tmp_path_factory.mktemp("home")
    (home / "matplotlibrc").write_text("savefig.bbox: tight")
    (home / "ipython_config.py").write_text("c.InteractiveShellApp.exec_lines = ['mine = 1']")
    (home / "profile_default").symlink_to(home)
    path = folder / "stored.ipynb"
    cells = [new_code_cell(source) for source in CELLS.values()]
    cells[-1].metadata.tags = ["nbval-ignore-output"]
    nbformat.write(new_notebook(cells=cells), path)
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("MATPLOTLIBRC", str(home))
        patch.setenv("MPLBACKEND", "pdf")
        patch.setenv("IPYTHONDIR", str(home))
        store(path)
    text, count = re.subn("at 0x[0-9a-f]+", "at 0x01AB", path.read_text(encoding="utf-8"))
    assert count == 1
    assert "model_id" not in text  # It would change the file on every run.
    path.write_text(text, encoding="utf-8")
    saved = new_code_cell("print('full')", execution_count=7, outputs=[new_output("stream", text="<div>partial")])
    nbformat.write(new_notebook(cells=[saved]), folder / "saved.ipynb")
    return run_nbval(folder).stdout


@pytest.mark.ci
@pytest.mark.parametrize("name", CELLS)
def test_nbval_fails_only_an_output_that_really_differs(name, result):
    assert "2 failed, 6 passed" in result
    assert (f"stored.ipynb::Cell {list(CELLS).index(name)}" in result) == (name == "random"), result


@pytest.mark.ci
def test_nbval_says_how_to_store_an_output_that_has_changed(result):
    assert "UUID(" in result and "Run `make notebooks` to store" in result and "`nbval-ignore-output`" in result
    assert "Run `make notebooks`: Jupyter has saved saved.ipynb" in result and "<div" not in result


def pack(data, level):
    return base64.b64encode(zlib.compress(json.dumps(data).encode(), level)).decode()


def test_payloads_are_compared_by_their_contents_at_any_depth():
    def render(text, level):
        return f'<script type="application/zlib">{pack({"packed": pack([text], level)}, level)}</script>'

    assert render("red", 0) != render("red", 9)
    assert decompress_payloads(render("red", 0)) == decompress_payloads(render("red", 9))
    assert decompress_payloads(render("red", 9)) != decompress_payloads(render("blue", 9))


@pytest.mark.slow
def test_nbval_accepts_other_bytes_but_not_a_figure_that_has_lost_its_narration(tmp_path):
    notebook = nbformat.read(BOOK / "00_intro.ipynb", as_version=4)
    cell = next(cell for cell in notebook.cells if "Figure(" in cell.source)
    data = cell.outputs[0].data
    packed = re.search('zlib">([^<]+)', data["text/html"])[1]
    other = base64.b64encode(zlib.compress(zlib.decompress(base64.b64decode(packed)), 1)).decode()
    data["text/html"] = data["text/html"].replace(packed, other)
    path = tmp_path / "00_intro.ipynb"
    nbformat.write(notebook, path)
    assert other != packed and run_nbval(path).returncode == 0

    cell.source = cell.source.replace("crash(C)", "crash(B)", 1)
    del notebook.cells[notebook.cells.index(cell) + 1 :]  # The book's checks of that run would fail too.
    nbformat.write(notebook, path)
    result = run_nbval(path)
    assert "1 failed" in result.stdout and "Cell outputs differ" in result.stdout


DISPLAYS = """
from IPython.display import clear_output, display
for count in range(3):
    clear_output(wait={wait})
    print(count, flush=True)
display("first", display_id=True).update("{last}")
clear_output(wait=True)
"""
PLOT = "import matplotlib.pyplot as plt\nplt.plot([1, 2])\nplt.title(title);"


@pytest.mark.ci
def test_nbval_follows_cleared_outputs_and_fails_a_stale_plot(tmp_path):
    path = tmp_path / "stored.ipynb"
    sources = [DISPLAYS.format(wait=wait, last="second") for wait in (True, False, True)]
    sources += ["title = 'Old'", PLOT, "title = 'Same'", PLOT, PLOT]
    sources += ["status = display('searching', display_id=True)", "status.update('done')"]
    nbformat.write(new_notebook(cells=[new_code_cell(source) for source in sources]), path)
    store(path)
    notebook = nbformat.read(path, as_version=4)
    for index, old, new in (2, "second", "third"), (3, "Old", "New"), (7, "[1, 2]", "[2, 1]"):
        notebook.cells[index].source = notebook.cells[index].source.replace(old, new)
    nbformat.write(notebook, path)
    report = run_nbval(path).stdout
    # A display is compared at the end, when no cell can update it any more.
    assert re.findall(r"FAILED \S+::Cell (\d)", report) == ["4", "7", "9"] and "Cell 2: Cell outputs differ" in report
    notebook.cells[2].source = notebook.cells[2].source.replace("third", "second")
    nbformat.write(notebook, path)
    assert re.findall(r"FAILED \S+::Cell (\d)", run_nbval(path).stdout) == ["4", "7"]
