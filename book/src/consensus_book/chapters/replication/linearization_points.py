"""A puzzle: pick an instant within each operation, so that a single server would give the same answers.

The timeline follows Herlihy and Wing (1990), section 1, https://doi.org/10.1145/78969.78972.
"""

from collections.abc import Mapping, Sequence
from itertools import combinations, permutations
from typing import Any

from consensus_lab.checker import Operation
from consensus_lab.model.text import show
from consensus_lab.viz import Picture
from consensus_lab.viz.figures.glyphs import draw_text, render_svg
from consensus_lab.viz.figures.style import FONT, SLOTS
from consensus_lab.widgets.base import BaseWidget

MAX_OPERATIONS = 6  # every order is computed in advance
BUSY, IDLE = 20, 6  # the distance between two events, depending on whether an operation is under way
STYLES = f".cl-bars text{{font:13px {FONT};fill:var(--ink)}}.cl-bars rect{{fill:var(--ink-3)}}"


class LinearizationPoints(BaseWidget):
    """A puzzle in which the reader places a point in each operation's bar, and sees what one server would answer.

    Parameters
    ----------
    histories : mapping of str to sequence of Operation
        The histories to choose from, by title. Each has one to six operations, which take time and have returned.
    machine : object
        The single server, as for `consensus_lab.checker.linearize`.

    Raises
    ------
    ValueError
        If a history is empty or too long, or has a pending or instantaneous operation.

    Examples
    --------
    >>> from consensus_lab.protocols.state_machines import Read, RegisterMachine, Write
    >>> history = [Operation("Ada", Write("red"), "red", 0, 2), Operation("Grace", Read(), "red", 1, 3)]
    >>> LinearizationPoints({"Overlap": history}, RegisterMachine())
    LinearizationPoints(2 operations)
    """

    kind, heading = "linearization_points", "The operations"
    bundle = "book"

    def __init__(self, histories: Mapping[str, Sequence[Operation]], machine: Any) -> None:
        puzzles = [{"title": title, **_build_puzzle(history, machine)} for title, history in histories.items()]
        self._history = next(iter(histories.values()))
        super().__init__(payload={"histories": puzzles})

    def __repr__(self) -> str:
        return f"LinearizationPoints({len(self._history)} operations)"

    @property
    def picture(self) -> Picture:
        """The bars of the first history, without any points."""
        puzzle, body = self.payload["histories"][0], ""
        scale = 400 / puzzle["length"]
        for row, (op, bar) in enumerate(zip(self._history, puzzle["bars"])):
            x, y, width = round(10 + scale * bar["start"]), 20 + 44 * row, round(scale * (bar["end"] - bar["start"]))
            body += draw_text(x, y, f"{op.client}: {show(op.command)} → {show(op.answer)}", "")
            body += f'<rect x="{x}" y="{y + 7}" width="{width}" height="8" rx="4"/>'
        svg = render_svg("cl-bars", 560, 44 * len(puzzle["bars"]), STYLES, body)
        return Picture(svg, f"A timeline with a bar for each operation. {'. '.join(self.transcript.splitlines())}.")

    @property
    def transcript(self) -> str:
        """The operations of the first history, one per line."""
        return "\n".join(map(str, self._history))


def _build_puzzle(history: Sequence[Operation], machine: Any) -> dict[str, Any]:
    """Lay out the bars, and replay every order that points within them can have."""
    if not 0 < len(history) <= MAX_OPERATIONS:
        raise ValueError(f"a history must have 1 to {MAX_OPERATIONS} operations, got {len(history)}; use linearize")
    spans = []
    for op in history:
        if op.returned is None or op.is_instant:
            raise ValueError(f"each operation must return after it is invoked, got {op}; use linearize")
        spans.append((op.invoked, op.returned))
    times = sorted({time for span in spans for time in span})
    x = {times[0]: 0}
    for before, time in zip(times, times[1:]):
        x[time] = x[before] + (BUSY if any(start < time <= end for start, end in spans) else IDLE)
    bars = [
        {"client": str(op.client), "start": x[start], "end": x[end], "label": _label(op.command, op.answer)}
        for op, (start, end) in zip(history, spans)
    ]
    orders = {
        "".join(map(str, order)): _replay([history[i] for i in order], machine)
        for order in permutations(range(len(history)))
        if all(spans[i][0] < spans[j][1] for i, j in combinations(order, 2))
    }
    return {"length": x[times[-1]], "bars": bars, "orders": orders, "values": [*zip(SLOTS, range(len(SLOTS)))]}


def _replay(order: Sequence[Operation], machine: Any) -> dict[str, Any]:
    """Return what a single server does with each operation, and whether it gives the clients' answers."""
    state, steps, mistakes = machine.initial, [], []
    for op in order:
        state, answer = machine.apply(state, op.command)
        slot = SLOTS.index(state) if state in SLOTS else "none"
        steps.append({"label": _label(op.command, answer), "slot": slot, "isWrong": answer != op.answer})
        if answer != op.answer:
            mistakes.append(f"In this order, {op.client} would get “{show(answer)}” instead of “{show(op.answer)}.”")
    return {"steps": steps, "verdict": [*mistakes, "Every answer matches, so this history is linearizable."][0]}


def _label(command: object, answer: object) -> list[Any]:
    """Return chips for a command and its answer, which is left out if it only repeats the argument."""
    name, _, argument = show(command).partition(" ")
    result = [] if show(answer) == argument else [{"word": "→"}, show(answer)]
    return [{"word": name}, *argument.split(), *result]
