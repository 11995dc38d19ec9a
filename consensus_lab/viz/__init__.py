"""Visualization of runs and state graphs.

``scene`` computes the data and captions that widgets display, and ``figures`` draws static images.
"""

from consensus_lab.viz.figures.glyphs import draw_text, draw_violation_symbol, render_svg
from consensus_lab.viz.figures.picture import Picture
from consensus_lab.viz.figures.spacetime import draw_run
from consensus_lab.viz.figures.style import FONT, SLOTS, color, style

__all__ = ["FONT", "Picture", "SLOTS", "color", "draw_run", "draw_text", "draw_violation_symbol", "render_svg", "style"]
