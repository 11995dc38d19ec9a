"""A still stays with the output that it was recorded from, and only a missing one needs a browser."""

import base64
import subprocess
import sys
from functools import cache

import nbformat
import pytest

from consensus_lab import System, simulate
from consensus_lab.protocols import MajorityVote
from consensus_lab.widgets import Figure
from tests.tools.small_book import PIXEL
from tools.notebooks import record_missing_stills
from tools.stills import STILL, add_still, find_still, list_missing, list_pictured_outputs, remove_still, restore


@cache
def render(seed):
    run = simulate(System(MajorityVote, 3, {0: "red", 1: "blue"}), seed)
    figure = Figure(run, 'Ada\'s "vote" <b> &amp; \\1\n')
    return figure.render_html(figure.static_payload)


def render_with_still(seed):
    return add_still(render(seed), base64.b64decode(PIXEL), 1, 1)


def build_notebook(*pages):
    outputs = [nbformat.v4.new_output("display_data", {"text/html": html}) for html in pages]
    return nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell(outputs=outputs)])


def rerun(path, *seeds):
    notebook = build_notebook(*map(render, seeds))
    restore(notebook, path)
    return [data["text/html"] for data in list_pictured_outputs(notebook)]


@pytest.fixture
def path(tmp_path):
    nbformat.write(build_notebook(render_with_still(0)), tmp_path / "page.ipynb")
    return tmp_path / "page.ipynb"


def test_still_takes_the_place_of_the_advice_to_run_the_cell():
    assert "run this cell again" in render(0) and "run this cell again" not in render_with_still(0)
    assert remove_still(render_with_still(0)) == render(0)


def test_still_of_another_run_counts_as_missing():
    own = render_with_still(0)
    moved = own.replace(STILL.search(own)[0], STILL.search(render_with_still(1))[0])
    repainted = own.replace(PIXEL, "AAAA")
    assert find_still(own)
    assert len(list_missing(build_notebook(own, moved, repainted, render(0)))) == 3


def test_only_an_unchanged_output_gets_its_still_back(path):
    assert rerun(path, 1, 0) == [render(1), render_with_still(0)]


def test_still_that_jupyter_dropped_comes_from_git_if_that_is_installed(path, monkeypatch):
    for arguments in ["init"], ["add", path.name]:
        subprocess.run(["git", *arguments], cwd=path.parent, check=True, capture_output=True)
    nbformat.write(build_notebook(render(0)), path)
    assert rerun(path, 0) == [render_with_still(0)]
    monkeypatch.setenv("PATH", "")
    assert rerun(path, 0) == [render(0)]


@pytest.mark.parametrize("media_type", ["image/webp", "image/png"])
def test_still_that_jupyter_saved_is_recognized_but_never_reused(media_type, path):
    recorded = render_with_still(0)
    saved = recorded.replace(find_still(recorded)["digest"], "saved").replace("image/png", media_type)
    assert remove_still(saved) == render(0)
    nbformat.write(build_notebook(saved), path)
    assert rerun(path, 0) == [render(0)]


def test_complete_notebook_starts_no_browser(path, monkeypatch):
    monkeypatch.setattr("tools.notebooks.open_browser", lambda: pytest.fail("a browser was started"))
    record_missing_stills([path])


def test_without_a_browser_a_figure_stays_text_with_a_notice(path, monkeypatch, capsys):
    nbformat.write(build_notebook(render(1)), path)
    stored = path.read_bytes()
    monkeypatch.setitem(sys.modules, "playwright", None)
    record_missing_stills([path])
    assert "page.ipynb: some figures are stored as text" in capsys.readouterr().out
    assert path.read_bytes() == stored
