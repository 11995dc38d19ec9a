"""A notebook shows how far a long cell has got, and the finished cell keeps none of it."""

import pytest
from jupyter_client.manager import run_kernel

from consensus_lab import System, explore, fuzz, simulate
from consensus_lab.model.notebook import activity
from consensus_lab.model.notebook.precompute import PRECOMPUTE_VARIABLE
from consensus_lab.protocols import MajorityVote
from consensus_lab.widgets import Experiment, GraphView

VOTE = System(MajorityVote, 3, {0: "red", 1: "blue"})
SET_UP = """
import os
{environment}
from consensus_lab import System, explore, protocols
from consensus_lab.model.notebook import activity
activity.INTERVAL = {interval}
vote = System(protocols.MajorityVote, 2, {{0: "red"}})
"""
READER = f"os.environ.pop({PRECOMPUTE_VARIABLE!r}, None)"


@pytest.fixture
def lines(monkeypatch):
    monkeypatch.setattr(activity, "INTERVAL", 0)
    lines = []
    with activity.reporting_to(lines.append):
        yield lines


def count_runs(nodes):
    return {"Runs": len([simulate(System(MajorityVote, nodes, {0: "red"}), seed) for seed in range(3)])}


def test_searches_report_their_counts(lines):
    graph = explore(VOTE)
    assert any(line.endswith(f", {len(graph):,} configurations…") for line in lines)
    fuzz(VOTE, schedules=5)
    assert lines[-1].endswith(", 5 of 5 schedules…")


def test_drawing_and_exporting_a_graph_report_too(lines):
    graph = explore(VOTE)
    GraphView(graph)
    graph.to_networkx()
    for verb in "drawn", "read", "linked":
        assert any(f"100 of {len(graph)} configurations {verb}" in line for line in lines)


def test_experiment_reports_its_setting_and_its_runs(lines):
    Experiment(count_runs, nodes=[2, 3])
    assert any(line.endswith(", setting 2 of 2, 6 runs simulated…") for line in lines)


def test_slider_shows_its_progress_until_it_has_a_result(lines):
    experiment = Experiment(lambda nodes, seed: count_runs(nodes), nodes=[2, 3], seed=[0, 1])
    shown = []
    experiment._status.observe(lambda change: shown.append(change.new), "progress")
    experiment.sliders["seed"].value = 1
    assert shown[-1] == "" and "6 runs simulated" in shown[-2]


def test_callers_own_progress_replaces_the_reports(lines):
    fuzz(VOTE, schedules=5, progress=lambda done, left: lines.append(done))
    assert 5 in lines and not any("schedules" in str(line) for line in lines)


def test_nothing_is_reported_from_inside_a_handler(lines):
    class Nested(MajorityVote):
        def propose(self, value):
            self.decide(bool(explore(VOTE).results["Agreement"]))

    assert simulate(System(Nested, 1, {0: "red"})).decisions == {0: True}
    assert lines and not any("configurations" in line for line in lines)


def test_quick_job_gets_no_report_after_slow_imports(monkeypatch):
    clock, lines = [0], []
    monkeypatch.setattr(activity, "monotonic", lambda: clock[0])
    with activity.reporting_to(lines.append):
        for now in 5, 5.5, 7:
            clock[0] = now
            assert lines == []
            simulate(VOTE)
    assert lines and lines[0].startswith("Working for 7 s")


def read_displays(sources, is_watched):
    """Run some cells, and return the data that the last one displays or updates."""
    messages = []
    with run_kernel(kernel_name="python3") as client:
        for source in sources:
            messages.clear()
            client.execute_interactive(source, output_hook=messages.append, allow_stdin=is_watched, timeout=120)
    displays = [each for each in messages if each["msg_type"].endswith("display_data")]
    return [(each["msg_type"], each["content"]["data"]) for each in displays]


@pytest.mark.ci
@pytest.mark.parametrize("before", ["pass", "import consensus_lab, importlib; importlib.reload(consensus_lab)"])
@pytest.mark.parametrize("source", ["explore(vote);", "explore(vote); 1 / 0"])
def test_watched_cell_gets_one_line_which_ends_without_data(before, source):
    set_up = SET_UP.format(environment=READER, interval=0)
    displays = read_displays([set_up, before, source], is_watched=True)
    assert [kind for kind, _ in displays].count("display_data") == 1 and displays[-1] == ("update_display_data", {})


@pytest.mark.ci
@pytest.mark.parametrize(("environment", "interval", "source", "is_watched"), [
    (READER, 0, "explore(vote);", False),
    (READER, 1000, "explore(vote);", True),
    (f"os.environ[{PRECOMPUTE_VARIABLE!r}] = '1'", 0, "explore(vote);", True),
    (READER, 0, "import ipywidgets\nwith ipywidgets.Output(): explore(vote)", True),
])  # fmt: skip
def test_any_other_cell_gets_no_line(environment, interval, source, is_watched):
    assert read_displays([SET_UP.format(environment=environment, interval=interval), source], is_watched) == []
