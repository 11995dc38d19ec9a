"""Define a protocol by editing the source of another.

Figures show the lines that ran, so a variant needs source code of its own. A subclass would have to copy a whole
handler to change one line of it.
"""

import re
import sys
from collections.abc import Callable
from typing import Any

from consensus_book.printed import read_printed
from consensus_lab.user_code import register_source

SOURCES: dict[type, str] = {}  # of the classes that `edit` has defined


def edit(original: str | type, *edits: tuple[str, str]) -> Callable[[type], Any]:
    """Return a decorator that replaces a class with an edited copy of `original`.

    The copy keeps the original's `card_fields`, and takes the name, docstring and attributes of the decorated class.
    Readers don't see those attributes in its source. Its code uses the globals of the decorated class's module.

    Parameters
    ----------
    original : str or type
        The name of a class that the book prints, or a class that this decorator has defined.
    *edits : tuple of (str, str)
        Pairs (old, new), applied in order. Each replaces every occurrence of `old`, in which ``...`` stands for any
        text, as little as possible. Backslashes in `new` work as in `re.sub`.

    Raises
    ------
    ValueError
        If the text to replace doesn't occur.
    """

    def define(stub: type) -> type:
        name = stub.__name__
        source = read_printed(original) if isinstance(original, str) else SOURCES[original]
        for old, new in ((f"class {getattr(original, '__name__', original)}(", f"class {name}("), *edits):
            pattern = ".*?".join(map(re.escape, old.split("...")))
            source, count = re.subn(pattern, new, source, flags=re.DOTALL)
            if not count:
                raise ValueError(f"{old!r} must occur in the code that {name} edits, but doesn't; update the edit")
        register_source(source, f"<{name}>")
        exec(compile(source, f"<{name}>", "exec"), vars(sys.modules[stub.__module__]), defined := {})
        cls: Any = defined[name]
        cls.__doc__, cls.card_fields = stub.__doc__, getattr(original, "card_fields", None)
        for key, value in vars(stub).items():
            if not key.startswith("__"):
                setattr(cls, key, value)
        SOURCES[cls] = source
        return cls

    return define
