"""The process that runs one node of a `Cluster`.

Each event goes through the model's `StandaloneNode`, so handlers behave exactly as they do in the model. Their messages
are held back until the durable fields are on disk. A burst of events shares one disk sync (group commit).

The parent writes JSON lines to standard input: the settings, and then requests. The process writes replies and
reports to standard output; `node_process` lists them. It exits when its input closes, since the parent is then gone.
"""

import asyncio
import json
import os
import socket
import sys
import threading
import traceback
from collections.abc import Callable
from functools import partial
from typing import Any, NoReturn

from consensus_lab.model.engine.standalone import StandaloneNode
from consensus_lab.model.engine.states import Reaction
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.events import Deliver, Propose, Timeout
from consensus_lab.model.formats.json_values import bind_arguments, decode_value, encode_value
from consensus_lab.model.messages import Envelope
from consensus_lab.model.system import System
from consensus_lab.model.values import Value
from consensus_lab.runtime.node_process import HostSettings
from consensus_lab.runtime.registry import ClassRegistry, import_class
from consensus_lab.runtime.storage import Storage
from consensus_lab.runtime.transport import Link, Listener


class Host:
    """Connects one node to its storage, its timers and the network.

    It calls ``send(to, line)`` for each message, and ``report(kind, *details)`` for the parent, but not until the
    events that led to the call are saved.
    """

    def __init__(
        self,
        system: System,
        node_id: int,
        registry: ClassRegistry,
        storage: Storage,
        tick: float,
        loop: asyncio.AbstractEventLoop,
        send: Callable[[int, bytes], object],
        report: Callable[..., object],
    ) -> None:
        self._node = StandaloneNode(system, node_id)
        self._node_id = node_id
        self._class = system.classes[node_id]
        self._registry = registry
        self._storage = storage
        self._tick = tick
        self._loop = loop
        self._send = send
        self._report = report
        self._timers: dict[Timeout, asyncio.TimerHandle] = {}
        self._effects: list[Callable[[], object]] = []  # what to do after the next save
        self._is_flush_scheduled = False
        self._is_decision_reported = False
        self._answers_reported = 0

    def start(self) -> None:
        """Start the node, or restart it from its saved fields."""
        # Every save includes "decided" (see `flush`), so this is empty only if the node has never saved anything.
        saved = self._storage.fields
        if saved:
            self._apply(self._node.restart(saved, saved["decided"]))
        else:
            self._apply(self._node.start())

    def receive(self, sender: int, line: bytes) -> None:
        """Handle a message from an authenticated peer."""
        message = decode_value(json.loads(line), self._registry)
        self._apply(self._node.handle(Deliver(Envelope(sender, self._node_id, message))))

    def answer(self, request_id: int, action: str, argument: Any) -> None:
        """Carry out a request from the parent, and reply after the next save. A "ping" only gets the reply."""
        result = error = None
        if action == "propose":
            result = self._propose(decode_value(argument, self._registry))
        try:  # these requests run no handler, so the node can carry on if they fail
            if action == "state":
                result = self._encode_fields(argument)
            elif action == "import":
                self._registry.register(import_class(*argument))
        except ProtocolError as failure:
            error = str(failure)
        self._effects.append(partial(self._report, "reply", request_id, result, error))
        self._schedule_flush()

    def _propose(self, value: Value) -> int | None:
        """Handle a proposal. If this node is a client, return the serial number of its last command."""
        self._apply(self._node.handle(Propose(self._node_id, value)))
        if not self._class.client:
            return None
        # A `Client` numbers its commands from 1. Each is either answered or still queued, and the newest is queued
        # last.
        return len(self._node.fields["answers"]) + len(self._node.fields["queue"])

    def _encode_fields(self, names: list[str]) -> dict[str, object]:
        """Return the named fields, or all of them if there are no names."""
        fields = self._node.fields | {"decided": next(iter(self._node.decisions), None)}
        return {name: encode_value(value) for name, value in fields.items() if not names or name in names}

    def _apply(self, reaction: Reaction) -> None:
        """Update the timers as a handler asked, and queue its messages until the next save."""
        print(reaction.output, end="", file=sys.stderr)
        for name, after in reaction.timer_updates:
            timeout = Timeout(self._node_id, name)
            if timeout in self._timers:
                self._timers.pop(timeout).cancel()
            if after is not None:
                self._timers[timeout] = self._loop.call_later(after * self._tick, self._expire, timeout)
        # These are only the messages to other nodes. A node handles a message to itself within the same step.
        for to, message in reaction.sent:
            line = json.dumps(encode_value(message)).encode() + b"\n"
            self._effects.append(partial(self._send, to, line))
        self._schedule_flush()

    def _expire(self, timeout: Timeout) -> None:
        del self._timers[timeout]
        self._apply(self._node.handle(timeout))

    def _schedule_flush(self) -> None:
        if not self._is_flush_scheduled:
            self._is_flush_scheduled = True
            self._loop.call_soon(self.flush)  # runs after the events that are already queued

    def flush(self) -> None:
        """Save the durable fields, and only then let the outside world learn of them."""
        fields = self._node.fields
        decisions = self._node.decisions
        durable = {name: fields[name] for name in self._class.durable}
        # The decisions must survive a crash too, so they are stored as if they were one more durable field.
        has_written = self._storage.save(durable | {"decided": decisions})
        if has_written:
            self._report("saved", self._storage.saves)
        if decisions and not self._is_decision_reported:
            self._is_decision_reported = True
            self._report("decided", encode_value(decisions[0]))
        if self._class.client:
            for serial, _, answer in fields["answers"][self._answers_reported :]:
                self._report("answered", encode_value(answer), serial)
            self._answers_reported = len(fields["answers"])
        for effect in self._effects:
            effect()
        self._effects = []
        self._is_flush_scheduled = False


async def serve(settings: HostSettings, report: Callable[..., None]) -> None:
    """Run the node that the parent's settings describe."""
    node_id = settings["node_id"]
    token = settings["token"]
    classes = [import_class(*path) for path in settings["classes"]]
    registry = ClassRegistry(classes)
    for path in settings["imports"]:
        registry.register(import_class(*path))
    system = System([bind_arguments(cls, data, registry) for cls, data in zip(classes, settings["arguments"])])
    storage = Storage(settings["path"], settings["owner"], settings["min_saves"], registry)
    # The process inherits every node's listening socket. It accepts on its own, and only reads the others' addresses.
    sockets = [socket.socket(fileno=descriptor) for descriptor in settings["sockets"]]
    links = {to: Link(token, node_id, to, sockets[to].getsockname()) for to in system.nodes if to != node_id}

    def send(to: int, line: bytes) -> None:
        links[to].send(line)

    loop = asyncio.get_running_loop()
    # Events run as callbacks of the loop, which by default would log a handler's exception and carry on.
    loop.set_exception_handler(lambda _, context: _fail(context.get("exception") or context["message"], report))
    host = Host(system, node_id, registry, storage, settings["tick"], loop, send, report)
    host.start()
    threading.Thread(target=_read_requests, args=(loop, host), daemon=True).start()
    # `call_soon` runs each delivery outside the connection's task, so that its errors reach the exception handler.
    listener = Listener(token, node_id, partial(loop.call_soon, host.receive))
    server = await asyncio.start_server(listener.serve, sock=sockets[node_id], limit=sys.maxsize)  # any length
    await asyncio.gather(server.serve_forever(), *(link.maintain() for link in links.values()))


def _read_requests(loop: asyncio.AbstractEventLoop, host: Host) -> NoReturn:
    """Pass requests to the event loop. This runs in a thread, so that it can end a process whose handler is stuck."""
    try:
        for line in sys.stdin:
            loop.call_soon_threadsafe(host.answer, *json.loads(line))
    finally:
        os._exit(0)


def _fail(error: object, report: Callable[..., None]) -> NoReturn:
    """Log an error, report it to the parent, and exit without sending anything else."""
    try:
        report("failed", str(error) if isinstance(error, ProtocolError) else repr(error))
        if isinstance(error, BaseException):
            traceback.print_exception(error)
    finally:
        os._exit(1)


def main() -> None:
    """Run until standard input closes or something fails."""
    # Keep the real standard output for reports, and send whatever an imported module prints to standard error.
    reports = open(os.dup(sys.stdout.fileno()), "w", buffering=1)
    os.dup2(sys.stderr.fileno(), sys.stdout.fileno())

    def report(*fields: object) -> None:
        reports.write(json.dumps(fields) + "\n")

    try:
        asyncio.run(serve(json.loads(sys.stdin.readline()), report))
    except Exception as error:
        _fail(error, report)


if __name__ == "__main__":
    main()
