"""Interactive widgets for notebooks, each a thin Python class with an ES module.

Start with `base`, which all of them build on, and `dispatch`, which answers their requests. Then, by widget:

- `stage` and `figure` share `run_widget` and `payloads`. `stage_requests` changes their runs, with `parsing`.
- `stage` explains a report with `counterexamples`.
- `figure` uses `figure_options` and `recording`, and narrates with `moments`, `conditions` and `focus`.
- `experiment` uses `measurements`, `experiment_frames` and `precompute`.
- `graph_view` has `graph_requests`.

`display` chooses the widget for a cell's value. The widgets are imported on first use, so that the request handlers can
run in the browser without anywidget.
"""

from importlib import import_module
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from consensus_lab.widgets.experiment.experiment import Experiment as Experiment
    from consensus_lab.widgets.figure.figure import Figure as Figure
    from consensus_lab.widgets.figure.moments import Moment as Moment
    from consensus_lab.widgets.graph_view import GraphView as GraphView
    from consensus_lab.widgets.stage import Stage as Stage

_MODULES = {
    "Experiment": "experiment.experiment",
    "Figure": "figure.figure",
    "Moment": "figure.moments",
    "Stage": "stage",
    "GraphView": "graph_view",
}
__all__ = list(_MODULES)  # pyright: ignore[reportUnsupportedDunderAll]


def __getattr__(name: str) -> Any:
    if name not in _MODULES:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    return getattr(import_module(f"{__name__}.{_MODULES[name]}"), name)


def __dir__() -> list[str]:
    return [*globals(), *__all__]
