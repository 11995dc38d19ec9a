"""Tests for the compiled engine under Pyodide in Chromium."""

import pytest

from tests.browser import ROOT
from tests.checker.exploration.reference_paxos import COUNTS

PAXOS = (ROOT / "tests" / "checker" / "exploration" / "reference_paxos.py").read_text(encoding="utf-8")
SEARCH = f"""{PAXOS}
import json
from consensus_lab import ProtocolError, explore
from consensus_lab.checker.exploration.engine import selection
from consensus_lab.checker.exploration.engine import wasm_host

def search(engine):
    graph = explore(paxos_system(1, 1, "lossy"), reduce=False, engine=engine)
    return graph.engine, len(graph), str(graph)

hidden = wasm_host.WASM_PATH.with_name("elsewhere.wasm")
wasm_host.WASM_PATH.rename(hidden)
selection.SWITCH_THRESHOLD = 500
without = search("auto")
try:
    error_message = search("compiled")
except ProtocolError as error:
    error_message = str(error)
hidden.rename(wasm_host.WASM_PATH)
json.dumps([without, error_message, search("auto"), search("compiled")])
"""
RUN = """
async ({ wheel, memory, code }) => {
  const source = `onmessage = async ({ data: { origin, wheel, memory, code } }) => {
    try {
      const { loadPyodide } = await import(origin + "/_static/pyodide/pyodide.mjs");
      const snapshot = (await fetch(origin + memory)).body.pipeThrough(new DecompressionStream("gzip"));
      const _loadSnapshot = new Response(snapshot).arrayBuffer();
      const python = await loadPyodide({ indexURL: origin + "/_static/pyodide/", _loadSnapshot });
      python.unpackArchive(await (await fetch(origin + wheel)).arrayBuffer(), "wheel");
      postMessage(JSON.parse(python.runPython("import json\\\\n" + code)));
    } catch (error) {
      postMessage({ failed: String(error) });
    }
  }`;
  const worker = new Worker(URL.createObjectURL(new Blob([source], { type: "text/javascript" })), { type: "module" });
  worker.postMessage({ origin: location.origin, wheel, memory, code });
  const { data } = await new Promise((done) => (worker.onmessage = done));
  worker.terminate();
  return data;
}
"""


@pytest.fixture
def python(site, book, page):
    """Return a function that runs code in Pyodide with the book's wheel and decodes its JSON result."""
    page.goto(f"{site}/book/glossary.html")
    files = {
        name: f"/_static/{path.name}"
        for name, kind in [("wheel", "whl"), ("memory", "memory")]
        for path in (book / "_static").glob(f"consensus_lab-*.{kind}")
    }

    def run(code):
        result = page.evaluate(RUN, {**files, "code": code})
        assert "failed" not in result, result["failed"]
        return result

    return run


@pytest.mark.slow
def test_compiled_engine_matches_python_fallback(python):
    without, error_message, auto, compiled = python(SEARCH)
    assert [engine for engine, *_ in (without, auto, compiled)] == ["python", "compiled", "compiled"]
    assert without[1] == COUNTS[1, 1, "lossy"] and without[1:] == auto[1:] == compiled[1:]
    assert 'engine="compiled": engine.wasm was not built' in error_message
