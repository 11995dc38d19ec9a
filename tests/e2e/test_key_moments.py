"""Every key moment of every figure in the book fits on the screen and shows what its caption is about."""

import io
from itertools import pairwise

import pytest
from PIL import Image, ImageChops

from tests.browser import scroll_to_widget
from tests.e2e.figures import assert_fits, every_screen
from tests.e2e.legibility import list_pages, visit_moments

CHAPTERS = "01_consensus", "02_voting", "03_flp", "04_paxos", "05_replication"
MIN_CHANGED_PIXELS = 500  # more than a timer's dial or a few dots


def count_changed_pixels(first, second):
    return sum(ImageChops.difference(first, second).convert("L").histogram()[32:])


@pytest.mark.slow
@every_screen
@pytest.mark.parametrize("name", list_pages("Figure"))
def test_key_moments(site, new_page, name, width, height, limit):
    page = new_page(width=width, height=height, reduced_motion="reduce")
    page.goto(f"{site}/book/{name}.html")
    page.add_style_tag(content=".cl-pane-head, .cl-excerpt { opacity: 0 }")
    page.evaluate("for (const details of document.querySelectorAll('details')) details.open = true")
    assert name not in CHAPTERS or not page.locator("[data-widget=stage]").count(), "chapters use Figure, not Stage"
    widgets = page.locator("[data-widget=figure]").all()
    assert widgets
    for widget in widgets:
        scroll_to_widget(widget)
        figure = widget.locator(".cl-fig")
        assert_fits(figure, limit)
        pictures = [
            (caption, Image.open(io.BytesIO(figure.locator(".cl-panes").screenshot())))
            for caption in (visit_moments(figure) if width > 390 else ())
        ]
        for (_, before), (caption, after) in pairwise(pictures):
            assert count_changed_pixels(before.convert("RGB"), after.convert("RGB")) >= MIN_CHANGED_PIXELS, caption
