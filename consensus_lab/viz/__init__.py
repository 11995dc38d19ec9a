"""Visualization of runs and state graphs.

``scene`` computes the data and captions that widgets display, and ``figures`` draws static images.
"""

from consensus_lab.viz.pictures.picture import Picture
from consensus_lab.viz.pictures.spacetime import draw_run
from consensus_lab.viz.pictures.style import color, style

__all__ = ["Picture", "color", "draw_run", "style"]
