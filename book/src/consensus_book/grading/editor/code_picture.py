"""Static fallback for the code editor."""

from consensus_lab.viz import Picture
from consensus_lab.viz.figures.glyphs import draw_text, render_svg
from consensus_lab.viz.figures.style import FONT

WIDTH, ROW, TOP, COLUMN = 700, 19, 40, 7.8
MONO = "ui-monospace, SFMono-Regular, Menlo, Consolas, monospace"
CSS = f""".cl-code{{font:13px {MONO}}}text{{fill:var(--ink)}}
.title{{font:650 16px {FONT}}}path{{fill:none;stroke:var(--line)}}"""


def draw_code(title: str, code: str) -> Picture:
    """Draw source code under a title."""
    lines = code.rstrip().splitlines()
    height = TOP + ROW * len(lines) + 12
    rows = "".join(
        draw_text(14 + COLUMN * (len(line) - len(line.lstrip())), TOP + ROW * number + 14, line.strip(), "")
        for number, line in enumerate(lines)
        if line
    )
    body = f'<path d="M.5 .5h{WIDTH - 1}v{height - 1}H.5z"/>{draw_text(14, 26, title, "title")}{rows}'
    svg = render_svg("cl-code", WIDTH, height, CSS, body)
    return Picture(svg, f"{title}: {len(lines)} lines of starter code, also given as text below.")
