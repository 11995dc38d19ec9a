"""Take screenshots of widgets in a headless browser, for the notebooks' stills and for the previews."""

import io
import json
from contextlib import contextmanager
from importlib.util import find_spec

from PIL import Image, ImageChops, ImageOps

from book._extensions.book_widgets import BUNDLES
from consensus_lab.widgets.base import PAGE, read_bundle, read_styles, render_payload_script
from consensus_lab.widgets.figure.export import WIDTH, find_chromium
from tools.cache import WEB
from tools.payloads import iter_widgets
from tools.stills import add_still

# What to picture. A notebook that Jupyter saves makes the same choice; web/lab/hosts/still.ts describes the file.
SETTINGS = json.loads((WEB / "lab" / "hosts" / "still.json").read_bytes())
PICTURES = SETTINGS["pictures"]
HIDE_CONTROLS = "".join(SETTINGS["styles"])
WINDOW = {"width": WIDTH, "height": 1000}
STILL_SCALE = 1.5
STILL_MARGIN = 18  # pixels of the image
STILL_COLORS = 256  # With 64, pale blue and pale green merge.
MAX_SCREENSHOTS = 50
WAIT_TWO_FRAMES = "new Promise(resolve => requestAnimationFrame(() => requestAnimationFrame(resolve)))"


@contextmanager
def open_browser():
    """Yield a browser, or None if Playwright or Chromium isn't installed."""
    if not find_spec("playwright"):
        yield None
        return
    from playwright.sync_api import sync_playwright

    with sync_playwright() as playwright:
        executable = find_chromium(playwright)
        yield playwright.chromium.launch(executable_path=executable) if executable else None


@contextmanager
def open_widget(browser, kind, payload, *, scale, theme="light", window=WINDOW):
    """Yield a page that shows a widget in the state that its caption describes."""
    payload = payload | PICTURES[kind].get("overrides", {})
    bundle = BUNDLES.get(kind, "library")
    html = PAGE.format(
        theme=theme,
        title="",
        style=read_styles(bundle) + read_bundle("saved_page.css"),
        widget=f'<div data-widget="{kind}">{render_payload_script(payload, may_compress=False)}</div>',
        script=read_bundle(f"{bundle}.js") + read_bundle("page.js"),
        site=json.dumps({"bundles": BUNDLES}),
    )
    with browser.new_page(viewport=window, device_scale_factor=scale, reduced_motion="reduce") as page:
        page.set_content(html)
        page.locator(PICTURES[kind]["part"]).wait_for()
        yield page


def take_screenshot(element):
    """Return an image of an element, once it has stopped changing. A widget measures its parts and then redraws."""
    previous = None
    for _ in range(MAX_SCREENSHOTS):
        element.page.evaluate(WAIT_TWO_FRAMES)
        current = element.page.screenshot(clip=element.bounding_box(), full_page=True, animations="disabled")
        if current == previous:
            return Image.open(io.BytesIO(current)).convert("RGB")
        previous = current
    raise RuntimeError(f"a widget must come to rest, but {element} keeps moving; make it respect reduced motion")


def capture_picture(browser, kind, payload, *, scale, theme="light"):
    """Return an image of a widget, without its border, its controls and its empty margins."""
    with open_widget(browser, kind, payload, scale=scale, theme=theme) as page:
        page.add_style_tag(content=HIDE_CONTROLS)
        image = take_screenshot(page.locator(PICTURES[kind]["part"]))
    image = ImageOps.crop(image, round(2 * scale))  # The lines between a widget's parts are at its edges.
    background = Image.new("RGB", image.size, image.getpixel((0, 0)))
    return image.crop(ImageChops.difference(image, background).getbbox())


def encode_png(image, colors):
    file = io.BytesIO()
    image = image.quantize(colors, Image.Quantize.MAXCOVERAGE, kmeans=4, dither=Image.Dither.NONE)
    image.save(file, "PNG", optimize=True)
    return file.getvalue()


def record_still(browser, html):
    """Return a stored output with a new still."""
    [(kind, payload)] = iter_widgets(html)
    picture = capture_picture(browser, kind, payload, scale=STILL_SCALE)
    image = ImageOps.expand(picture, STILL_MARGIN, "white")
    width, height = (round(length / STILL_SCALE) for length in image.size)
    return add_still(html, encode_png(image, STILL_COLORS), width, height)
