"""Show the book's captions only on the runs that they were written for.

``narration.json`` holds the words of every figure in the book, under a digest of its runs and their code.
``make notebooks`` writes it. It deletes the file before it runs a notebook, so that an author's captions count as new.
"""

import ast
import json
import linecache
import re
from collections.abc import Iterable, Iterator, Mapping
from copy import deepcopy
from functools import cache
from hashlib import sha256
from pathlib import Path
from types import FunctionType
from typing import Any

from consensus_lab import Run
from consensus_lab.model.text import stable_repr
from consensus_lab.widgets import Figure

NARRATION_FILE = Path(__file__).with_suffix(".json")
METADATA_KEY = "narration"  # of a figure's output, from which ``make notebooks`` copies its entry
RUN_CHANGED = "The run or its code has changed, so automatic captions replace the book's."
MOMENT_MOVED = "A moment has moved to another step, so an automatic caption replaces the book's."


class ChapterFigure(Figure):
    """A figure that drops the book's narration if the reader has changed its run, or the code of its protocol.

    It then plays with automatic captions, and says so. Any caption that the book doesn't have is always shown.

    Parameters
    ----------
    runs : Run or mapping of str to Run
        One run, or two by title to play side by side.
    title : str, optional
        The name used by Explore, links and screen readers.
    **options
        Passed to `consensus_lab.widgets.Figure`.
    """

    def __init__(self, runs: Run | Mapping[str, Run], title: str = "", **options: Any) -> None:
        captions = {_get_caption(moment) for moment in options.get("moments", ())}
        self._digest = _compute_digest([*_list_runs(runs), *_list_forks(options)]) if captions else ""
        own = _read_narration().get(self._digest, {}).get("moments", [])
        if any(_is_printed(caption) for caption in captions - {caption for caption, *_ in own}):
            runs, title, options = _drop_narration(runs, title, options)
        super().__init__(runs, title, **options)
        self._drop_moved_captions(own)

    def _drop_moved_captions(self, own: list[list[Any]]) -> None:
        """Blank each of the book's captions that is now on another step or branch of the same runs."""
        payload, captions = self.payload | {"moments": deepcopy(self.payload["moments"])}, {row[0] for row in own}
        moved = [sides for row, sides in _iter_moments(payload) if row[0] in captions and row not in own]
        for moment in (moment for sides in moved for moment in sides):
            moment["text"] = ""
            moment.get("focus", {}).pop("tags", None)
        if moved:
            self.payload = payload | {"about": MOMENT_MOVED}

    def _repr_mimebundle_(self, **options: Any) -> tuple[dict[str, Any], dict[str, Any]]:
        data, metadata = super()._repr_mimebundle_(**options)
        payload: dict[str, Any] = self.payload
        entries = payload["entries"]
        phases = [label for entry in entries for *_, label in entry["seeds"][0][0].get("phases", ())]
        labels = [*(entry["title"] for entry in entries), *payload["roles"], *phases]
        words = {
            "labels": [*filter(None, dict.fromkeys(labels))],
            "moments": [row for row, _ in _iter_moments(payload)],
        }
        return data, metadata | ({METADATA_KEY: {self._digest: words}} if self._digest else {})


def _iter_moments(payload: dict[str, Any]) -> Iterator[tuple[list[Any], tuple[dict[str, Any], ...]]]:
    """Yield [caption, branch, step in each run] for each moment, along with the moment of each run."""
    for branch, narrations in enumerate(zip(*payload["moments"])):
        for sides in zip(*narrations):
            yield [sides[0]["text"], branch, *(moment["k"] for moment in sides)], sides


@cache
def _read_narration() -> dict[str, dict[str, list[Any]]]:
    return json.loads(NARRATION_FILE.read_text(encoding="utf-8")) if NARRATION_FILE.exists() else {}


def _is_printed(text: object) -> bool:
    """Return whether a caption, title, role or phase is one of the book's."""
    entries = _read_narration().values()
    return any(text in entry["labels"] or any(text == caption for caption, *_ in entry["moments"]) for entry in entries)


def _drop_narration(runs: Any, title: str, options: dict[str, Any]) -> tuple[Any, str, dict[str, Any]]:
    """Return a figure's arguments without the book's words, and without the nodes and fields that no longer exist."""
    systems = [run.system for run in _list_runs(runs) if isinstance(run, Run)]
    names = systems[0].names if systems else ()
    known = {name for system in systems for node in system.nodes for name in system.default_fields(node)}

    def filter_fields(fields: Any) -> Any:
        if isinstance(fields, Mapping):
            return {name: filter_fields(row) for name, row in fields.items() if name in names}
        return [name for name in fields if name in known] if isinstance(fields, list) else fields

    moments = [moment for moment in options["moments"] if not _is_printed(_get_caption(moment))]
    if moments:  # The figure plays from the first moment to the last.
        start = [] if moments[0][0] in (0, "start") else [(0, "")]
        moments = [*start, *moments, *([] if moments[-1][0] == "end" else [("end", "")])]
    if isinstance(runs, Mapping):
        runs = {f"Run {i}" if _is_printed(name) else name: run for i, (name, run) in enumerate(runs.items(), 1)}
    changes = {
        "about": RUN_CHANGED,
        "moments": moments,
        "still": 0,
        "branches": (),
        "fields": filter_fields(options.get("fields")),
        "roles": {name: role for name, role in (options.get("roles") or {}).items() if not _is_printed(role)},
        "phases": [phase for phase in options.get("phases", ()) if not _is_printed(phase[-1])],
    }
    return runs, "" if _is_printed(title) else title, options | changes


def _get_caption(moment: object) -> str | None:
    """Return a moment's caption, or None if it is malformed, which `Figure` reports."""
    match moment:
        case [_, str(caption), *_]:
            return caption
    return None


def _list_runs(runs: Any) -> list[Any]:
    return [*runs.values()] if isinstance(runs, Mapping) else [runs]


def _list_forks(options: dict[str, Any]) -> list[Any]:
    return [fork for fork, _ in options.get("branches", ())]


def _compute_digest(runs: Iterable[object]) -> str:
    """Hash what happens in some runs, and their code, which can change and leave a run as it was."""
    parts = [
        [run.transcript(), stable_repr(dict(run.system.proposals)), *_iter_source_lines(run.system.classes)]
        for run in runs
        if isinstance(run, Run)
    ]
    return sha256(json.dumps(parts).encode()).hexdigest()[:16]


def _iter_source_lines(classes: Iterable[type]) -> Iterator[str]:
    """Yield the lines that define some classes and their parents outside the library, without comments."""
    for cls in dict.fromkeys(base for protocol in classes for base in protocol.__mro__):
        method = next((value for value in vars(cls).values() if isinstance(value, FunctionType)), None)
        if method is None or cls.__module__.startswith("consensus_lab."):
            continue
        # `inspect` can't find a class in a notebook, but its methods know their cell.
        lines = linecache.getlines(method.__code__.co_filename, method.__globals__)
        for node in ast.walk(ast.parse("".join(lines))):
            if isinstance(node, ast.ClassDef) and node.name == cls.__name__:
                definition = lines[node.lineno - 1 : node.end_lineno]
                yield from filter(None, (re.sub("#.*", "", line).rstrip() for line in definition))
