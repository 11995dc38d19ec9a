"""A reader's edit of an open cell reaches the cells below it, and doesn't break them."""

import ast

import nbformat
import pytest

from consensus_book.catalog import LISTINGS
from consensus_lab.model.notebook.precompute import PRECOMPUTE_VARIABLE
from tests.book.edits import draw, find_cell, list_code_cells
from tests.book.variables import PAGES, find_dependencies, read_cells
from tools.cells import run_cell
from tools.notebooks import run

CHAPTERS = sorted({listing.chapter for listing in LISTINGS.values()})


def is_hidden(cell):
    return cell.metadata.get("jupyter", {}).get("source_hidden", False)


@pytest.mark.parametrize("page", CHAPTERS)
def test_cells_below_a_protocol_use_the_pages_class(page):
    """Nothing below it may name the packaged copy, or a packaged subclass of that."""
    packaged = {}  # what the page's imports are called, and what they are
    defined = set()
    for cell in list_code_cells(page):
        tree = ast.parse(cell.source)
        for node in ast.walk(tree):
            if isinstance(node, ast.ImportFrom):
                exec(ast.unparse(node), packaged)
        for node in ast.walk(tree):
            match node:
                case ast.Name(name) if name not in defined:
                    used = packaged.get(name)
                case ast.Attribute(ast.Name(module), name):
                    used = getattr(packaged.get(module), name, None)
                case _:
                    continue
            stale = defined.intersection(cls.__name__ for cls in getattr(used, "__mro__", ()))
            assert not stale, f"cell {cell.id} of {page} uses {ast.unparse(node)}; build on the page's own {stale}"
        defined |= {node.name for node in tree.body if isinstance(node, ast.ClassDef)}


@pytest.mark.parametrize("page", PAGES)
def test_hidden_cells_check_claims_only_for_the_book(page):
    for cell in filter(is_hidden, list_code_cells(page)):
        if "assert " in cell.source:
            *imports, last = ast.parse(cell.source).body
            is_guarded = isinstance(last, ast.If) and ast.unparse(last.test) == "CHECK_CLAIMS"
            assert is_guarded and all(isinstance(node, ast.ImportFrom) for node in imports), (
                f"cell {cell.id} of {page} would check a reader's edit; put its code under `if CHECK_CLAIMS:`"
            )


@pytest.mark.ci
def test_books_kernel_checks_claims(tmp_path):
    cell = nbformat.v4.new_code_cell("from consensus_book.claims import CHECK_CLAIMS\nCHECK_CLAIMS")
    run(nbformat.v4.new_notebook(cells=[cell]), tmp_path)
    assert cell.outputs[0].data["text/plain"] == "True"


@pytest.mark.ci
@pytest.mark.parametrize(
    ("page", "title", "old", "new", "step"),
    [
        ("02_voting", "C is asleep", "self.broadcast(Voted(value))", "self.send(sender, Voted(value))", "→ C Voted"),
        ("05a_raft_rules", "Repairing a log", "return theirs >= mine", "return theirs > mine", ""),
    ],
)
def test_figure_says_where_its_script_stops_fitting(page, title, old, new, step):
    about = draw(page, title, (old, new)).payload["about"]
    assert "The script stops fitting at step" in about and step in about


def show(page, last, *edits):
    """Return the text that a cell shows, after running what it needs with each (old, new) edit."""
    cells = list_code_cells(page)
    for old, new in edits:
        cell = cells[find_cell(page, cells, old)]
        cell.source = cell.source.replace(old, new, 1)
    index = find_cell(page, cells, last)
    namespace = {"__name__": "__main__"}
    needed = [*find_dependencies(cells[index].source, cells[:index]), cells[index]]
    return [run_cell(cell.source, cell.id, namespace) for cell in needed][-1]._render_output()["text/html"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("page", "last", "old", "new"),
    [
        ("01_consensus", "Experiment(crash_one", "self.send(max(self.nodes)", "self.send(min(self.nodes)"),
        ("01_consensus", "Experiment(downtime", '"Minutes down per year": chance * 365', '"Minutes a day": chance'),
        ("02_voting", "Experiment(try_timeout", "range(100)", "range(30)"),
        ("04_paxos", "Experiment(backoff", "self.broadcast(Decided(self.proposal))", "pass"),
    ],
)
def test_experiment_follows_an_edit(page, last, old, new):
    edited = show(page, last, (old, new))
    assert edited != show(page, last) and "There is no plot" not in edited


@pytest.mark.slow
@pytest.mark.parametrize(
    ("page", "old", "new"),
    [
        ("02_voting", "self.broadcast(Voted(value))", "self.send(sender, Voted(value))"),
        ("02_voting", '"Splits, all up (%)"', '"Ties, all up (%)"'),
        ("03_flp", 'can_decide("red") & can_decide("blue")', 'can_decide("red") | can_decide("blue")'),
        ("05a_raft_rules", "len(self.replicas(index)) >= self.majority", "False"),
        ("05b_building_on_the_log", "token >= self.highest_token", "True"),
    ],
)
def test_run_all_finishes_after_an_edit(page, old, new, tmp_path):
    cells = read_cells(page)
    [cell] = [cell for cell in cells if cell.cell_type == "code" and not is_hidden(cell) and old in cell.source]
    cell.source = cell.source.replace(old, new)
    as_a_reader = nbformat.v4.new_code_cell(f"import os\ndel os.environ[{PRECOMPUTE_VARIABLE!r}]")
    run(nbformat.v4.new_notebook(cells=[as_a_reader, *cells]), tmp_path)
    code = [cell for cell in cells if cell.cell_type == "code"]
    assert [cell.execution_count for cell in code] == list(range(2, len(code) + 2))
