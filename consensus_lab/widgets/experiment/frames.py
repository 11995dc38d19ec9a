"""The payload with which an `Experiment` works on a page that has no kernel. ``experiment.tsx`` draws it.

It has a precomputed *frame* for every setting of the sliders, which is either a figure or some measurements. The
figures mostly run the same code, so each distinct *listing* of code is stored once, and their scenes refer to it.
"""

from typing import NamedTuple, NotRequired, TypedDict

from consensus_lab.viz.pictures.picture import Picture
from consensus_lab.viz.scene.types import CodeRow, Scene
from consensus_lab.widgets.experiment.measurements import Row, format_value
from consensus_lab.widgets.payloads import Entry, FigurePayload

Listing = list[CodeRow]


class Slider(TypedDict):
    """A slider, whose values are shown as text."""

    label: str
    options: list[str]
    index: int  # of the value that it starts at


class Reading(NamedTuple):
    """A formatted measurement."""

    label: str
    text: str


class PlotImage(TypedDict):
    """A plot, marked at a frame's setting."""

    svg: str
    alt: str


class Measurements(TypedDict):
    """The frame of a function that returns measurements."""

    measurements: list[Reading]
    plot: PlotImage | None


class FigureFrame(TypedDict):
    """The frame of a function that returns a figure. Each of its scenes is a `StoredScene`."""

    figure: FigurePayload


class StoredScene(Scene):
    """A scene that has an index into the listings in place of its code."""

    listing: NotRequired[int]


class ExperimentPayload(TypedDict):
    """The result of every setting."""

    sliders: list[Slider]
    frames: list[Measurements | FigureFrame]  # The last slider varies fastest.
    listings: list[Listing]


def build_measurement_frame(row: Row, picture: Picture | None) -> Measurements:
    """Return the frame for a setting's measurements and their plot."""
    readings = [Reading(label, format_value(value)) for label, value in row.items()]
    if picture is None:
        return {"measurements": readings, "plot": None}
    return {"measurements": readings, "plot": {"svg": picture.themed_svg, "alt": picture.alt}}


def build_figure_frame(payload: FigurePayload, listings: list[Listing]) -> FigureFrame:
    """Return the frame for a figure, adding its code to `listings` if that is new."""
    entries: list[Entry] = []
    for entry in payload["entries"]:
        seeds = [[_store_scene(scene, listings) for scene in branches] for branches in entry["seeds"]]
        entries.append({**entry, "seeds": seeds})
    figure: FigurePayload = {**payload, "entries": entries}
    figure.pop("source", None)  # The page doesn't let the reader change these runs.
    return {"figure": figure}


def _store_scene(scene: Scene, listings: list[Listing]) -> Scene:
    stored: StoredScene = {**scene}
    code = stored.pop("code", None)
    if code is not None:
        if code not in listings:
            listings.append(code)
        stored["listing"] = listings.index(code)
    return stored
