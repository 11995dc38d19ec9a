"""Draw the messages of a space-time diagram as arrows from one lifeline to another.

A delivered message is solid. It ends in an arrowhead, or in a bar if it is ignored or rejected. Any other is dashed and
stops partway: at a cross if it is lost, or at a ring if it is still in flight. To keep the SVG small, all the pieces
with the same style and color are joined into one path.
"""

from collections import defaultdict
from collections.abc import Iterator
from math import atan2, hypot

from consensus_lab.viz.pictures.glyphs import CROSS, draw_arrowhead, find_slot, get_slot_class
from consensus_lab.viz.pictures.spacetime_layout import Layout
from consensus_lab.viz.scene.types import MessageRow, Scene, Step

# The fraction of the way that an undelivered arrow goes:
LOST_AT = 0.58
IN_FLIGHT_AT = 0.72
BAR_RADIUS = 5

Paths = defaultdict[int | None, str]  # path data, by palette slot


def draw_messages(scene: Scene, layout: Layout) -> str:
    """Return the SVG elements for the messages that are in flight at some point in the window."""
    arrows = _Arrows(scene, layout)
    for message in scene["messages"]:
        if message.sent <= layout.last and (message.end is None or message.end > layout.first):
            arrows.add(message)
    return "".join(arrows.iter_elements())


class _Arrows:
    def __init__(self, scene: Scene, layout: Layout) -> None:
        self._steps = scene["steps"]
        self._slots = dict(scene["values"])
        self._layout = layout
        self._solid: Paths = defaultdict(str)
        self._dashed: Paths = defaultdict(str)
        self._heads: Paths = defaultdict(str)
        self._rings: Paths = defaultdict(str)
        self._crosses_and_bars = ""

    def add(self, message: MessageRow) -> None:
        layout = self._layout
        slot = find_slot(self._slots, message.value)
        x0 = layout.x(message.sent)
        y0 = layout.y(message.sender)
        dx = layout.find_end_x(message) - x0
        dy = layout.y(message.receiver) - y0
        length = hypot(dx, dy) or 1

        def locate(fraction: float) -> tuple[float, float]:
            return round(x0 + dx * fraction, 1), round(y0 + dy * fraction, 1)

        end = layout.find_end(message)
        if end is None:
            x, y = locate(IN_FLIGHT_AT)
            self._dashed[slot] += f"M{x0} {y0}L{x} {y}"
            self._rings[slot] += f"M{x} {y}h.01"
        elif message.fate == "drop":
            x, y = locate(LOST_AT)
            self._dashed[slot] += f"M{x0} {y0}L{x} {y}"
            self._crosses_and_bars += CROSS.format(x, y)
        else:
            arrival = self._steps[end - 1]
            x, y = locate(1 - _get_clearance(arrival) / length)
            self._solid[slot] += f"M{x0} {y0}L{x} {y}"
            if "stopped" in arrival:  # The bar is at a right angle to the arrow.
                bar_x = round(BAR_RADIUS * dy / length, 1)
                bar_y = round(BAR_RADIUS * (0 - dx) / length, 1)  # `-dx` could print as -0.0
                self._crosses_and_bars += f"M{x} {y}m{-bar_x} {-bar_y}l{2 * bar_x} {2 * bar_y}"
            else:
                self._heads[slot] += draw_arrowhead(slot, x, y, atan2(dy, dx))

    def iter_elements(self) -> Iterator[str]:
        for slot in sorted({*self._solid, *self._dashed}, key=lambda slot: (slot is None, slot)):
            color = get_slot_class(slot)
            for css_class, paths in ("arrow", self._solid), ("arrow open", self._dashed), ("tip", self._heads):
                if slot in paths:
                    yield f'<path class="{css_class} {color}" d="{paths[slot]}"/>'
            if rings := self._rings.get(slot):
                yield f'<path class="end {color}" d="{rings}"/><path class="end2" d="{rings}"/>'
        if self._crosses_and_bars:
            yield f'<path class="cross" d="{self._crosses_and_bars}"/>'


def _get_clearance(arrival: Step) -> float:
    """Return how far short of the lifeline an arrow stops, to leave room for the marker of its step."""
    if arrival.get("mark") == "vote":
        return 9.5
    if arrival.get("mark") == "decide":
        return 12
    return 8 if "stopped" in arrival else 4
