"""The API reference lists every public name."""

import re
import subprocess
import sys
from importlib import import_module

import pytest

from tools.notebooks import BOOK

SUFFIXES = "", *".checker .runtime .simulation .viz .widgets".split()


def find_documented_objects():
    for path in (BOOK / "reference" / "api").glob("*.md"):
        for module, block in re.findall(r"currentmodule:: (\S+)([^`]*)", path.read_text(encoding="utf-8")):
            for name in re.findall(r"(?:auto\w+|data):: (\w+)", block):
                yield getattr(import_module(module), name)


@pytest.mark.parametrize("suffix", SUFFIXES)
def test_exports_are_documented(suffix):
    package, documented = import_module(f"consensus_lab{suffix}"), list(find_documented_objects())
    assert [name for name in package.__all__ if getattr(package, name) not in documented] == []


@pytest.mark.parametrize("suffix", ["", ".paxos", ".raft", ".voting"])
def test_protocols_and_their_messages_are_listed(suffix):
    page = (BOOK / "reference" / "api" / "protocols.md").read_text(encoding="utf-8")
    listed = re.findall(r"(?::: |`)(\w+)", page)
    assert set(import_module(f"consensus_lab.protocols{suffix}").__all__) <= set(listed)


@pytest.mark.ci
def test_first_page_example_finds_a_split_vote(tmp_path):
    page = (BOOK / "reference" / "api.md").read_text(encoding="utf-8")
    [code] = re.findall(r"```python\n([^`]*)```", page)
    output = subprocess.check_output([sys.executable, "-X", "utf8", "-c", code], cwd=tmp_path, encoding="utf-8")
    results = re.findall(r"^(\w+) +(holds|VIOLATED)", output, re.MULTILINE)
    assert results == [("Agreement", "holds"), ("Validity", "holds"), ("Termination", "VIOLATED")]
    assert (tmp_path / "split_vote.html").is_file()
