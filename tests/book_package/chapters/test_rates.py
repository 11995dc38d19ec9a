"""The experiments' plots and their error bars."""

import pytest
from matplotlib.figure import Figure

from consensus_book.chapters.rates import compute_interval, percent, plot_measurements


@pytest.mark.parametrize(
    ("percent", "runs", "interval"), [(50, 100, (40.38, 59.62)), (0, 20, (0, 16.11)), (100, 20, (83.89, 100))]
)
def test_wilson_interval(percent, runs, interval):
    assert compute_interval(percent, runs) == pytest.approx(interval, abs=0.01)


def draw(results, **options):
    return plot_measurements(Figure(), {"Timeout": [1, 2]} | results, **options)


@pytest.mark.parametrize("runs", [20, 200])
def test_rate_and_its_bar_come_from_the_number_of_runs(runs):
    ax = draw({"Odd (%)": [percent(seed % 2 for seed in range(runs)), percent([False] * runs)]})
    assert (ax.get_xlabel(), ax.get_ylabel(), list(ax.lines[0].get_ydata())) == ("Timeout", "Odd (%)", [50, 0])
    assert tuple(ax.collections[0].get_segments()[0][:, 1]) == compute_interval(50, runs)


def test_axis_covers_the_data_and_a_count_gets_no_bar():
    assert draw({"Runs": [10, 20]}, include=(0, 100)).get_ylim() == pytest.approx((-4, 104))
    ax = draw({"Runs": [10, 710], "Note": ["a", "b"]}, include=(0, 100))
    assert ax.get_ylim()[1] > 710 and not ax.collections and len(ax.lines) == 1


def test_percentage_of_no_runs_is_refused():
    with pytest.raises(ValueError, match="at least one run"):
        percent([])
