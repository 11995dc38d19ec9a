"""Measure how long a reader on a slow connection waits for Python, with an empty cache.

Two waits are timed, each from a click that comes as soon as the page allows it: the first command in the Raft
playground, and the first Check of a protocol. The server compresses as GitHub Pages does, and all requests share the
bandwidth, including the worker's. The megabytes include the page itself.

Run it with ``python -m benchmarks.slow_connection [--rates 0.5 1.6 9] [--pages FOLDER]``. To compare two commits,
build the other one elsewhere and add ``--before FOLDER``. That adds the ratio of the two waits.
"""

import argparse
import time
from pathlib import Path
from typing import NamedTuple

from playwright.sync_api import sync_playwright

from consensus_lab.widgets.figure.export import find_chromium
from tests.browser import CHROMIUM_FLAGS, POLL_INTERVAL_MS
from tests.e2e.connection import Connection, serve_through

RATES = 0.5, 1.6, 9  # Mbit/s
TIMEOUT_MS = 600_000
ERROR = ".cl-note .cl-dismiss"


class Action(NamedTuple):
    page: str
    button: str
    result: str  # a selector that matches once Python has answered


ACTIONS = {
    "playground": Action("raft_playground", "Send a command", '.cl-playground:not([aria-busy="true"])'),
    "Check": Action("your_protocol", "Check", ".cl-result h4"),
}


class Wait(NamedTuple):
    seconds: float
    megabytes: float
    has_failed: bool

    def __str__(self):
        return f"{self.seconds:6.1f} s {self.megabytes:5.1f} MB {'gave up' if self.has_failed else '':7}"


def time_action(browser, folder, rate, action):
    """Return the wait from the click until Python has answered, or the page has shown an error."""
    connection = Connection(rate * 1e6)
    with serve_through(connection, folder) as site, browser.new_context(reduced_motion="reduce") as context:
        context.set_default_timeout(TIMEOUT_MS)
        page = context.new_page()
        page.goto(f"{site}/book/{action.page}.html", wait_until="commit")
        page.get_by_role("button", name=action.button, exact=True).click()
        start = time.perf_counter()
        is_over = "selector => document.querySelector(selector)"
        page.wait_for_function(is_over, arg=f"{action.result}, {ERROR}", polling=POLL_INTERVAL_MS)
        return Wait(time.perf_counter() - start, connection.sent_bytes / 1e6, page.locator(ERROR).count() > 0)


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--rates", type=float, nargs="+", default=RATES, help="in Mbit/s")
    parser.add_argument("--pages", type=Path, default=Path("_build/html"), help="the folder of the built book")
    parser.add_argument("--before", type=Path, help="the folder of another build to compare it with")
    args = parser.parse_args()
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=find_chromium(playwright), args=CHROMIUM_FLAGS)
        for rate in args.rates:
            for name, action in ACTIONS.items():
                wait = time_action(browser, args.pages, rate, action)
                line = f"{rate:4} Mbit/s  {name:10} {wait}"
                if args.before:
                    before = time_action(browser, args.before, rate, action)
                    line += f"  before: {before}"
                    if not (wait.has_failed or before.has_failed):
                        line += f"  ratio: {wait.seconds / before.seconds:.2f}"
                print(line, flush=True)


if __name__ == "__main__":
    main()
