"""Visualization of runs, state graphs and histories.

``scene`` computes the data and captions that widgets display, ``figures`` draws static SVG images, and ``export``
writes the formats of other tools.
"""

from consensus_lab.viz.export.dot import to_dot
from consensus_lab.viz.export.itf import to_itf
from consensus_lab.viz.export.sequence_diagram import to_mermaid, to_plantuml
from consensus_lab.viz.figures.history import draw_history
from consensus_lab.viz.figures.picture import Picture
from consensus_lab.viz.figures.quorum import draw_quorums
from consensus_lab.viz.figures.spacetime import draw_run
from consensus_lab.viz.figures.style import color, style

__all__ = [
    "Picture",
    "color",
    "draw_history",
    "draw_quorums",
    "draw_run",
    "style",
    "to_dot",
    "to_itf",
    "to_mermaid",
    "to_plantuml",
]
