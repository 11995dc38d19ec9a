"""Tell whether two functions have the same code, apart from comments, docstrings, layout and plain prints.

A function has several *forms*, and two functions are the same if they have one in common. Its syntax tree is the form
that no layout changes. But code from ``exec`` or ``%%time`` has no source, so its instructions are a form too. They
depend on whether it was compiled with the editor's loop guards, which gives a third.

A *plain print* has only names, attributes, literals and f-strings of those. Only the tree leaves it out, so a function
that has no source must keep its prints.
"""

import ast
import dis
import linecache
import re
import warnings
from collections import defaultdict
from collections.abc import Hashable
from contextlib import suppress
from functools import lru_cache
from types import CodeType
from typing import Any

from consensus_book.grading.loop_guard import add_loop_guards
from consensus_lab.model.introspection.source import parse_quietly, walk_code

FILLERS = ("NOP", "NOT_TAKEN", "EXTENDED_ARG")
FUSED = re.compile(r"(?:LOAD|STORE)_FAST")  # Python joins two of these instructions if they are on one line.
GUARD_VARIABLE = re.compile(r"__iterations_\d+__")  # It is named after its line.
PLAIN = (
    ast.Name | ast.Attribute | ast.Load | ast.JoinedStr | ast.FormattedValue
    | ast.Constant | ast.UnaryOp | ast.USub | ast.Tuple | ast.List | ast.Set | ast.Dict
)  # fmt: skip


def list_forms(code: CodeType, has_source: bool) -> set[Hashable]:
    """Return the forms of a function. Its source is looked up only if it `has_source`."""
    source = "".join(linecache.getlines(code.co_filename)) if has_source else ""
    return {_list_instructions(code), *_index_forms(source).get((code.co_name, code.co_firstlineno), {}).values()}


@lru_cache(maxsize=32)
def _index_forms(source: str) -> dict[tuple[str, int], dict[str, tuple[Hashable, ...]]]:
    """Return the forms that need the source, by each function's name and first line. Several lambdas may share both."""
    forms: dict[tuple[str, int], dict[str, tuple[Hashable, ...]]] = defaultdict(lambda: defaultdict(tuple))
    with suppress(SyntaxError), warnings.catch_warnings(action="ignore"):  # A cell need not be a valid module.
        tree = parse_quietly(source)
        for node in ast.walk(_WithoutRemarks(tree).visit(tree)):
            if isinstance(node, ast.FunctionDef | ast.Lambda):
                first, *_ = *getattr(node, "decorator_list", ()), node
                forms[getattr(node, "name", "<lambda>"), first.lineno]["tree"] += (ast.dump(node),)
        for code in walk_code(compile(add_loop_guards(ast.parse(source)), "", "exec", dont_inherit=True)):
            forms[code.co_name, code.co_firstlineno]["guarded"] += _list_instructions(code)
    return forms


class _WithoutRemarks(ast.NodeTransformer):
    """Removes a tree's docstrings and other lone strings, its signatures' type hints, ``pass`` and plain prints."""

    def __init__(self, tree: ast.Module) -> None:
        # A misspelled name in a print raises an exception. If that is caught, the print has skipped the code below it.
        blocks = [node.body for node in ast.walk(tree) if isinstance(node, ast.Try | ast.TryStar | ast.With)]
        self._caught = {node for block in blocks for statement in block for node in ast.walk(statement)}
        # Reading an attribute runs the property of that name.
        decorated = [node for node in ast.walk(tree) if isinstance(node, ast.FunctionDef) and node.decorator_list]
        self._impure = {function.name for function in decorated if any(map(_may_mutate, ast.walk(function)))}

    def visit(self, node: ast.AST) -> Any:
        match node:
            case ast.Pass() | ast.Expr(ast.Constant()):
                return None
            case ast.Expr(ast.Call(ast.Name("print"), arguments, keywords)):
                values = [*arguments, *(keyword.value for keyword in keywords)]
                parts = [part for value in values for part in ast.walk(value)]
                may_skip_code = node in self._caught and any(isinstance(part, ast.Name) for part in parts)
                is_plain = all(
                    isinstance(part, PLAIN) and getattr(part, "attr", "") not in self._impure for part in parts
                )
                return None if is_plain and not may_skip_code else node
            case ast.arg():
                node.annotation = None
            case ast.FunctionDef():
                node.returns = None
        return self.generic_visit(node)


def _may_mutate(node: ast.AST) -> bool:
    """Return whether a node calls a method, or assigns or deletes an attribute or an item."""
    is_target = isinstance(node, ast.Attribute | ast.Subscript) and not isinstance(node.ctx, ast.Load)
    return is_target or (isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute))


def _list_instructions(code: CodeType) -> tuple[Hashable]:
    """Return a function's parameters and instructions, without what depends on where its lines break."""
    steps: list[tuple[str, Hashable]] = []
    positions: dict[int, int] = {}  # in `steps`, by offset
    jumps: list[int] = []
    for each in dis.get_instructions(code):
        positions[each.offset] = len(steps)
        if each.jump_target is not None:
            jumps.append(each.jump_target)
            steps.append((each.opname, None))
        elif names := FUSED.findall(each.opname):
            variables = each.argval if len(names) > 1 else [each.argval]
            steps += [(name, GUARD_VARIABLE.sub("", variable)) for name, variable in zip(names, variables)]
        elif isinstance(each.argval, CodeType):
            steps.append((each.opname, _list_instructions(each.argval)))
        elif each.opname not in FILLERS:
            steps.append((each.opname, repr(each.argval)))
    parameters = code.co_argcount, code.co_varnames[: code.co_argcount + code.co_kwonlyargcount]
    return ((parameters, tuple(steps), tuple(positions[offset] for offset in jumps)),)
