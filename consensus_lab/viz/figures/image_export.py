"""Export the stage as a PNG, SVG or animated GIF, using matplotlib and Pillow."""

from __future__ import annotations

import io
import re
from math import cos, hypot, pi, sin
from textwrap import fill
from typing import TYPE_CHECKING, Any

from consensus_lab.viz._types import JsonObject, Point
from consensus_lab.viz.figures.spacetime import compute_states, compute_times
from consensus_lab.viz.figures.style import HATCHES, SLOTS, color, get_line_color, style
from consensus_lab.viz.scene.text import BIDI_ISOLATES

if TYPE_CHECKING:
    from matplotlib.axes import Axes
    from matplotlib.figure import Figure

SIZE, DPI = (7.2, 6.6), 150  # SIZE is in inches
GIF_DPI, FRAMES_PER_STEP, FRAME_MS, LAST_FRAME_MS = 80, 3, 200, 2_500
NODE_RADIUS, RING_RADIUS = 0.16, 1.0
LANE_OFFSET = 0.06  # separates messages that travel in opposite directions
MIN_LABEL_DISTANCE = 0.2
UNDELIVERED_DURATION = 1.0  # virtual time for which an undelivered message stays visible
INVALID_XML = re.compile("[^\t\n\r -\ud7ff\ue000-\ufffd\U00010000-\U0010ffff]")
MAX_LABELED = 12  # labels are omitted when more messages are in flight
CAPTION_WIDTH = 76  # characters


def render_image(data: dict[str, Any], step: int, image_format: str) -> bytes:
    """Render a scene after `step` steps as "svg" or "png"."""
    with style({"svg.hashsalt": "consensus-lab"}):
        figure = _FrameRenderer(data).draw(step)
        file = io.BytesIO()
        metadata = {"Date": None} if image_format == "svg" else {"Software": None}
        figure.savefig(file, format=image_format, dpi=DPI, facecolor="white", transparent=False, metadata=metadata)
    if image_format == "svg":  # node names may contain characters that XML forbids
        return INVALID_XML.sub("\ufffd", file.getvalue().decode()).encode()
    return file.getvalue()


def render_gif(data: dict[str, Any]) -> bytes:
    """Render all steps of a scene as a looping GIF."""
    from PIL import Image

    images = []
    with style():
        renderer = _FrameRenderer(data)
        for k in range(FRAMES_PER_STEP * len(data["steps"]) + 1):
            canvas: Any = renderer.draw(k / FRAMES_PER_STEP, GIF_DPI).canvas
            pixels = Image.frombuffer("RGBA", canvas.get_width_height(), canvas.buffer_rgba())
            images.append(pixels.convert("RGB").quantize(128, Image.Quantize.FASTOCTREE))
    file = io.BytesIO()
    durations = [*[FRAME_MS] * (len(images) - 1), LAST_FRAME_MS]
    images[0].save(file, "GIF", save_all=True, append_images=images[1:], duration=durations, loop=0)
    return file.getvalue()


class _FrameRenderer:
    def __init__(self, data: JsonObject) -> None:
        self.data, self.states, self.times = data, compute_states(data), compute_times(data)
        self.slots, n = dict(data["values"]), len(data["names"])
        self.names = [name.strip(BIDI_ISOLATES) for name in data["names"]]  # matplotlib would draw them
        self.positions = [
            (RING_RADIUS * 1.25 * sin(2 * pi * i / n), RING_RADIUS * cos(2 * pi * i / n)) for i in range(n)
        ]

    def draw(self, position: float, dpi: int = DPI) -> Figure:
        """Draw the frame at a fractional step number; 2.5 is halfway between steps 2 and 3."""
        from matplotlib.backends.backend_agg import FigureCanvasAgg
        from matplotlib.figure import Figure

        figure = Figure(SIZE, dpi=dpi, facecolor="white")
        canvas = FigureCanvasAgg(figure)
        figure.set_layout_engine("none")
        ring, timeline = figure.add_axes((0, 0.36, 1, 0.6)), figure.add_axes((0.04, 0.08, 0.93, 0.27))
        k = min(int(position), len(self.states) - 1)
        after = self.times[min(k + 1, len(self.times) - 1)]
        now = self.times[k] + (position - k) * (after - self.times[k])
        for axes in (ring, timeline):
            axes.axis("off")
        self._draw_ring(ring, k, now)
        self._draw_timeline(timeline, now)
        caption = f"{k}. {self.data['steps'][k - 1]['caption']}" if k else "Nothing has happened yet."
        figure.text(0.03, 0.95, self.data["title"], weight="bold", fontsize=12)
        figure.text(0.5, 0.02, fill(caption, CAPTION_WIDTH), ha="center", fontsize=10.5)
        canvas.draw()
        return figure

    def _draw_ring(self, axes: Axes, k: int, now: float) -> None:
        from matplotlib.patches import Circle

        axes.set(xlim=(-2.1, 2.1), ylim=(-1.45, 1.45), aspect="equal")
        self._draw_messages(axes, now)
        for (x, y), name, view in zip(self.positions, self.names, self.states[k]):
            slot, state = self.slots.get(view["value"], -1), view["state"]
            filled = slot >= 0 and state in ("voted", "decided")
            options = {"facecolor": color(SLOTS[slot]), "hatch": HATCHES[slot]} if filled else {"facecolor": "white"}
            edge = color(get_line_color(slot)) if filled else color("ink-3")
            dashed = {"linestyle": (0, (3, 3))} if state == "crashed" else {}
            axes.add_patch(Circle((x, y), NODE_RADIUS, linewidth=0, zorder=3, **options))
            axes.add_patch(Circle((x, y), NODE_RADIUS, fill=False, edgecolor=edge, linewidth=1.5, zorder=4, **dashed))
            if state == "decided":
                axes.add_patch(Circle((x, y), NODE_RADIUS + 0.045, fill=False, edgecolor=edge, linewidth=1.8, zorder=4))
            box = {"boxstyle": "circle,pad=.15", "facecolor": color(SLOTS[slot]), "linewidth": 0} if filled else None
            ink = "white" if filled and slot != 2 else color("ink")
            axes.text(x, y, name[:3], ha="center", va="center", weight="bold", color=ink, bbox=box, zorder=5)
            below = -1 if y < 0.2 else 1
            axes.text(
                x, y + below * (NODE_RADIUS + 0.15), view["status"], ha="center", va="center", fontsize=9.5, zorder=5
            )

    def _draw_messages(self, axes: Axes, now: float) -> None:
        in_flight = [row for row in self.data["messages"] if self.times[row[4]] <= now < self._get_arrival_time(row)]
        labels: list[tuple[float, float]] = []
        for row in reversed(in_flight):  # when labels overlap, the newest message wins
            sender, receiver, label, value, sent, *_ = row
            (x0, y0), (x1, y1) = self._find_endpoints(sender, receiver)
            progress = min((now - self.times[sent]) / (self._get_arrival_time(row) - self.times[sent]), 1)
            length = hypot(x1 - x0, y1 - y0) or 1
            across, down = abs(x1 - x0) / length, abs(y1 - y0) / length
            half_width, half_height = 0.05 + 0.023 * len(label), 0.09
            reach = (
                min(half_width / max(across, 1e-9), half_height / max(down, 1e-9)) + 0.1
            )  # label center to arrow tip
            begin = min(NODE_RADIUS + half_width * across + half_height * down + reach, 0.5 * length)
            end = length - 1.2 * NODE_RADIUS
            fraction = (begin + progress * (end - begin)) / length
            x, y = x0 + (x1 - x0) * fraction, y0 + (y1 - y0) * fraction
            ink = color(get_line_color(self.slots[value])) if value in self.slots else color("ink-2")
            arrow = {"arrowstyle": "-|>", "color": ink, "linewidth": 1.3, "shrinkA": 0, "shrinkB": 0}
            axes.annotate("", (x, y), (x0, y0), arrowprops=arrow, zorder=1)
            back = reach / length
            center = x - (x1 - x0) * back, y - (y1 - y0) * back
            if len(in_flight) <= MAX_LABELED and all(
                hypot(center[0] - u, center[1] - v) > MIN_LABEL_DISTANCE for u, v in labels
            ):
                box = {"boxstyle": "round,pad=.25,rounding_size=.6", "facecolor": ink, "linewidth": 0}
                axes.text(*center, label, ha="center", va="center", fontsize=8, color="white", bbox=box, zorder=2)
                labels.append(center)

    def _find_endpoints(self, sender: int, receiver: int) -> tuple[Point, Point]:
        """Return a message's endpoints, shifted right to avoid oncoming messages."""
        (x0, y0), (x1, y1) = self.positions[sender], self.positions[receiver]
        length = hypot(x1 - x0, y1 - y0) or 1
        aside, along = LANE_OFFSET * (y1 - y0) / length, LANE_OFFSET * (x1 - x0) / length
        return (x0 + aside, y0 - along), (x1 + aside, y1 - along)

    def _get_arrival_time(self, row: list[Any]) -> float:
        end = row[5]
        return self.times[end] if end is not None else self.times[row[4]] + UNDELIVERED_DURATION

    def _draw_timeline(self, axes: Axes, now: float) -> None:
        names, last = self.names, self.times[-1] + 0.4
        axes.set(xlim=(self.times[0] - 0.02 * last, last), ylim=(len(names) - 0.5, -0.6))
        for i, name in enumerate(names):
            axes.text(self.times[0] - 0.01 * last, i, name, ha="right", va="center", weight="bold")
            for k, (begin, end) in enumerate(zip(self.times, [*self.times[1:], last])):
                view = self.states[k][i]
                slot, state = self.slots.get(view["value"]), view["state"]
                ink = color("line-2") if slot is None or state == "crashed" else color(get_line_color(slot))
                options = {"linestyle": ":" if state == "crashed" else "-", "linewidth": 4 if state == "decided" else 2}
                for part, alpha in [((begin, min(end, now)), 1), ((max(begin, now), end), 0.25)]:
                    if part[0] < part[1]:
                        axes.plot(part, (i, i), color=ink, marker="", alpha=alpha, solid_capstyle="butt", **options)
        for row in self.data["messages"]:
            sender, receiver, _, value, sent, end, fate, *_ = row
            if end is None:
                continue
            ink = color(get_line_color(self.slots[value])) if value in self.slots else color("ink-2")
            part = 1 if fate == "deliver" else 0.6
            tip = self.times[sent] + (self.times[end] - self.times[sent]) * part, sender + (receiver - sender) * part
            arrow = {"arrowstyle": "-|>" if part == 1 else "-", "color": ink, "linewidth": 0.9, "shrinkA": 0}
            arrow["alpha"] = 0.2 if self.times[sent] > now else 0.45 if self.times[end] > now else 0.95
            axes.annotate("", tip, (self.times[sent], sender), arrowprops=arrow)
        axes.axvline(now, color=color("accent"), linewidth=1.6, marker="")
