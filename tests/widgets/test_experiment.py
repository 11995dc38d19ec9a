"""Slider experiments, with and without a kernel."""

import json
import re
import sys

import pytest

from consensus_lab import System, simulate
from consensus_lab.model.notebook.precompute import PRECOMPUTE_VARIABLE
from consensus_lab.protocols import MajorityVote
from consensus_lab.widgets import Experiment, Figure
from consensus_lab.widgets.payloads import get_main_scene


def survivors(nodes, crashes=1):
    return {"<Alive>": 100 * (nodes - crashes) / nodes}


def plot(figure, results):
    figure.subplots().plot(results["Nodes"], results["<Alive>"])


def test_moving_a_slider_shows_the_new_result_or_error():
    def measure(nodes, crashes=1):
        return survivors(nodes if crashes else 0, crashes)

    experiment = Experiment(measure, plot, nodes=[4, 5], crashes=range(3))
    result = experiment.children[-1]
    assert ">75<" in result.value and "marked at Nodes 4. Nodes: 4; 5. &lt;Alive&gt;: 75; 80." in result.value
    experiment.sliders["crashes"].value = 2
    assert ">50<" in result.value and "50; 60." in result.value
    experiment.sliders["crashes"].value = 0
    assert result.value.startswith("ZeroDivisionError")


@pytest.mark.parametrize(
    "measure", [survivors, lambda nodes: Figure(simulate(System(MajorityVote, nodes, {0: "red"})))]
)
def test_interrupted_setting_replaces_the_old_result_with_a_message(measure):
    def interrupt_at_six(nodes, crashes):
        if crashes == 6:
            raise KeyboardInterrupt
        return measure(nodes)

    experiment = Experiment(interrupt_at_six, nodes=[3], crashes=[2, 6])
    before = repr(experiment)
    for _ in range(2):
        experiment.sliders["crashes"].value = 6
        assert experiment.children[-1].value.startswith("Interrupted")
        experiment.sliders["crashes"].value = 2
        assert repr(experiment) == before
        assert "Interrupted" not in getattr(experiment.children[-1], "value", "")


def test_output_to_save_follows_the_sliders_even_to_an_error():
    experiment = Experiment(lambda nodes, groups: {"Size": nodes // groups}, nodes=[12], groups=[1, 0, 2])
    *_, status, _ = experiment.children
    for groups, text in [(0, "ZeroDivisionError"), (2, "Size: 6")] * 2:
        experiment.sliders["groups"].value = groups
        assert f"Groups: {groups}" in status.output["text/html"]
        assert text in status.output["text/html"] and text in status.output["text/plain"]


def test_plot_marks_the_first_slider_in_every_axes():
    figures = []

    def plot_twice(figure, results):
        figures.append(figure)
        figure.subplots(2)

    Experiment(survivors, plot_twice, nodes=[4, 5]).sliders["nodes"].value = 5
    assert [[axes.lines[0].get_xdata()[0] for axes in figure.axes] for figure in figures] == [[4, 4], [5, 5]]


def test_table_replaces_the_plot_without_matplotlib(monkeypatch):
    monkeypatch.setitem(sys.modules, "matplotlib", None)
    experiment = Experiment(survivors, plot, nodes=[4, 5])
    experiment.sliders["nodes"].value = 5
    html = experiment.children[-1].value
    assert ">75<" in html and ">80<" in html.partition("aria-current")[2]
    assert "<img" not in html and "pip install matplotlib" in html


def test_notebook_output_runs_only_the_current_sweep():
    calls = []
    experiment = Experiment(
        lambda **setting: calls.append(setting) or survivors(**setting), nodes=[4, 5], crashes=[1, 2]
    )
    bundle = experiment._repr_mimebundle_()
    assert "application/vnd.jupyter.widget-view+json" in bundle and len(calls) == 2
    assert bundle["text/plain"] == "Nodes: 4, <Alive>: 75\nNodes: 5, <Alive>: 80"
    assert "&lt;Alive&gt;" in bundle["text/html"] and "<Alive>" not in bundle["text/html"]


def test_book_output_has_every_setting(monkeypatch):
    monkeypatch.setenv(PRECOMPUTE_VARIABLE, "1")
    html = Experiment(survivors, nodes=[4, 5], crashes=range(3))._repr_mimebundle_()["text/html"]
    payload = json.loads(re.search("<script.*?>(.*)</script>", html)[1])
    assert [frame["measurements"][0][1] for frame in payload["frames"]] == ["100", "75", "50", "100", "80", "60"]
    assert payload["sliders"][1] == {"label": "Crashes", "options": ["0", "1", "2"], "index": 1}


def simulate_vote(nodes):
    return simulate(System(MajorityVote, nodes, {0: "red"}))


def vote(nodes=2):
    return Figure(simulate_vote(nodes))


def test_moving_a_slider_shows_the_new_ending_in_the_same_widget():
    figures = []

    def record(nodes=2):
        figures.append(vote(nodes))
        return figures[-1]

    experiment = Experiment(record, nodes=[0, 2, 3])
    screen = experiment.children[-1]
    experiment.sliders["nodes"].value = 0
    assert experiment.children[-1].value.startswith("ProtocolError")
    for nodes in 3, 2:
        experiment.sliders["nodes"].value = nodes
        assert experiment.children[-1] is screen
        assert screen.payload["open"]["step"] == len(simulate_vote(nodes))
        assert screen.payload["outcome"] == "Every node decided red."
        assert figures[-2].comm is None


def test_outcome_covers_both_runs_of_a_narrated_figure():
    def compare(nodes):
        run = simulate_vote(nodes)
        return Figure({"Early": run.rewind(1), "Late": run}, moments=[(0, "Before."), ("end", "After.")])

    outcome = Experiment(compare, nodes=[3]).children[-1].payload["outcome"]
    assert outcome.startswith("Early: Nobody has decided yet. Late: Every node decided red")


@pytest.mark.parametrize(
    ("default", "values", "expected"),
    [(7, [4, 5], [4, 5, 7]), (0.75, range(2), [0, 0.75, 1]), (None, [1], [None, 1]), (5, [5, 4], [5, 4])],
)
def test_default_is_added_to_the_values(default, values, expected):
    slider = Experiment(lambda x=default: {"X": x}, x=values).sliders["x"]
    assert [value for _, value in slider.options] == expected
    assert slider.value == default


def test_traceback_of_a_mistake_omits_the_widgets_methods():
    with pytest.raises(ZeroDivisionError) as error:
        Experiment(survivors, nodes=[0])
    assert "experiment.py" not in [entry.path.name for entry in error.traceback]


def test_book_output_has_every_run_and_one_picture(monkeypatch):
    monkeypatch.setenv(PRECOMPUTE_VARIABLE, "1")
    html = Experiment(vote, nodes=[1, 2])._repr_mimebundle_()["text/html"]
    frames = json.loads(re.search("<script.*?>(.*)</script>", html)[1])["frames"]
    assert [get_main_scene(frame["figure"]["entries"][0])["names"] for frame in frames] == [["A"], ["A", "B"]]
    assert html.count("data-alt=") == 1


def test_fallback_describes_the_last_moment_where_the_experiment_rests():
    moments = [("start", "Asked."), ("end", "Agreed.")]
    experiment = Experiment(lambda nodes: Figure(simulate_vote(nodes), moments=moments, still=0), nodes=[3])
    assert "<li>Asked.</li><li><b>Agreed.</b></li>" in experiment._repr_mimebundle_()["text/html"]


def test_result_must_be_measurements_or_a_figure_without_a_plot():
    with pytest.raises(TypeError, match="must return a Figure, or a dict .* got <run: "):
        Experiment(simulate_vote, nodes=[2])
    with pytest.raises(TypeError, match="must return a dict .* got Figure"):
        Experiment(vote, plot, nodes=[2])


@pytest.mark.parametrize(("values", "message"), [({}, "one slider"), ({"nodes": []}, "one value")])
def test_invalid_sliders_are_rejected(values, message):
    with pytest.raises(ValueError, match=message):
        Experiment(survivors, **values)


def count_majority(nodes):
    return {"Majority": nodes // 2 + 1}


@pytest.mark.parametrize(("values", "advice"), [
    ((1, 10, 1), "write [1, 10, 1] for just these, or range(1, 11) to go from 1 to 10"),
    ((1, 9, 2), "range(1, 10, 2)"),
    ((3, 5), "write [3, 5] for just these, or range(3, 6)"),
    ((0.0, 1.0, 0.1), "write [0.0, 1.0, 0.1] for just these, or a range or a longer list"),
    ((1, 5, 0), "write [1, 5, 0]"),
    (5, "write nodes=[5]"),
])  # fmt: skip
def test_values_that_interact_reads_as_a_range_are_refused(values, advice):
    with pytest.raises(ValueError, match=re.escape(advice)):
        Experiment(count_majority, nodes=values)


@pytest.mark.parametrize("values", [(3, 5, 7), (3,), (9, 7, 5, 3), [1, 10, 1], range(2), (False, True)])
def test_other_values_are_taken_as_they_are(values):
    slider = Experiment(count_majority, nodes=values).sliders["nodes"]
    assert [value for _, value in slider.options] == list(values)


def test_measurement_with_a_sliders_label_is_refused():
    with pytest.raises(ValueError, match="can't have a slider's label, got 'Nodes'"):
        Experiment(lambda nodes: {"Nodes": nodes + 1}, nodes=[3, 5])


def test_renamed_measurement_is_shown_as_a_table_but_cannot_be_published(monkeypatch):
    experiment = Experiment(lambda nodes: {"Up": nodes - 1}, plot, nodes=[4, 5])
    html = experiment.children[-1].value
    assert ">Up<" in html and "needs a measurement called &#x27;&lt;Alive&gt;&#x27;" in html
    monkeypatch.setenv(PRECOMPUTE_VARIABLE, "1")
    with pytest.raises(KeyError, match="<Alive>"):
        experiment._repr_mimebundle_()
