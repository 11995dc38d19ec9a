"""Tell the versions of a teacher's exercise apart, by a digest of its code.

The digest covers syntax trees, so comments and layout don't count. It is the same on every Python, because it leaves
out each field of a tree that is empty or zero, as the fields that a newer Python adds are in older code.

Version 3 of ``grades.csv`` may also have *old digests*, which `old_formats` computes. The same code has several, and
two exercises that differ only inside a string may share one. So an old digest is tied for good to the first version
that matches it. A hidden file beside the table has the latest digest on its first line, and then a line for each such
pair.
"""

import ast
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from hashlib import sha256
from pathlib import Path

from consensus_book.grade.running.imports import PACKAGES
from consensus_lab.model.introspection.source import parse_quietly


def compute_digest(variable: str, trees: Sequence[ast.Module]) -> str:
    """Return the digest of the exercise in a variable, given the code of its file and of the neighbors."""
    return f"sha256:{sha256(_outline([variable, *trees]).encode()).hexdigest()[:16]}"


def _outline(node: object) -> str:
    if isinstance(node, list):
        return f"[{','.join(map(_outline, node))}]"
    if not isinstance(node, ast.AST):
        return ascii(node)
    if isinstance(node, ast.Constant | ast.MatchSingleton):
        return f"{type(node).__name__}({node.value!a})"
    fields = [f"{name}={_outline(value)}" for name, value in sorted(ast.iter_fields(node)) if value]
    return f"{type(node).__name__}({','.join(fields)})"


def read_imports(files: Sequence[Path], trees: Sequence[ast.Module], folder: Path) -> dict[Path, ast.Module]:
    """Return the other modules in a folder that some files import, even if lazily or inside a function."""
    modules = list(zip(files, trees))
    seen = set(files)
    for file, tree in modules:  # The list grows as modules are found.
        for path in _iter_imported_files(file, tree, folder):
            if path not in seen:
                seen.add(path)
                with suppress(OSError, SyntaxError):  # It isn't a neighbor, or it can't be imported.
                    modules.append((path, parse_quietly(path.read_bytes())))
    return dict(modules[len(files) :])


def _iter_imported_files(file: Path, tree: ast.Module, folder: Path) -> Iterator[Path]:
    """Yield each path at which a file's import statements would look for a module or its packages."""
    for node in ast.walk(tree):
        if not isinstance(node, ast.Import | ast.ImportFrom):
            continue
        start, package = folder, []
        if isinstance(node, ast.ImportFrom):
            package = node.module.split(".") if node.module else []
            if 0 < node.level <= len(file.parents):
                start = file.parents[node.level - 1]
        for alias in node.names:
            path = start
            for part in [*package, *alias.name.split(".")]:
                if path == folder and part in PACKAGES:
                    break
                path /= part
                yield from (path.with_suffix(".py"), path / "__init__.py")


class Versions:
    """The file at `path`, for an exercise whose rows have the digests `in_rows`, oldest first."""

    def __init__(self, path: Path, in_rows: Sequence[str]) -> None:
        self._path = path
        self._in_rows = in_rows
        lines = path.read_text(encoding="utf-8").splitlines() if path.exists() else []
        # A copy of the folder may lack its hidden files. The last row then has the best evidence.
        self._latest, *pairs = lines or in_rows[-1:] or [""]
        self._new_by_old = dict(pair.split() for pair in pairs)

    @property
    def current(self) -> set[str]:
        """The digests that stand for the latest version."""
        return {self._latest, *(old for old, new in self._new_by_old.items() if new == self._latest)}

    def record(self, digest: str, old_digests: Collection[str]) -> str:
        """Make a version the latest, and return the digest for its rows: the one that its last row has, if any."""
        self._latest = digest
        for old in sorted(set(old_digests).intersection(self._in_rows)):
            self._new_by_old.setdefault(old, digest)
        lines = [digest, *map(" ".join, self._new_by_old.items())]
        self._path.write_text("\n".join(lines), encoding="utf-8")
        current = self.current
        return next((each for each in reversed(self._in_rows) if each in current), digest)
