"""Run benchmarks in Pyodide in Chromium, measuring the CPU time of all browser processes."""

import base64
import io
import os
import zipfile
from contextlib import contextmanager
from pathlib import Path

from playwright.sync_api import sync_playwright

from tests.browser import CHROMIUM_FLAGS, PYODIDE, serve_directory
from tools.install_browser import find_chromium
from tools.serve import Handler

ROOT = Path(__file__).resolve().parent.parent
SOURCE_PATTERNS = (
    "consensus_lab/**/*.py",
    "consensus_lab/**/*.wasm",
    "benchmarks/*.py",
    "tests/*.py",
    "tests/checker/exploration/*.py",
)
START_WORKER = """async (archive) => {
  const source = `onmessage = async ({ data: { url, archive } }) => {
    const { loadPyodide } = await import(url + "pyodide.mjs");
    const python = await loadPyodide({ indexURL: url });
    python.unpackArchive(Uint8Array.from(atob(archive), (character) => character.charCodeAt(0)), "zip");
    onmessage = ({ data }) => {
      try {
        postMessage(String(python.runPython(data)));
      } catch (error) {
        postMessage("failed: " + error);
      }
    };
    postMessage("ready");
  }`;
  const worker = new Worker(URL.createObjectURL(new Blob([source], { type: "text/javascript" })), { type: "module" });
  window.callWorker = async (message) => {
    const response = new Promise((resolve) => (worker.onmessage = ({ data }) => resolve(data)));
    worker.postMessage(message);
    return response;
  };
  return window.callWorker({ url: location.origin + "/", archive });
}"""


@contextmanager
def start_pyodide():
    """Yield a function that runs Python code in Pyodide and returns its result and CPU seconds."""
    with serve_directory(PYODIDE, Handler) as url, sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=find_chromium(playwright), args=CHROMIUM_FLAGS)
        page = browser.new_page()
        page.goto(f"{url}/package.json")
        page.evaluate(START_WORKER, archive_sources())

        def run(code):
            start = measure_cpu_time()
            result = page.evaluate("(code) => callWorker(code)", code)
            if result.startswith("failed: "):
                raise RuntimeError(result)
            return result, measure_cpu_time() - start

        yield run
        browser.close()


def archive_sources():
    """Return the source files as a base64-encoded zip archive."""
    archive = io.BytesIO()
    with zipfile.ZipFile(archive, "w") as file:
        for path in sorted({path for pattern in SOURCE_PATTERNS for path in ROOT.glob(pattern)}):
            file.write(path, path.relative_to(ROOT))
    return base64.b64encode(archive.getvalue()).decode()


def measure_cpu_time():
    """Return the total CPU seconds used by this process's live descendants."""
    children, seconds = {}, {}
    for stat in Path("/proc").glob("[0-9]*/stat"):
        try:
            fields = stat.read_text().rpartition(")")[2].split()
        except OSError:  # The process has exited.
            continue
        pid = int(stat.parent.name)
        children.setdefault(int(fields[1]), []).append(pid)
        seconds[pid] = (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")
    descendants = list(children.get(os.getpid(), ()))
    for pid in descendants:  # The list grows during iteration.
        descendants += children.get(pid, ())
    return sum(seconds[pid] for pid in descendants)
