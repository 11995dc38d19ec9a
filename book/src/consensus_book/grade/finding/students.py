"""A student is a name: ``ada/``, ``ada.zip`` and ``ada.py`` are all ``ada``, and so is a course site's name for her."""

import re
from collections import Counter
from collections.abc import Collection, Iterable
from pathlib import PurePosixPath
from unicodedata import normalize

from consensus_book.grade.results import UsageError
from consensus_book.grade.text import to_cell

# The names that the book and its teaching guide give to files and folders.
GUIDE_NAMES = ("challenges", "handout", "homework", "hw", "kitchen", "late", "submissions")
SUFFIX = re.compile(r"\.(zip|(py|ipynb)(\.txt|\.json)?)$", re.IGNORECASE)  # A browser may add the second one.
NOT_TEXT = re.compile(r"[\x00-\x1f\x7f-\x9f\ud800-\udfff\ufffd]")  # what is left of bytes in another encoding
# The names in the exports of Moodle, Blackboard and Canvas. If in doubt, `name` takes too much, and not too little.
# An `id` stays with a student, but a `number` changes with each assignment.
SITES = (
    re.compile(r"(?P<name>.+)_(?P<number>\d+)_assignsubmission_[a-z]+_?(?P<file>.*)"),
    re.compile(r"[^_]+_(?P<name>.+)_attempt_(?P<time>\d{4}(-\d\d){5})(\.txt|_(?P<file>.+))"),
    re.compile(r"(?P<name>[^_]+)(_LATE|_late)?_(?P<id>[1-9]\d{2,})_[1-9]\d{3,}_(?P<file>.+)"),
)


def match_site(name: str) -> dict[str, str]:
    """Return the parts of a name that a course site gave to a file or a folder, or nothing if none did."""
    return next((match.groupdict("") for site in SITES if (match := site.fullmatch(name))), {})


def name_students(names: Iterable[str]) -> dict[str, str]:
    """Return the student that each file or folder at the top of one source is named after."""
    sites = {name: match_site(normalize("NFC", name)) for name in names}
    numbered = {(site["name"], site["number"]) for site in sites.values() if "number" in site}
    namesakes = Counter(name for name, _ in numbered)
    students = {}
    for name, site in sites.items():
        student = site.get("name") or SUFFIX.sub("", name)
        number = site.get("id") or (namesakes[student] > 1 and site.get("number"))
        students[name] = to_name(f"{student} ({number})" if number else student)
    return students


def to_name(text: str) -> str:
    """Return the one way in which a table writes a name, without the slash that may follow it."""
    return to_cell(normalize("NFC", text)).removesuffix("/")


def require_text(name: str) -> str:
    """Return a student's name, or raise UsageError if some letters are lost, so that it may be taken for another."""
    if NOT_TEXT.search(name):
        raise UsageError(f"a student's name must be UTF-8 text, got {name!r}; rename the file or folder")
    return name


def is_anonymous(name: str, exercises: Collection[str]) -> bool:
    """Return whether anyone's file or folder may have a name, so that it names no student.

    Jupyter calls a new one Untitled. It adds -Copy1 to a name that is taken, and a browser adds (1).
    """
    stems = "|".join([*map(re.escape, exercises), *GUIDE_NAMES, r"untitled( folder)? ?\d*"])
    return bool(re.fullmatch(rf"({stems})( ?\(\d+\)|-copy\d+)*", SUFFIX.sub("", name), re.IGNORECASE))


def find_wrapper(paths: Collection[PurePosixPath], exercises: Collection[str]) -> PurePosixPath | None:
    """Return the folder in which some paths clearly hold a class. It is ``.`` if nothing is around the class.

    That takes a site's names, or two students' folders. Loose files may be one student's modules.
    """
    tops = {path.parts[0] for path in paths}
    folders = {path.parts[0] for path in paths if len(path.parts) > 1 and not is_anonymous(path.parts[0], exercises)}
    if len(folders) > 1 or any(map(match_site, tops)):
        return PurePosixPath()
    if len(tops) != 1 or any(len(path.parts) == 1 for path in paths):
        return None
    inner = find_wrapper([PurePosixPath(*path.parts[1:]) for path in paths], exercises)
    return inner and tops.pop() / inner
