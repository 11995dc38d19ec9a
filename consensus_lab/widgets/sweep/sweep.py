"""A widget that plots how often each outcome of an experiment occurs."""

from consensus_lab.model.errors import ProtocolError
from consensus_lab.simulation.sweeps import sweep
from consensus_lab.viz.figures.picture import Picture
from consensus_lab.viz.figures.sweep import draw_sweep
from consensus_lab.widgets.base import BaseWidget
from consensus_lab.widgets.sweep.handlers import EXPERIMENTS, tally_to_json


class Sweep(BaseWidget):
    """A live bar chart of an experiment's outcomes, with a slider for each parameter.

    Parameters
    ----------
    experiment : {"split"}
        ``"split"`` measures how often a majority vote splits.
    seeds : int
        The number of runs to record for each value of the first slider. These results display without Python.
    title : str, optional
        The heading of the chart.

    Examples
    --------
    >>> Sweep("split", seeds=50)
    Sweep('split', 8 settings, 50 seeds each)
    """

    kind, heading = "sweep", "Text description"

    def __init__(self, experiment: str, seeds: int = 300, title: str | None = None) -> None:
        definition = EXPERIMENTS.get(experiment)
        if definition is None:
            raise ProtocolError(f"unknown experiment {experiment!r}; choose from {', '.join(EXPERIMENTS)}")
        defaults = {
            name: [list(labels)[default_index]] for name, (_, labels, default_index) in definition.settings.items()
        }
        varied, (_, labels, _) = next(iter(definition.settings.items()))
        recorded = sweep(definition.run, defaults | {varied: list(labels)}, seeds)
        settings = [
            {"name": name, "label": label, "values": list(labels), "texts": list(labels.values()), "at": default_index}
            for name, (label, labels, default_index) in definition.settings.items()
        ]
        payload = {
            "version": 1,
            "experiment": experiment,
            "title": title or definition.title,
            "settings": settings,
            "recorded": [tally_to_json(definition, tally) for tally in recorded],
        }
        self._repr = f"Sweep({experiment!r}, {len(recorded)} settings, {recorded.seeds:,} seeds each)"
        super().__init__(payload=payload)

    def __repr__(self) -> str:
        return self._repr

    @property
    def picture(self) -> Picture:
        """A bar chart for the default settings."""
        first = self.payload["recorded"][self.payload["settings"][0]["at"]]
        return draw_sweep(first, self.payload["title"])

    @property
    def transcript(self) -> str:
        """The recorded results, with one line per setting."""
        return "\n".join(f"{result['name']}: {result['caption']}" for result in self.payload["recorded"])
