"""Measure how long Check takes in the built book, for each exercise's solution and each suggested edit of a listing.

Each check is timed from the click until its result appears, and until its last line is in. Python has started by then;
`benchmarks.slow_connection` measures that. With ``--against``, the pages of another build take turns with these.

Run it with ``python -m benchmarks.check_edit [--rounds 3] [--pages FOLDER] [--against FOLDER] [NAME ...]``.
"""

import argparse
import time
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path
from statistics import median

from playwright.sync_api import Browser, Locator, Page, sync_playwright

from consensus_book.catalog import CATALOG, LISTINGS
from consensus_lab.widgets.figure.export import find_chromium
from tests.book.variables import PAGES as ALL_PAGES
from tests.book.variables import list_exercises
from tests.book_package.grading.answers import read_listing, read_solution
from tests.browser import CHROMIUM_FLAGS, scroll_to_widget, serve_directory
from tests.e2e.editor import enter_code, find_exercise, open_editor
from tools.serve import Handler

PAGES = [page for page in ALL_PAGES if list_exercises(page) or any(each.chapter == page for each in LISTINGS.values())]
TIMEOUT_MS = 300_000


def iter_edits(page: Page, chapter: str, names: list[str]) -> Iterator[tuple[str, Locator, str]]:
    """Open each editor of a page in turn. Yield a label, the editor, and some code to check in it."""
    for name in filter(names.__contains__, list_exercises(chapter)):
        editor = find_exercise(page, name)
        scroll_to_widget(editor)
        editor.locator(".cm-editor").wait_for()
        yield name, editor, f"{CATALOG[name].starter}\n\n{read_solution(name)}"
    for listing in LISTINGS.values():
        if listing.chapter == chapter and listing.name in names:
            editor = open_editor(page, listing.name)
            for edit in listing.suggestions:
                yield f"{listing.name}: {edit.name}", editor, edit.apply(read_listing(listing.name))
            editor.get_by_role("button", name="Back to the text").click()


def time_check(editor: Locator, code: str) -> tuple[float, float]:
    """Return the seconds from pressing Check until there is a result for `code`, and until the check has ended."""
    enter_code(editor, code)
    button = editor.locator(".cl-go")
    button.click()
    start = time.perf_counter()
    conditions = "work.querySelector('.cl-result:not(:has(.cl-stale))')", "!work.querySelector('.checking')"
    work, seconds = editor.locator(".cl-work").element_handle(), []
    for condition in conditions:
        editor.page.wait_for_function(f"work => {condition}", arg=work, polling=10, timeout=TIMEOUT_MS)
        seconds.append(time.perf_counter() - start)
    return seconds[0], seconds[1]


def time_page(browser: Browser, folder: Path, chapter: str, names: list[str]) -> Iterator[tuple[str, float, float]]:
    with serve_directory(folder, Handler) as site, browser.new_context(reduced_motion="reduce") as context:
        page = context.new_page()
        page.goto(f"{site}/book/{chapter}.html")
        for label, editor, code in iter_edits(page, chapter, names):
            time_check(editor, "raise SystemExit")  # starts Python, and stops the last result's figure
            yield label, *time_check(editor, code)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("names", nargs="*", default=[*CATALOG, *LISTINGS], help="the exercises and listings to check")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--pages", type=Path, default=Path("_build/html"), help="the folder of the built book")
    parser.add_argument("--against", type=Path, help="the folder of another build")
    args = parser.parse_args()
    folders = [args.pages, *filter(None, [args.against])]
    samples: dict[str, dict[Path, list[list[float]]]] = defaultdict(lambda: defaultdict(list))
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=find_chromium(playwright), args=CHROMIUM_FLAGS)
        for chapter in PAGES * args.rounds:
            for folder in folders:
                for label, *seconds in time_page(browser, folder, chapter, args.names):
                    samples[label][folder].append(seconds)
    rows = {
        label: [median(times) for folder in folders for times in zip(*by_folder[folder])]
        for label, by_folder in samples.items()
    }
    rows["Total"] = [sum(column) for column in zip(*rows.values())]
    print(f"{'Seconds, for each build':56}" + f"{'result':>8}{'end':>8}" * len(folders))
    for label, row in rows.items():
        print(f"{label:56}" + "".join(f"{seconds:8.2f}" for seconds in row))


if __name__ == "__main__":
    main()
