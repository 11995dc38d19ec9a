"""An experiment controlled by standard ipywidgets sliders."""

from __future__ import annotations

import inspect
import os
from collections.abc import Callable, Iterable, Mapping
from functools import cache
from html import escape
from importlib.util import find_spec
from itertools import product
from typing import TYPE_CHECKING, Any

import ipywidgets

from consensus_lab.viz.figures.picture import Picture
from consensus_lab.viz.figures.style import color, style
from consensus_lab.widgets.base import render_payload_script

if TYPE_CHECKING:
    from matplotlib.figure import Figure

PRECOMPUTE_VARIABLE = "CONSENSUS_LAB_PRECOMPUTE"
PLOT_STYLE = {"figure.figsize": (5, 3.7), "font.size": 12, "legend.fontsize": 11}  # legible on a phone
LINE_COLORS = "accent", "ink", "amber-line", "ink-3"  # red, blue and violet stand for proposed values
NO_MATPLOTLIB = (
    "Plots require matplotlib. Run <code>%pip install matplotlib</code> while online, and then rerun this cell."
)

Setting = tuple[Any, ...]  # the value of each slider


class Experiment(ipywidgets.VBox):
    """Sliders that rerun a function, with a plot of its measurements against the first slider.

    If the environment variable ``CONSENSUS_LAB_PRECOMPUTE`` is set, as it is when the book's outputs are stored, the
    HTML output includes the result of every setting, so that the sliders work without Python.

    Parameters
    ----------
    function : callable
        Takes one keyword argument per slider and returns a dict of measurements by label. Results are cached, so the
        function must be deterministic.
    plot : callable, optional
        Draws on an empty `matplotlib.figure.Figure`, as ``plot(figure, results)``. `results` maps the label of the
        first slider, and of each measurement, to a list with one item per value of that slider. A vertical line is
        added to each Axes at the slider's position. Without `plot` or matplotlib, the results appear as a table.
    **values : iterable
        The values of each slider. A slider starts at the function's default, or else at its first value.

    Attributes
    ----------
    sliders : dict of str to ipywidgets.SelectionSlider
        The sliders, by parameter name.

    Raises
    ------
    ValueError
        If there are no sliders, or a slider's values are empty or omit the function's default.
    TypeError
        If `function` doesn't return a dict.

    Examples
    --------
    >>> def plot(figure, results):
    ...     figure.subplots().plot(results["Nodes"], results["Majority"])
    >>> Experiment(lambda nodes: {"Majority": nodes // 2 + 1}, plot, nodes=[3, 5])
    Nodes: 3, Majority: 2
    Nodes: 5, Majority: 3
    """

    def __init__(
        self,
        function: Callable[..., Mapping[str, object]],
        plot: Callable[[Figure, dict[str, list[Any]]], object] | None = None,
        /,
        **values: Iterable[Any],
    ) -> None:
        super().__init__(layout={"width": "100%"})
        if not values:
            raise ValueError("an experiment needs at least one slider, e.g. Experiment(function, nodes=[3, 5, 7])")
        parameters = inspect.signature(function).parameters
        defaults = {name: p.default for name, p in parameters.items() if p.default is not p.empty}
        self.sliders = {name: _create_slider(name, list(options), defaults) for name, options in values.items()}
        self._first = next(iter(self.sliders.values()))
        self._function, self._plot = cache(function), plot
        self._result = ipywidgets.HTML(self._render())
        self.children = [*self.sliders.values(), self._result]
        for slider in self.sliders.values():
            slider.observe(self._update, "value")

    def __repr__(self) -> str:
        return "\n".join(map(_format_row, self._sweep(self._setting)))

    def _repr_mimebundle_(self, **options: Any) -> dict[str, Any]:
        script = render_payload_script(self._precompute()) if os.environ.get(PRECOMPUTE_VARIABLE) else ""
        kind = ' data-widget="experiment"' if script else ""  # without a payload, a page keeps the still picture
        setting = _format_row({slider.description: slider.value for slider in self.sliders.values()})
        html = (
            f'<div class="cl-experiment"{kind}>{script}<p>{escape(setting)}</p>{self._render()}'
            f"<details><summary>Measurements</summary><pre>{escape(repr(self))}</pre></details></div>"
        )
        return {**(super()._repr_mimebundle_(**options) or {}), "text/plain": repr(self), "text/html": html}

    @property
    def _setting(self) -> Setting:
        return tuple(slider.value for slider in self.sliders.values())

    def _measure(self, setting: Setting) -> Mapping[str, object]:
        result = self._function(**dict(zip(self.sliders, setting)))
        if not isinstance(result, Mapping):
            raise TypeError(f'the function must return a dict such as {{"Messages": 12}}, got {result!r:.60}')
        return result

    def _sweep(self, setting: Setting) -> list[dict[str, object]]:
        """Run the experiment once for each value of the first slider."""
        label, options = self._first.description, self._first.options
        return [{label: value, **self._measure((value, *setting[1:]))} for _, value in options]

    def _draw(self, setting: Setting) -> Picture | None:
        """Return the plot for a setting, or None if there is no plot function or no matplotlib."""
        if not self._plot or not find_spec("matplotlib"):
            return None
        from cycler import cycler
        from matplotlib.figure import Figure

        results = _to_columns(self._sweep(setting))
        alt = " ".join(f"{label}: {'; '.join(map(_format_value, column))}." for label, column in results.items())
        lines = cycler(color=[*map(color, LINE_COLORS)], linestyle=["-", "--", "-.", ":"], marker=["o", "s", "x", "^"])
        with style(PLOT_STYLE | {"axes.prop_cycle": lines}):
            figure = Figure()
            self._plot(figure, results)
            for axes in figure.axes:
                axes.axvline(setting[0], color=color("accent"), linewidth=9, alpha=0.3, zorder=1)
            return Picture.of(figure, f"Line plot, marked at {self._first.description} {setting[0]}. {alt}")

    def _render(self) -> str:
        """Return the current measurements as HTML, with the plot or else a table."""
        picture = self._draw(self._setting)
        if picture:
            return f"<figure>{picture.image}</figure>{_format_table([self._measure(self._setting)])}"
        note = f"<p>{NO_MATPLOTLIB}</p>" if self._plot else ""
        return _format_table(self._sweep(self._setting), current=self._first.index) + note

    def _precompute(self) -> dict[str, Any]:
        """Return the payload for ``experiment.tsx``, with one frame per setting. The last slider varies fastest."""
        sliders, frames = self.sliders.values(), []
        for setting in product(*([value for _, value in slider.options] for slider in sliders)):
            picture = self._draw(setting)
            measurements = [[label, _format_value(value)] for label, value in self._measure(setting).items()]
            frames.append({"measurements": measurements, "plot": picture and {"svg": picture.svg, "alt": picture.alt}})
        controls = [
            {"label": slider.description, "options": [text for text, _ in slider.options], "index": slider.index}
            for slider in sliders
        ]
        return {"sliders": controls, "frames": frames}

    def _update(self, change: object) -> None:
        shown = self._result.value
        self._result.value = f'<div style="opacity:.4" aria-busy="true">{shown}</div>'
        try:
            self._result.value = self._render()
        except Exception as error:  # Jupyter hides exceptions raised by observers.
            self._result.value = escape(f"{type(error).__name__}: {error}")


def _create_slider(name: str, values: list[Any], defaults: Mapping[str, object]) -> ipywidgets.SelectionSlider:
    if not values:
        raise ValueError(f"{name} must have at least one value")
    initial = defaults.get(name, values[0])
    if initial not in values:
        raise ValueError(f"the values of {name} must include its default, {initial!r}")
    return ipywidgets.SelectionSlider(
        options=[(str(value), value) for value in values],
        value=initial,
        description=name.replace("_", " ").capitalize(),
        continuous_update=False,
        style={"description_width": "10em"},
        layout={"width": "auto", "max_width": "32em"},
    )


def _to_columns(rows: Iterable[Mapping[str, object]]) -> dict[str, list[Any]]:
    rows = list(rows)
    return {label: [row.get(label) for row in rows] for row in rows for label in row}


def _format_value(value: object) -> str:
    if isinstance(value, float):
        return f"{value:,.0f}" if abs(value) >= 100 else f"{value:.3g}"
    return "none" if value is None else str(value)


def _format_row(row: Mapping[str, object]) -> str:
    return ", ".join(f"{label}: {_format_value(value)}" for label, value in row.items())


def _format_table(rows: Iterable[Mapping[str, object]], current: int | None = None) -> str:
    """Return an HTML table, highlighting the row at index `current`."""

    def format_cells(tag: str, values: Iterable[object]) -> str:
        opening_tag = f'<{tag} style="padding:.2em .7em;text-align:left">'
        return "".join(f"{opening_tag}{escape(_format_value(value))}</{tag}>" for value in values)

    columns, highlight = _to_columns(rows), ' aria-current="true" style="background:#4fc4ae55"'
    body = "".join(
        f"<tr{highlight if index == current else ''}>{format_cells('td', row)}</tr>"
        for index, row in enumerate(zip(*columns.values()))
    )
    return f"<table><thead><tr>{format_cells('th', columns)}</tr></thead><tbody>{body}</tbody></table>"
