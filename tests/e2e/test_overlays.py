"""Tests for the ballot and log overlays, using scenes from real runs."""

import json
import re

import pytest

from consensus_book.paxos.proposer_duel import build_duel
from consensus_book.replication.log_bugs import Pick, PicksWhenApplied
from consensus_book.replication.raft_scenarios import figure_7
from consensus_lab import Crash, Restart, System, simulate
from consensus_lab.protocols import Synod
from consensus_lab.protocols.raft.raft import Raft
from consensus_lab.protocols.replication.clients import Client
from consensus_lab.protocols.state_machines import Get, Put
from consensus_lab.viz.scene.scene import build_scene
from consensus_lab.widgets import Stage
from tests.e2e.stage_payloads import entry, payload, sample_payload
from tests.e2e.test_stage import stage  # noqa: F401

AXES = (("x", "width"), ("y", "height"))
UNLIMITED_FAULTS = {"crashes": None, "restarts": None, "timeouts": None}


def synod_scene():
    """Return a scene in which B's ballot is prepared at step 7, chosen at 9 and learned at 11."""
    return build_scene(simulate(System(Synod, 3, {0: "red", 1: "blue"}), seed=1))


def raft_scene(until=90):
    """Return a scene in which A leads term 1 and crashes, B leads term 2, and a client gets three replies."""
    system = System([Raft] * 3 + [Client], proposals={3: (Put("x", 1), Put("y", 2), Get("x"))}, **UNLIMITED_FAULTS)
    faults = [(24.0, Crash(0)), (60.0, Restart(0))]
    return build_scene(simulate(system, seed=1, faults=faults, until=until), valencies=False)


@pytest.fixture(scope="module")
def log_scene():
    return raft_scene()


def show(stage, data, **options):  # noqa: F811
    """Show a scene and wait for its overlay."""
    page = stage(payload(entry("run", [data])), **options)
    page.locator(".cl-overlays [role=table]").wait_for()
    return page


def find_step(data, node, log, commit):
    """Return the first step at which a node has the given log version and commit index."""
    sets = (step.get("set", {}).get(str(node), {}) for step in data["steps"])
    return next(k for k, view in enumerate(sets, 1) if (view.get("log"), view.get("commit")) == (log, commit))


def go_to(page, k):
    page.evaluate("k => stage.goTo(k, 0)", k)


def read_rows(page):
    """Return the text of each overlay row, including screen reader text."""
    text = page.locator(".cl-overlays [role=row]").all_inner_texts()
    return [" ".join(row.split()) for row in text]


def test_no_overlay_without_ballots_or_logs(stage):  # noqa: F811
    page = stage(sample_payload())
    page.wait_for_function("document.querySelector('.cl-moves')")
    assert page.locator(".cl-overlays").inner_text() == ""
    assert page.locator("[data-owner]:not([data-owner=none])").count() == 0


def test_ballot_row_tracks_progress(stage):  # noqa: F811
    page = show(stage, synod_scene())
    go_to(page, 0)
    assert page.locator(".cl-ballots .ballot-status:visible").count() == 0
    go_to(page, 7)
    assert read_rows(page)[0] == (
        "1B promised, not yet received; its floor promised; accepted blue; its floor promised; its floor "
        "asks for blue: 1 vote, 2 needed"
    )
    go_to(page, 9)
    assert "blue is chosen, and nobody knows" in read_rows(page)[0] and page.locator(".quorum .rim").count() == 0
    assert page.locator(".cl-ballots .flag.sent").count() == 1, "A's vote is in flight"
    go_to(page, 11)
    assert "blue is chosen, and B knows" in read_rows(page)[0] and page.locator(".quorum .rim").count() == 1


def test_messages_show_ballot_and_value(stage):  # noqa: F811
    page = show(stage, synod_scene())
    go_to(page, 8)
    parts = "m => [m.ariaLabel, m.querySelector('.tag').textContent, m.dataset.slot]"
    labels = page.locator(".msg").evaluate_all(f"all => all.map({parts})")
    assert labels == [["Message Accept 1B blue, B to A", "1B", "1"], ["Message Accept 1B blue, B to C", "1B", "1"]]
    owners = page.locator(".arr").evaluate_all("all => [...new Set(all.map(a => a.dataset.owner ?? 'none'))].sort()")
    assert owners == ["0", "1", "none"], "a decision belongs to no ballot"


def test_acceptors_show_promises_and_votes(stage):  # noqa: F811
    page = show(stage, build_scene(build_duel(4), valencies=False))
    go_to(page, page.locator(".ev").count())
    overlay = page.locator(".cl-ring .overlay").last
    assert overlay.locator(".flag").count() == 2 and overlay.locator(".promise-line").count() == 3
    assert page.locator(".cl-ballots .cell.floor").count() == 3 and page.locator(".cl-ballots .cell.below").count() == 9


def test_only_latest_ballots_are_shown(stage):  # noqa: F811
    data = build_scene(build_duel(9), valencies=False)
    page = show(stage, data)
    go_to(page, len(data["steps"]))
    assert page.locator(".cl-ballots .cl-badge").all_inner_texts() == ["9A", "8B", "7A", "6B", "5A", "4B"]


@pytest.mark.parametrize("width", [390, 1280])
def test_short_logs_show_full_commands(stage, width):  # noqa: F811
    proposals = {3: (Pick("winner", ("Ada", "Grace")),)}
    data = build_scene(simulate(System([PicksWhenApplied] * 3 + [Client], proposals=proposals), seed=2, until=60))
    page = show(stage, data, width=width)
    go_to(page, len(data["steps"]))
    labels = page.locator(".cl-logs .tx, .cl-outcomes b")
    assert {text.lower() for text in labels.all_inner_texts()} == {"pick winner (ada, grace)"}
    assert not any(labels.evaluate_all("all => all.map(item => item.scrollWidth > item.clientWidth)"))


def test_stale_messages_are_hidden(stage):  # noqa: F811
    run = figure_7()
    page = show(stage, build_scene(run, valencies=False))
    go_to(page, len(run))
    assert len(run.last.in_flight) > 100 and 0 < page.locator(".cl-ring .msg").count() < 7


def test_log_rows_show_server_state(stage, log_scene):  # noqa: F811
    page = show(stage, log_scene)
    go_to(page, find_step(log_scene, 2, 2, 1))
    assert [" ".join(text.split()) for text in page.locator(".cl-logs .server").all_inner_texts()] == [
        "A T1 crashed", "B T2 leader", "C T2 follower"
    ]  # fmt: skip
    cells = page.locator(".cl-logs .e:not(.e:empty)").evaluate_all("all => all.map(e => e.title).filter(Boolean)")
    assert cells == ["T1 put x 1: committed", "T1 put x 1: committed", "T2 put y 2: not committed",
                     "T1 put x 1: committed", "T2 put y 2: not committed"]  # fmt: skip
    assert page.locator(".cl-logs .fresh").count() == 1 and page.locator(".crown").count() == 1
    assert page.locator(".cl-logs .machine").all_inner_texts()[1:] == ["x = 1", "x = 1", "x = 1"]


def test_violation_sign_avoids_badges_and_crown(stage, log_scene):  # noqa: F811
    data = json.loads(json.dumps(log_scene))
    data["properties"][0] |= {"violated": 40, "between": [1]}
    page = show(stage, data)
    go_to(page, 50)
    sign, leader = page.locator(".conflict .sign").bounding_box(), page.locator(".crown").bounding_box()
    terms = [badge.bounding_box() for badge in page.locator(".overlay .ballot-badge").all()]
    for other in (leader, *terms):
        gaps = [abs(sign[x] + sign[w] / 2 - other[x] - other[w] / 2) - (sign[w] + other[w]) / 2 for x, w in AXES]
        assert max(gaps) > 0


def test_client_calls_appear_in_diagram(stage, log_scene):  # noqa: F811
    page = show(stage, log_scene)
    go_to(page, find_step(log_scene, 2, 3, 2))
    assert page.locator(".call text").all_text_contents() == ["put x 1 → 1", "put y 2 → 2", "get x → 1"]


def test_lost_entries_stay_visible(stage, log_scene):  # noqa: F811
    data = json.loads(json.dumps(log_scene))
    data["logs"]["versions"].append([None, 0, 1, []])
    empty = len(data["logs"]["versions"]) - 1
    k = find_step(data, 1, 2, 1)
    data["steps"][k]["set"] = {"1": data["steps"][k - 1]["set"]["1"] | {"log": empty, "commit": 0}}
    data["logs"]["lost"] = [[k + 1, 1, 1, 0, True], [k + 1, 1, 2, 1, False]]
    page = show(stage, data)
    go_to(page, k + 1)
    read_cells = "all => all.map(e => [e.title, e.classList.contains('violated')])"
    lost = page.locator(".cl-logs .e.lost").evaluate_all(read_cells)
    assert lost == [["T1 put x 1: lost", True], ["T2 put y 2: lost", False]]


def test_messages_wait_at_crashed_receiver(stage, log_scene):  # noqa: F811
    page = show(stage, log_scene)
    restart = next(k for k, step in enumerate(log_scene["steps"]) if step["kind"] == "restart")
    go_to(page, restart)
    waiting = [m for m in log_scene["messages"] if m[1] == 0 and m[4] < restart and m[5] > restart]
    label = page.locator(".node").first.get_attribute("aria-label")
    count = int(re.fullmatch(r"A: crashed, (\d+) waiting", label)[1])
    assert len(waiting) - 3 <= count <= len(waiting), "all but those that were just sent"


@pytest.mark.parametrize("name", ["synod", "raft"])
def test_seeking_back_restores_overlay(stage, log_scene, name):  # noqa: F811
    page = show(stage, synod_scene() if name == "synod" else log_scene)
    go_to(page, 9)
    read_html = "[...document.querySelectorAll('.cl-overlays, .cl-ring .overlay, .msgs')].map(e => e.outerHTML)"
    before = page.evaluate(read_html)
    page.evaluate("stage.goTo(14, 0); stage.seek(1.3); stage.goTo(9, 0)")
    assert page.evaluate(read_html) == before


@pytest.mark.parametrize("name", ["synod", "raft"])
def test_overlay_causes_no_layout_shift(stage, log_scene, name):  # noqa: F811
    page = show(stage, synod_scene() if name == "synod" else log_scene)
    positions = set()
    for k in (0, 1, 5, 9, 14):
        go_to(page, k)
        positions.add(page.locator(".cl-play").bounding_box()["y"])
    assert len(positions) == 1


@pytest.mark.parametrize("width, scheme", [(320, "dark"), (1280, "light")])
@pytest.mark.parametrize("name", ["synod", "raft"])
def test_overlay_is_accessible_and_fits_viewport(stage, log_scene, axe, name, width, scheme):  # noqa: F811
    page = show(stage, synod_scene() if name == "synod" else log_scene, width=width, color_scheme=scheme)
    go_to(page, 9 if name == "synod" else 50)
    page.get_by_role("button", name="Legend").click()
    page.locator(".cl-legend .cl-badge").first.wait_for()
    assert axe(page) == []
    assert page.evaluate("document.documentElement.scrollWidth") <= width


def test_ballots_are_legible_in_forced_colors(stage):  # noqa: F811
    page = show(stage, synod_scene(), forced_colors="active")
    go_to(page, 9)
    read_colors = "all => all.map(item => [getComputedStyle(item).color, getComputedStyle(item).backgroundColor])"
    badges = page.locator(".cl-ballots .cl-badge").evaluate_all(read_colors)
    assert badges and all(color != background != "rgba(0, 0, 0, 0)" for color, background in badges)
    lines = "all => all.map(item => getComputedStyle(item).borderBottomColor)"
    assert set(page.locator(".cl-ballots .cell:not(.floor)").evaluate_all(lines)) == {"rgba(0, 0, 0, 0)"}


@pytest.mark.parametrize("width", [390, 892])
def test_long_role_does_not_squeeze_state_machine(stage, log_scene, width):  # noqa: F811
    long_role = json.dumps(
        "a follower with a very long role description that cannot possibly fit in the header of its row"
    )
    page = show(stage, json.loads(json.dumps(log_scene).replace('"follower"', long_role)), width=width)
    go_to(page, 50)
    machine = page.locator(".cl-logs .machine" if width > 619 else ".cl-logs .inline")
    assert max(cell.bounding_box()["height"] for cell in machine.all() if cell.is_visible()) < 60


def test_overlay_escapes_markup(stage):  # noqa: F811
    markup = "<img src=x onerror='window.injected = 1'>"
    data = json.loads(json.dumps(synod_scene()).replace("1B", markup.replace('"', "'")))
    page = show(stage, data)
    go_to(page, 9)
    assert page.locator("img").count() == 0 and page.evaluate("window.injected") is None


def test_labels_cover_nothing_and_rows_are_not_truncated(show):
    page = show(Stage(simulate(System(Raft, 3, {0: "red", 1: "blue"}), 1, until=20)))
    page.locator(".cl-logs").wait_for()
    labels, overlaps = page.evaluate(
        """() => {
          let labels = 0, overlaps = 0;
          const boxes = selector => [...document.querySelectorAll(selector)].map(e => e.getBoundingClientRect());
          const gap = (a, b) => Math.hypot(
            Math.max(0, a.left - b.right + (a.height + b.height) / 2, b.left - a.right + (a.height + b.height) / 2),
            (a.top + a.bottom - b.top - b.bottom) / 2) - (a.height + b.height) / 2;
          for (let u = 0; u < 14; u += 0.1) {
            stage.seek(u);
            const pills = boxes(".msg:not(.coined) .pill"), all = [...pills, ...boxes(".node .body")];
            labels += pills.length;
            overlaps += pills.filter(a => all.some(b => a !== b && gap(a, b) < -3)).length;
          }
          return [labels, overlaps];
        }"""
    )
    assert labels > 50 and overlaps == 0
    fits = "e => e.scrollWidth <= e.clientWidth && e.scrollHeight <= e.clientHeight + 2"
    assert page.locator(".cl-list .tx").evaluate_all(f"all => all.length && all.every({fits})")
