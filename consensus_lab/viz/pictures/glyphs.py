"""The small pieces of SVG that static figures share: text, markers, arrowheads and their CSS.

They match the appearance of the interactive widgets. A *slot* is a value's place in the palette, `style.SLOTS`, or None
for something that carries no value. Each slot has its own arrowhead and hatching as well as its color, for readers who
can't rely on color.
"""

from collections.abc import Mapping
from html import escape
from math import cos, sin
from typing import NamedTuple

from consensus_lab.viz.pictures import style

WIDTH = 560  # of a figure, in SVG units; 14-unit text stays legible on a phone
DISPLAY_WIDTH = 700  # in CSS pixels
CHARACTER_WIDTH = 0.56  # as a fraction of the font size

OPEN_HEAD_SLOT = 1  # Its arrowhead is two strokes.
HOLLOW_HEAD_SLOT = 3
GRAY_SLOT = 4
ARROWHEADS = (  # by palette slot, with the tip at the origin
    ((-7.5, -3.9), (0, 0), (-7.5, 3.9)),
    ((-6, -4.6), (0, 0), (-6, 4.6)),
    ((-3.6, -2.9), (0, 0), (-3.6, 2.9), (-7.2, 0)),
    ((-8.5, -4.2), (0, 0), (-8.5, 4.2)),
    ((-7, -2.6), (0, 0), (-7, 2.6)),
)
HATCH_PATHS = (  # by palette slot: vertical lines, horizontal lines, dots, diagonal lines, and nothing
    "M0-4V4M-2.6-3V3M2.6-3V3",
    "M-4 0H4M-3-2.6H3M-3 2.6H3",
    "M0 0h.01M-2.3-2.3h.01M2.3-2.3h.01M-2.3 2.3h.01M2.3 2.3h.01",
    "M-2.8 2.8 2.8-2.8M-3.6-.2-.2-3.6M.2 3.6 3.6.2",
    "",
)
SIGNS = {  # symbols for property violations
    "ne": "M-4-1.9H4M-4 1.9H4M2.3-4.6-2.3 4.6",
    "cross": "M-3.2-3.2 3.2 3.2M3.2-3.2-3.2 3.2",
    "bang": "M0-4.6V.8M0 4.2v.01",
    "none": "M-4.2 0A4.2 4.2 0 1 0 4.2 0A4.2 4.2 0 1 0-4.2 0M-3 3 3-3",
}
CROSS = "M{0} {1}m-4-4 8 8m0-8-8 8"  # to be formatted with x and y


class Glyph(NamedTuple):
    """A marker on a lifeline."""

    kind: str  # "vote", "decide", "crash", "restart", "down" or "none"
    slot: int | None

    @property
    def id(self) -> str:
        """The ID of its definition, such as "vote0"."""
        return self.kind if self.slot is None else f"{self.kind}{self.slot}"


def find_slot(slots: Mapping[str, int], value: str | None) -> int | None:
    """Return the slot of a value, given a scene's "values"."""
    return None if value is None else slots.get(value, GRAY_SLOT)


def get_slot_class(slot: int | None) -> str:
    """Return the class in `GLYPH_CSS` that gives a line the color of a slot."""
    return "su" if slot is None else f"s{slot}"


def render_svg(css_class: str, width: int, height: float, css: str, body: str, *, display_width: int = 0) -> str:
    """Return an SVG image whose styles can use the palette's colors, as in ``fill: var(--ink)``.

    Parameters
    ----------
    css_class : str
        The class of the root element.
    width, height : float
        The size of the coordinate system.
    css, body : str
        The style rules and the elements. They are not escaped.
    display_width : int, optional
        The width in pixels, if it isn't `width`.
    """
    scale = (display_width or width) / width
    colors = style.build_css(f".{css_class}")
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" class="{css_class}" viewBox="0 0 {width} {height}" '
        f'width="{round(width * scale)}" height="{round(height * scale)}"><style>{colors}{css}</style>{body}</svg>'
    )


def define_glyph(glyph: Glyph) -> str:
    """Return the SVG definition of a marker."""
    # -1 serves twice: no CSS rule matches the class "s-1", so it adds no color, and `HATCH_PATHS[-1]` is empty.
    slot = -1 if glyph.slot is None else glyph.slot
    bars = f'<path class="bars" d="{HATCH_PATHS[slot]}"/>'
    shapes = {
        "vote": f'<circle class="gap" r="9"/><circle class="fill s{slot}" r="6.5"/>{bars}',
        "decide": f'<circle class="gap" r="11.5"/><circle class="fill s{slot}" r="6.2"/>{bars}'
        f'<circle class="rim s{slot}" r="9"/>',
        "crash": '<path class="cross big" d="M-5-5 5 5M5-5-5 5"/>',
        "restart": '<circle class="gap" r="8"/><path class="cross" d="M4.6-1.6A4.8 4.8 0 1 0 4.8 1M5-4.8v3.3H1.7"/>',
        "down": '<circle class="down" r="7"/><path class="cross" d="M-2.8-2.8 2.8 2.8M2.8-2.8-2.8 2.8"/>',
        "none": '<circle class="empty" r="6"/>',
    }
    return f'<g id="{glyph.id}">{shapes[glyph.kind]}</g>'


def draw_arrowhead(slot: int | None, x: float, y: float, angle: float) -> str:
    """Return path data for an arrowhead at (x, y), rotated by `angle` radians."""
    corners = []
    for along, across in ARROWHEADS[GRAY_SLOT if slot is None else slot]:
        corner_x = x + along * cos(angle) - across * sin(angle)
        corner_y = y + along * sin(angle) + across * cos(angle)
        corners.append(f"{round(corner_x, 1)} {round(corner_y, 1)}")
    path = "M" + "L".join(corners)
    return path if slot == OPEN_HEAD_SLOT else path + "Z"


def draw_violation_symbol(kind: str, x: float, y: float) -> str:
    """Draw a symbol for a property violation, centered at (x, y). `kind` is "ne", "cross", "bang" or "none"."""
    return f'<g transform="translate({x} {y})"><circle class="disc" r="9"/><path class="sign" d="{SIGNS[kind]}"/></g>'


def draw_text(x: float, y: float, text: object, css_class: str) -> str:
    """Return an escaped SVG text element, replacing unprintable characters."""
    clean = "".join(character if character.isprintable() else "\ufffd" for character in str(text))
    return f'<text class="{css_class}" x="{x}" y="{y}">{escape(clean)}</text>'


def estimate_width(text: str, size: float = 15) -> float:
    """Estimate the width of text at a font size, allowing for most system fonts."""
    return len(text) * size * CHARACTER_WIDTH


def wrap(text: str, width: float, size: float) -> list[str]:
    """Wrap text into lines no wider than `width`."""
    rows = [""]
    for word in text.split():
        candidate = f"{rows[-1]} {word}".strip()
        if rows[-1] and estimate_width(candidate, size) > width:
            rows.append(word)
        else:
            rows[-1] = candidate
    return rows


def _build_slot_css(slot: int) -> str:
    fill = f"var(--{style.SLOTS[slot]})"
    line = f"var(--{style.get_line_color(slot)})"
    head = {OPEN_HEAD_SLOT: "none", HOLLOW_HEAD_SLOT: "var(--surface)"}.get(slot, line)
    return f".s{slot}{{stroke:{line}}}.fill.s{slot}{{fill:{fill}}}.tip.s{slot}{{fill:{head}}}"


# The classes whose names don't explain them:
#
#   s0 to s4, su   the color of a slot, and that of something with no value
#   life           a lifeline
#   tag, step      a note within the diagram, and small gray text such as the times on the axis
#   tip, open      an arrowhead, and the dashed arrow of a message that isn't delivered
#   end, end2      the ring that ends a message in flight: a wide dot under a narrower one in the color of the page
#   dot, dot2      the ring for an ordinary step, drawn in the same way
#   gap            a disc in the color of the page, which hides the lifeline behind a marker
#   bars, rim      a marker's hatching, and the outer ring of a decision
#
# A dot is drawn as a very short stroke with round caps, "h.01", so that many dots can share one path.
GLYPH_CSS = f"""
.cl-run{{font-family:{style.FONT}}}text{{fill:var(--ink)}}
.title{{font-size:17px;font-weight:650}}.about,.foot{{font-size:14px;fill:var(--ink-2)}}
.name{{font-size:15px;font-weight:650}}.word{{font-size:13px;fill:var(--ink-2)}}.decision{{font-size:13px;font-weight:650}}
.step{{font-size:11px;fill:var(--ink-3)}}.mid{{text-anchor:middle}}
.tag{{font-size:11px;paint-order:stroke;stroke:var(--surface);stroke-width:4px;stroke-linejoin:round}}
.bold{{font-weight:650;fill:var(--ink)}}
path,circle{{fill:none;stroke-linecap:round;stroke-linejoin:round}}
.life{{stroke-width:2}}.life.su,.crashed{{stroke:var(--line-2);stroke-width:1.5}}.crashed{{stroke-dasharray:1 5}}
.thin{{stroke:var(--ink-3);stroke-width:1}}.su{{stroke:var(--ink-2)}}.tip.su{{fill:var(--ink-2)}}
.arrow,.tip{{stroke-width:1.3}}.open{{stroke-dasharray:3 4;opacity:.75}}
.end{{stroke-width:6.5}}.end2{{stroke:var(--surface);stroke-width:3.8}}
.dot{{stroke:var(--ink-3);stroke-width:5}}.dot2{{stroke:var(--surface);stroke-width:2.8}}
.cross{{stroke:var(--ink);stroke-width:1.9}}.big{{stroke-width:2.4}}
.conflict{{stroke:var(--ink);stroke-width:1.5;stroke-dasharray:1 4}}
.gap{{fill:var(--surface)}}.fill{{stroke-width:.75}}.rim{{stroke-width:1.8}}
.bars{{stroke:var(--surface);stroke-opacity:.6;stroke-width:1.3}}
.empty,.down{{fill:var(--surface);stroke:var(--ink-3);stroke-width:1.5}}
.down{{stroke-width:1.2;stroke-dasharray:1.8 2.6}}
.disc{{fill:var(--ink)}}.sign{{stroke:var(--surface);stroke-width:1.9}}
{"".join(_build_slot_css(slot) for slot in range(len(style.SLOTS)))}""".replace("\n", "")
