"""Rewrite bytecode so that a hook can replace each value that it loads or computes."""

from __future__ import annotations

import dis
import sys
from collections.abc import Iterator
from itertools import accumulate
from types import CodeType
from typing import Any

# Prefixes of the instructions that leave a value on the stack which the hook may not have seen.
LOADS = ("LOAD_GLOBAL", "LOAD_NAME", "LOAD_DEREF", "LOAD_CLASSDEREF", "LOAD_FROM_DICT", "LOAD_FAST", "STORE_FAST_LOAD")
RESULTS = ("LOAD_ATTR", "LOAD_SUPER_ATTR", "BINARY_", "BUILD_SET", "CALL")
# The lowest bit of these instructions' argument says that the value is about to be called.
FLAGGED = ("LOAD_GLOBAL", "LOAD_ATTR", "LOAD_SUPER_ATTR") if sys.version_info >= (3, 12) else ("LOAD_GLOBAL",)
JUMP_WIDTH = 3  # code units; a fixed width keeps the offsets independent of the distances


def _encode(name: str, argument: int | None = 0, cache: bytes = b"", width: int = 1) -> bytes:
    """Encode an instruction as at least `width` code units, followed by its inline cache."""
    argument = argument or 0
    *high, low = argument.to_bytes(max(width, (argument.bit_length() + 7) // 8))
    return b"".join(bytes([dis.EXTENDED_ARG, byte]) for byte in high) + bytes([dis.opmap[name], low]) + cache


def _decode(code: CodeType) -> Iterator[tuple[int, dis.Instruction, bytes]]:
    """Yield the offset at which each instruction starts, the instruction, and its inline cache."""
    ops, raw, start = list(dis.get_instructions(code)), code.co_code, 0
    for op, end in zip(ops, [*(op.offset for op in ops[1:]), len(raw)]):
        if op.opcode != dis.EXTENDED_ARG:
            yield start, op, raw[op.offset + 2 : end]
            start = end


def _compile(source: str, prefix: str) -> tuple[bytes, bytes]:
    """Return an instruction and its cache as the compiler writes them, since they vary between versions."""
    ops = _decode(compile(source, "", "exec"))
    return next((_encode(op.opname, op.arg), cache) for _, op, cache in ops if op.opname.startswith(prefix))


_ATTRIBUTE_CACHE = _compile("a.b", "LOAD_ATTR")[1]
_SUBSCRIPT, _UPDATE = (b"".join(_compile(source, "BINARY_")) for source in ("a[b]", "a |= b"))
_SWAP = _encode("SWAP", 2)
_PREPARE_CALL = _encode("PUSH_NULL") + (b"" if sys.version_info >= (3, 13) else _SWAP)


def add_hook(code: CodeType, hook: Any) -> CodeType:
    """Return code that uses ``hook[value]`` in place of each value. Its last constant is `hook`."""
    call = _encode("LOAD_CONST", len(code.co_consts)) + _SWAP + _SUBSCRIPT
    starts, ops, caches = zip(*_decode(code))
    chunks = [_rewrite(op, cache, call) for op, cache in zip(ops, caches)]
    moved = dict(zip([*starts, len(code.co_code)], accumulate((len(chunk) // 2 for chunk in chunks), initial=0)))
    lines, line = bytearray(), code.co_firstlineno
    for index, op in enumerate(ops):
        size = len(chunks[index]) // 2
        if op.opcode in dis.hasjrel:  # relative to the end of the instruction
            distance = abs(moved[op.argval] - moved[starts[index]] - size)
            chunks[index] = _encode(op.opname, distance, caches[index], JUMP_WIDTH)
        first = op.positions.lineno
        lines += _encode_position(op.positions, line) + _encode_position(op.positions, first) * (size - 1)
        line = line if first is None else first
    handlers = bytearray()
    for start, end, target, depth, lasti in dis.Bytecode(code).exception_entries:  # pyright: ignore  # not in typeshed
        numbers: list[int] = [moved[start], moved[end] - moved[start], moved[target], depth << 1 | lasti]
        entry = b"".join(_encode_number(number, "big") for number in numbers)
        handlers += bytes([entry[0] | 128]) + entry[1:]
    return code.replace(
        co_code=b"".join(chunks),
        co_consts=(*(add_hook(item, hook) if type(item) is CodeType else item for item in code.co_consts), hook),
        co_stacksize=code.co_stacksize + 1,
        co_linetable=bytes(lines),
        co_exceptiontable=bytes(handlers),
    )


def _rewrite(op: dis.Instruction, cache: bytes, call: bytes) -> bytes:
    """Return the code that replaces an instruction. `call` passes the top of the stack through the hook."""
    name, argument = op.opname, op.arg or 0
    if name == "LOAD_METHOD":
        return _encode("LOAD_ATTR", argument, _ATTRIBUTE_CACHE) + call + _PREPARE_CALL
    if name in FLAGGED and argument & 1:
        return _encode(name, argument - 1, cache) + call + _PREPARE_CALL
    if name in ("SET_ADD", "SET_UPDATE"):  # they may reject what the hook returns, so fill a new set and merge it
        items = _encode("BUILD_SET") + _SWAP + _encode(name, 1)
        return items + _encode("COPY", argument + 1) + _SWAP + _UPDATE + _encode("POP_TOP")
    original = _encode(name, argument, cache, JUMP_WIDTH if op.opcode in dis.hasjrel else 1)
    if name.startswith("UNPACK_"):  # its operand may come straight from a loop or an enclosing pattern
        return call + original
    if name.count("LOAD_FAST") == 2:
        return original + (_SWAP + call) * 2
    if name.startswith(LOADS + RESULTS) and name != "LOAD_FAST_AND_CLEAR" or type(op.argval) is frozenset:
        return original + call
    return original


def _encode_position(position: Any, previous_line: int) -> bytes:
    """Encode the location of one code unit, as described in CPython's ``InternalDocs/code_objects.md``."""
    line, end_line, *columns = position
    if line is None:
        return b"\xf8"
    step = line - previous_line
    numbers = [abs(step) << 1 | (step < 0), end_line - line, *(0 if each is None else each + 1 for each in columns)]
    return b"\xf0" + b"".join(_encode_number(number, "little") for number in numbers)


def _encode_number(number: int, byte_order: str) -> bytes:
    """Encode a number with six bits in each byte. The seventh says that another byte follows."""
    digits = [number >> shift & 63 for shift in range(0, number.bit_length() or 1, 6)]
    *others, last = digits if byte_order == "little" else digits[::-1]
    return bytes([*(digit | 64 for digit in others), last])
