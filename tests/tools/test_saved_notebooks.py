"""A notebook that a reader has run and saved still gives the whole page, and nbval says how to restore it."""

import nbformat
import pytest
from nbclient import NotebookClient

from tests.subprocesses import run_nbval
from tests.tools.small_book import build_page
from tools.notebooks import METADATA, store

pytestmark = pytest.mark.ci

EXPERIMENT = """
from consensus_lab.widgets import Experiment

Experiment(lambda nodes: {"Majority": nodes // 2 + 1}, nodes=[3, 5])
"""


def run_and_save(folder, code):
    """Write a notebook with the outputs of an ordinary kernel, and return its path."""
    cells = [nbformat.v4.new_markdown_cell("# Title"), nbformat.v4.new_code_cell(code)]
    notebook = nbformat.v4.new_notebook(cells=cells, metadata=METADATA)
    NotebookClient(notebook, allow_errors=True, record_timing=False, store_widget_state=False).execute(cwd=folder)
    nbformat.write(notebook, folder / "index.ipynb")
    return folder / "index.ipynb"


def test_page_has_its_sliders_and_the_file_is_unchanged(tmp_path):
    path = run_and_save(tmp_path, EXPERIMENT)
    saved = path.read_bytes()
    assert b"data-widget" not in saved
    html, _ = build_page(tmp_path, "book_outputs")
    assert 'data-widget="experiment"' in html
    assert path.read_bytes() == saved


def test_stored_notebook_is_not_run_again(tmp_path):
    store(run_and_save(tmp_path, "open('ran', 'w').close()"))
    (tmp_path / "ran").unlink()
    build_page(tmp_path, "book_outputs")
    assert not (tmp_path / "ran").exists()


def test_failing_cell_is_reported_by_every_build(tmp_path):
    run_and_save(tmp_path, "1 / 0")
    for _ in range(2):
        _, warnings = build_page(tmp_path, "book_outputs")
        assert "index.ipynb" in warnings and "ZeroDivisionError" in warnings


def test_nbval_says_to_store_the_outputs_and_then_passes(tmp_path):
    path = run_and_save(tmp_path, EXPERIMENT)
    result = run_nbval(path)
    assert result.returncode == 1
    assert "Run `make notebooks`" in result.stdout and "<div" not in result.stdout
    store(path)
    assert run_nbval(path).returncode == 0


def test_nbval_says_how_to_store_an_output_that_has_changed(tmp_path):
    (tmp_path / "color.txt").write_text("red")
    path = run_and_save(tmp_path, "print(open('color.txt').read())")
    store(path)
    (tmp_path / "color.txt").write_text("blue")
    result = run_nbval(path)
    assert result.returncode == 1
    assert "blue" in result.stdout and "Run `make notebooks` to store" in result.stdout
