"""Students keep the notebooks that they have saved, so every name that one of ours has imported is public."""

import ast
from pathlib import Path

import nbformat

from tests.house_style import HOUSE_NOTEBOOKS

NAMES = Path(__file__).with_name("imported_names.txt").read_text(encoding="utf-8").split()  # It only grows.


def iter_imports(path):
    for cell in nbformat.read(path, as_version=4).cells:
        lines = [line for line in cell.source.splitlines() if not line.startswith(("%", "!"))]
        for node in ast.walk(ast.parse("\n".join(lines) if cell.cell_type == "code" else "")):
            if isinstance(node, ast.ImportFrom) and node.module.startswith("consensus_"):
                yield from (f"{node.module}.{alias.name}" for alias in node.names)


def can_import(name):
    module, _, attribute = name.rpartition(".")
    return hasattr(__import__(module, fromlist=[attribute]), attribute)


def test_every_name_that_a_notebook_has_imported_still_exists():
    assert [name for name in NAMES if not can_import(name)] == [], "saved notebooks import these, so restore them"


def test_every_name_that_a_notebook_imports_is_listed():
    imported = {name for path in HOUSE_NOTEBOOKS for name in iter_imports(path)}
    assert sorted(imported.difference(NAMES)) == [], "add these to tests/book_package/imported_names.txt"
