"""Export a stage as a single self-contained HTML file.

The page holds the widget's element, the text of each JavaScript module in ``window.consensusLab``, and ``mount.js``,
which imports the modules from there. It has no Python, so only the recorded runs play.
"""

import re
from base64 import b64decode
from html import escape
from urllib.parse import quote

from consensus_lab.widgets.base import SHARED, BaseWidget, read_bundle, stylesheet_names

MODULES = (  # in every page, in any order
    SHARED, "stage", "inspector", "moves", "legend", "links", "export_menu", "svg_export", "presentation", "lazy_mount",
)  # fmt: skip
MOUNT_SETTINGS = '{"modules":{}}'  # in the book, this lists the URLs of modules; here there is nothing to fetch
OPTIONAL_MODULES = {"code": "code", "annotation": "counterexample", "history": "history"}  # scene key -> module
SVG_DATA_URL = re.compile(r'"data:image/svg\+xml;base64,([\w+/=]+)"')
PAGE = """<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>{title}</title><link rel="icon" href="data:,">
<style>body {{ margin: 0 auto; max-width: 1000px; padding: 0 8px; font: 16px/1.5 system-ui, sans-serif }}
@media (prefers-color-scheme: dark) {{ body {{ background: #14181e; color: #e9edf1 }} }}
{style}</style>
<main>{stage}</main>
<script>window.consensusLab = {sources}</script>
<script>{mount}</script>
</html>
"""


def _percent_encode_svg(match: re.Match[str]) -> str:
    """Shrink a quoted SVG data URL by replacing base64 with percent-encoding.

    The result is single-quoted, so the SVG's many double quotes need no escaping.
    """
    svg = quote(b64decode(match[1]).decode(), safe=' !$()*+,/:;<=>@[]"')
    return f"'data:image/svg+xml,{svg}'"


def render_standalone_html(stage: BaseWidget) -> str:
    """Return an HTML page containing a stage with its styles and scripts."""
    payload = dict(stage.static_payload)  # the widget's data, for a page without a kernel
    payload.pop("source", None)  # the protocol's code, which only the book's Python worker could run
    own_modules = stage.kind, *stage.needs  # the widget's main module, and those that it starts with
    modules = dict.fromkeys((*MODULES, *own_modules, *_list_optional_modules(stage)))  # no duplicates
    sources = ",".join(f"{name}:{_quote_js(read_bundle(f'{name}.js'))}" for name in modules)
    return PAGE.format(
        title=escape(repr(stage)),
        style="".join(read_bundle(f"{name}.css") for name in stylesheet_names(*own_modules)),
        stage=SVG_DATA_URL.sub(_percent_encode_svg, stage.render_html(payload)),
        sources=_escape_script(f"{{{sources}}}"),
        mount=read_bundle("mount.js").replace("SETTINGS", MOUNT_SETTINGS),
    )


def _list_optional_modules(stage: BaseWidget) -> list[str]:
    """Return the modules that some scene of the stage has a use for. A scene is one run, as JSON."""
    keys: set[str] = set()
    for entry in stage.payload["entries"]:  # one for each system or run that the stage was given
        for scenes in entry["seeds"]:  # for each seed, the run and any branches of it
            keys.update(*scenes)
    return [module for key, module in OPTIONAL_MODULES.items() if key in keys]


def _quote_js(text: str) -> str:
    """Return a JavaScript string literal. Single quotes need fewer escapes in minified code."""
    return "'" + re.sub(r"['\\]", r"\\\g<0>", text).replace("\n", "\\n") + "'"


def _escape_script(text: str) -> str:
    """Escape the characters that could close a ``<script>`` element or break a string literal."""
    return re.sub("[<\u2028\u2029]", lambda match: f"\\u{ord(match[0]):04x}", text)
