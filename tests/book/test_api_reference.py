"""The API reference lists every public name."""

import re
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
