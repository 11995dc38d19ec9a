"""The pages that a notebook reader sees need no Markdown extension, and the book still links them."""

import os
import re
from functools import cache
from unittest.mock import Mock, call, patch

import nbformat
import pybtex.plugin
import pytest

from book._extensions import book_links
from book._extensions.book_links import convert_glossary, convert_links
from tests.house_style import HOUSE_NOTEBOOKS, HOUSE_PAGES
from tools.cache import ROOT

MYST = re.compile(
    r"""\{[\w:-]+\}`                # role
    | ^\s*(:{3,}|[`~]{3,}\s*\{)     # directive
    | ^\(.+\)=$                     # target
    | ^(%|\+\+\+|:\ )               # comment, block break or definition
    | \{\{.+\}\}                    # substitution
    | [])`]\{[.\#]                  # inline attributes
    | (?<![\w\]])\[\]\(             # link whose text Sphinx fills in
    | \]\((?!https?:)\w+:           # custom URL scheme
    """,
    re.MULTILINE | re.VERBOSE,
)
CODE = re.compile(r"^```\w*\n.*?^```$", re.MULTILINE | re.DOTALL)
START = "> **To start, choose Run ▸ Run All Cells.**"


@cache
def read_markdown(path):
    """Return a page's Markdown, without its code blocks."""
    if path.suffix == ".md":
        return CODE.sub("", path.read_text(encoding="utf-8"))
    cells = nbformat.read(path, as_version=4).cells
    return CODE.sub("", "\n\n".join(cell.source for cell in cells if cell.cell_type == "markdown"))


def find_local_links(path):
    """Return the target and fragment of each link from a page to a file."""
    prose = re.sub(r"`[^`\n]*`", "", read_markdown(path))
    links = re.findall(r"\]\((?!https?:)([^)#]*)#?([^)]*)\)", prose)
    return [((path.parent / target).resolve() if target else path, fragment) for target, fragment in links]


LINKED = {target for path in HOUSE_NOTEBOOKS for target, _ in find_local_links(path)}
READ_IN_JUPYTER = [path for path in HOUSE_PAGES if path.suffix == ".ipynb" or path in LINKED]


@pytest.mark.parametrize(
    "text",
    ["{cite:p}`a`", "a {term}`b`", ":::{note}", "```{note}", "(a)=", "% a", "{{ a }}", "[](a.md)", "[a](repo:b)"],
)
def test_myst_is_recognized(text):
    assert MYST.search(CODE.sub("", f"Text\n\n{text}\n"))


@pytest.mark.parametrize("path", READ_IN_JUPYTER, ids=lambda path: path.stem)
def test_page_has_no_myst(path):
    found = [match[0] for match in MYST.finditer(read_markdown(path))]
    assert not found, f"JupyterLab can't show the MyST {found} in {path.relative_to(ROOT)}; write plain Markdown"


@pytest.mark.parametrize("path", HOUSE_PAGES, ids=lambda path: path.stem)
def test_links_work_in_jupyterlab(path):
    problems = []
    for target, fragment in find_local_links(path):
        link = os.path.relpath(target, path.parent)
        if not (target.is_file() and target.is_relative_to(ROOT)):
            problems.append(f"links to {link}, which isn't a file of the repository; update or remove the link")
        # JupyterLab has no suggested edits, so such a link only opens the notebook. A browser test follows it.
        elif fragment and not fragment.startswith("edit=") and path in READ_IN_JUPYTER:
            headings = [title.replace(" ", "-") for title in re.findall(r"(?m)^#+ (.+)", read_markdown(target))]
            if fragment not in headings:
                problems.append(f"links to {link}#{fragment}, which isn't a heading; end the link in one of {headings}")
    if problems:
        pytest.fail("\n".join(f"{path.relative_to(ROOT)} {problem}" for problem in problems), pytrace=False)


@pytest.mark.parametrize("path", HOUSE_NOTEBOOKS, ids=lambda path: path.stem)
def test_notebook_says_what_to_run_and_shows_its_imports(path):
    cells = nbformat.read(path, as_version=4).cells
    imports = next((cell for cell in cells if cell.cell_type == "code"), None)
    assert imports and "import " in imports.source and "jupyter" not in imports.metadata, (
        f"the first code cell of {path.name} must have its imports; move them there, and expand the cell"
    )
    assert cells[1:] and cells[1].source.startswith(START) and cells[1].metadata == {"tags": ["remove-cell"]}, (
        f"the second cell of {path.name} must start with {START!r}; add that, with only the tag remove-cell"
    )
    assert "pip install" in cells[1].source, f"the second cell of {path.name} must say what a download needs installed"


@pytest.mark.parametrize(
    ("plain", "myst"),
    [
        ("[[Lamport, 2001](https://a); [Fischer et al., n.d.](https://b)]", "{cite:p}`lamport2001,fischer1985`"),
        ("[Fischer, Lynch and Paterson (1985)](https://b) showed", "{cite:t}`fischer1985` showed"),
        ("[[see Lamport, 2001](https://a)]", "[[see Lamport, 2001](https://a)]"),
        ("[Paxos made simple (2001)](https://a)", "[Paxos made simple (2001)](https://a)"),
        ('[CAP](#CAP "A title")', '[CAP](#cap "A title")'),
        ("calls[0](  # A comment.\n)", "calls[0](  # A comment.\n)"),
        ("[ties](../glossary.md#split-vote)", "{term}`ties <split vote>`"),
        ("[names](glossary.md#What-the-papers-say)", "[names](glossary.md#what-the-papers-say)"),
        ("[CAP](log.ipynb#FLP-vs.-CAP?)", "[CAP](log.ipynb#flp-vs-cap)"),
        ("[the paper](https://a#B)", "[the paper](https://a#B)"),
    ],
)
def test_plain_links_become_myst(plain, myst):
    keys = {"https://a": "lamport2001", "https://b": "fischer1985"}
    assert convert_links(plain, keys, {"split-vote": "split vote"}) == myst


def test_unknown_citation_is_an_error():
    link = "[[A, 2001](https://a)]"
    with patch("book._extensions.book_links.logger") as logger:
        assert convert_links(link, {}, {}) == link
    (message,) = logger.error.call_args.args
    assert "references.bib" in message


@pytest.mark.parametrize(("plain", "myst"), [
    ("### a\n### b\n\nOne.\n\n### c\nTwo.", "```{glossary}\n\na\nb\n  One.\n\nc\n  Two.\n\n```\n"),
    ("### a\n\nOne,\ntwo.\n\n- Three.\n", "```{glossary}\n\na\n  One,\n  two.\n\n  - Three.\n\n```\n"),
    ("### a\n\n```\n### b\n```\n", "````{glossary}\n\na\n  ```\n  ### b\n  ```\n\n````\n"),
    ("Before\n### a\n## B\nAmid\n### c", "Before\n```{glossary}\n\na\n```\n\n## B\nAmid\n```{glossary}\n\nc\n```\n"),
    ("# No terms\n\nYet.\n", "# No terms\n\nYet.\n"),
])  # fmt: skip
def test_glossary_keeps_all_of_its_text(plain, myst):
    assert convert_glossary(plain) == myst


def test_pybtex_finds_its_plugins_through_the_cache(monkeypatch):
    scan = Mock(wraps=pybtex.plugin.entry_points)
    monkeypatch.setattr(pybtex.plugin, "entry_points", scan)
    book_links.setup(Mock())
    for _ in range(2):
        pybtex.plugin.find_plugin("pybtex.style.names", "plain")
    assert scan.call_args_list.count(call(group="pybtex.style.names", name="plain")) == 1
