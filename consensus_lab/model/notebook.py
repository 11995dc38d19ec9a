"""What a protocol needs in a notebook: rich display, captured prints, a debugger, and cells that are run again."""

import sys
from _thread import allocate_lock, get_ident
from collections.abc import Callable, Generator, Iterable
from contextlib import contextmanager
from traceback import walk_stack
from types import FunctionType
from typing import Any
from weakref import WeakKeyDictionary, WeakSet

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.source import list_globals

# -- Display --
# The widgets install a renderer, so that the model doesn't depend on them.

_renderer: Callable[[object], object] | None = None


def set_renderer(renderer: Callable[[object], object]) -> None:
    """Install the function that returns an object's MIME bundle, or None to fall back to text."""
    global _renderer
    _renderer = renderer


class RichDisplayMixin:
    """Mixin for objects that a notebook displays with the installed renderer."""

    def _repr_mimebundle_(self, include: object = None, exclude: object = None) -> object:
        return _renderer(self) if _renderer else None


# -- Output --
# Unlike `contextlib.redirect_stdout`, capturing leaves other threads alone, and lets a debugger's output through.

_buffers: dict[int, list[str]] = {}  # by thread
_lock = allocate_lock()


class _CapturingStream:
    """A stand-in for standard output while any thread is capturing."""

    def __init__(self, stream: Any) -> None:
        self.original = stream

    def write(self, text: str) -> int:
        buffer = _buffers.get(get_ident())
        if buffer is None or _is_debugger_running():
            return self.original.write(text)
        buffer.append(text)
        return len(text)

    def __getattr__(self, name: str) -> Any:
        return getattr(self.original, name)


_stream = _CapturingStream(None)  # kept alive, because print() in another thread doesn't own a reference to it


class CapturedOutput(list[str]):
    """A context manager that collects the text that this thread writes to standard output."""

    def __enter__(self) -> list[str]:
        global _stream
        thread = get_ident()
        with _lock:
            self._outer = _buffers.get(thread)  # the enclosing capture, which `__exit__` restores
            _buffers[thread] = self
            if not isinstance(sys.stdout, _CapturingStream):
                if _stream.original is not sys.stdout:
                    _stream = _CapturingStream(sys.stdout)
                sys.stdout = _stream
        return self

    def __exit__(self, *_: object) -> None:
        with _lock:
            if self._outer is None:
                del _buffers[get_ident()]
            else:
                _buffers[get_ident()] = self._outer
            if not _buffers and isinstance(sys.stdout, _CapturingStream):
                sys.stdout = sys.stdout.original


def _is_debugger_running() -> bool:
    """Return whether pdb, or another debugger built on `bdb`, has stopped the current handler."""
    for frame, _ in walk_stack(sys._getframe()):  # pyright: ignore[reportPrivateUsage]
        if (module := frame.f_globals.get("__name__")) in ("bdb", "consensus_lab.model.handlers"):
            return module == "bdb"
    return False


def _ignore(*arguments: object, **keywords: object) -> None:
    pass


@contextmanager
def ignore_breakpoints() -> Generator[None]:
    """Disable ``breakpoint()`` while a handler is called for some purpose other than taking a step."""
    hook, sys.breakpointhook = sys.breakpointhook, _ignore
    try:
        yield
    finally:
        if hook is not _ignore:  # or else another thread will restore it
            sys.breakpointhook = hook


# -- Redefined classes --
# Running a cell again creates new classes, but runs of the old ones still exist. An old handler looks up `Voted` in the
# notebook's globals, so it would find the new class and match none of its own messages. To prevent that, a replaced
# Node class gets private globals, with the classes that it saw when a system last used it. Such a class
# doesn't understand the new messages, so using it together with code that sends them is an error.

_MODULE_ATTRIBUTES = ("__builtins__", "__file__", "__name__", "__package__", "__loader__", "__spec__")

# For each Node class in use, the previous versions of the classes redefined since its last use.
_previous_classes: WeakKeyDictionary[type, dict[str, type]] = WeakKeyDictionary()
_replaced_classes: WeakSet[type] = WeakSet()  # those that have private globals


def record_use(cls: type) -> None:
    """Record that a new system uses a class and its bases."""
    for base in cls.__mro__:
        _previous_classes[base] = {}


def record_definition(cls: type) -> None:
    """Preserve the class that a new Node or Message class is about to replace, if any."""
    module = sys.modules.get(cls.__module__)
    if module is None or cls.__qualname__ != cls.__name__:
        return
    namespace = vars(module)
    replaced = namespace.get(cls.__name__)
    if not isinstance(replaced, type):
        return
    in_use = [used for used in _previous_classes if used.__module__ == cls.__module__ and _is_current(used)]
    for used in in_use:
        _previous_classes[used].setdefault(cls.__name__, replaced)
        if used.__name__ == cls.__name__ and used not in cls.__mro__:
            _freeze_globals(used, namespace, _previous_classes.pop(used))
            _replaced_classes.add(used)


def require_one_version(classes: Iterable[type]) -> None:
    """Raise ProtocolError if the `classes` that some code reaches are from before and after a cell was run again."""
    classes = sorted(classes, key=lambda cls: len(cls.__mro__))  # a base's cell has to run before its subclass's
    for cls in filter(_is_current, classes):
        for base in cls.__mro__[1:]:
            if base in _replaced_classes:
                raise ProtocolError(
                    f"{cls.__name__} must extend the current {base.__name__}, but that has been defined again since; "
                    f"rerun the cell that defines {cls.__name__}, and the cells below it"
                )
    by_name: dict[tuple[str, str], type] = {}
    for cls in classes:
        other = by_name.setdefault((cls.__module__, cls.__qualname__), cls)
        if other not in cls.__mro__ and _is_current(cls) != _is_current(other):
            raise ProtocolError(
                f"a system, its runs and its properties must use one version of {cls.__name__}, but it has been "
                f"defined again; rerun the cells below the one that defines {cls.__name__}"
            )


def _is_current(cls: type) -> bool:
    """Return whether the name of a class still refers to it, or to an extension such as ``class Paxos(Paxos)``."""
    named = getattr(sys.modules.get(cls.__module__), cls.__qualname__, None)
    return isinstance(named, type) and cls in named.__mro__


def _freeze_globals(cls: type, namespace: dict[str, Any], previous: dict[str, type]) -> None:
    """Rebind the methods of a class, and the helpers they call, to a copy of only the globals they reference."""
    available = namespace | previous
    frozen = {name: namespace[name] for name in _MODULE_ATTRIBUTES if name in namespace}
    pending: set[str] = set()

    def rebind(value: object) -> object:
        if not isinstance(value, FunctionType) or value.__globals__ is not namespace:
            return value
        pending.update(list_globals(value.__code__))
        clone = FunctionType(value.__code__, frozen, value.__name__, value.__defaults__, value.__closure__)
        clone.__kwdefaults__, clone.__qualname__ = value.__kwdefaults__, value.__qualname__
        clone.__dict__.update(value.__dict__)
        return clone

    for name, member in list(vars(cls).items()):
        if isinstance(member, FunctionType):
            setattr(cls, name, rebind(member))
    while pending:
        name = pending.pop()
        if name in available and name not in frozen:
            frozen[name] = rebind(available[name])
