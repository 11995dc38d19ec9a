"""The bibliography lists only what the pages cite."""

import re

import yaml

from book._extensions.book_links import BOOK, read_citation_keys


def list_pages(item):
    """Yield every file named in a part of the table of contents."""
    for key, value in item.items():
        if key in ("root", "file"):
            yield from BOOK.parent.glob(f"{value}*")
        elif isinstance(value, list):
            for child in value:
                yield from list_pages(child)


def test_every_entry_is_cited():
    pages = list_pages(yaml.safe_load((BOOK.parent / "_toc.yml").read_text(encoding="utf-8")))
    text = "".join(page.read_text(encoding="utf-8") for page in pages if page.suffix in (".md", ".ipynb"))
    roles = re.findall(r"\{cite[\w:]*\}`([^`]+)`", text)  # An author's own page may use MyST.
    cited = {key.strip() for role in roles for key in role.split(",")}
    unused = [key for url, key in read_citation_keys().items() if f"({url})" not in text and key not in cited]
    assert not unused, f"no page cites {', '.join(unused)}; delete each entry from book/references.bib, or cite it"
