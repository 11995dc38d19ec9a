"""The implementations that the benchmarks compare do the same work, and the tables report the right ratios."""

import pytest

from benchmarks import explore
from benchmarks.naive import search_naively
from tests.checker.exhaustive.reference_paxos import COUNTS


@pytest.mark.ci
def test_naive_search_matches_reference_count():
    expected = COUNTS[1, 1, "lossy"]
    assert len(search_naively((1, 1))) == explore.run_explore((1, 1))[0] == expected
    assert explore.run_explore((1, 1), True)[0] < expected / 3


def test_search_table_reports_median_ratios():
    seconds = {"Spin": [1.0, 2.0, 3.0], "explore": [2.0, 5.0, 4.0], "TLC": [40.0]}
    lines = explore.format_table(seconds).splitlines()
    assert [line.split()[-1] for line in lines[1:]] == ["0.50", "1.00", "20.00"]
    assert [line.split()[-2] for line in lines[1:4]] == ["2.00", "4.00", "40.00"]
