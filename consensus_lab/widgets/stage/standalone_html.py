"""Export a stage as a single self-contained HTML file.

The page holds the widget's element, its bundle and the page host. It has no Python, so only the recorded runs play.
"""

import json
from html import escape
from typing import Any

from consensus_lab.widgets.base import BaseWidget, read_bundle, read_styles

PAGE = """<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>{title}</title><link rel="icon" href="data:,">
<style>body {{ margin: 0 auto; max-width: 1000px; padding: 0 8px; font: 16px/1.5 var(--sans) }}
@media (prefers-color-scheme: dark) {{ body {{ background: #14181e; color: #e9edf1 }} }}
{style}</style>
<main>{stage}</main>
<script>{script}consensusLab.page.start({site})</script>
</html>
"""


def render_standalone_html(stage: BaseWidget, **overrides: Any) -> str:
    """Return an HTML page containing a widget with its styles and scripts. `overrides` replace keys of its payload."""
    payload = stage.static_payload | overrides  # the widget's data, for a page without a kernel
    payload.pop("source", None)  # the protocol's code, which only the book's Python worker could run
    return PAGE.format(
        title=escape(repr(stage)),
        style=read_styles(stage.bundle),
        stage=stage.render_html(payload),
        script=read_bundle(f"{stage.bundle}.js") + read_bundle("page.js"),
        site=json.dumps({"bundles": {stage.kind: stage.bundle}}),
    )
