"""Static checks that reject submissions whose nodes bypass message passing or tamper with the checker."""

from __future__ import annotations

import ast
import linecache
from collections.abc import Iterator
from types import FunctionType
from typing import TYPE_CHECKING

from consensus_lab.model.class_source import get_bound_names
from consensus_lab.model.node import HANDLERS, Node

if TYPE_CHECKING:
    from consensus_book.exercises.challenges.challenge import Challenge

ALLOWED_MODULES = {"__future__", "collections", "dataclasses", "enum", "itertools", "math", "operator", "typing"}
FORBIDDEN_NAMES = {
    "__import__", "attrgetter", "breakpoint", "compile", "delattr", "eval", "exec", "getattr", "globals", "id", "input",
    "locals", "memoryview", "methodcaller", "open", "setattr", "vars",
}  # fmt: skip
PRIVATE_ATTRIBUTES = {name for name in (*vars(Node), *Node.__annotations__) if name.startswith("_")}
IMMUTABLE_CONSTRUCTORS = {"auto", "dataclass", "frozenset", "namedtuple", "range", "tuple"}


def find_cheat(challenge: Challenge, protocol: type[Node], code: str | None = None) -> str | None:
    """Return the reason to reject a submission, or None if it follows the rules.

    If `code` is omitted, inspect the source of `protocol` and the definitions it refers to.
    """
    reference = challenge.solution_namespace[challenge.class_name]
    if (protocol.decides, protocol.client) != (reference.decides, reference.client):
        return "The challenge sets which nodes decide and vote. Don't change `decides` or `client`."
    tree = _parse_with_dependencies(protocol) if code is None else ast.parse(code)
    shared = next(_find_shared_state(tree), None)
    if shared is not None:
        return f"Line {shared.lineno}: all nodes would share this mutable object. Send a message instead."
    values, allowed_imports = _collect_proposed_values(challenge), _collect_allowed_imports(challenge)
    for node in _list_code_nodes(tree):
        reason = _check_import(node, allowed_imports) or _check_construct(node, challenge, values)
        if reason:
            return f"Line {getattr(node, 'lineno', 1)}: {reason}"
    return None


def _parse_with_dependencies(protocol: type[Node]) -> ast.Module:
    """Parse a class and the top-level definitions it depends on, transitively."""
    functions = [member for member in vars(protocol).values() if isinstance(member, FunctionType)]
    lines = linecache.getlines(functions[0].__code__.co_filename) if functions else ()
    tree, pending, statements = ast.parse("".join(lines)), {protocol.__name__}, []
    definitions = {name: statement for statement in tree.body for name in get_bound_names(statement)}
    while pending:
        statement = definitions.pop(pending.pop(), None)
        if statement is not None:
            statements.append(statement)
            pending |= {node.id for node in ast.walk(statement) if isinstance(node, ast.Name)}
    return ast.Module(statements, [])


def _collect_proposed_values(challenge: Challenge) -> set[str]:
    """Return every value that is proposed in the challenge's cases."""
    proposals = [value for case in challenge.cases for _, value in case.proposals]
    return {text for proposal in proposals for text in (proposal if isinstance(proposal, tuple) else (proposal,))}


def _collect_allowed_imports(challenge: Challenge) -> set[tuple[str | None, str]]:
    """Return the (module, name) pairs imported by the starter or the reference solution."""
    trees = ast.parse(str(challenge.starter)), ast.parse(challenge.solution)
    imports = [node for tree in trees for node in tree.body if isinstance(node, ast.ImportFrom)]
    allowed = {(node.module, alias.name) for node in imports for alias in node.names}
    return allowed | {("consensus_lab", "Message"), ("consensus_lab", "Node")}


def _list_code_nodes(tree: ast.AST) -> list[ast.AST]:
    """Return the AST nodes that have a line number, excluding docstrings and message captions."""
    prose = set()
    for node in ast.walk(tree):
        if isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant):
            prose.add(node.value)
        if isinstance(node, ast.Assign) and any(
            getattr(target, "id", "") in ("caption", "label") for target in node.targets
        ):
            prose.add(node.value)
    return [node for node in ast.walk(tree) if hasattr(node, "lineno") and node not in prose]


def _find_shared_state(tree: ast.AST) -> Iterator[ast.expr]:
    """Yield expressions outside function bodies that may create mutable objects."""
    for node in ast.iter_child_nodes(tree):
        match node:
            case ast.FunctionDef() | ast.AsyncFunctionDef() | ast.Lambda():
                yield from _find_shared_state(node.args)
            case ast.AnnAssign() if isinstance(tree, ast.ClassDef):
                pass  # a field, of which each node gets its own copy
            case ast.Call(func=ast.Name(id=name)) if name in IMMUTABLE_CONSTRUCTORS:
                pass
            case ast.List() | ast.Dict() | ast.Set() | ast.ListComp() | ast.DictComp() | ast.SetComp() | ast.Call():
                yield node
            case _:
                yield from _find_shared_state(node)


def _check_import(node: ast.AST, allowed_imports: set[tuple[str | None, str]]) -> str | None:
    """Return an error message if the AST node is a forbidden import."""
    match node:
        case ast.Import(names=names):
            forbidden = [name.name for name in names if name.name.partition(".")[0] not in ALLOWED_MODULES]
        case ast.ImportFrom(module=module, names=names):
            is_allowed_module = (module or "").partition(".")[0] in ALLOWED_MODULES
            forbidden = [
                name.name
                for name in names
                if name.name in FORBIDDEN_NAMES or not is_allowed_module and (module, name.name) not in allowed_imports
            ]
        case _:
            return None
    return (
        f"importing {forbidden[0]} is not allowed. A node may use only its fields and messages." if forbidden else None
    )


def _check_construct(node: ast.AST, challenge: Challenge, values: set[str]) -> str | None:
    """Return an error message if the AST node is a forbidden construct."""
    match node:
        case ast.FunctionDef(name="__init__") | ast.Attribute(ast.Call(ast.Name("super")), "__init__"):
            pass
        case ast.Global():
            return "all nodes would share this global variable. Send a message instead."
        case ast.Name(id=name) if name in FORBIDDEN_NAMES:
            return f"{name} gives access to internals. A node may use only its fields and messages."
        case ast.Attribute(attr=name) if name.startswith("__") or name in PRIVATE_ATTRIBUTES:
            return f"{name} gives access to internals. A node may use only its fields and messages."
        case ast.Attribute(value=owner, attr=name, ctx=ast.Store() | ast.Del()) if ast.unparse(owner) != "self":
            return f"all nodes would share {ast.unparse(node)}. A node may assign only its own fields: self.{name}."
        case ast.FunctionDef(name=name) if name.startswith("__") or hasattr(Node, name) and name not in HANDLERS:
            return f"{name} can't be overridden, because the checker relies on it."
        case ast.Constant(value=str(value)) if value in values:
            return f'"{value}" must not be hard-coded. The protocol has to work for any proposed value.'
        case ast.Attribute(attr="set_timer") if not challenge.allows_timers:
            return "timers are not allowed in this challenge. A message could always arrive just after the timeout."
    return None
