"""Make every set that a function uses iterate like the sets in fields; see `consensus_lab.model.ordering`.

Python has no hook for iterating over a set. So the function's source is compiled again with a call to this module
wherever it may do so: in loops, in unpacking, and in calls such as ``list(items)`` and ``items.pop()``. It doesn't
matter where the set came from. A set that the function itself writes as ``{a, b}`` or ``set(items)`` is also converted,
so that it stays sorted inside libraries.

The new code stands in for the original while a handler or property runs. A function whose source is unavailable, or no
longer matches its code, is left alone.
"""

# This module handles arbitrary sets, whose item types are unknown.
# pyright: reportUnknownMemberType=false, reportUnknownVariableType=false

from __future__ import annotations

import ast
import linecache
import sys
import warnings
from collections.abc import Callable, Iterable, Iterator
from functools import lru_cache, partial
from types import CodeType, FunctionType
from typing import Any

from consensus_lab.model._bytecode import walk_code
from consensus_lab.model.freezing import SortedFrozenDict
from consensus_lab.model.ordering import (
    ITERATING_METHODS,
    SortedCounter,
    SortedDefaultDict,
    SortedDict,
    SortedFrozenSet,
    SortedSet,
    arrange,
)
from consensus_lab.model.values import sort_canonically

PLACEHOLDER = f"<{__name__}>"  # a constant that is replaced by this module, so that no global is needed

# The functions and methods of the standard library that iterate over positional arguments, and the positions of those.
# Any other argument must be passed as it is, because the function may keep it or change it.
ITERATED_ARGUMENTS: dict[str, slice] = {
    **dict.fromkeys(("iter", "list", "tuple", "dict", "bytes", "enumerate", "sorted", "sum", "min", "max"), slice(1)),
    **dict.fromkeys(("deque", "Counter", "OrderedDict", "fromkeys", "from_iterable", "mode", "multimode"), slice(1)),
    **dict.fromkeys(("accumulate", "batched", "cycle", "groupby", "islice", "pairwise", "tee"), slice(1)),
    **dict.fromkeys(("combinations", "combinations_with_replacement", "permutations", "__iter__"), slice(1)),
    **dict.fromkeys(("filter", "filterfalse", "dropwhile", "takewhile", "starmap"), slice(1, 2)),
    **dict.fromkeys(("reduce", "nlargest", "nsmallest"), slice(1, 2)),
    **dict.fromkeys(("join", "extend", "extendleft", "update"), slice(-1, None)),
    **dict.fromkeys(("map", "zip", "zip_longest", "chain", "compress", "product"), slice(None)),
}
ADAPTED_NAMES = frozenset({*ITERATED_ARGUMENTS, *ITERATING_METHODS, "pop", "popitem"})
SET_TYPES = (set, frozenset)


def convert(value: Any) -> Any:
    """Return a sorted copy of a built-in set or frozenset, and any other value unchanged."""
    cls = value.__class__
    return SortedSet(value) if cls is set else SortedFrozenSet(value) if cls is frozenset else value


def order(value: Any) -> Any:
    """Return an iterator over a set that Python would iterate by hash, and any other value unchanged."""
    if issubclass(type(value), SET_TYPES) and value.__class__.__iter__ in (set.__iter__, frozenset.__iter__):
        return _iterate(value)
    return value


def order_each(values: Any) -> Iterable[Any]:
    """Apply `order` to an iterable and to each of its items."""
    return map(order, order(values))


def adapt(function: Any) -> Any:
    """Return a function that is about to be called, or a stand-in if it could expose the order of a set or dict."""
    name = getattr(function, "__name__", None)
    if name not in ADAPTED_NAMES:
        return function
    if (getattr(function, "__module__", None) or "builtins") not in sys.stdlib_module_names:
        return function
    if isinstance(owner := getattr(function, "__self__", None), SET_TYPES):
        return partial(_pop, owner) if name == "pop" else partial(_iterate, owner) if name == "__iter__" else function
    if name == "pop":
        return _pop if function is set.pop else function
    if name != "update" and getattr(function, "__objclass__", None) is dict:
        return partial(_call_dict_method, function)
    return partial(_call_in_order, function) if name in ITERATED_ARGUMENTS else function


def _call_in_order(function: Callable[..., Any], /, *arguments: Any, **keywords: Any) -> Any:
    name, ordered = function.__name__, list(arguments)
    if len(arguments) == 1 or name not in ("min", "max"):  # max(a, b) compares its arguments
        positions = ITERATED_ARGUMENTS[name]
        ordered[positions] = map(order_each if name == "from_iterable" else order, arguments[positions])
    if name == "map" and ordered:
        ordered[0] = adapt(arguments[0])
    if "key" in keywords and name in ("sorted", "min", "max"):
        keywords["key"] = adapt(keywords["key"])
    return function(*ordered, **keywords)


def _iterate(items: Any) -> Iterator[Any]:
    return iter(arrange(items, sort_canonically(frozenset(items))))


def _pop(items: Any) -> Any:
    for item in _iterate(items):
        set.remove(items, item)
        return item
    return set.pop(items)


def _call_dict_method(method: Callable[[Any], Any], mapping: Any) -> Any:
    """Call a method such as ``dict.keys``, which would skip the override that records the iteration."""
    is_sorted = type(mapping) in (SortedDict, SortedCounter, SortedDefaultDict, SortedFrozenDict)
    return getattr(mapping, method.__name__)() if is_sorted else method(mapping)


class SetTracking:
    """A context in which `functions` iterate over sets in the order of the current trial."""

    def __init__(self, functions: Iterable[FunctionType]) -> None:
        self._swaps: list[tuple[FunctionType, CodeType, CodeType]] = []
        for function in functions:
            code = function.__code__
            source = "".join(linecache.getlines(code.co_filename, function.__globals__))
            replacements = (_recompile(source, code.co_filename, is_cell).get(code) for is_cell in (False, True))
            if (replacement := next(filter(None, replacements), code)) != code:
                self._swaps.append((function, code, replacement))

    def __enter__(self) -> None:
        for function, original, replacement in self._swaps:
            if function.__code__ is original:  # unless it was reloaded
                function.__code__ = replacement

    def __exit__(self, *_: object) -> None:
        for function, original, replacement in self._swaps:
            if function.__code__ is replacement:
                function.__code__ = original


def _wrap(function: Callable[[Any], Any], expression: ast.expr) -> ast.expr:
    """Return an expression that passes `expression` to a function of this module."""
    attribute = ast.Attribute(ast.Constant(PLACEHOLDER), function.__name__, ast.Load())
    return ast.copy_location(ast.Call(attribute, [expression], []), expression)


class _Converter(ast.NodeTransformer):
    def visit(self, node: ast.AST) -> ast.AST:
        match self.generic_visit(node):
            case ast.Set() | ast.SetComp() | ast.Call(ast.Name("set" | "frozenset")) as creation:
                return _wrap(convert, creation)
            case ast.Call(ast.Name("all" | "any" | "isinstance" | "len" | "range")):
                pass  # this and the next two are common calls that can't expose an order
            case ast.Call(ast.Name(), [ast.GeneratorExp() | ast.ListComp()], []):
                pass
            case ast.Call(ast.Attribute(attr=name), []) if name not in ("pop", "__iter__"):
                pass
            case ast.Call() as call:
                call.func = _wrap(adapt, call.func)
            case ast.For() | ast.comprehension() as loop:
                loop.iter = _wrap(order_each if isinstance(loop.target, (ast.Tuple, ast.List)) else order, loop.iter)
            case ast.Starred(ctx=ast.Load()) | ast.YieldFrom() | ast.Assign([ast.Tuple() | ast.List()]) as unpacking:
                unpacking.value = _wrap(order, unpacking.value)
            case ast.AugAssign(op=ast.Add()) | ast.Assign([ast.Subscript(slice=ast.Slice())]) as use:
                use.value = _wrap(convert, use.value)
            case _:
                pass
        return node


@lru_cache(maxsize=64)
def _recompile(source: str, file: str, is_cell: bool) -> dict[CodeType, CodeType]:
    """Map the code of each function in `source` to code that iterates over sets in order.

    A notebook compiles each statement of a cell separately. That gives different bytecode for calls such as
    ``heapq.heappush(...)``, because the compiler doesn't see the imports.
    """
    try:
        with warnings.catch_warnings(action="ignore"):  # Python showed them when it first compiled the source
            tree = ast.parse(source)
            if is_cell:
                tree.body = [node for node in tree.body if not isinstance(node, (ast.Import, ast.ImportFrom))]
            original = compile(tree, file, "exec", dont_inherit=True)
            _Converter().visit(tree)
            converted = compile(ast.fix_missing_locations(tree), file, "exec", dont_inherit=True)
    except (SyntaxError, ValueError, RecursionError):
        return {}
    pairs = zip(walk_code(original), walk_code(converted))
    return {old: _link(new) for old, new in pairs if old.co_qualname == new.co_qualname}


def compile_with_sorted_sets(tree: ast.Module, file: str) -> CodeType:
    """Compile a module whose code iterates over sets in the order of the current trial. This changes `tree`."""
    _Converter().visit(ast.fix_missing_locations(tree))
    return _link(compile(ast.fix_missing_locations(tree), file, "exec", dont_inherit=True))


def _link(constant: Any) -> Any:
    """Replace the placeholder in a code object and in the code nested in it."""
    if isinstance(constant, CodeType):
        return constant.replace(co_consts=tuple(map(_link, constant.co_consts)))
    return sys.modules[__name__] if isinstance(constant, str) and constant == PLACEHOLDER else constant
