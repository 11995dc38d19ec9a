"""A slow or unreliable connection to the built book. Unlike a browser's emulation, it also applies to workers."""

import threading
import time
from contextlib import contextmanager, suppress
from math import inf

from tests.browser import serve_directory
from tools.serve import Handler

CHUNK_BYTES = 8192


class Connection:
    """A link whose bandwidth all responses share. It counts the bytes of their bodies, after compression."""

    def __init__(self, bits_per_second=inf):
        self.bits_per_second = bits_per_second
        self.sent_bytes = 0
        self.is_cut = False
        self._limit = inf  # Nothing more is sent once `sent_bytes` has reached this.
        self._free_at = 0.0  # when the chunks so far will have arrived
        self._changed = threading.Condition()

    def stall_after(self, size):
        """Send about `size` more bytes, and then keep the responses waiting."""
        with self._changed:
            self._limit = self.sent_bytes + size
            self._changed.notify_all()

    def cut(self):
        """Break off the unfinished responses, and answer no new requests."""
        with self._changed:
            self.is_cut = True
            self._changed.notify_all()

    def restore(self):
        self.is_cut = False
        self.stall_after(inf)

    def transmit(self, size):
        """Wait for as long as `size` bytes take. Raise ConnectionError if the connection is cut."""
        with self._changed:
            self._changed.wait_for(lambda: self.is_cut or self.sent_bytes < self._limit)
            if self.is_cut:
                raise ConnectionError
            self.sent_bytes += size
            self._free_at = max(self._free_at, time.monotonic()) + 8 * size / self.bits_per_second
            delay = self._free_at - time.monotonic()
        time.sleep(max(delay, 0))


@contextmanager
def serve_through(connection, directory):
    """Serve a directory through a connection, compressed as on GitHub Pages, and yield its URL."""

    class SlowHandler(Handler):
        protocol_version = "HTTP/1.1"  # With 1.0, Chromium ignores the ETag, and never uses its cached copy.

        def end_headers(self):
            self.send_header("Connection", "close")  # So `handle` sees every request.
            super().end_headers()

        def handle(self):
            if not connection.is_cut:
                super().handle()

        def copyfile(self, source, outputfile):
            with suppress(ConnectionError):  # The socket closes, short of the response's Content-Length.
                while chunk := source.read(CHUNK_BYTES):
                    connection.transmit(len(chunk))
                    outputfile.write(chunk)

    with serve_directory(directory, SlowHandler) as url:
        try:
            yield url
        finally:
            connection.cut()  # This ends any response that is still waiting.
