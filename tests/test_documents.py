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
    missing = []
    for path, anchor in re.findall(r"\]\(([^)#:]*)(?:#([^)]+))?\)", document.read_text(encoding="utf-8")):
        target = document.parent / path if path else document
        if not target.exists() or (anchor and target.suffix == ".md" and anchor not in list_anchors(target)):
            missing.append(f"{path}#{anchor}".removesuffix("#"))
    assert not missing, f"{document.name} links to {missing}, which must exist; update or remove each link"


def list_anchors(document):
    headings = re.findall(r"^#+ (.*)", document.read_text(encoding="utf-8"), re.MULTILINE)
    return [re.sub(r"[^\w -]", "", heading).lower().replace(" ", "-") for heading in headings]


def test_readme_links_to_every_page():
    readme = (ROOT / "README.md").read_text(encoding="utf-8")
    missing = [path.name for path in DOCUMENTS if f"({path.relative_to(ROOT).as_posix()})" not in readme]
    assert not missing, f"add {missing} to the table in README.md"


def test_tests_named_for_the_private_apis_exist():
    page = (ROOT / "docs/private_apis.md").read_text(encoding="utf-8")
    tests = re.findall(r"\[`(test_\w+)`\]\(\.\./(\S+?)\)", page)
    assert tests
    assert [name for name, path in tests if f"def {name}(" not in (ROOT / path).read_text(encoding="utf-8")] == []
