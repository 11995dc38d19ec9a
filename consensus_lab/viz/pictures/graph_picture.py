"""Draw the static picture of a state graph, from the payload of a `GraphView`.

Each layer is a band of points, and a layer that is too wide for one row zigzags over several. A point's look gives its
`Kind`: hollow if several values are possible, filled with a color if only one is, and ringed once that is decided.

There can be thousands of points, so each is drawn as a stroke of zero length with a round cap, and all those that look
alike share one path. A ring is a wide dot under a narrower one in the color of the page.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from math import ceil, hypot, log10
from typing import NamedTuple

from consensus_lab.viz.pictures import style
from consensus_lab.viz.pictures.glyphs import DISPLAY_WIDTH, WIDTH, draw_text, render_svg, wrap
from consensus_lab.viz.pictures.picture import Picture
from consensus_lab.viz.scene.types import GraphPayload, Kind

MARGIN = 10  # of the text
TOP = 46  # the y of the first layer
TARGET_HEIGHT = 320  # of all the layers
MAX_BAND = 48  # between layers
MIN_RADIUS = 2.2
MAX_RADIUS = 6.5
LEGEND_RADIUS = 6

# Classes in `_CSS`. For slot N, "sN" is its fill color and "lN" its line color.
INK = "i"
MUTED = "d"
FAINT = "f"
PAPER = "p"  # the color of the page
EDGE = "e"
DECISIVE_EDGE = "e k"
HATCHING = "p b"

Position = tuple[float, float]


class _Spacing(NamedTuple):
    """How to space out points, in SVG units."""

    left_margin: int
    right_margin: int
    min_gap: int  # between points in a row
    max_gap: int
    row_height: float  # within a layer
    min_band: int  # between layers


DOTS = _Spacing(left_margin=28, right_margin=12, min_gap=8, max_gap=36, row_height=8.5, min_band=24)
# A collapsed graph has larger points, each with a count beside it.
CIRCLES = _Spacing(left_margin=34, right_margin=50, min_gap=58, max_gap=120, row_height=30, min_band=40)


def draw_graph_map(payload: GraphPayload) -> Picture:
    """Draw the payload of a `GraphView`."""
    return Picture(_Drawing(payload).render(), f"State graph, {payload['title']}: {payload['caption']}")


class _Layer(NamedTuple):
    size: int  # the number of points
    rows: int
    gap: float  # the horizontal distance from one point to the next


class _Layout:
    """The `positions` of the points, the y of each layer's middle, the `radius` of a dot and the total `height`."""

    def __init__(self, sizes: list[int], spacing: _Spacing) -> None:
        available = WIDTH - spacing.left_margin - spacing.right_margin
        max_row_size = available // spacing.min_gap + 1
        layers = []
        for size in sizes:
            gap = min(spacing.max_gap, available / (size - 1)) if size > 1 else 0
            layers.append(_Layer(size, ceil(size / max_row_size), gap))
        self.radius = _choose_radius(layers, spacing)
        extra_height = sum(layer.rows - 1 for layer in layers) * spacing.row_height
        band = max(spacing.min_band, min(MAX_BAND, (TARGET_HEIGHT - extra_height) / len(layers)))

        self.positions: list[Position] = []
        self.layer_middles: list[int] = []
        top = TOP
        for size, rows, gap in layers:
            left = spacing.left_margin + (available - gap * (size - 1)) / 2
            for index in range(size):
                # Successive points go to successive rows, so neighbors within one row are `gap * rows` apart.
                self.positions.append((round(left + index * gap), round(top + index % rows * spacing.row_height)))
            thickness = (rows - 1) * spacing.row_height
            self.layer_middles.append(round(top + thickness / 2))
            top += thickness + band
        self.height = round(top - band + 24)


def _choose_radius(layers: list[_Layer], spacing: _Spacing) -> float:
    """Return a radius at which the closest dots don't quite touch."""
    radius = MAX_RADIUS
    for size, rows, gap in layers:
        if size > 1:
            # In a zigzag, the nearest point is either the next in the same row or the next one diagonally.
            distance = gap if rows == 1 else min(gap * rows, hypot(gap, spacing.row_height))
            radius = min(radius, 0.42 * distance)
    return round(max(MIN_RADIUS, radius), 1)


class _Drawing:
    """The SVG for one graph. `state_graph.layout` defines points and valency, and `GraphPayload` gives the format."""

    def __init__(self, payload: GraphPayload) -> None:
        self.payload = payload
        self.slots = dict(payload["values"])
        self.counts = payload["count"]  # None unless the graph is collapsed, so it also serves as that flag
        self.layout = _Layout(payload["layers"], CIRCLES if self.counts else DOTS)

    def render(self) -> str:
        parts = [draw_text(MARGIN, 24, self.payload["title"], "title")]
        for depth, y in enumerate(self.layout.layer_middles):
            parts.append(draw_text(MARGIN, y + 4, depth, "layer"))
        parts.extend(self._draw_edges())
        parts.extend(self._draw_points())
        legend, y = self._draw_legend(self.layout.height)
        parts.append(legend)
        for line in wrap(self.payload["caption"], WIDTH - 2 * MARGIN, size=13):
            parts.append(draw_text(MARGIN, y, line, "v"))
            y += 18
        return render_svg("cl-map", WIDTH, y, _CSS, "".join(parts), display_width=DISPLAY_WIDTH)

    def _get_kind(self, point: int) -> Kind:
        return self.payload["kinds"][self.payload["kind"][point]]

    def _get_slot(self, kind: Kind) -> int | None:
        """Return the palette slot of the only value that is possible, or None if there isn't just one."""
        # A kind has a sign if it is stuck or violates Agreement. Those are drawn in ink, whatever their valency.
        if kind["sign"] or not kind["valency"] or len(kind["valency"]) > 1:
            return None
        [value] = kind["valency"]
        return self.slots[value]

    def _draw_edges(self) -> Iterator[str]:
        """Yield one path per color, and then bolder ones for the steps that determine the outcome."""
        ordinary: dict[int | None, str] = defaultdict(str)  # path data, by the slot of the target
        decisive: dict[int | None, str] = defaultdict(str)
        for source, pairs in enumerate(self.payload["edges"]):
            x0, y0 = self.layout.positions[source]
            # The list alternates between target - source and the index of a label, which this picture doesn't use.
            offsets = pairs[::2]
            for offset in offsets:
                x1, y1 = self.layout.positions[source + offset]
                target_kind = self._get_kind(source + offset)
                is_decisive = _is_bivalent(self._get_kind(source)) and not _is_bivalent(target_kind)
                paths = decisive if is_decisive else ordinary
                paths[self._get_slot(target_kind)] += f"M{x0} {y0}l{x1 - x0} {y1 - y0}"
        for css_class, paths in (EDGE, ordinary), (DECISIVE_EDGE, decisive):
            for slot in sorted(paths, key=str):
                color = "e0" if slot is None else f"l{slot}"
                yield f'<path class="{css_class} {color}" d="{paths[slot]}"/>'

    def _draw_points(self) -> Iterator[str]:
        positions = self.layout.positions
        groups: dict[tuple[int, float], list[Position]] = defaultdict(list)  # by kind and radius
        for point, kind_index in enumerate(self.payload["kind"]):
            radius = round(4.5 + 2 * log10(self.counts[point]), 1) if self.counts else self.layout.radius
            groups[kind_index, radius].append(positions[point])
        for (kind_index, radius), centers in groups.items():
            yield self._draw_kind(self.payload["kinds"][kind_index], centers, radius)
        if self.payload["two_way"]:
            yield _draw_two_way([positions[point] for point, _ in self.payload["two_way"]], self.layout.radius)
        for (x, y), count in zip(positions, self.counts or ()):
            yield draw_text(round(x + 9 + 2 * log10(count)), y + 4, f"{count:,}", "n")

    def _draw_kind(self, kind: Kind, centers: Sequence[Position], radius: float) -> str:
        """Draw some points of one kind."""
        if kind["sign"]:
            return _draw_signs(kind["sign"], centers, radius)
        is_unknown = kind["valency"] is None
        slot = self._get_slot(kind)
        if kind["decided"]:
            if is_unknown:
                color = FAINT
            else:
                color = INK if slot is None else f"l{slot}"
            ring = _draw_dots(color, 2 * radius + 1.4, centers) + _draw_dots(PAPER, 2 * radius - 1, centers)
            return ring + _draw_filled(self.slots[kind["decided"][0]], centers, round(radius * 0.62, 1))
        if slot is not None:
            return _draw_filled(slot, centers, radius)
        color = FAINT if is_unknown else MUTED
        return _draw_dots(color, 2 * radius, centers) + _draw_dots(PAPER, 2 * radius - 2.2, centers)

    def _draw_legend(self, y: int) -> tuple[str, int]:
        """Draw the legend from `y` down. Return it, and the y of the next line of text."""
        entries: list[tuple[str, Kind | None]] = []
        for kind in self.payload["kinds"]:
            entries.append((f"{kind['label']}: {kind['count']:,}", kind))
        if self.payload["two_way"]:
            entries.append((f"before a 2-way step: {len(self.payload['two_way'])}", None))

        legend = ""
        x = MARGIN
        for label, kind in entries:
            width = 26 + len(label) * 7
            if x + width > WIDTH and x > MARGIN:
                x = MARGIN
                y += 21
            centers = [(x + 7, y - 5)]
            legend += self._draw_kind(kind, centers, LEGEND_RADIUS) if kind else _draw_two_way(centers, LEGEND_RADIUS)
            legend += draw_text(x + 20, y, label, "v")
            x += width + 8
        return legend, y + 26


def _draw_stroke(css_class: str, width: float, path: str) -> str:
    return f'<path class="{css_class}" stroke-width="{round(width, 1)}" d="{path}"/>'


def _draw_dots(css_class: str, diameter: float, centers: Sequence[Position]) -> str:
    return _draw_stroke(css_class, diameter, "".join(f"M{x} {y}h0" for x, y in centers))


def _draw_filled(slot: int, centers: Sequence[Position], radius: float) -> str:
    """Draw dots in the color of a slot, with a mark that tells the slots apart without color."""
    dots = _draw_dots(f"s{slot}", 2 * radius, centers)
    half = round(radius * 0.6, 1)
    vertical = f"m0 {-half}v{2 * half}"
    horizontal = f"m{-half} 0h{2 * half}"
    spot = "h0"
    diagonal = f"m{-half} {half}l{2 * half} -{2 * half}"
    mark = (vertical, horizontal, spot, diagonal, "")[slot]
    if not mark:
        return dots
    return dots + _draw_stroke(HATCHING, 0.9, "".join(f"M{x} {y}{mark}" for x, y in centers))


def _draw_signs(sign: str, centers: Sequence[Position], radius: float) -> str:
    """Draw dark dots, with a slash if they are stuck or with two bars if they violate Agreement."""
    half = round(radius / 2, 1)
    path = ""
    for x, y in centers:
        left = round(x - half, 1)
        if sign == "none":
            path += f"M{left} {round(y + half, 1)}l{2 * half} {-2 * half}"
        else:
            path += f"M{left} {round(y - half / 2, 1)}h{2 * half}m0 {half}h{-2 * half}"
    return _draw_dots(INK, 2 * radius + 2, centers) + _draw_stroke(PAPER, 1.2, path)


def _draw_two_way(centers: Sequence[Position], radius: float) -> str:
    """Draw a bullseye on each point at which one node's next step determines the outcome."""
    ring = _draw_dots(INK, 2 * radius + 0.8, centers) + _draw_dots(PAPER, 2 * radius - 2, centers)
    return ring + _draw_dots(f"{INK} ", 0.8 * radius, centers)


def _is_bivalent(kind: Kind) -> bool:
    return kind["valency"] is not None and len(kind["valency"]) > 1


_CSS = (
    f".cl-map{{font-family:{style.FONT}}}.title{{font-size:17px;font-weight:650}}text{{fill:var(--ink)}}"
    ".v{font-size:13px;fill:var(--ink-2)}.layer{font-size:11px;fill:var(--ink-3)}.n{font-size:12px;fill:var(--ink-2)}"
    "path{fill:none;stroke-linecap:round}.e0{stroke:var(--ink-3)}"
    + "".join(
        f".s{slot}{{stroke:var(--{name})}}.l{slot}{{stroke:var(--{style.get_line_color(slot)})}}"
        for slot, name in enumerate(style.SLOTS)
    )
    + ".e{stroke-width:.6;stroke-opacity:.28}.e.k{stroke-width:1.3;stroke-opacity:.9}.i{stroke:var(--ink)}"
    ".d{stroke:var(--ink-2)}.p{stroke:var(--surface)}.f{stroke:var(--line-2)}.b{stroke-opacity:.75}"
)
