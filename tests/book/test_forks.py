"""A reader can fork every figure, using only the classes that the page's Python has."""

import base64
import json
import re
import zlib

import pytest

from tests.pyodide import run_in_pyodide
from tools.notebooks import NOTEBOOKS

PAYLOAD = re.compile(r'data-widget="figure"[^>]*><script type="application/(\w+)">(.*?)</script>')
FIGURE_NOTEBOOKS = [path for path in NOTEBOOKS if r"data-widget=\"figure" in path.read_text(encoding="utf-8")]
REPLAY = """
import json
from consensus_book.handlers import handle_request_json

for payload in json.loads(PAYLOADS):
    for entry in payload["entries"]:
        run = entry["seeds"][0][0]["run"]
        request = json.dumps({"type": "moves", "run": run, "at": len(run["events"])})
        if error := json.loads(handle_request_json(request, payload.get("source", ""))).get("error"):
            print(entry["title"], error)
"""


def read_payloads(path):
    for cell in json.loads(path.read_text(encoding="utf-8"))["cells"]:
        for output in cell.get("outputs", ()):
            for encoding, text in PAYLOAD.findall("".join(output.get("data", {}).get("text/html", ""))):
                yield json.loads(text if encoding == "json" else zlib.decompress(base64.b64decode(text)))


@pytest.mark.parametrize("path", FIGURE_NOTEBOOKS, ids=lambda path: path.stem)
def test_figures_replay_in_pyodide(path):
    payloads = list(read_payloads(path))
    assert payloads
    assert run_in_pyodide(f"PAYLOADS = {json.dumps(payloads)!r}{REPLAY}") == ""
