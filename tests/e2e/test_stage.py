"""Browser tests for the stage, which is Explore as a widget, using handwritten scenes."""

import json
import re

import pytest
from playwright.sync_api import expect

from tests.browser import stopped_clock
from tests.e2e.film import record
from tests.e2e.harness import WidgetHarness
from tests.e2e.sharing import (
    copy_link,
    expect_branch,
    expect_step,
    follow_link,
    go_to,
    list_branches,
    open_tab,
    press,
    sent_requests,
)
from tests.e2e.stage_payloads import entry, gossip_scene, payload, sample_payload, split_vote_scene

ANIMATED = {"reduced_motion": "no-preference"}
COUNT_FRAME_REQUESTS = """async () => {
    const original = requestAnimationFrame;
    let count = 0;
    window.requestAnimationFrame = callback => (count++, original(callback));
    for (let i = 0; i < 5; i++) await new Promise(original);
    window.requestAnimationFrame = original;
    return count;
}"""
CLICK_ALL = """names => {
    const named = name => [...document.querySelectorAll("button")]
        .find(button => [button.ariaLabel, button.textContent].includes(name));
    for (const name of names) named(name).click();
}"""
PENDING = "(message, signal) => new Promise(reply => (window.waiting ??= []).push({ reply, signal }))"


def one_run():
    return payload(entry("split", [split_vote_scene()]))


def reply_with(scene):
    return f"async () => ({{ scene: {json.dumps(scene)} }})"


def expect_playing(page, is_playing=True):
    expect(page.get_by_role("button", name="Pause")).to_have_count(int(is_playing))


def remember_pictures(page):
    page.locator(".cl-picture").evaluate_all("all => { window.before = all.map(picture => picture.cloneNode(true)); }")


def compare_pictures(page):
    return page.locator(".cl-picture").evaluate_all("all => all.map((picture, i) => picture.isEqualNode(before[i]))")


# -- playback ---------------------------------------------------------------------------------------------------


def test_play_advances_stops_at_the_end_and_replays(stage):
    page = stage(sample_payload(), step=13, **ANIMATED)
    page.get_by_label("Speed").select_option("10×")
    press(page, "Play")
    page.get_by_role("button", name="Replay").wait_for()
    expect(page.locator(".cl-count")).to_have_text("16 / 16")
    with stopped_clock(page):
        press(page, "Replay")
        expect(page.locator(".cl-count")).to_have_text(re.compile(r"^\d / 16"))
        expect_playing(page)


def test_speed_menu_scales_playback(stage):
    page = stage(sample_payload(), **ANIMATED)
    frames = {}
    for speed in 3, 10:
        page.get_by_label("Speed").select_option(f"{speed}×")
        frames[speed] = len(record(page.locator(".cl-stage").first))  # on a simulated clock
    assert frames[3] / frames[10] == pytest.approx(10 / 3, rel=0.2)


@pytest.mark.slow
def test_playback_follows_latest_intersection_entry(page, harness_url):
    stub_observer = """window.IntersectionObserver = class extends IntersectionObserver {
        constructor(callback, options) { super(() => {}, options); window.notify = callback; }
    };"""
    page.add_init_script(stub_observer)
    WidgetHarness(page, harness_url).show("stage", sample_payload())
    page.evaluate("notify([{ isIntersecting: false }, { isIntersecting: true }])")
    press(page, "Play")
    page.wait_for_function("document.querySelector('.cl-track input').value > 1")
    page.evaluate("notify([{ isIntersecting: true }, { isIntersecting: false }])")
    assert page.evaluate(COUNT_FRAME_REQUESTS) == 0, "playback stops off screen"
    expect_playing(page)


@pytest.mark.slow
def test_pause_stops_animation_frames(stage):
    page = stage(sample_payload(), step=2, tab="Diagram", **ANIMATED)
    press(page, "Play")
    page.wait_for_function("document.querySelector('.cl-track input').value >= 3")
    press(page, "Pause")
    remember_pictures(page)
    assert page.evaluate(COUNT_FRAME_REQUESTS) == 0
    assert compare_pictures(page) == [True, True]


def test_seeking_back_draws_the_same_pictures(stage):
    page = stage(sample_payload(), step=5, tab="Diagram", **ANIMATED)
    remember_pictures(page)
    for position in "12.5", "16", "0.3", "5":
        page.locator(".cl-track input").fill(position)
    assert compare_pictures(page) == [True, True]


def test_text_follows_current_step(stage):
    page = stage(sample_payload(), tab="Events", **ANIMATED)
    press(page, "Next event")
    expect(page.locator(".cl-narration > [aria-live]")).to_have_text("A proposes red.")
    expect(page.locator(".ev[aria-selected=true] > *")).to_have_text(["1", "A proposes red", "votes red"])
    go_to(page, 8)
    expect(page.locator(".node").nth(1)).to_have_attribute("aria-label", "B: crashed red. vote: red")
    labels = page.locator(".cl-chip").all_inner_texts()
    assert labels == ["Agreement\nholds so far", "Validity\nholds so far", "Termination\nstill open"]


def test_playback_controls_do_not_shift(stage):
    page = stage(sample_payload())
    positions = set()
    for k in range(17):
        go_to(page, k)
        positions.add(page.locator(".cl-transport").bounding_box()["y"])
    assert len(positions) == 1


# -- keyboard ---------------------------------------------------------------------------------------------------


def test_keyboard_navigation(stage):
    page = stage(sample_payload(), tab="Events")
    page.get_by_label("Timeline").focus()
    for key, k in ("ArrowRight", 1), ("ArrowUp", 2), ("ArrowLeft", 1), ("End", 16), ("ArrowDown", 15), ("Home", 0):
        page.keyboard.press(key)
        expect_step(page, k)
    with stopped_clock(page):
        for is_playing in True, False:
            page.keyboard.press(" ")
            expect_playing(page, is_playing)
    go_to(page, 3)
    page.locator(".cl-list").press("ArrowDown")
    expect_step(page, 4)
    selected = page.locator(".ev[aria-selected=true]").get_attribute("id")
    expect(page.locator(".cl-list")).to_have_attribute("aria-activedescendant", selected)


def test_arrow_keys_on_a_tab_choose_a_tab_and_not_a_step(stage):
    page = stage(sample_payload(), step=3, tab="Events")
    page.keyboard.press("ArrowRight")
    expect(page.get_by_role("tab", name="Diagram", selected=True)).to_be_focused()
    expect(page.locator(".cl-time")).to_be_visible()
    expect_step(page, 3)


def test_keyboard_selection(stage):
    page = stage(sample_payload(), step=3)
    page.locator(".node").first.press("Enter")
    expect(page.locator(".cl-inspector .t")).to_have_text("Node A")
    page.keyboard.press("Escape")
    expect(page.locator(".cl-inspector")).to_have_count(0)
    expect(page.locator(".node").first).to_be_focused()
    message = page.locator(".msg[data-m='1']")
    expect(message).to_have_attribute("tabindex", "0")
    message.press(" ")
    expect(page.locator(".cl-inspector .t")).to_have_text("VoteFor")
    with stopped_clock(page):
        page.evaluate("stage.handle.play()")
        expect(message).to_have_attribute("tabindex", "-1")


def test_focus_stays_in_stage(stage):
    page = stage(sample_payload(), step=2)
    is_focused = "document.querySelector('.cl-stage').contains(document.activeElement)"
    page.locator(".msg").first.press("End")
    expect_step(page, 16)
    assert page.evaluate(is_focused)
    page.get_by_role("button", name="Previous event").press("Home")
    expect_step(page, 0)
    assert page.evaluate(is_focused)


# -- panels -----------------------------------------------------------------------------------------------------


def test_event_list_scrolls_to_current_step(stage):
    page = stage(payload(entry("long", [gossip_scene(5, 14, 1000)])), tab="Events")
    for k in 500, 1000, 3, 501, 891:
        go_to(page, k)
        expect(page.locator(f".ev[aria-selected=true][data-k='{k}']")).to_be_in_viewport(ratio=0.9)


def test_long_diagram_draws_only_a_window(stage):
    page = stage(payload(entry("long", [gossip_scene(5, 14, 1000)])), tab="Diagram")
    for k in 0, 500, 1000, 3:
        go_to(page, k)
        assert 0 < page.locator(".mark").count() < 130 and page.locator(".message").count() < 200


def test_chips_and_events_jump_to_step(stage):
    page = stage(sample_payload(), step=16, tab="Events")
    press(page, "Agreement violated at event 13")
    expect_step(page, 13)
    assert page.locator(".node[data-state=decided]").count() == 2
    page.locator(".ev").nth(4).click()
    expect_step(page, 5)
    assert page.locator(".node[data-state=decided]").count() == 0


def test_hovering_an_event_or_an_arrow_highlights_its_message(stage):
    page = stage(sample_payload(), step=3, tab="Events")
    page.locator(".ev").nth(11).hover()
    expect(page.locator(".msg.hovered")).to_have_attribute("data-m", "1")
    open_tab(page, "Diagram")
    expect(page.locator(".hovered")).to_have_count(0)
    page.locator(".msg[data-m='1']").dispatch_event("pointerover")
    expect(page.locator(".message.hovered")).to_have_attribute("data-m", "1")


@pytest.mark.parametrize("width", [390, 892])
def test_violation_label_avoids_nodes_and_labels(stage, width):
    covered = """() => {
        const boxes = selector => [...document.querySelectorAll(selector)].map(item => item.getBoundingClientRect());
        const [a] = boxes(".violation .label > rect");
        return boxes(".words text, .body, .tally").some(
            b => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom);
    }"""
    pairs = [(n, pair) for n in (6, 7) for pair in ((0, 1), (1, 2), (0, 2), (1, n - 1), (0, n - 1))]
    scenes = [split_vote_scene("ABCDEFG"[:n]) for n, _ in pairs]
    for scene, (_, pair) in zip(scenes, pairs):
        scene["properties"][0]["between"] = list(pair)
    page = stage(payload(*(entry(str(k), [scene]) for k, scene in enumerate(scenes))), width=width)
    for k, pair in enumerate(pairs):
        page.get_by_label("Run", exact=True).select_option(index=k)
        go_to(page, 16)
        assert not page.evaluate(covered), pair


def test_outcomes_follow_step(stage):
    page = stage(sample_payload())
    outcomes = {0: "Can still end in red or blue", 10: "Can still end in only blue", 12: "", 13: "Ends in red and blue"}
    for k, text in outcomes.items():
        go_to(page, k)
        assert page.locator(".cl-outcomes").inner_text().split() == text.split()


def test_outcomes_show_single_decision(stage):
    scene = split_vote_scene() | {"valency": [[0, ["red", "blue"]], [11, ["blue"]]]}
    page = stage(payload(entry("split", [scene])), step=12)
    assert page.locator(".cl-outcomes").inner_text().split() == ["Ends", "in", "blue"]


def test_inspector_highlights_changed_fields(stage):
    page = stage(sample_payload(), step=9)
    page.locator(".node").nth(2).click()
    rows = [["vote", "blue"], ["timer tie", "due at 5.20"], ["timer lease", "may fire at any moment"]]
    expect(page.locator(".cl-inspector .row > *")).to_have_text([text for row in rows for text in row])
    expect(page.locator(".cl-inspector .row.new dt")).to_have_text(["timer tie", "timer lease"])
    actions = {button.inner_text(): button.is_disabled() for button in page.locator(".cl-acts button").all()}
    assert actions == {"Crash": False, "Restart": True, "Propose…": False, "Fire tie": False, "Fire lease": False}
    page.keyboard.press("ArrowLeft")
    expect(page.locator(".cl-inspector .row")).to_have_count(1)
    page.keyboard.press("Escape")
    page.locator(".node").nth(1).click()
    expect(page.get_by_role("button", name="Crash", exact=True)).to_be_disabled()
    expect(page.get_by_role("button", name="Restart", exact=True)).to_be_enabled()


def test_inspector_respects_fault_model(stage):
    page = stage(payload(entry("still", [split_vote_scene(network="reliable", budgets={})])), step=3)
    page.locator(".node").first.click()
    expect(page.locator(".cl-acts button")).to_have_text(["Propose…"])
    page.locator(".msg").first.dispatch_event("click")
    expect(page.locator(".cl-acts button")).to_have_text(["Deliver now"])


# -- runs and branches ------------------------------------------------------------------------------------------


def test_switching_branches_keeps_the_last_common_step(stage):
    page = stage(sample_payload(), step=10)
    page.get_by_label("Branch").select_option("Seed 7. Branch 2: A → C VoteFor red, after event 6 of branch 1")
    expect_step(page, 6)
    go_to(page, 7)
    expect(page.locator(".cl-narration > [aria-live]")).to_have_text("The vote is lost on the other branch.")


def test_seed_and_run_pickers(stage):
    page = stage(sample_payload(), step=5)
    page.get_by_label("Branch").select_option("Seed 8")
    expect(page.locator(".cl-meta")).to_contain_text("seed 8")
    expect_step(page, 0)
    page.get_by_label("Run", exact=True).select_option("A shared memory")
    expect(page.locator(".card-name")).to_have_text(["memory", "thread 1", "thread 2"])
    expect(page.locator(".cl-meta")).not_to_contain_text("seed")


def test_recorded_branch_needs_no_python(stage):
    page = stage(sample_payload(), step=6)
    page.locator(".msg[data-m='1']").dispatch_event("click")
    press(page, "Drop")
    expect_step(page, 7)
    expect_branch(page, 2)


def test_unrecorded_action_without_python_is_refused(stage):
    page = stage(sample_payload(), step=3, tab="What if")
    page.locator(".node").first.click()
    press(page, "Crash")
    refusal = "Python isn't available here to crash A. Open the chapter in a notebook."
    expect(page.locator(".cl-inspector .cl-note")).to_have_text(refusal)
    assert page.get_by_role("button", name="Simulate from here").count() == 0
    expect_step(page, 3)


def test_rapid_actions_use_target_step(stage):
    """An action applies to the target step even if the animation hasn't reached it yet."""
    page = stage(one_run(), reply_with(split_vote_scene()), tab="What if", **ANIMATED)
    with stopped_clock(page):
        page.evaluate(CLICK_ALL, ["Next event", "Next event", "Next event", "Simulate from here"])
        expect_playing(page)
    go_to(page, 9)
    page.locator(".node").first.click()
    page.evaluate(CLICK_ALL, ["Next event", "Crash"])
    expect_step(page, 11)
    assert [(request["type"], request["at"]) for request in sent_requests(page)] == [("continue", 3), ("extend", 10)]


def test_double_click_applies_event_once(stage):
    page = stage(sample_payload(), "() => {}", step=9, **ANIMATED)
    page.locator(".node").nth(1).click()
    page.get_by_role("button", name="Restart", exact=True).dblclick()  # the next step, as recorded
    expect_step(page, 10)
    assert sent_requests(page) == []


INTERVENTIONS = [
    (9, ".msg[data-m='1']", "Deliver now", {"kind": "deliver", "msg": 1}),
    (9, ".msg[data-m='1']", "Drop", {"kind": "drop", "msg": 1}),
    (9, ".msg[data-m='1']", "Duplicate", {"kind": "duplicate", "msg": 1}),
    (9, ".node[data-node='0']", "Crash", {"kind": "crash", "node": 0}),
    (8, ".node[data-node='1']", "Restart", {"kind": "restart", "node": 1}),
    (9, ".node[data-node='2']", "Fire tie", {"kind": "timeout", "node": 2, "name": "tie"}),
]


def test_each_action_forks_at_current_step(stage):
    page = stage(one_run(), reply_with(split_vote_scene()))
    names = ["Branch 1: the original run"]
    for k, selector, label, _ in INTERVENTIONS:
        go_to(page, k)
        page.locator(selector).dispatch_event("click")
        press(page, label)
        expect_step(page, k + 1)
        first = {8: "A → C VoteFor red", 9: "B restarts"}[k]
        names.append(f"Branch {len(names) + 1}: {first}, after event {k} of branch 1")
        expect(list_branches(page)).to_have_text(names)
        page.get_by_label("Branch").select_option(index=0)
    extend = {"type": "extend", "run": {"version": 1, "title": "split"}}
    assert sent_requests(page) == [extend | {"at": k, "event": event} for k, _, _, event in INTERVENTIONS]


def test_propose_custom_value(stage):
    page = stage(one_run(), reply_with(split_vote_scene()), step=4)
    page.locator(".node").first.click()
    press(page, "Propose…")
    page.get_by_label("Another value").fill("<b>green</b>")
    page.keyboard.press("Enter")
    expect_step(page, 5)
    page.keyboard.press("ArrowLeft")
    expect_step(page, 4)
    press(page, "Propose…")
    press(page.locator("form"), "blue")
    expect_step(page, 5)
    proposals = [{"kind": "propose", "node": 0, "value": value} for value in ("<b>green</b>", "blue")]
    assert [request["event"] for request in sent_requests(page)] == proposals


def test_commands_have_no_text_box_and_only_clients_add_to_a_checked_history(stage):
    scene = split_vote_scene() | {"clients": [2], "proposals": ["1", "2"], "run": {"commands": [1, 2]}}
    scene["next"] = {}
    scene["properties"][0]["name"] = "Linearizable"
    page = stage(payload(entry("split", [scene])), PENDING, tab="What if")
    expect(page.locator(".cl-next")).to_contain_text("To propose, click a client in the picture.")
    page.locator(".node").first.click()
    expect(page.locator(".cl-acts button")).to_have_text(["Crash", "Restart"])
    page.keyboard.press("Escape")
    page.locator(".node").nth(2).click()
    press(page, "Propose…")
    expect(page.locator("form > *")).to_have_text(["1", "2"])


def test_each_simulation_has_a_fresh_seed(stage):
    page = stage(one_run(), reply_with(split_vote_scene(seed=8)), step=3, tab="What if")
    with stopped_clock(page):
        press(page, "Simulate from here")
        expect_playing(page)
        go_to(page, 2)
        press(page, "Simulate from here")
        expect(list_branches(page)).to_have_count(3)
        expect_playing(page)
    run = {"version": 1, "title": "split"}
    assert sent_requests(page) == [
        {"type": "continue", "run": run, "at": 3, "seed": 8},
        {"type": "continue", "run": run, "at": 2, "seed": 9},
    ]


def test_branches_survive_reload_unless_the_book_has_changed(stage):
    page = stage(one_run(), reply_with(split_vote_scene(seed=8)), step=3, tab="What if")
    press(page, "Simulate from here")
    expect(list_branches(page)).to_have_count(2)
    page.reload()
    expect(list_branches(page)).to_have_count(2)
    page = stage(payload(entry("split", [split_vote_scene(run={"version": 1, "title": "changed"})])))
    expect_step(page, 0)
    assert list_branches(page).count() == 0


def test_links_restore_position(stage):
    page = stage(sample_payload(), fragment="#run=split&seed=7&branch=2&step=7")
    expect_step(page, 7)
    expect_branch(page, 2)
    follow_link(page, "#run=split&seed=8&branch=9&step=4")
    expect_step(page, 4)
    expect(page.locator(".cl-meta")).to_contain_text("seed 8")
    follow_link(page, "#run=split&seed=no&branch=-3&step=1e99")
    expect_step(page, 16)
    follow_link(page, "#run=other&step=2")
    assert copy_link(page).endswith("#run=split&seed=7&branch=1&step=16")


def test_link_is_shown_if_it_cannot_be_copied(stage):
    page = stage(sample_payload(), step=2)
    page.evaluate("() => { navigator.clipboard.writeText = () => Promise.reject(new Error('Denied.')); }")
    press(page, "Copy link")
    expect(page.locator(".cl-note")).to_have_text(re.compile("^Copy this link: http.*#run=split&.*step=2$"))


# -- requests that fail or wait ---------------------------------------------------------------------------------


def crash_first_node(page):
    page.locator(".node").first.click()
    press(page, "Crash")


@pytest.mark.parametrize(
    ("request_", "line"),
    [
        ("async () => ({ error: 'Node A has crashed: <b>restart</b> it.' })", "Node A has crashed: <b>restart</b> it."),
        ("async () => { throw new Error('gone'); }", "gone"),
        ("() => { throw new Error('at once'); }", "at once"),
        ("async () => undefined", "Python returned no result."),
        ("async () => ({ scene: { steps: 3 } })", re.compile(r"\w")),
    ],
)
def test_request_error_shows_notice_and_keeps_run(stage, request_, line):
    page = stage(one_run(), request_, step=3)
    crash_first_node(page)
    expect(page.locator(".cl-note:has(.cl-dismiss)")).to_have_text(line)
    press(page, "Dismiss")
    expect(page.locator(".cl-note")).to_be_empty()
    expect_step(page, 3)
    assert list_branches(page).count() == 0


def test_request_can_be_canceled(stage):
    page = stage(one_run(), PENDING)
    crash_first_node(page)
    expect(page.locator(".cl-note")).to_contain_text("Asking Python to crash A")
    press(page, "Cancel")
    expect(page.locator(".cl-note")).to_have_text("Canceled. Nothing has changed.")
    assert page.evaluate("waiting[0].signal.aborted && document.activeElement.closest('.cl-stage') !== null")


def test_actions_queue_behind_pending_request(stage):
    moves = {"timeout": [[2, 0, None, "tie"]]}
    page = stage(payload(entry("split", [split_vote_scene(next=moves)])), PENDING, step=3, tab="What if")
    run, fire = (page.get_by_role("button", name=name) for name in ("Simulate from here", "Timer ‘tie’ of C fires"))
    for button in run, fire, run:
        button.click()
        expect(button).to_have_attribute("aria-busy", "true")
    assert [request["type"] for request in sent_requests(page)] == ["continue"]
    page.evaluate("scene => waiting[0].reply({ scene })", split_vote_scene(seed=8, next=moves))
    expect(page.locator("[aria-busy]")).to_have_text("Timer ‘tie’ of C fires")
    assert [request["type"] for request in sent_requests(page)] == ["continue", "extend"]
    press(page, "Cancel")
    expect(page.locator("[aria-busy]")).to_have_count(0)
    assert list_branches(page).count() == 2


def test_load_failure_can_be_retried(stage):
    offline = 'Promise.reject(Object.assign(new Error("Python could not be loaded."), { again: true }))'
    page = stage(one_run(), f"async () => requests.length < 2 ? {offline} : {{ error: 'Now it is here.' }}")
    crash_first_node(page)
    expect(page.locator(".cl-note")).to_contain_text("Python could not be loaded.")
    press(page, "Try again")
    expect(page.locator(".cl-note")).to_have_text("Now it is here.")


# -- the widget as a whole --------------------------------------------------------------------------------------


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
    page.locator(".node").first.dispatch_event("click")
    for tab in "Events", "Diagram", "What if":
        page.get_by_role("tab", name=tab).dispatch_event("click")  # A press would close the inspector.
        for k in range(17):
            go_to(page, k)
            assert page.locator("img, .cl-stage script, .cl-stage a").count() == 0
    assert page.locator(".cl-inspector").is_visible() and page.evaluate("window.injected") is None
    assert page.evaluate("document.documentElement.scrollWidth") <= 390


@pytest.mark.parametrize(("width", "scheme"), [(320, "dark"), (1280, "light")])
def test_stage_is_accessible_and_fits_viewport(stage, axe, width, scheme):
    page = stage(sample_payload(), width=width, color_scheme=scheme, step=13, tab="Diagram")
    assert axe(page) == []
    open_tab(page, "Events")
    page.locator(".node").first.click()
    press(page, "Propose…")
    expect(page.locator(".cl-inspector form")).to_be_in_viewport(ratio=1)
    assert axe(page) == []
    assert page.evaluate("document.documentElement.scrollWidth") <= width


def test_stages_are_independent(stage):
    page = stage(sample_payload())
    page.evaluate(
        """scenes => { [window.second, window.third] = [1, 2].map(() =>
             mountAnother(document.querySelector("main").appendChild(document.createElement("div")), scenes)); }""",
        sample_payload(),
    )
    page.evaluate("second.handle.goTo(5)")
    expect(page.locator(".cl-count b")).to_have_text(["0", "5", "0"])
    page.evaluate("third.destroy()")
    assert page.locator(".cl-box").count() == 2


def test_destroy_restores_fallback(stage):
    page = stage(sample_payload())
    page.evaluate("stage.destroy()")
    assert page.locator("#here").inner_text() == "Static fallback"
    assert page.locator(".cl-stage").count() == 0
