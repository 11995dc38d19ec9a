"""Draw a run as a space-time diagram, after Lamport (1978), https://doi.org/10.1145/359545.359563.

Time runs to the right and color identifies a value. A node's lifeline is thin while it is undecided, colored while it
holds a value, doubled once it has decided, and dotted while it is down.

This is the static picture, which is drawn from the same scene as the interactive one. `spacetime_layout` places
things, `spacetime_arrows` draws the messages, and `glyphs` has the markers and the CSS classes.
"""

from collections.abc import Collection, Iterator, Sequence
from html import escape
from itertools import groupby
from typing import NamedTuple

from consensus_lab.model.run import Run
from consensus_lab.model.values.text import shorten
from consensus_lab.viz.pictures.alt_text import describe_scene, format_plain_count, summarize_properties
from consensus_lab.viz.pictures.glyphs import (
    DISPLAY_WIDTH,
    GLYPH_CSS,
    WIDTH,
    Glyph,
    define_glyph,
    draw_text,
    draw_violation_symbol,
    estimate_width,
    find_slot,
    get_slot_class,
    render_svg,
    wrap,
)
from consensus_lab.viz.pictures.picture import Picture
from consensus_lab.viz.pictures.spacetime_arrows import draw_messages
from consensus_lab.viz.pictures.spacetime_layout import MARGIN, Layout
from consensus_lab.viz.scene.build import build_scene
from consensus_lab.viz.scene.printing.chips import to_text
from consensus_lab.viz.scene.types import Scene, Step

MAX_NOTE = 32  # characters
NOTE_SIZE = 11  # the font size of notes and of the times on the axis
NOTE_HEIGHT = 12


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
    scene: Scene,
    fields: Sequence[Sequence[str] | None] = (),
    roles: Sequence[str] = (),
    focus: Collection[int] | None = None,
) -> Picture:
    """Draw the space-time diagram of a scene built by `build_scene`.

    `fields` and `roles` have an item for each node, or are empty. A change to one of a node's `fields` is noted under
    its lifeline, and its role is written under its name. If `focus` is given, only the messages with those indexes in
    the scene's "messages" are labeled.
    """
    return Picture(_Diagram(scene, fields, roles, focus).render(), describe_scene(scene))


class _Note(NamedTuple):
    """A small piece of text, centered on `x`."""

    x: float
    y: float
    text: str


class _Diagram:
    """The SVG for one scene. The *window* is the range of steps that is drawn; see `Layout`."""

    def __init__(
        self,
        scene: Scene,
        fields: Sequence[Sequence[str] | None],
        roles: Sequence[str],
        focus: Collection[int] | None,
    ) -> None:
        self.scene = scene
        self.fields = fields or [None] * len(scene["names"])
        self.roles = roles
        self.focus = focus
        self.layout = Layout(scene, roles)
        self.slots = dict(scene["values"])
        self.used_glyphs: set[Glyph] = set()

    def render(self) -> str:
        layout = self.layout
        footer, height = self._draw_footer(layout.bottom + 68)
        clip_path = ""
        clip_attribute = ""
        if layout.first > 0:  # Cut off the arrows that come from before the window.
            clip_path = f'<clipPath id="w"><path d="M{layout.left} 0H{WIDTH}V{height}H{layout.left}Z"/></clipPath>'
            clip_attribute = ' clip-path="url(#w)"'
        parts = [
            self._draw_header(),
            *self._draw_lifelines(),
            f"<g{clip_attribute}>{draw_messages(self.scene, layout)}</g>",
            *self._draw_marks(),
            *self._draw_violations(),
            *self._draw_notes(),
            self._draw_axis(),
            *self._draw_labels(),
            footer,
        ]
        # This must come after `parts`, because drawing them is what fills `used_glyphs`.
        glyphs = "".join(define_glyph(glyph) for glyph in sorted(self.used_glyphs, key=lambda glyph: glyph.id))
        body = f"<defs>{glyphs}{clip_path}</defs>{''.join(parts)}"
        return render_svg("cl-run", WIDTH, height, GLYPH_CSS, body, display_width=DISPLAY_WIDTH)

    def _iter_steps(self) -> Iterator[tuple[int, Step]]:
        """Yield each step in the window, with its number."""
        for number in range(self.layout.first + 1, self.layout.last + 1):
            yield number, self.scene["steps"][number - 1]

    def _draw_header(self) -> str:
        scene = self.scene
        layout = self.layout
        nodes = format_plain_count(len(scene["names"]), "node")
        subtitle = f"{scene['protocol']}, {nodes}, {scene['network']} network"
        if layout.last - layout.first < len(scene["steps"]):
            subtitle += f": steps {layout.first + 1} to {layout.last} of {len(scene['steps'])}"
        if scene["title"] in ("", scene["protocol"]):
            return draw_text(MARGIN, 32, subtitle, "about")
        return draw_text(MARGIN, 24, scene["title"], "title") + draw_text(MARGIN, 45, subtitle, "about")

    def _draw_lifelines(self) -> Iterator[str]:
        for node in range(len(self.layout.names)):
            yield from self._draw_lifeline(node)

    def _draw_lifeline(self, node: int) -> Iterator[str]:
        """Yield a segment for each stretch of steps in which a node has the same shape and color."""
        layout = self.layout
        y = layout.y(node)

        def get_look(step: int) -> tuple[str, str | None]:
            state = layout.states[step][node]
            return state["state"], state["value"]

        start = layout.left
        for (shape, value), steps in groupby(range(layout.first, layout.last + 1), key=get_look):
            last_step = max(steps)
            end = layout.right if last_step == layout.last else layout.x(last_step + 1)
            color = get_slot_class(find_slot(self.slots, value))
            if shape == "crashed":
                yield f'<path class="crashed" d="M{start + 12} {y}H{end}"/>'
            elif shape == "decided":
                yield f'<path class="life {color}" d="M{start} {y - 2.8}H{end}M{start} {y + 2.8}H{end}"/>'
            else:
                yield f'<path class="life {color}" d="M{start} {y}H{end}"/>'
            start = end

    def _draw_marks(self) -> Iterator[str]:
        """Draw a marker for each vote, decision, crash and restart, and a dot for each other step of a node."""
        dots = ""
        for number, step in self._iter_steps():
            mark = step.get("mark")
            x = self.layout.x(number)
            y = self.layout.y(step["node"])
            if mark in ("vote", "decide"):
                yield self._use_glyph(mark, self.layout.states[number][step["node"]]["value"], x, y)
            elif mark in ("crash", "restart"):
                yield self._use_glyph(mark, None, x, y)
            elif step["kind"] in ("deliver", "timeout", "propose"):
                dots += f"M{x} {y}h.01"
        if dots:
            yield f'<path class="dot" d="{dots}"/><path class="dot2" d="{dots}"/>'

    def _draw_violations(self) -> Iterator[str]:
        """Draw a sign above each violation, with a dotted line down to the nodes that conflict."""
        layout = self.layout
        for verdict in self.scene["properties"]:
            step = verdict["violated"]
            if step is None or not layout.is_visible(step):
                continue
            x = layout.x(step)
            if verdict["between"]:
                bottom = layout.y(max(verdict["between"]))
                yield f'<path class="conflict" d="M{x} {layout.top - 14}V{bottom - 12}"/>'
            yield draw_violation_symbol(verdict["sign"], x, layout.top - 24)

    def _draw_notes(self) -> Iterator[str]:
        """Write each note that doesn't overlap an earlier one."""
        placed: list[_Note] = []
        for x, y, text in [*self._list_step_notes(), *self._list_message_notes()]:
            text = shorten(text, MAX_NOTE)
            radius = _measure_radius(text)
            x = max(x, self.layout.left + radius - 4)
            x = min(x, self.layout.right - radius)
            note = _Note(round(x, 1), y, text)
            if not any(_overlap(note, other) for other in placed):
                placed.append(note)
                yield draw_text(note.x, note.y, note.text, "tag mid")

    def _list_step_notes(self) -> Iterator[_Note]:
        """Yield notes above the lifelines for timeouts and stopped messages, and below them for changed fields."""
        for number, step in self._iter_steps():
            x = self.layout.x(number)
            y = self.layout.y(step["node"])
            if step["kind"] == "timeout":
                yield _Note(x - 12, y - 11, "times out")
            elif "stopped" in step:
                yield _Note(x + 14, y - 11, step["stopped"])
            if changes := list(self._describe_changes(step)):
                yield _Note(x, y + 19, ", ".join(changes))

    def _describe_changes(self, step: Step) -> Iterator[str]:
        """Yield the new value of each chosen field that a step changes."""
        state = step.get("set", {}).get(str(step["node"]))
        if not state:
            return
        for name, chips in state["fields"]:
            if name not in (self.fields[step["node"]] or ()):
                continue
            if name != "role":
                yield to_text([name, *chips])
            elif to_text(chips) != "none":  # A role speaks for itself.
                yield to_text(chips)

    def _list_message_notes(self) -> Iterator[_Note]:
        layout = self.layout
        for index, message in enumerate(self.scene["messages"]):
            is_in_focus = self.focus is None or index in self.focus
            if not is_in_focus or not layout.is_visible(message.sent):
                continue
            fraction = 0.5 / max(abs(message.receiver - message.sender), 1)  # halfway to the next lifeline
            x0 = layout.x(message.sent)
            y0 = layout.y(message.sender)
            x = x0 + (layout.find_end_x(message) - x0) * fraction
            y = y0 + (layout.y(message.receiver) - y0) * fraction
            yield _Note(x, y + 4, to_text([message.label, *message.content]))

    def _draw_axis(self) -> str:
        """Draw the time axis, with the simulated times of as many steps as fit."""
        layout = self.layout
        y = layout.bottom + 28
        path = f"M{layout.left} {y}H{layout.right}m-5 -3l5 3l-5 3"
        labels = ""
        free_from = 0.0  # the x at which the previous label ends
        previous_time = None
        for number, step in self._iter_steps():
            x = layout.x(number)
            time = f"{round(step['t'], 1):g}"
            radius = estimate_width(time, NOTE_SIZE) / 2 + 8
            if time != previous_time and x - radius >= free_from:
                path += f"M{x} {y}v4"
                labels += draw_text(x, y + 16, time, "step mid")
                free_from = x + radius
            previous_time = time
        labels += draw_text(layout.right + 12, y + 4, "time", "step")
        return f'<path class="thin" d="{path}"/>{labels}'

    def _draw_labels(self) -> Iterator[str]:
        """Write each node's name and role on the left, and its final state on the right."""
        layout = self.layout
        for node, role in enumerate(self.roles):
            if role:
                yield draw_text(MARGIN, layout.y(node) + 19, role, "step")
        for node, state in enumerate(layout.states[layout.last]):
            y = layout.y(node)
            yield draw_text(MARGIN, y + 5, layout.names[node], "name")
            kind = {"undecided": "none", "voted": "vote", "decided": "decide", "crashed": "down"}[state["state"]]
            value = state["value"] if kind in ("vote", "decide") else None
            yield self._use_glyph(kind, value, layout.right + 10, y)
            css_class = "decision" if kind == "decide" else "word"
            yield draw_text(layout.right + 24, y + 4.5, layout.statuses[node], css_class)

    def _draw_footer(self, y: float) -> tuple[str, float]:
        """Write the verdicts from `y` down. Return them, and the height of the whole diagram."""
        parts = []
        for sign, heading, detail in summarize_properties(self.scene):
            x = MARGIN
            if sign:
                parts.append(draw_violation_symbol(sign, MARGIN + 7, y - 5))
                x += 22
            first_row, *other_rows = wrap(f"{heading} {detail}", WIDTH - MARGIN - x, size=14)
            markup = f"<tspan class='bold'>{escape(heading)}</tspan>{escape(first_row[len(heading) :])}"
            parts.append(f'<text class="foot" x="{x}" y="{y}">{markup}</text>')
            for row in other_rows:
                y += 19
                parts.append(draw_text(x, y, row, "foot"))
            y += 22
        return "".join(parts), y - 8

    def _use_glyph(self, kind: str, value: str | None, x: float, y: float) -> str:
        """Return a reference to a marker, and remember that `render` must include its definition."""
        glyph = Glyph(kind, find_slot(self.slots, value))
        self.used_glyphs.add(glyph)
        return f'<use href="#{glyph.id}" x="{x}" y="{y}"/>'


def _measure_radius(text: str) -> float:
    """Return half the width of a note, with a little padding."""
    return estimate_width(text, NOTE_SIZE) / 2 + 2


def _overlap(note: _Note, other: _Note) -> bool:
    if abs(note.y - other.y) >= NOTE_HEIGHT:
        return False
    return abs(note.x - other.x) < _measure_radius(note.text) + _measure_radius(other.text)
