"""Detect infinite loops by counting iterations, because Python can't be interrupted in the browser."""

import ast
from collections.abc import Iterator
from itertools import chain, compress, count, takewhile
from typing import Any, NoReturn

MAX_ITERATIONS = 100_000  # per execution of a loop, including those of the loops that run inside it

# Each iteration of any guarded loop advances this clock. It is a function because a property must not use an iterator.
_tick = count(1).__next__


class InfiniteLoopError(BaseException):  # not an Exception, so that the code cannot catch it by accident
    """A loop ran for too long."""


def _count_iterations() -> Iterator[int]:
    """Return true values until the clock has advanced by the limit, and then raise InfiniteLoopError."""
    return chain(takewhile((_tick() + MAX_ITERATIONS).__ge__, iter(_tick, None)), iter(_stop_loop, None))


def _stop_loop() -> NoReturn:
    raise InfiniteLoopError(f"this loop did not end after {MAX_ITERATIONS:,} iterations")


# `compress` is written in C, so the loop's own frame still does the iterating, and is blamed for any error.
GUARD_GLOBALS: dict[str, Any] = {"__count_iterations__": _count_iterations, "__compress__": compress}


def add_loop_guards(tree: ast.Module) -> ast.Module:
    """Limit every loop and comprehension, in place. The result needs `GUARD_GLOBALS` among its globals."""
    for node in [*ast.walk(tree)]:
        if isinstance(node, ast.For) or isinstance(node, ast.comprehension) and not node.is_async:
            node.iter = _call("__compress__", node.iter, node.iter, _call("__count_iterations__", node.iter))
        for _, block in ast.iter_fields(node):
            if isinstance(block, list) and any(isinstance(part, ast.While) for part in block):
                block[:] = [part for statement in block for part in _guard_while(statement)]
    return ast.fix_missing_locations(tree)


def _guard_while(statement: ast.stmt) -> list[ast.stmt]:
    """Make the test of a ``while`` loop count its iterations; return other statements unchanged."""
    if not isinstance(statement, ast.While):
        return [statement]
    name, test = f"__iterations_{statement.lineno}__", statement.test
    start = ast.Assign([ast.Name(name, ast.Store())], _call("__count_iterations__", test))
    advance = ast.Call(ast.Attribute(ast.Name(name, ast.Load()), "__next__", ast.Load()), [], [])
    statement.test = ast.copy_location(ast.BoolOp(ast.And(), [_place(advance, statement), test]), test)
    return [_place(start, statement), statement]


def _call(function: str, location: ast.expr, *arguments: ast.expr) -> ast.expr:
    return ast.copy_location(ast.Call(ast.Name(function, ast.Load()), [*arguments], []), location)


def _place(node: Any, statement: ast.stmt) -> Any:
    """Locate a node at the start of a statement."""
    node.lineno = node.end_lineno = statement.lineno
    node.col_offset = node.end_col_offset = statement.col_offset
    return node
