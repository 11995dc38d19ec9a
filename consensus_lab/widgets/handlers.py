"""Write the Python side of a widget: read its requests, and build the scenes that it draws.

Importing this module registers the library's own request handlers. It doesn't need anywidget.
"""

import consensus_lab.widgets.graph_requests  # noqa: F401
from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.scene.compression import pack
from consensus_lab.viz.scene.enabled_events import event_to_request
from consensus_lab.viz.scene.scene import build_scene
from consensus_lab.widgets.dispatch import Context, dispatch, handle_json, handler
from consensus_lab.widgets.findings import build_entry, explain_run
from consensus_lab.widgets.parsing import read_event, read_int, read_manual_steps, read_prefix
from consensus_lab.widgets.stage_requests import apply_with_random_choices

__all__ = [
    "Context", "JsonObject", "apply_with_random_choices", "build_entry", "build_scene", "dispatch", "event_to_request",
    "explain_run", "handle_json", "handler", "pack", "read_event", "read_int", "read_manual_steps", "read_prefix",
]  # fmt: skip
