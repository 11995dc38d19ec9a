"""Run notebook cells in a real kernel."""

from tempfile import TemporaryDirectory

import nbformat
from nbclient import NotebookClient
from traitlets.config import Config


def run_cells(*sources):
    """Run code cells in a new kernel, and return what the last one prints."""
    notebook = nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell(source) for source in sources])
    # Use Unix sockets, because another test could take a TCP port before the kernel binds it.
    with TemporaryDirectory() as folder:
        config = Config({"KernelManager": {"transport": "ipc", "ip": f"{folder}/kernel"}})
        NotebookClient(notebook, config=config).execute()
    return notebook.cells[-1].outputs[0]["text"]
