"""Tests for slides, and for projecting and printing a saved page."""

from concurrent.futures import ThreadPoolExecutor
from io import BytesIO

import pytest
from PIL import Image
from playwright.sync_api import expect
from pypdf import PdfReader

from consensus_lab import Message, Node, System, constant, simulate
from consensus_lab.protocols import MajorityVote, Paxos, Put, Raft, RotatingCoordinator
from consensus_lab.widgets import Figure, Stage
from consensus_lab.widgets.payloads import get_main_scene
from tests.browser import slow
from tests.captions.protocols import two_phase_commit
from tests.e2e.editor import wait_for_effects

VOTE = simulate(System(MajorityVote, 3, {0: "red"}))
ROUNDS = simulate(System(RotatingCoordinator, 3, {0: "red", 1: "blue"}), delay=constant(7), max_events=60)
MOMENTS = [(0, "Before."), (1, "During."), ("end", "After.")]


def save(figure, path, **options):
    with ThreadPoolExecutor() as pool:  # This thread's event loop belongs to the tests' own browser.
        pool.submit(figure.save, path, **options).result()
    return path


def read_text(page):
    return " ".join(page.extract_text().split())


def list_font_sizes(page):
    """Return the size of each text on a slide, in pixels."""
    sizes = []

    def visit(text, page_matrix, text_matrix, _font, size):
        if text.strip():
            sizes.append(abs(size * text_matrix[3] * page_matrix[3]) * 1280 / float(page.mediabox.width))

    page.extract_text(visitor_text=visit)
    return sizes


def test_pdf_has_a_slide_with_real_text_for_each_moment(chromium, tmp_path):
    figure = two_phase_commit.figure()
    pages = PdfReader(save(figure, tmp_path / "run.pdf")).pages
    assert len(pages) == len(figure.steps)
    assert {page.mediabox.width / page.mediabox.height for page in pages} == {16 / 9}
    assert "Prepare" in read_text(pages[0]) and "Outcome" not in read_text(pages[0])
    assert "Outcome commit" in read_text(pages[-1]) and "Inventory receives" in read_text(pages[-1])
    assert "Explore" not in read_text(pages[-1])
    (page,) = PdfReader(save(figure, tmp_path / "last.pdf", moment=-1, caption=False)).pages
    assert "Outcome commit" in read_text(page) and "Inventory receives" not in read_text(page)


@pytest.mark.parametrize("view", ["spacetime", "logs", *map(slow, ["cards", "ring", "cluster", "ballots"])])
def test_smallest_text_on_a_slide_is_16_pixels(chromium, tmp_path, view):
    raft = simulate(System(Raft, 3, {0: Put("x", 1)}, timeouts=None), seed=1, max_events=40)
    paxos = simulate(System(Paxos, 3, {0: "red"}))
    run = {"spacetime": VOTE, "cards": paxos, "ballots": paxos}.get(view, raft)  # A longer diagram would shrink.
    pages = PdfReader(save(Figure(run, view=view, moments=MOMENTS), tmp_path / "run.pdf", theme="dark")).pages
    assert [caption in read_text(page) for page, (_, caption) in zip(pages, MOMENTS, strict=True)] == [True] * 3
    assert round(min(list_font_sizes(pages[-1])), 1) >= 16


@pytest.mark.parametrize(("length", "is_whole"), [(30, True), (60, False)])
def test_slide_shrinks_its_text_before_it_crops(chromium, tmp_path, length, is_whole):
    figure = Figure(ROUNDS.rewind(length), view="spacetime", moments=MOMENTS)
    pdf = PdfReader(save(figure, tmp_path / "run.pdf", moment=-1))
    (page,) = pdf.pages
    size, text = round(min(list_font_sizes(page)), 1), read_text(page)
    assert 12 <= size < 16 if is_whole else size == 12
    assert ("earlier events" in text, text.count("proposes")) == ((False, 2) if is_whole else (True, 0))
    assert "/StructTreeRoot" in pdf.root_object


def iter_tags(item):
    """Yield the elements of a PDF's structure."""
    item = item.get_object()
    if isinstance(item, list):
        for each in item:
            yield from iter_tags(each)
    elif isinstance(item, dict) and "/S" in item:
        yield item
        yield from iter_tags(item["/K"]) if "/K" in item else ()


@pytest.mark.parametrize(("view", "sides"), [("spacetime", "A"), ("ring", "AB")])
def test_slide_tags_each_picture_as_a_figure_and_has_no_form_fields(chromium, tmp_path, view, sides):
    figure = Figure(dict.fromkeys(sides, VOTE), view=view, moments=MOMENTS)
    tags = list(iter_tags(PdfReader(save(figure, tmp_path / "run.pdf")).root_object["/StructTreeRoot"]["/K"]))
    texts = [tag["/Alt"] for tag in tags if tag["/S"] == "/Figure"]
    assert [text.split()[-1] for text in texts] == [caption for _, caption in MOMENTS for _ in sides]
    assert "C: decided red" in texts[-1] and "C: undecided" in texts[0]
    assert "/Form" not in [tag["/S"] for tag in tags]


def test_png_can_leave_out_the_caption_and_grows_to_show_a_whole_diagram(chromium, tmp_path):
    figure = Figure(simulate(System(Paxos, 5, {0: "red", 1: "blue"})), view="spacetime", moments=MOMENTS)
    whole, bare = (Image.open(save(figure, tmp_path / f"{each}.png", caption=each)) for each in (True, False))
    assert bare.tobytes() != whole.tobytes() and 1_488 < whole.width <= 2 * 1_488


@pytest.fixture
def open_saved(new_page, tmp_path):
    def open_saved(widget):
        widget.to_html(tmp_path / "run.html")
        page = new_page(reduced_motion="reduce")
        page.set_viewport_size({"width": 1920, "height": 1080})
        page.goto((tmp_path / "run.html").as_uri())
        page.locator(".cl-picture > svg").first.wait_for()
        return page

    return open_saved


@pytest.mark.parametrize("view", ["spacetime", "ring"])
def test_saved_figure_fills_the_window_and_obeys_a_clicker(open_saved, view):
    page = open_saved(Figure(VOTE, view=view, moments=MOMENTS))
    for key, moment in ("PageDown", 0), ("ArrowRight", 1), ("PageDown", 2), ("PageDown", 2), ("PageUp", 1):
        page.keyboard.press(key)
        expect(page.get_by_label("Timeline")).to_have_value(str(moment))
    for key, moment in ("ArrowDown", 2), ("ArrowUp", 1):
        page.keyboard.press(key)
        expect(page.get_by_label("Timeline")).to_have_value(str(moment))
    for key, moment in ("ArrowDown", 2), ("ArrowUp", 1), ("ArrowUp", 0), ("ArrowDown", 1):
        page.get_by_label("Timeline").press(key)
        expect(page.get_by_label("Timeline")).to_have_value(str(moment))
    box = page.locator(".cl-fig").bounding_box()
    assert box["width"] > 1_900 and 1_060 < box["y"] + box["height"] <= 1_080
    assert page.locator(".cl-transport").bounding_box()["height"] > 90
    node = page.locator("[data-node='1']").first
    node.click()
    expect(page.locator(".cl-inspector")).to_be_in_viewport(ratio=1)
    expect(page.locator(".cl-inspector [data-act]")).to_have_count(0)


def test_saved_stage_obeys_a_clicker_and_offers_no_moves(open_saved):
    page = open_saved(Stage(VOTE))
    for key in "PageDown", "ArrowDown":
        page.keyboard.press(key)
    page.get_by_label("Timeline").press("ArrowDown")
    expect(page.locator(".cl-count b")).to_have_text("3")
    expect(page.get_by_role("tab", name="What if")).to_have_count(0)


def test_saved_figure_keeps_its_step_when_it_is_reloaded(open_saved):
    page = open_saved(Figure(VOTE, moments=[(0, "Before."), (0, "Still before."), ("end", "After.")]))
    page.reload()
    expect(page.locator(".cl-next")).to_have_text("Step through")
    for moment in "012":
        page.keyboard.press("PageDown")
        page.reload()
        expect(page.locator(".cl-next")).not_to_have_text("Step through")
        expect(page.get_by_label("Timeline")).to_have_value(moment)
    assert "#" not in page.url


def test_saved_stage_keeps_its_run_and_its_step_when_it_is_reloaded(open_saved):
    page = open_saved(Stage({"Vote": VOTE, "Rounds": ROUNDS}))
    page.get_by_label("Run", exact=True).select_option(label="Rounds")
    for step in 1, 2:
        page.get_by_role("button", name="Next event").click()
        page.reload()
        expect(page.locator(".cl-count")).to_have_text(f"{step} / 60")


def test_frame_takes_keys_only_when_it_has_the_focus(open_saved, tmp_path):
    page = open_saved(Figure(VOTE, "Vote", moments=MOMENTS))
    (tmp_path / "course.html").write_text('<iframe src="run.html" width="900" height="640"></iframe>')
    page.goto((tmp_path / "course.html").as_uri())
    frame = page.frame_locator("iframe")
    expect(frame.get_by_label("Timeline")).to_have_value("2")
    page.keyboard.press("PageUp")
    frame.locator("h1").click()
    page.keyboard.press("PageUp")
    expect(frame.get_by_label("Timeline")).to_have_value("1")


def test_saved_page_prints_its_picture_its_captions_and_its_title_once(open_saved):
    page = open_saved(Figure(VOTE, "Lunch", view="spacetime", moments=MOMENTS))
    (paper,) = PdfReader(BytesIO(page.pdf())).pages
    text = read_text(paper)
    assert [text.count(words) for words in ("Lunch", "Before.", "During.", "After.", "Replay")] == [1, 1, 1, 1, 0]
    assert "VoteFor" in text


def print_text(page):
    return " ".join(map(read_text, PdfReader(BytesIO(page.pdf())).pages))


class Count(Message):
    number: int


class Counter(Node):
    decides = False
    seen: int = 0

    def propose(self, value):
        self.send(1, Count(value))

    def receive(self, sender, message):
        self.seen = message.number
        if message.number < 116:
            self.send(sender, Count(message.number + 1))


COUNTING = simulate(System(Counter, 2, {0: 101}))  # 17 events


@pytest.mark.parametrize("kind", ["figure", "pair", "stage"])
def test_paper_has_the_whole_of_a_diagram_that_the_screen_crops(open_saved, kind):
    runs = {"One": COUNTING, "Other": COUNTING} if kind == "pair" else COUNTING
    page = open_saved(Stage(runs, step=17) if kind == "stage" else Figure(runs, moments=MOMENTS))
    page.set_viewport_size({"width": 600, "height": 800})
    expect(page.locator(".windowed").first).to_be_visible()
    for _ in range(2):
        text = print_text(page)
        assert all(text.count(f"seen {number}") >= 1 + (kind == "pair") for number in range(101, 117))
    expect(page.locator(".cl-time")).to_have_count(1 + (kind == "pair"))


def test_paper_continues_a_long_diagram_on_more_rows_as_far_as_its_step(open_saved):
    page = open_saved(Figure(ROUNDS, view="spacetime", moments=MOMENTS))
    window = page.locator(".beyond").all_text_contents()
    text = print_text(page)
    wait_for_effects(page)
    assert page.locator(".beyond").all_text_contents() == window
    assert text.count("A B C") > 1 and all(f"round {number} " in text for number in range(1, 12))
    assert "earlier event" not in text and "later event" not in text  # Paper can't be panned.
    page.keyboard.press("PageUp")
    text = print_text(page)
    assert text.count("A B C") == 1 and "round 1 " in text


def test_tall_diagram_shares_a_landscape_sheet_with_its_title(open_saved):
    run = simulate(System(MajorityVote, 9, {0: "red"})).rewind(3)
    page = open_saved(Figure(run, "Lunch", view="spacetime", about="Nine nodes vote.", moments=MOMENTS))
    text = read_text(PdfReader(BytesIO(page.pdf(format="A4", landscape=True))).pages[0])
    assert "Lunch" in text and "A B C D E F G H I" in text


@pytest.mark.parametrize("view", ["spacetime", "ring", "cards"])
def test_paper_has_no_focus_ring(open_saved, view):
    page = open_saved(Figure(VOTE, view=view, moments=MOMENTS))
    page.emulate_media(media="print")
    unfocused = page.screenshot()
    for selector in ".cl-fig", "[data-node='1']":
        page.locator(selector).first.press("Shift")
        expect(page.locator(":focus-visible")).to_have_count(1)
        assert page.screenshot() == unfocused


@pytest.mark.parametrize(("width", "height"), [(1280, 720), (800, 400)])
def test_paper_has_the_step_of_explore_while_that_is_open(open_saved, width, height):
    page = open_saved(Figure(COUNTING, "Lunch", view="ring"))
    page.set_viewport_size({"width": width, "height": height})
    page.locator(".cl-explore").click()
    for key in "Home", "PageDown":
        page.locator(".cl-explorer .cl-box").press(key)
    for number in 101, 102:
        page.keyboard.press("PageDown")
        text = print_text(page)
        assert text.count("Lunch") == 1 and f"seen: {number}" in text
        assert [words for words in (f"seen: {number + 1}", "seen: 116", "Play", "Back") if words in text] == []
    page.keyboard.press("Escape")
    page.locator(".cl-fig").press("End")
    assert "seen: 116" in print_text(page)


def test_bold_caption_on_paper_is_that_of_the_picture(open_saved):
    page = open_saved(Figure(VOTE, moments=MOMENTS))
    page.emulate_media(media="print")
    for _, caption in MOMENTS:
        page.keyboard.press("PageDown")
        expect(page.locator("li b:visible")).to_have_text([caption])


def test_stage_on_paper_has_the_caption_of_a_step_between_two_key_moments(open_saved):
    stage = Stage(ROUNDS)
    stage.step = max(set(range(len(ROUNDS))) - set(dict(get_main_scene(stage.payload["entries"][0])["moments"])))
    page = open_saved(stage)
    shown = page.locator(".cl-narration > [aria-live]").text_content()
    page.emulate_media(media="print")
    expect(page.locator("li b:visible")).to_have_text([shown])
