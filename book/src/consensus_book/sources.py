"""Run source code that has no file, such as a reader's answer or the classes that a widget stored.

Nothing here is a sandbox.
"""

import io
import linecache
import zlib
from typing import Any

from consensus_lab.user_code import COLLECTED_MODULE


def register_source(source: str, file: str) -> None:
    """Make `source` available to tracebacks and figures as the text of `file`, which need not exist."""
    lines = io.StringIO(source, newline=None).readlines()
    modified_at = None  # so that `linecache` never looks for the file
    linecache.cache[file] = len(source), modified_at, lines, file


def load_source(source: str) -> dict[str, Any]:
    """Execute the result of `collect_source`, which must be trusted, and return its globals."""
    namespace = {"__name__": COLLECTED_MODULE}
    file = f"<chapter {zlib.crc32(source.encode()):08x}>"  # each widget has its own source
    register_source(source, file)
    exec(compile(source, file, "exec"), namespace)
    return namespace
