"""What a user does with the files that they save from JupyterLab."""

import re
import shlex
import subprocess
import sys
from pathlib import Path

import nbformat
import pytest
from nbformat.v4 import new_code_cell
from playwright.sync_api import expect

from tests.jupyterlab.files import CONTENTS, EXPERIMENT, FIGURE, create_notebook, read_file, run, save

ENVIRONMENTS = Path(__file__).resolve().parents[2] / "book/reference/api/environments.md"
ONLY_JUPYTERLAB = pytest.mark.parametrize("jupyter", ["JupyterLab"], indirect=True)


@ONLY_JUPYTERLAB
def test_documented_recipe_tests_a_saved_notebook_with_stock_nbval(jupyter, tmp_path):
    path = create_notebook(jupyter, FIGURE, new_code_cell("Stage(vote(3))"), new_code_cell(EXPERIMENT))
    run(jupyter, ".noUi-handle")
    save(jupyter)
    while str(notebook := read_file(jupyter, path)).count("<img data-still") < 3:
        jupyter.wait_for_timeout(200)
    recipe = ENVIRONMENTS.read_text(encoding="utf-8")
    (tmp_path / "sanitize.cfg").write_text(re.search(r"```text\n(regex: .*?)```", recipe, re.DOTALL)[1])
    command = [sys.executable, "-m", *shlex.split(re.search(r"^pytest --nbval .*", recipe, re.MULTILINE)[0])]

    def run_nbval():
        nbformat.write(notebook, tmp_path / "my_notebook.ipynb")
        return subprocess.run(command, cwd=tmp_path, capture_output=True, text=True).stdout

    assert " 3 passed" in run_nbval()
    notebook.cells[1].source = notebook.cells[1].source.replace(
        "Figure(vote(3),", "Figure(vote(3), about='New', title="
    )
    assert " 1 failed, 2 passed" in run_nbval()


@ONLY_JUPYTERLAB
def test_page_that_jupyter_serves_keeps_its_step_in_its_address(jupyter):
    moments = "[(0, 'Before.'), (0, 'Still before.'), ('end', 'After.')]"
    create_notebook(jupyter, f"figure = Figure(vote(3), moments={moments})\nfigure.save('vote.html')\nfigure")
    run(jupyter)
    with jupyter.context.new_page() as page:
        page.goto(jupyter.evaluate(f"{CONTENTS}.getDownloadUrl('vote.html')"))
        expect(page.locator(".cl-next")).to_have_text("Step through")
        assert "#" not in page.url
        for moment in 0, 1, 2:
            page.keyboard.press("PageDown")
            expect(page).to_have_url(re.compile(f"#at=.*step%3D{moment + 1}$"))
            page.reload()
            expect(page.locator(".cl-next")).not_to_have_text("Step through")
            expect(page.get_by_label("Timeline")).to_have_value(str(moment))
        assert page.evaluate("history.length") == 2  # with the blank page
        page.locator(".cl-explore").click()
        page.locator(".cl-explorer .cl-box").press("Home")
        page.keyboard.press("PageDown")
        page.reload()
        expect(page.locator(".cl-explorer .cl-count b")).to_have_text("1")
        page.keyboard.press("Escape")
        expect(page).to_have_url(re.compile("#at=figure"))
