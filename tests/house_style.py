"""The pages that the tests check, which ``house_style.toml`` lists. An author's other pages only have to run and build.

A test that goes through the book's pages takes them from here, and never from the folder or from ``_toc.yml``.
"""

import tomllib

from tools.cache import ROOT
from tools.repository import read_config

TITLE = read_config()["title"]
LISTED = tomllib.loads((ROOT / "house_style.toml").read_text(encoding="utf-8"))["extend-include"]
HOUSE_PAGES = [ROOT / name for name in LISTED if (ROOT / name).is_file()]  # One test reports those that are missing.
HOUSE_NOTEBOOKS = sorted(path for path in HOUSE_PAGES if path.suffix == ".ipynb")
# Their names in Sphinx, such as "book/glossary", in the order of the list.
DOCUMENTS = [path.relative_to(ROOT).with_suffix("").as_posix() for path in HOUSE_PAGES]


def is_unchecked(path):
    """Return whether a file of the repository is a page that hasn't opted in, or a saved figure that one embeds."""
    is_among_pages = path.is_relative_to(ROOT / "book") and not path.is_relative_to(ROOT / "book" / "src")
    return is_among_pages and path.suffix in (".html", ".ipynb", ".md") and path not in HOUSE_PAGES
