"""Match the files in a source with the students and the rows that earlier sources gave.

A file keeps its row when a folder that wraps it is renamed. Work that may be another student's gets a row and a student
of its own, since a teacher can join two rows, but can't see a grade that was overwritten.
"""

import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from consensus_book.grade.files import CODE_SUFFIXES
from consensus_book.grade.tables import to_cell

HANDOUTS = ("challenges", "homework")  # the notebooks that the book and its teaching guide have students hand in


class Origin(NamedTuple):
    """Where the file in a row came from."""

    name: str  # as a table shows it
    student: str  # as a table shows it; that of a folder ends with a slash
    source: Path | None  # None if the row doesn't say
    is_single: bool  # whether `source` is the file itself


def is_anonymous(name: str, exercises: Collection[str]) -> bool:
    """Return whether every student's file or folder may have a name."""
    return _remove_number(name).lower() in {each.lower() for each in (*exercises, *HANDOUTS)}


def _remove_number(name: str) -> str:
    """Return a stem without the number that browsers add to downloads that have the same name."""
    return re.sub(r" ?\(\d+\)$", "", PurePosixPath(name).stem)


def separate_students(
    source: Path, origins: Sequence[Origin], earlier: Sequence[Origin], exercises: Collection[str]
) -> list[Origin]:
    """Name a student after their source if what is in it, such as ``hw1/``, may have the name of a classmate's."""
    classes = _list_students([*(each for each in earlier if each.source != source), *origins])
    holders = defaultdict(list)
    for origin in earlier:
        holders[origin.student].append(origin.source)
    label = _label(source, earlier)

    def may_be_classmates(student: str, other: Path | None, is_in_export: bool) -> bool:
        if other is None or other == source or not source.suffix.lower() == other.suffix.lower() == ".zip":
            return False
        if is_in_export and _remove_number(other.name) == _remove_number(source.name):
            return False
        return is_anonymous(student, exercises) or len(classes[source]) == len(classes[other]) == 1

    def choose(origin: Origin) -> str:
        student = origin.student
        is_named_after_zip = student == to_cell(f"{source.name}/")
        is_unnamed_folder = student.endswith("/") and is_anonymous(student, exercises) and len(classes[source]) == 1
        own = label if is_named_after_zip or is_unnamed_folder else label + student
        if is_unnamed_folder or source in holders[own]:
            return own
        is_in_export = f"/{student}" in origin.name and student.endswith("/")
        others = holders[student]
        return own if others and all(may_be_classmates(student, each, is_in_export) for each in others) else student

    students = {origin.student: choose(origin) for origin in origins}
    return [origin._replace(student=students[origin.student]) for origin in origins]


def _list_students(origins: Iterable[Origin]) -> dict[Path | None, set[str]]:
    """Return the students in each source, without stray files that aren't code."""
    students = defaultdict(set)
    for origin in origins:
        if origin.student.lower().endswith(("/", *CODE_SUFFIXES)):
            students[origin.source].add(origin.student)
    return students


def _label(source: Path, earlier: Sequence[Origin]) -> str:
    """Return as much of a source's path as it takes to tell it from the others that students are named after."""
    _, *parts = source.parts
    labels = [to_cell("/".join(parts[-length:]) + "/") for length in range(1, len(parts) + 1)]
    own = [label for label in labels for each in earlier if each.source == source and each.student.startswith(label)]
    others = [each.student for each in earlier if each.source and each.source.name == source.name]
    free = [label for label in labels if not any(student.startswith(label) for student in others)]
    return [*own, *free, labels[-1]][0]


def match_rows(origins: Sequence[Origin], earlier: Sequence[Origin]) -> list[Origin]:
    """Give each file in a source the name of the row that it has already, and never that of another student's."""
    rows = {each.name: each for each in _skip_wrapper(earlier) if not each.is_single}
    owners = {(each.name, each.student) for each in earlier}
    names = {origin.name for origin in origins}
    unmatched = [origin for origin in origins if (origin.name, origin.student) not in owners]
    arrivals = _group(unmatched)
    departures = _group(row for row in rows.values() if row.name not in names)
    renamed = {}
    for place, (origin, *namesakes) in arrivals.items():
        candidates = [row for row in departures[place] if _may_have_moved(row, origin)]
        if len(candidates) == 1 and not namesakes:
            renamed[origin.name] = candidates[0].name
    for origin in unmatched:
        row = rows.get(origin.name)
        if row and row.source not in (None, origin.source) and f"/{origin.student}" not in f"/{origin.name}":
            own_name = f"{origin.student.rpartition('/')[0]}/{origin.name}"
            renamed.setdefault(origin.name, own_name)
    return [origin._replace(name=renamed.get(origin.name, origin.name)) for origin in origins]


def _skip_wrapper(earlier: Sequence[Origin]) -> list[Origin]:
    """Work out the students in rows that name none, if those rows are several folders within one."""
    paths = {each.name: each.name.split("/") for each in earlier if each.source is None}
    students = {name: f"{parts[1]}/" for name, parts in paths.items() if len(parts) > 2}
    if len({parts[0] for parts in paths.values()}) != 1 or len(set(students.values())) < 2:
        return list(earlier)
    return [each._replace(student=students.get(each.name, each.student)) for each in earlier]


def _group(origins: Iterable[Origin]) -> dict[tuple[str, str], list[Origin]]:
    """Group files by their student and their path in that student's folder. In a student's zip, only a name counts."""
    groups = defaultdict(list)
    for origin in origins:
        _, _, path = f"/{origin.name}".partition(f"/{origin.student}")
        is_zipped = ".zip/" in origin.student.lower()
        groups[origin.student, path if path and not is_zipped else PurePosixPath(origin.name).name].append(origin)
    return groups


def _may_have_moved(row: Origin, origin: Origin) -> bool:
    """Return whether to take two files for one. The folder around a bare file may be all that says whose it is."""
    if origin.student.endswith("/"):
        return True
    return bool(row.source and origin.source) and len({_remove_number(str(each.source)) for each in (row, origin)}) == 1
