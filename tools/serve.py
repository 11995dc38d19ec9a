"""A server for the built book that listens on localhost, and compresses text as GitHub Pages does."""

import gzip
import io
import os
from functools import lru_cache, partial
from http import HTTPStatus
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlsplit

LOCAL_HOSTS = ("127.0.0.1", "localhost", "::1")
TEXT_SUFFIXES = (".css", ".html", ".ipynb", ".js", ".json", ".mjs", ".svg", ".txt", ".wasm")
# Python would read these from the system, whose table can be wrong. Browsers refuse mistyped modules and styles.
MIME_TYPES = {
    ".css": "text/css",
    ".gif": "image/gif",
    ".html": "text/html",
    ".ico": "image/x-icon",
    ".ipynb": "application/json",
    ".js": "text/javascript",
    ".json": "application/json",
    ".md": "text/plain",
    ".mjs": "text/javascript",
    ".png": "image/png",
    ".svg": "image/svg+xml",
    ".txt": "text/plain",
    ".wasm": "application/wasm",
    ".webmanifest": "application/manifest+json",
    ".woff": "font/woff",
    ".woff2": "font/woff2",
}
MIN_GZIP_BYTES = 500  # Smaller files fit in one packet anyway.


@lru_cache(maxsize=256)
def compress(data):
    return gzip.compress(data, compresslevel=6, mtime=0)  # gzip's own default


def is_local(host):
    """Return whether a `Host` header names this machine, to prevent DNS rebinding."""
    try:
        return urlsplit(f"//{host}").hostname in LOCAL_HOSTS
    except ValueError:
        return False


class Handler(SimpleHTTPRequestHandler):
    """A static file handler that compresses text and rejects symlinks out of its root."""

    etag = None

    def log_message(self, *args):
        pass

    def guess_type(self, path):
        return MIME_TYPES.get(os.path.splitext(path)[1], "application/octet-stream")

    def copyfile(self, source, outputfile):
        try:
            super().copyfile(source, outputfile)
        except ConnectionError:  # The client disconnected.
            self.close_connection = True

    def end_headers(self):
        self.send_header("Cache-Control", "no-cache")
        if self.etag:
            self.send_header("ETag", self.etag)
        super().end_headers()

    def send_head(self):
        if not is_local(self.headers.get("Host", "")):
            return self.send_error(HTTPStatus.MISDIRECTED_REQUEST, "Use localhost or 127.0.0.1 as the host name")
        path = self.translate_path(self.path)
        try:
            stat = os.stat(path) if self.is_within_root(path) else None
        except OSError:
            stat = None
        except ValueError:  # A null byte or a lone surrogate.
            return self.send_error(HTTPStatus.BAD_REQUEST, "Invalid path")
        if stat is None:
            return self.send_error(HTTPStatus.NOT_FOUND, "File not found")
        # A build can replace a file with an older one, so a date doesn't say whether the browser's copy is current.
        del self.headers["If-Modified-Since"]
        self.etag = f'W/"{stat.st_mtime_ns}-{stat.st_size}"' if os.path.isfile(path) else None
        if self.etag and self.headers.get("If-None-Match") == self.etag:
            self.send_response(HTTPStatus.NOT_MODIFIED)
            return self.end_headers()
        if self.should_compress(path, stat):
            return self.send_compressed(path, stat)
        return super().send_head()

    def is_within_root(self, path):
        """Return whether a path and its index pages resolve inside the served directory."""
        directory = os.path.realpath(self.directory)
        paths = (path, *(os.path.join(path, page) for page in ("index.html", "index.htm")))
        return all(os.path.commonpath([directory, os.path.realpath(path)]) == directory for path in paths)

    def should_compress(self, path, stat):
        return (
            path.endswith(TEXT_SUFFIXES)
            and stat.st_size > MIN_GZIP_BYTES
            and "gzip" in self.headers.get("Accept-Encoding", "")
        )

    def read_text(self, path):
        """Return the bytes to compress and send for a text file."""
        with open(path, "rb") as file:
            return file.read()

    def send_compressed(self, path, stat):
        headers = {
            "Content-Type": self.guess_type(path),
            "Content-Encoding": "gzip",
            "Last-Modified": self.date_time_string(stat.st_mtime),
            "Vary": "Accept-Encoding",
        }
        return self.send_bytes(compress(self.read_text(path)), headers)

    def send_bytes(self, data, headers):
        self.send_response(HTTPStatus.OK)
        for name, value in (headers | {"Content-Length": str(len(data))}).items():
            self.send_header(name, value)
        self.end_headers()
        return io.BytesIO(data)


def create_server(directory, port=0, handler=Handler):
    """Return a server on `port`, or on a free port if that one is in use."""
    handler = partial(handler, directory=directory)
    try:
        return ThreadingHTTPServer(("127.0.0.1", port), handler)
    except OSError:
        return ThreadingHTTPServer(("127.0.0.1", 0), handler)
