"""nbval compares what a compressed payload contains, since each implementation of zlib writes different bytes."""

import base64
import json
import re
import zlib

import nbformat
import pytest

from tests.subprocesses import run_nbval
from tools.notebooks import BOOK
from tools.payloads import decompress_payloads


def pack(data, level):
    return base64.b64encode(zlib.compress(json.dumps(data).encode(), level)).decode()


def test_payloads_are_compared_by_their_contents_at_any_depth():
    def render(text, level):
        return f'<script type="application/zlib">{pack({"packed": pack([text], level)}, level)}</script>'

    assert render("red", 0) != render("red", 9)
    assert decompress_payloads(render("red", 0)) == decompress_payloads(render("red", 9))
    assert decompress_payloads(render("red", 9)) != decompress_payloads(render("blue", 9))


@pytest.mark.slow
def test_nbval_accepts_other_bytes_but_not_a_figure_that_has_lost_its_narration(tmp_path):
    notebook = nbformat.read(BOOK / "intro.ipynb", as_version=4)
    cell = next(cell for cell in notebook.cells if "Figure(" in cell.source)
    data = cell.outputs[0].data
    packed = re.search('zlib">([^<]+)', data["text/html"])[1]
    other = base64.b64encode(zlib.compress(zlib.decompress(base64.b64decode(packed)), 1)).decode()
    data["text/html"] = data["text/html"].replace(packed, other)
    path = tmp_path / "intro.ipynb"
    nbformat.write(notebook, path)
    assert other != packed and run_nbval(path).returncode == 0

    cell.source = cell.source.replace("crash(C)", "crash(B)", 1)
    nbformat.write(notebook, path)
    result = run_nbval(path)
    assert "1 failed" in result.stdout and "Cell outputs differ" in result.stdout
