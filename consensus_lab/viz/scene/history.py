"""Build the history strip: the table of ballots or logs that a figure shows under its nodes.

The table changes as the run plays, so it is stored as a list of changes to its cells. `ballot_table` and `log_table`
say what each cell shows at each step, and this module keeps the changes. See "History" in ``viz/scene/README.md``.
"""

from collections.abc import Iterable
from typing import Any

from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.scene.ballot_table import BallotTable
from consensus_lab.viz.scene.log_table import has_log, iter_log_cells
from consensus_lab.viz.scene.view_model import Cell, RunViewModel

MAX_BALLOTS = 4  # rows visible at once


def build_history(view_model: RunViewModel) -> JsonObject | None:
    """Return the scene's "history" entry, or None if the run has neither logs nor ballots."""
    if servers := [i for i, cls in enumerate(view_model.system.classes) if has_log(cls)]:
        return {"lines": len(servers) + 1, "changes": _list_changes(iter_log_cells(view_model, servers))}
    table = BallotTable(view_model)
    if not table.ballots:
        return None
    return {
        "lines": min(len(table.ballots), MAX_BALLOTS),
        "columns": ["ballot", *(view_model.names[i] for i in table.acceptors), "outcome"],
        "changes": _list_changes(table.iter_cells()),
    }


def _list_changes(cells: Iterable[Cell]) -> list[list[Any]]:
    """Keep the cells that differ from what their position showed before, as JSON. A final 1 means tentative."""
    changes, shown = [], {}
    for step, row, column, chips, is_tentative in cells:
        if shown.get((row, column), ([], False)) != (chips, is_tentative):
            shown[row, column] = chips, is_tentative
            changes.append([step, row, column, chips, 1] if is_tentative else [step, row, column, chips])
    return changes
