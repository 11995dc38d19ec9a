"""A notebook that a reader has run and saved still gives the whole page."""

import nbformat
import pytest
from nbclient import NotebookClient

from tests.tools.small_book import build_page
from tools.notebooks import METADATA, normalize, serialize

pytestmark = pytest.mark.ci

EXPERIMENT = """
from consensus_lab.widgets import Experiment

Experiment(lambda nodes: {"Majority": nodes // 2 + 1}, nodes=[3, 5])
"""


def run_and_save(folder, code):
    """Write a notebook with the outputs of an ordinary kernel, and return its path."""
    cells = [nbformat.v4.new_markdown_cell("# Title"), nbformat.v4.new_code_cell(code)]
    notebook = nbformat.v4.new_notebook(cells=cells, metadata=METADATA)
    NotebookClient(notebook, record_timing=False, store_widget_state=False).execute(cwd=folder)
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
    notebook = nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell("open('ran', 'w')", execution_count=1)])
    normalize(notebook)
    (tmp_path / "index.ipynb").write_text(serialize(notebook), encoding="utf-8")
    build_page(tmp_path, "book_outputs")
    assert not (tmp_path / "ran").exists()


def test_failing_cell_is_reported_by_every_build(tmp_path):
    nbformat.write(nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell("1 / 0")]), tmp_path / "index.ipynb")
    for _ in range(2):
        _, warnings = build_page(tmp_path, "book_outputs")
        assert "index.ipynb" in warnings and "ZeroDivisionError" in warnings
