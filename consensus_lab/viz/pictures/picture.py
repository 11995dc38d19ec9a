"""An SVG image with alt text, which is how the book shows a plot.

A picture has two forms. The themed one refers to the palette's colors as CSS variables, so it follows a page's light or
dark theme. The other has the light colors written out, for programs that don't understand those variables.
"""

from __future__ import annotations

import base64
import io
import re
from html import escape
from typing import TYPE_CHECKING

from consensus_lab.viz.pictures import style

if TYPE_CHECKING:
    from matplotlib.figure import Figure


class Picture:
    """An SVG image with alt text, which notebooks display in their light or dark theme.

    Parameters
    ----------
    svg : str
        The SVG markup, which may refer to the palette's colors as CSS variables.
    alt : str
        A description of the image for screen readers.

    Attributes
    ----------
    svg : str
        The image as a file that stands alone, with the light theme's colors written out and a white background.
    themed_svg : str
        The image for a page, with colors that follow the page's theme.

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
        self.themed_svg = svg
        self.svg = _add_background(_resolve_styles(svg))
        self.alt = "".join(char if char.isprintable() else " " for char in alt).strip()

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

        Raises
        ------
        ValueError
            If `figure` isn't a matplotlib figure, or `alt` is empty.
        """
        if not hasattr(figure, "savefig"):
            raise ValueError(f"figure must be a matplotlib Figure, got {figure!r:.60}")
        import matplotlib

        text = io.StringIO()
        with matplotlib.rc_context({"svg.hashsalt": "consensus-lab", "svg.fonttype": "none"}):
            # None tells matplotlib to omit an entry. With the fixed salt for IDs, that makes the output reproducible.
            metadata = dict.fromkeys(("Date", "Creator", "Format", "Type"))
            figure.savefig(text, format="svg", metadata=metadata, transparent=True)
        _close(figure)
        return cls(_apply_theme(_normalize_clip_ids(text.getvalue())), alt)

    def __repr__(self) -> str:
        return self.alt

    @property
    def image(self) -> str:
        """An HTML ``<img>`` element that embeds `svg`."""
        return self._embed(self.svg)

    @property
    def themed_image(self) -> str:
        """An HTML ``<img>`` element that embeds `themed_svg`."""
        return self._embed(self.themed_svg)

    def _embed(self, svg: str) -> str:
        data = base64.b64encode(svg.encode()).decode()
        return f'<img alt="{escape(self.alt)}" src="data:image/svg+xml;base64,{data}">'

    def _repr_mimebundle_(self, include: object = None, exclude: object = None) -> dict[str, str]:
        return {
            "text/plain": self.alt,
            "text/html": f'<figure class="cl-figure">{self.themed_image}</figure>',
            "image/svg+xml": self.themed_svg,
        }


def _resolve_styles(svg: str) -> str:
    """Replace the CSS that only browsers understand: variables and the generic font."""

    def resolve(match: re.Match[str]) -> str:
        markup = style.VARIABLE_DEFINITIONS.sub("", match[0])
        for name, (light, _) in style.COLORS.items():
            markup = markup.replace(f"var(--{name})", light)
        return markup.replace("Arial, sans-serif", "Arial, 'Liberation Sans', 'DejaVu Sans', sans-serif")

    # Rewrite only style sheets and tags. Any other text is displayed, and must stay as the user wrote it.
    return re.sub("<style.*?</style>|<[^>]*>", resolve, svg, flags=re.DOTALL)


def _add_background(svg: str) -> str:
    background = f'<rect width="100%" height="100%" style="fill:{style.color("surface")};stroke:none"/>'
    # Insert it just after the opening <svg ...> tag. The lookbehind skips a self-closing <svg .../>.
    return re.sub("<svg[^>]*(?<!/)>", lambda match: match[0] + background, svg, count=1)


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
    # VS Code gives an image the system's theme, whatever is behind it, so a plot needs its own background.
    head += ' class="cl-plot" style="background:var(--surface)"'
    return f"{head}><style>{style.build_css('.cl-plot')}</style>{rest}"


def _apply_theme_to_tag(match: re.Match[str]) -> str:
    tag = match[0]
    for name, (light, _) in style.COLORS.items():
        tag = re.sub(f"{light}\\b", f"var(--{name})", tag, flags=re.IGNORECASE)
    # Replace the whole font list that matplotlib wrote, such as `'DejaVu Sans', 'Arial', sans-serif`.
    return re.sub(r"'DejaVu Sans'(, *('[^']*'|[\w-]+))*", style.FONT, tag)
