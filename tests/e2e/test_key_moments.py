"""Every key moment of every figure in the book fits on the screen and shows what its caption is about."""

import io
import json
from itertools import pairwise

import pytest
from PIL import Image, ImageChops

from tests.browser import ROOT
from tests.e2e.figures import MEASURE_OVERLAP, assert_fits, every_screen, seek

CHAPTERS = "consensus", "voting", "flp", "paxos", "replication"
MIN_CHANGED_PIXELS = 500  # more than a timer's dial or a few dots
MAX_OVERLAP = 0.2  # of a pill's area


def list_pages():
    """Return the notebooks that have figures."""
    return [
        path.relative_to(ROOT / "book").with_suffix("").as_posix()
        for path in sorted((ROOT / "book").rglob("*.ipynb"))
        if any("Figure(" in "".join(cell["source"]) for cell in json.loads(path.read_bytes())["cells"])
    ]


def count_changed_pixels(first, second):
    return sum(ImageChops.difference(first, second).convert("L").histogram()[32:])


@pytest.mark.sample("intro")
@every_screen
@pytest.mark.parametrize("name", list_pages())
def test_key_moments(site, new_page, name, width, height, limit):
    page = new_page(width=width, height=height, reduced_motion="reduce")
    page.goto(f"{site}/book/{name}.html")
    page.add_style_tag(content=".cl-pane-head, .cl-excerpt { opacity: 0 }")
    page.evaluate("for (const details of document.querySelectorAll('details')) details.open = true")
    assert name not in CHAPTERS or not page.locator("[data-widget=stage]").count(), "chapters use Figure, not Stage"
    widgets = page.locator("[data-widget=figure]").all()
    assert widgets
    for widget in widgets:
        widget.evaluate("widget => widget.scrollIntoView({ behavior: 'instant' })")
        figure = widget.locator(".cl-fig")
        assert_fits(figure, limit)
        pictures = []
        for i in range(figure.locator(".cl-stops i").count()):
            seek(figure, i)
            caption = figure.locator(".cl-narration > [aria-live]").text_content()
            assert figure.evaluate(MEASURE_OVERLAP) <= MAX_OVERLAP, caption
            if width > 390:
                pictures.append((caption, Image.open(io.BytesIO(figure.locator(".cl-panes").screenshot()))))
        for (_, before), (caption, after) in pairwise(pictures):
            assert count_changed_pixels(before.convert("RGB"), after.convert("RGB")) >= MIN_CHANGED_PIXELS, caption
