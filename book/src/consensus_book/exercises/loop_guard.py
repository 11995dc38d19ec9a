"""Detect infinite loops by counting iterations, because Python can't be interrupted in the browser."""

import ast

MAX_ITERATIONS = 1_000_000  # per execution of a loop
RESET_TEMPLATE = "{counter} = 0"
GUARD_TEMPLATE = """
{counter} += 1
if {counter} > {limit}:
    from consensus_lab.model.errors import ProtocolError as {counter}_error
    raise {counter}_error("this loop did not end after {limit:,} iterations")
"""


def add_loop_guards(tree: ast.Module) -> ast.Module:
    r"""Instrument the loops inside functions, in place, to raise ProtocolError after too many iterations.

    Examples
    --------
    >>> names = {}
    >>> exec(compile(add_loop_guards(ast.parse("def f():\n    while True: pass")), "", "exec"), names)
    >>> names["f"]()
    Traceback (most recent call last):
    consensus_lab.model.errors.ProtocolError: this loop did not end after 1,000,000 iterations
    """
    functions = [node for node in ast.walk(tree) if isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef))]
    blocks = {
        id(block): block
        for function in functions
        for node in ast.walk(function)
        for _, block in ast.iter_fields(node)
        if isinstance(block, list) and any(isinstance(part, (ast.For, ast.While)) for part in block)
    }
    for block in blocks.values():
        block[:] = [part for statement in block for part in _guard_statement(statement)]
    return tree


def _guard_statement(statement: ast.stmt) -> list[ast.stmt]:
    """Add an iteration counter to a loop; return other statements unchanged."""
    if not isinstance(statement, (ast.For, ast.While)):
        return [statement]
    counter = f"_iterations_{statement.lineno}_{statement.col_offset}"
    reset, guard = (
        ast.parse(text.format(counter=counter, limit=MAX_ITERATIONS)).body for text in (RESET_TEMPLATE, GUARD_TEMPLATE)
    )
    for part in reset + guard:
        for node in ast.walk(part):
            ast.copy_location(node, statement)
    statement.body[:0] = guard
    return [*reset, statement]
