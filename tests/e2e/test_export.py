"""Tests for standalone HTML export."""

from base64 import b64encode

import pytest

from consensus_lab import System, simulate
from consensus_lab.protocols import MajorityVote
from consensus_lab.protocols.raft.raft import Raft
from consensus_lab.widgets import Figure, Stage


def export_and_open(page, path, stage):
    stage.to_html(path)
    page.goto(path.as_uri())  # the fixture fails the test on any external request
    page.locator(".cl-picture svg").first.wait_for()


def test_standalone_html_plays_offline(page, tmp_path):
    run = simulate(System(Raft, 5, {0: "x"}), until=60, seed=3)
    export_and_open(page, tmp_path / "run.html", Stage(run, title="A run <of> mine"))
    page.get_by_role("button", name="Step forward").click()
    page.locator(".cl-count b", has_text="1").wait_for()
    page.locator(".node").first.click()
    page.locator(".cl-inspector dl").wait_for()


def test_standalone_figure_plays_offline(page, tmp_path):
    run = simulate(System(MajorityVote, 3, {0: "red"}))
    export_and_open(page, tmp_path / "run.html", Figure(run, view="spacetime", observer="B"))
    page.get_by_role("button", name="Next moment").click()
    page.locator(".cl-narration > [aria-live]", has_text="A proposes red").wait_for()


def test_standalone_html_shows_image_without_javascript(new_page, tmp_path):
    path = tmp_path / "run.html"
    Stage(simulate(System(MajorityVote, 2, {0: "red"}, names=["A'><b>", 'B"&#']), seed=1)).to_html(path)
    page = new_page(java_script_enabled=False)
    page.goto(path.as_uri())
    assert page.locator("img").evaluate("image => image.naturalWidth") > 0
    assert page.locator("b").count() == 0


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
    assert page.evaluate("window.injected") is None and page.title() == repr(stage)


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
