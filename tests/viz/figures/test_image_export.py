"""SVG, PNG and GIF export of a stage."""

import io
from xml.etree import ElementTree

import pytest
from PIL import Image, ImageColor

from consensus_lab import Crash, Run, System, simulate
from consensus_lab.protocols import MajorityVote
from consensus_lab.viz.figures.style import color
from consensus_lab.widgets import Stage

SYSTEM = System(MajorityVote, 4, {0: "red", 3: "blue"}, crashes=1)
RUN = simulate(SYSTEM, seed=7).rewind(8).then(Crash(1))


@pytest.mark.slow
def test_image_export_is_deterministic():
    stage = Stage(RUN, title="A <vote>")
    text = stage.to_svg(9)
    assert text == stage.to_svg(9) != stage.to_svg(8) and text.startswith("<?xml") and "<path" in text
    picture = Image.open(io.BytesIO(stage.to_png(9)))
    assert picture.format == "PNG" and picture.width > 1000 and len(picture.convert("RGB").getcolors(1 << 20)) > 20


def test_gif_has_all_frames_and_keeps_cursor_color():
    gif = Image.open(io.BytesIO(Stage(Run(SYSTEM, RUN.events[:2])).to_gif()))
    assert gif.format == "GIF" and gif.n_frames == 7 and gif.info["loop"] == 0
    gif.seek(5)
    accent = ImageColor.getrgb(color("accent"))
    colors = [rgb for _, rgb in gif.convert("RGB").getcolors(1 << 20)]
    assert min(sum(abs(a - b) for a, b in zip(rgb, accent)) for rgb in colors) < 40


def test_export_rejects_out_of_range_step():
    with pytest.raises(ValueError, match=r"from 0 to 9, got 10"):
        Stage(RUN).to_png(10)


def test_svg_is_valid_xml_for_any_name():
    names = ["a\x00b\x1f", "<b>&\ufffe", "--", "]]>"]
    run = simulate(System(MajorityVote, 4, {0: "re\x07d", 3: "b<&\"'\uffff"}, names=names), seed=1)
    assert ElementTree.fromstring(Stage(run).to_svg().encode()).tag.endswith("svg")
