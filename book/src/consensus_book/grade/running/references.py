"""Load an exercise from its *reference*: the name of one of the book's, or else ``FILE:VARIABLE``."""

import runpy
import sys
from pathlib import Path
from typing import Any, NamedTuple

from consensus_book.catalog import CATALOG
from consensus_book.grade.records.old_formats import list_old_digests
from consensus_book.grade.records.versions import compute_digest, read_imports
from consensus_book.grade.results import UsageError
from consensus_book.grade.running.imports import list_modules
from consensus_book.grading.exercise import Exercise
from consensus_book.grading.submission import STARTER_FILE
from consensus_lab.model.errors import Failure
from consensus_lab.model.introspection.source import parse_quietly, read_global


class Assignment(NamedTuple):
    """An exercise to grade against."""

    reference: str
    exercise: Exercise
    folder: Path | None  # of the teacher's file, and so of the files that were handed out
    known: dict[str, Exercise]  # every exercise that students may have had an editor for, by name
    files: tuple[Path, ...] = ()  # the teacher's file, and the source files in `folder` that running it has imported
    digest: str = "built-in"  # changes with the code of a teacher's exercise
    old_digests: frozenset[str] = frozenset()  # what earlier releases computed for the same code


def load_assignments(references: str) -> list[Assignment]:
    """Load the exercises of a problem set, whose references are separated by commas."""
    assignments: dict[str, Assignment] = {}
    for reference in _split(references):
        assignment = load_assignment(reference)
        name = assignment.exercise.name
        if name in assignments:
            both = f"{assignments[name].reference} and {reference}"
            raise UsageError(f"each exercise needs a name of its own, but {both} are both {name!r}; leave one out")
        assignments[name] = assignment
        if assignment.folder:
            assignments[name] = _add_digests(assignment, assignment.folder)
            # The next file may have other neighbors with the same names.
            sys.path.remove(str(assignment.folder))
            for module in list_modules(assignment.folder):
                del sys.modules[module]
    known = {name: exercise for each in assignments.values() for name, exercise in each.known.items()}
    return [assignment._replace(known=known) for assignment in assignments.values()]


def _add_digests(assignment: Assignment, folder: Path) -> Assignment:
    """Add the digests of the code in an exercise's file and the neighbors that it imports."""
    _, _, variable = assignment.reference.rpartition(":")
    trees = [parse_quietly(each.read_bytes()) for each in assignment.files]
    digest = compute_digest(variable, [*trees, *read_imports(assignment.files, trees, folder).values()])
    return assignment._replace(digest=digest, old_digests=frozenset(list_old_digests(variable, trees)))


def list_shared_files(assignment: Assignment, folder: Path) -> set[Path]:
    """Return the files that define an exercise, and those in its folder that they or its starter import."""
    trees = {each: parse_quietly(each.read_bytes()) for each in assignment.files}
    trees[folder / STARTER_FILE] = parse_quietly(str(assignment.exercise.starter))
    return {*assignment.files, *read_imports(list(trees), list(trees.values()), folder)}


def _split(text: str) -> list[str]:
    """Return the different references in a list. The path of a file may have commas too."""
    references = []
    pending = ""
    for part in text.split(","):
        pending = f"{pending},{part}" if pending else part.lstrip()
        file, _, _ = pending.rpartition(":")
        if pending.strip() in CATALOG or Path(file).is_file():
            references.append(pending.strip())
            pending = ""
    if pending or not references:
        references.append(pending.partition(",")[0].strip())  # Loading it says what is wrong.
    return list(dict.fromkeys(references))


def _finish_imports(namespace: dict[str, Any], folder: Path) -> None:
    """Carry out each ``lazy import`` in a teacher's file and its neighbors, before a student's files can interfere."""
    namespaces = [namespace]
    seen: set[str] = set()
    for each in namespaces:  # The list grows as neighbors are imported.
        for name in list(each):
            read_global(each, name)
        neighbors = list_modules(folder).keys() - seen
        namespaces += [vars(sys.modules[module]) for module in sorted(neighbors)]
        seen |= neighbors


def load_assignment(reference: str) -> Assignment:
    """Return the exercise that a reference names, after running its file if it has one.

    Raises
    ------
    UsageError
        If there is no such exercise, or its file raises an exception.
    """
    if reference in CATALOG:
        return Assignment(reference, CATALOG[reference], None, dict(CATALOG))
    file, _, variable = reference.rpartition(":")
    path = Path(file).absolute()
    if not path.is_file():
        raise UsageError(
            f"exercise must be FILE.py:NAME with an existing file, or one of the book's, got {reference!r}; "
            f"the book's are {', '.join(CATALOG)}"
        )
    sys.path.insert(0, str(path.parent))  # so that the file can import its neighbors
    try:
        namespace = runpy.run_path(str(path))
    except Exception as error:
        raise UsageError(f"{file} must run without an error, but it {Failure.from_exception(error)}") from None
    neighbors = sorted(each for each in list_modules(path.parent).values() if each.suffix == ".py")
    _finish_imports(namespace, path.parent)
    exercises = {name: value for name, value in namespace.items() if isinstance(value, Exercise)}
    if variable not in exercises:
        found = f"choose from {', '.join(exercises)}" if exercises else "it has none"
        requirement = f"the name after {file}: must be a variable that holds a consensus_book.exercises.Exercise"
        raise UsageError(f"{requirement}, got {variable!r}; {found}")
    values = list(exercises.values())
    for module in list_modules(path.parent):
        values += vars(sys.modules[module]).values()
    known = {value.name: value for value in values if isinstance(value, Exercise)}
    try:
        _ = exercises[variable].given  # It is read now, before a student's files can interfere.
    except ValueError as error:
        raise UsageError(f"{reference} can't be graded: {error}") from None
    return Assignment(reference, exercises[variable], path.parent, CATALOG | known, (path, *neighbors))
