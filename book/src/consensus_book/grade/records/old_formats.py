"""Read the rows of ``grades.csv`` that earlier releases wrote.

Versions 1 and 2 of the table have no ``exercise_digest``. Version 2 names a student by a whole file or folder, such as
``ada.py``, and version 1 has only the file's path. In version 3, the digest may be one of `ast.dump`, whose text
depends on the Python. None of them has a ``verdict_revision``, so one code may have two verdicts that both count.
"""

import ast
import re
from collections import defaultdict
from collections.abc import Sequence
from copy import deepcopy
from hashlib import sha256
from pathlib import PurePosixPath

from consensus_book.grade.finding.files import EMPTY_FOLDER
from consensus_book.grade.finding.students import SUFFIX, find_wrapper, match_site, name_students
from consensus_book.grade.results import VERDICTS

DISAGREE = "attempts disagree"  # a cell in version 1 of the gradebook
REMARK = re.compile(r" \(replaced( \d+)?\)$")  # which version 2 added to a file's name
LEFT_OUT = re.compile(r"\w+=(\[\]|Load\(\))|, ")  # of the text that an old digest covers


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


def list_old_codes(code_digest: str, file: str, is_attempt: bool) -> list[str]:
    """Return what an old row has for the same code.

    In version 2, its digest leaves out the modules that the code imports. Version 1 has only the file's name.
    """
    own_digest, _, _ = code_digest.partition("+")
    return [own_digest, file] if is_attempt else [own_digest]


def list_old_digests(variable: str, trees: Sequence[ast.Module]) -> set[str]:
    """Return the old digests of an exercise on Python 3.11 to 3.15. The arguments are those of `compute_digest`."""
    digests = set()
    for python in "3.11", "3.12", "3.15":  # 3.13 and 3.14 agree with 3.11
        outlines = [variable, *(LEFT_OUT.sub("", _dump_as(python, tree)) for tree in trees)]
        digests.add(f"sha256:{sha256(ascii(outlines).encode()).hexdigest()[:16]}")
    return digests


def _dump_as(python: str, tree: ast.Module) -> str:
    """Return `ast.dump` of the tree that another Python gives for the same code."""
    tree = deepcopy(tree)
    for node in ast.walk(tree):
        match node:
            case ast.Import() | ast.ImportFrom():
                is_lazy = getattr(node, "is_lazy", 0)
                fields = [name for name in node._fields if name != "is_lazy"]
                if is_lazy or python == "3.15":
                    fields.append("is_lazy")
                vars(node).update(_fields=fields, is_lazy=is_lazy)
            # The first releases of 3.12 end a format such as ``>{width}`` with an empty string.
            case ast.FormattedValue(format_spec=ast.JoinedStr([*_, ast.FormattedValue()] as parts)) if python == "3.12":
                parts.append(ast.Constant(""))
    return ast.dump(tree)
