"""Paths and links in the developer documentation exist."""

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parent.parent
DOCUMENTS = [ROOT / "CONTRIBUTING.md", *sorted(ROOT.glob("docs/**/*.md"))]
BASE_DIRS = (ROOT, ROOT / "consensus_lab", ROOT / "consensus_lab/protocols", ROOT / "book/src/consensus_book")


@pytest.mark.parametrize("document", DOCUMENTS, ids=lambda path: path.name)
def test_mentioned_paths_exist(document):
    paths = re.findall(r"`([a-z_./-]+/[a-z0-9_./-]*)`", document.read_text(encoding="utf-8"))
    # What Git ignores is generated, so a new clone doesn't have it.
    generated = tuple(line.strip("/") for line in (ROOT / ".gitignore").read_text(encoding="utf-8").split())
    sources = [path for path in paths if not path.startswith(generated)]
    missing = [path for path in sources if not any((base / path).exists() for base in BASE_DIRS)]
    assert not missing, f"{document.name} mentions {missing}, which must exist; update or remove each mention"


@pytest.mark.parametrize("document", [ROOT / "README.md", *DOCUMENTS], ids=lambda path: path.name)
def test_relative_links_resolve(document):
    links = re.findall(r"\]\(([^)#:]+)\)", document.read_text(encoding="utf-8"))
    missing = [path for path in links if not (document.parent / path).exists()]
    assert not missing, f"{document.name} links to {missing}, which must exist; update or remove each link"


def test_tests_named_in_the_architecture_overview_exist():
    overview = (ROOT / "docs/architecture.md").read_text(encoding="utf-8")
    tests = re.findall(r"\[`(test_\w+)`\]\(\.\./(\S+?)\)", overview)
    assert tests
    assert [name for name, path in tests if f"def {name}(" not in (ROOT / path).read_text(encoding="utf-8")] == []
