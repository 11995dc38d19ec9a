"""Save a page with the hint and the replay of a result, under a name that any system allows."""

import re
from contextlib import suppress
from html import escape
from pathlib import Path

import consensus_book.widgets  # noqa: F401  registers the bundle that draws a result
from consensus_book.grade.results import Result
from consensus_lab.widgets.base import BaseWidget

MAX_NAME_LENGTH = 50  # characters in each part of a page's path
# What Windows doesn't allow in a file's name: some characters, a space or a dot at the end, and the name of a device.
FORBIDDEN_CHARACTER = re.compile(r'[<>:"/\\|?*\x00-\x1f]|[ .]$')
DEVICE_NAME = re.compile(r"(con|prn|aux|nul|com\d|lpt\d) *(\.|$)", re.IGNORECASE)


class ResultPage(BaseWidget):
    """The editor's result panel, for a result that came from another process."""

    kind = "outcome"
    bundle = "book"

    def __init__(self, title: str, result: Result) -> None:
        self._title = title
        self._result = result
        super().__init__(payload={"result": {**result, "can_resume": False}})

    def __repr__(self) -> str:
        return self._title

    @property
    def fallback_html(self) -> str:
        """The verdict and the hint, as text."""
        paragraphs = self._result["headline"], self._result["why"], self._result.get("hint", "")
        return "".join(f"<p>{escape(text)}</p>" for text in paragraphs)


def to_file_name(text: str) -> str:
    """Return a name that a file or a folder can have on any system."""
    name = FORBIDDEN_CHARACTER.sub("_", text[:MAX_NAME_LENGTH])
    return f"_{name}" if DEVICE_NAME.match(name) else name


def is_page(path: Path) -> bool:
    """Return whether a file is one that `save_page` wrote."""
    with suppress(OSError):
        return f'data-widget="{ResultPage.kind}"'.encode() in path.read_bytes()
    return False


def save_page(path: Path, title: str, result: Result) -> None:
    """Save the page of a result."""
    page = ResultPage(title, result)
    try:
        page.to_html(path)
    finally:
        # ipywidgets keeps every widget until it is closed, and each has its own copy of the scripts.
        page.layout.close()
        page.close()
