"""Make ``print()`` and ``breakpoint()`` useful inside a handler.

What a handler prints belongs under its step in the transcript, so `handlers` collects it with `CapturedOutput`. Unlike
`contextlib.redirect_stdout`, that leaves other threads alone, and lets a debugger's own output through.

Handlers are also called for reasons other than taking a step, such as to see whether they are deterministic. Those
calls are made under `ignore_breakpoints`, so that the debugger stops only once.
"""

import sys
from _thread import allocate_lock, get_ident
from collections.abc import Generator
from contextlib import contextmanager
from traceback import walk_stack
from typing import Any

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
        """Stop capturing. Ctrl-C can cut this short, so it is safe to call again."""
        thread = get_ident()
        with _lock:
            if _buffers.get(thread) is self:
                if self._outer is None:
                    del _buffers[thread]
                else:
                    _buffers[thread] = self._outer
            if not _buffers and isinstance(sys.stdout, _CapturingStream):
                sys.stdout = sys.stdout.original


def _is_debugger_running() -> bool:
    """Return whether pdb, or another debugger built on `bdb`, has stopped the current handler."""
    for frame, _ in walk_stack(sys._getframe()):  # pyright: ignore[reportPrivateUsage]
        module = frame.f_globals.get("__name__")
        if module == "bdb":
            return True
        if module == "consensus_lab.model.engine.handlers":  # a debugger further out has stopped something else
            return False
    return False


def _ignore(*arguments: object, **keywords: object) -> None:
    pass


@contextmanager
def ignore_breakpoints() -> Generator[None]:
    """Disable ``breakpoint()`` while a handler is called for some purpose other than taking a step."""
    hook = sys.breakpointhook
    sys.breakpointhook = _ignore
    try:
        yield
    finally:
        if hook is not _ignore:  # or else another thread will restore it
            sys.breakpointhook = hook
