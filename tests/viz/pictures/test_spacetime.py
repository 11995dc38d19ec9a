"""`plot_run` puts each event at its step and node, and behaves like other functions that draw on axes."""

import io
import sys

import pytest
from hypothesis import given
from matplotlib import pyplot
from matplotlib.colors import to_hex
from matplotlib.figure import Figure

from consensus_lab import (
    Drop,
    Message,
    Node,
    Propose,
    ProtocolError,
    Run,
    Script,
    System,
    explore,
    fuzz,
    never,
    simulate,
    verdict,
)
from consensus_lab.protocols import MajorityVote
from consensus_lab.viz import color, plot_run
from consensus_lab.viz.pictures import spacetime
from consensus_lab.viz.scene.build import build_scene
from tests.model.small import DecidesEach
from tests.widgets.schedules import runs

A, B, C, D = range(4)


class Tell(Message):
    value: str


class Impatient(Node):
    def start(self):
        self.set_timer("give up", 10)

    def propose(self, value):
        for node in B, C, D:
            self.send(node, Tell(value))

    def receive(self, sender, message):
        self.decide(message.value)

    def timeout(self, name):
        self.decide("blue")


def build_eventful_run():
    script = Script(System(Impatient, 4, {A: "red"}, crashes=1, restarts=1, losses=1, timeouts=1))
    script.propose(A, "red").deliver(A, B).apply(Drop(script.undelivered[0]))
    return script.crash(D).fire(C, "give up").restart(D).run


def plot(run):
    return plot_run(run, Figure().add_subplot())


def read_legend(ax):
    handles, labels = ax.get_legend_handles_labels()
    return dict(zip(labels, handles))


def test_events_are_marked_at_their_step_and_node():
    marks = read_legend(plot(build_eventful_run()))
    expected = {
        "proposal": [[1, A]],
        "decides red": [[2, B]],
        "lost message": [[3, C]],
        "crash": [[4, D]],
        "timeout": [[5, C]],
        "decides blue": [[5, C]],
        "restart": [[6, D]],
    }
    assert {label: marks[label].get_offsets().round().tolist() for label in expected} == expected
    assert to_hex(marks["decides red"].get_facecolor()[0]) == color("red")


def test_only_a_delivered_message_reaches_its_receiver():
    ax = plot(build_eventful_run())
    delivered, lost, in_flight = (text for text in ax.texts if text.arrow_patch)
    assert (delivered.xyann, delivered.xy) == ((1, A), (2, B))
    assert lost.xy[1] < C and in_flight.xy[1] < D


def test_deliveries_and_violations_are_labeled_at_their_steps():
    labels = {text.get_text(): text.xy[0] for text in plot(build_eventful_run()).texts if not text.arrow_patch}
    assert labels == {"Tell": 2, "Agreement violated": 5}, "nobody has asked about Validity"


VOTE = System(MajorityVote, 3, {A: "red", B: "blue"})
AVOIDS_BLUE = never(lambda c: c[C].vote == "blue", name="C avoids blue")


def test_lost_and_undelivered_messages_are_labeled():
    assert [text.get_text() for text in plot(build_eventful_run()).texts].count("Tell") == 3


def find_label(ax, text):
    [step] = [label.xy[0] for label in ax.texts if label.get_text() == text]
    return step


@pytest.mark.parametrize(
    "check",
    [
        explore,
        fuzz,
        pytest.param(
            lambda _, **options: verdict(MajorityVote, 3, crashes=0, **options), marks=pytest.mark.ci, id="verdict"
        ),
    ],
)
def test_counterexample_to_a_users_property_is_marked(check):
    run = check(VOTE, properties=[AVOIDS_BLUE]).results[AVOIDS_BLUE.name].run
    assert find_label(plot(run), "“C avoids blue” violated") == len(run)


def test_run_that_has_no_properties_of_its_own_is_checked_for_those_given():
    run = simulate(System(MajorityVote, 3, {B: "blue"}))
    step = next(step for step, c in enumerate(run.configurations) if c[C].vote == "blue")
    for each in run, Run.from_json(run.to_json()):
        ax = plot_run(each, Figure().add_subplot(), properties=[AVOIDS_BLUE])
        assert find_label(ax, "“C avoids blue” violated") == step
    with pytest.raises(ProtocolError, match="properties"):
        plot_run(run, properties=AVOIDS_BLUE)


@pytest.mark.parametrize(("ids", "name"), [(True, "B (id 1)"), (False, "B")])
def test_rows_have_ids_if_the_scene_asks_for_them(monkeypatch, ids, name):
    monkeypatch.setattr(spacetime, "build_scene", lambda run, **options: build_scene(run, **options) | {"ids": ids})
    assert plot(build_eventful_run()).get_yticklabels()[B].get_text() == name


def test_quiet_violation_is_not_marked(monkeypatch):
    run = build_eventful_run()
    scene = build_scene(run)
    for verdict_row in scene["properties"]:
        verdict_row["quiet"] = verdict_row["name"] != "Agreement"
    monkeypatch.setattr(spacetime, "build_scene", lambda *_, **__: scene)
    assert [text.get_text() for text in plot(run).texts if "violated" in text.get_text()] == ["Agreement violated"]


def test_new_figure_is_created_only_without_axes():
    pyplot.switch_backend("agg")
    run = Run(System(MajorityVote, 3))
    before = pyplot.get_fignums()
    settings = pyplot.rcParams.copy()
    left, right = Figure().subplots(1, 2)
    assert plot_run(run, ax=right) is right
    assert right.has_data() and not left.has_data() and pyplot.get_fignums() == before
    ax = plot_run(run)
    assert pyplot.get_fignums() == [*before, ax.figure.number] and pyplot.rcParams == settings
    pyplot.close(ax.figure)


@pytest.mark.ci
@given(runs())
def test_any_run_has_an_arrow_for_each_message(run):
    ax = plot(run)
    ax.figure.savefig(io.BytesIO(), format="svg")
    assert sum(text.arrow_patch is not None for text in ax.texts) == len(run.message_records)


def test_names_and_values_are_not_read_as_formulas():
    run = simulate(System(MajorityVote, 2, {A: "$^$"}, names=["$_$", "B"]))
    plot(run).figure.savefig(io.BytesIO(), format="svg")  # An invalid formula would raise ValueError.


def test_errors_say_what_to_do(monkeypatch):
    system = System(MajorityVote, 3)
    with pytest.raises(ProtocolError, match="run must be a Run, got .* simulate"):
        plot_run(system)
    monkeypatch.setitem(sys.modules, "matplotlib", None)
    with pytest.raises(ModuleNotFoundError, match="pip install matplotlib"):
        plot_run(Run(system))


def test_second_decision_is_drawn():
    run = Run(System(DecidesEach, 1), [Propose(A, "red"), Propose(A, "blue")])
    marks = {each.get_label(): each.get_offsets().tolist() for each in plot_run(run, Figure().subplots()).collections}
    assert marks["decides red"] == [[1, A]] and marks["decides blue"] == [[2, A]]
