"""Show a line under a notebook's cell while it is busy with a long search, simulation or experiment.

The line is for a person who is watching. A tool such as nbconvert or nbval would only store it.
"""

import os
import sys
from contextlib import ExitStack
from typing import Any

from consensus_lab.model.notebook.activity import reporting_to
from consensus_lab.model.notebook.precompute import is_precomputing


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
            self._publish({})  # Jupyter would save an empty text, which nbval then expects.
        self._display_id = None

    def _show(self, text: str) -> None:
        # Only a front end with a person behind it offers to answer `input`. JupyterLite's kernel has no other kind.
        is_watched = getattr(self._shell.kernel, "_allow_stdin", True)
        if self._display_id or (is_watched and not _is_output_widget_capturing()):
            self._publish({"text/plain": text})

    def _publish(self, data: dict[str, str]) -> None:
        is_update = self._display_id is not None
        self._display_id = self._display_id or os.urandom(8).hex()
        self._shell.display_pub.publish(data, {}, transient={"display_id": self._display_id}, update=is_update)


def _is_output_widget_capturing() -> bool:
    """Return whether a new line would land in an ``Output`` of ipywidgets, where it could never be updated."""
    module = sys.modules.get("ipywidgets.widgets.widget")
    widgets: Any = module and (module._instances if hasattr(module, "_instances") else module.Widget.widgets)  # 8 or 7
    return any(getattr(widget, "msg_id", "") for widget in list(widgets.values())) if widgets else False


def watch_cells() -> None:
    """If this is a notebook's kernel, show the progress of its cells, starting with the current one."""
    shell = sys.modules["IPython"].get_ipython() if "IPython" in sys.modules else None
    if shell is None or not hasattr(shell, "kernel") or is_precomputing():
        return
    if previous := getattr(shell, "consensus_lab_progress", None):  # The package has been reloaded.
        previous.finish()
        shell.events.unregister("pre_run_cell", previous.start)
        shell.events.unregister("post_run_cell", previous.finish)
    progress = shell.consensus_lab_progress = _CellProgress(shell)
    shell.events.register("pre_run_cell", progress.start)
    shell.events.register("post_run_cell", progress.finish)
    progress.start()
