"""A wide diagram: where its window opens, how a reader moves it, and the editor's room for it."""

import re

import pytest
from playwright.sync_api import expect

from consensus_book.widgets import YourProtocol
from consensus_lab import Crash, Restart, System, Timeout, constant, simulate
from consensus_lab.protocols import MajorityVote, RotatingCoordinator
from consensus_lab.widgets import Figure
from tests.e2e.editor import check, enter_code, wait_for_effects
from tests.e2e.figures import SPLIT, seek
from tests.e2e.harness import open_widget

ROUNDS = System(RotatingCoordinator, 3, {0: "red", 1: "blue"}, crashes=1, restarts=1)
LONG = simulate(ROUNDS, delay=constant(7), max_events=60)
READ_SCROLL = "picture => picture.scrollLeft"


def draw(run, *steps):
    return Figure(run, view="spacetime", moments=[(step, "It goes on.") for step in steps or ["end"]])


@pytest.mark.parametrize("width", [1280, 390])
def test_buttons_move_the_window_to_each_end(show, axe, width):
    page = show(draw(LONG), width=width)
    picture, passed = page.locator(".cl-picture"), set()
    earlier, later = page.locator("[data-pan='-1']"), page.locator("[data-pan='1']")
    for button, is_by_keyboard in (earlier, False), (later, True), (earlier, True):
        expect(button).to_have_text(re.compile(r"^← \d+ earlier events$|^\d+ later events →$"))
        while button.count():
            before = picture.evaluate(READ_SCROLL)
            button.press("Enter") if is_by_keyboard else button.click()
            wait_for_effects(page)
            assert picture.evaluate(READ_SCROLL) != before
            passed.update(page.locator(".step-note").evaluate_all("notes => notes.map(note => note.dataset.step)"))
        expect(page.locator(".cl-fig")).to_be_focused()
    assert picture.evaluate(READ_SCROLL) == 0
    assert {str(k) for k, event in enumerate(LONG.events, 1) if isinstance(event, Timeout)} <= passed
    assert axe(page, ".cl-fig") == []
    page.get_by_role("button", name="Times").click()
    expect(page.get_by_role("button", name="later events")).to_have_text("→")


def test_double_click_on_a_button_moves_the_window_twice(show):
    page = show(draw(LONG), width=390)
    places = []
    for count in 1, 2, 1:
        wait_for_effects(page)
        places.append(page.locator(".cl-picture").evaluate(READ_SCROLL))
        page.locator("[data-pan='-1']").click(click_count=count, delay=100)
    assert places[1] - places[2] == pytest.approx(2 * (places[0] - places[1]), abs=2)


def test_mouse_drags_the_window_and_still_clicks(show):
    page = show(draw(LONG))
    picture, label = page.locator(".cl-picture"), page.locator(".message-label:not(.cut)").first
    for _ in range(2):
        wait_for_effects(page)
        before, box = picture.evaluate(READ_SCROLL), label.bounding_box()
        x, y = box["x"] + box["width"] / 2, box["y"] + box["height"] / 2
        page.mouse.move(x, y)
        page.mouse.down()
        page.mouse.move(x + 200, y, steps=4)
        page.mouse.up()
        page.mouse.move(x, y)
        wait_for_effects(page)
        assert picture.evaluate(READ_SCROLL) == pytest.approx(before - 200, abs=1)
        expect(page.locator(".cl-inspector")).to_have_count(0)
    label.click()
    expect(page.locator(".cl-inspector")).to_be_visible()


def test_swipe_past_the_start_does_not_go_back(new_page, harness_url):
    page = new_page(width=390, has_touch=True, is_mobile=True)
    page.goto(f"{harness_url}?earlier")
    open_widget(page, draw(LONG, 1), harness_url)
    client, picture = page.context.new_cdp_session(page), page.locator(".cl-picture")
    y = picture.bounding_box()["y"] + 100

    def swipe(start, *places):
        client.send("Input.dispatchTouchEvent", {"type": "touchStart", "touchPoints": [{"x": start, "y": y}]})
        for x in places:
            client.send("Input.dispatchTouchEvent", {"type": "touchMove", "touchPoints": [{"x": x, "y": y}]})
        client.send("Input.dispatchTouchEvent", {"type": "touchEnd", "touchPoints": []})
        wait_for_effects(page)

    for _ in range(2):
        swipe(*range(60, 380, 20))
    swipe(*range(360, 60, -20))
    expect(page.locator("[data-pan='-1']")).to_be_visible()
    assert page.url == harness_url


@pytest.mark.parametrize("width", [1280, 390])
@pytest.mark.parametrize("length", [2, 17])
def test_window_has_the_event_of_each_step(show, width, length):
    page = show(draw(SPLIT.rewind(length), *range(1, length + 1)), width=width)
    for moment in reversed(range(length)):
        seek(page, moment)
        mark = page.locator(".mark:not(.future)").last.bounding_box()
        name, picture = page.locator(".node-label").first.bounding_box(), page.locator(".cl-picture").bounding_box()
        fades = [fade.bounding_box() for fade in page.locator(".window-edge:not(.closed) > rect").all()]
        assert name["x"] < mark["x"] < picture["x"] + picture["width"]
        assert all(abs(mark["x"] - fade["x"]) > 30 for fade in fades)


def test_node_is_marked_as_down_while_its_crash_is_out_of_view(show):
    run = simulate(ROUNDS, delay=constant(7), faults=[(10, Crash(2)), (80, Restart(2))], max_events=80)
    crash, restart = (run.events.index(event) + 1 for event in (Crash(2), Restart(2)))
    page = show(draw(run, crash, restart - 1, restart), width=390)
    for moment, count in (1, 1), (0, 0), (2, 0), (1, 1):
        seek(page, moment)
        expect(page.locator("text.down")).to_have_count(count)
    mark, name = page.locator("text.down").bounding_box(), page.locator("[data-node='2']").bounding_box()
    assert abs(mark["y"] - name["y"]) < 20


def test_keyboard_reaches_a_diagram_s_nodes(show):
    page = show(draw(SPLIT))
    page.locator(".cl-fig").focus()
    for _ in range(3):
        page.keyboard.press("Tab")
    node = page.get_by_role("button", name="C: crashed")
    for key in "Enter", "Space":
        expect(node).to_be_focused()
        page.keyboard.press(key)
        expect(page.locator(".cl-inspector")).to_be_visible()
        expect(node).to_have_attribute("aria-pressed", "true")
        page.keyboard.press("Escape")


def test_two_diagrams_share_their_times(show):
    run = simulate(System(MajorityVote, 3, {0: "red"}))
    page = show(Figure({"One": run, "Other": run}, view="spacetime"))
    for count in 2, 0, 2:
        page.get_by_role("button", name="Times").click()
        expect(page.locator(".axis-name")).to_have_count(count)


RELAY = """from consensus_lab import Message, Node


class ForwardedSuggestion(Message):
    value: str
    hops: int


class Relay(Node):
    latest_suggestion_heard: str | None = None

    def propose(self, value):
        self.send(2, ForwardedSuggestion(value, 1))

    def receive(self, sender, message):
        self.latest_suggestion_heard = message.value
        if message.hops < HOPS:
            self.send((self.id + 1) % len(self.nodes), ForwardedSuggestion(message.value, message.hops + 1))
        else:
            self.decide(message.value)
"""


def test_result_has_the_editor_s_whole_width_if_its_diagram_needs_it(show):
    page = show(YourProtocol(), width=1280, height=800, reduced_motion="reduce")
    page.locator("main").evaluate("main => main.style.maxWidth = '974px'")  # as in "Your own protocol"
    page.locator(".cm-editor").wait_for()
    picture = page.locator(".cl-result .cl-picture")
    for hops, steps, is_wide in (3, 8, True), (3, 8, True), (1, 4, False), (3, 8, True):
        enter_code(page, RELAY.replace("HOPS", str(hops)))
        check(page)
        expect(page.locator(".cl-position")).to_have_text(f"{steps} of {steps}")
        expect(page.locator(".cl-work.stacked")).to_have_count(int(is_wide))
        expect(picture).to_be_in_viewport(ratio=1)
        expect(page.locator(".cl-result h4")).to_be_in_viewport()
        expect(page.locator(".windowed")).to_have_count(0)
        assert (picture.bounding_box()["width"] > 900) == is_wide
        marked = page.locator(".cl-excerpt .ran" if is_wide else ".cm-content .cl-ran", has_text="if message.hops")
        expect(marked).to_be_in_viewport()


def test_chosen_run_stays_in_view_when_it_moves_under_the_code(show):
    page = show(YourProtocol(), width=1280, height=800, reduced_motion="reduce")
    page.locator("main").evaluate("main => main.style.maxWidth = '974px'")
    page.locator(".cm-editor").wait_for()
    enter_code(page, RELAY.replace("HOPS", "3"))
    page.get_by_label("Custom property").fill("never(lambda c: c[2].latest_suggestion_heard)")
    for _ in range(2):
        check(page)
        expect(page.locator(".cl-position")).to_have_text("2 of 2")
        expect(page.locator(".cl-work.stacked")).to_have_count(0)
        menu = page.get_by_label("Run", exact=True)
        menu.select_option(index=1)
        expect(page.locator(".cl-work.stacked")).to_have_count(1)
        expect(page.locator(".cl-result .cl-picture")).to_be_in_viewport(ratio=1)
        expect(menu).to_be_in_viewport(ratio=1)
