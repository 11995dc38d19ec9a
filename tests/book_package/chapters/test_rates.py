"""The experiments' error bars."""

import pytest

from consensus_book.chapters.rates import compute_interval


@pytest.mark.parametrize(
    ("percent", "runs", "interval"), [(50, 100, (40.38, 59.62)), (0, 20, (0, 16.11)), (100, 20, (83.89, 100))]
)
def test_wilson_interval(percent, runs, interval):
    assert compute_interval(percent, runs) == pytest.approx(interval, abs=0.01)
