"""Run code in the Python that the built book uses, whose version may differ from the one that runs the tests."""

from pathlib import Path

from tools import node


def run_in_pyodide(source):
    """Run a script with the repository on its path, and return its output."""
    process = node.run(
        "node",
        "web/scripts/run_in_pyodide.mjs",
        input=source,
        cwd=Path(__file__).resolve().parents[1],
        capture_output=True,
        encoding="utf-8",
    )
    assert process.returncode == 0, process.stderr
    return process.stdout
