"""The gradebook is the class list, so that a misspelled name or a stray file starts no student."""

import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Set
from difflib import get_close_matches
from typing import NamedTuple

from consensus_book.grade.finding.students import is_anonymous, name_students
from consensus_book.grade.results import UsageError

NUMBER = re.compile(r" \(\d+\)$")  # which a course site's name may end with


class ClassList(NamedTuple):
    """The names that a command knows before it grades anything."""

    students: Set[str]
    exercises: Collection[str]  # which are no student's
    is_open: bool  # whether a new student may join

    def find_students(self, names: Iterable[str]) -> set[str]:
        """Return the known students that some files or folders are named after."""
        named = name_students(name for name in names if not is_anonymous(name, self.exercises))
        return {student for student in named.values() if student in self.students}

    def find_closest(self, name: str) -> str:
        """Return the student whose name is most like a new one, or all of them if they are namesakes."""
        namesakes = defaultdict(list)
        for student in sorted(self.students):
            namesakes[_simplify(student)].append(student)
        [closest] = get_close_matches(_simplify(name), namesakes, n=1, cutoff=0)
        return " or ".join(map(repr, namesakes[closest]))

    def require_known(self, places: Mapping[str, str]) -> None:
        """Raise UsageError if a student is new, and may not join. `places` says where each one's work is."""
        new = sorted(places.keys() - self.students)
        if self.is_open or not new:
            return
        lines = [f"  {name!r}, in {places[name]}; the closest name is {self.find_closest(name)}\n" for name in new]
        raise UsageError(
            f"each student must be in the gradebook, but these names are new, so nothing was graded:\n{''.join(lines)}"
            "For a known student's work, rename it to their name, or move it out and grade it with --student NAME.\n"
            "If these really are new students, add --add-students."
        )


def _simplify(name: str) -> str:
    return NUMBER.sub("", name).casefold()
