"""The Python side of the stage, which converts runs into the widget's payload."""

import re
from collections.abc import Mapping, Sequence
from typing import Any

import traitlets

import consensus_lab.widgets.stage_requests  # noqa: F401  registers the widget's requests
from consensus_lab.checker.results import Report
from consensus_lab.model.properties import Property
from consensus_lab.model.run import Run
from consensus_lab.model.text import format_count
from consensus_lab.user_code import collect_source
from consensus_lab.viz.figures.picture import Picture
from consensus_lab.viz.figures.spacetime import draw_scene
from consensus_lab.viz.scene.scene import build_scene
from consensus_lab.widgets.base import BaseWidget
from consensus_lab.widgets.counterexamples import build_report_entries

Entries = list[tuple[str, Sequence[Run]]]  # runs by title


class Stage(BaseWidget):
    """An interactive player for one or more runs.

    Parameters
    ----------
    runs : Run, list of Run, mapping of str to either, or Report
        The runs to show. A mapping adds a picker with one entry per title. A list provides alternative seeds. A report
        gives one entry per counterexample, which says where the run went wrong.
    title : str, optional
        The title of a single entry. Defaults to the protocol's name.
    about : str or mapping of str to str, optional
        A one-sentence description, or one per title.
    step : int, default 0
        The step to show first.

    Attributes
    ----------
    step : int
        The current step, as a trait that works with ``link`` and ``observe``. A step past the end shows the end.

    Raises
    ------
    ValueError
        If `runs` is empty or invalid, `title` is combined with a mapping, or `step` does not exist.

    Examples
    --------
    >>> from consensus_lab import System, simulate
    >>> from consensus_lab.protocols import MajorityVote
    >>> system = System(MajorityVote, n=4, proposals={0: "red", 3: "blue"})
    >>> Stage(simulate(system, seed=7), title="A vote")
    Stage('A vote': MajorityVote, 4 nodes, 20 events)
    """

    kind, heading = "stage", "Transcript"
    step = traitlets.Int(0, min=0).tag(sync=True)

    def __init__(
        self,
        runs: Run | Sequence[Run] | Mapping[str, Run | Sequence[Run]] | Report,
        title: str = "",
        about: str | Mapping[str, str] = "",
        *,
        step: int = 0,
    ) -> None:
        findings = build_report_entries(runs) if isinstance(runs, Report) else {}
        entries = _normalize_entries({name: run for name, (run, _) in findings.items()} or runs, title)
        self._about, self._findings = about, [entry for _, entry in findings.values()]
        first = entries[0][1][0]
        if type(step) is not int or not 0 <= step <= len(first):
            raise ValueError(f"step must be an integer from 0 to {len(first)}, got {step!r}")
        payload = self._build_payload(entries, step)
        super().__init__(payload=payload, step=payload["open"]["step"])

    def _build_payload(self, entries: Entries, step: int) -> dict[str, Any]:
        """Record the entries and make them the stage's content."""
        titles = [name for name, _ in entries]
        recorded = self._findings or [
            {
                "id": _make_slug(titles, index),
                "title": name,
                "about": self._about.get(name, "") if isinstance(self._about, Mapping) else self._about,
                "seeds": self._record_seeds(name, group),
            }
            for index, (name, group) in enumerate(entries)
        ]
        self._runs = [run for _, group in entries for run in group]
        self._classes = list(dict.fromkeys(cls for run in self._runs for cls in run.system.classes))
        self._initial = titles[0], entries[0][1][0]
        source = collect_source(self._classes)
        position = {"entry": 0, "seed": 0, "branch": 0, "step": step}
        return {"version": 1, "open": position, "entries": recorded} | ({"source": source} if source else {})

    def _record_seeds(self, title: str, runs: Sequence[Run]) -> list[list[dict[str, Any]]]:
        return [[self._record_scene(run, title)] for run in runs]

    def _record_scene(self, run: Run, title: str, *, valencies: bool = False) -> dict[str, Any]:
        """Build a scene that includes the enabled events, so that the page can list them without Python."""
        return build_scene(run, title, properties=self._list_properties(run), valencies=valencies, moves=True)

    def _list_properties(self, run: Run) -> Sequence[Property] | None:
        """Return the properties to check, or None for the defaults."""
        return None

    @property
    def static_payload(self) -> dict[str, Any]:
        """The payload, opened at the current step."""
        return self.payload | {"open": self.payload["open"] | {"step": self.step}}

    def __repr__(self) -> str:
        title, run = self._initial
        extra = len(self._runs) - 1
        size = f"{format_count(run.system.n, 'node')}, {format_count(len(run), 'event')}"
        others = f", and {format_count(extra, 'more run')}" if extra else ""
        return f"{type(self).__name__}({title!r}: {_format_protocol_name(run)}, {size}{others})"

    @property
    def picture(self) -> Picture:
        """A space-time diagram of the initial run."""
        return draw_scene(self.payload["entries"][0]["seeds"][0][0])

    @property
    def transcript(self) -> str:
        """The initial run as text, one line per event."""
        return str(self._initial[1])

    @property
    def protocols(self) -> Sequence[type]:
        """The node classes used by the runs."""
        return self._classes


def _normalize_entries(runs: object, title: str) -> Entries:
    """Validate the `runs` argument and convert it to (title, runs) pairs."""
    if isinstance(runs, Mapping):
        if title:
            raise ValueError(f"title must be omitted when runs is a mapping, got {title!r}; use the keys as titles")
        pairs = list(runs.items())
    else:
        pairs = [(title, runs)]
    entries = []
    for name, group in pairs:
        group = [group] if isinstance(group, Run) else group
        if not isinstance(group, (list, tuple)) or not group or not all(isinstance(run, Run) for run in group):
            raise ValueError(f"expected a Run or a non-empty list of runs, got {group!r:.80}")
        entries.append((str(name) or _format_protocol_name(group[0]), group))
    if not entries:
        raise ValueError("runs must contain at least one run, got an empty mapping")
    return entries


def _make_slug(titles: Sequence[str], index: int) -> str:
    """Return a unique, URL-safe ID for an entry."""
    slugs = [re.sub(r"[^a-z0-9]+", "-", title.lower()).strip("-") or "run" for title in titles]
    occurrence = slugs[: index + 1].count(slugs[index])
    return slugs[index] if occurrence == 1 else f"{slugs[index]}-{occurrence}"


def _format_protocol_name(run: Run) -> str:
    return " and ".join(cls.__name__ for cls in dict.fromkeys(run.system.classes))


def count_shared_events(run: Run, other: Run) -> int:
    """Return the length of the common prefix of two runs."""
    if not run.system.is_equivalent(other.system):
        return 0
    steps = zip(run.events, other.events, run.times, other.times)
    return next((k for k, (a, b, t, u) in enumerate(steps) if (a, t) != (b, u)), min(len(run), len(other)))
