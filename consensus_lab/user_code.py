"""Load protocols from source text, and find the line that an error in it refers to. Nothing here is a sandbox."""

import ast
import re
import zlib
from collections.abc import Iterator, Mapping
from typing import Any

from consensus_lab.model.errors import Failure, HandlerError, describe_mistake, format_error, list_call_sites
from consensus_lab.model.node import Node
from consensus_lab.model.serialization.values import register_protocols
from consensus_lab.model.support.class_source import COLLECTED_MODULE, LINE_END, collect_source, register_source
from consensus_lab.model.support.introspection import walk_code
from consensus_lab.model.support.output import CapturedOutput
from consensus_lab.model.support.validation import is_protocol

__all__ = [
    "COLLECTED_MODULE", "CapturedOutput", "Failure", "LINE_END", "collect_source", "describe_mistake",
    "find_error_line", "find_protocols", "is_protocol", "load_source", "register_protocols", "register_source",
    "walk_code",
]  # fmt: skip


def load_source(source: str) -> dict[str, Any]:
    """Execute the result of `collect_source`, which must be trusted, and return its globals."""
    namespace = {"__name__": COLLECTED_MODULE}
    file = f"<chapter {zlib.crc32(source.encode()):08x}>"  # each widget has its own source
    register_source(source, file)
    exec(compile(source, file, "exec"), namespace)
    return namespace


def find_protocols(namespace: Mapping[str, Any]) -> list[type[Node]]:
    """Return the Node subclasses that a module's namespace defines, in definition order."""
    classes = [value for value in namespace.values() if issubclass(type(value), type) and issubclass(value, Node)]
    return [cls for cls in classes if cls.__module__ == namespace["__name__"]]


def find_error_line(error: BaseException, code: str, file: str) -> int | None:
    """Return the line that an exception refers to in `code`, which was compiled as `file`, or None if unknown."""
    lines, line = LINE_END.split(code), _find_traceback_line(error, file)
    if isinstance(error, HandlerError):  # its message may quote a field on a line of some other file
        return line
    if line is None or line > len(lines) or lines[line - 1].startswith("class "):
        return _find_field_line(format_error(error), code) or line
    return line


def _find_traceback_line(error: BaseException | None, file: str) -> int | None:
    """Return the innermost line of `file` in the tracebacks of an exception and its causes."""
    line, seen = None, set[int]()
    while error is not None and id(error) not in seen:
        seen.add(id(error))
        for entry in list_call_sites(error):
            if entry.tb_frame.f_code.co_filename == file:
                line = entry.tb_lineno
        error = error.__cause__
    return line


def _find_field_line(message: str, code: str) -> int | None:
    """Return the line that assigns or declares the field mentioned in an error message."""
    assigned: dict[tuple[str | None, str], int] = {}
    declared: dict[tuple[str | None, str], int] = {}
    try:
        tree = ast.parse(code)
    except (SyntaxError, ValueError, RecursionError, MemoryError):
        return None
    for node, cls in _walk_with_class(tree):
        match node:
            case ast.Attribute(attr=name, ctx=ast.Store() | ast.Del()):
                table = assigned
            case ast.AnnAssign(target=ast.Name(id=name)) | ast.Assign(targets=[ast.Name(id=name)]):
                table = declared
            case _:
                continue
        for key in ((cls, name), (None, name)):  # (None, name) is the fallback for any class
            table.setdefault(key, node.lineno)
    line_numbers = assigned | declared if ", in " not in message else declared | assigned
    message = message.replace("self.", message.partition(",")[0] + ".")  # a handler's error starts with its class
    names = [(cls, name) for owner, name in re.findall(r"\b(\w+)\.(\w+)", message) for cls in (owner, None)]
    return next((line_numbers[name] for name in names if name in line_numbers), None)


def _walk_with_class(tree: ast.AST) -> Iterator[tuple[ast.AST, str | None]]:
    """Yield each AST node in source order, with the name of its enclosing class."""
    stack: list[tuple[ast.AST, str | None]] = [(tree, None)]
    while stack:
        node, owner = stack.pop()
        yield node, owner
        child_owner = node.name if isinstance(node, ast.ClassDef) else owner
        stack += [(child, child_owner) for child in ast.iter_child_nodes(node)][::-1]
