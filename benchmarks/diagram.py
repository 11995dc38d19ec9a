"""Time drawing and scrubbing a space-time diagram in Chromium, as ratios within one run.

Run with ``python -m benchmarks.diagram [--against CLONE]``. It compares the times with those of the
widgets of another clone, in which ``make setup`` has run.
"""

import argparse
import json
import shutil
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory

from playwright.sync_api import Browser, sync_playwright

from consensus_lab import System, constant, simulate
from consensus_lab.protocols import Put, Raft, RotatingCoordinator
from consensus_lab.widgets import Figure
from consensus_lab.widgets.figure.export import find_chromium
from tests.browser import CHROMIUM_FLAGS
from tests.e2e.harness import WidgetHarness, write_page

LENGTHS = 40, 1_000
REPEATS = 7
# Each returns milliseconds, including the browser's layout. Preact renders in a microtask.
DRAW = """async payload => {
    clear();
    const start = performance.now();
    consensusLab.library.mount(document.querySelector("#here"), "figure", JSON.parse(payload), { request: null });
    while (!document.querySelector(".cl-picture > svg")) await new Promise(resolve => setTimeout(resolve));
    document.body.offsetHeight;
    return performance.now() - start;
}"""
SCRUB = """async () => {
    const slider = document.querySelector(".cl-track input"), start = performance.now();
    for (let i = 0; i < 200; i++) {
        slider.value = slider.max * i / 200;
        await slider.dispatchEvent(new Event("input"));
        document.body.offsetHeight;
    }
    return performance.now() - start;
}"""


def build_figures() -> dict[str, Figure]:
    """Return a figure of each length for two protocols, by description."""
    raft = System(Raft, 5, {0: tuple(Put("x", i) for i in range(5))}, timeouts=None)
    rounds = System(RotatingCoordinator, 3, {0: "red", 1: "blue"})
    figures = {}
    for length in LENGTHS:
        runs = {
            "Raft": simulate(raft, seed=1, max_events=length),
            "rounds": simulate(rounds, delay=constant(7), max_events=length),
        }
        figures |= {f"{name}, {length:,} steps": Figure(run, view="spacetime") for name, run in runs.items()}
    return figures


def write_widgets(folder: Path, clone: Path) -> None:
    """Write a page with a clone's library and its styles. The book's styles are left out, since they add time."""
    write_page(folder)
    bundles = clone / "consensus_lab" / "widgets" / "bundles"
    shutil.copy(bundles / "library.js", folder)
    (folder / "widgets.css").write_bytes((bundles / "fonts.css").read_bytes() + (bundles / "library.css").read_bytes())


def measure(browser: Browser, folder: Path, figure: Figure) -> tuple[float, float]:
    """Return the times to draw a figure in a new page, and then to scrub through it."""
    with browser.new_page(viewport={"width": 1000, "height": 800}) as page:
        WidgetHarness(page, (folder / "page.html").as_uri())
        page.evaluate("consensusLab.page.loadFonts()")
        return page.evaluate(DRAW, json.dumps(figure.payload)), page.evaluate(SCRUB)


def main() -> None:
    """Print each time, and its ratio to the other clone's."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--against", type=Path, help="another clone of the repository")
    other = parser.parse_args().against
    with sync_playwright() as playwright, TemporaryDirectory() as ours, TemporaryDirectory() as theirs:
        browser = playwright.chromium.launch(executable_path=find_chromium(playwright), args=CHROMIUM_FLAGS)
        folders = [Path(ours), Path(theirs)] if other else [Path(ours)]
        for folder, clone in zip(folders, (Path(__file__).parents[1], other)):
            write_widgets(folder, clone)
        for description, figure in build_figures().items():
            samples = [[measure(browser, folder, figure) for folder in folders] for _ in range(REPEATS)]
            for index, action in enumerate(("draw", "scrub")):
                time, *others = (median(times[index] for times in column) for column in zip(*samples))
                ratios = "".join(f"  {time / each:.2f} of the other's" for each in others)
                print(f"{action:6}{description:22}{time:7.0f} ms{ratios}")


if __name__ == "__main__":
    main()
