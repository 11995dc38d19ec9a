"""Read the listings from the notebooks, and check them as the page does."""

import json
import re
from functools import cache
from pathlib import Path

import nbformat

from consensus_book.handlers import handle_request_json
from consensus_book.listings import LISTINGS, Suggestion

BOOK = Path(__file__).parents[3] / "book"


@cache
def read_listing(name):
    """Return the source of the cell that defines a listing's class."""
    cells = nbformat.read(BOOK / f"{LISTINGS[name].chapter}.ipynb", as_version=4).cells
    (source,) = (c.source for c in cells if c.cell_type == "code" and re.search(rf"^class {name}\(", c.source, re.M))
    return source


def edit_listing(name, old="", new=""):
    return Suggestion("", old, new).apply(read_listing(name)) if old else read_listing(name)


def send(request):
    return json.loads(handle_request_json(json.dumps(request)))


@cache
def check_listing(name, old="", new=""):
    """Return the result of Check after replacing `old` with `new`. Callers share it, so they must not change it."""
    code, original = edit_listing(name, old, new), read_listing(name)
    return send({"type": "check", "exercise": name, "code": code, "original": original, "seconds": None})["check"]
