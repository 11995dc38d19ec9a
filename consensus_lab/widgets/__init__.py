"""Interactive widgets for notebooks, each a thin Python class with an ES module.

- `figure`: `Figure`, a run with captions.
- `experiment`: `Experiment`, a function with sliders.
- `requests`: the Python that answers a click.
- `stage` and `graph_view`: the explorer of a run, and of a state graph.

All of them build on `base`, and `display` chooses one for a cell's value. The other modules are helpers that they
share. The widgets are imported on first use, so that the request handlers can run in the browser without anywidget.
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
