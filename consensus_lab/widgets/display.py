"""Choose the widget that shows a system, run, report or state graph when it is the last value of a notebook's cell.

Those classes lie below the widgets, so they reach `build_mime_bundle` through a hook in `model.notebook.rich_display`.
"""

from typing import Any

from consensus_lab.checker.exhaustive.state_graph import StateGraph
from consensus_lab.checker.results import Report
from consensus_lab.model.run import Run
from consensus_lab.model.system import System
from consensus_lab.widgets.base import BaseWidget
from consensus_lab.widgets.graph_view import GraphView
from consensus_lab.widgets.stage import Stage

# Larger objects are displayed as text.
MAX_EVENTS = 1_000
MAX_CONFIGURATIONS = 10_000


def build_mime_bundle(value: object) -> tuple[dict[str, Any], dict[str, Any]] | None:
    """Return the MIME bundle and metadata for a value, or None if it has no widget or is too large."""
    widget = _create_widget(value)
    if widget is None:
        return None
    data, metadata = widget._repr_mimebundle_()
    return data | {"text/plain": repr(value)}, metadata


def _create_widget(value: object) -> BaseWidget[Any] | None:
    match value:
        case StateGraph() if len(value) <= MAX_CONFIGURATIONS:
            return GraphView(value)
        case System():
            return Stage(Run(value), about="Nothing has happened yet. Choose the first event.")
        case Report() if 0 < sum(map(len, value.counterexamples.values())) <= MAX_EVENTS:
            return Stage(value)
        case Run() if len(value) <= MAX_EVENTS:
            return Stage(value)
    return None
