"""Overlays are discovered automatically, so adding one takes a single new file."""

from pathlib import Path

import pytest

from consensus_lab import Crash, Restart, System, simulate
from consensus_lab.protocols import MajorityVote, Synod
from consensus_lab.viz.scene import overlays
from consensus_lab.viz.scene.overlay import Overlay
from consensus_lab.viz.scene.scene import build_scene

EXAMPLES_DIR = str(Path(__file__).parent / "example_overlays")
RUN = simulate(System(MajorityVote, 3, {0: "red"}), seed=1, faults=[(1.2, Crash(2)), (6.0, Restart(2))])


@pytest.fixture
def example_overlay(monkeypatch):
    monkeypatch.setattr(overlays, "__path__", [*overlays.__path__, EXAMPLES_DIR])


def test_discovered_overlay_contributes_to_scene(example_overlay):
    data = build_scene(RUN)
    assert list(overlays.discover_overlays()) == ["ballots", "crashes", "logs", "rounds"]
    (begin, end) = [k for k, step in enumerate(data["steps"], 1) if step["kind"] in ("crash", "restart")]
    assert data["crashes"] == {"down": [[2, begin, end]], "lines": 1}
    assert [view["crashes"] for view in data["nodes"]] == [0, 0, 0]
    assert data["steps"][begin - 1]["set"]["2"]["crashes"] == 1
    assert data["steps"][end - 1]["caption"].endswith(f"It was down for {end - begin} steps.")


def test_unregistered_overlay_is_absent():
    data = build_scene(RUN)
    assert "crashes" not in data and "It was down" not in data["steps"][-1]["caption"]


def test_empty_overlay_adds_no_data(example_overlay):
    fault_free = simulate(System(MajorityVote, 3, {0: "red"}), seed=1)
    data = build_scene(fault_free)
    assert "crashes" not in data and not any("crashes" in view for view in data["nodes"])


def test_overlays_combine(example_overlay):
    faults = [(1.2, Crash(2)), (6.0, Restart(2))]
    data = build_scene(simulate(System(Synod, 3, {0: "red"}, network="lossy"), seed=1, faults=faults, until=20.0))
    assert {"ballots", "crashes", "tags"} <= data.keys() and "logs" not in data


def test_overlay_must_implement_supports():
    class Bare(Overlay):
        pass

    with pytest.raises(NotImplementedError, match="Bare must implement supports"):
        Bare.supports(())
