"""Run notebook cells in a real kernel."""

import nbformat

from tools.notebooks import run


def run_cells(*sources):
    """Run code cells in a new kernel, and return what the last one prints."""
    notebook = nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell(source) for source in sources])
    run(notebook, ".")
    return notebook.cells[-1].outputs[0]["text"]
