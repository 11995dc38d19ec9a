"""Detect infinite loops by counting iterations, because Python can't be interrupted in the browser.

`add_loop_guards` rewrites the reader's syntax tree before it is compiled::

    for x in items:     ->    for x in __compress__(items, __count_iterations__()):

    while test:         ->    __iterations_7__ = __count_iterations__()
                              while __iterations_7__.__next__() and test:

``__count_iterations__()`` is an iterator of true values, so neither changes what the loop does, until it has run for
too long and the iterator raises `InfiniteLoopError`. Comprehensions are treated as ``for`` loops are.

``__compress__`` is `itertools.compress`, which yields each item for which the next value of its second argument is
true. The 7 is the line number of the ``while``, which gives nested loops different variables.
"""

import ast
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import chain, compress, count, takewhile
from typing import Any, NoReturn

from consensus_lab.model.errors import record_refusal

MAX_ITERATIONS = 100_000  # per execution of a loop, including those of the loops that run inside it

# A clock that all guarded loops share. Each iteration advances it by one, so an inner loop also uses up the limit of
# the loop around it. This is the iterator's method, and not the iterator, because `consensus_lab.model.engine.purity`
# rejects a property that uses an iterator, and the reader's properties have guarded loops too.
_tick = count(1).__next__
_limit = MAX_ITERATIONS


class InfiniteLoopError(BaseException):  # not an Exception, so that the code cannot catch it by accident
    """A loop ran for too long."""


@contextmanager
def limit_loops(iterations: int) -> Iterator[None]:
    """Give the loops that start within a block another limit."""
    global _limit
    previous = _limit
    _limit = iterations
    try:
        yield
    finally:
        _limit = previous


def _count_iterations() -> Iterator[int]:
    """Return true values until the clock has advanced by the limit, and then raise InfiniteLoopError."""
    # Every iteration of the reader's loops runs this, so for speed it is made of C functions. As a generator, it is:
    #
    #     while (tick := _tick()) <= deadline:
    #         yield tick
    #     _stop_loop()
    #
    # `iter(function, None)` calls the function for each item, and `deadline.__ge__(tick)` is `deadline >= tick`.
    deadline = _tick() + _limit
    ticks_until_deadline = takewhile(deadline.__ge__, iter(_tick, None))
    return chain(ticks_until_deadline, iter(_stop_loop, None))


def _stop_loop() -> NoReturn:
    error = InfiniteLoopError(f"this loop did not end after {_limit:,} iterations")
    record_refusal(error)
    raise error


# `compress` is written in C, so the loop's own frame still does the iterating, and is blamed for any error.
GUARD_GLOBALS: dict[str, Any] = {"__count_iterations__": _count_iterations, "__compress__": compress}


def add_loop_guards(tree: ast.Module) -> ast.Module:
    """Limit every loop and comprehension, in place. The result needs `GUARD_GLOBALS` among its globals."""
    for node in list(ast.walk(tree)):
        if isinstance(node, ast.For) or (isinstance(node, ast.comprehension) and not node.is_async):
            counter = _build_call("__count_iterations__", [], location=node.iter)
            node.iter = _build_call("__compress__", [node.iter, counter], location=node.iter)
        # A `while` needs a statement inserted before it, so it is guarded through the list that contains it, such as a
        # `body` or an `orelse`.
        for _, children in ast.iter_fields(node):
            if isinstance(children, list):
                _guard_while_loops(children)
    return ast.fix_missing_locations(tree)


def _guard_while_loops(block: list[Any]) -> None:
    """Guard each ``while`` loop in a list of statements, in place."""
    guarded = []
    for statement in block:
        if isinstance(statement, ast.While):
            guarded.append(_guard_while(statement))
        guarded.append(statement)
    block[:] = guarded


def _guard_while(loop: ast.While) -> ast.stmt:
    """Make the test of a loop advance a counter, and return the statement that creates the counter."""
    name = f"__iterations_{loop.lineno}__"
    test = loop.test
    advance = ast.Call(ast.Attribute(ast.Name(name, ast.Load()), "__next__", ast.Load()), [], [])
    _locate_at_start(advance, loop)
    loop.test = ast.copy_location(ast.BoolOp(ast.And(), [advance, test]), test)

    assignment = ast.Assign([ast.Name(name, ast.Store())], _build_call("__count_iterations__", [], location=test))
    _locate_at_start(assignment, loop)
    return assignment


def _build_call(function: str, arguments: list[ast.expr], location: ast.expr) -> ast.expr:
    return ast.copy_location(ast.Call(ast.Name(function, ast.Load()), arguments, []), location)


def _locate_at_start(node: ast.expr | ast.stmt, statement: ast.stmt) -> None:
    """Give a generated node the position where a statement starts, so that a traceback points to that line."""
    node.lineno = node.end_lineno = statement.lineno
    node.col_offset = node.end_col_offset = statement.col_offset
