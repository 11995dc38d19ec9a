"""Answer the tracer's questions about an expression, such as its name and the variables that it reads."""

import ast
from functools import lru_cache
from typing import NamedTuple

from consensus_lab.viz.scene.tracing.instrumentation import FRAME

EMPTY_COLLECTIONS = {"set", "list", "dict", "frozenset"}  # as in `votes = set()`


class Names(NamedTuple):
    """The names that occur in an expression."""

    attributes: frozenset[str]  # of `self`
    variables: frozenset[str]


@lru_cache(maxsize=4096)
def list_names(node: ast.expr) -> Names:
    """Return the attributes of ``self`` and the variables in an expression."""
    attributes = set()
    variables = set()
    for part in ast.walk(node):
        if isinstance(part, ast.Name):
            variables.add(part.id)
        elif isinstance(part, ast.Attribute) and get_name(part.value) == "self":
            attributes.add(part.attr)
    return Names(frozenset(attributes), frozenset(variables))


def get_name(node: ast.expr) -> str:
    """Return the name of a variable or attribute, such as "leader" for ``self.leader``.

    Return "" for any other expression, and for the variables that `instrumentation` adds to ``case`` patterns.
    """
    match node:
        case ast.Name(name) | ast.Attribute(attr=name) | ast.NamedExpr(ast.Name(name)) if not name.startswith(FRAME):
            return name
    return ""


def abbreviate_source(node: ast.expr) -> str:
    """Return a short way to refer to an expression, such as "leader" for ``self.leader``, or "len(…)"."""
    if isinstance(node, ast.Call):
        return f"{get_name(node.func)}(…)"
    if name := get_name(node):
        return name
    source = ast.unparse(node)
    return "it" if FRAME in source else source


def is_computed(node: ast.expr | None) -> bool:
    """Return whether the value of an expression can't be read from its source.

    That is so if it mentions any name, including ``self``, other than those in `EMPTY_COLLECTIONS`. So ``n + 1`` is
    computed, and ``0`` and ``set()`` are not.
    """
    return node is not None and not list_names(node).variables <= EMPTY_COLLECTIONS


def checks_type(node: ast.expr) -> bool:
    """Return whether a test is like ``isinstance(x, ...)`` or ``type(x) is ...``."""
    call = node.left if isinstance(node, ast.Compare) else node
    return isinstance(call, ast.Call) and get_name(call.func) in ("isinstance", "type")
