"""Visualization of runs, state graphs and histories.

``scene`` computes the data and captions that widgets display, and ``figures`` draws static images.
"""

from consensus_lab.viz.figures.history import draw_history
from consensus_lab.viz.figures.picture import Picture
from consensus_lab.viz.figures.spacetime import draw_run
from consensus_lab.viz.figures.style import color, style

__all__ = [
    "Picture",
    "color",
    "draw_history",
    "draw_run",
    "style",
]
