"""Browser tests for the enabled events list, undo, links and file import, with real request handlers."""

import json
import re

import pytest

from consensus_lab import Deliver, Run, System, simulate
from consensus_lab.protocols import MajorityVote, TieBreakVote
from consensus_lab.viz.scene.scene import build_scene
from consensus_lab.widgets import Stage
from consensus_lab.widgets.dispatch import handle_request
from tests.e2e.harness import PYTHON
from tests.e2e.sharing import encode_link, share
from tests.e2e.test_stage import current_step, follow_link, wait_for_step
from tests.e2e.test_stage import stage as bare_stage  # noqa: F401
from tests.viz.scene.test_enabled_events import make_event_key

VOTE = System(MajorityVote, 4, {0: "red", 3: "blue"}, crashes=1, restarts=1)
TIE = System(TieBreakVote, 4, {0: "red", 3: "blue"}, network="lossy", crashes=1, restarts=1, timeouts=2)
RUN, LOSSY = simulate(VOTE, seed=7), simulate(TIE, seed=1)


@pytest.fixture
def stage(bare_stage):  # noqa: F811
    """Return a function that mounts a stage of real runs, backed by this Python process."""

    def stage(runs=RUN, fragment="", request=PYTHON, **options):
        return bare_stage(Stage(runs).payload, request, fragment, **options)

    return stage


def sent_requests(page):
    """Return the requests sent so far, except those that list enabled events."""
    return [message for message in page.evaluate("requests") if message["type"] != "moves"]


def expand_moves(page):
    page.get_by_role("button", name="Can happen next").click()
    return page.locator(".cl-moves")


def count_branches(page):
    return page.locator(".cl-branches [data-branch]").count()


def wait_for_branch(page, number):
    page.locator(".cl-branches [aria-pressed=true]", has_text=str(number)).wait_for()


def read_notice(page):
    """Wait for a notice that hasn't been read yet and return its text."""
    line = page.locator(".cl-note:not(:has(.bar)) span:not([data-read])")
    line.wait_for()
    line.evaluate("line => line.dataset.read = ''")
    return page.locator(".cl-note").inner_text()


# -- what can happen next ---------------------------------------------------------------------------------------


@pytest.mark.parametrize("run", [RUN, LOSSY], ids=["reliable", "lossy"])
def test_list_matches_enabled_events(stage, run):
    page = stage(run)
    moves = expand_moves(page)
    read_events = """() => {
        for (const b of document.querySelectorAll(".cl-moves .group[aria-expanded=false]")) b.click();
        return [...document.querySelectorAll(".cl-moves [data-move]")].map(b => JSON.parse(b.dataset.move));
    }"""
    for k in (0, 2, 5, 9, len(run)):
        page.evaluate("k => stage.goTo(k, 0)", k)
        events, prefix = page.evaluate(read_events), run.rewind(k)
        offered = [(e["kind"], run.message_records[e["msg"]].envelope, "") if "msg" in e else
                   (e["kind"], e["node"], e.get("value") or e.get("name") or "") for e in events]  # fmt: skip
        network = [offer for offer in offered if offer[0] in ("drop", "duplicate")]
        rest = [offer for offer in offered if offer not in network]
        assert len(rest) == len(set(rest))
        assert set(rest) == {make_event_key(event) for event in run.system.enabled_events(prefix.last)}
        in_flight = {f.envelope for f in run.message_records if f.sent <= k and (f.end is None or f.end > k)}
        lossy = run.system.network.faulty
        assert {envelope for _, envelope, _ in network} == (in_flight if lossy else set())
    assert moves.locator(".exhausted, [data-move]").count() > 0


def test_list_labels(stage):
    page = stage(LOSSY)
    moves = expand_moves(page)
    assert [text.strip() for text in moves.locator("li > .ev .tx").all_text_contents()] == [
        "A proposes red", "D proposes blue", "Crash"]  # fmt: skip
    armed = next(k for k in range(len(LOSSY)) if LOSSY.configurations[k].timers(0))
    page.evaluate("k => stage.goTo(k, 0)", armed)
    texts = moves.locator(".tx").all_text_contents()
    assert "Timer ‘tie’ of A fires" in texts
    assert any(re.fullmatch(r"Deliver \w → \w Vote\w+ \w+", text) for text in texts)
    assert "Drop" in texts and "Duplicate" in texts
    page.evaluate("stage.goTo(3, 0)")
    assert page.locator(".cl-next .cl-fold, .cl-events + .cl-events .cl-fold .num").inner_text() == str(
        moves.locator("li > [data-move]").count()
    )


def test_list_keyboard_navigation(stage):
    page = stage()
    page.evaluate("stage.goTo(4, 0)")
    expand_moves(page)
    page.keyboard.press("Tab")
    focused = "document.activeElement.innerText.replace(/\\s+/g, ' ')"
    first = page.evaluate(focused)
    page.keyboard.press("ArrowDown")
    assert first.startswith("Deliver") and page.evaluate(focused) != first
    assert page.locator(".msg.hovered, .node[data-hovered=true]").count() == 1
    page.keyboard.press("End")
    assert page.evaluate(focused) == "Crash 4, 1 left" and page.locator(".msg.hovered").count() == 0
    page.keyboard.press("ArrowRight")
    page.keyboard.press("End")
    assert (
        page.locator(".node[data-hovered=true]").get_attribute("data-node")
        == "3"
        == str("ABCD".index(page.evaluate(focused).strip()))
    )
    page.keyboard.press("Enter")
    wait_for_branch(page, 2)
    wait_for_step(page, 5)
    assert page.locator(".node[data-state=crashed]").get_attribute("data-node") == "3"
    assert page.evaluate("document.activeElement.closest('.cl-moves') !== null"), "the focus stays in the list"
    assert page.locator(".cl-moves .exhausted").inner_text().split("\n") == ["Crash", "none left of 1"]
    page.locator(".node").first.click()
    button = page.get_by_role("button", name="Crash", exact=True)
    assert button.is_disabled() and button.get_attribute("title") == "None left: the limit is 1"


def test_hovering_list_item_highlights_message(stage):
    page = stage()
    page.evaluate("stage.goTo(4, 0)")
    line = expand_moves(page).locator("[data-m]").first
    line.hover()
    assert page.locator(".msg.hovered").get_attribute("data-m") == line.get_attribute("data-m")
    page.locator(".cl-caption").hover()
    assert page.locator(".msg.hovered").count() == 0


def test_recorded_event_reuses_branch(stage):
    page = stage()
    page.evaluate("stage.goTo(4, 0)")
    moves = expand_moves(page)
    moves.locator(".ev", has_text="this branch").click()
    wait_for_step(page, 5)
    assert count_branches(page) == 1 and sent_requests(page) == []
    page.evaluate("stage.goTo(4, 0)")
    moves.locator("[data-m]:not(:has(.ef))").first.click()
    wait_for_branch(page, 2)
    wait_for_step(page, 5)
    page.locator(".cl-branches [data-branch='0']").click()
    page.evaluate("stage.goTo(4, 0)")
    moves.locator(".ev", has_text="branch 2").click()
    wait_for_branch(page, 2)
    assert len(sent_requests(page)) == 1


def test_recorded_list_works_without_python(stage):
    page = stage(request="null")
    moves = expand_moves(page)
    moves.locator("[data-move]", has_text="D proposes blue").click()
    assert "recorded" in read_notice(page) or current_step(page) == 1


def test_list_is_hidden_without_data_or_python(stage):
    page = stage(request="null")
    assert page.get_by_role("button", name="Can happen next").count() == 1
    payload = Stage(RUN).payload
    del payload["entries"][0]["seeds"][0][0]["next"]
    page.evaluate(
        "payload => { stage.destroy(); window.stage = mountAnother(document.querySelector('#here'), payload) }", payload
    )
    page.get_by_role("button", name="Play").wait_for()
    page.locator(".cl-moves").wait_for(state="attached")
    assert page.get_by_role("button", name="Can happen next").count() == 0


@pytest.mark.slow
def test_list_is_requested_on_user_branch(stage):
    page = stage(LOSSY)
    moves = expand_moves(page)
    page.evaluate("stage.goTo(6, 0)")
    moves.locator("[data-group=crash]").click()
    moves.locator("[data-group=crash] + ul button").first.click()
    wait_for_branch(page, 2)
    moves.locator("[data-group=restart]").wait_for()
    offers = moves.locator("li > [data-move]").evaluate_all("all => all.map(b => JSON.parse(b.dataset.move))")
    run = Run.from_json(json.dumps(page.evaluate("requests.at(-1).run")))
    assert len(run) == 7
    deliverable = {event.envelope for event in run.system.enabled_events(run.last) if isinstance(event, Deliver)}
    listed = {run.message_records[offer["msg"]].envelope for offer in offers if offer["kind"] == "deliver"}
    assert listed and listed <= deliverable
    page.evaluate("stage.goTo(0, 0)")
    page.locator(".cl-speed input").fill("-3")
    page.get_by_role("button", name="Play", exact=True).click()
    moves.get_by_text("Pause to see the events.").wait_for()  # Python isn't asked during playback
    assert moves.locator("[data-move]").count() == 0
    page.get_by_role("button", name="Pause", exact=True).click()
    moves.locator("[data-move]").first.wait_for()


# -- undo -------------------------------------------------------------------------------------------------------


def fork(page, k=4):
    """Create two branches: crash node C after step k, then continue the run."""
    page.evaluate("k => stage.goTo(k, 0)", k)
    page.locator(".node").nth(2).dispatch_event("click")
    page.get_by_role("button", name="Crash", exact=True).click()
    wait_for_branch(page, 2)
    wait_for_step(page, k + 1)
    page.get_by_role("button", name="Simulate from here").click()
    wait_for_branch(page, 3)
    page.evaluate("stage.pause()")


@pytest.mark.sample("button")
@pytest.mark.parametrize("trigger", ["button", "Backspace", "Control+z"])
def test_undo_reverts_changes_in_order(stage, trigger):
    page = stage()
    undo = page.get_by_role("button", name="Undo")
    assert undo.count() == 0
    fork(page)
    for branch, k in [(2, 5), (1, 4)]:
        if trigger == "button":
            undo.click()
        else:
            page.locator(".grip").focus()
            page.keyboard.press(trigger)
        wait_for_branch(page, branch)
        assert current_step(page) == k and f"is saved as branch {branch + 1}" in read_notice(page)
    assert undo.count() == 0 and count_branches(page) == 3
    label = page.locator(".cl-branches [data-branch='1']").get_attribute("aria-label")
    assert label == "Branch 2: forks from branch 1 at step 4, C crashes"
    page.locator(".cl-branches [data-branch='2']").click()
    assert "C crashes" in page.locator(".cl-list .ev").nth(4).text_content()


def test_fork_label_names_first_event(stage):
    page = stage()
    page.evaluate("stage.goTo(4, 0)")
    page.locator(".node").nth(2).dispatch_event("click")
    page.get_by_role("button", name="Crash", exact=True).click()
    wait_for_branch(page, 2)
    page.locator(".cl-branches [data-branch='0']").click()
    assert page.locator(".forkhit text").text_content() == "branch 2: C crashes"
    page.locator(".forkhit").click()
    wait_for_branch(page, 2)


# -- links ------------------------------------------------------------------------------------------------------


def copy_link(page):
    share(page, "Copy link")
    page.wait_for_function("location.hash.length > 1 && /ink/.test(document.querySelector('.cl-note').textContent)")
    return page.evaluate("location.hash")


def test_recorded_run_is_linked_by_id(stage):
    page = stage()
    page.evaluate("stage.goTo(6, 0)")
    assert copy_link(page) == "#run=majorityvote&seed=7&branch=1&step=6"
    assert read_notice(page) in ("Link to this step copied.", "The link to this step is in the address bar.")


def test_user_branch_round_trips_through_link(stage):
    page = stage()
    fork(page)
    page.evaluate("stage.goTo(8, 0)")
    shared, run = copy_link(page), sent_requests(page)[-1]
    assert shared.startswith("#run=majorityvote&step=8&data=1.") and len(shared) < 1200
    continued = handle_request(run)["scene"]["run"]
    recipient = stage(fragment=shared)
    wait_for_branch(recipient, 2)
    wait_for_step(recipient, 8)
    assert sent_requests(recipient) == [{"type": "open", "run": continued}]
    assert recipient.locator(".cl-branches [data-branch='1']").get_attribute("aria-label").startswith(
        "Branch 2: forks from branch 1 at step 4, C crashes"
    )  # fmt: skip
    assert recipient.locator(".ev", has_text="you:").count() == 1, "the sender's action is still marked"
    assert recipient.locator(".cl-title").inner_text() == "MajorityVote (forked)"
    assert copy_link(recipient) == shared, "the link round-trips"


def test_encoded_recorded_run_needs_no_python(stage):
    page = stage(fragment=encode_link(json.loads(RUN.to_json())), request="null")
    wait_for_step(page, 3)
    assert page.locator(".cl-note").inner_text() == "" and count_branches(page) == 1


def test_link_without_python_opens_fork_point(stage):
    other = json.loads(simulate(VOTE, seed=3, after=RUN.rewind(5)).to_json())
    page = stage(fragment=encode_link(other, 9), request="null")
    assert "Open the chapter in a notebook" in read_notice(page)
    assert current_step(page) >= 5 and count_branches(page) == 1


def test_different_system_opens_as_new_seed(stage):
    other = simulate(System(MajorityVote, 3, {0: "red"}), seed=2)
    page = stage(fragment=encode_link(json.loads(other.to_json())))
    page.locator(".cl-meta", has_text="3 nodes").wait_for()
    assert current_step(page) == 3 and page.locator(".node").count() == 3
    page.get_by_role("button", name="Reset").click()
    assert page.locator(".node").count() == 4


VALID_LINK = encode_link(json.loads(RUN.to_json()))
BOMB = encode_link(b'{"a":"' + b"a" * 10_000_000 + b'"}')
MARKUP = "<script>window.injected = 1</script><img src=x onerror='window.injected = 1'>"
DATA = json.loads(RUN.to_json())
SHORTENED = DATA | {"events": DATA["events"][:-1]}
TEXT = json.dumps(SHORTENED)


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
    "proto": (encode_link(b'{"__proto__":{"constructor":1,"events":[]},"constructor":"x"}'), "damaged"),
    "proto alone": (encode_link(b'{"__proto__":{"format":"consensus-lab run"}}'), "format is None"),
    "not a run": (encode_link({"events": {"length": 5}, "system": None}), "invalid run"),
    "unknown protocol": (link_with_protocol(MARKUP), "unknown protocol"),
    "code for a protocol": (link_with_protocol("os.system"), "unknown protocol"),
    "a huge number": (encode_link(TEXT.replace('"n": 4', '"n": 1e99').encode()), "cannot be opened"),
    "infinity": (encode_link(TEXT.replace('"n": 4', '"n": 1e999').encode()), "cannot be opened"),
    "wrong types": (encode_link(DATA | {"events": [[[], {}, None]] * 3}), "cannot be opened"),
    "impossible": (encode_link(DATA | {"events": [["deliver", 0.1, 0, 1, ["VoteFor", "red"]]]}), "cannot be opened"),
    "deep": (encode_link(b'{"a":' + b"[" * 3000 + b"]" * 3000 + b"}"), "cannot be opened"),
}


@pytest.mark.slow
def test_invalid_link_shows_error_and_keeps_run(stage):
    page = stage(fragment=INVALID_LINKS["truncated"][0])
    for name, (fragment, line) in INVALID_LINKS.items():
        if name != "truncated":
            follow_link(page, fragment)
        notice = read_notice(page)
        assert line in notice and "\n" not in notice and len(notice) < 700, name
        assert (
            page.evaluate("window.injected") is None and page.locator("main img, main script, .cl-stage a").count() == 0
        )
        assert page.evaluate("({}).format === undefined && ({}).events === undefined"), name
        assert count_branches(page) == 1
    page.get_by_role("button", name="Step forward").click()
    page.wait_for_function("stage.step >= 1")


UNRELATED_FRAGMENTS = ["#a-heading", f"#run={MARKUP}", "#run=__proto__&data=1.x", "#data=1.x", "#%E0%A4%A", "#"]


def test_unrelated_fragments_are_ignored(stage):
    page = stage(fragment=UNRELATED_FRAGMENTS[-1])
    page.evaluate("stage.goTo(2, 0)")
    for fragment in UNRELATED_FRAGMENTS:
        follow_link(page, fragment)
        assert page.locator(".cl-note").inner_text() == "" and current_step(page) == 2, fragment


def test_shared_run_escapes_markup(stage):
    names = [MARKUP, "javascript:window.injected=1", "C", "D"]
    system = System(MajorityVote, 4, {0: MARKUP, 3: "blue"}, names=names, crashes=1)
    page = stage(fragment=encode_link(json.loads(simulate(system, seed=1).to_json()), 6), width=390)
    page.locator(".cl-count b", has_text="6").wait_for()
    expand_moves(page)
    page.locator(".node").first.dispatch_event("click")
    for k in (0, 3, 9, 12):
        page.evaluate("k => stage.goTo(k, 0)", k)
    assert page.evaluate("window.injected") is None and page.locator("main img, main script, .cl-stage a").count() == 0
    assert page.evaluate("document.documentElement.scrollWidth") <= 390


# -- files ------------------------------------------------------------------------------------------------------


def upload(page, name, content):
    content = content if isinstance(content, bytes) else content.encode()
    page.locator("input[type=file]").set_input_files({"name": name, "mimeType": "application/json", "buffer": content})


@pytest.mark.slow
def test_downloaded_run_can_be_reopened(stage):
    page = stage()
    fork(page)
    with page.expect_download() as download:
        share(page, "JSON")
    saved = download.value.path().read_text(encoding="utf-8")
    recipient = stage()
    upload(recipient, "run.json", saved)
    wait_for_branch(recipient, 2)
    run = Run.from_json(saved)
    assert recipient.locator(".cl-count").inner_text().startswith(f"0 / {len(run)}")
    recipient.evaluate("stage.goTo(99, 0)")
    assert recipient.locator(".cl-caption .s").inner_text() == build_scene(run)["steps"][-1]["caption"]


INVALID_FILES = [
    *((content, "not a saved run") for content in ("", "[1]", MARKUP, b"\xff\xfe\x00")),
    ("{}", "format is None"),
    (b'{"a":"' + b"x" * 2_000_000 + b'"}', "too large"), (json.dumps(SHORTENED | {"version": 9}), "version is 9"),
]  # fmt: skip


@pytest.mark.slow
def test_invalid_file_shows_error(stage):
    page = stage()
    for content, line in INVALID_FILES:
        upload(page, "<img src=x>.json", content)
        assert line in read_notice(page)
        assert count_branches(page) == 1 and page.locator("main img").count() == 0


@pytest.mark.slow
@pytest.mark.parametrize("width, scheme", [(320, "dark"), (892, "light")])
def test_expanded_list_is_accessible(stage, axe, width, scheme):
    page = stage(LOSSY, width=width, color_scheme=scheme)
    page.evaluate("stage.goTo(9, 0)")
    moves = expand_moves(page)
    for group in moves.locator(".group").all():
        group.click()
    fork(page)
    assert axe(page) == []
    assert page.evaluate("document.documentElement.scrollWidth") <= width
