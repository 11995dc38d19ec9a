"""Identify a figure's runs by a short hash, so that `narration` can tell whether a reader has changed them.

The keys of ``narration.json`` are these digests. After any change to what is hashed, run ``make notebooks``.
"""

import ast
import json
import linecache
import re
from collections.abc import Iterable, Iterator
from hashlib import sha256
from types import FunctionType

from consensus_lab import Run
from consensus_lab.model.introspection.source import parse_quietly
from consensus_lab.model.values.text import stable_repr


def compute_digest(runs: Iterable[Run]) -> str:
    """Hash what happens in some runs, and the code of their protocols.

    The code is included because an edit can leave the events as they were, and still make a caption false.
    """
    parts = []
    for run in runs:
        proposals = stable_repr(dict(run.system.proposals))
        parts.append([run.transcript(), proposals, *_iter_source_lines(run.system.classes)])
    return sha256(json.dumps(parts).encode()).hexdigest()[:16]


def _iter_source_lines(classes: Iterable[type]) -> Iterator[str]:
    """Yield the lines that define some classes and their parents outside the library, without comments or blanks."""
    with_parents = [base for cls in classes for base in cls.__mro__]
    for cls in dict.fromkeys(with_parents):
        if cls.__module__.startswith("consensus_lab."):
            continue
        for line in _read_definition(cls):
            if code := re.sub("#.*", "", line).rstrip():
                yield code


def _read_definition(cls: type) -> list[str]:
    """Return the lines of a class statement, or none if the class has no methods."""
    methods = [value for value in vars(cls).values() if isinstance(value, FunctionType)]
    if not methods:
        return []
    # `inspect` can't find a class in a notebook, but its methods know their cell.
    method = methods[0]
    lines = linecache.getlines(method.__code__.co_filename, method.__globals__)
    definition = []
    for node in ast.walk(parse_quietly("".join(lines))):
        if isinstance(node, ast.ClassDef) and node.name == cls.__name__:
            definition += lines[node.lineno - 1 : node.end_lineno]
    return definition
