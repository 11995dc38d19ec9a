"""Record the README's animation and the social card from the first figure: ``python -m tools.record_animation``."""

from pathlib import Path
from tempfile import TemporaryDirectory

import nbformat
from playwright.sync_api import sync_playwright

from consensus_lab.widgets.recording import find_chromium
from tools.cache import ROOT
from tools.cells import find_dependencies, run_cell

ANIMATION, CARD = ROOT / "docs" / "split-vote.gif", ROOT / "book" / "_static" / "card.png"
CARD_SIZE, CARD_SCALE = {"width": 960, "height": 504}, 1.25  # 1200 by 630 pixels
CARD_TEXT = "Try to make five computers agree, watch it fail, and fix it until you’ve reinvented Paxos."
CARD_STYLE = f"""
    body {{ height: 100vh; padding: 0 24px 0 48px; display: grid; grid-template: 1fr 1fr / 340px 1fr; gap: 16px 24px }}
    body::before {{ content: "Consensus Lab"; align-self: end; margin-bottom: 24px; font: 700 44px/1 var(--sans) }}
    body::after {{ content: "{CARD_TEXT}"; margin-top: -24px; font-size: 24px; line-height: 1.35; color: #4d5864 }}
    main {{ grid-area: 1 / 2 / 3; align-self: center; min-width: 0 }}
    .cl-stage .cl-fig {{ border: 0; > :not(.cl-panes), .cl-pane-head {{ display: none }} }}
"""


def build_figure():
    """Run the cells of the introduction that define `figure`, and return it."""
    cells, namespace = nbformat.read(ROOT / "book" / "intro.ipynb", as_version=4).cells, {}
    for cell in find_dependencies("figure", cells):
        run_cell(cell.source, cell.id, namespace)
    return namespace["figure"]


def save_card(figure):
    """Save the figure's last moment beside the book's title."""
    with TemporaryDirectory() as folder, sync_playwright() as playwright:
        path = Path(folder) / "figure.html"
        figure.save(path)
        browser = playwright.chromium.launch(executable_path=find_chromium(playwright))
        page = browser.new_page(viewport=CARD_SIZE, device_scale_factor=CARD_SCALE, reduced_motion="reduce")
        page.goto(path.as_uri())
        page.add_style_tag(content=CARD_STYLE)
        page.wait_for_timeout(1_000)  # The picture is laid out again at its new width.
        page.screenshot(path=CARD, animations="disabled")


def main():
    figure = build_figure()
    figure.save(ANIMATION)
    save_card(figure)


if __name__ == "__main__":
    main()
