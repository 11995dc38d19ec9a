"""A notebook shows how far a long cell has got, and the finished cell keeps none of it."""

import nbformat
import pytest
from nbformat.v4 import new_code_cell, new_notebook

from consensus_lab import System, explore, fuzz, simulate
from consensus_lab.model import activity
from consensus_lab.model.precompute import PRECOMPUTE_VARIABLE
from consensus_lab.protocols import MajorityVote
from consensus_lab.widgets import Experiment, GraphView
from tools.notebooks import run

VOTE = System(MajorityVote, 3, {0: "red", 1: "blue"})
SET_UP = """
import os
{environment}
from consensus_lab import System, explore, protocols
from consensus_lab.model import activity
activity.INTERVAL = {interval}
vote = System(protocols.MajorityVote, 2, {{0: "red"}})
"""
READER = f"del os.environ[{PRECOMPUTE_VARIABLE!r}]"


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


@pytest.mark.ci
@pytest.mark.parametrize(
    ("environment", "interval", "is_shown"), [(READER, 0, True), (READER, 1000, False), ("", 0, False)]
)
def test_only_a_readers_long_cell_gets_a_line_which_ends_empty(environment, interval, is_shown, tmp_path):
    sources = SET_UP.format(environment=environment, interval=interval), "explore(vote);", "explore(vote); 1 / 0"
    notebook = new_notebook(cells=[new_code_cell(source) for source in sources])
    run(notebook, tmp_path, allow_errors=True)
    nbformat.validate(notebook)
    for cell in notebook.cells[1:]:
        assert [output.data for output in cell.outputs if "data" in output] == [{}] * is_shown
