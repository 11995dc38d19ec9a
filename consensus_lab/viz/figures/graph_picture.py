"""Static rendering of the state graph layout computed by `consensus_lab.viz.scene.graph_map`."""

from collections.abc import Iterator, Sequence
from math import ceil, hypot, log10
from typing import Any

from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.figures import style
from consensus_lab.viz.figures.glyphs import draw_text, render_svg, wrap
from consensus_lab.viz.figures.picture import Picture
from consensus_lab.viz.figures.spacetime import DISPLAY_WIDTH, WIDTH

TOP, HEIGHT = 46, 320
DOT_MARGINS, CIRCLE_MARGINS = (28, 12), (34, 50)  # (left, right)
DOT_SPACING, CIRCLE_SPACING = (8, 36), (58, 120)  # (minimum, maximum)
ROW = 8.5

Point = tuple[float, float]


def draw_graph_map(payload: JsonObject) -> Picture:
    """Draw the payload of a `GraphView`."""
    drawing = _Drawing(payload)
    return Picture(drawing.render(), f"State graph, {payload['title']}: {payload['caption']}")


class _Drawing:
    def __init__(self, payload: JsonObject) -> None:
        self.payload, self.slots = payload, dict(payload["values"])
        self.categories = [payload["kinds"][number] for number in payload["kind"]]
        self.counts = payload["count"]
        self._lay_out(payload["layers"])

    def _lay_out(self, layers: list[int]) -> None:
        (margin, right), (min_gap, max_gap) = (
            (CIRCLE_MARGINS, CIRCLE_SPACING) if self.counts else (DOT_MARGINS, DOT_SPACING)
        )
        available = WIDTH - margin - right
        pitch = 30 if self.counts else ROW
        rows = [ceil(n / (available // min_gap + 1)) for n in layers]
        gaps = [min(max_gap, available / (n - 1)) if n > 1 else 0 for n in layers]
        band = max(40 if self.counts else 24, min(48, (HEIGHT - sum(r - 1 for r in rows) * pitch) / len(layers)))
        space = [min(gap * r, hypot(gap, pitch)) if r > 1 else gap for n, r, gap in zip(layers, rows, gaps) if n > 1]
        self.radius = round(max(2.2, min([6.5, *(0.42 * distance for distance in space)])), 1)
        self.positions, self.layer_centers, top = [], [], TOP
        for n, r, gap in zip(layers, rows, gaps):
            left = margin + (available - gap * (n - 1)) / 2
            self.positions += [(round(left + i * gap), round(top + i % r * pitch)) for i in range(n)]
            self.layer_centers.append(round(top + (r - 1) * pitch / 2))
            top += (r - 1) * pitch + band
        self.height = round(top - band + 24)

    def render(self) -> str:
        payload = self.payload
        parts = [draw_text(10, 24, payload["title"], "title")]
        parts += [draw_text(10, y + 4, k, "layer") for k, y in enumerate(self.layer_centers)]
        parts += [*self._draw_edges(), *self._draw_points(), *self._draw_legend()]
        for line in wrap(payload["caption"], WIDTH - 20, 13):
            parts.append(draw_text(10, self.height, line, "v"))
            self.height += 18
        return render_svg("cl-map", WIDTH, self.height, _CSS, "".join(parts), display_width=DISPLAY_WIDTH)

    def _draw_edges(self) -> Iterator[str]:
        """Yield one path per color, with bolder edges for the steps that determine the outcome."""
        paths = {}
        for a, row in enumerate(self.payload["edges"]):
            for offset in row[::2]:
                b = a + offset
                is_decisive = _is_bivalent(self.categories[a]) and not _is_bivalent(self.categories[b])
                (x, y), (x1, y1) = self.positions[a], self.positions[b]
                paths.setdefault((is_decisive, self._get_slot(self.categories[b])), []).append(
                    f"M{x} {y}l{x1 - x} {y1 - y}"
                )
        for is_decisive, slot in sorted(paths, key=lambda key: (key[0], str(key[1]))):
            classes = f"e{' k' * is_decisive} {'e0' if slot is None else f'l{slot}'}"
            yield f'<path class="{classes}" d="{"".join(paths[is_decisive, slot])}"/>'

    def _get_slot(self, category: JsonObject) -> int | None:
        return (
            self.slots[category["valency"][0]]
            if not category["sign"] and category["valency"] and len(category["valency"]) == 1
            else None
        )

    def _draw_points(self) -> Iterator[str]:
        groups = {}
        for index, number in enumerate(self.payload["kind"]):
            r = round(4.5 + 2 * log10(self.counts[index]), 1) if self.counts else self.radius
            groups.setdefault((number, r), []).append(self.positions[index])
        for (number, r), points in groups.items():
            yield self._draw_glyphs(self.payload["kinds"][number], points, r)
        if self.payload["two_way"]:
            yield self._draw_pivots([self.positions[index] for index, _ in self.payload["two_way"]], self.radius)
        for index, n in enumerate(self.counts or ()):
            x, y = self.positions[index]
            yield draw_text(round(x + 9 + 2 * log10(n)), y + 4, f"{n:,}", "n")

    def _draw_glyphs(self, category: JsonObject, points: Sequence[Point], r: float) -> str:
        """Draw dots as zero-length strokes with round caps, so that many fit in one path."""
        d, slot = _build_dot_path(points), self._get_slot(category)
        filled = self.slots[category["decided"][0]] if category["decided"] else slot

        def stroke(css_class: str, width: float, d: str = d) -> str:
            return f'<path class="{css_class}" stroke-width="{round(width, 1)}" d="{d}"/>'

        if category["sign"]:
            h = round(r / 2, 1)
            slash = "".join(f"M{round(x - h, 1)} {round(y + h, 1)}l{2 * h} {-2 * h}" for x, y in points)
            equals = "".join(f"M{round(x - h, 1)} {round(y - h / 2, 1)}h{2 * h}m0 {h}h{-2 * h}" for x, y in points)
            return stroke("i", 2 * r + 2) + stroke("p", 1.2, slash if category["sign"] == "none" else equals)
        core = round(r * 0.62, 1) if category["decided"] else r
        rim = "f" if category["valency"] is None else "i" if slot is None else f"l{slot}"
        ring = stroke(rim, 2 * r + 1.4) + stroke("p", 2 * r - 1) if core < r else ""
        if filled is None:
            return stroke("f" if category["valency"] is None else "d", 2 * r) + stroke("p", 2 * r - 2.2)
        h = round(core * 0.6, 1)
        bars = ("m0 {a}v{b}", "m{a} 0h{b}", "h0", "m{a} {c}l{b} -{b}", "")[filled].format(a=-h, b=2 * h, c=h)
        marks = "".join(f"M{x} {y}{bars}" for x, y in points)
        return ring + stroke(f"s{filled}", 2 * core) + (stroke("p b", 0.9, marks) if bars else "")

    @staticmethod
    def _draw_pivots(points: Sequence[Point], r: float) -> str:
        """Mark the points at which one node's next step determines the outcome."""
        widths = {"i": round(2 * r + 0.8, 1), "p": round(2 * r - 2, 1), "i ": round(0.8 * r, 1)}
        return "".join(
            f'<path class="{cls}" stroke-width="{w}" d="{_build_dot_path(points)}"/>' for cls, w in widths.items()
        )

    def _draw_legend(self) -> Iterator[str]:
        x, y, pivot_count = 10, self.height, len(self.payload["two_way"])
        entries: list[tuple[Any, ...]] = [
            (f"{category['label']}: {category['count']:,}", self._draw_glyphs, category)
            for category in self.payload["kinds"]
        ]
        if pivot_count:
            entries.append((f"before a 2-way step: {pivot_count}", self._draw_pivots))
        for label, draw, *category in entries:
            width = 26 + len(label) * 7
            if x + width > WIDTH and x > 10:
                x, y = 10, y + 21
            yield draw(*category, [(x + 7, y - 5)], 6) + draw_text(x + 20, y, label, "v")
            x += width + 8
        self.height = y + 26


def _build_dot_path(points: Sequence[Point]) -> str:
    return "".join(f"M{x} {y}h0" for x, y in points)


def _is_bivalent(category: JsonObject) -> bool:
    return category["valency"] is not None and len(category["valency"]) > 1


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
