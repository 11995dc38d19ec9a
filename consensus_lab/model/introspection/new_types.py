"""The types that Python 3.15 has and 3.14 lacks. On 3.14, each is `Absent`, so no value passes a test for it."""

import builtins
import types
from typing import Any


class Absent:
    """A class that has no instances."""


FrozenDict: Any = getattr(builtins, "frozendict", Absent)
Sentinel: Any = getattr(builtins, "sentinel", Absent)
LazyImport: Any = getattr(types, "LazyImportType", Absent)  # the value of a ``lazy import`` until its first use

DICTS: tuple[type[dict[Any, Any]], ...] = (dict, FrozenDict)  # A frozendict isn't a subclass of dict.
