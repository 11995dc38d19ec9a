"""WebAssembly hosts for the compiled engine: wasmtime, or the browser when running under Pyodide.

A host instantiates `engine.wasm`, calls its exports, and reads and writes its memory. The file is built from `engine.c`
by ``tools/build_engine.py`` and ships in the wheel.
"""

import atexit
import sys
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    import wasmtime

WASM_PATH = Path(__file__).with_name("engine.wasm")


class EngineUnavailable(Exception):
    """The compiled engine cannot run in this environment."""


def create_host() -> "_BrowserHost | _WasmtimeHost":
    """Create a host with a fresh engine instance, or raise EngineUnavailable."""
    return (
        _BrowserHost(_compile_in_browser())
        if sys.platform == "emscripten"
        else _WasmtimeHost(*_compile_with_wasmtime())
    )


@cache
def _compile_with_wasmtime() -> "tuple[wasmtime.Engine, wasmtime.Module]":
    """Compile the module with wasmtime, once per process."""
    content = _read_wasm()
    try:
        import wasmtime
    except (ImportError, OSError):  # not installed, or an unsupported platform
        raise EngineUnavailable("wasmtime is missing; run: pip install wasmtime") from None
    config = wasmtime.Config()
    with suppress(wasmtime.WasmtimeError):  # the cache needs a home directory
        config.cache = True  # share the compiled code between processes
    engine = wasmtime.Engine(config)
    return engine, wasmtime.Module(engine, content)


atexit.register(_compile_with_wasmtime.cache_clear)  # while wasmtime can still free it


@cache
def _compile_in_browser() -> Any:
    """Compile the module with the browser's WebAssembly runtime, once per process."""
    import js  # pyright: ignore[reportMissingImports]  # Pyodide only
    from pyodide.ffi import JsException  # pyright: ignore[reportMissingImports]

    content = _read_wasm()
    copy = js.Uint8Array.new(len(content))
    copy.assign(content)
    try:
        return js.WebAssembly.Module.new(copy)
    except JsException as error:  # for example, blocked by a content security policy
        raise EngineUnavailable(f"this browser cannot load {WASM_PATH.name}: {error}") from None


def _read_wasm() -> bytes:
    if not WASM_PATH.exists():
        raise EngineUnavailable(f"{WASM_PATH.name} was not built; run: python tools/build_engine.py")
    return WASM_PATH.read_bytes()


class _WasmtimeHost:
    """A host that uses wasmtime, https://pypi.org/project/wasmtime."""

    def __init__(self, engine: "wasmtime.Engine", module: "wasmtime.Module") -> None:
        import wasmtime

        self._store = wasmtime.Store(engine)
        self._exports: Any = wasmtime.Instance(self._store, module, []).exports(self._store)
        self._memory, self._functions = self._exports["memory"], {}

    def call(self, name: str, *args: int) -> int:
        """Call an export and return its result as an unsigned 32-bit integer, or 0 if it has none."""
        function = self._functions.get(name)
        if function is None:
            function = self._functions[name] = self._exports[name]
        result = function(self._store, *(arg - (arg >> 31 << 32) for arg in args))
        return 0 if result is None else result & 0xFFFFFFFF

    def read(self, address: int, size: int) -> bytearray:
        """Read `size` bytes from the engine's memory."""
        return self._memory.read(self._store, address, address + size)

    def write(self, address: int, content: bytes) -> None:
        """Write bytes to the engine's memory."""
        self._memory.write(self._store, content, address)


class _BrowserHost:
    """A host that uses the browser's WebAssembly runtime, with the same interface as `_WasmtimeHost`."""

    def __init__(self, module: Any) -> None:
        import js  # pyright: ignore[reportMissingImports]

        self._bytes, self._exports = js.Uint8Array, js.WebAssembly.Instance.new(module).exports
        self._functions = {}

    def call(self, name: str, *args: int) -> int:
        function = self._functions.get(name)
        if function is None:
            function = self._functions[name] = getattr(self._exports, name)
        result = function(*args)
        return 0 if result is None else int(result) & 0xFFFFFFFF

    def read(self, address: int, size: int) -> bytes:
        return self._create_view(address, size).to_bytes()

    def write(self, address: int, content: bytes) -> None:
        self._create_view(address, len(content)).assign(content)

    def _create_view(self, address: int, size: int) -> Any:
        """Create a view of the engine's memory. Views cannot be cached, because growing the memory detaches them."""
        return self._bytes.new(self._exports.memory.buffer, address, size)
