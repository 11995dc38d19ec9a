"""The book's palette and fonts.

Each color has a light and a dark variant. SVG figures refer to colors through CSS variables, so they match the theme.
"""

import re
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Any, NamedTuple


class ThemedColor(NamedTuple):
    """The hex codes of a color in the two themes."""

    light: str
    dark: str


COLORS = {
    "surface": ThemedColor("#ffffff", "#14181e"),
    "line": ThemedColor("#e3e7ea", "#2a313a"),
    "line-2": ThemedColor("#b4bdc6", "#556070"),
    "ink": ThemedColor("#171c22", "#e9edf1"),
    "ink-2": ThemedColor("#4d5864", "#adb7c2"),
    "ink-3": ThemedColor("#66717d", "#8c97a4"),
    "accent": ThemedColor("#0a7566", "#4fc4ae"),
    "red": ThemedColor("#c6432a", "#f0836c"),
    "blue": ThemedColor("#2459b3", "#78adfb"),
    "amber": ThemedColor("#e5a50a", "#f0c24f"),
    "amber-line": ThemedColor("#8f6000", "#f0c24f"),
    "violet": ThemedColor("#8a3fae", "#cf9df5"),
    "grey": ThemedColor("#5b6672", "#97a3af"),
    "green": ThemedColor("#3f7d0a", "#8fd14f"),
}
SLOTS = ("red", "blue", "amber", "violet", "grey", "green")  # value colors, by palette slot
FONT = "-apple-system, 'Segoe UI', 'Helvetica Neue', Arial, sans-serif"
# Matches what `build_css` returns, so that `picture` can remove it from a standalone image:
# `.cl-plot{--ink:...}@media(prefers-color-scheme:dark){.cl-plot{--ink:...}}`
VARIABLE_DEFINITIONS = re.compile(r"\.[\w-]+\{--[^}]*\}@media\(prefers-color-scheme:dark\)\{[^}]*\}\}")


def color(name: str) -> str:
    """Look up a palette color for use with matplotlib.

    Parameters
    ----------
    name : str
        A color name such as "red", "accent" or "ink".

    Returns
    -------
    str
        The hex code of the light variant, which `Picture.of` adapts to the theme.

    Raises
    ------
    ValueError
        If the palette has no such color.
    """
    if name not in COLORS:
        raise ValueError(f"color must be one of {', '.join(COLORS)}, got {name!r}")
    return COLORS[name].light


def get_line_color(slot: int) -> str:
    """Return the name of the stroke color for a palette slot."""
    return "amber-line" if SLOTS[slot] == "amber" else SLOTS[slot]


def build_css(selector: str) -> str:
    """Return CSS that defines the light and dark color variables on `selector`."""
    light = ";".join(f"--{name}:{variants.light}" for name, variants in COLORS.items())
    dark = ";".join(f"--{name}:{variants.dark}" for name, variants in COLORS.items())
    return f"{selector}{{{light}}}@media(prefers-color-scheme:dark){{{selector}{{{dark}}}}}"


@contextmanager
def style(overrides: Mapping[str, Any] | None = None) -> Iterator[None]:
    """Apply the book's matplotlib style within a ``with`` block.

    Parameters
    ----------
    overrides : mapping, optional
        Additional rcParams.

    Yields
    ------
    None
        The previous settings are restored on exit.
    """
    import matplotlib
    from cycler import cycler

    settings: dict[Any, Any] = {
        "figure.figsize": (7, 3.6),
        "figure.constrained_layout.use": True,
        "font.family": "sans-serif",
        "font.sans-serif": ["DejaVu Sans"],
        "font.size": 11,
        "text.color": color("ink"),
        "axes.labelcolor": color("ink-2"),
        "axes.titlecolor": color("ink"),
        "axes.titlesize": 12,
        "axes.titleweight": "bold",
        "axes.titlelocation": "left",
        "axes.edgecolor": color("line-2"),
        "axes.linewidth": 0.8,
        "axes.facecolor": "none",
        "axes.spines.top": False,
        "axes.spines.right": False,
        "axes.grid": True,
        "axes.grid.axis": "y",
        "axes.axisbelow": True,
        "grid.color": color("line"),
        "grid.linewidth": 0.8,
        "axes.prop_cycle": cycler(
            color=[color(get_line_color(slot)) for slot in range(len(SLOTS))],
            linestyle=["-", "--", "-.", ":", "-", "--"],
            marker=["o", "s", "D", "^", "x", "v"],
        ),
        "xtick.color": color("line-2"),
        "ytick.color": color("line-2"),
        "xtick.labelcolor": color("ink-2"),
        "ytick.labelcolor": color("ink-2"),
        "lines.linewidth": 1.8,
        "lines.markersize": 4.5,
        "patch.linewidth": 0,
        "hatch.linewidth": 1,
        "hatch.color": color("surface"),
        "legend.frameon": False,
        "figure.facecolor": "none",
        "savefig.facecolor": "none",
        "savefig.transparent": True,
    }
    settings.update(overrides or {})
    with matplotlib.rc_context(settings):
        yield
