"""Code that is shown to readers imports only public names."""

import ast
import re
from importlib import import_module
from pathlib import Path

from consensus_book import exercises

PUBLIC_PACKAGE = re.compile(r"consensus_(lab|book)(\.\w+|\.protocols\.(voting|paxos|replication|raft))?")


def test_code_shown_to_readers_imports_public_names():
    paths = [
        path
        for name in ("starters", "solutions", "templates")
        for path in Path(exercises.__file__).parent.rglob(f"{name}/*.py")
    ]
    assert paths
    for path in paths:
        for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
            if isinstance(node, ast.ImportFrom):
                assert PUBLIC_PACKAGE.fullmatch(node.module), path
                assert {alias.name for alias in node.names} <= set(import_module(node.module).__all__), path
