"""Sphinx keeps the text of an author's theorems and glossary entries."""

import re
from pathlib import Path

import nbformat
import pytest
from book_links import convert_glossary, convert_links

from tests.tools.small_book import build_page
from tools.notebooks import METADATA

pytestmark = pytest.mark.ci

# Like sphinx-proof and sphinx-exercise, this extension puts a box's text in a section that has no title.
THEOREMS = """
from docutils import nodes
from sphinx.util.docutils import SphinxDirective

class Theorem(SphinxDirective):
    has_content = True

    def run(self):
        body = nodes.section("", *self.parse_content_to_nodes(), ids=["theorem-content"])
        return [nodes.admonition("", nodes.title(text="Theorem"), body)]

def setup(app):
    app.add_directive("theorem", Theorem)
"""


def build(folder: Path, markdown: str, *extensions: str) -> str:
    cell = nbformat.v4.new_markdown_cell(f"# Title\n\n{markdown}")
    nbformat.write(nbformat.v4.new_notebook(cells=[cell], metadata=METADATA), folder / "index.ipynb")
    html, warnings = build_page(folder, *extensions)
    assert not warnings
    return html


def test_theorem_is_indexed_with_the_section_around_it(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "theorems.py").write_text(THEOREMS, encoding="utf-8")
    monkeypatch.syspath_prepend(tmp_path)
    build(tmp_path, "```{theorem}\nAny two zebra herds overlap.\n```", "theorems", "book_search")
    index = (tmp_path / "_build/html/searchindex.js").read_text(encoding="utf-8")
    assert "zebra" in index and "index#title" in index and "theorem-content" not in index


def test_glossary_heading_keeps_its_colon_and_can_be_linked_to(tmp_path: Path) -> None:
    link = convert_links("[ratio](glossary.md#read-:-write)", {}, {"read-:-write": "read : write"})
    html = build(tmp_path, convert_glossary(f"{link}\n\n### read : write\n\nOne.\n\n### `a : b` : c\n\nTwo."))
    terms = [re.sub("<.*?>|¶", "", term).split() for term in re.findall("<dt.*?</dt>", html)]
    assert terms == [["read", ":", "write"], ["a", ":", "b", ":", "c"]]
    assert 'class="reference internal" href="#term-read-write"' in html
