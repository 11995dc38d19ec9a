"""Mutation operators on Python syntax trees.

Code inside `while` loops is not mutated, because the loop might then never terminate.
"""

import ast
import copy
from collections.abc import Callable, Iterator
from typing import Any

BOUNDARY_SWAPS = {ast.Gt: ast.GtE, ast.GtE: ast.Gt, ast.Lt: ast.LtE, ast.LtE: ast.Lt}
SEND_METHODS = ("send", "broadcast")
FUNCTION_SWAPS = {"max": "min", "min": "max"}


def mutate_function(tree: ast.FunctionDef) -> Iterator[tuple[str, str, ast.FunctionDef]]:
    """Yield (old line, new line, mutated copy of the tree) per mutation. The new line is empty for a deletion."""
    for position, node in enumerate(_walk(tree)):
        for mutate in _find_mutations(node):
            mutated_tree = copy.deepcopy(tree)
            clone = next(other for index, other in enumerate(_walk(mutated_tree)) if index == position)
            is_removed = mutate(clone)
            before, after = (
                _format_first_line(_find_enclosing_statement(tree, node)),
                "" if is_removed else _format_first_line(_find_enclosing_statement(mutated_tree, clone)),
            )
            if before != after:
                yield before, after, mutated_tree


def _walk(tree: ast.AST) -> Iterator[ast.AST]:
    """Yield the nodes of a tree in source order, skipping `while` loops."""
    if isinstance(tree, ast.While):
        return
    yield tree
    for child in ast.iter_child_nodes(tree):
        yield from _walk(child)


def _find_mutations(node: ast.AST) -> Iterator[Callable[[Any], bool | None]]:
    """Yield functions that mutate a copy of `node` in place. A function returns True if it deletes the statement."""
    match node:
        case ast.match_case(guard=ast.expr()) if not _is_conjunction(node.guard):
            yield lambda clone: setattr(clone, "guard", None)
        case ast.If() if not _is_conjunction(node.test):
            yield lambda clone: setattr(clone, "test", ast.Constant(True))
        case ast.BoolOp(op=ast.And(), values=values):
            for index in range(len(values)):
                yield lambda clone, index=index: _drop_conjunct(clone, index)
        case ast.Compare(ops=[op]) if type(op) in BOUNDARY_SWAPS:
            yield lambda clone: clone.ops.__setitem__(0, BOUNDARY_SWAPS[type(clone.ops[0])]())
        case ast.Assign(targets=[ast.Tuple(elts=targets)], value=ast.Tuple()):
            for index, target in enumerate(targets):
                if _is_field(target):
                    yield lambda clone, index=index: _drop_target(clone, index)
        case ast.Assign(targets=[target]) | ast.AugAssign(target=target) if _is_field(target):
            yield _delete_statement
        case ast.Expr(value=ast.Call(func=ast.Attribute(value=ast.Name("self"), attr=name))) if name in SEND_METHODS:
            yield _delete_statement
        case ast.Expr(value=ast.Call(func=ast.Attribute(value=target))) | ast.Delete([target]) if _is_field(target):
            yield _delete_statement
        case ast.Call(func=ast.Name(id=name)) if name in FUNCTION_SWAPS:
            yield lambda clone: setattr(clone.func, "id", FUNCTION_SWAPS[clone.func.id])
        case ast.Attribute(value=ast.Name("self"), attr="majority", ctx=ast.Load()):
            yield _decrement


def _is_conjunction(condition: ast.expr | None) -> bool:
    return isinstance(condition, ast.BoolOp) and isinstance(condition.op, ast.And)


def _drop_conjunct(node: ast.BoolOp, index: int) -> None:
    """Remove one operand from ``a and b and c``."""
    del node.values[index]
    if len(node.values) == 1:
        _replace_node(node, node.values[0])


def _drop_target(node: ast.Assign, index: int) -> None:
    """Remove one target and its value from ``self.a, self.b = x, y``."""
    assert isinstance(node.targets[0], ast.Tuple) and isinstance(node.value, ast.Tuple)
    targets, values = node.targets[0].elts, node.value.elts
    del targets[index], values[index]
    if len(targets) == 1:
        node.targets, node.value = [targets[0]], values[0]


def _is_field(target: ast.expr) -> bool:
    """Return whether an expression refers to a field or a part of one, such as ``self.votes[sender]``."""
    match target:
        case ast.Attribute(value=ast.Name("self")):
            return True
        case ast.Attribute(value=owner) | ast.Subscript(value=owner) | ast.Call(func=ast.Attribute(value=owner)):
            return _is_field(owner)
    return False


def _delete_statement(node: ast.stmt) -> bool:
    _replace_node(node, ast.Pass())
    return True


def _decrement(node: ast.expr) -> None:
    _replace_node(node, ast.BinOp(copy.deepcopy(node), ast.Sub(), ast.Constant(1)))


def _replace_node(node: ast.AST, replacement: ast.AST) -> None:
    """Replace a node in place, keeping its source position."""
    node.__class__ = replacement.__class__
    for field in list(vars(node)):
        if field not in ("lineno", "col_offset", "end_lineno", "end_col_offset"):
            delattr(node, field)
    vars(node).update(vars(replacement))


def _find_enclosing_statement(tree: ast.AST, node: ast.AST) -> ast.AST:
    """Return the innermost statement or match case that contains `node`."""
    innermost = tree
    for candidate in _walk(tree):
        if isinstance(candidate, (ast.stmt, ast.match_case)) and any(part is node for part in ast.walk(candidate)):
            innermost = candidate
    return innermost


def _format_first_line(statement: ast.AST) -> str:
    return ast.unparse(statement).strip().splitlines()[0]
