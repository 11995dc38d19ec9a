"""A compact presentation of the stage: one view, one caption and a few key moments."""

from collections.abc import Mapping, Sequence
from html import escape
from typing import Any, Literal, get_args

from consensus_lab.model.properties import CONSENSUS, Property
from consensus_lab.model.run import Run
from consensus_lab.viz.figures.spacetime import draw_scene
from consensus_lab.viz.scene.scene import default_properties
from consensus_lab.widgets.figure.moments import Condition, find_steps
from consensus_lab.widgets.stage.stage import Entries, Stage, count_shared_events

View = Literal["ring", "spacetime", "ballots", "logs"]
Moments = Sequence[tuple[Condition | tuple[Condition, ...], str]]


class Figure(Stage):
    """A narrated run that fits on a screen. Its Explore button opens the full `Stage`.

    Parameters
    ----------
    runs : Run or mapping of str to Run
        One run, or two by title to play side by side.
    title : str, optional
        The name used by the debugger, links and screen readers. Runs in a mapping use their keys instead.
    moments : list of (condition, str)
        The captions, in order. The figure plays from the first to the last. Each belongs to the first step after the
        previous moment that matches its condition, which is one of:

        - words from the run's transcript, such as ``"C crashes"``, ``"A -> B Accept"``, ``"D decides"`` or
          ``"Agreement is violated"``
        - a function that takes a configuration and returns whether it matches
        - ``"start"`` (just after the opening proposals), ``"end"`` or a step number
        - a tuple with one condition per run, in which None keeps that run where it is
    view : {"ring", "spacetime", "ballots", "logs"}, default "ring"
        What to draw.
    show : list of Property or str, optional
        The properties whose status is displayed. Without a kernel, only built-in ones are checked on a reader's fork.
    outcomes : bool, default False
        Whether to display the values that can still be decided.
    still : int, default 0
        The index of the moment to show first.
    autoplay : bool, default False
        Whether to play in a loop until the reader takes over. Ignored if the reader prefers reduced motion.
    branches : list of (Run, moments), optional
        Narrated forks of a single run. Clicking the node at which one diverges plays it, without calling Python.

    Attributes
    ----------
    steps : list of int
        The step of each moment in the first run.

    Raises
    ------
    ValueError
        If a condition matches no step, the view or a property is unknown, or `still` is out of range.

    Examples
    --------
    >>> from consensus_lab import System, simulate
    >>> from consensus_lab.protocols import MajorityVote
    >>> run = simulate(System(MajorityVote, n=4, proposals={0: "red", 3: "blue"}), seed=7)
    >>> Figure(run, moments=[("start", "A and D propose."), ("end", "All votes are in.")]).steps
    [2, 20]
    """

    kind = "figure"

    def __init__(
        self,
        runs: Run | Mapping[str, Run],
        title: str = "",
        *,
        moments: Moments,
        view: View = "ring",
        show: Sequence[Property | str] = (),
        outcomes: bool = False,
        still: int = 0,
        autoplay: bool = False,
        branches: Sequence[tuple[Run, Moments]] = (),
    ) -> None:
        panes = dict(runs) if isinstance(runs, Mapping) else {title: runs}
        if len(panes) not in (1, 2) or not all(isinstance(run, Run) for run in panes.values()):
            raise ValueError(f"expected a Run or a mapping of two titles to runs, got {runs!r:.80}")
        if branches and len(panes) > 1:
            raise ValueError("branches require a single run, got two")
        if view not in get_args(View):
            raise ValueError(f"view must be one of {', '.join(map(repr, get_args(View)))}, got {view!r}")
        self._narrations = [moments, *(narration for _, narration in branches)]
        for narration in self._narrations:
            _validate_moments(narration, len(panes))
        if type(still) is not int or not -len(moments) <= still < len(moments):
            raise ValueError(f"'still' must be the index of one of the {len(moments)} moments, got {still!r}")
        self._show = [show] if isinstance(show, (str, Property)) else show
        self._options: dict[str, Any] = {
            "view": view,
            "show": [prop if isinstance(prop, str) else prop.name for prop in self._show],
            "outcomes": outcomes,
            "still": still % len(moments),
            "autoplay": autoplay,
        }
        self.needs = ("stage", view) if view in ("ballots", "logs") else ("stage",)
        super().__init__({name: [run, *(fork for fork, _ in branches)] for name, run in panes.items()})

    @property
    def properties(self) -> Sequence[Property]:
        """The properties that the figure shows."""
        return [prop for prop in self._list_properties(self._initial[1]) if prop.name in self._options["show"]]

    def _list_properties(self, run: Run) -> Sequence[Property]:
        own = () if run.properties is CONSENSUS else run.properties
        shown = [prop for prop in self._show if not isinstance(prop, str)]
        properties = {prop.name: prop for prop in (*default_properties(run.system), *own, *shown)}
        for name in self._options["show"]:
            if name not in properties:
                raise ValueError(f"unknown property {name!r}; pass the property itself or one of {list(properties)}")
        return list(properties.values())

    def _record_seeds(self, title: str, runs: Sequence[Run]) -> list[list[dict[str, Any]]]:
        main, *forks = runs
        scenes = [self._record_scene(run, title) for run in runs]
        view = self._options["view"]
        if view in self.needs and view not in scenes[0]:
            raise ValueError(f'this run of {scenes[0]["protocol"]} has no {view}; use view="ring" or "spacetime"')
        for fork, scene in zip(forks, scenes[1:]):
            step = count_shared_events(fork, main)
            if step == len(fork) or not fork.system.is_equivalent(main.system):
                raise ValueError(f"a branch must have the same system as the run and diverge from it, got {fork!r}")
            scene["fork"] = {"branch": 0, "step": step}
        return [scenes]

    def _build_payload(self, entries: Entries, step: int) -> dict[str, Any]:
        moments = [
            [self._locate(run, narration, side) for run, narration in zip(runs, self._narrations)]
            for side, (_, runs) in enumerate(entries)
        ]
        steps = [moment["k"] for moment in moments[0][0]]
        payload = super()._build_payload(entries, steps[self._options["still"]])
        self.steps = steps
        return payload | self._options | {"moments": moments}

    def _locate(self, run: Run, moments: Moments, side: int) -> list[dict[str, Any]]:
        conditions = [condition[side] if isinstance(condition, tuple) else condition for condition, _ in moments]
        steps = find_steps(run, conditions, self._list_properties(run))
        return [{"k": k, "text": text} for k, (_, text) in zip(steps, moments)]

    @property
    def fallback_html(self) -> str:
        """The space-time diagram of each run, with the narration as a caption."""
        images = "".join(draw_scene(entry["seeds"][0][0]).image for entry in self.payload["entries"])
        caption = escape(" ".join(text for _, text in self._narrations[0]))
        transcript = f"<summary>{self.heading}</summary><pre>{escape(self.transcript)}</pre>"
        return f"<figure>{images}<figcaption>{caption}</figcaption></figure><details>{transcript}</details>"


def _validate_moments(moments: Moments, run_count: int) -> None:
    if not moments:
        raise ValueError("moments must contain at least one (condition, caption) pair")
    for moment in moments:
        if not (isinstance(moment, (tuple, list)) and len(moment) == 2 and isinstance(moment[1], str)):
            raise ValueError(f"a moment must be a (condition, caption) pair, got {moment!r:.80}")
        if isinstance(moment[0], tuple) and len(moment[0]) != run_count:
            raise ValueError(f"expected one condition per run ({run_count}), got {moment[0]!r}")
