"""Space-time diagrams, state graphs and matplotlib pictures."""

import io
import re
import subprocess
import sys
import xml.etree.ElementTree as ET
from contextlib import redirect_stdout

import pytest
from hypothesis import given

from consensus_lab import Crash, Restart, Run, System, constant, simulate
from consensus_lab.protocols import MajorityVote, RotatingCoordinator, Synod, TieBreakVote
from consensus_lab.viz import Picture, draw_run
from consensus_lab.viz.pictures.spacetime import draw_scene
from consensus_lab.viz.pictures.style import COLORS, color, style
from consensus_lab.viz.scene.build import build_scene
from tests.widgets.schedules import runs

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


@given(runs())
def test_arbitrary_run_renders(run):
    check_svg(draw_run(run), 25_000)


def test_axis_shows_simulated_time():
    run = simulate(System(MajorityVote, 3, {0: "red"}), delay=constant(2.5))
    svg = draw_run(run).svg
    assert re.findall(r'class="step mid"[^>]*>([^<]*)<', svg) == ["0", "2.5", "5"] and ">time<" in svg


def test_svg_is_valid_xml_for_any_name():
    names = ["a\x00b\x1f", "<b>&\ufffe", "--", "]]>"]
    run = simulate(System(TieBreakVote, 4, {0: "re\x07d", 3: "b<&\"'\uffff"}, names=names), seed=1)
    check_svg(draw_run(run), 25_000)


def test_run_figure_text_and_alt_text():
    system = System(TieBreakVote, 5, {0: "red", 4: "blue"}, network="lossy")
    candidates = (
        simulate(system, seed=seed, faults=[(1.6, Crash(2)), (3.0, Restart(2))], loss=0.06) for seed in range(200)
    )
    run = next(run for run in candidates if "Agreement" in run.violations)
    picture = draw_run(run, "A late vote")
    root = check_svg(picture, 25_000)
    texts = ["".join(text.itertext()) for text in root.iter("{http://www.w3.org/2000/svg}text")]
    assert texts[:2] == ["A late vote", "TieBreakVote, 5 nodes, lossy network"]
    assert any(text.startswith(f"Agreement violated at step {run.violations['Agreement'].step}:") for text in texts)
    crashed = ("C crashes at step", "C restarts at step", "lost.")
    for phrase in ("A late vote. Space-time diagram of TieBreakVote, 5 nodes on a lossy network", *crashed):
        assert phrase in picture.alt
    for phrase in ("A proposes red and E proposes blue.", "decides blue at step"):
        assert phrase in picture.alt
    assert draw_run(run, "A late vote").svg == picture.svg


def test_long_run_is_cropped():
    run = simulate(System(MajorityVote, 9, {i: "abcde"[i % 5] for i in range(9)}), seed=1)
    picture = draw_run(run)
    assert f"of {len(run)}" in picture.svg
    check_svg(picture, 25_000)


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
        color("green")


def test_theme_leaves_the_text_of_a_plot_alone():
    from matplotlib.figure import Figure

    figure, label = Figure(), f"<b> {color('blue')} in 'DejaVu Sans'"
    figure.text(0, 0, label)
    root = check_svg(Picture.of(figure, "A label"), 40_000)
    assert [text.text for text in root.iter("{http://www.w3.org/2000/svg}text")] == [label]


def test_exported_svg_has_literal_colors_but_keeps_the_users_text():
    picture = draw_run(simulate(System(MajorityVote, 3, {0: "red"})), "var(--ink)")
    assert f"stroke:{color('red')}" in picture.svg
    assert picture.svg.count("var(--ink)") == 1


def test_empty_run_renders():
    assert "Nobody decides" in draw_run(Run(System(MajorityVote, 3))).alt


def test_ballots_and_chosen_value_are_shown():
    picture = draw_run(simulate(System(Synod, 3, {0: "red", 1: "blue"}), seed=1))
    assert ">Prepare 1A<" in picture.svg and ">Prepare 1B<" in picture.svg
    assert picture.alt.endswith("Ballot 1B chooses blue at step 9.")


def test_timeouts_ignored_messages_and_fields_are_labeled():
    run = simulate(System(RotatingCoordinator, 3, {0: "red", 1: "blue"}), delay=constant(7), until=7)
    svg = draw_scene(build_scene(run), fields=[["round", "role"]] * 3, roles=["", "", "idle"], focus=[0]).svg
    for text in ("times out", "ignored", "round 1, coordinator", "round 2", "idle", "Estimate round 1 red"):
        assert f">{text}<" in svg
    assert ">Estimate round 2" not in svg
