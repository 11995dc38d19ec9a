"""Measure how long a reader waits for Python, with an empty cache and then with a warm one.

Two waits are timed, each from a click that comes as soon as the page allows it: the first command in the Raft
playground, and the first Check of a protocol. Each is repeated in a new tab, which finds the files in the browser's
cache. The server compresses as GitHub Pages does, and all requests share the bandwidth, including the worker's. The
megabytes include the page itself. Times are the median of three trials, or a single trial below 5 Mbit/s.

Run it with ``python -m benchmarks.slow_connection [--rates 0.5 1.6 9] [--pages FOLDER]``. To compare two commits,
build the other one elsewhere and add ``--before FOLDER``, with its ``_build/html``. The two builds then take turns,
and each line ends with the ratio of their waits.
"""

import argparse
import time
from math import inf
from pathlib import Path
from typing import NamedTuple

from playwright.sync_api import sync_playwright

from consensus_lab.widgets.figure.export import find_chromium
from tests.browser import CHROMIUM_FLAGS, POLL_INTERVAL_MS
from tests.e2e.connection import Connection, serve_through

RATES = 0.5, 1.6, 9  # Mbit/s
SLOW_RATE = 5  # Below this, the bandwidth decides the wait, so it hardly varies.
TRIALS = 3
CACHES = "empty", "warm"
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
        return f"{self.seconds:6.2f} s {self.megabytes:5.2f} MB {'gave up' if self.has_failed else '':7}"


def time_action(context, site, connection, action):
    """Return the wait in a new tab, from the click until Python has answered or the page has shown an error."""
    sent_bytes = connection.sent_bytes
    with context.new_page() as page:
        page.goto(f"{site}/book/{action.page}.html", wait_until="commit")
        page.get_by_role("button", name=action.button, exact=True).click()
        start = time.perf_counter()
        is_over = "selector => document.querySelector(selector)"
        page.wait_for_function(is_over, arg=f"{action.result}, {ERROR}", polling=POLL_INTERVAL_MS)
        seconds = time.perf_counter() - start
        return Wait(seconds, (connection.sent_bytes - sent_bytes) / 1e6, page.locator(ERROR).count() > 0)


def run_trial(browser, folder, rate, action):
    """Return the wait with each state of the cache."""
    connection = Connection(rate * 1e6)
    with serve_through(connection, folder) as site, browser.new_context(reduced_motion="reduce") as context:
        context.set_default_timeout(TIMEOUT_MS)
        return {cache: time_action(context, site, connection, action) for cache in CACHES}


def summarize(waits):
    """Return the median wait, which counts as failed if any of them did."""
    return sorted(waits)[len(waits) // 2]._replace(has_failed=any(wait.has_failed for wait in waits))


def format_waits(wait, before=None):
    if before is None:
        return str(wait)
    ratio = "" if wait.has_failed or before.has_failed else f"  ratio: {wait.seconds / before.seconds:.2f}"
    return f"{wait}  before: {before}{ratio}"


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--rates", type=float, nargs="+", default=RATES, help="in Mbit/s")
    parser.add_argument("--pages", type=Path, default=Path("_build/html"), help="the folder of the built book")
    parser.add_argument("--before", type=Path, help="the folder of another build to compare it with")
    args = parser.parse_args()
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=find_chromium(playwright), args=CHROMIUM_FLAGS)
        folders = [args.pages, args.before] if args.before else [args.pages]
        for folder in folders:  # The server compresses each file only once, which must not count.
            run_trial(browser, folder, inf, ACTIONS["Check"])
        for rate in args.rates:
            for name, action in ACTIONS.items():
                count = 1 if rate < SLOW_RATE else TRIALS
                rounds = [[run_trial(browser, folder, rate, action) for folder in folders] for _ in range(count)]
                for cache in CACHES:
                    waits = [summarize([trial[cache] for trial in trials]) for trials in zip(*rounds, strict=True)]
                    print(f"{rate:5} Mbit/s  {name:10} {cache:5} cache {format_waits(*waits)}", flush=True)


if __name__ == "__main__":
    main()
