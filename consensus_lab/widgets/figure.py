"""A compact presentation of the stage: one view, one caption and a few key moments."""

from collections.abc import Mapping, Sequence
from html import escape
from pathlib import Path
from typing import Any, Literal, get_args

from consensus_lab.model.errors import ProtocolError, hide_library_frames
from consensus_lab.model.properties import CONSENSUS, Property, Termination
from consensus_lab.model.run import Run
from consensus_lab.model.system import System
from consensus_lab.viz.figures.spacetime import draw_scene
from consensus_lab.viz.scene.scene import default_properties
from consensus_lab.widgets.moments import (
    Condition,
    Moment,
    fill_captions,
    find_steps,
    list_default_moments,
    locate_moments,
)
from consensus_lab.widgets.recording import record_gif, record_png
from consensus_lab.widgets.stage import Entries, Stage, count_shared_events

View = Literal["cards", "ring", "logs", "cluster", "spacetime", "ballots"]
Moments = Sequence[Moment | tuple[Any, ...]]
MAX_CARDS = 5
MAX_NODES_WITH_FIELDS = 12  # on the ring


class Figure(Stage):
    """A run that fits on a screen, with captions. Its Explore button opens the full `Stage`.

    Parameters
    ----------
    runs : Run or mapping of str to Run
        One run, or two by title to play side by side.
    title : str, optional
        The name used by Explore, links and screen readers. Runs in a mapping use their keys instead.
    about : str, optional
        A line of text to show above the picture.
    moments : list of Moment or tuple, optional
        The key moments, in order, such as ``("C crashes", "C crashes before it can vote.")``. The figure plays from
        the first to the last. By default, a few are chosen, each with a caption that says what happened. In a run of
        up to eight steps, every step is one. The last caption says how the run ended.
    view : {"cards", "ring", "logs", "cluster", "spacetime", "ballots"}, optional
        What to draw. Defaults to aligned logs if the nodes have any, a ring for a vote among four or more, and
        otherwise cards for up to five nodes. "cluster" is a ring beside the logs. "ballots" is a timeline with a bar
        for each Paxos ballot, which it reads from the fields `ballot` and `proposal`.
    fields : list of str, or mapping of node name to list of str, optional
        The fields to show on each node that has them. Defaults to those that change during the run. A ring has room
        for them beside at most 12 nodes, and by default shows them only if no node votes or decides.
    roles : mapping of str to str, optional
        A word for some of the nodes, by name, such as ``{"C": "coordinator"}``.
    phases : list of (condition, condition, str), optional
        Periods for the space-time diagram to bracket, such as ``("A proposes", "A decides", "one round trip")``. Each
        lasts from the first step that matches one `Moment` condition to the next step that matches the other.
        They are drawn equally wide.
    observer : str, optional
        The name of a node. Adds a "What B sees" button, which hides everything but that node's own events,
        and says whether it can tell two runs apart. ``Moment(..., observed=True)`` switches it on.
    code : bool, default False
        Whether to show the lines of code that handled the current step.
    history : bool, default False
        Whether to show a table of the ballots under the picture.
    show : list of Property or str, optional
        The properties whose status is displayed. Without a kernel, only built-in ones are checked on a reader's fork.
        The picture says "Stuck forever" only if Termination is among them.
    outcomes : bool, default False
        Whether to display the values that can still be decided. This takes a search for the run, and for each fork.
    still : int, default 0
        The index of the moment to show first. Use -1 for the last one.
    autoplay : bool, default True
        Whether to play once when the caption scrolls into view on a web page. It starts at `still`, or from the
        beginning if that is the last moment. It never does in a notebook, or if the reader prefers reduced motion.
    speed : float, default 1
        The playback rate. At 2, both the motion and the pauses for reading take half as long.
    branches : list of (Run, moments), optional
        Narrated forks of a single run. Clicking the node at which one diverges plays it, without calling Python.

    Attributes
    ----------
    steps : list of int
        The step of each moment in the first run.

    Raises
    ------
    ProtocolError
        If a condition or focus matches nothing, the view, a node, a field or a property is unknown, or `still` is out
        of range.

    Examples
    --------
    >>> from consensus_lab import System, simulate
    >>> from consensus_lab.protocols import MajorityVote
    >>> run = simulate(System(MajorityVote, n=4, proposals={0: "red", 3: "blue"}), seed=7)
    >>> Figure(run, moments=[("start", "A and D propose."), ("end", "All votes are in.")]).steps
    [2, 20]
    >>> Figure(run.rewind(3)).steps
    [0, 1, 2, 3]
    """

    kind = "figure"

    def __init__(
        self,
        runs: Run | Mapping[str, Run],
        title: str = "",
        *,
        about: str = "",
        moments: Moments = (),
        view: View | None = None,
        fields: Sequence[str] | Mapping[str, Sequence[str]] | None = None,
        roles: Mapping[str, str] | None = None,
        phases: Sequence[tuple[Condition, Condition, str]] = (),
        observer: str | None = None,
        code: bool = False,
        history: bool = False,
        show: Sequence[Property | str] = (),
        outcomes: bool = False,
        still: int = 0,
        autoplay: bool = True,
        speed: float = 1,
        branches: Sequence[tuple[Run, Moments]] = (),
    ) -> None:
        panes = dict(runs) if isinstance(runs, Mapping) else {title: runs}
        if len(panes) not in (1, 2) or not all(isinstance(run, Run) for run in panes.values()):
            raise ProtocolError(f"expected a Run or a mapping of two titles to runs, got {runs!r:.80}")
        if branches and len(panes) > 1:
            raise ProtocolError("branches require a single run, got two")
        systems = [run.system for run in panes.values()]
        size = max(system.n for system in systems)
        if view == "cards" and size > MAX_CARDS:
            raise ProtocolError(f'cards show at most {MAX_CARDS} nodes, got {size}; use view="ring"')
        if fields and size > MAX_NODES_WITH_FIELDS and view in (None, "ring", "cluster"):
            raise ProtocolError(
                f'a ring shows fields for at most {MAX_NODES_WITH_FIELDS} nodes, got {size}; use view="spacetime", or '
                "omit fields and click a node to see them"
            )
        if view not in (None, *get_args(View)):
            raise ProtocolError(f"view must be one of {', '.join(map(repr, get_args(View)))}, got {view!r}")
        if not speed > 0:
            raise ProtocolError(f"speed must be positive, got {speed!r}; use 1 for the usual pace")
        narrations = [moments, *(narration for _, narration in branches)]
        self._narrations = [_parse_moments(narration, len(panes)) for narration in narrations]
        self._phases = phases
        self._show = [show] if isinstance(show, (str, Property)) else show
        self._options: dict[str, Any] = {
            "about": about,
            "view": view,
            "fields": _list_fields(fields, systems),
            "roles": _list_by_node("roles", roles or {}, systems[0], ""),
            "observer": _find_observer(observer, systems[0], self._narrations),
            "code": code,
            "history": history,
            "show": [prop if isinstance(prop, str) else prop.name for prop in self._show],
            "outcomes": outcomes,
            "still": still,
            "autoplay": autoplay,
            "speed": speed,
        }
        super().__init__({name: [run, *(fork for fork, _ in branches)] for name, run in panes.items()})

    @hide_library_frames
    def save(self, path: str | Path, *, moment: int = -1) -> None:
        """Save the figure in the format that the file's suffix names.

        An image has the picture and its caption, in the light theme and without the controls. It is recorded in a
        browser, which takes the ``export`` extra, and Chrome or Chromium. A GIF reports its progress on standard error.

        Parameters
        ----------
        path : str or Path
            The file to write. An existing one is replaced, unless there is an error. Its suffix is one of:

            - ``.gif``: the whole animation, 744 pixels wide
            - ``.png``: one key moment, 1,488 pixels wide
            - ``.html``: the interactive figure, as a page that works offline
        moment : int, default -1
            For a PNG, the index of the key moment. The default is the last.

        Raises
        ------
        ProtocolError
            If the suffix is unknown, or `moment` is out of range or given for another format.
        ModuleNotFoundError
            If an image needs the ``export`` extra, and it isn't installed.
        RuntimeError
            If an image needs a browser, and there is none.
        OSError
            If the file can't be written.

        Examples
        --------
        >>> figure.save("vote.gif")  # doctest: +SKIP
        >>> figure.save("start.png", moment=0)  # doctest: +SKIP
        """
        path = Path(path)
        suffix = path.suffix.lower()
        count = len(self.steps)
        if suffix not in (".gif", ".png", ".html"):
            raise ProtocolError(
                f"the suffix must be .gif, .png or .html, got {path.name!r}; try {path.stem + '.gif'!r}"
            )
        if type(moment) is not int or not -count <= moment < count:
            raise ProtocolError(f"moment must be an index from {-count} to {count - 1}, got {moment!r}; -1 is the last")
        if moment != -1 and suffix != ".png":
            raise ProtocolError(f"moment applies only to a .png file, got {path.name!r}; omit it, or change the suffix")
        if not path.parent.is_dir():
            raise FileNotFoundError(f"the folder must exist, got {str(path.parent)!r}; create it first")
        if suffix == ".gif":
            path.write_bytes(record_gif(self._render_moment(0, autoplay=True), count))
        elif suffix == ".png":
            path.write_bytes(record_png(self._render_moment(moment % count, autoplay=False)))
        else:
            self.to_html(path)

    def _render_moment(self, moment: int, autoplay: bool) -> str:
        """Return a page that opens at a key moment, wherever the notebook's figure is now."""
        return self._render_page(still=moment, open={"step": self.steps[moment]}, autoplay=autoplay)

    @property
    def properties(self) -> Sequence[Property]:
        """The properties that the figure shows."""
        return [prop for prop in self._list_properties(self._initial[1]) if prop.name in self._options["show"]]

    def _list_properties(self, run: Run) -> Sequence[Property]:
        own = () if run.properties is CONSENSUS else run.properties
        shown = [prop for prop in self._show if not isinstance(prop, str)]
        properties = {prop.name: prop for prop in (*default_properties(run), *own, *shown)}
        if Termination.name in self._options["show"]:
            properties.setdefault(Termination.name, Termination())
        for name in self._options["show"]:
            if name not in properties:
                raise ProtocolError(f"unknown property {name!r}; pass the property itself or one of {list(properties)}")
        return list(properties.values())

    def _record_seeds(self, title: str, runs: Sequence[Run]) -> list[list[dict[str, Any]]]:
        main, *forks = runs
        scenes = [self._record_scene(run, title, valencies=self._options["outcomes"]) for run in runs]
        if self._options["history"] and "history" not in scenes[0]:
            raise ProtocolError(f"history requires ballots, got a run of {scenes[0]['protocol']}, which has none")
        if self._options["view"] == "ballots" and "history" not in scenes[0]:
            raise ProtocolError(
                f"this view requires ballots, got a run of {scenes[0]['protocol']} with none; "
                "add a proposal, or choose another view"
            )
        if self._options["view"] in ("logs", "cluster") and "logs" not in scenes[0]:
            raise ProtocolError(f"this view requires logs, got a run of {scenes[0]['protocol']}; choose another view")
        for *ends, label in self._phases:
            scenes[0].setdefault("phases", []).append([*find_steps(main, ends, self._list_properties(main)), label])
        for fork, scene in zip(forks, scenes[1:]):
            step = count_shared_events(fork, main)
            if step == len(fork) or not fork.system.is_equivalent(main.system):
                raise ProtocolError(f"a branch must have the same system as the run and diverge from it, got {fork!r}")
            scene["fork"] = {"branch": 0, "step": step}
        return [scenes]

    def _build_payload(self, entries: Entries, step: int) -> dict[str, Any]:
        payload = super()._build_payload(entries, step)
        branches = zip(*(runs for _, runs in entries))
        scenes = zip(*(entry["seeds"][0] for entry in payload["entries"]))
        located = []
        for runs, sides, narration in zip(branches, scenes, self._narrations):
            if narration:
                branch = locate_moments(runs, narration, self._list_properties)
            else:
                branch = list_default_moments(sides)
            fill_captions(branch, sides)
            located.append(branch)
        moments = [list(side) for side in zip(*located)]
        _validate_lines(moments, payload["entries"])
        steps, still = [moment["k"] for moment in moments[0][0]], self._options["still"]
        if type(still) is not int or not -len(steps) <= still < len(steps):
            raise ProtocolError(f"'still' must be the index of one of the {len(steps)} moments, got {still!r}")
        self.steps, payload["open"]["step"] = steps, steps[still]
        return payload | self._options | {"still": still % len(steps), "moments": moments}

    @property
    def fallback_html(self) -> str:
        """The space-time diagram of each run, with the narration as a caption."""
        images, payload = "", self.payload
        for entry, (moments, *_) in zip(payload["entries"], payload["moments"]):
            focus = {i for moment in moments for i in moment["focus"]["messages"]} if "focus" in moments[0] else None
            fields = payload["fields"] if payload["view"] == "spacetime" else ()
            images += draw_scene(entry["seeds"][0][0], fields, payload["roles"], focus).themed_image
        captions = [moment["text"] for moment in payload["moments"][0][0] if self._narrations[0]]
        caption = escape(" ".join(filter(None, [payload["about"], *captions])))
        transcript = f"<summary>{self.heading}</summary><pre>{escape(self.transcript)}</pre>"
        return f"<figure>{images}<figcaption>{caption}</figcaption></figure><details>{transcript}</details>"


def _parse_moments(moments: Moments, run_count: int) -> list[Moment]:
    for moment in moments:
        is_tuple = isinstance(moment, (tuple, list)) and 2 <= len(moment) <= len(Moment._fields)
        if not is_tuple or not isinstance(moment[1], str):
            raise ProtocolError(f"a moment must be a Moment or a (condition, caption) pair, got {moment!r:.80}")
        if isinstance(condition := moment[0], tuple) and len(condition) != run_count:
            raise ProtocolError(f"expected one condition per run ({run_count}), got {moment[0]!r}")
    return [moment if isinstance(moment, Moment) else Moment(*moment) for moment in moments]


def _validate_lines(moments: list[list[Any]], entries: list[dict[str, Any]]) -> None:
    """Check that each moment's `line` ran in one of the runs, unless their source is unavailable."""
    for narrations, scenes in zip(zip(*moments), zip(*(entry["seeds"][0] for entry in entries))):
        for sides in zip(*narrations):
            ran = [
                scene["code"][row][1].strip()
                for moment, scene in zip(sides, scenes)
                for row, *_ in (scene["steps"][moment["k"] - 1].get("lines", ()) if moment["k"] else ())
            ]
            line = sides[0].get("focus", {}).get("line")
            if line and all("code" in scene for scene in scenes) and not any(line in text for text in ran):
                choices = "".join(f"\n  {text}" for text in ran) or " none"
                raise ProtocolError(f"line must be part of a line that ran, got {line!r}; that moment shows:{choices}")


def _find_observer(name: str | None, system: System, narrations: Sequence[Sequence[Moment]]) -> int | None:
    if name is None and not any(moment.observed for narration in narrations for moment in narration):
        return None
    if name not in system.names:
        raise ProtocolError(f"observer must be one of the nodes {', '.join(system.names)}, got {name!r}")
    return system.names.index(name)


def _list_by_node(option: str, values: Mapping[str, Any], system: System, default: Any) -> list[Any]:
    for name in values:
        if name not in system.names:
            raise ProtocolError(f"the keys of {option} must be among the nodes {', '.join(system.names)}, got {name!r}")
    return [values.get(name, default) for name in system.names]


def _list_fields(fields: Sequence[str] | Mapping[str, Sequence[str]] | None, systems: Sequence[System]) -> list[Any]:
    """Return the names of the fields to show for each node, or None for its defaults."""
    by_name = fields if isinstance(fields, Mapping) else dict.fromkeys(systems[0].names, fields)
    rows = [[row] if isinstance(row, str) else row for row in _list_by_node("fields", by_name, systems[0], None)]
    known = dict.fromkeys(name for system in systems for i in system.nodes for name in system.default_fields(i))
    for name in (name for row in rows for name in row or ()):
        if name not in known:
            raise ProtocolError(f"fields must be among {', '.join(known)}, got {name!r}")
    return [None if row is None else list(row) for row in rows]
