"""Fixtures that serve the built book to a Chromium that can reach only this machine."""

import os
import shutil
import threading
from contextlib import contextmanager
from functools import partial
from http.server import ThreadingHTTPServer
from importlib.resources import files
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from playwright.sync_api import Frame, Page, expect, sync_playwright

from consensus_lab.widgets.figure.export import find_chromium
from tests.prerequisites import NO_BROWSER, skip_or_fail
from tools.serve import Handler

ROOT = Path(__file__).resolve().parents[1]
# Chromium draws its address bar with web pages, which cost a second of CPU time in each new context. It reads only the
# last --disable-features, so the list goes on with those that Playwright disables.
DISABLED_FEATURES = (
    "InitialWebUI", "WebUIOmniboxAimPopup", "WebUIOmniboxFullPopup", "WebUIOmniboxPopup", "WebUIReloadButton",
    "AimEnabled", "AvoidCorsURLLoaderRestartOnRedirect", "AvoidUnnecessaryBeforeUnloadCheckSync",
    "DestroyProfileOnBrowserClose", "HttpsFirstBalancedModeAutoEnable", "HttpsUpgrades", "LensOverlay", "MediaRouter",
    "NetworkTimeServiceQuerying", "OptimizationHints", "PaintHolding", "PreconnectToSearch",
    "SuppressFullscreenFromUnfocusedView", "ThirdPartyStoragePartitioning",
)  # fmt: skip
CHROMIUM_FLAGS = (
    f"--disable-features={','.join(DISABLED_FEATURES)}",
    "--disable-gpu",
    "--disable-quic",
    "--disable-smooth-scrolling",  # An animated scroll stops short if a widget mounts on the way.
    "--disable-sync",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
)
# anywidget raises this if a widget takes two seconds to load, as on a busy machine. The widget recovers.
SLOW_WIDGET = "[anywidget] Failed to initialize model."
SHARED_MEMORY = Path("/dev/shm")
STORAGE_BLOCKED = """
    for (const name of ["localStorage", "sessionStorage"])
        Object.defineProperty(window, name, {
            configurable: true, get() { throw new DOMException("no", "SecurityError") } });
"""
STORAGE_FULL = "Storage.prototype.setItem = () => { throw new DOMException('full', 'QuotaExceededError') };"


def slow(*values):
    """Return a case for `pytest.mark.parametrize` that runs only in the slow tier."""
    return pytest.param(*values, marks=pytest.mark.slow)


def sweep(names, *on_each_push):
    """Return a case for each name. All but the given ones run only in the slow tier."""
    return [name if name in on_each_push else slow(name) for name in names]


def _avoid_eval(wait):
    """Make `wait_for_function` work under the book's Content-Security-Policy, which forbids `eval`.

    Playwright is exempt only for its first attempt. After that it calls a function, but would evaluate an expression.
    """
    template = "arg => (result => typeof result === 'function' ? result(arg) : result)({}\n)"
    return lambda target, expression, **options: wait(target, template.format(expression), **options)


Page.wait_for_function = _avoid_eval(Page.wait_for_function)
Frame.wait_for_function = _avoid_eval(Frame.wait_for_function)


@pytest.fixture(scope="session")
def book():
    """Return the directory of the built book."""
    directory = ROOT / "_build" / "html"
    assert directory.exists(), "the book is not built; run `make html` first"
    return directory


@contextmanager
def serve_directory(directory, handler):
    """Serve a directory and yield its URL, without a trailing slash."""
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(handler, directory=directory)) as server:
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


@pytest.fixture(scope="session")
def site(book):
    """Serve the built book and yield its URL."""
    with serve_directory(book, ExposedLiteHandler) as url:
        yield url


class ExposedLiteHandler(Handler):
    """Serve the book with JupyterLite's application object exposed to the tests."""

    def do_GET(self):
        if "/lite/jupyter-lite.json" not in self.path:
            return super().do_GET()
        text = Path(self.translate_path(self.path)).read_text(encoding="utf-8")
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(text.replace('"appName":', '"exposeAppInBrowser": true, "appName":').encode())


@pytest.fixture(scope="session")
def launch_chromium():
    """Yield a function that starts a browser, with any flags that it needs besides `CHROMIUM_FLAGS`."""
    # Shared memory is faster than temporary files, but a container may have only 64 MB of it.
    has_shared_memory = SHARED_MEMORY.exists() and shutil.disk_usage(SHARED_MEMORY).free > 2**31
    with sync_playwright() as playwright:
        executable = find_chromium(playwright)
        if executable is None:
            skip_or_fail(NO_BROWSER)
        ignored = ["--disable-dev-shm-usage"] if has_shared_memory else []
        yield lambda *flags, has_scrollbars=False: playwright.chromium.launch(
            executable_path=executable,
            args=CHROMIUM_FLAGS + flags,
            ignore_default_args=[*ignored, "--hide-scrollbars"] if has_scrollbars else ignored,
        )


@pytest.fixture(scope="session")
def chromium(launch_chromium):
    with launch_chromium() as browser:
        yield browser


TIMEOUT_MS = int(os.environ.get("BROWSER_TIMEOUT_MS", 360_000))  # Generous, because only failures wait this long.
POLL_INTERVAL_MS = 100  # For long waits. Playwright's default polling forces the page to render every frame.
expect.set_options(timeout=TIMEOUT_MS)


def is_local(url):
    parts = urlsplit(url)
    return parts.scheme in ("file", "data", "blob") or parts.hostname == "127.0.0.1"


@contextmanager
def page_factory(chromium):
    """Yield a function that opens a blank page. Fail if any page contacts another host or logs a problem.

    The function takes the options of Playwright's `new_context`, plus:

    - `width` and `height`: the viewport size.
    - `logs`: the console message types that count as problems.
    - `save_data`: emulate data saver mode, so Pyodide loads only on demand.

    Without a GPU, `reduced_motion="reduce"` makes Pyodide start about a third faster.
    """
    contexts, problems = [], []

    def on_request(request):  # CHROMIUM_FLAGS blocks external hosts; this reports the attempt.
        if not is_local(request.url):
            problems.append(f"requested {request.url}")

    def on_console(message, logs):
        if message.type in logs:
            problems.append(f"logged: {message.text} ({message.location})")

    def on_error(error):
        if SLOW_WIDGET not in str(error):
            problems.append(f"raised: {error}")

    def new_page(width=1280, height=900, logs=("error", "warning"), save_data=True, **options):
        context = chromium.new_context(viewport={"width": width, "height": height}, **options)
        context.set_default_timeout(TIMEOUT_MS)
        if save_data:
            context.add_init_script("Object.defineProperty(navigator, 'connection', { value: { saveData: true } })")
        contexts.append(context)
        context.on("request", on_request)
        page = context.new_page()
        page.on("console", lambda message: on_console(message, logs))
        page.on("pageerror", on_error)
        return page

    def check():
        pending = problems[:]
        problems.clear()
        assert not pending

    new_page.check = check  # For fixtures that share a page between tests.
    yield new_page
    for context in contexts:
        context.close()
    check()


@pytest.fixture
def new_page(chromium):
    """Yield a function that opens a blank page; see `page_factory`."""
    with page_factory(chromium) as new_page:
        yield new_page


@pytest.fixture
def page(new_page):
    """Return a blank 1280 by 900 page in light mode."""
    return new_page()


def load_page(page, url):
    """Open a page and wait for the theme's scripts, which come after the first frame."""
    page.goto(url)
    page.wait_for_function("""() => window.bootstrap && document.readyState === "complete"
        && [...document.scripts].every(({ src }) => !src || performance.getEntriesByName(src).length)""")


def print_to_pdf(page, **options):
    """Print as Chromium's Print command does, which first loads the lazy images. `page.pdf` alone doesn't."""
    page.evaluate("""async () => {
        dispatchEvent(new Event("beforeprint"));
        const images = [...document.querySelectorAll("img[loading=lazy]")];
        dispatchEvent(new Event("afterprint"));
        for (const image of images) image.loading = "eager";
        await Promise.all(images.map(image => image.decode()));
    }""")
    return page.pdf(**options)


def scroll_to_widget(widget):
    """Scroll a widget into view, which mounts it."""
    widget.evaluate("element => (element.closest('.cell') ?? element).scrollIntoView()")


# Resolves once every widget near the window is mounted, and nothing has moved for 20 frames.
SETTLE = """async () => {
    const isWaiting = widget => {
        const { top, bottom } = widget.closest(".cell")?.getBoundingClientRect() ?? {};
        const isDrawn = !widget.querySelector(":scope > script")
            && (widget.dataset.widget !== "exercise" || widget.querySelector(".cm-editor"));
        return bottom > 0 && top < innerHeight && !isDrawn;
    };
    for (let stillFrames = 0, previous; stillFrames < 20; ) {
        await new Promise(requestAnimationFrame);
        const now = `${scrollY} ${document.body.offsetHeight}`;
        const isBusy = now !== previous || [...document.querySelectorAll("[data-widget]")].some(isWaiting);
        stillFrames = isBusy ? 0 : stillFrames + 1;
        previous = now;
    }
}"""


def scroll_to(element, top):
    """Scroll until an element rests at a height in the window. Mounting changes the heights around it."""
    while abs(distance := element.bounding_box()["y"] - top) > 1:
        element.page.evaluate("distance => scrollBy(0, distance)", distance)
        element.page.evaluate(SETTLE)


# A widget plays by the times of its animation frames, and never backward.
STOP_CLOCK = """text => {
    const request = requestAnimationFrame;
    const isStopped = () => document.body.textContent.includes(text);
    window.requestAnimationFrame = callback => request(now => callback(isStopped() ? 0 : now));
    return () => { window.requestAnimationFrame = request; };
}"""


@contextmanager
def stopped_clock(page, once=""):
    """Keep playback from advancing, however slow the test is: at once, or once the page has some text."""
    resume = page.evaluate_handle(STOP_CLOCK, once)
    try:
        yield
    finally:
        resume.evaluate("resume => resume()")


def expect_top(element, y, tolerance=3):
    """Wait until an element's top is `y` pixels down the window."""
    is_there = "([element, y, tolerance]) => Math.abs(element.getBoundingClientRect().top - y) <= tolerance"
    element.page.wait_for_function(is_there, arg=[element.element_handle(), y, tolerance])


def resize(page, width):
    """Resize the viewport and wait for the theme to make scrollable elements focusable."""
    page.set_viewport_size({"width": width, "height": 900})
    page.wait_for_function("""
        [...document.querySelectorAll("pre, .pst-scrollable-table-container")]
            .every(box => box.scrollWidth <= box.clientWidth || box.tabIndex === 0)""")


# Contrast checks dominate axe's run time, so each test process checks only one element per distinct style.
# A style is identified by a hash of the element's computed style and those of its ancestors.
MARK_DISTINCT_STYLES = """([within, known]) => {
    const seen = new Set(known);
    for (const element of document.querySelectorAll("[data-sampled]")) delete element.dataset.sampled;
    (function mark(element, parentHash) {
        const { color, fill, opacity, fontSize, fontWeight, backgroundColor, backgroundImage } =
            getComputedStyle(element);
        const style = [color, fill, opacity, fontSize, fontWeight, backgroundColor, backgroundImage];
        let hash = parentHash;
        for (const character of [element.localName, element.getAttribute("class"), ...style].join())
            hash = (hash * 31 + character.codePointAt(0)) % 2 ** 47;
        const hasText = [...element.childNodes].some(child => child.nodeType === Node.TEXT_NODE && child.data.trim());
        const needsCheck = hasText || element.matches("a, input, select, textarea");
        if (needsCheck && !seen.has(hash) && element.closest(within) && element.checkVisibility()) {
            seen.add(hash);
            element.dataset.sampled = "";
        }
        for (const child of element.children) mark(child, hash);
    })(document.body, 0);
    axe.configure({ rules: [
        { id: "color-contrast", selector: "[data-sampled]" },
        { id: "link-in-text-block", selector: "a[href][data-sampled]" },
        // These have names that describe them, and don't repeat all of their text: a diagram's nodes and messages, a
        // mission's button, and the toggles of the puzzle about majorities.
        { id: "label-content-name-mismatch", selector: ":not(svg *, [data-mission], .cl-voters button)" },
    ] });
    return [...seen];
}"""
RUN_AXE = "async within => (await axe.run(within, { preload: false, resultTypes: ['violations'] })).violations"


@pytest.fixture(scope="session")
def axe():
    """Return a function that lists axe-core's violations for a page, optionally within a selector."""
    seen, source = [], (files("axe_playwright_python") / "axe.min.js").read_text(encoding="utf-8")

    def find_violations(page, within="html"):
        if not page.evaluate("'axe' in window"):
            page.evaluate(f"() => {{ {source}\n}}")  # The book's policy would block a script element.
        seen[:] = page.evaluate(MARK_DISTINCT_STYLES, [within, seen])
        rules = page.evaluate(RUN_AXE, within)
        return [f"{rule['id']}: {rule['help']}: {node['html'][:200]}" for rule in rules for node in rule["nodes"]]

    return find_violations
