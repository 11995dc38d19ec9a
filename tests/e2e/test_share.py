"""Browser tests for the "What if" tab, undo and links, with real request handlers."""

import json
import re

import pytest
from playwright.sync_api import expect

from consensus_lab import Deliver, Run, System, simulate
from consensus_lab.protocols import MajorityVote, Paxos, TieBreakVote
from consensus_lab.widgets import Figure, Stage
from consensus_lab.widgets.requests.dispatch import handle_request
from tests.e2e.harness import PYTHON
from tests.e2e.sharing import (
    copy_link,
    encode_link,
    expect_branch,
    expect_step,
    explore,
    follow_link,
    go_to,
    list_branches,
    open_tab,
    press,
    sent_requests,
    simulate_branch,
)
from tests.viz.scene.scenes import make_event_key

VOTE = System(MajorityVote, 4, {0: "red", 3: "blue"}, crashes=1, restarts=1)
TIE = System(TieBreakVote, 4, {0: "red", 3: "blue"}, network="lossy", crashes=1, restarts=1, timeouts=2)
RUN, LOSSY = simulate(VOTE, seed=7), simulate(TIE, seed=1)


@pytest.fixture
def stage(stage):
    """Return a function that mounts a stage of real runs, backed by this Python process."""

    def mount(runs=RUN, fragment="", request=PYTHON, **options):
        return stage(Stage(runs).payload, request, fragment, **options)

    return mount


def open_groups(page):
    for group in page.locator(".cl-moves .group").all():
        if group.get_attribute("aria-expanded") == "false":
            group.click()


def fork(page, k=4):
    """Create two branches: crash node C after step k, then continue the run."""
    go_to(page, k)
    page.locator(".node").nth(2).dispatch_event("click")
    press(page, "Crash")
    expect_step(page, k + 1)
    page.keyboard.press("Escape")
    simulate_branch(page)
    go_to(page, k + 1)


# -- what can happen next ---------------------------------------------------------------------------------------


@pytest.mark.parametrize("run", [RUN, LOSSY], ids=["reliable", "lossy"])
def test_list_matches_enabled_events(stage, run):
    page = stage(run, tab="What if")
    for k in (0, 2, 5, 9, len(run)):
        go_to(page, k)
        open_groups(page)
        events = page.locator("[data-move]").evaluate_all("all => all.map(b => JSON.parse(b.dataset.move))")
        prefix = run.rewind(k)
        offered = [(e["kind"], run.message_records[e["msg"]].envelope, "") if "msg" in e else
                   (e["kind"], e["node"], e.get("value") or e.get("name") or "") for e in events]  # fmt: skip
        network = [offer for offer in offered if offer[0] in ("drop", "duplicate")]
        rest = [offer for offer in offered if offer not in network]
        assert len(rest) == len(set(rest))
        assert set(rest) == {make_event_key(event) for event in run.system.enabled_events(prefix.last)}
        in_flight = {f.envelope for f in run.message_records if f.sent <= k and (f.end is None or f.end > k)}
        lossy = run.system.network.is_lossy
        assert {envelope for _, envelope, _ in network} == (in_flight if lossy else set())


def test_list_labels(stage):
    page = stage(LOSSY, tab="What if")
    labels = page.locator(".cl-moves .tx")
    expect(labels).to_have_text(["A proposes red", "D proposes blue", "Crash"])
    go_to(page, next(k for k in range(len(LOSSY)) if LOSSY.configurations[k].timers(0)))
    texts = labels.all_text_contents()
    assert {"Timer ‘tie’ of A fires", "Drop", "Duplicate"} <= set(texts)
    assert any(re.fullmatch(r"\w → \w Vote\w+ \w+", text) for text in texts)


def test_finished_run_offers_a_proposal_and_nothing_to_simulate(stage):
    run = simulate(System(MajorityVote, 2, {0: "red"}))
    page = stage(run, step=len(run), tab="What if")
    expect(page.locator(".cl-next")).to_contain_text("To propose, click a node in the picture.")
    press(page, "Simulate from here")
    expect(page.get_by_text("There is nothing to simulate from here.").first).to_be_attached()
    expect(list_branches(page)).to_have_count(0)


def test_caption_points_to_the_tab_only_while_it_is_closed(stage):
    page = stage(step=4, tab="What if")
    page.locator(".node").nth(2).dispatch_event("click")
    press(page, "Crash")
    page.keyboard.press("Escape")
    caption = page.locator(".cl-narration > [aria-live]")
    for _ in range(2):
        open_tab(page, "Events")
        expect(caption).to_contain_text("To go on, open the What if tab.")
        open_tab(page, "What if")
        expect(caption).not_to_contain_text("To go on")


def test_inspector_leaves_the_tabs_uncovered(show):
    run = simulate(System(Paxos, 3, {0: "red"}))  # Its nodes have many fields, so the inspector is tall.
    page = show(Figure(run), width=1280, height=640, reduced_motion="reduce")
    stage = explore(page)
    tabs = stage.get_by_role("tablist").bounding_box()
    inspector = page.locator(".cl-inspector")
    for node in range(3):
        stage.locator(f".cl-main [data-node='{node}']").first.click()
        expect(inspector).to_have_attribute("style", re.compile("left"))
        box = inspector.bounding_box()
        assert box["x"] + box["width"] <= tabs["x"] or box["y"] >= tabs["y"] + tabs["height"]
        page.keyboard.press("Escape")


def test_list_works_with_the_keyboard(stage, monkeypatch):
    monkeypatch.setattr("consensus_lab.viz.scene.build.list_lifted_budgets", lambda run: [])  # as in a report
    page = stage(step=4, tab="What if")
    page.keyboard.press("Tab")
    expect(page.locator(".msg.hovered")).to_have_attribute("data-m", page.locator(":focus").get_attribute("data-m"))
    group = page.locator("[data-group=crash]")
    expect(group).to_contain_text("4, 1 left")
    group.press("Enter")
    expect(group).to_have_attribute("aria-expanded", "true")
    page.keyboard.press("Tab")
    expect(page.locator(".node[data-hovered=true]")).to_have_attribute("data-node", "0")
    page.keyboard.press("Enter")
    expect(page.locator(".node[data-state=crashed]")).to_have_attribute("data-node", "0")
    expect(page.locator(".cl-moves .exhausted > *")).to_have_text(["Crash", "none left of 1"])
    assert page.evaluate("document.activeElement.closest('.cl-box') !== null"), "the focus stays in the stage"
    page.locator(".node").nth(1).click()
    button = page.get_by_role("button", name="Crash", exact=True)
    assert button.is_disabled()
    expect(page.locator(".cl-inspector")).to_contain_text("No crash is left: this run allows 1.")


def test_hovering_list_item_highlights_message(stage):
    page = stage(step=4, tab="What if")
    line = page.locator(".cl-moves [data-m]").first
    line.hover()
    expect(page.locator(".msg.hovered")).to_have_attribute("data-m", line.get_attribute("data-m"))
    page.locator(".cl-narration").hover()
    expect(page.locator(".msg.hovered")).to_have_count(0)


def test_recorded_event_reuses_branch(stage):
    page = stage(step=4, tab="What if")
    moves = page.locator(".cl-moves")
    moves.locator(".ev", has_text="this branch").click()
    expect_step(page, 5)
    assert list_branches(page).count() == 0 and sent_requests(page) == []
    go_to(page, 4)
    moves.locator("[data-m]:not(:has(.ef))").first.click()
    expect_branch(page, 2)
    page.get_by_label("Branch").select_option(index=0)
    expect_step(page, 4)
    moves.locator(".ev", has_text="branch 2").click()
    expect_branch(page, 2)
    assert len(sent_requests(page)) == 1


def test_recorded_list_works_without_python(stage):
    page = stage(request="null", tab="What if")
    page.locator("[data-move]", has_text="D proposes blue").click()
    expect(page.locator(".cl-note")).to_contain_text("Open the chapter in a notebook.")
    page.locator("[data-move]", has_text="A proposes red").click()
    expect_step(page, 1)


@pytest.mark.slow
def test_list_is_requested_on_user_branch(stage):
    page = stage(LOSSY, step=6, tab="What if")
    moves = page.locator(".cl-moves")
    moves.locator("[data-group=crash]").click()
    moves.locator("[data-group=crash] + ul button").first.click()
    moves.locator("[data-group=restart]").wait_for()
    offers = moves.locator("li > [data-move]").evaluate_all("all => all.map(b => JSON.parse(b.dataset.move))")
    run = Run.from_json(json.dumps(page.evaluate("requests.at(-1).run")))
    assert len(run) == 7
    deliverable = {event.envelope for event in run.system.enabled_events(run.last) if isinstance(event, Deliver)}
    listed = {run.message_records[offer["msg"]].envelope for offer in offers if offer["kind"] == "deliver"}
    assert listed and listed <= deliverable
    page.get_by_label("Speed").select_option("0.1×")
    press(page, "Replay")
    page.get_by_text("Pause to see the events.").wait_for()  # Python isn't asked during playback.
    assert moves.count() == 0
    press(page, "Pause")
    moves.locator("[data-move]").first.wait_for()


@pytest.mark.slow
@pytest.mark.parametrize(("width", "scheme"), [(320, "dark"), (892, "light")])
def test_list_is_accessible(stage, axe, width, scheme):
    page = stage(LOSSY, width=width, color_scheme=scheme)
    fork(page)
    page.locator("[data-group=drop]").wait_for()
    open_groups(page)
    assert axe(page) == []
    assert page.evaluate("document.documentElement.scrollWidth") <= width


# -- undo -------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("trigger", ["button", "Control+z"])
def test_undo_reverts_changes_in_order(stage, trigger):
    page = stage()
    undo = page.get_by_role("button", name="Undo")
    assert undo.count() == 0
    fork(page)
    for branch, k in [(2, 5), (1, 4)]:
        if trigger == "button":
            undo.click()
        else:
            page.keyboard.press(trigger)
        expect_branch(page, branch)
        expect_step(page, k)
        expect(page.locator(".cl-note")).to_contain_text(f"is saved as branch {branch + 1}")
    assert undo.count() == 0 and list_branches(page).count() == 3
    expect(list_branches(page).nth(1)).to_have_text("Branch 2: C crashes, after event 4 of branch 1")
    page.get_by_label("Branch").select_option(index=2)
    open_tab(page, "Events")
    expect(page.locator(".cl-list .ev").nth(4)).to_contain_text("C crashes")


# -- links ------------------------------------------------------------------------------------------------------


def test_recorded_run_is_linked_by_id(stage):
    page = stage(step=6)
    assert copy_link(page) == f"{page.url}#run=majorityvote&seed=7&branch=1&step=6"
    expect(page.locator(".cl-note")).to_have_text("Link to this event copied.")


def test_user_branch_round_trips_through_link(stage):
    page = stage()
    fork(page)
    go_to(page, 8)
    link, request = copy_link(page), sent_requests(page)[-1]
    fragment = link[link.index("#") :]
    assert fragment.startswith("#run=majorityvote&step=8&data=1.") and len(fragment) < 1200
    page.evaluate("sessionStorage.clear()")
    recipient = stage(fragment=fragment, tab="Events")
    expect_branch(recipient, 2)
    expect_step(recipient, 8)
    assert sent_requests(recipient) == [{"type": "open", "run": handle_request(request)["scene"]["run"], "fork": 4}]
    expect(list_branches(recipient).nth(1)).to_have_text("Branch 2: C crashes, after event 4 of branch 1")
    assert recipient.locator(".ev", has_text="you:").count() == 1, "the sender's action is still marked"
    assert copy_link(recipient) == link, "the link round-trips"


def test_encoded_recorded_run_needs_no_python(stage):
    page = stage(fragment=encode_link(json.loads(RUN.to_json())), request="null")
    expect_step(page, 3)
    assert page.locator(".cl-note").inner_text() == "" and list_branches(page).count() == 0


def test_link_without_python_opens_fork_point(stage):
    other = json.loads(simulate(VOTE, seed=3, after=RUN.rewind(5)).to_json())
    page = stage(fragment=encode_link(other, 9), request="null")
    expect(page.locator(".cl-note")).to_contain_text("Open the chapter in a notebook")
    assert int(page.locator(".cl-count b").inner_text()) >= 5 and list_branches(page).count() == 0


def test_different_system_opens_as_new_seed(stage):
    other = simulate(System(MajorityVote, 3, {0: "red"}), seed=2)
    page = stage(fragment=encode_link(json.loads(other.to_json())))
    expect(page.locator(".node")).to_have_count(3)
    expect_step(page, 3)
    page.get_by_label("Branch").select_option("Seed 7")
    expect(page.locator(".node")).to_have_count(4)


VALID_LINK = encode_link(json.loads(RUN.to_json()))
BOMB = encode_link(b'{"a":"' + b"a" * 10_000_000 + b'"}')
MARKUP = "<script>window.injected = 1</script><img src=x onerror='window.injected = 1'>"
DATA = json.loads(RUN.to_json())
SHORTENED = DATA | {"events": DATA["events"][:-1]}
TEXT = json.dumps(SHORTENED)
AMPLIFIED = simulate(System(MajorityVote, 30, {0: ("w" * 200,) * 300}), max_events=1)


def link_with_protocol(protocol):
    return encode_link(SHORTENED | {"system": DATA["system"] | {"protocol": protocol}})


INVALID_LINKS = {
    "truncated": (VALID_LINK[:-40], "damaged"),
    "altered": (VALID_LINK[:150] + ("A" if VALID_LINK[150] != "A" else "B") + VALID_LINK[151:], "damaged"),
    "empty": ("#run=majorityvote&data=1.", "damaged"),
    "markup": (f"#run=majorityvote&data={MARKUP}", "damaged"),
    "not base64": ("#run=majorityvote&data=1.\u2603%00%ff", "damaged"),
    "another version": (VALID_LINK.replace("data=1.", "data=2."), "another version"),
    "far too long": ("#run=majorityvote&data=1." + "A" * 30_000, "too long"),
    "decompression bomb": (BOMB, "damaged"),
    "not an object": (encode_link([1, 2]), "damaged"),
    "a string": (encode_link(MARKUP), "damaged"),
    "not JSON": (encode_link(b"import os"), "damaged"),
    "proto": (encode_link(b'{"__proto__":{"constructor":1,"events":[]},"constructor":"x"}'), "format is None"),
    "proto alone": (encode_link(b'{"__proto__":{"format":"consensus-lab run"}}'), "format is None"),
    "not a run": (encode_link({"events": {"length": 5}, "system": None}), "invalid run"),
    "unknown protocol": (link_with_protocol(MARKUP), "unknown protocol"),
    "code for a protocol": (link_with_protocol("os.system"), "unknown protocol"),
    "a huge number": (encode_link(TEXT.replace('"n": 4', '"n": 1e99').encode()), "cannot be opened"),
    "infinity": (encode_link(TEXT.replace('"n": 4', '"n": 1e999').encode()), "cannot be opened"),
    "wrong types": (encode_link(DATA | {"events": [[[], {}, None]] * 3}), "cannot be opened"),
    "impossible": (encode_link(DATA | {"events": [["deliver", 0.1, 0, 1, ["VoteFor", "red"]]]}), "cannot be opened"),
    "a large scene": (encode_link(json.loads(AMPLIFIED.to_json())), "more than 5 MB to draw"),
    "deep": (encode_link(b'{"a":' + b"[" * 3000 + b"]" * 3000 + b"}"), "cannot be opened"),
}


@pytest.mark.slow
def test_invalid_link_shows_error_and_keeps_run(stage):
    page = stage()
    for name, (fragment, line) in INVALID_LINKS.items():
        follow_link(page, fragment)
        notice = page.locator(".cl-note:has(.cl-dismiss)").inner_text()
        assert line in notice and "\n" not in notice and len(notice) < 700, name
        assert page.evaluate("window.injected") is None
        assert page.locator("main img, main script, .cl-stage a").count() == 0
        assert page.evaluate("({}).format === undefined && ({}).events === undefined"), name
        assert list_branches(page).count() == 0
        press(page, "Dismiss")
    go_to(page, 1)


UNRELATED_FRAGMENTS = ["#a-heading", f"#run={MARKUP}", "#run=__proto__&data=1.x", "#data=1.x", "#%E0%A4%A", "#"]


def test_unrelated_fragments_are_ignored(stage):
    page = stage(fragment=UNRELATED_FRAGMENTS[-1], step=2)
    for fragment in UNRELATED_FRAGMENTS:
        follow_link(page, fragment)
        assert page.locator(".cl-note").inner_text() == "" and page.locator(".cl-count b").inner_text() == "2", fragment


def test_long_value_within_the_size_limit_is_cut_off(stage):
    run = simulate(System(MajorityVote, 3, {0: ("w" * 200,) * 100}), max_events=1)
    page = stage(fragment=encode_link(json.loads(run.to_json()), 1))
    caption = page.locator(".cl-narration > [aria-live]", has_text="www").inner_text()
    assert caption.endswith("…") and len(caption) < 2500


def test_shared_run_escapes_markup(stage):
    names = [MARKUP, "javascript:window.injected=1", "C", "D"]
    system = System(MajorityVote, 4, {0: MARKUP, 3: "blue"}, names=names, crashes=1)
    page = stage(fragment=encode_link(json.loads(simulate(system, seed=1).to_json()), 6), width=390)
    expect_step(page, 6)
    open_tab(page, "What if")
    page.locator(".node").first.dispatch_event("click")
    for k in (0, 3, 9, 12):
        go_to(page, k)
        page.locator(".cl-moves").wait_for()
    assert page.evaluate("window.injected") is None and page.locator("main img, main script, .cl-stage a").count() == 0
    assert page.evaluate("document.documentElement.scrollWidth") <= 390
