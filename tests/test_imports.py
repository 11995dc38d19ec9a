"""Import rules that import-linter doesn't cover. The layers are defined in pyproject.toml."""

import ast
import importlib
import re
from graphlib import TopologicalSorter

import grimp
import nbformat
import pytest

from tests.house_style import HOUSE_NOTEBOOKS
from tools.notebooks import BOOK

PUBLIC_MODULE = re.compile(
    r"consensus_(lab|book)(\.\w+|\.protocols\.(voting|paxos|replication|raft)|\.protocols\.raft_extensions|\.chapters\..+)?"
)
# The attributes through which the model's classes share their representation with the checker and the simulator.
PRIVATE_ATTRIBUTES = {
    "derive", "explain_disabled", "list_non_faults", "list_starts", "local", "local_states", "pending_events", "memo",
    "sort_key", "space", "trace", "vector", "with_messages",
}  # fmt: skip
OUTSIDE_THE_CORE = [
    "benchmarks", "book/src", "consensus_lab/protocols", "consensus_lab/runtime", "consensus_lab/viz",
    "consensus_lab/widgets", "tests", "tools",
]  # fmt: skip


@pytest.fixture(scope="module")
def graph():
    return grimp.build_graph("consensus_lab", "consensus_book", cache_dir=None)


def test_no_import_cycle(graph):
    """Imports that are only for type checking count too."""
    imports = {module: graph.find_modules_directly_imported_by(module) for module in graph.modules}
    TopologicalSorter(imports).prepare()  # Raises CycleError.


def test_exports_exist_and_do_not_shadow_submodules(graph):
    for name in filter(graph.find_children, graph.modules):
        package = importlib.import_module(name)
        for export in getattr(package, "__all__", ()):
            assert hasattr(package, export)
            assert f"{name}.{export}" not in graph.modules


@pytest.mark.parametrize("path", HOUSE_NOTEBOOKS, ids=lambda path: path.stem)
def test_book_imports_only_public_names(path):
    cells = [cell.source for cell in nbformat.read(path, as_version=4).cells if cell.cell_type == "code"]
    code = re.sub(r"^[%!]", "#", "\n".join(cells), flags=re.MULTILINE)
    advice = f"{path.name} must use only public names; import them from a package whose __all__ has them"
    for node in ast.walk(ast.parse(code)):
        if isinstance(node, ast.ImportFrom) and node.module.startswith("consensus_"):
            assert PUBLIC_MODULE.fullmatch(node.module), advice
            names = {alias.name for alias in node.names}
            if node.module == "consensus_lab" and "protocols" in names:  # check the names used through it instead
                names.remove("protocols")
                used = set(re.findall(r"(?<![.\w])protocols\.(\w+)", code))
                assert used <= set(importlib.import_module("consensus_lab.protocols").__all__), advice
            assert names <= set(importlib.import_module(node.module).__all__), advice


def find_private_uses(code):
    """Yield the line of each use of the core's internals, and of each import from a test file."""
    for node in ast.walk(ast.parse(code)):
        match node:
            case ast.Attribute(attr=name) if name in PRIVATE_ATTRIBUTES:
                yield node.lineno
            case ast.ImportFrom(name) | ast.alias(name) if re.match(r"tests\b.*\.test_", name):
                yield node.lineno


@pytest.mark.ci
@pytest.mark.parametrize("folder", OUTSIDE_THE_CORE)
def test_only_the_core_uses_its_internals(folder):
    paths = (BOOK.parent / folder).rglob("*.py")
    assert [f"{path}:{line}" for path in paths for line in find_private_uses(path.read_bytes())] == []


@pytest.mark.parametrize("code", ["c.local_states", "len(run.last.vector)", "from tests.test_x import y"])
def test_private_use_is_found(code):
    assert list(find_private_uses(code)) == [1]
