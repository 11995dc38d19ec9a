"""Record the README's animation from a real figure in a browser: ``python -m tools.record_animation``."""

import io
from pathlib import Path
from tempfile import TemporaryDirectory

from PIL import Image
from playwright.sync_api import sync_playwright

from consensus_lab import System, simulate
from consensus_lab.protocols import MajorityVote
from consensus_lab.widgets import Figure
from tools.install_browser import find_chromium

OUTPUT = Path(__file__).resolve().parent.parent / "docs" / "split-vote.gif"
WIDTH = 760  # pixels
FRAMES_PER_MOMENT, FRAME_MS, REST_MS = 20, 80, 2_200
COLORS = 96
HIDE_CONTROLS = ".cl-transport { height: 12px; padding: 0 !important; overflow: hidden; opacity: 0 }"


def build_figure():
    run = simulate(System(MajorityVote, 4, {0: "red", 2: "blue"}), seed=0)
    assert not run.decisions
    moments = [
        ("start", "A proposes red, and C proposes blue.", ["A", "C", "VoteFor"]),
        (lambda nodes: all(node.vote for node in nodes), "B and D vote for the color they hear first.", ["B", "D"]),
        ("end", "It's two against two. A color needs three votes, so nobody can decide.", ["A", "B", "C", "D"]),
    ]
    return Figure(run, "A split vote", view="ring", moments=moments)


def capture_frames(figure):
    """Drag the figure's slider from the first moment to the last, and return a screenshot of each position."""
    with TemporaryDirectory() as folder, sync_playwright() as playwright:
        figure.to_html(path := Path(folder) / "figure.html")
        browser = playwright.chromium.launch(executable_path=find_chromium(playwright))
        page = browser.new_page(viewport={"width": WIDTH, "height": 800})
        page.goto(path.as_uri())
        frames = []
        for i in range(FRAMES_PER_MOMENT * (len(figure.steps) - 1) + 1):
            page.get_by_label("Timeline").first.fill(f"{i / FRAMES_PER_MOMENT:g}")
            screenshot = page.locator(".cl-fig").screenshot(animations="disabled", style=HIDE_CONTROLS)
            frames.append(Image.open(io.BytesIO(screenshot)).convert("RGB"))
        return frames


def save_gif(frames):
    """Save the frames with a single palette, so that the file stores only the pixels that change."""
    width, height = frames[0].size
    sheet = Image.new("RGB", (width, height * len(frames)))
    for i, frame in enumerate(frames):
        sheet.paste(frame, (0, i * height))
    palette = sheet.quantize(COLORS, Image.Quantize.FASTOCTREE)
    first, *rest = (palette.crop((0, i * height, width, (i + 1) * height)) for i in range(len(frames)))
    durations = [FRAME_MS if i % FRAMES_PER_MOMENT else REST_MS for i in range(len(frames))]
    first.save(OUTPUT, save_all=True, append_images=rest, duration=durations, loop=0)


if __name__ == "__main__":
    save_gif(capture_frames(build_figure()))
