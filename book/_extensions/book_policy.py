"""Give every page a Content-Security-Policy that blocks requests to other origins.

The Pyodide worker is created from a Blob URL, so it inherits the policy, and so does the reader's code. Static hosts
can't set headers, hence the ``<meta>`` element. JupyterLite is left out: it loads matplotlib from Pyodide's CDN, and
its kernel is a worker with a URL of its own, which only a header could restrict.
"""

import base64
import hashlib
import re
from html.parser import HTMLParser
from pathlib import Path

OWN = "'self' file:"  # Browsers disagree about what 'self' means for a page opened from disk.
POLICY = (
    "default-src 'none'; "
    f"script-src {OWN} 'wasm-unsafe-eval' 'unsafe-hashes'{{hashes}}; "
    f"style-src {OWN} 'unsafe-inline'; img-src {OWN} data:; font-src {OWN} data:; connect-src {OWN}; "
    f"worker-src blob:; form-action {OWN}; base-uri 'none'"
)
# The theme's onclick attributes and script links. Every page allows all, because the search page parses the others.
EVENT_HANDLERS = ("toggleFullScreen()", "window.print()", "javascript:SphinxHighlight.hideSearchWords()")
TAG = '<meta http-equiv="Content-Security-Policy" content="{}" />'
# The charset must be within the first kilobyte, so the policy goes after it, in place of an earlier build's.
POSITION = re.compile(rf"(<meta charset=[^>]*>|\A(?!.*<meta charset=))(?:{TAG.format('[^>]*')})?", re.DOTALL)


class InlineScripts(HTMLParser):
    """Collect the source of a page's inline scripts."""

    def __init__(self, html):
        super().__init__()
        self.sources, self.is_in_script = [], False
        self.feed(html)

    def handle_starttag(self, tag, attrs):
        self.is_in_script = tag == "script" and dict(attrs).get("type") in (None, "module", "text/javascript")

    def handle_data(self, data):
        if self.is_in_script:
            self.sources.append(data)

    def handle_endtag(self, tag):
        self.is_in_script = False


def add_policy(html):
    """Return a page with a policy that allows the inline scripts that it has now, and no others."""
    digests = {hashlib.sha256(source.encode()).digest() for source in (*EVENT_HANDLERS, *InlineScripts(html).sources)}
    hashes = "".join(f" 'sha256-{base64.b64encode(digest).decode()}'" for digest in sorted(digests))
    return POSITION.sub(lambda match: match[1] + TAG.format(POLICY.format(hashes=hashes)), html, count=1)


def write_policies(app, exception):
    if exception or app.builder.format != "html":
        return
    root = Path(app.outdir)
    for path in root.rglob("*.html"):
        if path.relative_to(root).parts[0] not in ("lite", "_static"):
            path.write_text(add_policy(path.read_text(encoding="utf-8")), encoding="utf-8")


def setup(app):
    app.connect("build-finished", write_policies, priority=950)
    return {"parallel_read_safe": True, "parallel_write_safe": True}
