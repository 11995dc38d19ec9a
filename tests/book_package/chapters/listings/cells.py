"""Read the listings from the notebooks, and check them as the page does."""

import json
from functools import cache

import pytest
from book_listings import build_payload, read_code

from consensus_book.catalog import LISTINGS
from consensus_book.worker import handle_request_json


@cache
def read_listing(name):
    return read_code(LISTINGS[name])


def read_suggested_results(name):
    """Return the recorded result of each of a listing's suggested edits, which another test checks."""
    return [template["result"] for template in build_payload(LISTINGS[name])["templates"][1:]]


def edit_listing(name, old="", new=""):
    code = read_listing(name)
    if old and code.count(old) != 1:
        pytest.fail(
            f"{old!r} must occur once in {name} in book/{LISTINGS[name].chapter}.ipynb, got {code.count(old)} times; "
            "update its quotation in the chapter's listings.py, or in tests/book_package/chapters/listings/",
            pytrace=False,
        )
    return code.replace(old, new)


def send(request):
    return json.loads(handle_request_json(json.dumps(request)))


@cache
def check_listing(name, old="", new=""):
    """Return the result of Check after replacing `old` with `new`. Callers share it, so they must not change it."""
    code, original = edit_listing(name, old, new), read_listing(name)
    return send({"type": "check", "exercise": name, "code": code, "original": original, "seconds": None})["check"]
