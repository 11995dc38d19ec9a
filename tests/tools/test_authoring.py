"""Storing a notebook keeps its author's work, locates each mistake, and shows ipywidgets as they first appear."""

from dataclasses import replace

import nbformat
import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook, new_output

from book._extensions.book_listings import find_mismatches
from consensus_book.catalog import LISTINGS
from consensus_book.questions.question import Choice, Misconception, Question
from consensus_book.questions.question_widgets import PredictionWidget
from consensus_lab import ProtocolError, System, simulate
from consensus_lab.protocols import MajorityVote
from tests.subprocesses import run_nbval
from tests.tools.small_book import PIXEL, build_page
from tools.cache import ROOT
from tools.notebook_text import iter_text
from tools.notebooks import is_normalized, normalize, store, update

IMPORTS = """
import ipywidgets as w
import matplotlib.pyplot as plt
from IPython.display import display

from consensus_lab import System, simulate
from consensus_lab.protocols import MajorityVote
from consensus_lab.widgets import Experiment, Figure


def draw(seed=0):
    return Figure(simulate(System(MajorityVote, 3, {0: "red"}), seed))
"""
# The source of each cell, and what it should show.
CELLS = {
    "@w.interact(n=(3, 7))\ndef majority(n=5):\n    print(n // 2 + 1)": ["controls", "3\n"],
    "@w.interact(n=(3, 7))\ndef plot(n=5):\n    print('first')\n    plt.plot([n])": ["controls", "first\n", "plot"],
    "_ = w.interact(draw, seed=(0, 3))": ["controls", "figure"],
    "w.HBox([draw(0), w.VBox([w.Label('Second'), draw(1)])])": ["figure", "Second\n", "figure"],
    "w.Tab([Experiment(lambda n: {'Twice': 2 * n}, n=[1, 2]), w.Button()])": ["controls", "experiment"],
    "n = w.IntSlider(1)\nout = w.interactive_output(lambda n: print(n), {'n': n})\nn.value = 2\nout": ["2\n"],
    "out = w.Output()\ndisplay(out)\nwith out:\n    print('later')": ["later\n"],
    "out = w.Output()\nwith out:\n    display(w.HBox([draw()]))\nout": ["figure"],
}


def summarize(output):
    if output.output_type == "stream":
        return output.text
    if "image/png" in output.data:
        return "plot"
    html = output.data["text/html"]
    return "controls" if "need a kernel" in html else html.split('data-widget="')[1].partition('"')[0]


def test_normalizing_keeps_all_but_the_record_of_a_run():
    text = new_markdown_cell("A hard  \nbreak\n\n![Board](attachment:board.png)\n", id="my-text")
    text.attachments = {"board.png": {"image/png": PIXEL}}
    text.metadata = {"slideshow": {"slide_type": "slide"}, "editable": False}
    code = new_code_cell("1 + 1 \n", id="my-code", metadata={"nbgrader": {"points": 2}, "scrolled": True})
    notebook = new_notebook(cells=[text, code], metadata={"rise": {"scroll": True}})
    expected = nbformat.reads(nbformat.writes(notebook), as_version=4)
    notebook.cells[1].metadata["execution"] = {"iopub.status.busy": "noon"}
    notebook.metadata["widgets"] = {}
    notebook.metadata["consensus_lab"] = {"version": 1, "answers": {"tie_break": {"code": "# a trial"}}}
    normalize(notebook)
    assert notebook.cells == expected.cells
    assert notebook.metadata.rise == {"scroll": True} and "widgets" not in notebook.metadata
    assert "consensus_lab" not in notebook.metadata


@pytest.mark.ci
def test_notebook_without_cell_ids_is_stored(tmp_path):
    notebook = new_notebook(cells=[new_code_cell("1 + 1")])
    notebook.nbformat_minor = 4
    del notebook.cells[0]["id"]
    nbformat.write(notebook, tmp_path / "old.ipynb")
    store(tmp_path / "old.ipynb")
    assert is_normalized(tmp_path / "old.ipynb")


@pytest.mark.ci
def test_standard_widgets_are_stored_checked_and_built(tmp_path, capsys):
    path = tmp_path / "index.ipynb"
    cells = [new_markdown_cell("# Title"), new_code_cell(IMPORTS), *map(new_code_cell, CELLS)]
    nbformat.write(new_notebook(cells=cells), path)
    store(path)
    assert capsys.readouterr().out.count("use consensus_lab.widgets.Experiment") == 4
    stored = nbformat.read(path, as_version=4).cells[2:]
    assert {cell.source: [summarize(output) for output in cell.outputs] for cell in stored} == CELLS
    assert run_nbval(path).returncode == 0
    html, warnings = build_page(tmp_path, "book_outputs")
    assert not warnings and "Here, n = 5." in html and html.count('data-widget="figure"') == 4


@pytest.mark.ci
@pytest.mark.parametrize(
    ("code", "error", "has_traceback"),
    [("System(None, 3)", "ProtocolError: ", False), ("1 / 0", "ZeroDivisionError: ", True)],
)
def test_failing_cell_is_named_and_its_file_is_unchanged(code, error, has_traceback, tmp_path):
    path = tmp_path / "index.ipynb"
    cells = [new_markdown_cell("# Title"), new_code_cell(f"# Mine\nfrom consensus_lab import System\n{code}")]
    nbformat.write(new_notebook(cells=cells), path)
    written = path.read_bytes()
    (report,) = update(path)
    assert report.startswith("Cell 2, which starts with '# Mine'") and code in report and error in report
    assert ("Traceback" in report) == has_traceback and "nbclient" not in report
    assert path.read_bytes() == written


def test_edit_that_is_saved_while_the_notebook_runs_is_kept(tmp_path, monkeypatch):
    path = tmp_path / "index.ipynb"
    nbformat.write(new_notebook(), path)
    edited = new_notebook(cells=[new_markdown_cell("New")])
    monkeypatch.setattr("tools.notebooks.run", lambda *_, **__: nbformat.write(edited, path))
    assert update(path) == ["It was saved while it ran, so these outputs may be out of date."]
    assert nbformat.read(path, as_version=4) == edited


def test_each_stale_suggestion_is_reported_at_its_own_line():
    listing = LISTINGS["TieBreakVote"]  # the second in its file
    stale = [replace(suggestion, old="reworded") for suggestion in listing.suggestions]
    mismatches = find_mismatches(replace(listing, suggestions=stale))
    for suggestion, (location, problem) in zip(stale, mismatches, strict=True):
        file, line = location.split(":")
        assert f'"{suggestion.name}"' in (ROOT / file).read_text("utf-8").splitlines()[int(line) - 1]
        assert "'reworded'" in problem


def test_stale_moment_of_a_misconception_names_its_file():
    wrong = Misconception("a", "", lambda: simulate(System(MajorityVote, 1, {0: "red"})), [("B crashes", "")])
    with pytest.raises(ProtocolError, match=r"(?s)nothing matches 'B crashes'.*test_authoring\.py:\d+"):
        PredictionWidget(Question("q", "", (Choice("", wrong=wrong),), ""))


def test_diff_has_only_sources_and_printed_output():
    figure = new_output("display_data", {"text/plain": "Figure()", "text/html": "<div>", "image/png": PIXEL})
    cell = new_code_cell("draw()", outputs=[new_output("stream", text="a\nb\n"), figure], metadata={"tags": ["tag"]})
    assert list(iter_text(new_notebook(cells=[cell]))) == ["# %% code tag", "draw()", "| a", "| b", "| Figure()"]
