"""A plot as a `Picture`, which has alt text and follows the page's theme."""

import io
import subprocess
import sys
import xml.etree.ElementTree as ET
from contextlib import redirect_stdout

import pytest

from consensus_lab.viz import Picture
from consensus_lab.viz.pictures.style import COLORS, color, style

SVG = '<svg xmlns="http://www.w3.org/2000/svg"/>'


def check_svg(picture, max_size):
    root = ET.fromstring(picture.svg)
    assert root.tag == "{http://www.w3.org/2000/svg}svg" and root.get("viewBox")
    assert len(picture.svg) < max_size and picture.alt
    assert "prefers-color-scheme:dark" in picture.themed_svg and "script" not in picture.svg
    assert "var(" not in picture.svg and "@media" not in picture.svg
    assert root[0].attrib == {"width": "100%", "height": "100%", "style": "fill:#ffffff;stroke:none"}
    assert "nan" not in picture.svg.lower().replace("nano", "")
    return root


def test_picture_mimebundle():
    data = Picture(SVG, 'Less < more & "quotes"')._repr_mimebundle_()
    assert data["text/plain"] == 'Less < more & "quotes"' and data["image/svg+xml"] == SVG
    assert data["text/html"].startswith(
        '<figure class="cl-figure"><img alt="Less &lt; more &amp; &quot;quotes&quot;" src="data:'
    )


@pytest.mark.parametrize(("svg", "alt"), [(SVG, ""), (SVG, "  "), (SVG, None), ("", "x"), (None, "x")])
def test_picture_requires_svg_and_alt(svg, alt):
    with pytest.raises(ValueError):
        Picture(svg, alt)
    with pytest.raises(ValueError):
        Picture.of(svg, alt)


PLOT = """
import hashlib, matplotlib
matplotlib.use("agg")
from matplotlib import pyplot
from consensus_lab.viz import Picture
from consensus_lab.viz.pictures.style import style
with style({"figure.figsize": (5, 3)}):
    figure, axes = pyplot.subplots()
    axes.plot([1, 2, 3], [2, 3, 1], label="red")
    axes.bar([1], [2], color=["#c6432a"], hatch="||")
    axes.set_title("How often")
    axes.legend()
    picture = Picture.of(figure, "A plot")
assert pyplot.get_fignums() == []
print(hashlib.sha256(picture.svg.encode()).hexdigest())
"""


@pytest.mark.slow
def test_plots_are_reproducible():
    """Compare this process with a subprocess."""
    with redirect_stdout(io.StringIO()) as local:
        exec(PLOT, {})
    child = subprocess.run([sys.executable, "-c", PLOT], capture_output=True, text=True)
    assert child.stdout and child.stdout == local.getvalue(), child.stderr


def test_plot_ignores_floating_point_noise():
    from matplotlib.figure import Figure

    figures = [Figure(figsize=(4, 3)) for _ in range(2)]
    for figure, nudge in zip(figures, (0, 1e-13)):
        figure.add_axes((0.1 + nudge, 0.1, 0.8, 0.8)).plot([1, 2], marker="o")
    first, second = (Picture.of(figure, "A line") for figure in figures)
    assert "clip-path" in first.svg and first.svg == second.svg


def test_plots_use_theme_colors():
    import matplotlib

    matplotlib.use("agg")
    from matplotlib import pyplot

    with style():
        figure, axes = pyplot.subplots()
        axes.plot([1, 2], color=color("blue"))
        axes.set_xlabel("nodes")
        picture = Picture.of(figure, "A plot")
    root = check_svg(picture, 40_000)
    body = picture.themed_svg.split("</style>", 1)[1]
    assert "var(--blue)" in body and not any(light in body for light, _ in COLORS.values())
    assert any(text.text == "nodes" for text in root.iter("{http://www.w3.org/2000/svg}text"))
    with pytest.raises(ValueError, match="color must be one of"):
        color("pink")


def test_theme_leaves_the_text_of_a_plot_alone():
    from matplotlib.figure import Figure

    figure, label = Figure(), f"<b> {color('blue')} in 'DejaVu Sans'"
    figure.text(0, 0, label)
    root = check_svg(Picture.of(figure, "A label"), 40_000)
    assert [text.text for text in root.iter("{http://www.w3.org/2000/svg}text")] == [label]


def test_exported_svg_has_literal_colors_but_keeps_the_users_text():
    from matplotlib.figure import Figure

    figure = Figure()
    figure.text(0, 0, "var(--ink)", color=color("red"))
    picture = Picture.of(figure, "A label")
    assert f"fill: {color('red')}" in picture.svg
    assert picture.svg.count("var(--ink)") == 1
