"""What `Figure.save` does without a browser. tests/e2e/test_export.py covers the images."""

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
    monkeypatch.setattr(recording, "find_chromium", lambda playwright: None)
    assert_refused(figure, tmp_path / "vote.gif", RuntimeError, "playwright install chromium")


def test_missing_folder_is_reported_before_recording(figure, tmp_path):
    with pytest.raises(FileNotFoundError, match="create it first"):
        figure.save(tmp_path / "slides" / "vote.gif")
