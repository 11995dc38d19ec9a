"""Tests for rich display in notebooks."""

import pytest
from IPython.core.interactiveshell import InteractiveShell

from consensus_lab import System, explore, simulate, verdict
from consensus_lab.protocols import Coordinator, MajorityVote

SYSTEM = System(MajorityVote, 2, {0: "red", 1: "blue"})
CASES = {
    "a system": (SYSTEM, "stage"),
    "a run": (simulate(SYSTEM, seed=1), "stage"),
    "a state graph": (explore(SYSTEM), "state_graph"),
    "a verdict": (verdict(Coordinator), "stage"),
}


@pytest.fixture(scope="module")
def display():
    """Return a function that formats a value with IPython and returns its MIME bundle."""
    formatter = InteractiveShell().display_formatter
    return lambda value: formatter.format(value)[0]


@pytest.mark.parametrize("name", CASES)
def test_value_displays_as_widget(display, name, monkeypatch):
    value, kind = CASES[name]
    shown = []
    monkeypatch.setattr("IPython.display.display", lambda output, **_: shown.append(output))
    data = display(value)
    if hasattr(value, "results"):
        report, data = shown
        assert report == {"text/plain": str(value.results)}
    assert f'data-widget="{kind}"' in data["text/html"] and "run this cell again" in data["text/html"]
    assert data["text/plain"] == repr(value) and "application/vnd.jupyter.widget-view+json" in data


def test_report_without_counterexample_displays_as_text(display, monkeypatch):
    report, shown = verdict(Coordinator, crashes=0), []
    monkeypatch.setattr("IPython.display.display", lambda output, **_: shown.append(output))
    display(report)
    assert shown == [{"text/plain": str(report)}]


def test_falls_back_to_text_without_widgets(display, monkeypatch):
    def missing(name):
        raise ImportError(name)

    monkeypatch.setattr("consensus_lab.import_module", missing)
    assert display(SYSTEM) == {"text/plain": repr(SYSTEM)}


def test_large_run_displays_as_text(display):
    run = simulate(System(MajorityVote, 30, {i: "red" for i in range(30)}), seed=1, max_events=1_500)
    assert len(run) > 1_000 and list(display(run)) == ["text/plain"]
