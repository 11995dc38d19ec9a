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


def get_button(game, name):
    return game.get_by_role("button", name=name, exact=True)


def get_message(game, text):
    """Return the pill whose label has `text`, such as "Voted red, A to B"."""
    return game.locator(f".msg[aria-label*='{text}']").first


def get_node(game, name):
    return game.locator(f"[data-node='{'ABC'.index(name)}']")


def deliver(game, *texts):
    for text in texts:
        get_message(game, text).click()


def expect_score(game, text):
    expect(game.locator(".cl-score > :first-child")).to_have_text(text)
