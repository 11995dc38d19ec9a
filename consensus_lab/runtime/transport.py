"""Authenticated TCP connections between nodes, one per direction, that carry one message per line.

Any program on the machine can connect to a loopback port. So the listener sends a random challenge, and the caller
must answer with its ID and an HMAC-SHA256 (RFC 2104, https://doi.org/10.17487/RFC2104) under the cluster's token,
which is never sent. Until then nothing is parsed, and the time and the number of pending connections are limited.

The listener needs no proof of its own: the cluster holds every port until it closes, even while that node is down.
"""

import asyncio
import hmac
import secrets
import struct
from collections import deque
from collections.abc import Callable
from contextlib import closing, suppress
from typing import NoReturn

CHALLENGE_BYTES = 16
RESPONSE = struct.Struct("!H32s")  # the caller's ID (2 bytes, big-endian) and its proof (a 32-byte HMAC)
ACCEPTED = b"\x01"
HANDSHAKE_TIMEOUT = 2.0  # seconds
MAX_UNAUTHENTICATED = 32  # beyond this, the oldest pending connection is closed
RETRY_DELAY = 0.05  # seconds between connection attempts
MAX_BUFFER_BYTES = 64_000_000  # waiting per peer; beyond this, messages are lost, but one of any length can be sent
MAX_BACKLOG = 1_000  # messages kept for a peer that is not connected; older ones are lost


def sign(token: str, challenge: bytes, caller: int, listener: int) -> bytes:
    """Return the proof that `caller` knows `token`. It is valid only for this challenge and this pair of nodes."""
    return hmac.digest(token.encode(), challenge + f"{caller} {listener}".encode(), "sha256")


class Listener:
    """Authenticates the connections to node `node_id`, and passes each line to ``receive(sender, line)``."""

    def __init__(self, token: str, node_id: int, receive: Callable[[int, bytes], object]) -> None:
        self._token = token
        self._node_id = node_id
        self._receive = receive
        self._unauthenticated: list[asyncio.StreamWriter] = []

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Handle one connection until it closes. This is the callback for `asyncio.start_server`."""
        with closing(writer), suppress(OSError, EOFError):
            sender = await self._authenticate(reader, writer)
            while True:
                self._receive(sender, await reader.readuntil())

    async def _authenticate(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> int:
        """Return the caller's ID; raise `OSError` or `EOFError` if it gives no valid proof in time."""
        self._unauthenticated.append(writer)
        # Close all but the newest connections. Each closed one then fails in its own call, which removes it from the
        # list.
        for oldest in self._unauthenticated[:-MAX_UNAUTHENTICATED]:
            oldest.close()
        challenge = secrets.token_bytes(CHALLENGE_BYTES)
        try:
            writer.write(challenge)
            async with asyncio.timeout(HANDSHAKE_TIMEOUT):
                sender, proof = RESPONSE.unpack(await reader.readexactly(RESPONSE.size))
        finally:
            self._unauthenticated.remove(writer)
        if not hmac.compare_digest(proof, sign(self._token, challenge, sender, self._node_id)):
            raise PermissionError("authentication failed")
        writer.write(ACCEPTED)
        return sender


class Link:
    """The connection from node `node_id` to node `peer`. It never blocks the sender, and may lose messages."""

    def __init__(self, token: str, node_id: int, peer: int, address: tuple[str, int]) -> None:
        self._token = token
        self._node_id = node_id
        self._peer = peer
        self._address = address
        self._writer: asyncio.StreamWriter | None = None  # set while the connection is authenticated
        self._backlog: deque[bytes] = deque(maxlen=MAX_BACKLOG)

    def send(self, line: bytes) -> None:
        """Send a line now, or when the peer is next connected."""
        if self._writer is None or self._writer.is_closing():
            while sum(map(len, self._backlog)) >= MAX_BUFFER_BYTES:
                self._backlog.popleft()
            self._backlog.append(line)
        elif self._writer.transport.get_write_buffer_size() < MAX_BUFFER_BYTES:
            self._writer.write(line)

    async def maintain(self) -> NoReturn:
        """Connect, and reconnect whenever the connection is lost."""
        while True:
            with suppress(OSError, EOFError):
                await self._connect()
            self._writer = None
            await asyncio.sleep(RETRY_DELAY)

    async def _connect(self) -> None:
        """Authenticate, send the backlog, and wait until the peer closes the connection."""
        reader, writer = await asyncio.open_connection(*self._address)
        with closing(writer):
            challenge = await reader.readexactly(CHALLENGE_BYTES)
            writer.write(RESPONSE.pack(self._node_id, sign(self._token, challenge, self._node_id, self._peer)))
            await reader.readexactly(len(ACCEPTED))
            writer.write(b"".join(self._backlog))
            self._backlog.clear()
            self._writer = writer
            await reader.read(1)  # the peer sends nothing more, so this returns when it closes
