"""A reader can fork every figure, using only the classes that the page's Python has."""

import json

import nbformat
import pytest

from tests.book.variables import read_payloads
from tests.house_style import HOUSE_NOTEBOOKS
from tests.pyodide import run_in_pyodide

FIGURE_NOTEBOOKS = [path for path in HOUSE_NOTEBOOKS if r"data-widget=\"figure" in path.read_text("utf-8")]
# One Pyodide serves all the pages. It imports the packages anew for each, so that no page sees another's classes.
REPLAY = """
import importlib, json, sys

sys.pycache_prefix, sys.dont_write_bytecode = "/tmp/bytecode", False
for page, payloads in json.loads(PAGES).items():
    for name in [name for name in sys.modules if name.startswith("consensus_")]:
        del sys.modules[name]
    handle_request_json = importlib.import_module("consensus_book.worker").handle_request_json
    for payload in payloads:
        for entry in payload["entries"]:
            run = entry["seeds"][0][0]["run"]
            request = json.dumps({"type": "moves", "run": run, "at": len(run["events"])})
            if error := json.loads(handle_request_json(request, payload.get("source", ""))).get("error"):
                print(page, entry["title"], error)
"""


@pytest.mark.ci
@pytest.mark.parametrize("is_isolated", [False, pytest.param(True, marks=pytest.mark.slow)])
def test_figures_replay_in_pyodide(is_isolated):
    notebooks = {path.name: nbformat.read(path, as_version=4) for path in FIGURE_NOTEBOOKS}
    pages = {name: [*read_payloads(notebook.cells, "figure")] for name, notebook in notebooks.items()}
    if not is_isolated:  # Importing takes most of the time.
        pages = {"book": [payload for payloads in pages.values() for payload in payloads]}
    assert all(pages.values())
    errors = run_in_pyodide(f"PAGES = {json.dumps(pages)!r}{REPLAY}")
    assert not errors, f"a figure's classes must be in its notebook or in either package; move these there:\n{errors}"


def list_missing_choices(scene):
    """Return the timeouts, crashes and restarts in a scene that What if doesn't offer at the step before."""
    missing = []
    for before, step in enumerate(scene["steps"]):
        if step["kind"] in ("timeout", "crash", "restart"):
            offered = [
                (node, name)
                for node, first, last, *name in scene["next"].get(step["kind"], ())
                if first <= before and (last is None or before <= last)
            ]
            if (step["node"], [step["name"]] if "name" in step else []) not in offered:
                missing.append(step["text"])
    return missing


@pytest.mark.ci
@pytest.mark.parametrize("path", FIGURE_NOTEBOOKS, ids=lambda path: path.stem)
def test_what_if_offers_every_timeout_and_crash_of_a_figure(path):
    figures = read_payloads(nbformat.read(path, as_version=4).cells, "figure")
    scenes = [scene for figure in figures for entry in figure["entries"] for seed in entry["seeds"] for scene in seed]
    assert scenes
    for scene in scenes:
        assert "crash" in scene["next"], scene["title"]
        assert list_missing_choices(scene) == [], scene["title"]
