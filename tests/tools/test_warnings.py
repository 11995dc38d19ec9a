"""A warning doesn't stop an author from publishing, but it stops the strict build."""

import json

import nbformat
import pytest
import yaml
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook

from tests.tools.checkout import Checkout
from tools.notebooks import store
from tools.repository import read_config

pytestmark = pytest.mark.ci

TOC = """
format: jb-book
root: book/00_intro
chapters:
  - file: book/ballots
  - file: book/odd_notebook
  - file: book/odd_markdown
"""
PROSE = """
# Week 4

### Goals

Read [Smith (2020)](https://example.org/smith).

```mermaid
graph TD; A-->B
```
"""
WRITES_TO_STDERR = "import os, sys\nprint(os.getpid(), file=sys.stderr)"
MARKDOWN_NOTEBOOK = """\
---
file_format: mystnb
kernelspec: {name: python3, display_name: Python 3}
---
# Week 5

```{code-cell} python
1 + 1
```
"""


def write_notebook(path, code):
    cells = [new_markdown_cell(PROSE), new_code_cell(code)]
    nbformat.write(new_notebook(cells=cells), path)
    return path


@pytest.fixture(scope="module")
def checkout(tmp_path_factory):
    """Return a copy with a new title, a renamed chapter, two new pages, and none of the others in its contents."""
    checkout = Checkout(tmp_path_factory.mktemp("checkout"))
    book = checkout.root / "book"
    config = read_config() | {"title": "Systems 101"}
    (checkout.root / "_config.yml").write_text(yaml.safe_dump(config, sort_keys=False))
    (checkout.root / "_toc.yml").write_text(TOC)
    (book / "02_voting.ipynb").rename(book / "ballots.ipynb")
    store(write_notebook(book / "odd_notebook.ipynb", WRITES_TO_STDERR))
    (book / "odd_markdown.md").write_text(MARKDOWN_NOTEBOOK)
    return checkout


@pytest.fixture(scope="module")
def output(checkout):
    return checkout.build()


@pytest.mark.parametrize(
    ("file", "problem"),
    [
        ("odd_notebook.ipynb", "H1 to H3"),
        ("odd_notebook.ipynb", "stderr"),
        ("odd_notebook.ipynb", "mermaid"),
        ("odd_notebook.ipynb", "references.bib"),
        ("odd_markdown.md", "MyST Markdown notebook"),
        ("00_intro.ipynb", "04_paxos"),
        ("chapters/voting/listings.py", "book/02_voting.ipynb"),
        ("book/previews.yml", "02_voting"),
    ],
)
def test_build_names_the_file_and_goes_on(file, problem, output):
    assert any(file in line and problem in line for line in output.splitlines()), output


def test_title_is_set_in_one_place(checkout, output):
    html = (checkout.site / "book/odd_notebook.html").read_text(encoding="utf-8")
    assert 'logo__title">Systems 101<' in html
    assert "> Systems 101</p>" in (checkout.site / "book/00_intro.html").read_text(encoding="utf-8")
    lite = json.loads((checkout.site / "lite/jupyter-lite.json").read_bytes())
    assert lite["jupyter-config-data"]["appName"] == "Systems 101"


def test_strict_build_fails_directly_after_a_forgiving_one(checkout, output):
    assert "H1 to H3" in checkout.build(status=1, strict=True)


def test_renamed_chapter_keeps_its_printed_classes(checkout):
    assert "CHAPTERS in tools/printed.py" in checkout.run("from tools.printed import main; main()")
    assert (checkout.root / "book/src/consensus_book/printed/MajorityVote.txt").exists()


def test_cell_that_raises_fails_a_forgiving_build(checkout):
    path = checkout.root / "book/odd_notebook.ipynb"
    stored = path.read_bytes()
    write_notebook(path, "1 / 0")
    try:
        output = checkout.run("from tools.build import run_sphinx; run_sphinx()", status=1)
    finally:
        path.write_bytes(stored)
    assert "ZeroDivisionError" in output and "Traceback" not in output
