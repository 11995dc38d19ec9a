"""Measure the stage's rendering cost and Pyodide's latency in Chromium, as ratios within one run.

Run with ``python -m benchmarks.stage [--book _build/html]``. The Pyodide measurements need the built book.
"""

import argparse
import json
from pathlib import Path
from statistics import median, quantiles
from tempfile import TemporaryDirectory

from playwright.sync_api import sync_playwright

from consensus_lab import System, simulate
from consensus_lab.protocols import MajorityVote
from consensus_lab.protocols.raft.raft import Raft
from consensus_lab.protocols.replication.clients import Client
from consensus_lab.protocols.state_machines import Put
from consensus_lab.viz.scene.build import build_scene
from consensus_lab.widgets.figure.export import find_chromium
from tests.browser import CHROMIUM_FLAGS, serve_directory
from tests.e2e.harness import WidgetHarness, write_page
from tests.e2e.stage_payloads import entry, gossip_scene, payload
from tests.e2e.worker import connect_pyodide
from tools.serve import Handler

TIME_STEPS = """async from => {
    await widget.handle.goTo(from);
    const start = performance.now();
    for (let k = 0; k < 90; k++) await widget.handle.goTo(from + k); // Preact renders in a microtask.
    return performance.now() - start;
}"""
ANIMATE_PLAIN_SHAPES = """() => {
    widget.handle.pause();
    const layer = document.querySelector(".msgs");
    const shapes = Array.from({ length: 300 }, () => layer.firstElementChild.cloneNode());
    layer.append(...shapes);
    (function move(now) {
        const transform = k => `translate(${(k * 7 + now) % 300} ${k})rotate(${(k + now) % 360})`;
        shapes.forEach((shape, k) => shape.setAttribute("transform", transform(k)));
        requestAnimationFrame(move);
    })(0);
}"""
TIME_REQUEST = """async message => {
    const start = performance.now();
    const { error } = await request(message);
    if (error) throw new Error(error);
    return performance.now() - start;
}"""


def measure_rendering(browser, url):
    """Yield (description, ratio) pairs for stepping and playback."""
    page = browser.new_page(viewport={"width": 892, "height": 900})
    harness = WidgetHarness(page, url)

    def show(scene):
        harness.show("stage", payload(entry("run", [scene])), request="null")

    def time_steps(length, start):
        show(gossip_scene(5, 14, length))
        return min(page.evaluate(TIME_STEPS, start) for _ in range(4))

    def time_frame(script):
        page.evaluate(script)
        page.wait_for_timeout(200)  # warm up
        browser.start_tracing(page=page, categories=["devtools.timeline"])
        page.wait_for_timeout(1000)
        events = json.loads(browser.stop_tracing())["traceEvents"]
        times = [event["tdur"] for event in events if event["name"] == "FireAnimationFrame" and "tdur" in event]
        return quantiles(times, n=10)[-1]  # Over half of the callbacks may draw nothing, so the median can't be used.

    yield "step in 1,000 events / step in 100 events (target: < 3)", time_steps(1000, 500) / time_steps(100, 5)
    system = System([Raft] * 5 + [Client], proposals={5: tuple(Put("x", i) for i in range(40))}, timeouts=None)
    show(build_scene(simulate(system, seed=1, until=140)))
    raft = time_frame("widget.handle.goTo(100); widget.handle.play()")
    show(gossip_scene(9, 300, 1500))
    gossip = time_frame("widget.handle.goTo(1); widget.handle.play()")
    baseline = time_frame(ANIMATE_PLAIN_SHAPES)
    page.close()
    yield "frame with 300 messages / moving 300 shapes (target: < 3)", gossip / baseline
    yield "frame of a long Raft run / moving 300 shapes", raft / baseline


def measure_pyodide(browser, book):
    """Yield (description, ratio) pairs for requests about a 200-event run, compared with starting Python."""
    run = simulate(System(MajorityVote, 11, {i: f"value {i}" for i in range(11)}), seed=1).rewind(200)
    data = json.loads(run.to_json())
    pending = [i for i, record in enumerate(run.message_records) if record.end is None]
    requests = {
        "extend": [{"at": 200, "event": {"kind": "deliver", "msg": i}} for i in pending[:5]],
        "continue": [{"at": 179 + seed, "seed": seed} for seed in range(5)],
    }
    page = browser.new_page()
    with serve_directory(book, Handler) as site:
        connect_pyodide(page, site, book)
        startup = page.evaluate(TIME_REQUEST, {"type": "continue", "at": 0, "run": data, "seed": 1})
        for kind, variants in requests.items():
            latency = median(page.evaluate(TIME_REQUEST, {"type": kind, "run": data} | fields) for fields in variants)
            yield f"{kind} request / startup (target: < 0.1)", latency / startup


def main():
    """Print each ratio."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--book", type=Path, help="directory of the built book")
    book = parser.parse_args().book
    with sync_playwright() as playwright, TemporaryDirectory() as directory:
        browser = playwright.chromium.launch(executable_path=find_chromium(playwright), args=CHROMIUM_FLAGS)
        write_page(Path(directory))
        results = list(measure_rendering(browser, Path(directory, "page.html").as_uri()))
        if book:
            results += measure_pyodide(browser, book.resolve())
    for description, ratio in results:
        print(f"{ratio:6.2f}  {description}")


if __name__ == "__main__":
    main()
