"""Tests for branching runs in the built book, where Pyodide handles the requests."""

import json
import re

import pytest

from consensus_book.handlers import handle_request_json
from consensus_lab import Crash, Run
from consensus_lab.viz.scene.compression import unpack
from consensus_lab.widgets.dispatch import handle_request
from tests.browser import POLL_INTERVAL_MS
from tests.e2e.sharing import encode_link, explore
from tests.e2e.test_stage import CLICK_ALL

STAGE_DATA = r'data-widget="figure"[^>]*><script type="application/(json|zlib)">(.*?)</script>'
RECORDED_FORKS = 5  # in the first figure, one per node


def branch_buttons(stage):
    """Locate the buttons of the original run and of the branches that Python created."""
    return stage.locator(f".cl-branches [data-branch]:is(:first-child, :nth-child(n + {RECORDED_FORKS + 2}))")


def first_run(book):
    """Return the JSON of the first run on the book's first page."""
    html = (book / "book" / "intro.html").read_text(encoding="utf-8")
    kind, data = re.search(STAGE_DATA, html, re.DOTALL).groups()
    payload = unpack(data) if kind == "zlib" else json.loads(data)
    return payload["entries"][0]["seeds"][0][0]["run"]


@pytest.fixture
def link(book):
    """Return a link to a branch of the first run in which node C crashes after step 4."""
    fork = Run.from_object(first_run(book)).rewind(4).then(Crash(2))
    return encode_link(json.loads(fork.to_json()), 5, "a-clear-vote")


def wait_for_branch(stage, number, steps, **options):
    stage.locator(".cl-branches [aria-pressed=true]", has_text=str(RECORDED_FORKS + number)).wait_for(**options)
    stage.locator(".cl-count b", has_text=str(steps)).wait_for()


def connect_pyodide(page, site, book, use_snapshot=True):
    """Define `window.request` on a new page. Its first call starts Pyodide."""
    (wheel,), (snapshot,) = ((book / "_static").glob(f"consensus_lab-*.{suffix}") for suffix in ("whl", "memory"))
    urls = {
        "pyodide": f"{site}/_static/pyodide/",
        "wheel": f"{site}/_static/{wheel.name}",
        "memory": f"{site}/_static/{snapshot.name if use_snapshot else 'book.css'}",  # invalid data forces a cold start
    }
    page.goto(f"{site}/book/glossary.html")
    (client,) = (book / "_static").glob("module-python-*.js")
    page.add_script_tag(url=f"{site}/_static/{client.name}")
    page.evaluate("urls => { window.request = consensusLab.python.connect(urls) }", urls)


@pytest.mark.sample("True")
@pytest.mark.parametrize("use_snapshot", [True, False])
def test_pyodide_replies_match_cpython(page, site, book, use_snapshot):
    connect_pyodide(page, site, book, use_snapshot)
    run = first_run(book)
    messages = [
        {"type": "extend", "run": run, "at": 2, "event": {"kind": "deliver", "msg": 2}},
        {"type": "continue", "run": run, "at": 9, "seed": 5},
        {"type": "seed", "run": run, "seed": 11},
        {"type": "extend", "run": run, "at": 4, "event": {"kind": "crash", "node": 77}},
        {"type": "dance"},
    ]
    replies = page.evaluate("messages => Promise.all(messages.map(message => request(message)))", messages)
    assert replies == [json.loads(json.dumps(handle_request(message))) for message in messages]
    assert ["scene" in reply for reply in replies] == [True, True, True, False, False]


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


@pytest.mark.slow
def test_pyodide_warms_up_and_creates_branches(site, new_page, link):
    page = new_page(save_data=False, reduced_motion="reduce")
    page.add_init_script(SPY_ON_WORKER)
    page.goto(f"{site}/book/intro.html")
    page.wait_for_function("requests.length")
    page.wait_for_function("replyCount === 3", polling=POLL_INTERVAL_MS)
    stage = explore(page)
    for _ in range(4):
        stage.get_by_role("button", name="Step forward").click()
    stage.locator(".msg").first.click()
    stage.get_by_role("button", name="Deliver now").click()
    branch_buttons(stage).nth(1).wait_for()

    for text, source in page.evaluate("requests.slice(0, 4)"):  # the warm-up, then the reader's request
        assert "scene" in json.loads(handle_request_json(text, source))

    page.evaluate(CLICK_ALL, ["Simulate from here", "Cancel"])  # the next request starts a new worker
    stage.get_by_text("Canceled. Nothing has changed.").wait_for()
    assert branch_buttons(stage).count() == 2
    page.evaluate("link => { location.hash = link }", link)
    wait_for_branch(stage, 3, steps=5)
    assert stage.locator(".node[data-state=crashed]").count() == 1 and stage.bounding_box()["y"] < 200
    stage.get_by_role("button", name="Simulate from here").click()
    branch_buttons(stage).nth(3).wait_for()
    branch_from_start(stage)


def branch_from_start(stage):
    """Branch from step 0 by crashing a node, restarting it and proposing at another."""
    branch_buttons(stage).nth(0).click()
    assert branch_buttons(stage).count() == 4 and branch_buttons(stage).nth(0).get_attribute("aria-pressed") == "true"
    stage.locator("[data-do=start]").click()
    stage.locator(".cl-count b", has_text="0").wait_for()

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
    page.goto((book / "book" / "intro.html").as_uri() + link)
    stage = page.locator(".cl-stage:has(> .cl-box)").first
    line = stage.locator(".cl-head .cl-note", has_text="Serve the folder")
    line.wait_for()
    assert line.inner_text().startswith("This link cannot be opened: ")
    stage.get_by_role("button", name="Simulate from here").click()
    stage.locator(".cl-note:not(.cl-head .cl-note)", has_text="Serve the folder").wait_for()
    stage.get_by_role("button", name="Step forward").click()
    stage.locator(".cl-count b", has_text="5").wait_for()


@pytest.mark.slow
def test_load_failure_keeps_playback(site, new_page):
    page = new_page()
    page.route("**/pyodide/**", lambda route: route.fulfill(status=404, body=""))
    page.goto(f"{site}/book/intro.html")
    stage = explore(page)
    stage.get_by_role("button", name="Simulate from here").click()
    stage.get_by_text("You can still play the recorded run").wait_for()
    stage.get_by_role("button", name="Step forward").click()
    stage.locator(".cl-count b", has_text="1").wait_for()
