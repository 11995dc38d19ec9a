"""Measure the time to the first animated figure on an emulated phone.

Chromium loads the built book with an empty cache, 4x CPU throttling, 12 Mbit/s of bandwidth and 40 ms of latency.
The time runs from navigation until a script has painted the page's first figure, scrolling to it if necessary.
Static fallback images don't count.

The baseline is a checkout of RaftScope (https://github.com/ongardie/raftscope, with its two submodules) or, by
default, a synthetic page of the same size. Pages are interleaved so that machine load affects them equally. Ratios
are computed within each round, and the medians are printed.

Run it with ``python -m benchmarks.first_frame [--rounds 7] [--yardstick FOLDER] [--pages FOLDER]``. To compare two
commits, build the other one elsewhere and add ``--before FOLDER``. Its Consensus chapter is then the baseline.
"""

import argparse
import tempfile
from contextlib import ExitStack
from pathlib import Path
from statistics import median

from playwright.sync_api import sync_playwright

from consensus_lab.widgets.figure.export import find_chromium
from tests.browser import CHROMIUM_FLAGS, serve_directory
from tools.serve import Handler

ROUNDS = 7
CPU_SLOWDOWN, BITS_PER_SECOND, LATENCY_MS = 4, 12_000_000, 40
PHONE = {"viewport": {"width": 390, "height": 844}, "device_scale_factor": 2, "is_mobile": True, "has_touch": True}
PAGES = ("00_intro", "raft_playground", "01_consensus", "02_voting", "03_flp", "04_paxos", "05_replication")
ANIMATED = ":is([data-widget=figure], [data-widget=stage], [data-widget=raft_lab])"
FIGURE = f'{ANIMATED} svg[role="group"] :is(circle, .node)'
SCROLL_TO_FIGURE = f"""addEventListener("DOMContentLoaded", () =>
    [...document.querySelectorAll("{ANIMATED}")].find(figure => figure.checkVisibility())
        .scrollIntoView({{ behavior: "instant", block: "nearest" }}));"""
RAFTSCOPE = "#servers circle"
SETTLE_MS = 1500  # Time allowed for deferred downloads.
LOG_FIRST_FRAME = """selector => {
    const poll = () => {
        if (!document.querySelector(selector)) return requestAnimationFrame(poll);
        const channel = new MessageChannel();
        channel.port1.onmessage = () => console.debug(`first frame ${performance.now()}`);
        channel.port2.postMessage(0);  // Delivered after the frame is painted.
    };
    requestAnimationFrame(poll);
}"""

# File sizes of the synthetic baseline, in bytes.

STYLES = {"style-1.css": 100_000, "style-2.css": 4_000, "style-3.css": 3_000}
SCRIPTS = {"script-1.js": 84_000, "script-2.js": 29_000, "script-3.js": 22_000, "script-4.js": 5_000} | {
    "script-5.js": 3_000, "script-6.js": 12_000, "script-7.js": 2_000, "script-8.js": 23_000
}  # fmt: skip
FONT_BYTES = 37_000
DRAW = """const ring = document.querySelector("#servers");
for (let i = 0; i < 5; i++) {
    const node = document.createElementNS("http://www.w3.org/2000/svg", "circle");
    for (const [name, value] of Object.entries({ cx: 60 + 70 * i, cy: 60, r: 30 })) node.setAttribute(name, value);
    ring.append(node);
}
"""


def write_baseline(folder):
    """Write a synthetic page of RaftScope's size, 330 KB in 13 files, and return its folder."""
    for name, size in STYLES.items():
        rules = (f".part-{i} > .of-{i}:hover {{ margin: {i % 9}px; color: #{i % 4096:03x} }}\n" for i in range(size))
        (folder / name).write_text("@font-face { font-family: F; src: url(font.woff) }\n" + join_up_to(rules, size))
    for name, size in SCRIPTS.items():
        functions = (f"function f{i}(a, b) {{ return a * {i} + (b || '{i * 7919}').length; }}\n" for i in range(size))
        (folder / name).write_text(f"(() => {{\n{join_up_to(functions, size)}}})();\n")
    with open(folder / list(SCRIPTS)[-1], "a") as last:
        last.write(f'addEventListener("DOMContentLoaded", () => {{ {DRAW} }});\n')
    (folder / "font.woff").write_bytes(bytes(i * i % 251 for i in range(FONT_BYTES)))
    styles = "".join(f'<link rel="stylesheet" href="{name}">' for name in STYLES)
    scripts = "".join(f'<script src="{name}"></script>' for name in SCRIPTS)
    text = "<p>A paragraph of the page.</p>\n" * 180
    (folder / "index.html").write_text(
        f"<!doctype html><title>A baseline</title>{styles}{scripts}<svg><g id='servers'></g></svg>\n{text}"
    )
    return folder


def join_up_to(lines, size):
    """Join as many lines as fit in `size` characters."""
    text = []
    for line in lines:
        size -= len(line)
        if size < 0:
            break
        text.append(line)
    return "".join(text)


def visit(browser, url, selector):
    """Load a page and return the seconds to its first frame and the bytes transferred."""
    context = browser.new_context(**PHONE)
    page = context.new_page()
    client, sizes = context.new_cdp_session(page), []
    client.on("Network.loadingFinished", lambda event: sizes.append(event["encodedDataLength"]))
    client.send("Network.enable")
    network = {
        "latency": LATENCY_MS,
        "downloadThroughput": BITS_PER_SECOND / 8,
        "uploadThroughput": BITS_PER_SECOND / 8,
    }
    client.send("Network.emulateNetworkConditions", {"offline": False, **network})
    client.send("Emulation.setCPUThrottlingRate", {"rate": CPU_SLOWDOWN})
    page.add_init_script(f"({LOG_FIRST_FRAME})({selector!r})")
    if selector == FIGURE:
        page.add_init_script(SCROLL_TO_FIGURE)
    # Wait for a console message, because injecting a polling script would compete for the throttled CPU.
    with page.expect_console_message(
        lambda message: message.text.startswith("first frame"), timeout=60_000
    ) as console_event:
        page.goto(url, wait_until="commit")
    seconds = float(console_event.value.text.removeprefix("first frame ")) / 1000
    page.wait_for_load_state("load")
    page.wait_for_timeout(SETTLE_MS)
    context.close()
    return seconds, sum(sizes)


def measure(pages, rounds):
    """Return `{name: [(seconds, bytes), ...]}` for `{name: (url, selector)}`, discarding a warm-up round."""
    samples = {name: [] for name in pages}
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=find_chromium(playwright), args=CHROMIUM_FLAGS)
        for round_index in range(rounds + 1):
            for name, (url, selector) in pages.items():
                sample = visit(browser, url, selector)
                if round_index:
                    samples[name].append(sample)
        browser.close()
    return samples


def format_table(samples):
    """Format the medians as a table. The first page is the baseline."""
    baseline, *_ = samples.values()
    width = max(map(len, samples))
    lines = [f"{'':{width}}  seconds  ratio  bytes transferred"]
    for name, visits in samples.items():
        seconds = median(seconds for seconds, _ in visits)
        ratio = median(ours / theirs for (ours, _), (theirs, _) in zip(visits, baseline, strict=True))
        lines.append(f"{name:{width}}  {seconds:7.2f}  {ratio:5.2f}  {median(size for _, size in visits):9,.0f}")
    return "\n".join(lines)


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--rounds", type=int, default=ROUNDS)
    baseline = parser.add_mutually_exclusive_group()
    baseline.add_argument("--yardstick", type=Path, help="the folder of RaftScope")
    baseline.add_argument("--before", type=Path, help="the folder of another build of the book")
    parser.add_argument("--pages", type=Path, default=Path("_build/html"), help="the folder of the built book")
    args = parser.parse_args()
    with ExitStack() as stack:

        def serve(folder):
            return stack.enter_context(serve_directory(folder, Handler))

        if args.before:
            books = {" (before)": serve(args.before), "": serve(args.pages)}
            pages = {"01_consensus (before)": None}  # The baseline comes first.
        else:
            folder = args.yardstick or write_baseline(Path(stack.enter_context(tempfile.TemporaryDirectory())))
            books = {"": serve(args.pages)}
            pages = {
                "RaftScope" if args.yardstick else "synthetic baseline": (f"{serve(folder)}/index.html", RAFTSCOPE)
            }
        for page in PAGES:
            pages |= {page + label: (f"{url}/book/{page}.html", FIGURE) for label, url in books.items()}
        print(format_table(measure(pages, args.rounds)))


if __name__ == "__main__":
    main()
