"""Define a variant of a protocol by replacing some text in its source, as in "`Paxos`, but with `min` for `max`".

Figures show the lines that ran, so a variant needs source code of its own. A subclass would have to copy a whole
handler to change one line of it. `consensus_book.chapters.paxos.bugs` has examples.
"""

import inspect
import re
import sys
from collections.abc import Callable
from typing import Any

from consensus_book.sources import register_source
from consensus_lab import ProtocolError

_CLASS_DOCSTRING = re.compile(r'^    """.*?"""\n\n', re.MULTILINE | re.DOTALL)  # A method's is indented further.
_EDITED_SOURCES: dict[type, str] = {}


def get_source(cls: type) -> str:
    """Return the source of a class without its docstring, whether it is an ordinary one or `edit` has defined it."""
    return _EDITED_SOURCES.get(cls) or _CLASS_DOCSTRING.sub("", inspect.getsource(cls))


def edit(original: type, *replacements: tuple[str, str]) -> Callable[[type], Any]:
    """Return a decorator that replaces a class with an edited copy of `original`.

    The decorated class is a stub, which gives the copy its name, its docstring and any attributes that readers
    shouldn't see in its source. The copy keeps the original's `card_fields`. Its code runs with the globals of the
    stub's module, which must therefore import the names that the code uses.

    Parameters
    ----------
    original : type
        The protocol to copy.
    *replacements : tuple of (str, str)
        Pairs (old, new), applied in order. Each replaces every occurrence of `old`.

    Raises
    ------
    ProtocolError
        If the text to replace doesn't occur.
    """

    def define(stub: type) -> type:
        name = stub.__name__
        source = get_source(original).replace(f"class {original.__name__}(", f"class {name}(")
        for old, new in replacements:
            if old not in source:
                raise ProtocolError(
                    f"{old!r} must occur in the code that {name} edits, but {original.__name__} lacks it; "
                    f"update the @edit above {name} in {inspect.getfile(stub)}"
                )
            source = source.replace(old, new)

        variant = _compile_class(name, source, stub.__module__)
        variant.__doc__ = stub.__doc__
        variant.card_fields = getattr(original, "card_fields", None)
        # Copy what the stub's body defines, but not what Python adds to every class, such as `__module__`.
        for attribute, value in vars(stub).items():
            if not attribute.startswith("__"):
                setattr(variant, attribute, value)
        _EDITED_SOURCES[variant] = source
        return variant

    return define


def _compile_class(name: str, source: str, module: str) -> Any:
    """Run a class statement as if it were in a module, and let figures and tracebacks find its lines."""
    file = f"<{name}>"
    register_source(source, file)
    defined: dict[str, type] = {}
    exec(compile(source, file, "exec"), vars(sys.modules[module]), defined)
    return defined[name]
