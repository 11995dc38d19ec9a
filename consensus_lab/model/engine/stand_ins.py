"""Replace a few built-in names with *stand-ins*, while a user's code that needs them is running.

- `set` and `frozenset` build the sets of `consensus_lab.model.values.new_sets`, whose order we choose.
- `max`, `min` and `sorted` with ``key=`` see any set in that order, even one from a display or a comprehension.
- `type` returns the built-in class for one of our subclasses, so that ``type(self.votes) is dict``.

Python and its libraries test for the exact classes, so those three are replaced only in the globals of the user's
modules. A stand-in equals its original, and only ``is`` tells them apart. So code that may ask that gets the original,
and its report says so.
"""

# This module inspects arbitrary values, whose types are unknown.
# pyright: reportUnknownArgumentType=false, reportUnknownMemberType=false, reportUnknownVariableType=false

import builtins
import copyreg
import operator
import sys
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator
from functools import partial
from types import BuiltinFunctionType, CodeType, FrameType, FunctionType, ModuleType
from typing import Any

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.introspection.source import (
    find_next_operation,
    is_installed,
    list_globals,
    list_identity_tests,
    list_imported_packages,
    list_keyed_calls,
    list_looped_names,
    list_names,
    list_strings,
    list_uncalled_globals,
    undo_assertion_rewriting,
)
from consensus_lab.model.introspection.type_tests import may_test_identity
from consensus_lab.model.messages import ENVELOPE_HINT, Envelope, Message
from consensus_lab.model.values.new_sets import NewFrozenSet, NewSet, adopt, with_adopted_result
from consensus_lab.model.values.ordering import METHODS_THAT_RETURN_A_SET, SortedFrozenSet, SortedSet
from consensus_lab.model.values.snapshots import BUILT_IN_DICTS
from consensus_lab.model.values.text import join_words

ORIGINALS: dict[str, Any] = {"max": max, "min": min, "sorted": sorted}
BUILT_IN_CLASSES = BUILT_IN_DICTS | {NewSet: set, SortedSet: set, NewFrozenSet: frozenset, SortedFrozenSet: frozenset}
NAMING_OPERATIONS = ("LOAD_ATTR", "CONVERT_VALUE", "FORMAT_SIMPLE")  # as in ``type(x).__name__`` and ``f"{type(x)}"``
SERIALIZERS = frozenset({"jsonpickle", "marshal"})  # They reject a subclass of `set`.
OUR_PACKAGES = "consensus_lab", "consensus_book"
SETS = "set", "frozenset"
CONTAINERS = frozenset({"list", "tuple", "dict", *SETS})

_active_calls = 0  # how many calls need the functions' stand-ins now, in all threads
_active_globals: dict[tuple[int, str], int] = defaultdict(int)  # the same for each class, by namespace and name


class _FunctionStandIn:
    """A replacement for `max`, `min` or `sorted`."""

    def __init__(self, original: Callable[..., Any]) -> None:
        self._original = original
        self.__name__ = original.__name__

    def __call__(self, *arguments: Any, **keywords: Any) -> Any:
        if keywords.get("key") is not None and len(arguments) == 1:
            return self._original(adopt(*arguments), **keywords)
        return self._original(*arguments, **keywords)

    def __eq__(self, other: object) -> bool:
        return other is self or other is self._original

    def __hash__(self) -> int:
        return hash(self._original)


class _ClassStandIn(type):
    """The metaclass of a replacement for a built-in class, which is its base. A replacement has no instances."""

    def __new__(cls, name: str, bases: tuple[Any, ...], namespace: dict[str, Any], **options: Any) -> Any:
        """Create a stand-in, or an ordinary class for a user's ``class Votes(set)``."""
        if cls not in map(type, bases):
            return super().__new__(cls, name, bases, namespace)
        originals: list[Any] = [base.__base__ if type(base) is cls else base for base in bases]
        return type(name, tuple(originals), namespace, **options)

    def __call__(cls: Any, /, *arguments: Any, **keywords: Any) -> Any:
        result = cls.__base__(*arguments, **keywords)
        if cls.__base__ is frozenset and NewFrozenSet in map(type, arguments):
            return arguments[0]  # Python doesn't copy a frozenset either.
        if cls.__base__ is not type:
            return adopt(result)
        if result is Envelope:
            _reject_envelope_test(arguments[0], sys._getframe(1))  # pyright: ignore[reportPrivateUsage]
        return BUILT_IN_CLASSES.get(result, result)

    def __instancecheck__(cls: Any, value: object) -> bool:
        return isinstance(value, cls.__base__)

    def __subclasscheck__(cls: Any, other: type) -> bool:
        return issubclass(other, cls.__base__)

    def __getitem__(cls: Any, item: object) -> Any:
        return cls.__base__[item]

    def __eq__(cls, other: object) -> bool:
        return other is cls or other == cls.__base__

    def __hash__(cls) -> int:
        return hash(cls.__base__)


def _pop(items: set[Any]) -> Any:
    return items.pop() if type(items) in BUILT_IN_CLASSES else set.pop(items)


def _create_stand_in(original: type) -> type:
    """Return a class's stand-in, with the methods that are called on the class, as in ``set.union(*groups)``."""
    names = [name for name in METHODS_THAT_RETURN_A_SET if hasattr(original, name) and not name.startswith("__")]
    members: dict[str, Any] = {name: with_adopted_result(getattr(original, name)) for name in names}
    if original is set:
        members["pop"] = _pop
    return _ClassStandIn(
        original.__name__, (original,), members | {"__module__": "builtins", "__doc__": original.__doc__}
    )


FUNCTIONS = {name: _FunctionStandIn(original) for name, original in ORIGINALS.items()}
CLASSES = {original.__name__: _create_stand_in(original) for original in (set, frozenset, type)}
BUILT_IN_CLASSES[_ClassStandIn] = type
copyreg.pickle(_ClassStandIn, lambda stand_in: (operator.getitem, ([stand_in.__base__], 0)))  # as its original


def make_caller(
    functions: Collection[FunctionType], objects: Collection[tuple[str, Any]]
) -> tuple[Callable[..., Any], list[str]]:
    """Return a function like `operator.call`, which provides the stand-ins that `functions` need during the call.

    Also return a note on each way in which a tie can go unnoticed. `objects` are what the code can reach, by name.
    """
    names, notes = _choose_names(functions, {_get_package(value) for _, value in objects})
    looped = {name for function in functions for name in list_looped_names(function.__code__)}
    for name, value in objects:
        if name.rpartition(".")[2] in looped and type(value) in (set, frozenset) and len(value) > 1:
            if adopt(value) is not value:
                notes.append(f"Only one order of the set {name} is checked, so a tie may hide; loop over sorted(...)")
    places = {}
    for function in functions:
        for name in names.intersection(CLASSES, list_globals(function.__code__)):
            places[id(function.__globals__), name] = function.__globals__
    call: Callable[..., Any] = operator.call
    for (_, name), namespace in places.items():
        call = partial(_call_with_global, namespace, name, call)
    if stand_ins := {name: FUNCTIONS[name] for name in names.intersection(FUNCTIONS)}:
        call = partial(_call_with_builtins, stand_ins, call)
    return call, notes


def _choose_names(functions: Collection[FunctionType], packages: set[str]) -> tuple[set[str], list[str]]:
    """Return the names that some code uses and can't tell from their stand-ins, and a note on why any others don't."""
    codes = [undo_assertion_rewriting(function.__code__) for function in functions]
    names = {name for code in codes for name in list_keyed_calls(code) if name in FUNCTIONS}
    names |= {name for code in codes for name in list_globals(code) if name in CLASSES}
    imported = {package for code in codes for package in list_imported_packages(code)}
    if any(map(_is_unscanned, imported)):
        names.add("set")  # That module may have a tie of its own.
    notes: list[str] = []
    for excluded, reason in _iter_exclusions(functions, codes, names, packages, imported) if names else ():
        if lost := sorted(names.intersection(excluded) - {"type"}):
            calls = join_words(f"{name}(...)" for name in lost)
            notes.append(f"Ties in {calls} aren't checked, because the code {reason}")
        names = names.difference(excluded)
    return names, notes


def _iter_exclusions(
    functions: Collection[FunctionType], codes: list[CodeType], names: set[str], packages: set[str], imported: set[str]
) -> Iterator[tuple[Iterable[str], str]]:
    """Yield the names whose stand-ins some code might notice, with the reason and its fix."""
    for package in sorted(SERIALIZERS & (imported | packages)):
        yield SETS, f"uses {package}, which accepts only Python's own sets; sort each set before picking from it"
    for package in filter(_is_unscanned, sorted(imported)):  # That code may test for the exact class.
        yield SETS, f"imports {package or 'a module'} inside a function; import it at the top of the file"
    tested = {name for code in codes for name in list_identity_tests(code)}
    for name in sorted(tested & names):  # The real `type` would reveal the other classes.
        yield CLASSES if name == "type" else [name], f"tests `is {name}`; use isinstance or =="
    attributes = {name for code in codes for name in list_names(code)}
    if "type" in names or "__class__" in attributes:
        # A class that is passed as a value may end up in ``type(x) is kind``.
        passed = {name for code in codes for name in list_uncalled_globals(code) if name in CLASSES}
        classes = [set, frozenset, type]
        if passed and ({"is_", "is_not"} & attributes or any(may_test_identity(each, classes) for each in functions)):
            reason = f"passes {min(passed)} as a value and may compare it with `is`; use isinstance or =="
            yield CLASSES if "type" in passed else passed, reason


def _is_unscanned(package: str) -> bool:
    """Return whether a package that a function imports is the user's own, whose code the scan can't reach."""
    return not (package in sys.stdlib_module_names or package in OUR_PACKAGES or is_installed(package))


def _get_package(value: Any) -> str:
    """Return the package of a module, function, class or other object."""
    owner = value if issubclass(type(value), (type, FunctionType, BuiltinFunctionType)) else type(value)
    return str(value.__name__ if type(value) is ModuleType else owner.__module__).partition(".")[0]


def _call_with_builtins(
    stand_ins: dict[str, _FunctionStandIn], function: Callable[..., Any], /, *arguments: Any, **keywords: Any
) -> Any:
    global _active_calls
    # Python switches threads and handles Ctrl-C only at a call or a loop, so the bookkeeping must have neither.
    namespace = builtins.__dict__
    _active_calls += 1
    try:
        namespace |= stand_ins
        return function(*arguments, **keywords)
    finally:
        _active_calls -= 1
        if not _active_calls:
            namespace |= ORIGINALS


def _call_with_global(
    namespace: dict[str, Any], name: str, function: Callable[..., Any], /, *arguments: Any, **keywords: Any
) -> Any:
    key = id(namespace), name
    _active_globals[key] += 1  # This bookkeeping has neither a call nor a loop either.
    try:
        if name not in namespace:  # The user may have a global of that name.
            namespace[name] = CLASSES[name]
        return function(*arguments, **keywords)
    finally:
        _active_globals[key] -= 1
        if not _active_globals[key] and name in namespace and namespace[name] is CLASSES[name]:
            del namespace[name]


def _reject_envelope_test(envelope: Envelope, caller: FrameType) -> None:
    """Raise ProtocolError if the code that has asked for an envelope's type takes that for its message's."""
    code = caller.f_code
    if find_next_operation(code, caller.f_lasti) in NAMING_OPERATIONS:
        is_mistake = type(envelope.message).__name__ in list_strings(code) and "message" not in code.co_names
    else:
        # Code that handles any value, such as a recursive count, asks whether it is a container.
        passed = list_uncalled_globals(undo_assertion_rewriting(code))
        values: list[Any] = [caller.f_globals.get(name) for name in passed]
        values += [item for value in values if type(value) in (tuple, list, set, frozenset, dict) for item in value]
        classes = [value for value in values if isinstance(value, type)]
        names_container = not CONTAINERS.isdisjoint([*passed, *(cls.__name__ for cls in classes)])
        is_generic = names_container and not any(issubclass(cls, Message) for cls in classes)
        is_mistake = not is_generic and Envelope.__name__ not in code.co_names
    if is_mistake:
        raise ProtocolError(f"the type of an envelope is never that of its message; {ENVELOPE_HINT}")
