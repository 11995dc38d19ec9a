"""`NodeId`, and where a class's annotations say that one is.

A node's ID is a plain `int`, like a term or a slot, so only an annotation can say that it should print as a name. A
`Hint` is what an annotation says about that. It has the shape of the value: the hint for ``dict[NodeId, list[int]]``
says that the keys are nodes, and nothing else is. A record, such as a dataclass or a message, has its own annotations.
"""

import ast
import inspect
import sys
import typing
from annotationlib import Format, ForwardRef, get_annotations
from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import lru_cache
from textwrap import dedent
from types import FunctionType, NoneType
from typing import (
    Annotated,
    Any,
    Final,
    NamedTuple,
    NewType,
    NotRequired,
    Required,
    TypeAliasType,
    Union,
    get_args,
    get_origin,
    is_typeddict,
)

from consensus_lab.model.introspection.source import parse_quietly, unwrap

type NodeId = int

TYPING_NAMES = vars(typing) | {"NodeId": NodeId}  # A module may import these only for a type checker.
MAX_DEPTH = 10  # of an annotation, since an alias or a record can refer to itself


class Hint(NamedTuple):
    """Where a value has node IDs. None stands for a value that has none."""

    is_node: bool = False
    items: Hint | None = None  # each item of a collection, or key of a dict
    values: Hint | None = None  # each value of a dict
    parts: tuple[Hint | None, ...] = ()  # each position of a tuple
    fields: tuple[tuple[str, Hint], ...] = ()  # each key of a TypedDict

    def get_item(self, position: int) -> Hint | None:
        """Return the hint for the item at a position."""
        return self.parts[position] if position < len(self.parts) else self.items

    def get_value(self, key: object) -> Hint | None:
        """Return the hint for a dict's value at a key."""
        return dict(self.fields).get(key, self.values) if isinstance(key, str) else self.values


NODE = Hint(is_node=True)


class NodeName(int):
    """A node's ID that prints as its name, for a ``format_field`` to return."""


@lru_cache(maxsize=1024)
def read_hints(cls: type, depth: int = MAX_DEPTH) -> dict[str, Hint]:
    """Return the hint of each field that has node IDs.

    Examples
    --------
    >>> class Lease:
    ...     holder: NodeId | None
    ...     token: int
    >>> read_hints(Lease) == {"holder": NODE}
    True
    """
    hints: dict[str, Hint | None] = {}
    for base in reversed(cls.__mro__[:-1]):
        for name, annotation in [*_iter_assigned_annotations(base), *_get_annotations(base).items()]:
            hints[name] = _parse(annotation, base, depth)
    return {name: hint for name, hint in hints.items() if hint}


@lru_cache(maxsize=1024)
def read_result_hints(cls: type) -> dict[str, Hint]:
    """Return the hint of each method or property that returns node IDs."""
    hints: dict[str, Hint] = {}
    for base in reversed(cls.__mro__[:-1]):
        for name, member in vars(base).items():
            if hint := _parse(_get_annotations(unwrap(member)).get("return"), base, MAX_DEPTH):
                hints[name] = hint
    return hints


def _get_annotations(owner: Any) -> dict[str, Any]:
    with suppress(Exception):  # Python itself never evaluates them, so they may be invalid.
        return get_annotations(owner, format=Format.FORWARDREF)
    return {}


def _iter_assigned_annotations(cls: type) -> Iterator[tuple[str, str]]:
    """Yield the annotations of statements like ``self.leader: NodeId | None = None``, which only the source has."""
    for method in map(vars(cls).get, ("__init__", "start")):
        if type(method) is FunctionType:
            with suppress(OSError, SyntaxError):
                for node in ast.walk(parse_quietly(dedent(inspect.getsource(method)))):
                    match node:
                        case ast.AnnAssign(ast.Attribute(ast.Name("self"), name), annotation):
                            yield name, ast.unparse(annotation)
                        case _:
                            pass


def _parse(annotation: Any, owner: type, depth: int) -> Hint | None:
    if annotation is NodeId:
        return NODE
    if not depth:
        return None
    if isinstance(annotation, (str, ForwardRef, TypeAliasType, NewType)):
        return _parse(_evaluate(annotation, owner), owner, depth - 1)
    if isinstance(annotation, type):
        fields = read_hints(annotation, depth - 1)
        return Hint(fields=tuple(fields.items()) if is_typeddict(annotation) else ()) if fields else None
    origin = get_origin(annotation)
    if isinstance(origin, TypeAliasType):  # Its parameters could stand anywhere, so they are ignored.
        return _parse(origin, owner, depth)
    arguments = get_args(annotation)
    hints = [_parse(argument, owner, depth - 1) for argument in arguments]
    if not any(hints):
        return None
    if origin is Union:
        return _merge(arguments, hints)
    if origin in (Annotated, Final, Required, NotRequired):
        return hints[0]
    if origin is tuple and ... not in arguments:
        return Hint(parts=tuple(hints))
    return Hint(items=hints[0], values=hints[1] if len(hints) > 1 else None)


def _merge(members: Sequence[Any], hints: Sequence[Hint | None]) -> Hint:
    """Return the hint for a union. If its members disagree about a collection's items, none is taken for a node."""
    shapes = {hint for member, hint in zip(members, hints) if hint != NODE and member not in (NoneType, int, str)}
    shape = shapes.pop() if len(shapes) == 1 else None
    return (shape or Hint())._replace(is_node=NODE in hints)


def _evaluate(annotation: str | ForwardRef | TypeAliasType | NewType, owner: type) -> Any:
    """Return what an alias or a deferred annotation stands for, or None if it is invalid."""
    with suppress(Exception):
        if isinstance(annotation, TypeAliasType):
            return annotation.__value__
        if isinstance(annotation, NewType):
            return annotation.__supertype__
        reference = ForwardRef(annotation) if isinstance(annotation, str) else annotation
        namespace = TYPING_NAMES | getattr(sys.modules.get(owner.__module__), "__dict__", {})
        return reference.evaluate(locals=namespace, format=Format.FORWARDREF)
    return None
