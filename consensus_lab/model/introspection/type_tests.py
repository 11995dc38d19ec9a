"""Find the classes that a function tests for exactly, as in ``type(node) is P``.

A node may run a subclass of the class that its author wrote, which makes that test silently false; see
`Guard.reject_type_tests`. Source isn't always available, so this reads bytecode. A comparison is one instruction, which
follows those of its two operands, and each operand's instructions add one item to the stack.
"""

import dis
from collections.abc import Collection, Iterator
from contextlib import suppress
from functools import lru_cache
from inspect import getattr_static, isdatadescriptor
from types import CodeType, FunctionType
from typing import Any

from consensus_lab.model.introspection.source import list_names, undo_assertion_rewriting, walk_code

COMPARISONS = ("IS_OP", "COMPARE_OP", "CONTAINS_OP")
VARIABLES = ("LOAD_GLOBAL", "LOAD_DEREF")


def iter_tested_types(function: FunctionType) -> Iterator[Any]:
    """Yield what a function compares ``type(x)`` or ``x.__class__`` with, if that is a global or in its closure.

    >>> list(iter_tested_types(lambda x: type(x) is int or x.__class__ in (list, dict) or x is str))
    [<class 'int'>, <class 'list'>, <class 'dict'>]
    """
    for path in _list_tested_paths(undo_assertion_rewriting(function.__code__)):
        value = _read_path(function, path)
        if type(value) in (tuple, list, set, frozenset):
            yield from value
        else:
            yield value


def may_test_identity(function: FunctionType, classes: Collection[type]) -> bool:
    """Return whether a function has an ``is`` that could tell one of some `classes` from a substitute for it.

    >>> tests = lambda x, y: type(x) is int or x is None or type(x) is type(y), lambda x, kind: type(x) is kind
    >>> [may_test_identity(test, [set]) for test in tests]
    [False, True]
    """
    for operator, left, right in _list_comparisons(undo_assertion_rewriting(function.__code__)):
        if operator.opname == "IS_OP" and not (_is_type_of(left) and _is_type_of(right)):
            # The last instructions of ``a if c else b`` are only those of `b`.
            if operator.is_jump_target or not any(_is_another(function, side, classes) for side in (left, right)):
                return True
    return False


def _is_another(function: FunctionType, operand: list[dis.Instruction], classes: Collection[type]) -> bool:
    """Return whether an operand is known to be none of some classes."""
    if len(operand) == 1:
        [load] = operand
        names: Any = load.argval if load.opname.count("LOAD_FAST") == 2 else [load.argval]
        if "CONST" in load.opname or "self" in names:
            return True
    values = [_read_path(function, path) for path in _split_paths(operand)]
    is_known = len(values) == 1 and values[0] is not None and not isdatadescriptor(values[0])
    return is_known and not (isinstance(values[0], type) and values[0] in classes)


def _read_path(function: FunctionType, path: list[dis.Instruction]) -> Any:
    """Return the value of a dotted name, or None if that is known only during a call."""
    load, *attributes = path
    value = _read_variable(function, load)
    for attribute in attributes:
        value = getattr_static(value, attribute.argval, None)
    return value


def _read_variable(function: FunctionType, load: dis.Instruction) -> Any:
    """Return the value that an instruction would load, or None if that is known only during a call."""
    name = load.argval
    if load.opname == "LOAD_GLOBAL":
        return function.__globals__.get(name, function.__builtins__.get(name))
    cells = dict(zip(function.__code__.co_freevars, function.__closure__ or ()))
    with suppress(KeyError, ValueError):  # a local variable, or one that isn't assigned yet
        return cells[name].cell_contents
    return None


@lru_cache(maxsize=1024)
def _list_tested_paths(code: CodeType) -> list[list[dis.Instruction]]:
    """Return the instructions of each name, such as ``P`` or ``protocols.Raft``, that a type is compared with."""
    paths: list[list[dis.Instruction]] = []
    for _, left, right in _list_comparisons(code) if {"type", "__class__"} & {*list_names(code)} else ():
        if _is_type_of(left) or _is_type_of(right):
            paths += _split_paths(right if _is_type_of(left) else left)
    return paths


@lru_cache(maxsize=1024)
def _list_comparisons(code: CodeType) -> list[tuple[dis.Instruction, list[dis.Instruction], list[dis.Instruction]]]:
    """Return each comparison in a code object or its nested code, with its left and right operands."""
    comparisons: list[tuple[dis.Instruction, list[dis.Instruction], list[dis.Instruction]]] = []
    for part in walk_code(code):
        instructions = [item for item in dis.get_instructions(part) if item.opname != "EXTENDED_ARG"]
        for position, instruction in enumerate(instructions):
            if instruction.opname in COMPARISONS:
                right = _take_operand(instructions[:position])
                # One instruction can load a variable for each operand.
                is_joint = sum(dis.stack_effect(item.opcode, item.arg, jump=False) for item in right) > 1
                left = [] if is_joint else _take_operand(instructions[: position - len(right)])
                comparisons.append((instruction, left, right))
    return comparisons


def _take_operand(instructions: list[dis.Instruction]) -> list[dis.Instruction]:
    """Return the last instructions, which compute the top of the stack."""
    depth = 0
    for start in reversed(range(len(instructions))):
        depth += dis.stack_effect(instructions[start].opcode, instructions[start].arg, jump=False)
        if depth >= 1:
            return instructions[start:]
    return []


def _is_type_of(operand: list[dis.Instruction]) -> bool:
    """Return whether an operand is ``type(...)`` or ends with ``.__class__``."""
    if not operand:
        return False
    first, last = operand[0], operand[-1]
    if last.opname == "CALL":
        return first.opname == "LOAD_GLOBAL" and first.argval == "type"
    return last.opname == "LOAD_ATTR" and last.argval == "__class__"


def _split_paths(operand: list[dis.Instruction]) -> list[list[dis.Instruction]]:
    """Split an operand into its dotted names, or return none unless it is one name or a collection of them."""
    paths: list[list[dis.Instruction]] = []
    for instruction in operand:
        if instruction.opname in VARIABLES:
            paths.append([instruction])
        elif instruction.opname == "LOAD_ATTR" and paths:
            paths[-1].append(instruction)
        elif instruction.opname not in ("BUILD_TUPLE", "BUILD_LIST", "BUILD_SET"):
            return []
    return paths
