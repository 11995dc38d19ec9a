"""Find a function's definition in its source file, and make the listing that a scene shows for it.

A listing has the whole class or top-level function around the definition, without its docstrings.
"""

import ast
from functools import lru_cache
from typing import Any, NamedTuple

from consensus_lab.user_code import LINE_END


class Listing(NamedTuple):
    """The source of a class or a top-level function, as (line in the file, text) rows.

    With `renumber`, a scene numbers the rows from 1. The numbers then depend neither on the docstrings nor on whether
    the class is in a cell or a module. Scripts and the page's editor keep their own numbers, which the reader can see.
    """

    rows: tuple[tuple[int, str], ...]
    renumber: bool


class Definition(NamedTuple):
    """A function's syntax tree, and the innermost class around it or, failing that, the outermost function."""

    function: ast.FunctionDef
    owner: ast.ClassDef | ast.FunctionDef | None


@lru_cache(maxsize=64)
def index_functions(source: str) -> dict[tuple[str, int], Definition]:
    """Map the name and first line of each function in a file to its definition."""
    definitions = {}

    def visit(parent: ast.AST, owner: ast.ClassDef | ast.FunctionDef | None) -> None:
        for node in ast.iter_child_nodes(parent):
            if isinstance(node, ast.FunctionDef):
                definitions[node.name, _list_lines(node).start] = Definition(node, owner)
                visit(node, owner or node)
            elif isinstance(node, ast.ClassDef):
                visit(node, node)
            elif not isinstance(node, ast.expr):
                visit(node, owner)

    visit(ast.parse(source), None)
    return definitions


@lru_cache(maxsize=256)
def build_listing(source: str, block: ast.stmt, renumber: bool) -> Listing:
    """Return the listing of a class or function."""
    lines = LINE_END.split(source)
    numbers = _list_lines(block)
    hidden = _find_docstring_lines(block, lines)
    indent = lines[block.lineno - 1][: block.col_offset]
    rows = []
    for number in numbers:
        if number not in hidden:
            text = lines[number - 1].removeprefix(indent).expandtabs(4).rstrip()
            rows.append((number, text))
    return Listing(tuple(rows), renumber)


def _find_docstring_lines(block: ast.stmt, lines: list[str]) -> set[int]:
    """Return the lines of the docstrings in a block, with any blank line after each. One that is a whole body stays."""
    numbers = set()
    for node in ast.walk(block):
        if not isinstance(node, (ast.ClassDef, ast.FunctionDef)) or len(node.body) < 2 or not ast.get_docstring(node):
            continue
        docstring, next_statement, *_ = node.body
        span = _list_lines(docstring)
        has_own_lines = node.lineno < span.start and span.stop <= next_statement.lineno
        if has_own_lines:
            numbers.update(span)
            # Line numbers start at 1, so this index is the line after the docstring, whose number is `span.stop`.
            if not lines[span.stop - 1].strip():
                numbers.add(span.stop)
    return numbers


def _list_lines(node: Any) -> range:
    """Return the lines of a statement, including its decorators."""
    first = min(part.lineno for part in (node, *getattr(node, "decorator_list", ())))
    return range(first, node.end_lineno + 1)
