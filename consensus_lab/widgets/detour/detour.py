"""A widget that shows how delaying an event changes the outcome (FLP Lemma 3)."""

from collections.abc import Mapping, Sequence

from consensus_lab.model.events import Event
from consensus_lab.model.run import Run
from consensus_lab.viz.figures.delayed_event import draw_delayed_event
from consensus_lab.viz.figures.picture import Picture
from consensus_lab.viz.scene.delayed_event import analyze_delayed_event
from consensus_lab.widgets.base import BaseWidget


class Detour(BaseWidget):
    """A diagram of the valency that an event leads to when it is delayed by other events.

    Parameters
    ----------
    cases : mapping
        Maps each case name to ``(run, event, others)``: a run, an event that is enabled at its end,
        and the events to schedule before that one, in order.
    about : mapping, optional
        A description for each case name.
    title : str
        The heading of the diagram.

    Examples
    --------
    >>> from consensus_lab import Deliver, Propose, Run, System
    >>> from consensus_lab.protocols import Coordinator
    >>> start = Run(System(Coordinator, n=3, proposals={0: "red", 1: "blue"})).then(Propose(0, "red"))
    >>> red = Deliver(start.last.in_flight[0])
    >>> Detour({"Two clients": (start, red, [Propose(1, "blue")])})
    Detour('Two clients': 2 stops)
    """

    kind, heading = "detour", "Text description"

    def __init__(
        self,
        cases: Mapping[str, tuple[Run, Event, Sequence[Event]]],
        about: Mapping[str, str] | None = None,
        title: str = "Delay an event",
    ) -> None:
        analyses = [
            {"name": name, "about": (about or {}).get(name, ""), **analyze_delayed_event(run, event, others)}
            for name, (run, event, others) in cases.items()
        ]
        super().__init__(payload={"version": 1, "title": title, "cases": analyses})

    def __repr__(self) -> str:
        stops = (f"{case['name']!r}: {len(case['stops'])} stops" for case in self.payload["cases"])
        return f"Detour({', '.join(stops)})"

    @property
    def picture(self) -> Picture:
        """A ladder diagram of the first case."""
        return draw_delayed_event(self.payload)

    @property
    def transcript(self) -> str:
        """The caption of each rung in each case."""
        lines = []
        for case in self.payload["cases"]:
            lines += [case["name"], *(f"  {index}. {stop['caption']}" for index, stop in enumerate(case["stops"]))]
        return "\n".join(lines)
