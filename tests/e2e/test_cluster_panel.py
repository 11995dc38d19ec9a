"""Browser tests for the cluster panel, with and without a kernel."""

import pytest

from consensus_lab import System, simulate
from consensus_lab.protocols import Raft, Synod
from consensus_lab.protocols.replication.clients import Client
from consensus_lab.protocols.state_machines import PutIfAbsent
from consensus_lab.widgets import ClusterPanel
from consensus_lab.widgets.dispatch import handle_request
from tests.runtime.cluster.test_cluster import wait_until


@pytest.fixture
def panel():
    run = simulate(System(Synod, n=3, proposals={0: "red", 1: "blue"}), seed=2)
    panel = ClusterPanel(Synod, n=3, run=run, tick=0.1)
    yield panel
    panel.close()


@pytest.fixture
def open_panel(panel, harness, show):
    """Return a function that opens the panel with a live kernel."""

    def open_panel(**options):
        harness.handler = panel.handle_request
        page = show(panel, **{"width": 892, "height": 1200, "reduced_motion": "reduce", **options})
        page.locator(".cl-panel .cl-box").wait_for()
        return page

    return open_panel


def get_card(page, name):
    return page.get_by_role("listitem", name=name, exact=True)


def press(page, text, name=None):
    (get_card(page, name) if name else page.locator(".cl-panel > .cl-tools")).get_by_role("button", name=text).click()


def wait_for_summary(page, name, text):
    get_card(page, name).locator(".cl-process-summary", has_text=text).wait_for()


def test_start_kill_restart_and_replay(open_panel, panel):
    page = open_panel()
    press(page, "Start the processes")
    wait_for_summary(page, "A", "undecided")
    press(page, "Kill", "C")
    wait_for_summary(page, "C", "no process")
    press(page, "Propose")
    wait_for_summary(page, "B", "decided red")
    press(page, "Restart", "C")
    wait_for_summary(page, "C", "undecided")
    press(page, "Play what happened")
    page.locator(".cl-scene .cl-title", has_text="What really happened").wait_for()
    events = page.locator(".cl-scene").text_content()
    assert all(text in events for text in ("C crashes", "A proposes red", "C restarts"))
    press(page, "Stop all")
    page.get_by_role("button", name="Start the processes").wait_for()
    assert panel._cluster is None


def test_partition_and_pause_status_on_phone(open_panel):
    page = open_panel(width=390)
    press(page, "Start the processes")
    wait_for_summary(page, "A", "undecided")
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
    press(page, "Cut off", "A")
    get_card(page, "A").locator(".cl-state", has_text="cut off").wait_for()
    press(page, "Propose")
    press(page, "Pause", "B")
    wait_for_summary(page, "B", "not responding")
    press(page, "Resume", "B")
    press(page, "Reconnect", "A")
    wait_for_summary(page, "A", "decided red")


def test_shows_recorded_run_without_kernel(panel, show):
    panel.payload = panel.static_payload
    page = show(panel, request="null")
    page.locator(".cl-panel .cl-box").wait_for()
    assert "Real processes need a kernel" in page.locator(".cl-goal").inner_text()
    assert page.get_by_role("button", name="Start the processes").count() == 0
    assert page.locator(".cl-scene .node").count() == 3
    assert "A proposes red" in page.locator(".cl-scene").text_content()


def test_cluster_request_requires_kernel():
    assert "need a kernel" in handle_request({"type": "cluster", "act": "start"})["error"]


def test_static_html_is_not_live(panel):
    html = panel._repr_mimebundle_()[0]["text/html"]
    assert '"live":false' in html and '"live":true' not in html


INVALID_COMMANDS = [
    {}, {"act": "explode"}, {"act": "kill"}, {"act": "kill", "node": 7}, {"act": "kill", "node": "A"},
    {"act": "kill", "node": [0]}, {"act": "propose", "node": 0, "value": "green"},
    {"act": "propose", "node": 0, "value": []}, {"act": "cut", "node": None},
]  # fmt: skip


def test_rejects_invalid_commands(panel):
    assert "have not been started" in panel.handle_request({"type": "cluster", "act": "kill", "node": 0})["error"]
    panel._cluster = panel._create_cluster()  # as if it had been started
    try:
        for command in INVALID_COMMANDS:
            assert panel.handle_request({"type": "cluster", **command})["error"], command
    finally:
        panel._cluster = None


def test_starting_a_panel_stops_the_previous_one(panel):
    panel.handle_request({"type": "cluster", "act": "start"})
    first = panel._cluster
    other = ClusterPanel(Synod, n=1, run=simulate(System(Synod, n=1, proposals={0: "red"})), at=[0])
    assert other.handle_request({"type": "cluster", "act": "start"})["nodes"][0]["state"] == "up"
    assert panel._cluster is None and first.alive == ()
    other.close()
    assert other._cluster is None


def test_client_summary_shows_reply():
    classes = [Raft, Client]
    options = {"values": {"ship": PutIfAbsent("order 7", "shipped")}, "at": [1], "tick": 0.02}
    panel = ClusterPanel(classes, run=simulate(System(classes), until=1), **options)
    summary = panel.handle_request({"type": "cluster", "act": "start"})["nodes"][1]["status"]
    assert summary == "no reply yet"
    panel.handle_request({"type": "cluster", "act": "propose", "node": 1, "value": "ship"})
    wait_until(
        lambda: panel.handle_request({"type": "cluster", "act": "look"})["nodes"][1]["status"] == "received shipped"
    )
    panel.close()
