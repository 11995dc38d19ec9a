"""A class that a chapter lists has the same fields and handlers as the library's, which other figures run."""

import ast
import difflib
import inspect
import os
import re
import textwrap

import pytest

from consensus_book import catalog
from consensus_book.chapters.voting import Failover
from consensus_book.protocols import BenOr, Report, Suggest
from consensus_lab import protocols
from consensus_lab.protocols import voting
from consensus_lab.protocols.voting.rotating import Adopt, Adopted, Decision, Estimate, InRound
from tests.book.variables import find_globals, read_cells, read_payloads
from tools.printed import CHAPTERS

LISTINGS = {  # page -> the library's versions of the classes that it lists
    "01_consensus": [voting.Initialize, voting.Final, protocols.Coordinator, Failover],
    "02_voting": [voting.VoteFor, voting.Voted, protocols.MajorityVote, protocols.TieBreakVote],
    "03_flp": [InRound, Estimate, Adopt, Adopted, Decision, protocols.RotatingCoordinator],
    "deeper/around_flp": [Report, Suggest, BenOr],
}
DISPLAY_ATTRIBUTES = {"caption", "label", "card_fields", "format_field"}  # these only affect how a run is shown
COLLAPSED_CODE = re.compile(r"```python\n([^`]*)```\s*</details>")


def find_listing(page, name):
    """Return the syntax tree of the class that a page lists under a name."""
    cells = read_cells(page)
    sources = [cell.source for cell in cells if cell.cell_type == "code"]
    sources += [code for cell in cells for code in COLLAPSED_CODE.findall(cell.source)]
    statements = [item for source in sources for item in ast.parse(source).body]
    listings = [item for item in statements if isinstance(item, ast.ClassDef) and item.name == name]
    assert len(listings) == 1, f"book/{page}.ipynb must define {name} once; restore it, or update LISTINGS in this file"
    return listings[0]


def assert_same_code(page, listed, original, lines):
    """Compare a page's lines with those of `original`, which is a class or a method, and fail with a diff."""
    page_file, file = f"book/{page}.ipynb", os.path.relpath(inspect.getfile(original))
    if diff := "\n".join(difflib.unified_diff(lines, listed, file, page_file, lineterm="")):
        raise AssertionError(
            f"{original.__qualname__} must have the same code in {page_file} and in {file}; make the same edit in "
            f"both, and run `make notebooks` for the other pages that show it\n{diff}"
        )


def read_visible_text(page, end=None):
    """Return the prose and code that a reader can see or expand, before the cell at index `end`."""
    hidden = {"remove-cell", "remove-input"}
    cells = read_cells(page)[:end]
    return "\n".join(cell.source for cell in cells if hidden.isdisjoint(cell.metadata.get("tags", ())))


def list_quoted_lines(figure):
    """Yield the line that a figure's strip centers on, for each step that it plays and each key moment."""
    for entry, narrations in zip(figure["entries"], figure["moments"], strict=True):
        for scene, moments in zip(entry["seeds"][0], narrations, strict=True):
            code, steps = [text for _, text in scene["code"]], scene["steps"]
            played = steps[max(moments[0]["k"] - 1, 0) : moments[-1]["k"]]
            yield from (code[step["line"]] for step in played if "line" in step)
            for moment in moments:
                if part := moment["focus"].get("line"):
                    yield from (code[row] for row, *_ in steps[moment["k"] - 1]["lines"] if part in code[row])


def normalize(tree):
    """Return a class's lines without comments, docstrings, field types and display attributes."""
    lines = [ast.unparse(base) for base in tree.bases]
    for item in tree.body[bool(ast.get_docstring(tree)) :]:
        match item:
            case ast.Assign(targets=[ast.Name(name)]) | ast.FunctionDef(name) if name in DISPLAY_ATTRIBUTES:
                continue
            case ast.AnnAssign():
                item.annotation = ast.Name("object")
            case ast.FunctionDef() if ast.get_docstring(item):
                del item.body[0]
        lines += ast.unparse(item).splitlines()
    return lines


@pytest.mark.parametrize(("page", "cls"), [(page, cls) for page, classes in LISTINGS.items() for cls in classes])
def test_listing_matches_library(page, cls):
    (library,) = ast.parse(textwrap.dedent(inspect.getsource(cls))).body
    assert_same_code(page, normalize(find_listing(page, cls.__name__)), cls, normalize(library))


def test_printed_methods_match_raft():
    (excerpt,) = re.findall(r"```python\n(.*?)```", read_visible_text("05a_raft_rules"), re.DOTALL)
    assert textwrap.indent(excerpt, " " * 8) in inspect.getsource(protocols.Raft), (
        f"the excerpt in book/05a_raft_rules.ipynb must be in {inspect.getfile(protocols.Raft)}; edit both alike"
    )
    for method in (*find_listing("05a_raft_rules", "Voter").body, *find_listing("05a_raft_rules", "Follower").body):
        original = getattr(protocols.Raft, method.name)
        (library,) = ast.parse(textwrap.dedent(inspect.getsource(original))).body
        del library.body[: bool(ast.get_docstring(library))]
        assert_same_code(
            "05a_raft_rules", ast.unparse(method).splitlines(), original, ast.unparse(library).splitlines()
        )


def test_code_strips_quote_only_lines_that_the_reader_has_met():
    def squeeze(code):
        return re.sub(r"[\s()]|#.*", "", code)  # A page may wrap a long line, or explain it.

    quoted = {
        (page, index, line)
        for page in CHAPTERS
        for index, cell in enumerate(read_cells(page))
        for figure in read_payloads([cell], "figure")
        if figure["code"]
        for line in list_quoted_lines(figure)
    }
    assert quoted
    unmet = {(page, line) for page, i, line in quoted if squeeze(line) not in squeeze(read_visible_text(page, i))}
    assert not unmet, (
        f"a figure must quote only code that its page has shown, got {sorted(unmet)}; if you edited a listing, make "
        "the same edit in the class that the figure runs, and run `make notebooks`; otherwise pass code=False"
    )


@pytest.mark.parametrize("page", CHAPTERS)
def test_every_protocol_is_editable_and_later_cells_use_it(page):
    cells = [cell for cell in read_cells(page) if cell.cell_type == "code"]
    node_classes, listed = {"Node", "Raft"}, set()
    for index, cell in enumerate(cells):
        for item in [] if cell.metadata.get("tags") else ast.parse(cell.source).body:
            has_code = isinstance(item, ast.ClassDef) and any(isinstance(part, ast.FunctionDef) for part in item.body)
            if has_code and {*map(ast.unparse, item.bases)} & (node_classes | listed):
                listed.add(item.name)
                for later in cells[index + 1 :]:
                    _, defined = find_globals(later.source)
                    assert item.name not in defined, (
                        f"later cells must use the page's own {item.name}, but cell [{later.execution_count}] "
                        "replaces it; remove that import or definition"
                    )
    assert listed == {name for name, listing in catalog.LISTINGS.items() if listing.chapter == page}, (
        f"each protocol in book/{page}.ipynb must have a Listing; add or remove one in the chapter's listings.py"
    )
