"""Tests for the figure, alone and in the book."""

import re

import pytest
from playwright.sync_api import expect

from consensus_lab import Crash, Partition, Restart, Run, System, explore, never, simulate
from consensus_lab.protocols import Raft
from consensus_lab.viz.scene.build import build_scene
from consensus_lab.widgets import Figure, Stage
from tests.book.moves import read_figures
from tests.e2e.figures import (
    LONG_CAPTION,
    MEASURE_OVERLAP,
    MOMENTS,
    SPLIT,
    VOTE,
    assert_fits,
    build_figures,
    every_screen,
    seek,
)
from tests.e2e.sharing import expect_step, go_to, list_branches, open_tab, press

FAILING_PYTHON = "async () => { throw Object.assign(new Error('No Python.'), { again: true }); }"


def caption(page):
    return page.locator(".cl-narration > [aria-live]").first


@pytest.mark.slow
@every_screen
def test_every_view_fits(show, axe, width, height, limit):
    for figure in build_figures().values():
        page = show(figure, width=width, height=height)
        assert_fits(page.locator(".cl-fig"), limit)
        assert axe(page, ".cl-fig") == []


def test_figure_without_moments_describes_every_step(show):
    no_crash = never(lambda nodes: nodes.crashed, "NoCrash")
    page = show(Figure(explore(VOTE, properties=[no_crash], stop_on_violation=True).violations["NoCrash"], still=0))
    expect(caption(page)).to_have_text("The run starts here.")
    press(page, "Next")
    expect(caption(page)).to_contain_text("A crashes.")


@every_screen
def test_empty_and_long_runs_fit_without_moments(show, width, height, limit):
    system = System(Raft, 3, {0: "x"}, crashes=1, restarts=1, timeouts=None)
    long = simulate(system, faults=[(20, Crash(0)), (40, Restart(0))], max_events=100)
    for runs in long, Run(system), {"Long": long, "Empty": Run(system)}:
        assert_fits(show(Figure(runs), width=width, height=height).locator(".cl-fig"), limit)


def test_figure_at_rest_shows_only_named_messages_until_they_arrive(show):
    moments = [("A proposes", "A asks.", ["A -> B VoteFor"]), ("D proposes", "So does D.", ["D"]), ("end", "It ends.")]
    page = show(Figure(SPLIT, view="ring", moments=moments, still=0))
    expect(page.locator(".msg")).to_have_attribute("aria-label", re.compile("VoteFor.*A to B"))
    seek(page, 1)
    expect(page.locator(".msg")).to_have_class("msg bare")  # A's request is still on its way.
    seek(page, 1.2)
    expect(page.locator(".msg.bare").nth(5)).to_be_attached()


def test_moving_pills_stay_off_cards_and_inside_the_picture(show):
    page = show(build_figures()["logs"], width=390)
    measure = f"""async figure => {{
        const slider = figure.querySelector(".cl-track input"), frame = figure.getBoundingClientRect();
        const frames = [];
        for (let i = 0; i < 160; i++) {{
            slider.value = 0.1 + i / 200;
            slider.dispatchEvent(new Event("input"));
            await new Promise(resolve => setTimeout(resolve));
            const pills = [...figure.querySelectorAll(".msg:not(.bare) .pill-frame")];
            const boxes = pills.map(pill => pill.getBoundingClientRect());
            const isClipped = boxes.some(({{ left, right }}) => left < frame.left || right > frame.right);
            frames.push({{ count: pills.length, isClipped, overlap: ({MEASURE_OVERLAP})(figure) }});
        }}
        return frames;
    }}"""
    frames = page.locator(".cl-fig").evaluate(measure)
    assert any(frame["count"] for frame in frames)
    assert not [frame for frame in frames if frame["isClipped"] or frame["overlap"] > 0.25]


def test_forks_of_a_figure_that_shows_outcomes_show_them_too(show):
    page = show(build_figures()["ring"], reduced_motion="reduce")
    page.locator("[data-node='1']").click()
    press(page, "Crash")
    caption(page).get_by_text("B crashes").wait_for()
    expect(page.locator(".cl-valency:visible")).to_contain_text("Can still end in")
    press(page, "Explore")
    open_tab(page, "What if")
    press(page, "Simulate from here")
    expect(list_branches(page)).to_have_count(3)
    expect(page.locator(".cl-outcomes")).to_be_visible()


def test_arrows_pass_behind_labels(show):
    page = show(build_figures()["two diagrams"])
    expect(page.locator("g:has(> .focused) ~ g > .message-label").first).to_be_attached()
    expect(page.locator("g:has(> .message-label) ~ g > .focused")).to_have_count(0)


@pytest.mark.parametrize(("name", "view"), [("ring", "cl-ring"), ("spacetime", "cl-time"), ("logs", "cl-logs")])
def test_figure_renders_one_view_and_nothing_of_explore(show, name, view):
    page = show(build_figures()[name])
    expect(page.locator(".cl-picture > svg")).to_contain_class(view)
    assert page.locator(".cl-box, dialog, .cl-popup").count() == 0


def test_arrows_move_between_moments_and_play_reaches_the_end(show):
    page = show(build_figures()["ring"])
    expect(caption(page)).to_have_text(MOMENTS[0][1])
    assert page.locator(".msg").count() > 0
    assert page.locator(".cl-chip:visible b").all_inner_texts() == ["Termination"]
    press(page, "Next")
    caption(page).get_by_text(MOMENTS[1][1]).wait_for()
    expect(page.locator(".node[data-state=crashed]")).to_have_count(1)
    press(page, "Play")
    page.get_by_role("button", name="Replay").wait_for()
    assert caption(page).inner_text() == MOMENTS[2][1]
    page.keyboard.press("ArrowLeft")
    caption(page).get_by_text(MOMENTS[1][1]).wait_for()


@pytest.mark.parametrize("name", ["ring", "spacetime", "ballots", "logs", "two rings"])
def test_fork_replaces_the_narration_until_reset(show, name):
    page = show(build_figures()[name], reduced_motion="reduce")
    original = caption(page).text_content()
    page.locator(":is([data-node='1'], [data-at='1']):visible").last.click()
    press(page, "Crash")
    caption(page).get_by_text("B crashes").wait_for()
    assert [request["type"] for request in page.evaluate("requests")] == ["continue"]
    assert_fits(page.locator(".cl-fig"), 560)
    assert caption(page).inner_text() not in (MOMENTS[-1][1], "It ends.")
    page.keyboard.press("End")
    expect(caption(page)).to_contain_text(re.compile("decide|committed|lead"))
    press(page, "Back to the original run")
    assert caption(page).text_content() == original


def crash(scope, node):
    scope.locator(f":is([data-node='{node}'], [data-at='{node}']):visible").last.dispatch_event("click")
    press(scope, "Crash")


def test_each_move_is_shown_and_keeps_the_earlier_ones(show):
    page = show(Figure(simulate(VOTE.replace(crashes=3), seed=1), still=1), reduced_motion="reduce")
    for node, name in enumerate("ABC"):
        crash(page, node)
        expect(caption(page)).to_contain_text(f"{name} crashes")
        expect(page.locator(".node[data-state=crashed]")).to_have_count(node + 1)


def test_reader_crashes_a_second_node_and_is_told_why_the_first_stays_down(show):
    run = simulate(VOTE.replace(crashes=1), seed=5, faults=[(1.2, Crash(2))])
    page = show(Figure(run), reduced_motion="reduce")
    page.locator(".node[data-node='2']").click()
    expect(page.locator(".cl-inspector")).to_contain_text("C is down, and nodes don’t restart in this run.")
    press(page, "Close the inspector")
    crash(page, 0)
    expect(page.locator(".node[data-state=crashed]")).to_have_count(2)


def test_narrated_branch_never_replaces_the_reader_s_run(show):
    (figure,) = read_figures("00_intro").values()
    page = show(build_figures()["ring"], payload=figure.payload, reduced_motion="reduce")
    press(page, "Explore")
    crash(page.locator(".cl-explorer"), 0)
    expect(page.locator(".cl-explorer").get_by_role("button", name="Undo")).to_be_visible()
    press(page, "Back to the text")
    crash(page, 1)
    expect(page.locator(".node[data-state=crashed]")).to_have_count(3)
    press(page, "Back to the original run")
    page.locator(".node[data-node='1']").click()
    expect(caption(page)).to_have_text("Same vote, but this time B crashes instead.")


@pytest.mark.parametrize(("moments", "chips"), [((), ["Validity"]), (MOMENTS, ["Validity", "Termination"])])
def test_violation_has_a_second_badge_only_in_a_narrated_figure(show, moments, chips):
    page = show(Figure(SPLIT, moments=moments, show=["Validity", "Termination"]), reduced_motion="reduce")
    expect(page.locator(".cl-picture").get_by_text("Stuck forever")).to_be_visible()
    expect(page.locator(".cl-chip:visible b")).to_have_text(chips)
    seek(page, 0)
    expect(page.locator(".cl-chip:visible")).to_have_count(2)


@pytest.mark.parametrize(("width", "height", "repeats"), [(900, 900, 5), (700, 900, 9), (390, 844, 3), (390, 664, 1)])
def test_long_last_caption_is_wholly_visible(show, width, height, repeats):
    moments = [("start", LONG_CAPTION), ("end", LONG_CAPTION * repeats + LONG_CAPTION[:80])]
    figure = Figure(simulate(VOTE.replace(n=2, proposals={0: "red"})), moments=moments)
    page = show(figure, width=width, height=height, reduced_motion="reduce")
    page.wait_for_function("""() => {
        const step = document.querySelector("[aria-current=step]");
        const caption = document.querySelector(".cl-narration > [aria-live]");
        if (!step) return caption.scrollHeight <= caption.clientHeight;
        const [inner, outer] = [step, step.closest("ol")].map(part => part.getBoundingClientRect());
        return inner.top >= outer.top && inner.bottom <= outer.bottom;
    }""")


def test_move_that_was_made_in_explore_plays_on_in_the_figure(show):
    page = show(Figure(simulate(VOTE, seed=1), still=1), reduced_motion="reduce")
    press(page, "Explore")
    crash(page.locator(".cl-explorer"), 4)
    expect(page.locator(".cl-explorer").get_by_role("button", name="Undo")).to_be_visible()
    press(page, "Back to the text")
    press(page, "Back to the original run")
    crash(page, 4)
    expect(caption(page)).to_contain_text("E crashes")
    page.keyboard.press("End")
    expect(caption(page)).not_to_contain_text("E crashes")


def test_fork_of_a_timeline_notes_the_leader_s_crash(show):
    payload = read_figures("05_replication")["Prepare once"].payload
    page = show(
        build_figures()["spacetime"], payload=payload | {"fields": [["is_leader"]] * 3}, reduced_motion="reduce"
    )
    page.locator(".cl-track input").fill("1")
    label = page.locator(".cl-picture .field", has_text="leader")
    expect(label).to_have_count(1)
    crash(page, 0)
    expect(caption(page)).to_contain_text("A crashes")
    expect(label).to_have_count(0)
    expect(page.locator(".step-note", has_text="crashes")).to_be_attached()


def test_fork_keeps_the_partition_and_the_chips(show):
    run = simulate(VOTE.replace(links=[{0, 1, 2, 3}, {0, 1, 2, 4}]), faults=[Partition(0, 20, [{0}, {1, 2, 3, 4}])])
    figure = Figure(run, view="ring", moments=MOMENTS[::2], show=[never(lambda c: c.crashed, "Up")], still=0)
    page = show(figure, reduced_motion="reduce")
    links = page.locator(".live-wire")
    expect(links).to_have_count(5)  # Half of the ten are down.
    page.locator(".node[data-node='1']").click()
    press(page, "Crash")
    caption(page).get_by_text("B crashes").wait_for()
    assert links.count() == 5
    assert "not checked" in page.locator(".cl-chip:visible").inner_text()
    page.keyboard.press("End")
    expect(page.locator(".cl-next")).to_have_text("Replay")
    assert links.count() == 5  # The original run's partition heals, but no event of the fork would say so.


@pytest.mark.slow
@pytest.mark.parametrize("width", [1280, 390])
def test_popup_is_in_view_and_does_not_cover_its_node(show, width):
    for name in ("ring", "ballots", "two logs"):
        page = show(build_figures()[name], width=width, height=844)
        page.evaluate("document.querySelector('main').style.overflow = 'hidden'")
        for node in page.locator(".node").all():
            node.scroll_into_view_if_needed()
            node.dispatch_event("click")
            expect(page.locator(".cl-inspector")).to_be_in_viewport(ratio=0.999)
            a, b = node.bounding_box(), page.locator(".cl-inspector").bounding_box()
            overlaps = [min(a[i] + a[n], b[i] + b[n]) - max(a[i], b[i]) for i, n in (("x", "width"), ("y", "height"))]
            assert min(overlaps) <= 0, name
            press(page, "Close the inspector")


def test_step_outside_the_narration_is_shown_until_the_reader_moves(show):
    page = show(build_figures()["ring"], reduced_motion="reduce")
    page.evaluate("widget.handle.goTo(0)")
    expect(caption(page)).to_have_text("The run starts here.")
    assert page.locator(".msg").count() == 0
    page.get_by_label("Timeline").press("End")
    expect(caption(page)).to_have_text(MOMENTS[2][1])


def test_click_selects_a_card_that_is_redrawn_while_it_is_pressed(show):
    page = show(build_figures()["ballots"], reduced_motion="reduce")
    field = page.locator("[data-node='1'] .field-name").first.element_handle()
    field.hover()
    page.mouse.down()
    page.evaluate("widget.handle.goTo(0)")
    page.wait_for_function("field => !field.isConnected", arg=field)
    page.mouse.up()
    expect(page.locator(".cl-inspector .t")).to_have_text("Node B")


def test_two_runs_share_the_timeline(show):
    page = show(build_figures()["two rings"], reduced_motion="reduce")
    press(page, "Previous step")
    assert [pane.locator(".node[data-state=decided]").count() for pane in page.locator(".cl-pane").all()] == [1, 1]


def test_run_without_narration_uses_step_captions(show):
    page = show(build_figures()["ring"], payload=Stage(SPLIT, step=2).payload)
    expect(caption(page)).to_contain_text("D proposes blue")


@pytest.mark.parametrize("name", ["ring", "logs"])
def test_explore_fills_the_window_and_escape_returns(show, axe, name):
    figure = build_figures()[name]
    page = show(figure, height=800, reduced_motion="reduce")
    page.evaluate("document.querySelector('main').style.paddingBlock = '900px'; scrollTo(0, 850)")
    page.evaluate("""document.addEventListener("keydown", event => {
        if (event.key === "Escape" && document.querySelector("dialog[open]")) event.preventDefault(); // like Sphinx
    })""")
    before = page.locator(".cl-fig").bounding_box()
    press(page, "Explore")
    dialog = page.get_by_role("dialog")
    assert dialog.bounding_box() == {"x": 0, "y": 0, "width": 1280, "height": 800}
    expect_step(dialog, figure.step)
    page.wait_for_function("""[...document.querySelectorAll("dialog, dialog :is(.cl-box, .cl-canvas)")]
        .every(part => part.scrollHeight <= part.clientHeight)""")
    picture, code = (dialog.locator(part).bounding_box() for part in (".cl-main", ".cl-source"))
    assert picture["width"] > 1.5 * code["width"] and picture["x"] + picture["width"] <= code["x"]
    assert dialog.locator(".cl-list, .cl-time, .cl-moves").count() == 0, "these are behind tabs"
    assert axe(page, "dialog") == []
    page.mouse.wheel(0, 300)
    page.keyboard.press("End")
    dialog.locator(".node").first.click()
    page.keyboard.press("Escape")  # closes only the inspector
    assert dialog.is_visible()
    page.keyboard.press("Escape")
    page.get_by_role("button", name="Replay").wait_for()
    expect(page.get_by_role("button", name="Explore")).to_be_focused()
    assert page.locator(".cl-fig").bounding_box() == before


def test_back_closes_explore_and_keeps_its_fork(show):
    page = show(build_figures()["ring"], reduced_motion="reduce")
    press(page, "Explore")
    dialog = page.get_by_role("dialog")
    go_to(dialog, 1)
    open_tab(dialog, "What if")
    press(dialog, "Simulate from here")
    dialog.get_by_role("button", name="Undo").wait_for()
    page.go_back()
    expect(dialog).to_have_count(0)
    expect(page.get_by_role("button", name="Back to the original run")).to_be_visible()


def test_closing_explore_leaves_no_history_entry_behind(show):
    page = show(build_figures()["ring"])
    page.evaluate("history.pushState({}, '', '#before'); history.pushState({}, '', '#chapter')")
    press(page, "Explore")
    page.get_by_role("button", name="Back to the text").evaluate("button => { button.click(); button.click(); }")
    expect(page.get_by_role("dialog")).to_have_count(0)
    assert page.url.endswith("#chapter")
    page.go_back()
    assert page.url.endswith("#before")


def test_explore_switches_between_two_runs(show):
    figure = build_figures()["two rings"]
    page = show(figure, reduced_motion="reduce")
    press(page, "Explore")
    dialog = page.get_by_role("dialog")
    dialog.get_by_label("Run", exact=True).select_option("Without")
    expect(dialog.locator(".cl-meta")).to_contain_text("MajorityVote")
    expect_step(dialog, figure.payload["moments"][1][0][-1]["k"])


@pytest.mark.parametrize("is_figure", [True, False])
def test_error_appears_next_to_the_clicked_button(show, is_figure):
    page = show(build_figures()["ring"] if is_figure else Stage(SPLIT), request=FAILING_PYTHON, height=500)
    page.locator(".node").first.click()
    press(page, "Crash")
    error = page.locator(".cl-note", has_text="No Python.")
    expect(error).to_be_in_viewport(ratio=1)
    assert abs(error.bounding_box()["y"] - page.locator("[data-act=crash]").bounding_box()["y"]) < 70


def test_stage_description_is_dropped_on_a_branch(show):
    page = show(Stage(SPLIT, about="Only C crashes."))
    page.locator(".node").first.click()
    press(page, "Crash")
    expect(page.locator(".cl-about")).to_have_count(0)
    press(page, "Undo")
    expect(page.locator(".cl-about")).to_have_text("Only C crashes.")


def test_figure_that_opens_between_two_moments_has_the_caption_of_its_step(show):
    figure = Figure(SPLIT, moments=[("A proposes", "A asks."), ("end", "It ends.")])
    page = show(figure, payload=figure.payload | {"open": {"step": 5}})
    expect(caption(page)).to_have_text(build_scene(SPLIT)["steps"][4]["caption"])
    press(page, "Next")
    expect(caption(page)).to_have_text("It ends.")


def test_links_that_a_system_never_has_are_not_drawn_as_broken(show):
    run = simulate(VOTE.replace(links=[{0, 1, 2, 3}, {0, 1, 2, 4}]), faults=[Partition(0, 90, [{3}, {0, 1, 2, 4}])])
    page = show(Figure(run, view="ring", still=1), reduced_motion="reduce")
    expect(page.locator(".live-wire")).to_have_count(6)
    expect(page.locator(".severed")).to_have_count(3)
