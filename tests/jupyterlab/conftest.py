"""Fixtures for the JupyterLab and JupyterLite tests."""

import json
import os
import secrets
import shutil
import subprocess
import sys
import time
import urllib.request
from contextlib import suppress
from pathlib import Path

import nbformat
import pytest

from consensus_book.exercises import CATALOG
from tests.browser import page_factory, slow
from tests.jupyterlab.chapter import open_chapter, run_session
from tools.lite import compute_edition
from tools.notebooks import METADATA

ROOT = Path(__file__).resolve().parent.parent.parent
COURSE_WIDGETS = "Predict('any-rule')", "Quiz()", "Exercise('hand_over')"
LINKED_WIDGETS = """
from ipywidgets import HBox, link
from consensus_lab import System, simulate
from consensus_lab.protocols import MajorityVote
from consensus_lab.widgets import Figure, Stage

run = simulate(System(MajorityVote, 3, {0: "red", 2: "blue"}, crashes=1))
stage, figure = Stage(run), Figure(run, moments=[("start", "Proposed."), ("decides", "Decided.")])
link((figure, "step"), (stage, "step"))
HBox([stage, figure])
"""
SLIDERS = """
from ipywidgets import HBox, interact
from consensus_lab import System, simulate
from consensus_lab.protocols import MajorityVote
from consensus_lab.widgets import Experiment, Figure

def vote(n):
    return simulate(System(MajorityVote, n, {0: "red"}))

@interact(n=(3, 5))
def draw(n=3):
    return Figure(vote(n), moments=[("end", f"All {n} nodes agree.")])

def count(nodes=3):
    return {"Decisions": len(vote(nodes).decisions)}

HBox([Experiment(count, nodes=[3, 7]), Figure(vote(3))])
"""
PLOT = """
from consensus_lab.widgets import Experiment

Experiment(lambda nodes: {"Majority": nodes // 2 + 1}, nodes=[3, 5])
"""
SLOW_START = """
from consensus_book.widgets import Exercise
from consensus_lab import System, simulate
from consensus_lab.protocols import MajorityVote
from consensus_lab.widgets import Experiment, Figure

display(Exercise("off_by_one"))
Experiment(lambda nodes: Figure(simulate(System(MajorityVote, nodes, {0: "red"}))), nodes=[3, 5])
"""
STAGE = """
from consensus_lab import System, simulate
from consensus_lab.protocols import MajorityVote
from consensus_lab.widgets import Stage

Stage(simulate(System(MajorityVote, 3, {0: "red"})))
"""
RAFT = "from consensus_book.widgets import Exercise\nExercise('write_raft')"
ANSWER = f"""{CATALOG["hand_over"].starter}
from consensus_book.exercises import CATALOG
CATALOG["hand_over"].check({CATALOG["hand_over"].class_name})
"""


@pytest.fixture(scope="session")
def lab(tmp_path_factory):
    """Start JupyterLab and yield a function that maps a notebook's path to its URL."""
    home = tmp_path_factory.mktemp("home")
    shutil.copytree(ROOT / "book", home / "files" / "book", ignore=shutil.ignore_patterns(".ipynb_checkpoints"))
    cells = [
        nbformat.v4.new_code_cell(f"from consensus_book import widgets\nwidgets.{widget}") for widget in COURSE_WIDGETS
    ]
    nbformat.write(nbformat.v4.new_notebook(cells=cells, metadata=METADATA), home / "files" / "course_widgets.ipynb")
    sources = {
        "linked": LINKED_WIDGETS,
        "sliders": SLIDERS,
        "plot": PLOT,
        "answer": ANSWER,
        "raft": RAFT,
        "slow_start": SLOW_START,
        "stage": STAGE,
    }
    for name, source in sources.items():
        notebook = nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell(source)], metadata=METADATA)
        nbformat.write(notebook, home / "files" / f"{name}.ipynb")
    # The debugger logs an error if a notebook closes while it is still querying the kernel.
    page_config = home / "config" / "labconfig" / "page_config.json"
    page_config.parent.mkdir(parents=True)
    page_config.write_text(json.dumps({"disabledExtensions": {"@jupyterlab/debugger-extension": True}}))
    token = secrets.token_hex()
    folders = {f"JUPYTER_{kind}_DIR": str(home / kind.lower()) for kind in ("CONFIG", "DATA", "RUNTIME")}
    environment = {**os.environ, **folders, "HOME": str(home), "IPYTHONDIR": str(home / "ipython")}
    command = [sys.executable, "-m", "jupyterlab", "--no-browser", "--allow-root", "--ip=127.0.0.1"]
    settings = {
        "ServerApp.port": 0,
        "ServerApp.root_dir": home / "files",
        "IdentityProvider.token": token,
        "LabApp.check_for_updates_class": "jupyterlab.NeverCheckForUpdate",
        "LabApp.news_url": "None",
        "LabApp.expose_app_in_browser": True,
    }
    with open(home / "log", "w") as log:
        server = subprocess.Popen(
            [*command, *(f"--{name}={value}" for name, value in settings.items())],
            env=environment,
            stdout=log,
            stderr=log,
        )
    try:
        url = wait_for_server(server, home)
        yield lambda chapter: f"{url}lab/tree/{chapter}?token={token}&reset"
    finally:
        server.terminate()  # Give the server a chance to shut down its kernels.
        with suppress(subprocess.TimeoutExpired):
            server.wait(timeout=30)
        server.kill()


def wait_for_server(server, home):
    deadline = time.monotonic() + 90
    while time.monotonic() < deadline and server.poll() is None:
        for info_file in (home / "runtime").glob("jpserver-*.json"):
            with suppress(OSError, ValueError):  # The server isn't listening yet, or the file is incomplete.
                url = json.loads(info_file.read_text())["url"]
                with urllib.request.urlopen(f"{url}api") as response:
                    assert response.status == 200
                    return url
        time.sleep(0.2)
    pytest.fail(f"JupyterLab did not start:\n{(home / 'log').read_text()}")


@pytest.fixture(scope="session")
def book_runs(site, chromium):
    """Return the runs that `run_session` produces in the built book."""
    with page_factory(chromium) as new_page:
        page = new_page(reduced_motion="reduce")
        page.goto(f"{site}/book/00_intro.html")
        return run_session(page)


@pytest.fixture(scope="module", params=["JupyterLab", slow("JupyterLite")])
def jupyter(request, chromium):
    """Yield a page that has JupyterLab or JupyterLite open."""
    if request.param == "JupyterLab":
        url = request.getfixturevalue("lab")("stage.ipynb")
    else:
        url = f"{request.getfixturevalue('site')}/lite/lab/index.html?path=book/00_intro-{compute_edition()}.ipynb"
    with page_factory(chromium) as new_page:
        page = new_page(height=1300, logs=(), reduced_motion="reduce")  # Save As logs a 404.
        open_chapter(page, url)
        yield page
