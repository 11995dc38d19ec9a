"""The parent's end of the pipes to one node's process. The other end is `consensus_lab.runtime.host`.

Each line is JSON. The parent first writes a `HostSettings`, and then requests of the form ``[id, action, argument]``.
The process writes ``["reply", id, result, error]`` for each, and whenever it has news, one of these *reports*:

- ``["saved", count]``: its database now holds that many saves.
- ``["decided", value]``
- ``["answered", value, serial]``: a client has the response to a command.
- ``["failed", message]``: it is about to exit because of an error.
"""

import json
import os
import subprocess
import sys
import threading
from collections.abc import Callable
from concurrent.futures import Future
from contextlib import suppress
from itertools import count
from pathlib import Path
from typing import Any, TypedDict

from consensus_lab.model.errors import ProtocolError


class HostSettings(TypedDict):
    """What a node's process is told when it starts."""

    node_id: int
    classes: list[tuple[str, str]]  # the import path of each node's class
    arguments: list[Any]  # the encoded arguments of each node's class
    imports: list[tuple[str, str]]  # the import paths of the classes in the values proposed so far
    token: str  # the secret that authenticates connections
    tick: float  # seconds per unit of model time
    sockets: list[int]  # the file descriptor of each node's listening socket
    path: str  # the node's database
    owner: str  # identifies the cluster and the node in that database
    min_saves: int  # a database with fewer saves is stale
    hash_seed: str  # for PYTHONHASHSEED, which decides the order of a set of strings


class NodeProcess:
    """Starts a node's process, sends it requests, and reads its output in a background thread.

    That thread passes everything but the replies to `on_report`. The process writes its errors, and whatever its
    handlers print, to the file `log`. The settings hold the token, so they go through a pipe.

    Attributes
    ----------
    pid : int
        The process ID.
    """

    def __init__(
        self, name: str, settings: HostSettings, log: Path, on_report: Callable[..., None], timeout: float
    ) -> None:
        self._name = name
        self._on_report = on_report
        self._timeout = timeout
        self._request_ids = count()
        self._exited = threading.Event()
        self._failure = ""  # why the process exited, if it failed
        self._lock = threading.Lock()  # held while writing a request or closing the pipe
        self._replies: dict[int, Future[Any]] = {}
        # The child must import the same modules as this process. So it gets this `sys.path`, in which "" stands for the
        # current directory, and -P keeps Python from putting another directory in front of it.
        import_path = os.pathsep.join(path or os.getcwd() for path in sys.path)
        with open(log, "ab") as errors:
            self._process: Any = subprocess.Popen(
                [sys.executable, "-P", "-m", "consensus_lab.runtime.host"],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=errors,
                pass_fds=settings["sockets"],
                env=os.environ | {"PYTHONPATH": import_path, "PYTHONHASHSEED": settings["hash_seed"]},
                process_group=0,  # so that Ctrl-C in the parent does not reach the nodes
            )
        self.pid: int = self._process.pid
        self._write(settings)
        threading.Thread(target=self._read_output, daemon=True, name=f"output of node {name}").start()

    @property
    def is_alive(self) -> bool:
        """True until the process has exited and all its output has been read."""
        return not self._exited.is_set()

    def require_alive(self) -> None:
        """Raise `ProtocolError` if the process has exited."""
        if not self.is_alive:
            raise self._make_down_error()

    def request(self, action: str, argument: object = None, timeout: float | None = None) -> Any:
        """Return the reply to a request; raise `ProtocolError` if the process fails, dies or takes too long."""
        timeout = timeout or self._timeout
        with self._lock:
            self.require_alive()
            request_id = next(self._request_ids)
            reply = Future()
            self._replies[request_id] = reply
            self._write([request_id, action, argument])
        try:
            return reply.result(timeout)
        except TimeoutError:
            raise ProtocolError(
                f"node {self._name} did not respond within {timeout:g} s (process {self.pid}). "
                "A handler may be stuck or the machine overloaded; kill the node or increase reply_timeout"
            ) from None

    def kill(self) -> None:
        """Send SIGKILL and wait until the process has exited."""
        self._process.kill()
        self._exited.wait()

    def _write(self, data: object) -> None:
        with suppress(BrokenPipeError):  # the process has died; the reader thread handles that
            self._process.stdin.write(json.dumps(data).encode() + b"\n")
            self._process.stdin.flush()

    def _read_output(self) -> None:
        try:
            for line in self._process.stdout:
                if line.endswith(b"\n"):  # a process that is killed can leave half a line
                    self._handle_output(*json.loads(line))
        except ProtocolError as error:
            self._failure = f"node {self._name} reported a value that cannot be decoded: {error}"
        finally:
            self._clean_up()

    def _handle_output(self, kind: str, *details: Any) -> None:
        if kind == "reply":
            request_id, result, error = details
            reply = self._replies.pop(request_id)
            if error:
                reply.set_exception(ProtocolError(error))
            else:
                reply.set_result(result)
        elif kind == "failed":  # `_clean_up` passes this on once the process has exited
            (self._failure,) = details
        else:
            self._on_report(kind, *details)

    def _clean_up(self) -> None:
        """Reap the process, close its pipes, and fail the requests that it did not answer."""
        self._process.kill()
        self._process.wait()
        self._process.stdout.close()
        with self._lock:
            with suppress(BrokenPipeError):
                self._process.stdin.close()
            self._exited.set()
        if self._failure:
            self._on_report("failed", self._failure)
        for reply in self._replies.values():
            reply.set_exception(self._make_down_error())

    def _make_down_error(self) -> ProtocolError:
        return ProtocolError(self._failure or f"node {self._name} is down; restart it first")
