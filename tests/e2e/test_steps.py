"""A figure lists its steps, rests on its best frame, and keeps a question's answer until the reader asks for it."""

from pathlib import Path

import pytest
from playwright.sync_api import expect

from consensus_lab import Script, System, simulate
from consensus_lab.protocols import Raft
from consensus_lab.widgets import Figure
from tests.book.variables import read_cells, read_payloads
from tests.browser import load_page, slow
from tests.e2e.figures import SPLIT, VOTE
from tests.e2e.film import FPS, record
from tests.e2e.legibility import list_pages
from tests.e2e.sharing import expect_step, press

MOMENTS = [
    ("start", "A and D propose."),
    ("C crashes", "C crashes before voting."),
    ("E -> B Voted", "B counts a vote for blue."),
    ("end", "It's two against two."),
]
CAPTIONS = [caption for _, caption in MOMENTS]
NUMBERED = [f"{number} {caption}" for number, caption in enumerate(CAPTIONS, 1)]
PHONE = {"width": 390, "height": 664}
LAPTOP = {"width": 1366, "height": 650}
WAIT_FOR_OBSERVERS = "async () => { for (let i = 0; i < 4; i++) await new Promise(requestAnimationFrame) }"
# Click a control, and return the slider's position and the picture on the frames that follow, on a simulated clock.
CLICK_AND_WATCH = """async control => {
    const figure = control.closest(".cl-fig"), frames = [], due = [], request = requestAnimationFrame;
    let now = performance.now();
    window.requestAnimationFrame = callback => due.push(callback);
    performance.now = () => now;
    control.click();
    for (let frame = 0; frame < 35; frame++) {
        for (let i = 0; i < 8; i++) await null; // Preact renders in a microtask.
        const position = figure.querySelector(".cl-track input").valueAsNumber;
        frames.push({ position, picture: figure.querySelector(".cl-picture").innerHTML });
        now += 100;
        for (const callback of due.splice(0)) callback(now);
    }
    window.requestAnimationFrame = request;
    delete performance.now;
    return frames;
}"""


def build_figure(**options):
    return Figure(SPLIT, view="ring", moments=MOMENTS, **options)


def list_steps(scope):
    return scope.locator(".cl-moments li button")


def get_caption(scope):
    return scope.locator(".cl-narration > [aria-live]")


def get_position(scope):
    return float(scope.locator(".cl-track input").input_value())


def expect_rest(scope, index):
    """Wait until a figure has come to a step, counted from 0."""
    expect(scope.locator(".cl-track input")).to_have_value(str(index))


# The list


@pytest.mark.parametrize(
    ("width", "height", "place"), [(1366, 650, "beside"), (768, 1024, "below"), (768, 500, None), (390, 664, None)]
)
def test_steps_are_listed_where_there_is_room(show, axe, width, height, place):
    page = show(build_figure(still=1), width=width, height=height)
    if place:
        expect(page.locator(".cl-fig")).to_contain_class(place)
        expect(list_steps(page)).to_have_text(NUMBERED)
        expect(page.locator("[aria-current=step]")).to_have_text(NUMBERED[1])
    else:
        expect(list_steps(page)).to_have_count(0)
        expect(page.locator(".cl-place")).to_have_text("2 of 4")
        expect(get_caption(page)).to_have_text(CAPTIONS[1])
    assert axe(page, ".cl-fig") == []


def test_click_plays_the_motion_into_any_step_at_once(show):
    page = show(build_figure())
    for index in 2, 2, 1, 3:
        positions = [frame["position"] for frame in list_steps(page).nth(index).evaluate(CLICK_AND_WATCH)]
        assert positions[0] == index - 1 < positions[1] < index == positions[-1]
        assert positions == sorted(positions)
        expect(page.locator("[aria-current=step]")).to_have_text(NUMBERED[index])


@pytest.mark.parametrize("view", ["ring", "cards", "spacetime"])
def test_first_step_has_motion_that_ends_on_its_picture(show, view):
    # This clicks the list of steps, which a diagram has only in a window that is 1,000 pixels tall.
    page = show(Figure(SPLIT, view=view, moments=MOMENTS, still=0), height=1000 if view == "spacetime" else 900)
    text_at_rest = page.locator(".cl-picture").text_content()
    for _ in range(2):
        pictures = [frame["picture"] for frame in list_steps(page).first.evaluate(CLICK_AND_WATCH)]
        assert pictures[0] != pictures[-1] and len(set(pictures)) > 5
        assert page.locator(".cl-picture").text_content() == text_at_rest


@pytest.mark.parametrize("screen", [LAPTOP, PHONE], ids=["laptop", "phone"])
def test_main_button_steps_through_and_restarts(show, screen):
    page = show(build_figure(still=2), reduced_motion="reduce", **screen)
    button = page.locator(".cl-next")
    for first_label in "Step through", "Replay":
        for label, caption in zip([first_label, "Next", "Next", "Next"], CAPTIONS):
            press(page, label)
            expect(get_caption(page)).to_have_text(caption)
            expect(button).to_be_focused()


def test_list_is_one_tab_stop_that_the_arrows_move_in(show):
    page = show(build_figure(still=1), reduced_motion="reduce")
    page.get_by_role("button", name="Explore").press("Tab")
    for key, index in ("ArrowDown", 2), ("ArrowRight", 3), ("ArrowDown", 3), ("ArrowUp", 2), ("Home", 0):
        page.keyboard.press(key)
        expect(list_steps(page).nth(index)).to_be_focused()
        expect_rest(page, index)
    page.keyboard.press("Shift+Tab")
    expect(page.get_by_role("button", name="Explore")).to_be_focused()


def test_long_list_follows_the_current_step_without_scrolling_the_page(show):
    moments = [(k, f"This is the caption of event {k}, which takes two lines.") for k in range(len(SPLIT) + 1)]
    page = show(Figure(SPLIT, moments=moments), reduced_motion="reduce", height=700)
    for key in "End", "Home", "End":
        page.get_by_role("button", name="Explore").press(key)
        expect(page.locator("[aria-current=step]")).to_be_in_viewport(ratio=0.9)
    assert page.evaluate("scrollY") == 0


def test_fork_lists_its_own_steps_at_the_same_height(show):
    run = simulate(System(Raft, 3, crashes=None), seed=0, until=13)
    page = show(Figure(run, view="cards", moments=[(0, "They wait."), ("end", "A leads.")]), reduced_motion="reduce")
    height = page.locator(".cl-fig").bounding_box()["height"]
    for _ in range(2):
        page.locator(".node.leader").click()
        press(page, "Crash")
        expect(list_steps(page).first).to_contain_text("A crashes")
        expect(list_steps(page).filter(has_text="and leads term")).not_to_have_count(0)
        assert page.locator(".cl-fig").bounding_box()["height"] == height
        press(page, "Back to the original run")
        expect(list_steps(page)).to_have_text(["1 They wait.", "2 A leads."])


def test_explore_opens_at_the_step_that_is_being_played(show):
    figure = build_figure(still=0)
    page = show(figure)
    page.evaluate("for (const name of ['.cl-next', '.cl-explore']) document.querySelector(name).click()")
    expect_step(page.get_by_role("dialog"), figure.steps[1])


# Play


def test_play_starts_over_from_rest_and_moves_within_half_a_second(show):
    page = show(build_figure(still=2))
    positions = [frame["position"] for frame in page.locator(".cl-play").evaluate(CLICK_AND_WATCH)]
    assert positions[0] == 0 < positions[5] < 1


def test_play_on_a_phone_moves_while_the_first_caption_is_read(show):
    page = show(build_figure(), **PHONE)
    frames = page.locator(".cl-play").evaluate(CLICK_AND_WATCH)
    assert len({frame["picture"] for frame in frames[:10]}) > 3
    assert frames[15]["position"] == 0 < frames[-1]["position"]


def test_automatic_ending_waits_for_the_last_picture(show):
    figure = Figure(Script(VOTE).propose(0, "red").settle().run, moments=[(0, ""), ("end", "")], movie=True)
    ending = figure.payload["moments"][0][0][-1]["text"]
    frames = record(show(figure).locator(".cl-fig"))
    captions = [frame["caption"] for frame in frames]
    assert captions.index(ending) == len(frames) - 1 > FPS


@pytest.mark.parametrize("width", [320, 1366, slow(360), slow(390)])
def test_buttons_stay_where_they_are_as_the_reader_steps(show, width):
    page = show(build_figure(), reduced_motion="reduce", width=width)
    page.evaluate(WAIT_FOR_OBSERVERS)
    buttons = page.locator(".cl-transport button").all()
    boxes = [button.bounding_box() for button in buttons]
    for label in "Step through", "Next", "Next", "Next", "Replay":
        press(page, label)
        assert [button.bounding_box() for button in buttons] == boxes


# Questions


def test_question_reveals_each_step_when_the_reader_gets_to_it(show, axe):
    page = show(build_figure(cliffhanger=1), reduced_motion="reduce")
    expect(list_steps(page)).to_have_text([*NUMBERED[:2], "3 What happens next?", "4"])
    assert CAPTIONS[2] not in page.locator(".cl-fig").aria_snapshot()
    assert axe(page, ".cl-fig") == []
    press(page, "Next")
    press(page, "Previous step")
    expect(list_steps(page)).to_have_text([*NUMBERED[:3], "4 What happens next?"])
    list_steps(page).last.click()
    expect(list_steps(page)).to_have_text(NUMBERED)


def test_show_all_steps_goes_to_the_best_frame(show):
    page = show(build_figure(cliffhanger=0, still=2), reduced_motion="reduce")
    press(page, "Show all steps")
    expect(list_steps(page)).to_have_text(NUMBERED)
    expect(list_steps(page).nth(2)).to_be_focused()
    expect_rest(page, 2)


@pytest.mark.parametrize("button", ["Next", "What happens next?"])
def test_question_on_a_phone_asks_in_its_caption(show, button):
    page = show(build_figure(cliffhanger=1), reduced_motion="reduce", **PHONE)
    expect(get_caption(page)).to_have_text(f"{CAPTIONS[1]} What happens next?")
    height = page.locator(".cl-fig").bounding_box()["height"]
    for _ in range(2):
        page.get_by_role("button", name=button, exact=True).click()
        expect(get_caption(page)).to_have_text(CAPTIONS[2])
        assert page.locator(".cl-fig").bounding_box()["height"] == height
        page.keyboard.press("ArrowLeft")


@pytest.mark.parametrize(("between", "resting"), [("<p>Text</p>", 3), ("<div><h2>Heading</h2></div>", 1)])
def test_answer_reveals_figures_up_to_the_next_heading(show, between, resting):
    page = show(build_figure(cliffhanger=1), reduced_motion="reduce")
    page.locator(".cl-figure").evaluate(
        """(figure, between) => {
            figure.insertAdjacentHTML("beforebegin", `<div class="cl-predict" data-answered></div>${between}`);
            document.dispatchEvent(new Event("consensus-lab-answer"));
        }""",
        between,
    )
    page.evaluate(WAIT_FOR_OBSERVERS)
    assert get_position(page) == resting


# In the book


@pytest.fixture
def open_chapter(site, new_page):
    def open_chapter(name, fragment="", **options):
        page = new_page(**options)
        load_page(page, f"{site}/book/{name}.html{fragment}")
        page.add_style_tag(content="html { scroll-behavior: auto !important }")
        return page

    return open_chapter


def find_widget(page, title):
    figures = read_payloads(read_cells(Path(page.url.partition("#")[0]).stem), "figure")
    index = [figure["entries"][0]["title"] for figure in figures].index(title)
    return page.locator("[data-widget=figure]").nth(index)


def scroll_into_window(widget, share):
    """Scroll until this share of a widget shows at the bottom of the window, and wait until it is drawn."""
    for _ in range(2):  # Drawing it changes its height.
        widget.evaluate(
            """(widget, share) => {
                const { top, height } = widget.getBoundingClientRect();
                scrollBy({ top: top + share * height - innerHeight, behavior: "instant" });
            }""",
            share,
        )
        widget.locator(".cl-picture > svg").first.wait_for(state="attached")
        widget.page.evaluate(WAIT_FOR_OBSERVERS)


@pytest.mark.parametrize("screen", [LAPTOP, slow(PHONE)], ids=["laptop", "phone"])
def test_entrance_plays_once_when_the_figure_comes_into_view(open_chapter, screen):
    widget = find_widget(open_chapter("04_paxos", **screen), "A promise")
    # Approach as a reader does. After a jump, the figures above would shrink and pull this one into view.
    widget.evaluate("widget => scrollBy(0, widget.getBoundingClientRect().top - 2.5 * innerHeight)")
    widget.locator(".cl-picture > svg").wait_for(state="attached")
    scroll_into_window(widget, 0.1)
    assert get_position(widget) == 1
    scroll_into_window(widget, 1)
    expect_rest(widget, 2)
    for share in -0.5, 1:
        scroll_into_window(widget, share)
        assert get_position(widget) == 2
    expect(widget.locator(".cl-next")).to_have_text("Step through")


def test_there_is_no_entrance_with_reduced_motion(open_chapter):
    widget = find_widget(open_chapter("04_paxos", reduced_motion="reduce"), "A promise")
    scroll_into_window(widget, 0.1)
    assert get_position(widget) == 2


def scroll_bottom_to(element, y):
    element.evaluate("(element, y) => scrollBy(0, element.getBoundingClientRect().bottom - y)", y)
    element.page.evaluate(WAIT_FOR_OBSERVERS)


def open_question(open_chapter, **options):
    """Return a question that is partly in view, and the figure that waits under it."""
    page = open_chapter("04_paxos", "#what-has-to-be-on-disk", **options)
    question = page.locator("#what-has-to-be-on-disk .cl-predict")
    widget = find_widget(page, "A restart")
    question.locator(".cl-choices").wait_for()
    widget.locator(".cl-picture > svg").wait_for(state="attached")
    scroll_bottom_to(question, 120)
    expect_rest(widget, 2)
    expect(widget.get_by_role("button", name="What happens next?")).to_be_visible()
    return question, widget


def test_figure_keeps_its_ending_until_the_question_above_is_answered(open_chapter):
    question, widget = open_question(open_chapter, **LAPTOP)
    for _ in range(2):
        question.locator(".cl-choice").last.click()
        expect(list_steps(widget).last).to_contain_text("A has already decided red")
        scroll_into_window(widget, 1)
        expect_rest(widget, 3)
        press(question, "Ask me again")
        scroll_bottom_to(question, 120)
        expect_rest(widget, 2)
        expect(list_steps(widget).nth(3)).to_have_text("4 What happens next?")


@pytest.mark.parametrize("screen", [slow(LAPTOP), PHONE], ids=["laptop", "phone"])
def test_scrolling_past_a_question_reveals_the_ending_for_good(open_chapter, screen):
    question, widget = open_question(open_chapter, **screen)
    for y in 0, 120, 0:
        scroll_bottom_to(question, y)
        expect_rest(widget, 3)
        expect(widget.locator(".cl-next")).to_have_text("Step through")


@pytest.mark.parametrize("is_mounted", [False, slow(True)])
def test_jumping_past_a_question_reveals_the_ending(open_chapter, is_mounted):
    if is_mounted:
        question, widget = open_question(open_chapter, **PHONE)
        scroll_bottom_to(question, 2000)
    else:
        widget = find_widget(open_chapter("04_paxos", **PHONE), "A restart")
    scroll_bottom_to(widget, 200)
    widget.locator(".cl-picture > svg").wait_for(state="attached")
    scroll_bottom_to(widget, 200)
    expect_rest(widget, 3)


@pytest.mark.parametrize(
    ("button", "position"), [("Copy link to this step", 2), slow("Previous step", 1), slow("Show all steps", 3)]
)
def test_scrolling_never_moves_a_figure_that_the_reader_has_touched(open_chapter, button, position):
    question, widget = open_question(open_chapter, width=1366, height=900)
    press(widget, button)
    expect_rest(widget, position)
    scroll_bottom_to(question, 0)
    expect(list_steps(widget).last).to_contain_text("A has already decided red")
    widget.page.evaluate(WAIT_FOR_OBSERVERS)
    assert get_position(widget) == position


@pytest.mark.parametrize("width", [390, 790, 860, 1280])
def test_picture_is_drawn_once_at_its_final_size(show, harness, width):
    harness.page.evaluate("""() => {
        const pictures = window.pictures = [];
        window.observer = new MutationObserver(changes => {
            for (const { target, addedNodes } of changes)
                if (target.matches(".cl-picture")) pictures.push(...addedNodes);
        });
        observer.observe(document, { childList: true, subtree: true });
    }""")
    page = show(build_figure(show=["Termination"]), width=width)
    page.evaluate(WAIT_FOR_OBSERVERS)
    page.evaluate("observer.disconnect()")
    assert page.evaluate("pictures.length") == 1


@pytest.mark.slow
@pytest.mark.parametrize("screen", [LAPTOP, PHONE], ids=["laptop", "phone"])
@pytest.mark.parametrize("name", list_pages("Figure"))
def test_reader_who_only_scrolls_sees_each_resting_step(open_chapter, name, screen):
    page = open_chapter(name, **screen)
    payloads = list(read_payloads(read_cells(name), "figure"))
    widgets = page.locator("[data-widget=figure]").all()
    assert len(widgets) == len(payloads) > 0
    for widget, payload in zip(widgets, payloads):
        resting = payload["still"]
        scroll_into_window(widget, 1)
        expect(widget.get_by_role("button", name="Explore")).to_be_in_viewport()
        scroll_bottom_to(widget, widget.bounding_box()["height"])
        expect_rest(widget, resting)
        expect(get_caption(widget)).to_contain_text(payload["moments"][0][0][resting]["text"])


def test_contents_open_from_a_button_where_the_steps_take_their_place(open_chapter):
    page = open_chapter("04_paxos", **LAPTOP)
    for heading in "Why Paxos is safe", "Summary":
        link = page.get_by_role("navigation", name="Contents").get_by_role("link", name=heading)
        expect(link).to_be_hidden()
        page.locator("button.secondary-toggle:visible").click()
        link.click()
        expect(page.get_by_role("heading", name=heading)).to_be_in_viewport()
