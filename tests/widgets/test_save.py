"""What `Figure.save` does without a browser. tests/e2e/test_export.py covers the images."""

import errno
import os
import sys
from pathlib import Path

import pytest

from consensus_lab import ProtocolError, System, simulate
from consensus_lab.protocols import MajorityVote
from consensus_lab.widgets import Figure
from consensus_lab.widgets.figure import export as recording


@pytest.fixture(scope="module")
def figure():
    return Figure(simulate(System(MajorityVote, 3, {0: "red"})), moments=[(0, "Before."), ("end", "After.")])


def assert_refused(figure, path, error, message, **options):
    path.write_text("earlier")
    with pytest.raises(error, match=message):
        figure.save(path, **options)
    assert path.read_text() == "earlier"


def test_page_needs_no_extra(figure, tmp_path, monkeypatch):
    monkeypatch.setattr(recording, "find_spec", lambda name: None)
    figure.save(str(tmp_path / "vote.html"))
    assert 'data-widget="figure"' in (tmp_path / "vote.html").read_text(encoding="utf-8")


@pytest.mark.parametrize(
    ("name", "options", "message"),
    [
        ("vote.mp4", {}, "must be .pdf, .png, .gif or .html, got 'vote.mp4'; try 'vote.pdf'"),
        ("vote", {}, "must be .pdf, .png, .gif or .html"),
        ("vote.png", {"moment": 2}, "from -2 to 1, got 2"),
        ("vote.png", {"moment": "end"}, "got 'end'"),
        ("vote.gif", {"moment": 0}, "only to a .pdf or a .png"),
        ("vote.html", {"caption": False}, "only to a .pdf or a .png"),
        ("vote.pdf", {"caption": "Mine."}, "must be True or False, got 'Mine.'"),
        ("vote.pdf", {"moment": -3}, "from -2 to 1, got -3"),
        ("vote.png", {"theme": "black"}, "must be 'light' or 'dark', got 'black'"),
    ],
)
def test_bad_argument_leaves_the_file_alone(figure, tmp_path, name, options, message):
    assert_refused(figure, tmp_path / name, ProtocolError, message, **options)


@pytest.mark.parametrize("name", ["vote.gif", "vote.png", "vote.pdf"])
@pytest.mark.parametrize("missing", ["playwright", "PIL"])
def test_missing_extra_leaves_the_file_alone(figure, tmp_path, monkeypatch, name, missing):
    monkeypatch.setattr(recording, "find_spec", lambda module: None if module == missing else object())
    assert_refused(figure, tmp_path / name, ModuleNotFoundError, r"pip install -e '\.\[export\]'")


@pytest.mark.ci
def test_missing_browser_leaves_the_file_alone(figure, tmp_path, monkeypatch):
    monkeypatch.setattr(recording, "BROWSERS", [])
    monkeypatch.setenv("PLAYWRIGHT_BROWSERS_PATH", str(tmp_path))
    assert_refused(figure, tmp_path / "vote.gif", RuntimeError, "playwright install chromium")


@pytest.mark.ci
@pytest.mark.parametrize("version", ["", '[ "$1" = --version ] && exit 0'], ids=["at once", "after --version"])
def test_browser_that_cannot_start_is_quoted(figure, tmp_path, monkeypatch, version):
    browser = tmp_path / "chromium"
    browser.write_text(f"#!/bin/sh\n{version}\necho 'libnss3.so: no such file' >&2\nexit 127\n")
    browser.chmod(0o755)
    monkeypatch.setattr(recording, "BROWSERS", [str(browser)])
    monkeypatch.setenv("PLAYWRIGHT_BROWSERS_PATH", str(tmp_path))
    assert_refused(figure, tmp_path / "vote.pdf", RuntimeError, r"chromium doesn't; .*\nlibnss3.so: no such file$")


def test_jupyterlite_is_told_what_works_there(figure, tmp_path, monkeypatch):
    monkeypatch.setattr(sys, "platform", "emscripten")
    assert_refused(figure, tmp_path / "vote.pdf", RuntimeError, r"^(?!.*pip).*JupyterLite.* as \.html")


@pytest.mark.parametrize("method", ["save", "to_html"])
def test_failed_write_leaves_the_old_file(figure, tmp_path, monkeypatch, method):
    def fill_disk(path, data):
        path.write_text("half")
        raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))

    path = tmp_path / "vote.html"
    path.write_text("earlier")
    monkeypatch.setattr(Path, "write_bytes", fill_disk)
    with pytest.raises(OSError, match="No space left.*vote.html"):
        getattr(figure, method)(path)
    assert path.read_text() == "earlier" and list(tmp_path.iterdir()) == [path]


@pytest.mark.parametrize("method", ["save", "to_html"])
def test_tilde_is_the_home_folder(figure, tmp_path, monkeypatch, method):
    monkeypatch.setenv("HOME", str(tmp_path))
    getattr(figure, method)("~/vote.html")
    assert (tmp_path / "vote.html").is_file()


def test_saving_again_keeps_a_link_and_the_permissions(figure, tmp_path):
    path, link = tmp_path / "vote.html", tmp_path / "link.html"
    path.touch(0o600)
    link.symlink_to(path)
    figure.save(link)
    assert link.is_symlink() and path.stat().st_size and path.stat().st_mode & 0o777 == 0o600


def test_missing_folder_is_reported_before_recording(figure, tmp_path):
    with pytest.raises(FileNotFoundError, match="create it first"):
        figure.save(tmp_path / "slides" / "vote.gif")
