"""Look up the names and the source of a function."""

import inspect
import re
from collections.abc import Iterator
from functools import lru_cache
from types import CodeType, FunctionType
from typing import Any


def walk_code(code: CodeType) -> Iterator[CodeType]:
    """Yield a code object and all code objects nested in it."""
    yield code
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from walk_code(constant)


def list_names(code: CodeType) -> list[str]:
    """Return the global and attribute names that a code object or its nested code uses."""
    return list(dict.fromkeys(name for nested in walk_code(code) for name in nested.co_names))


def unwrap(member: Any) -> FunctionType | None:
    """Return the function behind a method, property or decorator, or None."""
    member = member.fget if isinstance(member, property) else member
    while callable(member) and hasattr(member, "__wrapped__") or issubclass(member.__class__, classmethod):
        member = getattr(member, "__wrapped__")  # noqa: B009
    return member if isinstance(member, FunctionType) else None


@lru_cache(maxsize=256)
def has_statement(code: CodeType, keyword: str) -> bool | None:
    """Return whether a function has a statement such as ``assert``, or None if its source isn't available."""
    try:
        return bool(re.search(rf"(^|[:;])\s*{keyword}\b", inspect.getsource(code), re.MULTILINE))
    except (OSError, SyntaxError):
        return None
