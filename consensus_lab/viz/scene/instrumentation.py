"""Compile a copy of a function that reports what it does, as pytest does for ``assert``.

The copy calls the methods of a `consensus_lab.viz.scene.tracing.Frame`. Each method returns the value that it is given,
so nothing is evaluated twice. The original function is never changed.
"""

import ast
import linecache
import warnings
from collections.abc import Iterator
from copy import copy
from functools import lru_cache
from inspect import CO_ASYNC_GENERATOR, CO_COROUTINE, CO_GENERATOR
from types import CodeType, FunctionType
from typing import Any, NamedTuple

from consensus_lab.model.source import walk_code
from consensus_lab.user_code import COLLECTED_MODULE, LINE_END

FRAME = "_frame_"  # the free variable through which a copy reaches its Frame
FILE = "<traced>"  # so that debuggers and coverage don't mistake a copy for the original


class Listing(NamedTuple):
    """The source of a class or a top-level function without its docstrings, as (line number, text) rows.

    Line n of the file has the number n - `offset`.
    """

    rows: tuple[tuple[int, str], ...]
    offset: int


class Site(NamedTuple):
    """A statement, ``case`` or test in the original source, and the lines that it occupies, not counting its body."""

    node: Any
    lines: range

    def encloses(self, other: "Site") -> bool:
        """Return whether another site is in the body of this one."""
        last: Any = self.node.body[-1] if isinstance(self.node, ast.match_case) else self.node
        return self.lines.start < other.lines.start <= last.end_lineno

    def repeats(self, other: "Site") -> bool:
        """Return whether another site is part of each iteration of this loop."""
        return other is not self and self.lines.start <= other.lines.start <= self.node.body[-1].end_lineno


class Instrumented(NamedTuple):
    """The code of a copy, the sites that it refers to by index, and its source. Site 0 is the ``def``."""

    code: CodeType
    sites: list[Site]
    listing: Listing


def instrument(function: FunctionType) -> Instrumented | None:
    """Return a copy of a function, or None for a lambda, a generator, or source that is missing or has been edited."""
    code, names = function.__code__, function.__globals__
    if code.co_flags & (CO_GENERATOR | CO_COROUTINE | CO_ASYNC_GENERATOR):
        return None
    is_cell = "__file__" not in names and names.get("__name__") in ("__main__", COLLECTED_MODULE)
    is_imported = "__file__" in names and names.get("__name__") != "__main__"
    return _instrument(code, "".join(linecache.getlines(code.co_filename, names)), is_cell or is_imported)


@lru_cache(maxsize=1024)
def _instrument(code: CodeType, source: str, renumber: bool) -> Instrumented | None:
    try:
        with warnings.catch_warnings(action="ignore"):  # Python showed them when it first compiled the source
            definition, owner = _index_functions(source)[code.co_name, code.co_firstlineno]
            # The code may have more than the source, since the editor guards loops and pytest rewrites assertions.
            if not _list_operands(_compile(definition, owner, code)) <= _list_operands(code):
                return None
            rewriter = _Rewriter(definition)
            traced = _compile(rewriter.result, owner, code)
    except (KeyError, SyntaxError, ValueError, RecursionError):
        return None
    return Instrumented(traced, rewriter.sites, _build_listing(source, owner or definition, renumber))


@lru_cache(maxsize=64)
def _index_functions(source: str) -> dict[tuple[str, int], tuple[ast.FunctionDef, ast.stmt | None]]:
    """Map the name and first line of each function to its definition, and to the class or function around it."""

    def visit(parent: ast.AST, owner: Any) -> Iterator[tuple[Any, Any]]:
        for node in ast.iter_child_nodes(parent):
            if isinstance(node, ast.FunctionDef):
                yield (node.name, _list_lines(node).start), (node, owner)
            if not isinstance(node, ast.expr):
                is_owner = isinstance(node, ast.ClassDef) or isinstance(node, ast.FunctionDef) and not owner
                yield from visit(node, node if is_owner else owner)

    return dict(visit(ast.parse(source), None))


def _list_lines(node: Any) -> range:
    return range(min(part.lineno for part in (node, *getattr(node, "decorator_list", ()))), node.end_lineno + 1)


def _list_operands(code: CodeType) -> set[object]:
    """Return the names and simple constants that a code object uses, apart from the names of nested classes."""
    operands = (operand for nested in walk_code(code) for operand in (*nested.co_names, *nested.co_consts))
    return {item for item in operands if isinstance(item, (str, int, float)) and "<locals>" not in str(item)}


def _compile(definition: ast.FunctionDef, owner: Any, original: CodeType) -> CodeType:
    """Compile a definition in scopes that give it the free variables and mangled names of the original."""
    scopes = f"def _({', '.join((FRAME, *original.co_freevars))}):\n class ___{getattr(owner, 'name', '')}: pass"
    module: Any = ast.parse(scopes)
    module.body[0].body[0].body = [bare := copy(definition)]
    bare.decorator_list = []
    _, _, _, *nested = walk_code(compile(ast.fix_missing_locations(module), FILE, "exec", dont_inherit=True))
    return next(code for code in nested if "<" not in code.co_name and code.co_name != "__annotate__")


@lru_cache(maxsize=256)
def _build_listing(source: str, block: ast.stmt, renumber: bool) -> Listing:
    """Return the listing of a definition.

    With `renumber` it starts at line 1, so that a class has the same numbers in a notebook cell and in a module.
    Scripts and the page's editor keep their own numbers, which the reader can see.
    """
    lines, numbers, hidden = LINE_END.split(source), _list_lines(block), set()
    for node in ast.walk(block):
        if isinstance(node, (ast.ClassDef, ast.FunctionDef)) and len(node.body) > 1 and ast.get_docstring(node):
            docstring = _list_lines(node.body[0])
            if node.lineno < docstring.start and docstring.stop <= node.body[1].lineno:
                hidden.update(docstring, [] if lines[docstring.stop - 1].strip() else [docstring.stop])
    indent, offset = lines[block.lineno - 1][: block.col_offset], numbers.start - 1 if renumber else 0
    rows = [(n - offset, lines[n - 1].removeprefix(indent).expandtabs(4).rstrip()) for n in numbers if n not in hidden]
    return Listing(tuple(rows), offset)


def _clone(node: Any) -> Any:
    """Copy a syntax tree, several times faster than `copy.deepcopy`."""
    if isinstance(node, ast.AST):
        return ast.copy_location(type(node)(**{name: _clone(part) for name, part in ast.iter_fields(node)}), node)
    return [*map(_clone, node)] if isinstance(node, list) else node


def _report(method: str, *arguments: Any) -> ast.Call:
    values = [argument if isinstance(argument, ast.expr) else ast.Constant(argument) for argument in arguments]
    return ast.Call(ast.Attribute(ast.Name(FRAME, ast.Load()), method, ast.Load()), values, [])


def list_targets(statement: ast.stmt) -> list[ast.Name | ast.Attribute]:
    """Return the variables and attributes that a statement assigns, or that it changes as in ``self.votes.add(1)``."""

    def visit(target: ast.expr) -> list[ast.Name | ast.Attribute]:
        match target:
            case ast.Name() | ast.Attribute(ast.Name()):
                return [target]
            case ast.Tuple(items) | ast.List(items):
                return [leaf for item in items for leaf in visit(item)]
            case ast.Subscript(value) | ast.Attribute(value) | ast.Starred(value):
                return visit(value)
        return []

    match statement:
        case ast.Assign([*_, target]) | ast.AugAssign(target) | ast.AnnAssign(target, value=ast.expr()):
            return visit(target)
        case ast.For(target) | ast.Expr(ast.Call(ast.Attribute(ast.Attribute() | ast.Subscript() as target))):
            return visit(target)
    return []


class _Rewriter:
    """Builder for an instrumented definition. It copies each node that it changes, so sites hold the original ones."""

    def __init__(self, definition: ast.FunctionDef) -> None:
        self.sites = [Site(definition, range(definition.lineno, definition.lineno + 1))]
        self.result = _clone(definition)
        self.result.body = self._block(definition.body[ast.get_docstring(definition) is not None :]) or [ast.Pass()]

    def _add_site(self, node: Any, *header: Any) -> int:
        first = header[0] if isinstance(node, ast.match_case) else node
        last: Any = [part for part in (node, *header) if part][-1]
        self.sites.append(Site(node, range(first.lineno, last.end_lineno + 1)))
        return len(self.sites) - 1

    def _block(self, statements: list[ast.stmt]) -> list[ast.stmt]:
        return [ast.copy_location(part, node) for node in statements for part in self._statement(node)]

    def _statement(self, node: Any) -> list[ast.stmt]:
        new, header = _clone(node), None
        if isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef, ast.Global, ast.Nonlocal)):
            return [new]
        for name in "body", "orelse", "finalbody":
            if hasattr(node, name):
                setattr(new, name, self._block(getattr(node, name)))
        match node:
            case ast.If(test) | ast.While(test) | ast.Assert(test):
                new.test = self._condition(self._add_site(node, test), test)
            case ast.Try() | ast.TryStar():
                for old, handler in zip(node.handlers, new.handlers):
                    handler.body = self._block(old.body)
            case ast.Match(subject, cases):
                new.subject, new.cases = self._expression(subject), [*map(self._case, cases)]
                header = self._add_site(node, subject)
            case ast.For(iter=items):
                new.iter, header = self._expression(items), self._add_site(node, items)
                new.body[:0] = self._announce(header)
            case ast.With([*_, item]):
                header = self._add_site(node, item.context_expr)
            case _:
                return self._simple_statement(node, new)
        return [ast.Expr(_report("enter", header)), new] if header else [new]

    def _simple_statement(self, node: Any, new: Any) -> list[ast.stmt]:
        site = self._add_site(node)
        if value := getattr(node, "value", None):
            is_test = isinstance(value, (ast.Compare, ast.BoolOp, ast.UnaryOp))
            new.value = self._test(value) if is_test else self._expression(value)
        match new:
            case ast.Return(ast.expr() as value):
                new.value = _report("returns", value)
            case ast.Expr(ast.Call(ast.Call(ast.Attribute(ast.Name(name)), arguments))) if name == FRAME:
                arguments.append(ast.Constant(True))  # the call is a statement; see `Frame.follow`
        return self._announce(site, new)

    def _announce(self, site: int, *statement: ast.stmt) -> list[ast.stmt]:
        """Report a statement and what it assigned. Without one, report the start of an iteration."""
        targets = list_targets(self.sites[site].node)
        variables = [ast.Name(target.id, ast.Load()) for target in targets if isinstance(target, ast.Name)]
        after = [ast.Expr(_report("assigned", *variables))] if targets else []
        return [ast.Expr(_report("enter", site, not statement)), *statement, *after]

    def _case(self, case: ast.match_case) -> ast.match_case:
        """Move the comparisons in a pattern such as ``Promise(self.ballot, vote)`` to its guard, to see the values."""
        tests: list[ast.expr] = []

        def capture(pattern: Any) -> Any:
            if isinstance(pattern, (ast.MatchValue, ast.MatchSingleton)):
                name = f"{FRAME}{len(tests)}"
                operator = ast.Eq() if isinstance(pattern, ast.MatchValue) else ast.Is()
                value = pattern.value if isinstance(pattern, ast.MatchValue) else ast.Constant(pattern.value)
                tests.append(ast.copy_location(ast.Compare(ast.Name(name, ast.Load()), [operator], [value]), pattern))
                return ast.MatchAs(name=name)
            return capture_parts(pattern)

        def capture_parts(pattern: Any) -> Any:
            if isinstance(pattern, ast.MatchClass):
                pattern.patterns = [*map(capture, pattern.patterns)]
                pattern.kwd_patterns = [*map(capture, pattern.kwd_patterns)]
            elif isinstance(pattern, ast.MatchAs) and pattern.pattern:
                capture_parts(pattern.pattern)
            return pattern

        site, pattern = self._add_site(case, case.pattern, case.guard), capture_parts(_clone(case.pattern))
        tests += [case.guard] if case.guard else []
        guard = ast.BoolOp(ast.And(), tests) if len(tests) > 1 else tests[0] if tests else None
        self.sites[site] = self.sites[site]._replace(node=ast.match_case(case.pattern, guard, case.body))
        return ast.match_case(pattern, self._condition(site, guard), self._block(case.body))

    def _condition(self, site: int, test: ast.expr | None) -> ast.expr:
        outcome = ast.IfExp(self._test(test), ast.Constant(True), ast.Constant(False)) if test else True
        return _report("branches", _report("enter", site, isinstance(self.sites[site].node, ast.While)), outcome)

    def _test(self, node: ast.expr) -> ast.expr:
        match node:
            case ast.BoolOp(operator, values):
                return ast.BoolOp(operator, [*map(self._test, values)])
            case ast.UnaryOp(ast.Not() as operator, operand):
                return ast.UnaryOp(operator, self._test(operand))
            case ast.Compare(left, operators, others):
                first, *rest = (_report("operand", self._expression(operand)) for operand in (left, *others))
                return _report("tested", self._add_site(node), ast.Compare(first, operators, [*rest]))
        return _report("tested", self._add_site(node), self._expression(node))

    def _expression(self, node: ast.expr) -> ast.expr:
        """Return a copy of an expression that follows its calls."""
        clone = _clone(node)
        for call in [part for part in ast.walk(clone) if isinstance(part, ast.Call)]:
            if not (isinstance(call.func, ast.Name) and call.func.id in ("set", "frozenset", "len", "super")):
                call.func = _report("follow", call.func)
        return clone
