"""The local server behind `make book`: compression, path traversal and host checks."""

import gzip
import http.client
import mimetypes
import os
from contextlib import contextmanager
from urllib.parse import urlsplit

import pytest

from tests.browser import serve_directory
from tools.serve import Handler

TEXT = "<!doctype html><p>" + "a word and another, " * 100


@pytest.fixture
def folder(tmp_path):
    pages = tmp_path / "pages"
    (pages / "part").mkdir(parents=True)
    for name in ("index.html", "part/page.html"):
        (pages / name).write_text(TEXT, encoding="utf-8")
    (pages / "picture.png").write_bytes(bytes(1000))
    (pages / "small.css").write_text("p { color: red }", encoding="utf-8")
    return pages


@contextmanager
def http_client(folder):
    """Yield a function that requests a path verbatim and returns the response and its body."""
    with serve_directory(folder, Handler) as site:
        port = urlsplit(site).port

        def fetch(path, method="GET", **headers):
            connection = http.client.HTTPConnection("127.0.0.1", port, timeout=10)
            connection.request(method, path, headers={name.replace("_", "-"): value for name, value in headers.items()})
            response = connection.getresponse()
            return response, response.read()

        yield fetch


def test_text_is_compressed_if_client_accepts_gzip(folder):
    with http_client(folder) as fetch:
        for path in ("/", "/index.html", "/part/page.html"):
            response, body = fetch(path, Accept_Encoding="gzip, br")
            assert response.headers["Content-Type"] == "text/html"
            if path != "/":  # Directory indexes aren't compressed.
                assert response.headers["Content-Encoding"] == "gzip" and len(body) < len(TEXT) / 4
                assert response.headers["Vary"] == "Accept-Encoding"
                body = gzip.decompress(body)
            assert body.decode() == TEXT
        plain, body = fetch("/index.html")
        assert plain.headers["Content-Encoding"] is None and body.decode() == TEXT
        for path in ("/picture.png", "/small.css"):
            assert fetch(path, Accept_Encoding="gzip")[0].headers["Content-Encoding"] is None
        head, body = fetch("/index.html", "HEAD", Accept_Encoding="gzip")
        assert head.status == 200 and body == b""


@pytest.mark.parametrize("encoding", ["gzip", "identity"])
def test_mime_types_do_not_depend_on_the_system(folder, encoding, monkeypatch):
    types = {".js": "text/javascript", ".mjs": "text/javascript", ".css": "text/css", ".wasm": "application/wasm"}
    mimetypes.init()
    with http_client(folder) as fetch:
        for suffix, expected in types.items():
            monkeypatch.setitem(mimetypes.types_map, suffix, "text/plain")  # as some Windows registries have it
            (folder / f"file{suffix}").write_text(TEXT, encoding="utf-8")
            assert fetch(f"/file{suffix}", Accept_Encoding=encoding)[0].headers["Content-Type"] == expected


@pytest.mark.parametrize("seconds", [-1000, 1000], ids=["older", "newer"])
@pytest.mark.parametrize("path", ["/", "/index.html"])
def test_replaced_file_invalidates_cache(folder, path, seconds):
    page = folder / "index.html"
    modified = page.stat().st_mtime + seconds
    with http_client(folder) as fetch:
        first = fetch(path)[0].headers
        validators = {"If_Modified_Since": first["Last-Modified"], "If_None_Match": first.get("ETag", "")}
        assert fetch(path, **validators)[0].status == (304 if path == "/index.html" else 200)
        page.write_text(TEXT.upper(), encoding="utf-8")
        os.utime(page, (modified, modified))
        assert fetch(path, **validators)[1].decode() == TEXT.upper()


@pytest.mark.parametrize("encoding", ["gzip", "identity"])
def test_paths_cannot_escape_root(folder, tmp_path, encoding):
    (tmp_path / "secret.html").write_text(f"secret {TEXT}", encoding="utf-8")
    (tmp_path / "outside").mkdir()
    (tmp_path / "outside" / "index.html").write_text(f"secret {TEXT}", encoding="utf-8")
    (folder / "link.html").symlink_to(tmp_path / "secret.html")
    (folder / "linked").symlink_to(tmp_path / "outside")
    (folder / "part" / "index.html").symlink_to(tmp_path / "secret.html")
    (folder / "inside.html").symlink_to(folder / "index.html")
    with http_client(folder) as fetch:
        for path in ("/link.html", "/linked/", "/linked/index.html", "/part/", "/part/index.html", "/../secret.html"):
            response, body = fetch(path, Accept_Encoding=encoding)
            assert response.status == 404 and b"secret" not in body, path
        assert fetch("/inside.html", Accept_Encoding=encoding)[0].status == 200


@pytest.mark.parametrize("path", ["/%00", "/index.html%00", "/part%00/page.html", "/%ED%A0%80.html"])
@pytest.mark.parametrize("method", ["GET", "HEAD"])
def test_invalid_path_returns_400(folder, path, method):
    with http_client(folder) as fetch:
        assert fetch(path, method)[0].status == 400


@pytest.mark.parametrize(
    "path", ["/missing.html", "/index.html/", "/" + 300 * "a", "/%", "/%FF.html", "/%2e%2e/index.html/"]
)
def test_missing_file_returns_404(folder, path):
    with http_client(folder) as fetch:
        assert fetch(path)[0].status == 404


@pytest.mark.parametrize("host", ["evil.example", "evil.example:8000", "127.0.0.1.evil.example", "", "[", "127.0.0.2"])
def test_foreign_host_header_is_rejected(folder, host):
    with http_client(folder) as fetch:
        response, body = fetch("/index.html", Host=host)
        assert response.status == 421 and TEXT.encode() not in body


@pytest.mark.parametrize("host", ["localhost", "LOCALHOST:8000", "127.0.0.1:8000", "[::1]:8000"])
def test_local_host_header_is_accepted(folder, host):
    with http_client(folder) as fetch:
        assert fetch("/index.html", Host=host)[0].status == 200
