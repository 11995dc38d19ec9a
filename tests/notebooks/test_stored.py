"""Stored notebooks are normalized and accessible, and have their pictures."""

import re

import nbformat
import pytest

from tests.house_style import HOUSE_NOTEBOOKS, LISTED
from tools.cache import ROOT
from tools.notebooks import find_problems
from tools.payloads import iter_widgets
from tools.stills import find_still

TEXT_WIDGETS = "exercise", "outcome", "predict", "quiz"

every_notebook = pytest.mark.parametrize("path", HOUSE_NOTEBOOKS, ids=lambda path: path.stem)


def test_house_style_lists_only_pages_that_exist():
    missing = [name for name in LISTED if not (ROOT / name).is_file()]
    assert not missing, f"house_style.toml must list existing pages, got {missing}; rename or delete each line"


@every_notebook
def test_is_normalized(path):
    assert list(find_problems(path)) == [], f"run `make notebooks NOTEBOOKS={path.relative_to(ROOT)}`"


@every_notebook
def test_fits_the_default_upload_limit_of_nginx(path):
    assert path.stat().st_size < 2**20, f"many hubs refuse to save a notebook of over 1 MiB; split {path.name}"


@every_notebook
def test_every_figure_has_its_own_still(path):
    missing = []
    for cell in nbformat.read(path, as_version=4).cells:
        for output in cell.get("outputs", ()):
            html = output.get("data", {}).get("text/html", "")
            for kind, payload in iter_widgets(html):
                is_measurement = kind == "experiment" and "measurements" in payload["frames"][0]
                if kind not in TEXT_WIDGETS and not is_measurement and not find_still(html):
                    missing.append(cell.id)
    assert missing == [], f"run `make browser notebooks NOTEBOOKS={path.relative_to(ROOT)}`"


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
    assert missing_alt == [], f"give these pictures in {path.name} alt text, and run `make notebooks`"


@every_notebook
def test_collapsed_figure_is_named_by_its_first_line(path):
    for cell in nbformat.read(path, as_version=4).cells:
        html = "".join(output.get("data", {}).get("text/html", "") for output in cell.get("outputs", ()))
        is_figure = re.search('data-widget="(figure|stage|experiment)"', html)
        if is_figure and cell.metadata.get("jupyter", {}).get("source_hidden"):
            first_line, _, _ = cell.source.partition("\n")
            assert first_line.startswith("# Figure: "), (
                f"a collapsed figure's first line must name it, got {first_line!r} in cell [{cell.execution_count}] of "
                f"{path.name}; start the cell with a comment such as '# Figure: A split vote'"
            )
