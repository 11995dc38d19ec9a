"""Read the source that a function was compiled from, unless its file has been edited since.

Compiling the same text gives equal code objects, and any edit to a function, even of one operator, gives another. So a
file still has the running code if compiling it gives all of that code again. A class's body is a code object too, and
`Node` keeps it, which covers an edit to an attribute.
"""

import linecache
import os
import warnings
from collections.abc import Iterable
from functools import lru_cache
from importlib.machinery import SourceFileLoader
from types import CodeType, FunctionType

from consensus_lab.model.introspection.source import unwrap, walk_code


def read_source(function: FunctionType, classes: Iterable[type]) -> str:
    """Return the text of a function's file, or "" if the function, or its class among `classes`, is no longer in it."""
    file = function.__code__.co_filename
    source = "".join(linecache.getlines(file, function.__globals__))
    if not _is_from_plain_file(function):
        return source
    running = _list_running_code(function, classes)
    if not running <= _compile_file(source):
        linecache.checkcache(file)  # The module may have been reloaded since its text was read.
        source = "".join(linecache.getlines(file, function.__globals__))
    return source if running <= _compile_file(source) else ""


def _is_from_plain_file(function: FunctionType) -> bool:
    """Return whether Python compiled a function's file as it was, which it doesn't for a cell or one of pytest's."""
    namespace = function.__globals__
    file = function.__code__.co_filename
    loader = namespace.get("__loader__")
    return (
        namespace.get("__file__") == file
        and (loader is None or type(loader) is SourceFileLoader)
        and os.path.isfile(file)
    )


def _list_running_code(function: FunctionType, classes: Iterable[type]) -> set[CodeType]:
    """Return the code of a function, and that of the class statement that defines it."""
    code = function.__code__
    class_name, _, _ = code.co_qualname.rpartition(".")
    for cls in classes:
        if cls.__qualname__ == class_name:
            members = [unwrap(member) for member in vars(cls).values()]
            if function in members:
                parts = [vars(cls).get("_class_body"), *(member.__code__ for member in members if member)]
                codes = [part for part in parts if isinstance(part, CodeType) and part.co_filename == code.co_filename]
                return {code, *(part for part in codes if part.co_qualname.startswith(class_name))}
    return {code}


@lru_cache(maxsize=64)
def _compile_file(source: str) -> set[CodeType]:
    """Return every code object that some text compiles to."""
    try:
        with warnings.catch_warnings(action="ignore"):  # Python showed them when it first compiled the source
            return set(walk_code(compile(source, "<source>", "exec", dont_inherit=True)))
    except SyntaxError, ValueError, RecursionError:
        return set()
