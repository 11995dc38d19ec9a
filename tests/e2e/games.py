"""Helpers for playing the games in the widget harness."""

from contextlib import contextmanager

from playwright.sync_api import expect

from tests.e2e.harness import PYTHON

SLOW_PYTHON = f"""async message => {{
    window.reply = ({PYTHON})(message);
    return (await Promise.all([window.reply, window.gate]))[0];
}}"""
NEXT_FRAME = "new Promise(done => requestAnimationFrame(() => setTimeout(done)))"


@contextmanager
def busy_python(page):
    """Hold back the replies of `SLOW_PYTHON` until the block ends."""
    page.evaluate("() => { window.gate = new Promise(resolve => { window.openGate = resolve; }); }")
    yield
    page.evaluate("openGate()")


def slow_click(page, start_request, target):
    """Press `target` while a request is pending, and release it after Python has replied."""
    with busy_python(page):
        count = page.evaluate("requests.length")
        start_request()
        page.wait_for_function("count => requests.length > count", arg=count)
        target.hover()
        page.mouse.down()
    page.evaluate(f"reply.then(() => {NEXT_FRAME})")
    page.mouse.up()


def get_button(page, name):
    return page.locator(".cl-game > .cl-tools").get_by_role("button", name=name)


def get_move(page, text):
    return page.locator(".cl-moves [data-move]", has_text=text).first


def get_step(page):
    return int(page.locator(".cl-count b").text_content())


def wait_for_step(page, k):
    """Wait until the game shows step `k` and its score."""
    expect(page.locator(".cl-game:not(.thinking) .cl-count b")).to_have_text(str(k))


def play_move(page, k, text):
    get_move(page, text).click()
    wait_for_step(page, k)
