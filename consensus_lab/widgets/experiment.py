"""An experiment controlled by standard ipywidgets sliders."""

from __future__ import annotations

import inspect
from collections.abc import Callable, Iterable, Mapping, Sequence
from copy import deepcopy
from html import escape
from importlib.util import find_spec
from itertools import chain, product
from numbers import Real
from typing import TYPE_CHECKING, Any

import anywidget
import ipywidgets

from consensus_lab.model.errors import hide_library_frames
from consensus_lab.model.properties import Property
from consensus_lab.viz.figures.picture import Picture
from consensus_lab.viz.figures.style import color, style
from consensus_lab.widgets.base import BaseWidget, read_bundle, render_payload_script
from consensus_lab.widgets.figure import Figure
from consensus_lab.widgets.moments import join_captions
from consensus_lab.widgets.precompute import is_precomputing

if TYPE_CHECKING:
    import matplotlib.figure

PLOT_STYLE = {"figure.figsize": (5, 3.7), "font.size": 12, "legend.fontsize": 11}  # legible on a phone
LINE_COLORS = "accent", "ink", "amber-line", "ink-3"  # red, blue and violet stand for proposed values
NO_MATPLOTLIB = (
    "Plots require matplotlib. Run <code>%pip install matplotlib</code> while online, and then rerun this cell."
)

Setting = tuple[Any, ...]  # the value of each slider
Listing = list[list[Any]]  # the "code" of a scene


class Experiment(ipywidgets.VBox):
    """Sliders that rerun a function, and show how its run ends or plot its measurements.

    If the environment variable ``CONSENSUS_LAB_PRECOMPUTE`` is set, as it is when the book's outputs are stored, the
    HTML output includes the result of every setting, so that the sliders work without Python.

    Parameters
    ----------
    function : callable
        Takes one keyword argument per slider and returns either a `Figure` or a dict of measurements by label. A figure
        opens at its last moment, under a sentence that says how the run ended. Measurements are cached, so the function
        must be deterministic.
    plot : callable, optional
        Draws the measurements on an empty `matplotlib.figure.Figure`, as ``plot(figure, results)``. `results` maps the
        label of the first slider, and of each measurement, to a list with one item per value of that slider. A vertical
        line is added to each Axes at the slider's position. Without `plot` or matplotlib, they appear as a table.
    **values : iterable
        The values of each slider. A slider starts at the function's default, which is added to the values if they lack
        it, or else at its first value.

    Attributes
    ----------
    sliders : dict of str to ipywidgets.SelectionSlider
        The sliders, by parameter name.

    Raises
    ------
    ValueError
        If there are no sliders, or a slider's values are empty.
    TypeError
        If `function` returns neither a dict nor, without `plot`, a `Figure`.

    Examples
    --------
    >>> def plot(figure, results):
    ...     figure.subplots().plot(results["Nodes"], results["Majority"])
    >>> Experiment(lambda nodes: {"Majority": nodes // 2 + 1}, plot, nodes=[3, 5])
    Nodes: 3, Majority: 2
    Nodes: 5, Majority: 3

    >>> from consensus_lab import System, simulate
    >>> from consensus_lab.protocols import MajorityVote
    >>> def vote(nodes):
    ...     return Figure(simulate(System(MajorityVote, nodes, {0: "red", 1: "blue"})), "A vote")
    >>> Experiment(vote, nodes=[3, 4, 5])
    Nodes: 3, Figure('A vote': MajorityVote, 3 nodes, 12 events)
    """

    @hide_library_frames
    def __init__(
        self,
        function: Callable[..., Figure | Mapping[str, object]],
        plot: Callable[[matplotlib.figure.Figure, dict[str, list[Any]]], object] | None = None,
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
        self._function, self._plot = function, plot
        self._measurements: dict[Setting, Mapping[str, object]] = {}
        self._controls, self._text = [*self.sliders.values(), _KernelStatus()], ipywidgets.HTML()
        self._figure: Figure | None = None
        self._screen: _Screen | None = None
        self._show(self._render())
        for slider in self.sliders.values():
            slider.observe(self._update, "value")

    def __repr__(self) -> str:
        if self._figure:
            return f"{self._format_setting()}, {self._figure!r}"
        return "\n".join(map(_format_row, self._sweep(self._setting)))

    def _repr_mimebundle_(self, **options: Any) -> dict[str, Any]:
        script = render_payload_script(self._precompute()) if is_precomputing() else ""
        kind = ' data-widget="experiment"' if script else ""  # without a payload, a page keeps the still picture
        details = f"<details><summary>Measurements</summary><pre>{escape(repr(self))}</pre></details>"
        still = self._text.value + details
        if self._figure:
            still = f"<p>{escape(_describe_outcome(self._figure))}</p>{self._figure.fallback_html}"
        html = f'<div class="cl-experiment"{kind}>{script}<p>{escape(self._format_setting())}</p>{still}</div>'
        return {**(super()._repr_mimebundle_(**options) or {}), "text/plain": repr(self), "text/html": html}

    @property
    def _setting(self) -> Setting:
        return tuple(slider.value for slider in self.sliders.values())

    def _format_setting(self) -> str:
        return _format_row({slider.description: slider.value for slider in self.sliders.values()})

    def _run(self, setting: Setting) -> Figure | None:
        """Return the figure for a setting, or else store its measurements."""
        if setting in self._measurements:
            return None
        result = self._function(**dict(zip(self.sliders, setting)))
        if isinstance(result, Mapping):
            self._measurements[setting] = result
            return None
        if self._plot or self._measurements or not isinstance(result, Figure):
            figure = "" if self._plot or self._measurements else "a Figure, or "
            raise TypeError(f'the function must return {figure}a dict such as {{"Messages": 12}}, got {result!r:.60}')
        return result

    def _measure(self, setting: Setting) -> Mapping[str, object]:
        self._run(setting)
        return self._measurements[setting]

    def _sweep(self, setting: Setting) -> list[dict[str, object]]:
        """Run the experiment once for each value of the first slider."""
        label, options = self._first.description, self._first.options
        return [{label: value, **self._measure((value, *setting[1:]))} for _, value in options]

    def _draw(self, setting: Setting) -> Picture | None:
        """Return the plot for a setting, or None if there is no plot function or no matplotlib."""
        if not self._plot or not find_spec("matplotlib"):
            return None
        import matplotlib.figure
        from cycler import cycler

        results = _to_columns(self._sweep(setting))
        alt = " ".join(f"{label}: {'; '.join(map(_format_value, column))}." for label, column in results.items())
        lines = cycler(color=[*map(color, LINE_COLORS)], linestyle=["-", "--", "-.", ":"], marker=["o", "s", "x", "^"])
        with style(PLOT_STYLE | {"axes.prop_cycle": lines}):
            figure = matplotlib.figure.Figure()
            self._plot(figure, results)
            for axes in figure.axes:
                axes.axvline(setting[0], color=color("accent"), linewidth=9, alpha=0.3, zorder=1)
            return Picture.of(figure, f"Line plot, marked at {self._first.description} {setting[0]}. {alt}")

    def _render(self) -> Figure | str:
        """Return the current figure, or the current measurements as HTML, with the plot or else a table."""
        if figure := self._run(self._setting):
            return figure
        picture = self._draw(self._setting)
        if picture:
            return f"<figure>{picture.themed_image}</figure>{_format_table([self._measure(self._setting)])}"
        note = f"<p>{NO_MATPLOTLIB}</p>" if self._plot else ""
        return _format_table(self._sweep(self._setting), current=self._first.index) + note

    def _precompute(self) -> dict[str, Any]:
        """Return the payload for ``experiment.tsx``, with one frame per setting. The last slider varies fastest."""
        sliders = self.sliders.values()
        settings = product(*([value for _, value in slider.options] for slider in sliders))
        controls = [
            {"label": slider.description, "options": [text for text, _ in slider.options], "index": slider.index}
            for slider in sliders
        ]
        listings: list[Listing] = []
        frames = [self._build_frame(setting, listings) for setting in settings]
        return {"sliders": controls, "frames": frames, "listings": listings}

    def _build_frame(self, setting: Setting, listings: list[Listing]) -> dict[str, Any]:
        if figure := self._run(setting):
            figure.close()
            payload = deepcopy(_open_at_end(figure))
            payload.pop("source", None)
            _share_code(payload, listings)
            return {"figure": payload}
        picture = self._draw(setting)
        measurements = [[label, _format_value(value)] for label, value in self._measure(setting).items()]
        return {"measurements": measurements, "plot": picture and {"svg": picture.themed_svg, "alt": picture.alt}}

    def _show(self, result: Figure | str) -> None:
        previous = self._figure
        if isinstance(result, Figure):
            self._figure = result
            self._screen = self._screen or _Screen(result)
            self._screen.show(result)
            self._text.value = ""
            self.children = [*self._controls, self._screen]
        else:
            self._figure = None
            self._text.value = result
            self.children = [*self._controls, self._text]
        if previous and previous is not self._figure:
            previous.close()

    def _update(self, change: object) -> None:
        self._text.value = f'<div style="opacity:.4" aria-busy="true">{self._text.value}</div>'
        try:
            result = self._render()
        except Exception as error:  # Jupyter hides exceptions raised by observers.
            result = escape(f"{type(error).__name__}: {error}")
        self._show(result)


class _Screen(BaseWidget):
    """Shows one figure after another. Replacing the widget itself would collapse the output while the next loads."""

    kind = "figure"

    def __init__(self, figure: Figure) -> None:
        self._figure = figure
        super().__init__(payload=_open_at_end(figure))

    def show(self, figure: Figure) -> None:
        self._figure = figure
        self.payload = _open_at_end(figure)

    @property
    def protocols(self) -> Sequence[type]:
        return self._figure.protocols

    @property
    def properties(self) -> Sequence[Property]:
        return self._figure.properties


class _KernelStatus(anywidget.AnyWidget):
    """A line that appears when the sliders lose their kernel. Its script also makes a saved notebook keep the still."""

    def __init__(self) -> None:
        self._esm = f"{read_bundle('kernel.js')}export default consensusLab.kernel.createStatus();"
        super().__init__()


def _describe_outcome(figure: Figure) -> str:
    scenes = [entry["seeds"][0][0] for entry in figure.payload["entries"]]
    return join_captions(scenes, [scene["ending"] for scene in scenes])


def _open_at_end(figure: Figure) -> dict[str, Any]:
    """Return the payload of a figure that waits at its last moment, and states its outcome."""
    return figure.payload | {
        "outcome": _describe_outcome(figure),
        "still": len(figure.steps) - 1,
        "open": {"step": figure.steps[-1]},
        "autoplay": False,
    }


def _share_code(payload: dict[str, Any], listings: list[Listing]) -> None:
    """Replace each scene's code with its index in `listings`, adding it if it is new. Most runs have the same."""
    for entry in payload["entries"]:
        for scene in chain.from_iterable(entry["seeds"]):
            if "code" not in scene:
                continue
            code = scene.pop("code")
            if code not in listings:
                listings.append(code)
            scene["listing"] = listings.index(code)


def _create_slider(name: str, values: list[Any], defaults: Mapping[str, object]) -> ipywidgets.SelectionSlider:
    if not values:
        raise ValueError(f"{name} must have at least one value")
    initial = defaults.get(name, values[0])
    if initial not in values:
        values = [initial, *values]
        if all(isinstance(value, Real) for value in values):
            values.sort()
    return ipywidgets.SelectionSlider(
        options=[(str(value), value) for value in values],
        index=values.index(initial),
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
