"""Find the code that a starter gives, and refuse an answer that changes it.

The classes that an exercise's cases name are *given*, and so is whatever they use, unless it is *open*: the class to
complete, a definition that the teacher has made editable, or one that the student wrote for an earlier exercise.

The starter runs once, only to be compared with. What is checked is always the student's own copy.
"""

import ast
import re
import sys
import warnings
from collections.abc import Collection, Mapping
from contextlib import ExitStack
from types import FunctionType, ModuleType
from typing import Any

from consensus_book.grading.given.definitions import MISSING, MODULE, Definitions
from consensus_book.grading.submission import SUBMISSION_FILE, SubmissionError, find_bound_names
from consensus_book.sources import register_source
from consensus_lab import ProtocolError
from consensus_lab.model.errors import format_error
from consensus_lab.model.introspection.debugging import CapturedOutput
from consensus_lab.model.introspection.source import parse_quietly, read_global
from consensus_lab.user_code import LINE_END

FILE = "<given code>"


class GivenCodeError(SubmissionError, ProtocolError):
    """An answer has changed a given definition."""

    original = ""  # the starter's text of it, if that is what the answer has to restore

    def __str__(self) -> str:
        return f"{self.why} The starter code has:\n\n{self.original}" if self.original else self.why


def read_definitions(
    starter: str, names: Collection[str], open_names: Collection[str], is_required: bool = True
) -> Definitions:
    """Return those of the `names` that a starter defines, with all that they use up to the `open_names`.

    Raises
    ------
    ValueError
        If the starter fails to define one of them, and that `is_required`.
    """
    namespace, errors = _run(starter)
    failed = sorted(find_bound_names(starter).intersection(names) - namespace.keys())
    if failed and errors and is_required:
        raise ValueError(f"the starter must define {failed[0]}, but running it raised {errors[0]}; correct the starter")
    roots = {name: read_global(namespace, name) for name in names if name in namespace}
    return Definitions(roots, {*open_names, *_list_derived(parse_quietly(starter), open_names)})


def require_unchanged(given: Definitions, namespace: Mapping[str, Any], class_name: str, starter: str) -> None:
    """Raise GivenCodeError if one of the given definitions differs among an answer's globals."""
    change = given.find_change(namespace)
    if change is None:
        return
    name, _, member = change.name.partition(".")
    headline = f"{name} must not be changed"
    rule = f"{name} is given, so it must stay as it is, but {change.name if member else 'it'}"
    original = ""
    if change.is_of_builtin:
        headline = f"{name} must be renamed"
        why = (
            f"The given code uses Python's {name}, but your code defines that name too. Rename yours. "
            f"If a notebook's cell defined it, also run del {name}."
        )
    elif change.original is MISSING:
        why = f"{rule} was added. Remove it, and solve the task in {class_name}."
    else:
        problem = "is missing" if change.value is MISSING else "differs from the starter code"
        why = f"{rule} {problem}. Undo your change, wherever you made it, and solve the task in {class_name}."
        original = _quote(starter, name, member)
    code = change.value.__code__ if isinstance(change.value, FunctionType) else None
    error = GivenCodeError(why, code.co_firstlineno if code and code.co_filename == SUBMISSION_FILE else None)
    error.headline, error.original = headline, original
    raise error


def _quote(starter: str, name: str, member: str) -> str:
    """Return the lines of a starter that define a member of a class, or else those that define the `name` itself."""
    statements = _find_statements(parse_quietly(starter).body, name)
    body = [each for statement in statements if isinstance(statement, ast.ClassDef) for each in statement.body]
    quoted = _find_statements(body, member) or statements
    spans = [([*getattr(each, "decorator_list", ()), each][0].lineno, each.end_lineno) for each in quoted]
    return "\n".join(line for first, last in spans for line in LINE_END.split(starter)[first - 1 : last])


def _find_statements(block: list[ast.stmt], name: str) -> list[ast.stmt]:
    """Return the statements that bind a name, or that start with it, as ``PRICES.append(4)`` does."""
    texts = {statement: ast.unparse(statement) for statement in block}
    return [each for each, text in texts.items() if name in find_bound_names(text) or re.match(rf"{name}[.\[]", text)]


def _run(starter: str) -> tuple[dict[str, Any], list[str]]:
    """Return the globals of a starter and its errors. An unfinished class may fail, so the rest goes on without it."""
    if MODULE in sys.modules:  # It checks itself, which needs the given code that is still being read.
        raise RuntimeError("the given code must not depend on a check of its own exercise")
    register_source(starter, FILE)
    module = sys.modules[MODULE] = ModuleType(MODULE)  # A dataclass looks up its module if an annotation is a string.
    errors = []
    with CapturedOutput(), warnings.catch_warnings(action="ignore"), ExitStack() as cleanup:
        cleanup.callback(sys.modules.pop, MODULE)
        for statement in ast.parse(starter).body:
            try:
                exec(compile(ast.Module([statement], []), FILE, "exec", dont_inherit=True), vars(module))
            except (Exception, SystemExit) as error:
                errors.append(format_error(error))
    return vars(module), errors


def _list_derived(tree: ast.Module, open_names: Collection[str]) -> set[str]:
    """Return the constants and class attributes that are computed from open definitions, and so change with them."""
    sources = set(open_names)
    derived = set()

    def visit(statement: ast.stmt, prefix: str) -> None:
        match statement:
            case ast.Assign(value=value) | ast.AnnAssign(value=ast.expr() as value) if sources & _list_names(value):
                targets = _list_names(statement, ast.Store)
                derived.update(prefix + name for name in targets)
                sources.update(() if prefix else targets)
            case ast.ClassDef(name, bases, _, body):
                if any(sources & _list_names(base) for base in bases):
                    sources.add(name)
                    if not any("durable" in _list_names(each, ast.Store) for each in body):
                        derived.add(f"{name}.durable")  # `Node` copies it from the bases.
                for each in body:
                    visit(each, f"{name}.")

    for statement in tree.body:
        visit(statement, "")
    return derived


def _list_names(tree: ast.AST, context: type[ast.expr_context] = ast.Load) -> set[str]:
    return {node.id for node in ast.walk(tree) if isinstance(node, ast.Name) and isinstance(node.ctx, context)}
