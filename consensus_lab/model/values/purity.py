"""Check that a handler or property is a pure function: it changes nothing outside its node, and is deterministic.

A global, a closure or a class attribute is shared by all nodes and by all branches of a search, so writing to one
makes the answer meaningless. A `Guard` compares them before and after each call; `shared_state` finds them. If the code
can reach `random`, `time` or `hash`, the guard also watches for calls to those.

This catches accidents; it isn't a sandbox. Anything else that varies is left to `HandlerRunner`, which repeats a sample
of calls.
"""

import os
import random
import sys
import time
from collections.abc import Iterable
from operator import call
from types import FrameType, FunctionType, ModuleType
from typing import Any

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.support.introspection import has_statement, list_names
from consensus_lab.model.values.shared_state import SharedState

SHARED = "which all nodes and schedules share; keep it in a field instead (name: type = default)"
RANDOM = "which the checker can't control; use self.choose(options)"
CLOCK = "but the model has no clock; use self.set_timer(name, after) or a counter"
HASH = "which varies between processes; use zlib.crc32(text.encode())"
IMPURE_MODULES = ("random", "secrets", "uuid", "time", "datetime")
DATETIME_CLOCKS = ("datetime.now", "datetime.utcnow", "datetime.today", "date.today")
GLOBAL_GENERATOR: Any = random.randrange.__self__  # pyright: ignore  # the one behind the functions of `random`


class Guard:
    """A context for calling the code of some `roots`, such as protocols, that raises ProtocolError if it isn't pure.

    Changes are undone, so that repeating the call raises the same error.

    Attributes
    ----------
    shared : SharedState
        What the code can reach.
    """

    def __init__(self, roots: Iterable[Any]) -> None:
        self._roots = tuple({id(root): root for root in roots}.values())
        self._scan()

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), (self._roots,)  # another process must watch its own objects

    def __enter__(self) -> None:
        if self._has_changed():  # something else has changed it, such as another notebook cell
            self._scan()
        if self._watches_calls and sys.getprofile() is None:  # a running profiler takes precedence
            sys.setprofile(self._check_call)

    def __exit__(self, error_type: object, *_: object) -> None:
        if self._watches_calls and sys.getprofile() == self._check_call:
            sys.setprofile(None)
        if self._has_changed():
            changed = [name for watch in self.shared.watches for name in watch.undo()]
            if changed and error_type is None:
                raise self._make_error(f"changes {changed[0]}", SHARED)

    def _scan(self) -> None:
        self.shared = shared = SharedState(self._roots)
        self._readers = [watch.read for watch in shared.watches]
        self._originals = [watch.original for watch in shared.watches]
        # A generator that a handler creates with a fixed seed is deterministic, but a shared one is not.
        objects = [value for _, value in shared.objects]
        self._generators = [GLOBAL_GENERATOR, *(value for value in objects if issubclass(type(value), random.Random))]
        # Watching calls is slow, so it is done only if there may be something to find.
        self._watches_calls = any(map(_may_be_impure, objects)) or any(map(_may_import_impure, shared.functions))

    def _has_changed(self) -> bool:
        return list(map(call, self._readers)) != self._originals  # one comparison, since this runs for every call

    def _check_call(self, frame: FrameType, event: str, function: Any) -> None:
        """Reject a call of a built-in function that isn't deterministic. This is a callback for `sys.setprofile`."""
        if event != "c_call":
            return
        owner = function.__self__  # the module of a function, or the object or class of a method
        is_shared_generator = issubclass(type(owner), random.Random) and owner in self._generators
        if is_shared_generator or function is os.urandom:  # which `secrets` and `uuid` call
            raise self._make_error("uses random numbers", RANDOM)
        is_clock = owner is time or (isinstance(owner, type) and function.__qualname__ in DATETIME_CLOCKS)
        if not (is_clock or function is hash) or self.shared.is_library(frame.f_globals.get("__name__")):
            return  # a library may have its reasons, as when logging reads the clock
        if is_clock:
            raise self._make_error(f"calls {function.__qualname__}()", CLOCK)
        if frame.f_code.co_name != "__hash__":
            raise self._make_error("calls hash()", HASH)

    def _make_error(self, problem: str, advice: str) -> ProtocolError:
        return ProtocolError(f"it {problem}, {advice}")


def _may_be_impure(value: object) -> bool:
    """Return whether a value is `hash`, one of `IMPURE_MODULES`, or a class or function from one."""
    if type(value) is ModuleType:  # the scan also leads here from a built-in function, as in `from time import time`
        return value.__name__ in IMPURE_MODULES
    return value is hash or issubclass(type(value), (type, FunctionType)) and value.__module__ in IMPURE_MODULES


def _may_import_impure(function: FunctionType) -> bool:
    """Return whether a function may import one of `IMPURE_MODULES`. The name could also be that of a field."""
    code = function.__code__
    if set(IMPURE_MODULES).isdisjoint(list_names(code)):
        return False
    found = {has_statement(code, "import"), has_statement(code, "from")}
    return True in found or None in found  # None means that there is no source to look at
