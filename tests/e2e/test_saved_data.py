"""A link and a browser's answers, which the book of commit 23cab2dd wrote, still open. Never regenerate them."""

import base64
import json
import zlib
from collections.abc import Callable
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from consensus_book.widgets import Predict, Quiz
from consensus_lab.widgets.base import BaseWidget
from tests.browser import load_page
from tests.e2e.sharing import copy_link

# The last step of a fork of the figure "Red is chosen", in which the reader has crashed C.
LINK = Path(__file__).with_name("saved_link.txt").read_text(encoding="utf-8").strip()
STORAGE = json.loads((Path(__file__).parents[1] / "book_package" / "saved_answers.json").read_text(encoding="utf-8"))


def read_events(link: str) -> list[object]:
    _, _, rest = link.partition("&data=1.")
    data, _, _ = rest.partition("&")
    return json.loads(zlib.decompress(base64.urlsafe_b64decode(f"{data}==")))["events"]


def test_saved_link_opens_its_whole_run_at_its_step(site: str, new_page: Callable[..., Page]) -> None:
    page = new_page(reduced_motion="reduce")
    load_page(page, f"{site}/{LINK}")
    figure = page.locator("[data-widget=figure]", has=page.get_by_role("button", name="Back to the original run"))
    fork = figure.locator(".cl-pane").first
    expect(fork.locator(".node[data-state=decided]")).to_have_count(4)
    expect(fork.get_by_label("C: crashed")).to_be_in_viewport()
    copied = copy_link(page, "Copy link to this step", scope=figure)
    last_step = int(figure.locator(".cl-track input").get_attribute("max")) + 1
    assert f"#figure=red-is-chosen&step={last_step}&event={len(read_events(LINK))}&fork=11&" in copied
    assert read_events(copied) == read_events(LINK)


@pytest.mark.parametrize(
    ("create", "feedback"),
    [(Quiz, "7 of 10 right."), (lambda: Predict("two-clicks"), "Right"), (lambda: Predict("any-rule"), "Wrong")],
    ids=["quiz", "right prediction", "wrong prediction"],
)
def test_saved_answers_are_shown(show: Callable[..., Page], create: Callable[[], BaseWidget], feedback: str) -> None:
    page = show(create(), request="null")
    page.evaluate("storage => Object.assign(localStorage, storage)", STORAGE)
    page.reload()
    expect(page.locator(".cl-feedback")).to_contain_text(feedback)
