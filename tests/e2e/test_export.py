"""Tests for saving a figure as a page or an image."""

import asyncio
from base64 import b64encode
from concurrent.futures import ThreadPoolExecutor

import pytest
from PIL import Image, ImageChops, ImageSequence
from playwright.sync_api import expect

from consensus_lab import System, simulate
from consensus_lab.protocols import MajorityVote
from consensus_lab.protocols.raft.raft import Raft
from consensus_lab.widgets import Figure, Stage
from consensus_lab.widgets.figure import export as recording
from tests.browser import slow


def export_and_open(page, path, stage):
    stage.to_html(path)
    page.goto(path.as_uri())  # the fixture fails the test on any external request
    page.locator(".cl-picture svg").first.wait_for()


def test_standalone_html_plays_offline(page, tmp_path):
    run = simulate(System(Raft, 5, {0: "x"}), until=60, seed=3)
    export_and_open(page, tmp_path / "run.html", Stage(run, title="A run <of> mine"))
    page.get_by_role("button", name="Next event").click()
    page.locator(".cl-count b", has_text="1").wait_for()
    page.locator(".node").first.click()
    page.locator(".cl-inspector dl").wait_for()


def test_standalone_figure_plays_offline(page, tmp_path):
    run = simulate(System(MajorityVote, 3, {0: "red"}))
    export_and_open(page, tmp_path / "run.html", Figure(run, view="spacetime", observer="B"))
    page.get_by_label("Timeline").fill("1")
    expect(page.locator(".cl-narration > [aria-live]")).to_contain_text("A proposes red")


def test_standalone_html_opts_out_of_dark_reader(page, tmp_path):
    export_and_open(page, tmp_path / "run.html", Figure(simulate(System(MajorityVote, 3, {0: "red"}))))
    assert page.locator("head > meta[name=darkreader-lock]").count() == 1


def test_standalone_html_lists_its_steps_without_javascript(new_page, tmp_path):
    path = tmp_path / "run.html"
    Stage(simulate(System(MajorityVote, 2, {0: "red"}, names=["A'><i>", 'B"&#']), seed=1)).to_html(path)
    page = new_page(java_script_enabled=False)
    page.goto(path.as_uri())
    assert "A'><i> proposes red" in page.locator("ol").inner_text()
    assert "Trust HTML" in page.locator("main").inner_text()
    assert page.locator("i").count() == 0 and "cell" not in page.locator("main").inner_text()


MARKUP = "</title></script></pre>'\"><script>window.injected = 1</script><!--<script>"


@pytest.mark.parametrize("widget", [Stage, Figure])
@pytest.mark.parametrize(
    "text", [MARKUP, f"data:image/svg+xml;base64,{b64encode(MARKUP.encode()).decode()}"], ids=["markup", "data URL"]
)
def test_names_and_values_stay_text(text, widget, page, tmp_path):
    path = tmp_path / "run.html"
    stage = widget(simulate(System(MajorityVote, 2, {0: text}, names=[text, "B"]), seed=1), title=text)
    stage.to_html(path)
    assert path.read_text(encoding="utf-8").count("</script>") == 2  # the payload and the bundles
    export_and_open(page, path, stage)
    assert page.evaluate("window.injected") is None and page.title() == text
    expect(page.locator("h1, .cl-title")).to_have_text(text)


@pytest.mark.parametrize(
    ("sides", "title", "heading", "page_title"),
    [
        ("", "", ["MajorityVote"], "MajorityVote"),
        ("A", "", ["A"], "A"),
        ("AB", "", [], "A / B"),
        ("AB", "Two votes", ["Two votes"], "Two votes"),
    ],
)
def test_saved_figure_has_its_title(page, tmp_path, sides, title, heading, page_title):
    Figure(dict.fromkeys(sides, SPLIT) or SPLIT, title).save(tmp_path / "run.html")
    page.goto((tmp_path / "run.html").as_uri())
    assert (page.locator("h1").all_inner_texts(), page.title()) == (heading, page_title)


LIST_LOADED_FONTS = "[...document.fonts].filter(font => font.status === 'loaded').map(font => font.family)"


def test_standalone_html_loads_its_fonts_before_measuring_text(page, tmp_path):
    page.add_init_script(f"""
        const {{ measureText }} = CanvasRenderingContext2D.prototype;
        CanvasRenderingContext2D.prototype.measureText = function (text) {{
            window.first ??= {{ font: this.font, loaded: {LIST_LOADED_FONTS} }};
            return measureText.call(this, text);
        }};""")
    export_and_open(page, tmp_path / "run.html", Figure(simulate(System(MajorityVote, 3, {0: "red"}))))
    first = page.evaluate("window.first")
    assert "Inter Variable" in first["font"] and first["loaded"] == ["Inter Variable", "Source Code Pro Variable"]


SPLIT = simulate(System(MajorityVote, 4, {0: "red", 1: "blue"}), seed=0)


def count_different_pixels(first, second):
    difference = ImageChops.difference(first.convert("RGB"), second.convert("RGB"))
    return sum(difference.convert("L").histogram()[48:])


@pytest.mark.parametrize(("show", "count"), [([], 0), (["Termination"], 1)])
def test_run_is_called_stuck_only_if_termination_is_shown(page, tmp_path, show, count):
    page.emulate_media(reduced_motion="reduce")
    export_and_open(page, tmp_path / "run.html", Figure(SPLIT, show=show))
    assert page.locator(".cl-picture").get_by_text("Stuck forever").count() == count


def test_gif_plays_from_the_first_moment_to_the_last_inside_an_event_loop(chromium, tmp_path, monkeypatch, capsys):
    monkeypatch.setattr(recording, "PNG_SCALE", 1)
    moments = [(0, "Before."), ("A proposes", "After.")]
    figure = Figure(SPLIT, moments=moments, cliffhanger=0, speed=2)

    async def save():
        figure.save(tmp_path / "vote.gif")
        figure.save(tmp_path / "first.png", moment=0)
        figure.save(tmp_path / "last.png")

    with ThreadPoolExecutor() as pool:  # This thread's event loop belongs to the tests' own browser.
        pool.submit(asyncio.run, save()).result()
    assert "Recording moment 2 of 2" in capsys.readouterr().err
    frames = [frame.copy() for frame in ImageSequence.Iterator(Image.open(tmp_path / "vote.gif"))]
    first, last = Image.open(tmp_path / "first.png"), Image.open(tmp_path / "last.png")
    assert len(frames) > 5
    assert count_different_pixels(first, last) > 1_000
    assert count_different_pixels(frames[0], first) < 200
    assert count_different_pixels(frames[-1], last) < 200


def test_figure_with_one_moment_is_a_still_gif(chromium, tmp_path):
    Figure(SPLIT, moments=[("end", "The end.")]).save(tmp_path / "end.GIF")
    image = Image.open(tmp_path / "end.GIF")
    assert (image.format, image.n_frames, image.width) == ("GIF", 1, 744)


@pytest.mark.parametrize("suffix", [".png", slow(".gif")])
def test_image_has_the_chosen_theme(chromium, tmp_path, suffix):
    figure, path = Figure(SPLIT, moments=[("end", "The end.")]), tmp_path / f"end{suffix}"
    for theme, is_light in (None, True), ("dark", False):
        figure.save(path, theme=theme)
        image = Image.open(path).convert("L")
        assert [image.getpixel(point) > 128 for point in ((0, 0), (20, 20))] == [is_light, is_light]


@pytest.mark.parametrize(
    ("theme", "system", "expected"), [(None, "dark", "dark"), ("light", "dark", "light"), ("dark", "light", "dark")]
)
def test_page_follows_the_system_unless_it_has_a_theme(new_page, tmp_path, theme, system, expected):
    Figure(SPLIT).save(tmp_path / "run.html", theme=theme)
    page = new_page(color_scheme=system)
    page.goto((tmp_path / "run.html").as_uri())
    expect(page.locator(".cl-stage")).to_have_css("color-scheme", expected)
    background = {"dark": "rgb(20, 24, 30)", "light": "rgba(0, 0, 0, 0)"}[expected]
    expect(page.locator("body")).to_have_css("background-color", background)
