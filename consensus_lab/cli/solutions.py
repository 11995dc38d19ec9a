"""Discover exercises and solution files, and generate starter files."""

import difflib
import textwrap
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any, Protocol, runtime_checkable

from consensus_book.exercises import CATALOG
from consensus_book.exercises.challenges import CHALLENGES
from consensus_book.exercises.outcome import Outcome
from consensus_lab.cli.target import import_file
from consensus_lab.model.errors import ProtocolError

EXERCISES_FILE = "exercises.py"  # an instructor's custom exercises, next to the solutions folder
IGNORED_PATTERNS = ("_*", "test_*", "conftest.py")


@runtime_checkable
class Gradable(Protocol):
    """The part of the `Exercise` interface that the command-line grader needs."""

    name: str
    title: str
    task: str
    starter: Any

    def check(self, protocol: type, namespace: Mapping[str, Any] | None = None) -> Outcome:
        """Grade a protocol. `namespace` holds the globals of the solution file."""
        ...


def load_exercises(exercises_file: str | Path | None = None) -> dict[str, Gradable]:
    """Return the built-in exercises and challenges by name, plus any defined in `exercises_file`."""
    catalog: dict[str, Any] = {**CATALOG, **CHALLENGES}
    if exercises_file is None:
        return catalog
    values = [value for value in vars(import_file(str(exercises_file))).values() if not isinstance(value, type)]
    custom = {value.name: value for value in values if isinstance(value, Gradable)}
    conflicts = [name for name, exercise in custom.items() if catalog.get(name, exercise) is not exercise]
    if conflicts:
        raise ProtocolError(f"{exercises_file}: {conflicts[0]!r} is the name of a built-in exercise; rename yours")
    if not custom:
        raise ProtocolError(f"{exercises_file}: no exercises found; define one with Exercise(...)")
    return catalog | custom


def find_exercises_file(folder: Path) -> Path | None:
    """Return the custom exercises file next to a solutions folder, if there is one."""
    file = folder.resolve().parent / EXERCISES_FILE
    uses_package = file.is_file() and "consensus_lab" in file.read_text(encoding="utf-8", errors="replace")
    return file if uses_package else None  # never execute an unrelated file with this name


def list_solution_files(folder: Path) -> list[Path]:
    """List the Python files in a folder, excluding private modules and pytest files."""
    return [file for file in sorted(folder.glob("*.py")) if not any(map(file.match, IGNORED_PATTERNS))]


def find_solutions(path: Path) -> list[Path]:
    """Return the solutions at a file or folder path, raising ProtocolError if there are none."""
    if path.is_file():
        return [path]
    if not path.is_dir():
        raise ProtocolError(f"{path}: no such file or folder")
    files = list_solution_files(path)
    if not files:
        raise ProtocolError(f"{path}: no solutions found; run `consensus-lab starters {path}` to create starter files")
    return files


def describe_unknown_exercise(name: str, valid_names: Iterable[str]) -> str:
    """Return an error message for an unknown exercise, suggesting the closest name.

    Examples
    --------
    >>> describe_unknown_exercise("tie_brake", ["tie_break", "off_by_one"])
    "unknown exercise 'tie_brake'; did you mean tie_break?"
    """
    matches = difflib.get_close_matches(name, list(valid_names), n=1)
    suggestion = f"did you mean {matches[0]}?" if matches else f"choose from {', '.join(valid_names)}"
    return f"unknown exercise {name!r}; {suggestion}"


def render_starter(exercise: Gradable) -> str:
    """Return the contents of a starter file: the task as a comment, then the starter code."""
    usage = f"Where the task says to press Check, run: consensus-lab grade {exercise.name}.py"
    paragraphs = [exercise.title, usage, *exercise.task.split("\n\n")]
    comment = "\n#\n".join(textwrap.fill(text, 88, initial_indent="# ", subsequent_indent="# ") for text in paragraphs)
    return f"{comment}\n\n{str(exercise.starter).strip()}\n"
