"""Make nbval follow a cell that clears or updates its outputs, as the kernel's client does when they are stored."""

from collections.abc import Callable
from copy import copy
from typing import Any, NamedTuple

OUTPUTS = "display_data", "error", "execute_result", "stream"

Message = dict[str, Any]


class LiveDisplay(NamedTuple):
    """An output that a later cell may still update, so that it can be compared only at the notebook's end."""

    display_id: str
    cell: Any
    output: Any
    stored: Any


def follow_displays(cell: Any, get_message: Callable[..., Message], live: list[LiveDisplay]) -> Callable[..., Message]:
    """Wrap the function with which nbval reads a `cell`'s messages, to apply the two kinds that it ignores.

    `live` has the displays of the notebook's earlier cells, and gets this one's.
    """
    displays: list[tuple[str, int]] = []  # each display ID, with the index of an output that has it
    clears_on_output = False

    def clear() -> None:
        nonlocal clears_on_output
        clears_on_output = False
        cell.test_outputs.clear()
        displays.clear()

    def postpone() -> None:
        """Add the cell's displays to `live`, and let them pass for now."""
        indices = [index for index, output in enumerate(cell.test_outputs) if output.output_type != "stream"]
        stored = dict(zip(indices, (output for output in cell.cell.outputs if output.output_type != "stream")))
        for display_id, index in displays:
            if "data" in stored.get(index, ()) and cell.options["check"]:
                live.append(LiveDisplay(display_id, cell, copy(cell.test_outputs[index]), stored[index]))
                cell.test_outputs[index]["data"] = stored[index]["data"]
        displays.clear()

    def get_next(*args: Any, **options: Any) -> Message:
        nonlocal clears_on_output
        while True:
            message = get_message(*args, **options)
            kind, content = message["msg_type"], message["content"]
            display_id = (content.get("transient") or {}).get("display_id")
            if kind == "clear_output" and content["wait"]:
                clears_on_output = True
            elif kind == "clear_output" or (kind in OUTPUTS and clears_on_output):
                clear()
            for known_id, index in displays:
                if known_id == display_id:
                    cell.test_outputs[index]["data"] = content["data"]
            for display in live:
                if display.display_id == display_id:
                    display.output["data"] = content["data"]
            if kind == "status" and content["execution_state"] == "idle" and displays:
                postpone()
            if kind in OUTPUTS and display_id:
                displays.append((display_id, len(cell.test_outputs)))
            if kind not in ("clear_output", "update_display_data"):
                return message

    return get_next


def compare_displays(live: list[LiveDisplay]) -> None:
    """Raise nbval's error for the first display that has ended up unlike the stored one."""
    for _, cell, output, stored in live:
        if not cell.compare_outputs([output], [stored]):
            cell.raise_cell_error("Cell outputs differ", "\n".join(cell.comparison_traceback))
