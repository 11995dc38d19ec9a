"""Compare scenes and transcripts with stored snapshots."""

import pytest

from tests.viz.scene.snapshots.samples import HERE, RUNS, render_snapshot


@pytest.mark.parametrize("name", RUNS)
def test_run_matches_snapshot(name):
    assert render_snapshot(RUNS[name]()) == (HERE / f"{name}.txt").read_text(encoding="utf-8"), (
        "if you changed a protocol or a scene on purpose, run `python -m tests.viz.scene.snapshots.samples`"
    )


def test_every_snapshot_has_a_sample():
    assert {path.stem for path in HERE.glob("*.txt")} == set(RUNS)
