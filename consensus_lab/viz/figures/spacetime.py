"""Draw a run as a space-time diagram, after Lamport (1978), https://doi.org/10.1145/359545.359563.

Time runs to the right and color identifies a value. A node's lifeline is thin while it is undecided, colored while it
holds a value, doubled once it has decided, and dotted while it is down.
"""

from collections.abc import Collection, Iterator, Sequence
from html import escape
from math import atan2, hypot

from consensus_lab.model.run import Run
from consensus_lab.model.text import shorten
from consensus_lab.viz.figures.alt_text import describe_scene, summarize_properties
from consensus_lab.viz.figures.glyphs import (
    CROSS,
    GLYPH_CSS,
    SIGNS,
    define_glyph,
    draw_arrowhead,
    draw_text,
    draw_violation_symbol,
    estimate_width,
    render_svg,
    wrap,
)
from consensus_lab.viz.figures.picture import Picture
from consensus_lab.viz.scene.chips import to_text
from consensus_lab.viz.scene.scene import build_scene
from consensus_lab.viz.scene.types import NodeState, Scene

WIDTH, DISPLAY_WIDTH = 560, 700  # SVG units and CSS pixels; 14-unit text stays legible on a phone
ROW, MARGIN = 62, 10
MAX_STEPS, STEPS_AFTER_VIOLATION = 90, 12  # longer runs are cropped to a window around the violation
MIN_GAP, LEAD_IN, TAIL = 0.1, 0.35, 0.5  # virtual time between steps, before the first and after the last
MARK_RADII = {"vote": 9.5, "decide": 12}
LOST_AT, UNDELIVERED_AT = 0.58, 0.72  # fraction of the arrow that is drawn


def draw_run(run: Run, title: str = "") -> Picture:
    """Draw the space-time diagram of a run.

    Parameters
    ----------
    run : Run
        The run to draw. At most 90 steps are shown.
    title : str, optional
        A heading for the figure.

    Returns
    -------
    Picture
        The diagram, with alt text that summarizes the run.
    """
    return draw_scene(build_scene(run, title, code=False))


def draw_scene(
    data: Scene,
    fields: Sequence[Sequence[str] | None] = (),
    roles: Sequence[str] = (),
    focus: Collection[int] | None = None,
) -> Picture:
    """Draw the space-time diagram of a scene built by `build_scene`.

    `fields` and `roles` are written next to each node. If `focus` is given, only those messages are labeled.
    """
    return Picture(_Diagram(data, fields, roles, focus).render(), describe_scene(data))


def _compute_states(data: Scene) -> list[list[NodeState]]:
    """Return the view of every node, initially and after each step."""
    states = [data["nodes"]]
    for step in data["steps"]:
        changed = step.get("set", {})
        states.append([changed.get(str(i), view) for i, view in enumerate(states[-1])])
    return states


def _compute_times(data: Scene) -> list[float]:
    """Place each step on the timeline by virtual time, keeping a minimum gap between steps."""
    times = [step["t"] for step in data["steps"]]
    gap = min(MIN_GAP, 0.6 * times[-1] / len(times)) if times and times[-1] > 0 else MIN_GAP
    positions = [-LEAD_IN]
    for before, now in zip([0.0, *times], times):
        positions.append(positions[-1] + max(now - before, gap))
    return positions


class _Diagram:
    def __init__(
        self,
        data: Scene,
        fields: Sequence[Sequence[str] | None],
        roles: Sequence[str],
        focus: Collection[int] | None,
    ) -> None:
        self.fields, self.roles, self.focus = fields or [None] * len(data["names"]), roles, focus
        self.data, self.steps = data, data["steps"]
        self.names = [shorten(name, 16) for name in data["names"]]
        self.slots = dict(data["values"])
        self.states = _compute_states(data)
        self.first, self.last = self._choose_window()
        self.times = _compute_times(data)
        self.labels = [shorten(view["status"], 22) for view in self.states[self.last]]
        self.left = MARGIN + estimate_width(max(self.names, key=estimate_width), 15) + 10
        self.left = max([self.left, *(MARGIN + estimate_width(role, 11) + 8 for role in roles)])
        self.right = WIDTH - MARGIN - estimate_width(max(self.labels, key=estimate_width), 13) - 24
        has_title, has_violation = (
            data["title"] != data["protocol"],
            any(p["violated"] is not None for p in data["properties"]),
        )
        self.top = 64 + 18 * has_title + 20 * has_violation
        self.bottom = self.top + ROW * (len(self.names) - 1)
        self.used_glyphs = set()

    def _choose_window(self) -> tuple[int, int]:
        n = len(self.steps)
        violation_steps = [p["violated"] for p in self.data["properties"] if p["violated"] is not None]
        last = n if n <= MAX_STEPS else min(n, max([MAX_STEPS, *(k + STEPS_AFTER_VIOLATION for k in violation_steps)]))
        return max(0, last - MAX_STEPS), last

    def x(self, step: int) -> float:
        start, end = self.times[self.first], self.times[self.last] + TAIL * (len(self.steps) > 0) + 0.1
        return round(self.left + (self.times[step] - start) / (end - start) * (self.right - self.left), 1)

    def y(self, node: int) -> int:
        return self.top + ROW * node

    def _is_visible(self, step: int) -> bool:
        return self.first <= step <= self.last

    def _get_slot(self, value: str | None) -> int | None:
        return None if value is None else self.slots.get(value, 4)

    def render(self) -> str:
        lines = summarize_properties(self.data)
        foot, height = self._draw_footer(lines, self.bottom + 68)
        parts = [
            self._draw_header(),
            *self._draw_lifelines(),
            *self._draw_messages(),
            *self._draw_marks(),
            *self._draw_violations(),
            *self._draw_notes(),
            self._draw_axis(),
            *self._draw_labels(),
            foot,
        ]
        defs = "".join(define_glyph(kind, slot) for kind, slot in sorted(self.used_glyphs))
        clip = (
            f'<clipPath id="w"><path d="M{self.left} 0H{WIDTH}V{height}H{self.left}Z"/></clipPath>'
            if self.first
            else ""
        )
        body = f"<defs>{defs}{clip}</defs>{''.join(parts)}"
        return render_svg("cl-run", WIDTH, height, GLYPH_CSS, body, display_width=DISPLAY_WIDTH)

    def _draw_header(self) -> str:
        data, n = self.data, len(self.names)
        subtitle = f"{data['protocol']}, {n} node{'s' * (n > 1)}, {data['network']} network"
        if self.last - self.first < len(self.steps):
            subtitle += f": steps {self.first + 1} to {self.last} of {len(self.steps)}"
        title = "" if data["title"] == data["protocol"] else data["title"]
        if not title:
            return draw_text(MARGIN, 32, subtitle, "about")
        return draw_text(MARGIN, 24, title, "title") + draw_text(MARGIN, 45, subtitle, "about")

    def _draw_lifelines(self) -> Iterator[str]:
        for i in range(len(self.names)):
            k, y = self.first, self.y(i)
            while k <= self.last:
                view, since = self.states[k][i], k
                while k <= self.last and all(self.states[k][i][key] == view[key] for key in ("state", "value")):
                    k += 1
                x0 = self.left if since == self.first else self.x(since)
                x1 = self.x(k) if k <= self.last else self.right
                slot, state = self._get_slot(view["value"]), view["state"]
                if state == "crashed":
                    yield f'<path class="crashed" d="M{x0 + 12} {y}H{x1}"/>'
                elif state == "decided":
                    yield f'<path class="life s{slot}" d="M{x0} {y - 2.8}H{x1}M{x0} {y + 2.8}H{x1}"/>'
                else:
                    yield f'<path class="life s{"u" if slot is None else slot}" d="M{x0} {y}H{x1}"/>'

    def _draw_messages(self) -> Iterator[str]:
        shafts, undelivered, tips, lost, rings = {}, {}, {}, [], []
        for source, target, _, value, sent, end, fate, *_ in self.data["messages"]:
            if not (sent <= self.last and (end is None or end > self.first)):
                continue
            slot, y0, y1 = self._get_slot(value), self.y(source), self.y(target)
            x0, x1 = self.x(sent), self.x(end) if end is not None else self.x(sent) + 46
            if end is not None and end > self.last:
                end, fate, x1 = None, None, self.x(sent) + 46
            fraction = {"deliver": 1, "drop": LOST_AT}.get(fate or "", UNDELIVERED_AT)
            arrival = self.steps[end - 1] if fate == "deliver" and end is not None else {}
            length = hypot(x1 - x0, y1 - y0) or 1
            if arrival:  # stop short of the receiver's marker
                fraction -= MARK_RADII.get(arrival.get("mark", ""), 8 if "stopped" in arrival else 4) / length
            x, y = round(x0 + (x1 - x0) * fraction, 1), round(y0 + (y1 - y0) * fraction, 1)
            (shafts if fate == "deliver" else undelivered).setdefault(slot, []).append(f"M{x0} {y0}L{x} {y}")
            if "stopped" in arrival:
                dx, dy = round(5 * (y1 - y0) / length, 1), round(5 * (x0 - x1) / length, 1)
                lost.append(f"M{x} {y}m{-dx} {-dy}l{2 * dx} {2 * dy}")  # a bar across the arrow
            elif fate == "deliver":
                tips.setdefault(slot, []).append(draw_arrowhead(slot, x, y, atan2(y1 - y0, x1 - x0)))
            elif fate == "drop":
                lost.append(CROSS.format(x, y))
            else:
                rings.append((slot, f"M{x} {y}h.01"))
        clip = ' clip-path="url(#w)"' if self.first else ""
        yield f"<g{clip}>"
        for slot in sorted({*shafts, *undelivered}, key=lambda slot: (slot is None, slot)):
            name = "su" if slot is None else f"s{slot}"
            for cls, paths in (("arrow", shafts), ("arrow open", undelivered), ("tip", tips)):
                if slot in paths:
                    yield f'<path class="{cls} {name}" d="{"".join(paths[slot])}"/>'
            ends = "".join(d for s, d in rings if s == slot)
            if ends:
                yield f'<path class="end {name}" d="{ends}"/><path class="end2" d="{ends}"/>'
        if lost:
            yield f'<path class="cross" d="{"".join(lost)}"/>'
        yield "</g>"

    def _draw_marks(self) -> Iterator[str]:
        dots = []
        for k in range(self.first + 1, self.last + 1):
            step = self.steps[k - 1]
            mark, i = step.get("mark"), step["node"]
            x, y = self.x(k), self.y(i)
            if mark in ("vote", "decide"):
                yield self._use_glyph(mark, self.states[k][i]["value"], x, y)
            elif mark in ("crash", "restart"):
                yield self._use_glyph(mark, None, x, y)
            elif step["kind"] in ("deliver", "timeout", "propose"):
                dots.append(f"M{x} {y}h.01")
        if dots:
            yield f'<path class="dot" d="{"".join(dots)}"/><path class="dot2" d="{"".join(dots)}"/>'

    def _draw_violations(self) -> Iterator[str]:
        for verdict in self.data["properties"]:
            k = verdict["violated"]
            if k is not None and self._is_visible(k) and verdict["sign"] in SIGNS:
                x, bottom = self.x(k), max([0, *map(self.y, verdict["between"])])
                line = f'<path class="conflict" d="M{x} {self.top - 14}V{bottom - 12}"/>' if bottom else ""
                yield f"{line}{draw_violation_symbol(verdict['sign'], x, self.top - 24)}"

    def _draw_notes(self) -> Iterator[str]:
        """Write each note that doesn't overlap an earlier one."""
        taken: list[tuple[float, float, float]] = []
        for x, y, text in self._list_notes():
            half = estimate_width(text := shorten(text, 32), 11) / 2 + 2
            x = round(min(max(x, self.left + half - 4), self.right - half), 1)
            if not any(abs(x - x1) < half + half1 and abs(y - y1) < 12 for x1, y1, half1 in taken):
                taken.append((x, y, half))
                yield draw_text(x, y, text, "tag mid")

    def _list_notes(self) -> Iterator[tuple[float, float, str]]:
        """Yield the position and text of timeouts, stopped messages, changed fields and messages, in that order."""
        for k in range(self.first + 1, self.last + 1):
            step = self.steps[k - 1]
            node, x = step["node"], self.x(k)
            if step["kind"] == "timeout":
                yield x - 12, self.y(node) - 11, "times out"
            elif "stopped" in step:
                yield x + 14, self.y(node) - 11, step["stopped"]
            changed = step.get("set", {}).get(str(node), {}).get("fields", ())
            texts = [
                to_text(chips if name == "role" else [name, *chips])
                for name, chips in changed
                if name in (self.fields[node] or ()) and (name, to_text(chips)) != ("role", "none")
            ]
            if texts:
                yield x, self.y(node) + 19, ", ".join(texts)
        for i, (source, target, name, _, sent, end, *_, content) in enumerate(self.data["messages"]):
            if self._is_visible(sent) and (self.focus is None or i in self.focus):
                x0, x1 = self.x(sent), self.x(end) if end is not None and end <= self.last else self.x(sent) + 46
                fraction = 0.5 / max(abs(target - source), 1)  # halfway to the next lifeline
                y = self.y(source) + (self.y(target) - self.y(source)) * fraction
                yield x0 + (x1 - x0) * fraction, y + 4, to_text([name, *content])

    def _draw_axis(self) -> str:
        """Draw the time axis, with the simulated times of as many steps as fit."""
        y = self.bottom + 28
        line, numbers, free, shown = f"M{self.left} {y}H{self.right}m-5 -3l5 3l-5 3", "", 0.0, None
        for k in range(self.first + 1, self.last + 1):
            x, time = self.x(k), f"{round(self.steps[k - 1]['t'], 1):g}"
            half = estimate_width(time, 11) / 2 + 8
            if time != shown and x - half >= free:
                line += f"M{x} {y}v4"
                numbers += draw_text(x, y + 16, time, "step mid")
                free = x + half
            shown = time
        return f'<path class="thin" d="{line}"/>{numbers}{draw_text(self.right + 12, y + 4, "time", "step")}'

    def _draw_labels(self) -> Iterator[str]:
        yield from (draw_text(MARGIN, self.y(i) + 19, role, "step") for i, role in enumerate(self.roles) if role)
        for i, name in enumerate(self.names):
            view, y = self.states[self.last][i], self.y(i)
            yield draw_text(MARGIN, y + 5, name, "name")
            glyph = {"voted": "vote", "decided": "decide", "crashed": "down"}.get(view["state"], "none")
            yield self._use_glyph(glyph, view["value"] if glyph in ("vote", "decide") else None, self.right + 10, y)
            yield draw_text(self.right + 24, y + 4.5, self.labels[i], "decision" if glyph == "decide" else "word")

    def _draw_footer(self, lines: list[tuple[str, str, str]], y: float) -> tuple[str, float]:
        parts = []
        for kind, heading, detail in lines:
            x = MARGIN + 22 if kind else MARGIN
            rows = wrap(f"{heading} {detail}", WIDTH - MARGIN - x, 14)
            if kind:
                parts.append(draw_violation_symbol(kind, MARGIN + 7, y - 5))
            bold = f"<tspan class='bold'>{escape(heading)}</tspan>{escape(rows[0][len(heading) :])}"
            parts.append(f'<text class="foot" x="{x}" y="{y}">{bold}</text>')
            for row in rows[1:]:
                y += 19
                parts.append(draw_text(x, y, row, "foot"))
            y += 22
        return "".join(parts), y - 8

    def _use_glyph(self, kind: str, value: str | None, x: float, y: float) -> str:
        slot = self._get_slot(value)
        self.used_glyphs.add((kind, -1 if slot is None else slot))
        return f'<use href="#{kind}{"" if slot is None else slot}" x="{x}" y="{y}"/>'
