"""An SVG image with alt text."""

from __future__ import annotations

import base64
import io
import re
from html import escape
from typing import TYPE_CHECKING

from consensus_lab.viz.figures import style

if TYPE_CHECKING:
    from matplotlib.figure import Figure


class Picture:
    """An SVG image with alt text, which notebooks display in their light or dark theme.

    Parameters
    ----------
    svg : str
        The SVG markup.
    alt : str
        A description of the image for screen readers.

    Raises
    ------
    ValueError
        If `svg` is not SVG markup or `alt` is blank.
    """

    def __init__(self, svg: str, alt: str) -> None:
        if not isinstance(svg, str) or "<svg" not in svg:
            raise ValueError(f"svg must be SVG markup, got {svg!r:.60}; for a matplotlib figure use Picture.of")
        if not isinstance(alt, str) or not alt.strip():
            raise ValueError(f"alt must be a nonempty description of the picture, got {alt!r}")
        self.svg, self.alt = svg, "".join(c if c.isprintable() else " " for c in alt).strip()

    @classmethod
    def of(cls, figure: Figure, alt: str) -> Picture:
        """Convert a matplotlib figure to a picture and close the figure.

        The output is reproducible for a given matplotlib version. Text remains selectable, and palette colors adapt
        to the page's theme.

        Parameters
        ----------
        figure : matplotlib.figure.Figure
            The figure, preferably drawn inside ``with style():``.
        alt : str
            A description of the image for screen readers.

        Returns
        -------
        Picture
            The figure as SVG.
        """
        if not hasattr(figure, "savefig"):
            raise ValueError(f"figure must be a matplotlib Figure, got {figure!r:.60}")
        import matplotlib

        text = io.StringIO()
        with matplotlib.rc_context({"svg.hashsalt": "consensus-lab", "svg.fonttype": "none"}):
            metadata = dict.fromkeys(("Date", "Creator", "Format", "Type"))
            figure.savefig(text, format="svg", metadata=metadata, transparent=True)
        _close(figure)
        return cls(_apply_theme(_normalize_clip_ids(text.getvalue())), alt)

    def __repr__(self) -> str:
        return self.alt

    @property
    def image(self) -> str:
        """An HTML ``<img>`` element that embeds the picture."""
        data = base64.b64encode(self.svg.encode()).decode()
        return f'<img alt="{escape(self.alt)}" src="data:image/svg+xml;base64,{data}">'

    def _repr_mimebundle_(self, include: object = None, exclude: object = None) -> dict[str, str]:
        return {
            "text/plain": self.alt,
            "text/html": f'<figure class="cl-figure">{self.image}</figure>',
            "image/svg+xml": self.svg,
        }


def _close(figure: Figure) -> None:
    """Close the figure so that the notebook does not display it a second time."""
    from matplotlib import pyplot

    pyplot.close(figure)


def _normalize_clip_ids(svg: str) -> str:
    """Rename clip paths sequentially, because matplotlib's hashed IDs vary with floating-point noise."""
    for number, name in enumerate(re.findall(r'<clipPath id="(\w+)"', svg)):
        svg = svg.replace(name, f"clip-{number}")
    return svg


def _apply_theme(svg: str) -> str:
    """Replace palette colors with CSS variables and use the page's font."""
    svg = re.sub("<[^>]*>", _apply_theme_to_tag, svg[svg.index("<svg") :])  # the text between tags is the user's
    head, rest = svg.split(">", 1)
    return f'{head} class="cl-plot"><style>{style.build_css(".cl-plot")}</style>{rest}'


def _apply_theme_to_tag(match: re.Match[str]) -> str:
    tag = match[0]
    for name, (light, _) in style.COLORS.items():
        tag = re.sub(f"{light}\\b", f"var(--{name})", tag, flags=re.IGNORECASE)
    return re.sub(r"'DejaVu Sans'(, *('[^']*'|[\w-]+))*", style.FONT, tag)
