"""Record the pictures that are made from the book's figures: ``python -m tools.record_pictures``.

These are the README's two pictures, the introduction's stored picture, and the previews that ``book/previews.yml``
lists. They are committed, so that building the book needs no browser.
"""

import base64
import io
from html import escape
from pathlib import Path
from tempfile import TemporaryDirectory

import nbformat
from PIL import Image, ImageChops, ImageOps
from playwright.sync_api import sync_playwright

from book._extensions.book_previews import PREVIEWS
from consensus_book.printed.narration import PICTURE_FOLDER
from consensus_lab.widgets import Figure
from consensus_lab.widgets.base import read_bundle
from consensus_lab.widgets.figure.export import find_chromium
from tools import notebooks
from tools.cache import ROOT
from tools.cells import run_cell

PREVIEW_FOLDER = ROOT / "book" / "_static" / "previews"
COLORS = 128
BORDER = 24  # pixels of a saved figure's edge, which include its rounded corners
THUMBNAIL_SIZE = 480, 280
STORED_PICTURE_WIDTH = 600
README_WINDOW = {"width": 1016, "height": 900}  # wide enough for the list of steps
CARD_SIZE = {"width": 1200, "height": 630}
CARD = """<!doctype html><meta charset="utf-8"><style>{fonts}
body {{ display: grid; grid-template: 630px / 380px 680px; gap: 36px; place-content: center; margin: 0 }}
div {{ align-self: center; color: #171c22; font-family: var(--sans) }}
p {{ margin: 0 0 20px; color: #0a7566; font-size: 30px; font-weight: 650 }}
h1 {{ margin: 0; font-size: 58px; line-height: 1.08; letter-spacing: -.025em }}
img {{ align-self: center; width: 100%; max-height: 540px; object-fit: contain }}
</style><div><p>Consensus Lab</p><h1>{headline}</h1></div><img src="data:image/png;base64,{picture}">"""


def build_figure(page, title):
    """Run a notebook as far as the cell that displays the figure with some title, and return that figure."""
    namespace = {}
    for cell in nbformat.read(ROOT / "book" / f"{page}.ipynb", as_version=4).cells:
        if cell.cell_type != "code":
            continue
        result = run_cell(cell.source, cell.id, namespace)
        if isinstance(result, Figure) and result.payload["entries"][0]["title"] == title:
            return result
    raise SystemExit(f"{page}.ipynb must display a figure with the title {title!r}; correct book/previews.yml")


def record_picture(figure, step, theme, folder):
    """Return the picture of one step, without the figure's border, caption and empty margins."""
    path = folder / "figure.png"
    figure.save(path, moment=step - 1, theme=theme)
    image = Image.open(path).convert("RGB")
    image = image.crop((BORDER, 2, image.width - BORDER, image.height - BORDER))
    background = image.getpixel((0, 0))
    # Only the line above the caption reaches the corner's column below the picture.
    line = max(y for y in range(image.height) if image.getpixel((0, y)) != background)
    image = image.crop((0, 0, image.width, line - 2))
    return image.crop(ImageChops.difference(image, Image.new("RGB", image.size, background)).getbbox())


def save_png(image, path):
    image.quantize(COLORS, Image.Quantize.MAXCOVERAGE, kmeans=4, dither=Image.Dither.NONE).save(path, optimize=True)


def save_screenshot(target, path):
    save_png(Image.open(io.BytesIO(target.screenshot(animations="disabled"))).convert("RGB"), path)


def save_thumbnail(picture, path):
    thumbnail = picture.copy()
    thumbnail.thumbnail(THUMBNAIL_SIZE, Image.Resampling.LANCZOS)
    thumbnail.save(path, quality=85, method=6)


def save_card(browser, picture, headline, path):
    """Save a picture beside a headline, in the size that chats and social sites expect."""
    file = io.BytesIO()
    picture.save(file, "PNG")
    encoded = base64.b64encode(file.getvalue()).decode()
    page = browser.new_page(viewport=CARD_SIZE)
    page.set_content(CARD.format(fonts=read_bundle("fonts.css"), headline=escape(headline), picture=encoded))
    save_screenshot(page, path)


def save_with_steps(browser, figure, theme, folder, path):
    """Save a figure as a reader of the book sees it, with its controls and its list of steps."""
    html = folder / "figure.html"
    figure.save(html, theme=theme)
    page = browser.new_page(viewport=README_WINDOW, device_scale_factor=1.5, reduced_motion="reduce")
    page.goto(html.as_uri())
    page.locator(".cl-picture > svg").wait_for()
    save_screenshot(page.locator(".cl-fig"), path)


def store_in_introduction(figure, picture):
    """Make a picture the one that the introduction's notebook shows before it has been run."""
    for path in PICTURE_FOLDER.glob("*.png"):
        path.unlink()
    stored = ImageOps.expand(picture, BORDER, "white")
    stored.thumbnail((STORED_PICTURE_WIDTH, STORED_PICTURE_WIDTH), Image.Resampling.LANCZOS)
    save_png(stored, figure.picture_path)
    notebooks.store(ROOT / "book" / "intro.ipynb")


def record(browser, folder):
    figures = {name: build_figure(name, preview["figure"]) for name, preview in PREVIEWS.items()}
    for name, preview in PREVIEWS.items():
        print(f"Recording {preview['figure']!r}", flush=True)
        light = record_picture(figures[name], preview["step"], "light", folder)
        save_card(browser, light, preview["headline"], PREVIEW_FOLDER / f"{name}-card.png")
        if name == "intro":  # The front page has this figure itself, so it needs no thumbnail.
            store_in_introduction(figures[name], light)
            continue
        dark = record_picture(figures[name], preview["step"], "dark", folder)
        save_thumbnail(light, PREVIEW_FOLDER / f"{name}-light.webp")
        save_thumbnail(dark, PREVIEW_FOLDER / f"{name}-dark.webp")
    for theme in "light", "dark":
        save_with_steps(browser, figures["replication"], theme, folder, ROOT / "docs" / f"partition-{theme}.png")
    figures["intro"].save(ROOT / "docs" / "split-vote.gif")


def main():
    with TemporaryDirectory() as folder, sync_playwright() as playwright:
        record(playwright.chromium.launch(executable_path=find_chromium(playwright)), Path(folder))


if __name__ == "__main__":
    main()
