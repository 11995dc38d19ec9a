"""Build the book and serve it as soon as its pages exist: ``python -m tools.preview PORT [--watch]``."""

import argparse
import subprocess
import sys
import threading
import time
from contextlib import suppress

from tools.build import SITE, build, list_sources
from tools.cache import ROOT
from tools.serve import Handler, create_server

STEPS = "tools.bootstrap", "tools.build"
POLL_SECONDS = 0.5
RELOAD_URL = "/_reload.js"  # The pages' policy blocks inline scripts.
RELOAD_SCRIPT = b"""\
setInterval(async () => {
  const response = await fetch(location.pathname, { method: "HEAD" }).catch(() => null);
  const modified = response?.ok && Date.parse(response.headers.get("Last-Modified"));
  if (modified > Date.parse(document.lastModified)) location.reload();
}, 1000);
"""


class ReloadingHandler(Handler):
    """A handler that adds a script to the book's pages, which reloads them after each build."""

    def send_head(self):
        if self.path == RELOAD_URL:
            return self.send_bytes(RELOAD_SCRIPT, {"Content-Type": "text/javascript"})
        return super().send_head()

    def read_text(self, path):
        is_page = path.endswith(".html") and self.path.startswith("/book/")
        return super().read_text(path) + (f'<script src="{RELOAD_URL}"></script>'.encode() if is_page else b"")


def read_modification_times():
    """Return when each source last changed. The bundles are left out, since the build writes them."""
    try:
        return {path: path.stat().st_ctime_ns for path in list_sources() if path.parent.name != "bundles"}
    except FileNotFoundError:  # An editor is replacing a file.
        return {}


def rebuild():
    """Build in new processes, so that edits to the tools also take effect."""
    for module in STEPS:
        if subprocess.run([sys.executable, "-m", module], cwd=ROOT).returncode:
            return print("The build failed, so the browser doesn't show your edit.", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("port", type=int)
    parser.add_argument("--watch", action="store_true", help="rebuild after each edit, and reload open pages")
    options = parser.parse_args()

    server = create_server(SITE, options.port, ReloadingHandler if options.watch else Handler)
    serving = threading.Thread(target=server.serve_forever, daemon=True)
    address = f"Consensus Lab is at http://127.0.0.1:{server.server_port}/ (press Ctrl-C to stop)"

    def start_serving():
        serving.start()
        print(address, flush=True)

    built = read_modification_times()
    try:
        build(start_serving)
    except SystemExit as error:
        if not serving.is_alive():
            raise
        print(f"{error}\nThe pages work, but JupyterLite doesn't.\n{address}", flush=True)
    while options.watch:
        time.sleep(POLL_SECONDS)
        if (current := read_modification_times()) != built:
            built = current
            rebuild()
            print(address, flush=True)
    serving.join()


if __name__ == "__main__":
    with suppress(KeyboardInterrupt):
        main()
