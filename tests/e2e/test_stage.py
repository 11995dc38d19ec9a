"""Browser tests for the stage's controls and rendering, using handwritten scenes."""

import json
import re
from pathlib import Path
from xml.etree import ElementTree

import pytest

from tests.e2e.harness import WidgetHarness
from tests.e2e.sharing import share
from tests.e2e.stage_payloads import entry, gossip_scene, payload, sample_payload, split_vote_scene


def to_js(value):
    return json.dumps(value).replace("<", "\\u003c")


@pytest.fixture
def stage(harness):
    """Return a function that mounts a stage, with reduced motion unless it is called with ``**ANIMATED``.

    `request` is the source of a JavaScript function that takes a message and an abort signal.
    """

    def stage(scenes, request="null", fragment="", **media):
        harness.emulate(**{"width": 892, "reduced_motion": "reduce", **media})
        page = harness.show("stage", scenes, request=request, fragment=fragment)
        if link := re.fullmatch(r"#run=(?:split|still)\b.*&step=(\d+)", fragment):  # links open asynchronously
            page.wait_for_function("k => stage.step === k", arg=int(link[1]))
        return page

    return stage


ANIMATED = {"reduced_motion": "no-preference"}


def current_step(page):
    return page.evaluate("stage.step")


def wait_for_step(page, k):
    page.wait_for_function("k => stage.step === k && !stage.playing", arg=k)


def follow_link(page, fragment):
    """Change the URL fragment and wait until the stage has seen the change."""
    page.evaluate(
        """fragment => new Promise(resolve => {
            addEventListener("hashchange", resolve, { once: true });
            location.hash = fragment;
        }).then(() => waitForModule("links"))""",
        fragment,
    )


def take_screenshots(page):
    return [page.locator(part).screenshot() for part in (".cl-ring", ".cl-time", ".cl-list")]


def reply_with(scene):
    return f"async () => ({{ scene: {to_js(scene)} }})"


def test_play_advances_and_stops_at_end(stage):
    page = stage(sample_payload(), **ANIMATED)
    assert current_step(page) == 0 and not page.evaluate("stage.playing")
    page.evaluate("stage.goTo(13, 0)")
    page.locator(".cl-speed input").fill("3")
    page.get_by_role("button", name="Play").click()
    assert page.evaluate("stage.playing")
    page.wait_for_function("stage.playing && stage.step > 13")
    wait_for_step(page, 16)
    assert page.locator(".cl-count").inner_text().startswith("16 / 16")
    assert page.get_by_role("button", name="Play").is_visible()


@pytest.mark.slow
def test_playback_follows_latest_intersection_entry(page, harness_url):
    stub_observer = """window.IntersectionObserver = class extends IntersectionObserver {
        constructor(callback, options) { super(() => {}, options); window.notify = callback; }
    };"""
    page.add_init_script(stub_observer)
    WidgetHarness(page, harness_url).show("stage", sample_payload())
    page.evaluate("notify([{ isIntersecting: false }, { isIntersecting: true }])")
    page.evaluate("stage.play()")
    page.wait_for_function("stage.step > 1")
    page.evaluate("notify([{ isIntersecting: true }, { isIntersecting: false }])")
    before = current_step(page)
    assert page.evaluate(COUNT_FRAME_REQUESTS) == 0
    assert current_step(page) == before, "playback stops off screen"


def test_play_at_end_restarts(stage):
    page = stage(sample_payload())
    page.evaluate("stage.goTo(16, 0)")
    page.get_by_role("button", name="Play").click()
    assert current_step(page) < 16 and page.evaluate("stage.playing")


COUNT_FRAME_REQUESTS = """async () => {
    const original = requestAnimationFrame;
    let count = 0;
    window.requestAnimationFrame = callback => (count++, original(callback));
    for (let i = 0; i < 5; i++) await new Promise(original);
    window.requestAnimationFrame = original;
    return count;
}"""


@pytest.mark.slow
def test_pause_stops_animation_frames(stage):
    page = stage(sample_payload(), **ANIMATED)
    page.evaluate("stage.goTo(2, 0); stage.play()")
    page.wait_for_function("stage.step >= 3 && stage.inFlight >= 2")
    page.evaluate("stage.pause()")
    assert page.evaluate(COUNT_FRAME_REQUESTS) == 0
    before = take_screenshots(page)
    assert take_screenshots(page) == before


def test_seeking_back_is_pixel_exact(stage):
    page = stage(sample_payload(), **ANIMATED)
    page.evaluate("stage.goTo(5, 0)")
    before = take_screenshots(page)
    page.evaluate("stage.seek(4.9); stage.goTo(16, 0); stage.seek(0.3); stage.goTo(5, 0)")
    assert take_screenshots(page) == before


def test_text_follows_current_step(stage):
    page = stage(sample_payload(), **ANIMATED)
    page.get_by_role("button", name="Step forward").click()
    wait_for_step(page, 1)
    assert page.locator(".cl-caption .s").inner_text() == "A proposes red."
    assert page.locator(".ev[aria-selected=true] > *").all_text_contents() == ["1", "A proposes red", "votes red"]
    page.evaluate("stage.goTo(8, 0)")
    assert page.locator(".node").nth(1).get_attribute("aria-label") == "B: crashed red. vote: red"
    page.evaluate("stage.seek(4.9)")
    labels = [text.inner_text() for text in page.locator(".cl-chip").all()]
    assert labels == ["Agreement\nholds so far", "Validity\nholds so far", "Termination\nstill open"]


def test_keyboard_navigation(stage):
    page = stage(sample_payload())
    page.locator(".grip").focus()
    for key, expected in [
        ("ArrowRight", 1),
        ("ArrowRight", 2),
        ("ArrowLeft", 1),
        ("End", 16),
        ("PageUp", 15),
        ("PageUp", 13),
    ]:
        page.keyboard.press(key)
        wait_for_step(page, expected)
    for key, expected in [("Home", 0), ("PageDown", 8), ("PageDown", 10), ("ArrowUp", 11)]:
        page.keyboard.press(key)
        wait_for_step(page, expected)
    page.keyboard.press(" ")
    assert page.evaluate("stage.playing")
    page.keyboard.press(" ")
    assert not page.evaluate("stage.playing")
    page.evaluate("stage.goTo(3, 0)")
    page.locator(".cl-list").focus()
    page.keyboard.press("ArrowDown")
    wait_for_step(page, 4)
    assert page.locator(".cl-list").get_attribute("aria-activedescendant") == page.locator(
        ".ev[aria-selected=true]"
    ).get_attribute("id")


def test_keyboard_selection(stage):
    page = stage(sample_payload(), fragment="#run=split&seed=7&branch=1&step=3")
    page.locator(".node").first.focus()
    page.keyboard.press("Enter")
    assert page.locator(".cl-inspector .t").inner_text() == "Node A"
    page.keyboard.press("Escape")
    assert page.locator(".cl-inspector").is_hidden()
    assert page.evaluate("document.activeElement.dataset.node") == "0"
    message = page.locator(".msg[data-m='1']")
    assert message.get_attribute("tabindex") == "0"
    message.focus()
    page.keyboard.press(" ")
    assert page.locator(".cl-inspector .t").inner_text() == "VoteFor"
    page.evaluate("stage.play()")
    assert page.locator(".msg").first.get_attribute("tabindex") == "-1"


def test_focus_stays_in_stage(stage):
    page = stage(sample_payload(), fragment="#run=split&seed=7&branch=1&step=2")
    page.locator(".msg").first.focus()
    page.evaluate("stage.goTo(16, 0)")
    assert page.evaluate("document.activeElement !== document.body && stage.step === 16")
    page.get_by_role("button", name="Step back").focus()
    page.keyboard.press("Home")
    wait_for_step(page, 0)
    page.keyboard.press("End")
    wait_for_step(page, 16)
    assert page.evaluate("document.querySelector('.cl-stage').contains(document.activeElement)")
    page.locator("[data-branch='1']").first.click()
    assert page.evaluate("document.activeElement.dataset.branch") == "1"


def test_event_list_scrolls_to_current_step(stage):
    page = stage(sample_payload(), height=700)
    is_row_visible = """() => {
        const box = part => document.querySelector(part).getBoundingClientRect();
        const row = box(".ev[aria-selected=true]"), list = box(".cl-list");
        return list.top <= row.top && row.bottom <= list.bottom;
    }"""
    for k, branch in [(16, 0), (6, 1), (7, 1)]:
        page.evaluate("i => document.querySelectorAll('.cl-branches button')[i].click()", branch)
        page.evaluate("k => stage.goTo(k, 0)", k)
        page.wait_for_function(is_row_visible)  # once the list knows its height


def test_dragging_cursor_seeks(stage):
    page = stage(sample_payload())
    box = page.locator(".cl-time").bounding_box()
    y = box["y"] + 34
    page.mouse.move(box["x"] + 100, y)
    page.mouse.down()
    page.mouse.move(box["x"] + 500, y, steps=4)
    middle = current_step(page)
    page.mouse.move(box["x"] + box["width"] - 5, y, steps=4)
    assert 5 < middle < 14 and current_step(page) == 16
    page.mouse.move(box["x"] + 10, y, steps=4)
    page.mouse.up()
    assert current_step(page) == 0
    assert page.evaluate("document.activeElement.getAttribute('role')") == "slider"


def test_chips_and_marks_jump_to_step(stage):
    page = stage(sample_payload(), fragment="#run=split&seed=7&branch=1&step=16")
    page.get_by_role("button", name="Agreement violated at step 13").click()
    wait_for_step(page, 13)
    assert page.locator(".node[data-state=decided]").count() == 2
    page.locator(".tk").first.click()
    wait_for_step(page, 8)
    page.locator(".ev").nth(4).click()
    wait_for_step(page, 5)
    assert page.locator(".node[data-state=decided]").count() == 0


@pytest.mark.parametrize("width", [390, 892])
def test_violation_sign_avoids_nodes_and_labels(stage, width):
    covered = """() => {
        const boxes = selector => [...document.querySelectorAll(selector)].map(item => item.getBoundingClientRect());
        const middle = ({ x, y, width }) => [x + width / 2, y + width / 2];
        const [sign] = boxes(".conflict .sign circle"), [x, y] = middle(sign), r = sign.width / 2;
        const clamp = (value, least, most) => Math.min(Math.max(value, least), most);
        const away = (to_x, to_y) => Math.hypot(x - to_x, y - to_y);
        return boxes(".node .node-status").some(b => away(clamp(x, b.left, b.right), clamp(y, b.top, b.bottom)) < r)
            || boxes(".node .body").some(b => away(...middle(b)) < r + b.width / 2);
    }"""
    pairs = [(n, pair) for n in (6, 7) for pair in ((0, 1), (1, 2), (0, 2), (1, n - 1), (0, n - 1))]
    scenes = [split_vote_scene("ABCDEFG"[:n]) for n, _ in pairs]
    for scene, (_, pair) in zip(scenes, pairs):
        scene["properties"][0]["between"] = list(pair)
    page = stage(payload(*(entry(str(k), [scene]) for k, scene in enumerate(scenes))), width=width)
    for k, pair in enumerate(pairs):
        page.evaluate("k => { stage.stage.load({ entry: k }); stage.goTo(16, 0); }", k)
        assert not page.evaluate(covered), pair


def test_outcomes_panel_follows_step(stage):
    page = stage(sample_payload())
    note = page.locator(".cl-outcomes")
    assert note.inner_text().split() == ["Can", "still", "end", "in", "red", "or", "blue"]
    page.evaluate("stage.goTo(10, 0)")
    assert note.inner_text().split()[-2:] == ["only", "blue"]
    page.evaluate("stage.goTo(12, 0)")
    assert note.is_hidden()
    page.evaluate("stage.goTo(13, 0)")
    assert sorted(note.inner_text().split()[2:]) == ["and", "blue", "red"]


def test_switching_branches(stage):
    page = stage(sample_payload(), fragment="#run=split&seed=7&branch=1&step=10")
    page.locator(".cl-branches").get_by_role("button", name="Branch 2: forks from branch 1 at step 6").click()
    assert current_step(page) == 6
    page.evaluate("stage.goTo(7, 0)")
    assert page.locator(".cl-caption .s").inner_text() == "The vote is lost on the other branch."
    page.locator(".forkhit").click()
    assert page.locator(".cl-branches [aria-pressed=true]").inner_text() == "1"


def test_recorded_branch_needs_no_python(stage):
    page = stage(sample_payload(), fragment="#run=split&seed=7&branch=1&step=6")
    page.locator(".msg[data-m='1']").dispatch_event("click")
    page.get_by_role("button", name="Drop").click()
    wait_for_step(page, 7)
    assert page.locator(".cl-branches [aria-pressed=true]").inner_text() == "2"


def test_unrecorded_action_without_python_shows_notice(stage):
    page = stage(sample_payload())
    page.evaluate("stage.goTo(3, 0)")
    page.locator(".node").first.click()
    page.get_by_role("button", name="Crash", exact=True).click()
    assert page.locator(".cl-note").inner_text() == "This run is recorded. Open the chapter in a notebook to change it."
    assert page.get_by_role("button", name="Simulate from here").count() == 0
    assert current_step(page) == 3


def test_seed_picker_and_reset(stage):
    page = stage(sample_payload())
    page.get_by_role("button", name="New seed").click()
    assert page.evaluate("stage.playing")
    seeds = page.get_by_label("Seed", exact=True)
    assert seeds.evaluate("list => list.selectedOptions[0].text") == "seed 8"
    page.get_by_role("button", name="Reset").click()
    assert seeds.evaluate("list => list.selectedOptions[0].text").startswith("seed 7") and current_step(page) == 0
    page.get_by_label("Run", exact=True).select_option("A shared memory")
    names = page.evaluate("[...document.querySelectorAll('.card-name')].map(e => e.textContent)")
    assert names == ["memory", "thread 1", "thread 2"]
    assert "seed" not in page.locator(".cl-meta").inner_text()


def test_inspector_highlights_changed_fields(stage):
    page = stage(sample_payload(), fragment="#run=split&seed=7&branch=1&step=9")
    page.locator(".node").nth(2).click()
    rows = [row.inner_text().split("\n") for row in page.locator(".cl-inspector .row").all()]
    assert rows == [["vote", "blue"], ["timer tie", "due at 5.20"], ["timer lease", "may fire at any moment"]]
    assert [row.inner_text().split("\n")[0] for row in page.locator(".cl-inspector .row.new").all()] == [
        "timer tie",
        "timer lease",
    ]
    actions = {button.inner_text(): button.is_disabled() for button in page.locator(".cl-acts button").all()}
    assert actions == {"Crash": False, "Restart": True, "Propose…": False, "Fire tie": False, "Fire lease": False}
    page.evaluate("stage.goTo(8, 0)")
    page.locator(".node").nth(1).click()
    assert page.get_by_role("button", name="Crash", exact=True).is_disabled()
    assert page.get_by_role("button", name="Restart", exact=True).is_enabled()


def test_inspector_respects_fault_model(stage):
    page = stage(
        payload(entry("still", [split_vote_scene(network="reliable", budgets={})])), fragment="#run=still&step=3"
    )
    page.locator(".node").first.click()
    assert [b.inner_text() for b in page.locator(".cl-acts button").all()] == ["Propose…"]
    page.locator(".msg").first.dispatch_event("click")
    assert [b.inner_text() for b in page.locator(".cl-acts button").all()] == ["Deliver now"]


CLICK_ALL = """names => {
    const named = name => [...document.querySelectorAll("button")]
        .find(button => [button.ariaLabel, button.textContent].includes(name));
    for (const name of names) named(name).click();
}"""


def test_rapid_actions_use_target_step(stage):
    """An action applies to the target step even if the animation hasn't reached it yet."""
    page = stage(payload(entry("split", [split_vote_scene()])), reply_with(split_vote_scene(title="Another branch")))
    page.evaluate(CLICK_ALL, ["Step forward", "Step forward", "Copy link"])
    page.wait_for_function("location.hash.endsWith('step=2')")
    wait_for_step(page, 2)
    page.evaluate(CLICK_ALL, ["Step forward", "Simulate from here"])
    page.wait_for_function("stage.playing && requests[0].at === 3")
    page.evaluate("stage.goTo(9, 0)")
    page.locator(".node").first.click()
    page.evaluate(CLICK_ALL, ["Step forward", "Crash"])
    wait_for_step(page, 11)
    assert page.evaluate("[requests[1].at, requests[1].event.kind]") == [10, "crash"]


def test_double_click_applies_event_once(stage):
    page = stage(sample_payload(), "() => {}", fragment="#run=split&seed=7&branch=1&step=9")
    page.locator(".node").nth(1).click()
    page.evaluate(CLICK_ALL, ["Restart", "Restart"])  # the next step, as recorded
    wait_for_step(page, 10)
    assert page.evaluate("requests.filter(({ event }) => event)") == []


INTERVENTIONS = [
    (9, ".msg[data-m='1']", "Deliver now", {"kind": "deliver", "msg": 1}),
    (9, ".msg[data-m='1']", "Drop", {"kind": "drop", "msg": 1}),
    (9, ".msg[data-m='1']", "Duplicate", {"kind": "duplicate", "msg": 1}),
    (9, ".node[data-node='0']", "Crash", {"kind": "crash", "node": 0}),
    (8, ".node[data-node='1']", "Restart", {"kind": "restart", "node": 1}),
    (9, ".node[data-node='2']", "Fire tie", {"kind": "timeout", "node": 2, "name": "tie"}),
]


def test_each_action_forks_at_current_step(stage):
    page = stage(payload(entry("split", [split_vote_scene()])), reply_with(split_vote_scene(title="Another branch")))
    names = ["Branch 1: the original run"]
    for k, selector, label, _ in INTERVENTIONS:
        page.evaluate("k => stage.goTo(k, 0)", k)
        page.locator(selector).dispatch_event("click")
        page.get_by_role("button", name=label, exact=True).click()
        wait_for_step(page, k + 1)
        first = {8: "A → C VoteFor red", 9: "B restarts"}[k]
        names.append(f"Branch {len(names) + 1}: forks from branch 1 at step {k}, {first}")
        branches = page.locator(".cl-branches [data-branch]")
        assert [branch.get_attribute("aria-label") for branch in branches.all()] == names
        page.get_by_role("button", name="Reset").click()
        assert page.locator(".cl-branches [aria-pressed=true]").inner_text() == "1" and branches.count() == len(names)
    extend = {"type": "extend", "run": {"version": 1, "title": "split"}}
    assert page.evaluate("requests") == [extend | {"at": k, "event": event} for k, _, _, event in INTERVENTIONS]


def test_propose_custom_value(stage):
    page = stage(payload(entry("split", [split_vote_scene()])), reply_with(split_vote_scene()))
    page.evaluate("stage.goTo(4, 0)")
    page.locator(".node").first.click()
    page.get_by_role("button", name="Propose…").click()
    page.keyboard.press("Escape")
    assert page.locator(".cl-inspector form").count() == 0
    page.keyboard.press("Enter")
    page.get_by_label("Another value").fill("<b>green</b>")
    page.keyboard.press("Enter")
    wait_for_step(page, 5)
    assert page.evaluate("requests[0].event") == {"kind": "propose", "node": 0, "value": "<b>green</b>"}
    page.evaluate("stage.goTo(4, 0)")
    page.get_by_role("button", name="Propose…").click()
    page.locator("form").get_by_role("button", name="blue").click()
    wait_for_step(page, 5)
    assert page.evaluate("requests[1].event.value") == "blue"


def test_continue_and_new_seed_send_requests(stage):
    page = stage(payload(entry("split", [split_vote_scene()])), reply_with(split_vote_scene(seed=8)))
    page.evaluate("stage.goTo(3, 0)")
    page.get_by_role("button", name="Simulate from here").click()
    page.wait_for_function("stage.playing")
    assert page.evaluate("requests") == [
        {"type": "continue", "run": {"version": 1, "title": "split"}, "at": 3, "seed": 8}
    ]
    page.get_by_role("button", name="New seed").click()
    page.wait_for_function("requests.length === 2 && stage.playing && stage.step < 3")
    assert page.evaluate("requests[1].type") == "seed" and page.evaluate("requests[1].seed") > 8


@pytest.mark.parametrize(
    "request_, line",
    [
        (
            "async () => ({ error: 'Node A has crashed: <b>restart</b> it first.' })",
            "Node A has crashed: <b>restart</b> it first.",
        ),
        ("async () => { throw new Error('gone'); }", "Request failed: gone"),
        ("() => { throw new Error('at once'); }", "Request failed: at once"),
        ("async () => undefined", "Python returned no result."),
        ("async () => ({ scene: { steps: 3 } })", "Request failed"),
    ],
)
def test_request_error_shows_notice_and_keeps_run(stage, request_, line):
    page = stage(payload(entry("split", [split_vote_scene()])), request_)
    page.evaluate("stage.goTo(3, 0)")
    page.get_by_role("button", name="Simulate from here").click()
    page.wait_for_function(
        "document.querySelector('.cl-note .bar') === null && document.querySelector('.cl-note').textContent"
    )
    assert page.locator(".cl-note").inner_text().startswith(line)
    assert current_step(page) == 3 and page.locator(".cl-branches").is_hidden()


def test_request_can_be_canceled(stage):
    page = stage(
        payload(entry("split", [split_vote_scene()])),
        "(message, signal) => new Promise(() => { window.waiting = signal; })",
    )
    page.get_by_role("button", name="Simulate from here").click()
    assert "Asking Python to simulate from here" in page.locator(".cl-note").inner_text()
    page.get_by_role("button", name="Cancel").click()
    page.wait_for_function("document.querySelector('.cl-note').textContent === 'Canceled. Nothing has changed.'")
    assert page.evaluate("waiting.aborted")
    assert page.evaluate("document.activeElement.closest('.cl-stage') !== null")


def test_actions_queue_behind_pending_request(stage):
    pending = "new Promise(done => { (window.resolvers ??= []).push(done); })"
    page = stage(payload(entry("split", [split_vote_scene()])), f"() => {pending}")
    page.evaluate("stage.goTo(3, 0)")
    run, seed = (page.get_by_role("button", name=name) for name in ("Simulate from here", "New seed"))
    for button in (run, seed, run):  # the repeated click is ignored
        button.click()
        assert button.get_attribute("aria-busy") == "true"
    assert page.evaluate("requests.map(item => item.type)") == ["continue"]
    page.evaluate("scene => resolvers[0]({ scene })", split_vote_scene(seed=8))
    page.wait_for_function("requests.length === 2")
    assert page.evaluate("requests.map(item => item.type)") == ["continue", "seed"]
    assert run.get_attribute("aria-busy") is None and seed.get_attribute("aria-busy") == "true"
    page.get_by_role("button", name="Cancel").click()
    page.get_by_text("Canceled. Nothing has changed.").wait_for()
    assert page.locator("[aria-busy]").count() == 0 and page.locator(".cl-branches [data-branch]").count() == 2


def test_branches_survive_reload(stage):
    page = stage(payload(entry("split", [split_vote_scene()])), reply_with(split_vote_scene(seed=8)))
    page.evaluate("stage.goTo(3, 0)")
    page.get_by_role("button", name="Simulate from here").click()
    page.locator(".cl-branches [data-branch='1']").wait_for()
    page.get_by_role("button", name="New seed").click()
    seeds = page.get_by_label("Seed", exact=True)
    for _ in range(2):
        seeds.wait_for()
        assert [text.strip() for text in seeds.locator("option").all_inner_texts()] == ["seed 7, 2 branches", "seed 8"]
        seeds.select_option("seed 7, 2 branches")
        assert page.locator(".cl-branches [data-branch]").count() == 2
        page.reload()
    invalidate = """() => addEventListener("pagehide", () => Object.keys(sessionStorage).forEach(key =>
        sessionStorage.setItem(key, sessionStorage.getItem(key).replace('"size":', '"size":1'))))"""
    seeds.wait_for()
    page.evaluate(invalidate)  # simulate a different version of the book
    page.reload()
    page.get_by_role("button", name="Can happen next").wait_for()
    page.evaluate("waitForModule('saved_state')")
    assert seeds.is_hidden()


def test_load_failure_can_be_retried(stage):
    offline = 'Promise.reject(Object.assign(new Error("Python could not be loaded."), { again: true }))'
    page = stage(
        sample_payload(),
        request=f"() => requests.length < 2 ? {offline} : Promise.resolve({{ error: 'Now it is here.' }})",
    )
    page.get_by_role("button", name="Simulate from here").click()
    assert page.locator(".cl-note").inner_text().startswith("Request failed: Python could not be loaded.")
    page.get_by_role("button", name="Try again").click()
    page.wait_for_function("document.querySelector('.cl-note').textContent === 'Now it is here.'")
    assert page.evaluate("requests.length") == 2


def test_outcomes_panel_shows_single_decision(stage):
    scene = split_vote_scene() | {"valency": [[0, ["red", "blue"]], [11, ["blue"]]]}
    page = stage(payload(entry("split", [scene])))
    page.evaluate("stage.goTo(12, 0)")
    assert " ".join(page.locator(".cl-outcomes").inner_text().split()) == "Ends in blue", "no stray 0"


def test_svg_export_replaces_invalid_characters(stage):
    page = stage(payload(entry("split", [split_vote_scene(names=("A\x01\x1b", "B<&>", "C\ud800"))])))
    with page.expect_download() as download:
        share(page, "SVG")
    text = Path(download.value.path()).read_text(encoding="utf-8")
    assert ElementTree.fromstring(text).tag.endswith("svg") and "A\ufffd\ufffd" in text


def test_stage_escapes_markup(stage):
    markup = "<img src=x onerror='window.injected = 1'><script>window.injected = 1</script>"
    scene = split_vote_scene(
        [markup, "</script>" * 30, "C" * 400], (markup, "javascript:window.injected=1"), title=markup
    )
    scene |= {"protocol": markup, "network": markup}
    scene["nodes"][0]["fields"] = [[markup, [markup, [markup], {"word": markup}]]]
    scene["shown"][0] = [markup]
    scene["properties"][0] |= {"name": markup, "why": markup, "sign": markup}
    page = stage(
        payload(entry(markup, [scene, scene | {"fork": {"branch": 0, "step": 2}}], about=markup), entry("b", [scene])),
        width=390,
    )
    count = "document.querySelectorAll('img, .cl-stage script, .cl-stage a').length"
    page.evaluate("document.querySelector('.node').dispatchEvent(new MouseEvent('click', { bubbles: true }))")
    for k in range(17):
        page.evaluate("k => stage.goTo(k, 0)", k)
        assert page.evaluate(count) == 0
    assert page.evaluate("window.injected") is None
    assert page.evaluate("document.documentElement.scrollWidth") <= 390


@pytest.mark.parametrize("width, scheme", [(320, "dark"), (1280, "light")])
def test_stage_is_accessible_and_fits_viewport(stage, axe, width, scheme):
    page = stage(sample_payload(), width=width, color_scheme=scheme, fragment="#run=split&seed=7&branch=1&step=13")
    page.get_by_role("button", name="Legend").click()
    page.locator(".node").first.dispatch_event("click")
    page.get_by_role("button", name="Propose…").click()
    if page.locator(".cl-list").is_hidden():
        page.locator(".cl-fold").first.click()
    assert all(page.locator(part).is_visible() for part in (".cl-legend", ".cl-inspector form", ".cl-list"))
    assert axe(page) == []
    assert page.evaluate("document.documentElement.scrollWidth") <= width


def test_playback_controls_do_not_shift(stage):
    page = stage(sample_payload())
    positions = set()
    for k in range(17):
        page.evaluate("k => stage.goTo(k, 0)", k)
        positions.add(page.locator(".cl-play").bounding_box()["y"])
    assert len(positions) == 1


def test_reduced_motion_jumps_between_steps(stage):
    page = stage(sample_payload())
    page.get_by_role("button", name="Step forward").click()
    assert current_step(page) == 1
    page.locator(".cl-speed input").fill("3")
    page.get_by_role("button", name="Play").click()
    page.wait_for_function("stage.step === 4")
    page.evaluate("stage.pause()")
    positions = "[...document.querySelectorAll('.msg')].map(e => e.getAttribute('transform')).join()"
    before = page.evaluate(positions)
    assert page.evaluate(COUNT_FRAME_REQUESTS) == 0
    page.evaluate("stage.goTo(stage.step)")
    assert before and page.evaluate(positions) == before


def test_hover_highlights_message_in_all_views(stage):
    page = stage(sample_payload(), fragment="#run=split&seed=7&branch=1&step=3")
    page.locator(".ev").nth(11).hover()
    assert page.locator(".arr.hovered").get_attribute("data-m") == "1"
    assert page.locator(".msg.hovered").get_attribute("data-m") == "1"
    page.locator(".cl-caption").hover()
    assert page.locator(".hovered").count() == 0


def test_links_restore_position(stage):
    page = stage(sample_payload(), fragment="#run=split&seed=7&branch=2&step=7")
    assert current_step(page) == 7 and page.locator(".cl-branches [aria-pressed=true]").inner_text() == "2"
    page.evaluate("location.hash = '#run=split&seed=8&branch=9&step=4'")
    page.wait_for_function("stage.step === 4")
    assert page.locator(".cl-head select:visible").last.evaluate("list => list.selectedOptions[0].text") == "seed 8"
    page.evaluate("location.hash = '#run=split&seed=no&branch=-3&step=1e99'")
    page.wait_for_function("stage.step === 16")
    follow_link(page, "#run=other&step=2")
    assert current_step(page) == 16
    share(page, "Copy link")
    page.wait_for_function("location.hash === '#run=split&seed=7&branch=1&step=16'")


def test_json_and_svg_downloads(stage):
    page = stage(sample_payload(), fragment="#run=split&seed=7&branch=1&step=13")
    with page.expect_download() as download:
        share(page, "JSON")
    assert json.loads(download.value.path().read_text()) == {"version": 1, "title": "split"}
    with page.expect_download() as download:
        share(page, "SVG")
    svg = download.value.path().read_text(encoding="utf-8")
    assert download.value.suggested_filename == "split-7-13.svg"
    assert "var(" not in svg and "class=" not in svg and "<style" not in svg and ">decided<" in svg
    assert page.evaluate(
        "svg => new DOMParser().parseFromString(svg, 'image/svg+xml').querySelector('parsererror') === null", svg
    )


def test_stages_are_independent(stage):
    page = stage(sample_payload())
    page.evaluate(
        """scenes => { [window.second, window.third] = [1, 2].map(() =>
             mountAnother(document.querySelector("main").appendChild(document.createElement("div")), scenes)); }""",
        sample_payload(),
    )
    page.evaluate("second.goTo(5, 0)")
    assert current_step(page) == 0 and page.evaluate("third.step") == 0
    page.evaluate("third.destroy()")
    assert page.locator(".cl-box").count() == 2


def test_destroy_restores_fallback(stage):
    page = stage(sample_payload())
    page.evaluate("stage.destroy()")
    assert page.locator("#here").inner_text() == "Static fallback"
    assert page.locator(".cl-stage").count() == 0


def test_late_scroll_event_does_not_undo_jump(stage):
    page = stage(payload(entry("long", [gossip_scene(5, 14, 1000)])))
    page.evaluate("""async () => {
        const nextFrame = () => new Promise(requestAnimationFrame);
        for (let i = 0; i < 3; i++) await nextFrame();
        stage.goTo(500, 0);
        await nextFrame();  // the list has scrolled, but its scroll event hasn't fired yet
        stage.goTo(900, 0);
        for (let i = 0; i < 3; i++) await nextFrame();
    }""")
    assert page.locator(".ev[aria-selected=true][data-k='900']").count() == 1


def test_long_run_is_virtualized(stage):
    page = stage(payload(entry("long", [gossip_scene(5, 14, 1000)])))
    assert (
        page.locator(".arr").count() < 200 and page.locator(".mark").count() < 130 and page.locator(".ev").count() < 60
    )
    for k in (500, 1000, 3, 501, 891):
        page.evaluate("k => stage.goTo(k, 0)", k)
        assert page.locator(".ev[aria-selected=true]").get_attribute("data-k") == str(k)
        assert page.locator(".mark").count() < 130
    assert page.locator(".tk .sign").count() == 1
    box = page.locator(".cl-time").bounding_box()
    page.mouse.move(box["x"] + 300, box["y"] + 150)
    page.mouse.down()
    page.mouse.move(box["x"] + 400, box["y"] + 150, steps=3)
    page.mouse.up()
    assert 780 < current_step(page) < 1000
