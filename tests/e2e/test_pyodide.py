"""Tests for branching runs in the built book, where Pyodide handles the requests."""

import json
import re
from typing import NamedTuple

import pytest
from playwright.sync_api import Page, expect

from consensus_book.worker import handle_request_json
from consensus_lab import Crash, Run
from consensus_lab.widgets.compression import unpack
from consensus_lab.widgets.payloads import get_main_scene
from consensus_lab.widgets.requests.dispatch import handle_request
from tests.browser import POLL_INTERVAL_MS, page_factory, sweep
from tests.e2e.bank import expect_balances, open_proposals, recover_and_deposit
from tests.e2e.connection import Connection, serve_through
from tests.e2e.sharing import (
    copy_link,
    encode_link,
    expect_branch,
    expect_step,
    explore,
    go_to,
    list_branches,
    open_tab,
    press,
)
from tests.e2e.worker import connect_pyodide

STAGE_DATA = r'data-widget="figure"[^>]*><script type="application/(json|zlib)">(.*?)</script>'
DEVICES = {"iPhone": "iPhone; CPU iPhone OS 18_5 like Mac OS X", "Mac": "Macintosh; Intel Mac OS X 10_15_7"}
RECORDED_FORKS = 5  # in the first figure, one per node


def first_run(book):
    """Return the JSON of the first run on the book's first page."""
    html = (book / "book" / "00_intro.html").read_text(encoding="utf-8")
    kind, data = re.search(STAGE_DATA, html, re.DOTALL).groups()
    payload = unpack(data) if kind == "zlib" else json.loads(data)
    return get_main_scene(payload["entries"][0])["run"]


@pytest.fixture
def link(book):
    """Return a link to a branch of the first run in which node C crashes after step 4."""
    fork = Run.from_object(first_run(book)).rewind(4).then(Crash(2))
    return encode_link(json.loads(fork.to_json()), 5, "a-split-vote")


def wait_for_branch(stage, number, steps):
    """Wait until a branch is shown. The original run is number 1, and the recorded forks aren't counted."""
    expect_branch(stage, RECORDED_FORKS + number)
    expect_step(stage, steps)


class Started(NamedTuple):
    """A page whose Python has started, and what that took."""

    page: Page
    urls: list[str]
    size: int  # in bytes
    bytecode_error: str | None


@pytest.fixture(scope="module", params=sweep(DEVICES, "iPhone"))
def python(request, chromium, book):
    """Start Pyodide once for the tests of the worker."""
    connection, urls = Connection(), []
    with serve_through(connection, book) as site, page_factory(chromium) as new_page:
        page = new_page(user_agent=f"Mozilla/5.0 ({DEVICES[request.param]}) AppleWebKit/605.1.15 Safari/604.1")
        page.context.on("request", lambda request: urls.append(request.url))
        connect_pyodide(page, site, book)
        page.wait_for_load_state("networkidle")
        before = connection.sent_bytes
        bytecode_error = run_in_worker(page, CHECK_BYTECODE)  # before any test imports more
        yield Started(page, urls, connection.sent_bytes - before, bytecode_error)


def test_pyodide_replies_match_cpython(python, book):
    run = first_run(book)
    messages = [
        {"type": "extend", "run": run, "at": 2, "event": {"kind": "deliver", "msg": 2}},
        {"type": "continue", "run": run, "at": 9, "seed": 5},
        {"type": "continue", "at": 0, "run": run, "seed": 11},
        {"type": "extend", "run": run, "at": 4, "event": {"kind": "crash", "node": 77}},
        {"type": "dance"},
    ]
    replies = python.page.evaluate("messages => Promise.all(messages.map(message => request(message)))", messages)
    assert replies == [json.loads(json.dumps(handle_request(message))) for message in messages]
    assert ["scene" in reply for reply in replies] == [True, True, True, False, False]


def run_in_worker(page, code):
    """Run code as if it defined a chapter's protocols, and return the text of the error that it raises, or None."""
    message = {"type": "dance"}
    source = f"{code}\nraise ValueError('It ran to the end.')"
    reply = page.evaluate("([message, source]) => request(message, { source })", [message, source])
    return None if "It ran to the end." in reply["error"] else reply["error"]


CHECK_BYTECODE = """
import os, sys
assert sys.dont_write_bytecode  # So any bytecode came with the archives.
files = [module.__spec__ for module in list(sys.modules.values()) if getattr(module, "__spec__", None)]
files = [spec for spec in files if spec.has_location]
assert len(files) > 400, len(files)
compiled_here = [spec.name for spec in files if spec.origin.endswith(".py") and not os.path.exists(spec.cached)]
assert not compiled_here, compiled_here
"""


def test_python_starts_from_bytecode(python):
    assert python.bytecode_error is None


def test_download_has_each_file_once_and_is_at_most_seven_megabytes(python):
    suffixes = ".whl.zst", ".zip.zst", ".wasm", ".zip"
    assert [sum(url.endswith(suffix) for url in python.urls) for suffix in suffixes] == [1, 1, 1, 0]
    assert 4_000_000 < python.size <= 7_000_000


LIST_NAMES = """import js
names = set()
for scope in js.self, js.navigator:
    while scope:
        names |= set(js.Object.getOwnPropertyNames(scope))
        scope = js.Object.getPrototypeOf(scope)
raise ValueError(sorted(names & {names!r}))
"""
STORAGE_AND_WORKERS = {
    "BroadcastChannel", "SharedWorker", "Worker", "caches", "indexedDB", "locks", "serviceWorker", "storage",
    "storageBuckets", "webkitRequestFileSystem", "webkitRequestFileSystemSync", "webkitResolveLocalFileSystemURL",
}  # fmt: skip


def test_readers_code_has_no_storage_and_no_workers(python):
    error = run_in_worker(python.page, LIST_NAMES.format(names=STORAGE_AND_WORKERS | {"fetch", "userAgent"}))
    assert "['fetch', 'userAgent']" in error


USEFUL_MODULES = """
    abc argparse array asyncio base64 bisect calendar collections.abc concurrent.futures contextlib copy csv
    dataclasses datetime decimal difflib doctest enum fractions functools graphlib hashlib heapq hmac inspect io
    ipaddress itertools json logging math numbers operator os pathlib pdb pickle pprint pydoc queue random re secrets
    statistics string struct textwrap threading time timeit tomllib traceback types typing unittest.mock urllib.parse
    uuid warnings weakref zlib
""".split()
USE_MODULES = """
assert datetime.datetime.strptime("2001", "%Y").year == 2001
assert pathlib.Path("/a b").exists() is False
assert uuid.uuid4() != uuid.uuid4()
assert "é".encode("latin-1") == "é".encode("cp1252") != "é".encode("utf-16")
assert "Counter" in pydoc.render_doc(collections.Counter)
"""


def test_reader_can_import_useful_modules_and_is_told_about_the_others(python):
    page = python.page
    assert run_in_worker(page, f"import {', '.join(USEFUL_MODULES)}{USE_MODULES}") is None
    for statement, name in ("import xml.dom", "xml"), ("from smtplib import SMTP", "smtplib"), ("import xml", "xml"):
        assert f"{name} isn't available on this page. To import it, use a notebook." in run_in_worker(page, statement)


PRINT_TRACEBACK = """
import json, traceback
from consensus_lab import System
try:
    {}
except Exception as error:
    frame = traceback.extract_tb(error.__traceback__)[-1]
    raise ValueError(frame.filename, frame.lineno > 0, bool(frame.line), frame.colno is not None)
"""


def test_traceback_has_the_packages_source_and_the_standard_librarys_line_numbers(python):
    error = run_in_worker(python.page, PRINT_TRACEBACK.format("System(None)"))
    assert re.search(r"consensus_lab/[\w/]+\.py', True, True, True", error)
    assert "json/decoder.py', True, False" in run_in_worker(python.page, PRINT_TRACEBACK.format("json.loads('')"))


SPY_ON_WORKER = """{
    const NativeWorker = Worker;
    window.requests = [];
    window.replyCount = 0;
    window.Worker = class extends NativeWorker {
        constructor(...args) {
            super(...args);
            this.addEventListener("message", ({ data }) => { if (data.text) replyCount++; });
        }
        postMessage(data, ...more) {
            if (data.text) requests.push([data.text, data.source]);
            super.postMessage(data, ...more);
        }
    };
}"""
# Only microtasks run between the two clicks, so Python can't answer first.
SIMULATE_AND_CANCEL = """async () => {
    const find = name => [...document.querySelectorAll("dialog button")].find(button => button.textContent === name);
    const count = requests.length;
    find("Simulate from here").click();
    for (let i = 0; i < 1000 && !(find("Cancel") && requests.length > count); i++) await null;
    find("Cancel").click();
}"""


def test_messages_that_are_sent_together_on_one_link_rest_apart(site, new_page):
    page = new_page(reduced_motion="reduce")
    page.goto(f"{site}/book/00_intro.html")
    stage = explore(page)
    go_to(stage, 4)
    dots = stage.locator(".msg[aria-label$='A to C']")
    expect(dots).to_have_count(2)
    assert dots.first.get_attribute("transform") != dots.last.get_attribute("transform")


@pytest.mark.slow
def test_pyodide_warms_up_and_creates_branches(site, new_page, link):
    page = new_page(save_data=False, reduced_motion="reduce")
    page.add_init_script(SPY_ON_WORKER)
    page.goto(f"{site}/book/00_intro.html")
    stage = explore(page)
    page.wait_for_function("requests.length")
    page.wait_for_function("replyCount === 3", polling=POLL_INTERVAL_MS)
    go_to(stage, 4)
    stage.locator(".msg").first.press("Enter")  # A dot on a crossing link is too close for a click.
    press(stage, "Deliver now")
    wait_for_branch(stage, 2, steps=5)

    for text, source in page.evaluate("requests.slice(0, 4)"):  # the warm-up, then the reader's request
        assert "scene" in json.loads(handle_request_json(text, source))

    open_tab(stage, "What if")
    page.evaluate(SIMULATE_AND_CANCEL)  # the next request starts a new worker
    stage.get_by_text("Canceled. Nothing has changed.").wait_for()
    expect(list_branches(stage)).to_have_count(RECORDED_FORKS + 2)
    page.evaluate("link => { location.hash = link }", link)
    wait_for_branch(stage, 3, steps=5)
    assert stage.locator(".node[data-state=crashed]").count() == 1 and stage.bounding_box()["y"] < 200
    open_tab(stage, "What if")
    press(stage, "Simulate from here")
    expect_branch(stage, RECORDED_FORKS + 4)
    branch_from_start(stage)


def branch_from_start(stage):
    """Branch from step 0 by crashing a node, restarting it and proposing at another."""
    stage.get_by_label("Branch", exact=True).select_option(index=0)
    expect_branch(stage, 1)
    go_to(stage, 0)

    stage.locator(".node").nth(2).click()
    stage.get_by_role("button", name="Crash", exact=True).click()
    wait_for_branch(stage, 5, steps=1)
    assert stage.locator(".node[data-state=crashed]").count() == 1
    stage.get_by_role("button", name="Restart", exact=True).click()
    wait_for_branch(stage, 6, steps=2)
    assert stage.locator(".node[data-state=crashed]").count() == 0

    stage.locator(".node").first.click()
    stage.get_by_role("button", name="Propose…").click()
    stage.get_by_role("textbox", name="Another value").fill("<img src=x onerror=alert(1)>")
    stage.locator("form").get_by_role("button", name="Propose", exact=True).click()
    wait_for_branch(stage, 7, steps=3)
    assert stage.locator("img").count() == 0


@pytest.mark.slow
def test_file_url_shows_advice_and_keeps_playback(book, page, link):
    page.goto((book / "book" / "00_intro.html").as_uri() + link)
    stage = page.get_by_role("dialog")
    note = stage.locator(".cl-note", has_text="Serve the folder")
    expect(note).to_contain_text("This link cannot be opened: ")
    open_tab(stage, "What if")
    press(stage, "Simulate from here")
    expect(note).not_to_contain_text("This link")
    press(stage, "Next event")
    expect_step(stage, 5)


@pytest.mark.slow
def test_load_failure_keeps_playback(site, new_page):
    page = new_page()
    page.route("**/pyodide/**", lambda route: route.fulfill(status=404, body=""))
    page.goto(f"{site}/book/00_intro.html")
    stage = explore(page)
    open_tab(stage, "What if")
    press(stage, "Simulate from here")
    stage.get_by_text("Python could not be loaded").wait_for()
    press(stage, "Next event")
    expect_step(stage, 1)


@pytest.mark.slow
def test_bank_recovers_from_its_crash_and_takes_deposits(site, new_page):
    page = new_page(reduced_motion="reduce")
    page.goto(f"{site}/book/05_replication.html")
    figure = page.locator("#the-bank-account-on-raft .cell_output").last
    figure.scroll_into_view_if_needed()
    stage = recover_and_deposit(page, figure)

    tab = new_page(reduced_motion="reduce")
    tab.goto(copy_link(page, scope=stage))
    linked = tab.locator(".cl-explorer > .cl-box")
    expect_branch(linked, 2)
    expect_balances(linked, 230)
    open_proposals(linked)
