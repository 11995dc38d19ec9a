"""Find out what a protocol is for, from the names that its methods use."""

from collections.abc import Iterator
from inspect import isfunction, unwrap
from types import CodeType

from consensus_lab.model.node import Node
from consensus_lab.model.system import System


def can_decide(system: System) -> bool:
    """Return whether any node's methods call ``decide``. If none does, a run isn't stuck for lack of a decision."""
    deciders = {cls for cls in system.classes if cls.decides}
    return any(_mentions(code, "decide") for cls in deciders for code in _iter_method_code(cls))


def needs_majority(system: System) -> bool:
    """Return whether any node's methods use ``majority`` or, as Raft's do, ``is_quorum``."""
    codes = [code for cls in set(system.classes) for code in _iter_method_code(cls)]
    return any(_mentions(code, "majority") or _mentions(code, "is_quorum") for code in codes)


def _iter_method_code(cls: type[Node]) -> Iterator[CodeType]:
    """Yield the code of each method of a class, apart from those that it inherits from `Node`."""
    for base in cls.__mro__:
        if base in Node.__mro__:
            continue
        for attribute in vars(base).values():
            if isfunction(attribute):
                yield unwrap(attribute).__code__


def _mentions(code: CodeType, name: str) -> bool:
    nested = (constant for constant in code.co_consts if isinstance(constant, CodeType))
    return name in code.co_names or any(_mentions(inner, name) for inner in nested)
