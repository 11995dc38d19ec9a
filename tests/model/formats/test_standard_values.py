"""Amounts of money, dates and UUIDs can be saved and drawn, and a link can't abuse them."""

import json
from datetime import UTC, date, datetime, time, timedelta, timezone
from decimal import Decimal
from uuid import UUID

import pytest

from consensus_lab import ProtocolError, Run, System, simulate
from consensus_lab.protocols import MajorityVote
from consensus_lab.viz.scene.build import build_scene

VALUES = [
    *map(Decimal, ["9.90", "-0", "1e1000", "-Infinity"]),
    date(2026, 1, 31),
    time(9, 30, tzinfo=UTC),
    datetime(2026, 1, 1),
    datetime(2026, 1, 1, 2, 3, 4, 5, timezone(timedelta(hours=-5), "EST"), fold=1),
    timedelta(microseconds=-1),
    timedelta.max,
    UUID(int=2**128 - 1),
]


@pytest.mark.parametrize("value", VALUES, ids=str)
def test_value_is_drawn_and_saved_exactly(value):
    run = simulate(System(MajorityVote, 2, {0: value}))
    assert str(value) in build_scene(run)["steps"][0]["caption"]
    loaded = Run.from_json(run.to_json())
    assert loaded == run and repr(loaded.decisions[1]) == repr(value)


@pytest.mark.parametrize(
    "data",
    [
        *({"decimal": [item]} for item in ["1e999999999", "1e-999999999", "0." + "1" * 1001, "NaN", "sNaN", "x", 0.1]),
        {"decimal": []},
        {"fraction": ["1e9", None]},
        {"date": [2026, 2, 30]},
        {"datetime": ["2026-01-01T00:00:00", "UTC", 0]},
        {"time": [1, None, 0]},
        {"timedelta": [10**15, 0, 0]},
        {"timezone": [{"timedelta": [2, 0, 0]}]},
        {"uuid": [1]},
        {"uuid": [None, "sixteen letters."]},
    ],
)
def test_invalid_or_huge_value_is_refused(data):
    text = Run(System(MajorityVote, 2, {0: "red"})).to_json()
    with pytest.raises(ProtocolError, match=r"not a valid value|1,000 digits|nan is not allowed"):
        Run.from_json(text.replace('"red"', json.dumps(data)))


def test_decimal_that_could_not_be_loaded_is_not_saved():
    with pytest.raises(ProtocolError, match="must fit in 1,000 digits"):
        Run(System(MajorityVote, 2, {0: Decimal("1e1001")})).to_json()
