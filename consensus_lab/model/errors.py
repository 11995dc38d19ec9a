"""Exceptions and error formatting."""

from __future__ import annotations

import linecache
import os
import sys
from opcode import opmap
from typing import NamedTuple

RAISE = opmap["RAISE_VARARGS"]
ENGINE_MODULES = ("consensus_lab.model.", "consensus_lab.simulation.", "consensus_lab.runtime.")


class ProtocolError(ValueError):
    """Raised when a protocol or an argument violates a rule of the model.

    The message names the class, node and event involved, and suggests a fix.
    """


class HandlerError(ProtocolError):
    """Raised when a handler fails an ``assert`` or raises another exception, which is the ``__cause__``.

    `explore`, `verdict` and `fuzz` report this as a violation of `Assertion` instead.
    """


class Failure(NamedTuple):
    """A handler's exception as plain data, with the line of protocol code that raised it."""

    description: str
    file: str
    line: int
    source: str

    @classmethod
    def from_exception(cls, error: BaseException) -> Failure:
        """Locate an exception in the innermost frame outside the model and the standard library."""
        file, line, entry = "", 0, error.__traceback__
        while entry:
            module = str(entry.tb_frame.f_globals.get("__name__"))
            name = entry.tb_frame.f_code.co_filename
            is_library = module.startswith(ENGINE_MODULES) or module.partition(".")[0] in sys.stdlib_module_names
            if not (is_library or name == "<string>" and file):  # <string> is generated code, as in a dataclass
                file, line = name, entry.tb_lineno
            entry = entry.tb_next
        return cls(explain_exception(error), file, line, linecache.getline(file, line).strip())

    def __str__(self) -> str:
        is_cell = "ipykernel" in self.file or self.file.startswith("<ipython")  # a temporary name
        place = f"{'notebook cell' if is_cell else os.path.basename(self.file)}, line {self.line}: {self.source}"
        return f"{self.description} ({place.removesuffix(': ')})" if self.file else self.description


class TooManyChoices(Exception):
    """Raised when a handler has more outcomes than a search allows, which leaves the search incomplete."""


IMMUTABLE_ALTERNATIVES = {  # what to write instead of each mutating method
    "frozenset": {
        "add": "|= {x}",
        "update": "|= {x, y}",
        "remove": "-= {x}",
        "discard": "-= {x}",
        "clear": "= frozenset()",
    },
    "tuple": {"append": "+= (x,)", "extend": "+= (x, y)", "insert": "= (x, *field)", "clear": "= ()"},
}


def is_user_interrupt(error: BaseException) -> bool:
    """Return whether an error comes from Ctrl-C rather than from a `raise` statement."""
    entry = error.__traceback__
    while entry and entry.tb_next:
        entry = entry.tb_next
    return isinstance(error, KeyboardInterrupt) and not (
        entry and entry.tb_frame.f_code.co_code[entry.tb_lasti] == RAISE
    )


def explain_exception(error: BaseException) -> str:
    """Describe a handler's exception, suggesting a fix if it tried to mutate a tuple or frozenset."""
    message = f"raised {format_error(error)}"
    type_name = type(getattr(error, "obj", None)).__name__
    fix = IMMUTABLE_ALTERNATIVES.get(type_name, {}).get(getattr(error, "name", None) or "")
    return f"{message}. A {type_name} is immutable: write field {fix}" if fix else message


def format_error(error: BaseException) -> str:
    r"""Format an exception as one line, prefixed with its type unless it is a `ProtocolError`.

    This never raises, even if the exception's ``__str__`` does.

    >>> format_error(ValueError("two\nlines"))
    'ValueError: two lines'
    """
    type_name = type(error).__name__
    try:
        message = " ".join(str(error).split())
        line = message if isinstance(error, ProtocolError) else f"{type_name}: {message}".removesuffix(": ")
        return line.encode(errors="replace").decode()
    except BaseException as str_error:
        return f"{type_name} (str() of the exception raised {type(str_error).__name__})"
