"""Recognize an answer to another exercise by its classes, whatever its file is called."""

import re
from collections.abc import Iterable

from consensus_book.grading.exercise import Exercise

HEADER = re.compile(r"^class +(\w+)([^:\n]*)", re.MULTILINE)  # Code with a syntax error has these too.


def find_other_exercise(code: str, exercise: Exercise, known: Iterable[Exercise], has_passed: bool) -> Exercise | None:
    """Return the exercise whose class some code defines or extends, unless it has that of `exercise` too.

    A student may choose such a name by chance. So code that `has_passed` needs more than the name in common with the
    other exercise's starter: its messages, or the protocol that it builds on.
    """
    classes = _list_classes(code)
    names = set(classes).union(*classes.values())
    if exercise.class_name in names:
        return None
    own = _list_classes(str(exercise.starter)).items()
    for other in known:
        if other.class_name not in names or any(other.class_name in (name, *bases) for name, bases in own):
            continue
        starter = _list_classes(str(other.starter)).items()
        marks = [each for each in starter if each not in own and each != (other.class_name, ["Node"])]
        if not has_passed or any(mark in classes.items() for mark in marks):
            return other
    return None


def _list_classes(code: str) -> dict[str, list[str]]:
    """Return the words in the bases of each class."""
    return {name: re.findall(r"\w+", bases) for name, bases in HEADER.findall(code)}
