"""Stored notebooks are normalized and accessible."""

import re

import nbformat
import pytest

from tests.book.variables import read_payloads
from tools.notebooks import NOTEBOOKS, find_problems

every_notebook = pytest.mark.parametrize("path", NOTEBOOKS, ids=lambda path: path.stem)


@every_notebook
def test_is_normalized(path):
    assert list(find_problems(path)) == [], "run `make notebooks`"


@every_notebook
def test_pictures_have_alternative_text(path):
    missing_alt = []
    for cell in nbformat.read(path, as_version=4).cells:
        for output in cell.get("outputs", ()):
            data = output.get("data", {})
            html = "".join(data.get("text/html", ""))
            if any(kind.startswith("image/") for kind in data) and not html:
                if not cell.metadata.get("mystnb", {}).get("image", {}).get("alt"):
                    missing_alt.append(f"{cell.id}: add `mystnb: {{image: {{alt: ...}}}}` to the cell's metadata")
            for picture in re.findall(r"<img\b[^>]*>", html):
                if not re.search(r'\balt="[^"]+"', picture):
                    missing_alt.append(f"{cell.id}: {picture[:80]}")
            for picture in re.findall(r"<svg\b[^>]*>", html):
                if "aria-label" not in picture and "aria-hidden" not in picture:
                    missing_alt.append(f"{cell.id}: {picture[:80]}")
    assert missing_alt == []


@every_notebook
def test_collapsed_figure_is_named_by_its_first_line(path):
    for cell in nbformat.read(path, as_version=4).cells:
        is_figure = any(any(read_payloads([cell], kind)) for kind in ("figure", "stage", "experiment"))
        if is_figure and cell.metadata.get("jupyter", {}).get("source_hidden"):
            assert cell.source.startswith("# Figure: "), cell.id
