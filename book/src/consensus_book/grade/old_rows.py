"""Read the rows of ``grades.csv`` that have no ``exercise_digest``, as versions 1 and 2 of the table wrote them.

Version 2 names a student by a whole file or folder, such as ``ada.py``, and version 1 has only the file's path.
"""

import re
from collections import defaultdict
from pathlib import PurePosixPath

from consensus_book.grade.files import EMPTY_FOLDER
from consensus_book.grade.results import VERDICTS
from consensus_book.grade.students import SUFFIX, find_wrapper, match_site, name_students

REMARK = re.compile(r" \(replaced( \d+)?\)$")  # which version 2 added to a file's name


def upgrade_rows(rows: list[dict[str, str]]) -> dict[str, str]:
    """Fill in each row's student. Return that student, or "" for nobody, by their name in an old gradebook."""
    wrapper = find_wrapper([PurePosixPath(row["file"]) for row in rows if not row["gradebook_row"]], ())
    sources = defaultdict(list)
    for row in rows:
        row["is_attempt"] = row["is_attempt"] or ("no" if row["verdict"] == VERDICTS["not_graded"] else "yes")
        row["file"] = row["file"].removeprefix(f"{wrapper or ''}/")
        top, slash, _ = REMARK.sub("", row["file"]).partition("/")
        name = row["gradebook_row"] or top + slash
        is_folder = name.endswith("/") or row["headline"] == EMPTY_FOLDER["headline"]
        is_somebodys = is_folder or SUFFIX.search(name) or match_site(name) or row["is_attempt"] == "yes"
        sources[row["graded_from"]].append((row, name.removesuffix("/"), is_somebodys))
    old_names = {}
    for source in sources.values():
        students = name_students(name for _, name, is_somebodys in source if is_somebodys)
        for row, name, _ in source:
            row["gradebook_row"] = old_names[name] = students.get(name, "")
    return old_names
