"""Record the README's animation and the social card from the first figure: ``python -m tools.record_animation``."""

import io
from pathlib import Path
from tempfile import TemporaryDirectory

import nbformat
from PIL import Image
from playwright.sync_api import sync_playwright

from tools.cache import ROOT
from tools.cells import find_dependencies, run_cell
from tools.install_browser import find_chromium

ANIMATION, CARD = ROOT / "docs" / "split-vote.gif", ROOT / "book" / "_static" / "card.png"
WIDTH = 760  # pixels
FRAME_MS, ENDING_MS = 40, 4_000
COLORS = 96
HIDE_CONTROLS = ".cl-transport { height: 12px; padding: 0 !important; overflow: hidden; opacity: 0 }"

CARD_SIZE, CARD_SCALE = {"width": 960, "height": 504}, 1.25  # 1200 by 630 pixels
CARD_TEXT = "Try to make five computers agree, watch it fail, and fix it until you’ve reinvented Paxos."
CARD_STYLE = f"""
    body {{ height: 100vh; padding: 0 24px 0 48px; display: grid; grid-template: 1fr 1fr / 340px 1fr; gap: 16px 24px }}
    body::before {{ content: "Consensus Lab"; align-self: end; margin-bottom: 24px; font: 700 44px/1 var(--sans) }}
    body::after {{ content: "{CARD_TEXT}"; margin-top: -24px; font-size: 24px; line-height: 1.35; color: #4d5864 }}
    main {{ grid-area: 1 / 2 / 3; align-self: center; min-width: 0 }}
    .cl-stage .cl-fig {{ border: 0; > :not(.cl-panes) {{ display: none }} }}
"""


def build_figure():
    """Run the cells of the introduction that define `figure`, and return it."""
    cells, namespace = nbformat.read(ROOT / "book" / "intro.ipynb", as_version=4).cells, {}
    for cell in find_dependencies("figure", cells):
        run_cell(cell.source, cell.id, namespace)
    return namespace["figure"]


def capture_frames(page):
    """Let the figure play on a paused clock, and return a screenshot of each frame."""
    frames, pause = [], page.get_by_role("button", name="Pause")
    pause.wait_for()
    while True:
        screenshot = page.locator(".cl-fig").screenshot(animations="disabled", style=HIDE_CONTROLS)
        frames.append(Image.open(io.BytesIO(screenshot)).convert("RGB"))
        if not pause.count():
            return frames
        page.clock.run_for(FRAME_MS)


def save_card(page):
    """Save the figure's last moment beside the book's title."""
    page.add_style_tag(content=CARD_STYLE)
    page.clock.resume()
    page.wait_for_timeout(1_000)  # The picture is laid out again at its new width.
    page.screenshot(path=CARD, animations="disabled")


def save_gif(frames):
    """Save the frames with a single palette, so that the file stores only the pixels that change."""
    width, height = frames[0].size
    sheet = Image.new("RGB", (width, height * len(frames)))
    for i, frame in enumerate(frames):
        sheet.paste(frame, (0, i * height))
    palette = sheet.quantize(COLORS, Image.Quantize.FASTOCTREE)
    first, *rest = (palette.crop((0, i * height, width, (i + 1) * height)) for i in range(len(frames)))
    durations = [FRAME_MS] * len(rest) + [ENDING_MS]  # Pillow merges identical frames.
    first.save(ANIMATION, save_all=True, append_images=rest, duration=durations, loop=0)


def main():
    figure = build_figure()
    with TemporaryDirectory() as folder, sync_playwright() as playwright:
        figure.to_html(path := Path(folder) / "figure.html")
        browser = playwright.chromium.launch(executable_path=find_chromium(playwright))

        def open_page(**options):
            page = browser.new_page(**options)
            page.clock.install(time=0)
            page.clock.pause_at(1)
            page.goto(path.as_uri())
            while not page.locator(".cl-picture > svg").count():
                page.clock.run_for(FRAME_MS)
            return page

        save_gif(capture_frames(open_page(viewport={"width": WIDTH, "height": 800})))
        save_card(open_page(viewport=CARD_SIZE, device_scale_factor=CARD_SCALE, reduced_motion="reduce"))


if __name__ == "__main__":
    main()
