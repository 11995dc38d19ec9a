"""Depth-limited JSON parsing for untrusted input."""

from __future__ import annotations

import json
import re
from itertools import accumulate
from typing import Any

from consensus_lab.model.errors import ProtocolError

MAX_JSON_DEPTH = 200  # nested arrays and objects; a run needs about ten
STRINGS = re.compile(r'"[^"\\]*+(?:\\.[^"\\]*+)*+"?', re.DOTALL)  # matching an unclosed string avoids rescanning it
NO_BRACKETS = re.compile(r"[^][{}]+")


def parse_json(text: object, max_depth: int = MAX_JSON_DEPTH) -> Any:
    """Parse JSON text; raise ProtocolError if it is malformed or nested deeper than `max_depth`.

    The depth is checked first, because a stack overflow in the recursive parser would crash Pyodide.

    Examples
    --------
    >>> parse_json('[1, {"a": "[[[["}]', max_depth=2)
    [1, {'a': '[[[['}]
    >>> parse_json("[" * 5000 + "]" * 5000)
    Traceback (most recent call last):
    consensus_lab.model.errors.ProtocolError: invalid JSON: nested more than 200 levels deep
    """
    if not isinstance(text, str):
        raise ProtocolError(f"invalid JSON: expected a string, got {type(text).__name__}")
    if is_too_deep(text, max_depth):
        raise ProtocolError(f"invalid JSON: nested more than {max_depth} levels deep")
    try:
        return json.loads(text)
    except ValueError as error:
        raise ProtocolError(f"invalid JSON: {error}") from None


def is_too_deep(text: str, max_depth: int) -> bool:
    """Return whether JSON text is nested deeper than `max_depth`, without using recursion."""
    if text.count("[") + text.count("{") <= max_depth:
        return False
    brackets = NO_BRACKETS.sub("", STRINGS.sub("", text))
    return max(accumulate(1 if bracket in "[{" else -1 for bracket in brackets), default=0) > max_depth
