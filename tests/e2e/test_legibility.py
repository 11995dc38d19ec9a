"""At every key moment of every figure and refutation in the book, all the text can be read."""

import pytest

from tests.e2e.legibility import VIEWPORT_HEIGHT, find_defects, list_pages, visit_figures, visit_moments


@pytest.mark.slow
@pytest.mark.parametrize("width", [1280, 390])
@pytest.mark.parametrize("name", list_pages("Figure", "Predict"))
def test_text_is_legible(site, new_page, name, width):
    page = new_page(width=width, height=VIEWPORT_HEIGHT, reduced_motion="reduce")
    results = [
        (f"{figure.get_attribute('aria-label')}, moment {i} ({caption:.40})", find_defects(figure))
        for figure in visit_figures(page, f"{site}/book/{name}.html")
        for i, caption in enumerate(visit_moments(figure))
    ]
    assert results
    if report := [f"{moment}: {defect}" for moment, defects in results for defect in defects]:
        pytest.fail("\n".join(report), pytrace=False)


@pytest.mark.slow
@pytest.mark.parametrize("name", list_pages("Figure", "Predict"))
def test_text_is_legible_in_figures_that_shrink_to_fit_a_short_phone(site, new_page, name):
    short, tall = {"width": 390, "height": 664}, {"width": 390, "height": VIEWPORT_HEIGHT}
    page = new_page(**short, reduced_motion="reduce")
    report = []
    for figure in visit_figures(page, f"{site}/book/{name}.html"):
        page.set_viewport_size(tall)  # A figure keeps its size unless its width changes.
        for caption in visit_moments(figure):
            report += [f"{caption:.40}: {defect}" for defect in find_defects(figure)]
        page.set_viewport_size(short)
    assert report == []


def draw(shapes, scale=1):
    return f'<svg width="{200 * scale}" viewBox="0 0 200 100"><text x="20" y="50">Accept</text>{shapes}</svg>'


PILL = '<rect x="50" y="35" width="60" height="22" rx="11" pointer-events="none" {}/>'
WINDOW = '<div style="overflow: hidden; line-height: 20px; {}">promised<br>voted</div>'
SAMPLES = {
    "legible": (draw('<text x="20" y="66">red</text>'), []),
    "overlap": (draw('<text x="50" y="55">red</text>'), ['"red" overlaps "Accept"']),
    "invisible": (draw('<g opacity="0"><text x="50" y="55">red</text></g>'), []),
    "not displayed": (draw('<g display="none"><g><text x="50" y="55">red</text></g></g>'), []),
    "edge": (draw('<text x="190" y="50">red</text>'), ['"red" is clipped']),
    "outside": (draw('<text x="20" y="150">red</text>'), ['"red" is clipped']),
    "narrow window": (WINDOW.format("width: 55px"), ['"promised" is clipped']),
    "half a line": (WINDOW.format("height: 30px"), ['"voted" is clipped']),
    "whole lines": (WINDOW.format("height: 20px"), []),
    "nested picture": (draw('<svg x="100" width="15"><text y="50">red</text></svg>'), ['"red" is clipped']),
    "pill": (draw(PILL.format('fill="white"')), ['"Accept" is covered']),
    "outline": (draw(PILL.format('fill="none" stroke="black"')), []),
    "small": ('<p style="font-size: 10px">red</p>', ['"red" is 10.0 px']),
    "scaled": (draw("", scale=0.5), ['"Accept" is 8.0 px']),
    "zoomed": ('<p style="zoom: 0.5">red</p>', ['"red" is 8.0 px']),
    "missing pill": (
        '<svg class="cl-network"><g class="msg focus bare" aria-label="Ping"/></svg>',
        ['"Ping" has no pill'],
    ),
    "zoomed picture": (f'<div style="zoom: 0.5">{draw("")}</div>', ['"Accept" is 8.0 px']),
}


def test_each_kind_of_defect_is_found(page):
    sections = "".join(f'<section id="{name}">{html}</section>' for name, (html, _) in SAMPLES.items())
    page.set_content(f'<body style="font: 16px monospace">{sections}')
    found = {name: find_defects(page.locator(f'[id="{name}"]')) for name in SAMPLES}
    assert found == {name: defects for name, (_, defects) in SAMPLES.items()}
