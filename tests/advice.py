"""When a test of what a page says or does fails, name the page and the test's file, since one of them has to change."""

import inspect
import re

import pytest

from tests.house_style import DOCUMENTS, HOUSE_PAGES
from tools.cache import ROOT

FOLDERS = [ROOT / "tests" / name for name in ("book", "e2e", "jupyterlab")]


def find_pages(text):
    """Return the pages that some code or a test's ID names.

    >>> [path.name for path in find_pages('test_x[references] goto(f"{site}/book/glossary.html")')]
    ['glossary.md', 'references.md']
    """
    words = {word.removeprefix("book/") for word in re.findall(r'(?:["[-]|\}/)([\w/]+)(?=["\]-]|\.html|\.ipynb)', text)}
    return [path for path, document in zip(HOUSE_PAGES, DOCUMENTS) if document.removeprefix("book/") in words]


def read_test(item):
    """Return a test's ID and source, and the source of the fixtures and helpers that it takes from its own file."""
    names = [item.originalname, *item.fixturenames, *item.function.__code__.co_names]
    values = [inspect.unwrap(vars(item.module).get(name)) for name in names]
    own = [value for value in values if inspect.isfunction(value) and value.__module__ == item.module.__name__]
    return "\n".join([item.name, *map(inspect.getsource, own)])


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item):
    report = yield
    if not (report.failed and isinstance(item, pytest.Function) and item.path.parent in FOLDERS):
        return report
    if pages := find_pages(read_test(item)):
        names = " or ".join(str(path.relative_to(ROOT)) for path in pages)
        advice = (
            f"If you edited {names}, and the message above gives no fix: run `make notebooks`, and check that the "
            f"page's claims are still true. Then update {item.originalname} in {item.path.relative_to(ROOT)} to match."
        )
        report.sections.append(("What to do", advice))
    return report
