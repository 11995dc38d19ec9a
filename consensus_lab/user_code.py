"""Collect and load the source of users' protocols, and find the line that an error in it refers to.

Nothing here is a sandbox.
"""

import ast
import io
import linecache
import re
import sys
import zlib
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from consensus_lab.model.errors import HandlerError, format_error, list_call_sites
from consensus_lab.model.node import Node

CELL_FILE_MARKER = "ipykernel_"  # appears in the file name that ipykernel gives each cell
COLLECTED_MODULE = "chapter"  # the name under which a page executes collected source
LINE_END = re.compile(r"\r\n|\r|\n")  # Python's line terminators; str.splitlines() accepts more


def collect_source(classes: Iterable[type]) -> str:
    """Return the source of the classes defined in ``__main__`` and of their dependencies.

    Classes from importable modules are skipped, so the result can be empty.
    """
    class_names = [cls.__name__ for cls in classes if cls.__module__ == "__main__"]
    table = _index_definitions() if class_names else {}
    sources: dict[str, str] = {}

    def visit(name: str) -> None:
        if name in table and name not in sources:
            text, uses = table[name]
            sources[name] = ""  # guards against cyclic references
            for dependency in uses:
                visit(dependency)
            del sources[name]
            sources[name] = text

    for name in class_names:
        visit(name)
    return "\n\n".join(dict.fromkeys(sources.values()))


def register_source(source: str, file: str) -> None:
    """Make `source` available to tracebacks and figures as the text of `file`, which need not exist."""
    linecache.cache[file] = len(source), None, io.StringIO(source, newline=None).readlines(), file


def _index_definitions() -> dict[str, tuple[str, list[str]]]:
    """Map each top-level name to the source of its latest definition and the names that it uses."""
    table: dict[str, tuple[str, list[str]]] = {}
    for text in _iter_sources():
        lines = text.splitlines()
        try:
            tree = ast.parse("\n".join(lines))
        except SyntaxError:
            continue
        for node in tree.body:
            decorators: list[ast.expr] = getattr(node, "decorator_list", [])
            first = min([node.lineno, *(decorator.lineno for decorator in decorators)])
            text = "\n".join(lines[first - 1 : node.end_lineno])
            uses = list(dict.fromkeys(part.id for part in ast.walk(node) if isinstance(part, ast.Name)))
            for name in _list_bound_names(node):
                table[name] = text, [other for other in uses if other != name]
    return table


def _iter_sources() -> Iterator[str]:
    """Yield the source of the running script and of every executed cell."""
    script = getattr(sys.modules["__main__"], "__file__", None)
    if script:
        yield "".join(linecache.getlines(script))
    for file, entry in list(linecache.cache.items()):
        if CELL_FILE_MARKER in file and len(entry) >= 3:
            yield "".join(entry[2])


def _list_bound_names(node: ast.stmt) -> list[str]:
    """Return the names that a statement binds."""
    match node:
        case ast.ClassDef(name=name) | ast.FunctionDef(name=name):
            return [name]
        case ast.Assign(targets=targets):
            names = (part for target in targets for part in ast.walk(target) if isinstance(part, ast.Name))
            return [name.id for name in names if isinstance(name.ctx, ast.Store)]
        case ast.AnnAssign(target=ast.Name(id=name)):
            return [name]
        case ast.Import(names=aliases) | ast.ImportFrom(names=aliases):
            return [alias.asname or alias.name.partition(".")[0] for alias in aliases]
        case _:
            return []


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
    lines, calls = LINE_END.split(code), list_calls(error, file)
    line = calls[-1][0] if calls else None
    if isinstance(error, HandlerError):  # its message may quote a field on a line of some other file
        return line
    if line is None or line > len(lines) or lines[line - 1].startswith("class "):
        return _find_field_line(format_error(error), code) or line
    return line


def list_calls(error: BaseException | None, file: str) -> list[tuple[int, str]]:
    """Return the line and function of each call in `file` that led to an exception's first cause, outermost first."""
    calls, seen = list[tuple[int, str]](), set[int]()
    while error is not None and id(error) not in seen:
        seen.add(id(error))
        sites = [(entry.tb_frame.f_code, entry.tb_lineno) for entry in list_call_sites(error)]
        calls = [(line, code.co_name) for code, line in sites if code.co_filename == file] or calls
        error = error.__cause__
    return calls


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
