"""Make nbval follow a cell that clears or updates its outputs, as the kernel's client does when they are stored."""

from collections.abc import Callable
from typing import Any

OUTPUTS = "display_data", "error", "execute_result", "stream"

Message = dict[str, Any]


def follow_displays(cell: Any, get_message: Callable[..., Message]) -> Callable[..., Message]:
    """Wrap the function with which nbval reads a `cell`'s messages, to apply the two kinds that it ignores."""
    displays: list[tuple[str, int]] = []  # each display ID, with the index of an output that has it
    clears_on_output = False

    def clear() -> None:
        nonlocal clears_on_output
        clears_on_output = False
        cell.test_outputs.clear()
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
            if kind in OUTPUTS and display_id:
                displays.append((display_id, len(cell.test_outputs)))
            if kind not in ("clear_output", "update_display_data"):
                return message

    return get_next
