"""Show a line under a notebook's cell while it is busy with a long search, simulation or experiment."""

import os
import sys
from contextlib import ExitStack
from typing import Any

from consensus_lab.model.activity import reporting_to
from consensus_lab.model.precompute import is_precomputing


class _CellProgress:
    """The line of the cell that is running. It is added with the first report, and emptied when the cell ends."""

    def __init__(self, shell: Any) -> None:
        self._shell = shell
        self._cell = ExitStack()
        self._display_id: str | None = None

    def start(self, _info: object = None) -> None:
        self.finish()  # JupyterLite doesn't announce the end of a cell that awaits.
        self._cell.enter_context(reporting_to(self._show))

    def finish(self, _result: object = None) -> None:
        self._cell.close()
        if self._display_id:
            self._publish({})
        self._display_id = None

    def _show(self, text: str) -> None:
        self._publish({"text/plain": text})

    def _publish(self, data: dict[str, str]) -> None:
        is_update = self._display_id is not None
        self._display_id = self._display_id or os.urandom(8).hex()
        self._shell.display_pub.publish(data, {}, transient={"display_id": self._display_id}, update=is_update)


def watch_cells() -> None:
    """If this is a notebook's kernel, show the progress of its cells, starting with the current one."""
    shell = sys.modules["IPython"].get_ipython() if "IPython" in sys.modules else None
    if shell is None or not hasattr(shell, "kernel") or is_precomputing():
        return
    progress = _CellProgress(shell)
    shell.events.register("pre_run_cell", progress.start)
    shell.events.register("post_run_cell", progress.finish)
    progress.start()
