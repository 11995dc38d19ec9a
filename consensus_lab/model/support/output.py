"""Capture what handlers print. Unlike `contextlib.redirect_stdout`, this leaves other threads' output alone."""

import sys
from _thread import allocate_lock, get_ident
from typing import Any

_buffers: dict[int, list[str]] = {}  # by thread
_lock = allocate_lock()


class _CapturingStream:
    """A stand-in for standard output while any thread is capturing."""

    def __init__(self, stream: Any) -> None:
        self.original = stream

    def write(self, text: str) -> int:
        buffer = _buffers.get(get_ident())
        if buffer is None:
            return self.original.write(text)
        buffer.append(text)
        return len(text)

    def flush(self) -> None:
        if get_ident() not in _buffers:
            self.original.flush()

    def __getattr__(self, name: str) -> Any:
        return getattr(self.original, name)


_stream = _CapturingStream(None)  # kept alive, because print() in another thread doesn't own a reference to it


class CapturedOutput(list[str]):
    """A context manager that collects the text that this thread writes to standard output."""

    def __enter__(self) -> list[str]:
        global _stream
        thread = get_ident()
        with _lock:
            self._outer, _buffers[thread] = _buffers.get(thread), self
            if not isinstance(sys.stdout, _CapturingStream):
                sys.stdout = _stream = _stream if _stream.original is sys.stdout else _CapturingStream(sys.stdout)
        return self

    def __exit__(self, *_: object) -> None:
        with _lock:
            if self._outer is None:
                del _buffers[get_ident()]
            else:
                _buffers[get_ident()] = self._outer
            if not _buffers and isinstance(sys.stdout, _CapturingStream):
                sys.stdout = sys.stdout.original
