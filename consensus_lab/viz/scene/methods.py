"""Find out what a protocol is for, from the names that its methods use."""

from collections.abc import Iterator
from inspect import isfunction, unwrap
from types import CodeType

from consensus_lab.model.introspection.source import walk_code
from consensus_lab.model.node import Node
from consensus_lab.model.system import System


def can_decide(system: System) -> bool:
    """Return whether any node's methods call ``decide``. If none does, a run isn't stuck for lack of a decision."""
    deciders = {cls for cls in system.classes if cls.decides}
    return any("decide" in code.co_names for cls in deciders for code in _iter_method_code(cls))


def needs_majority(system: System) -> bool:
    """Return whether any node's methods use ``majority`` or, as Raft's do, ``is_quorum``."""
    codes = [code for cls in set(system.classes) for code in _iter_method_code(cls)]
    return any("majority" in code.co_names or "is_quorum" in code.co_names for code in codes)


def uses_majority(cls: type[Node]) -> bool:
    """Return whether a method of a class uses the name ``majority``, as an attribute or for a variable of its own."""
    return any("majority" in (*code.co_names, *code.co_varnames) for code in _iter_method_code(cls))


def _iter_method_code(cls: type[Node]) -> Iterator[CodeType]:
    """Yield the code of each method of a class and of what is nested in it, apart from the methods of `Node`."""
    for base in cls.__mro__:
        if base in Node.__mro__:
            continue
        for attribute in vars(base).values():
            if isfunction(attribute):
                yield from walk_code(unwrap(attribute).__code__)
