"""Find out which names a function reads and writes. Unlike source code, bytecode is always available."""

from __future__ import annotations

from collections.abc import Iterator
from dis import Instruction, get_instructions
from functools import lru_cache
from itertools import pairwise
from types import CodeType, FunctionType
from typing import Any


def walk_code(code: CodeType) -> Iterator[CodeType]:
    """Yield a code object and all code objects nested in it."""
    yield code
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from walk_code(constant)


@lru_cache(maxsize=512)
def disassemble(code: CodeType) -> tuple[Instruction, ...]:
    """Return the instructions of a code object and of its nested code."""
    return tuple(op for nested in walk_code(code) for op in get_instructions(nested) if op.opname != "EXTENDED_ARG")


def find_global_names(code: CodeType) -> set[str]:
    """Return the global names that a code object or its nested code reads."""
    return {op.argval for op in disassemble(code) if op.opname in ("LOAD_GLOBAL", "LOAD_NAME")}


def unwrap(member: Any) -> FunctionType | None:
    """Return the function behind a method, property or decorator, or None."""
    member = member.fget if isinstance(member, property) else member
    while callable(member) and hasattr(member, "__wrapped__") or issubclass(member.__class__, classmethod):
        member = getattr(member, "__wrapped__")  # noqa: B009
    return member if isinstance(member, FunctionType) else None


def find_assigned_attributes(classes: list[type], method: str) -> list[str]:
    """Return the attributes of ``self`` that a method of these classes assigns, directly or through other methods."""
    methods, assigned = [method], list[str]()
    for name in methods:
        for code in [function.__code__ for cls in classes if (function := unwrap(vars(cls).get(name)))]:
            ops = disassemble(code)
            for previous, op in zip(ops, ops[1:]):
                # Since Python 3.13, one instruction can load two variables.
                loaded = previous.argrepr.rpartition(" ")[2]
                if (loaded,) != code.co_varnames[:1]:
                    continue
                if op.opname == "STORE_ATTR":
                    assigned.append(op.argval)
                elif op.opname in ("LOAD_ATTR", "LOAD_METHOD") and op.argval not in methods:
                    methods.append(op.argval)
    return assigned


@lru_cache(maxsize=256)
def returns_value(code: CodeType) -> bool:
    """Return whether a function can return anything but the constant None."""
    for before, instruction in pairwise(get_instructions(code)):
        if instruction.opname == "RETURN_CONST" and instruction.argval is not None:
            return True
        if instruction.opname == "RETURN_VALUE":
            if instruction.is_jump_target or (before.opname, before.argval) != ("LOAD_CONST", None):
                return True
    return False


def has_assert(code: CodeType) -> bool:
    """Return whether a function contains an ``assert`` statement."""
    return any(item.opname == "LOAD_ASSERTION_ERROR" or "AssertionError" in item.argrepr for item in disassemble(code))
