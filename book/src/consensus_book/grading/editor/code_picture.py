"""A picture of an editor's starter code, for places where the editor can't run, such as GitHub and print."""

from consensus_lab.viz import Picture
from consensus_lab.viz.pictures.glyphs import draw_text, render_svg
from consensus_lab.viz.pictures.style import FONT

# In pixels.
WIDTH = 700
MARGIN = 14
TITLE_BASELINE = 26
TITLE_HEIGHT = 40
LINE_HEIGHT = 19
LINE_BASELINE = 14  # below the top of its line
BOTTOM_MARGIN = 12
CHARACTER_WIDTH = 7.8

MONO = "ui-monospace, SFMono-Regular, Menlo, Consolas, monospace"
CSS = f""".cl-code{{font:13px {MONO}}}text{{fill:var(--ink)}}
.title{{font:650 16px {FONT}}}path{{fill:none;stroke:var(--line)}}"""


def draw_code(title: str, code: str) -> Picture:
    """Draw source code under a title."""
    lines = code.rstrip().splitlines()
    height = TITLE_HEIGHT + LINE_HEIGHT * len(lines) + BOTTOM_MARGIN
    border = f'<path d="M.5 .5h{WIDTH - 1}v{height - 1}H.5z"/>'
    parts = [border, draw_text(MARGIN, TITLE_BASELINE, title, "title")]
    for index, line in enumerate(lines):
        if not line:
            continue
        indentation = len(line) - len(line.lstrip())  # SVG would collapse the spaces.
        x = MARGIN + CHARACTER_WIDTH * indentation
        y = TITLE_HEIGHT + LINE_HEIGHT * index + LINE_BASELINE
        parts.append(draw_text(x, y, line.strip(), ""))
    svg = render_svg("cl-code", WIDTH, height, CSS, "".join(parts))
    return Picture(svg, f"{title}: {len(lines)} lines of starter code, also given as text below.")
