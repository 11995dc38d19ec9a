"""Measure the time from pressing Check to a playing run, in the built book.

The edit changes ``max`` to ``min`` in the Paxos listing. The baseline is the playground's first check of its default
template. Each is the first check on a freshly loaded page, and is timed twice: when Check is pressed as soon as the
editor appears, which includes starting Python, and when it is pressed after Python has started.

Run it with ``python -m benchmarks.check_edit [--rounds 5] [--pages FOLDER]``.
"""

import argparse
import time
from pathlib import Path
from statistics import median

from playwright.sync_api import sync_playwright

from consensus_lab.widgets.figure.export import find_chromium
from tests.browser import CHROMIUM_FLAGS, scroll_to_widget, serve_directory
from tools.serve import Handler

ROUNDS = 5
THINKING_MS = 8_000  # long enough for Python to start


def open_playground(page, site):
    page.goto(f"{site}/book/your_protocol.html")
    page.locator(".cm-editor").wait_for()
    return page.locator(".cl-exercise")


def open_edited_paxos(page, site):
    page.goto(f"{site}/book/04_paxos.html")
    buttons = page.locator("[data-widget=listing]").first
    scroll_to_widget(buttons)
    code = page.locator(".cell:has([data-widget=listing]) pre").first.inner_text()
    buttons.get_by_role("button", name="Edit").click()
    editor = page.locator(".cl-listing-dialog")
    editor.locator(".cm-content").press("Control+a")
    page.keyboard.insert_text(code.replace("max(reported)", "min(reported)"))
    return editor


def time_check(browser, site, open_editor, wait_ms):
    """Return the seconds from pressing Check until the result's figure is playing."""
    with browser.new_context(viewport={"width": 1280, "height": 800}) as context:
        page = context.new_page()
        editor = open_editor(page, site)
        page.wait_for_timeout(wait_ms)
        start = time.perf_counter()
        editor.get_by_role("button", name="Check").click()
        page.wait_for_function("document.querySelector('.cl-result .cl-next')", polling=20, timeout=120_000)
        return time.perf_counter() - start


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--rounds", type=int, default=ROUNDS)
    parser.add_argument("--pages", type=Path, default=Path("_build/html"), help="the folder of the built book")
    args = parser.parse_args()
    with serve_directory(args.pages, Handler) as site, sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=find_chromium(playwright), args=CHROMIUM_FLAGS)
        print(f"{'Check pressed':22}playground  Paxos  ratio")
        for label, wait_ms in ("at once", 0), ("after Python started", THINKING_MS):
            samples = [
                [
                    time_check(browser, site, open_editor, wait_ms)
                    for open_editor in (open_playground, open_edited_paxos)
                ]
                for _ in range(args.rounds)
            ]
            baseline, edited = map(median, zip(*samples))
            print(f"{label:22}{baseline:10.2f}{edited:7.2f}{median(b / a for a, b in samples):7.2f}")


if __name__ == "__main__":
    main()
