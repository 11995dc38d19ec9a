"""Access to what the book's notebooks compute, without running them again in full."""

import os
import re
import symtable
from types import SimpleNamespace

import nbformat
import pytest

from tests.house_style import HOUSE_NOTEBOOKS
from tools.cells import run_cell
from tools.notebooks import BOOK
from tools.payloads import iter_widgets

PAGES = [path.relative_to(BOOK).with_suffix("").as_posix() for path in HOUSE_NOTEBOOKS]
EXERCISE = re.compile(r'^Exercise\("(\w+)"\)$', re.MULTILINE)
WIDGETS = "Exercise", "Experiment", "Figure", "Predict"


def read_cells(page):
    if not (BOOK / f"{page}.ipynb").exists():
        test = os.environ.get("PYTEST_CURRENT_TEST", "the test").partition(" (")[0]
        fix = f"if you renamed the page, update its name in {test}, and if you removed it, delete that test"
        pytest.fail(f"book/{page}.ipynb is missing; {fix}", pytrace=False)
    return nbformat.read(BOOK / f"{page}.ipynb", as_version=4).cells


def list_exercises(page):
    """Return the names of the exercises that a page shows, in order."""
    return EXERCISE.findall("\n".join(cell.source for cell in read_cells(page)))


def find_dependencies(code, cells):
    """Return the cells that `code` depends on, directly or indirectly, in notebook order."""
    dependencies = []
    required_names, _ = find_globals(code)
    for cell in reversed(cells):
        if cell.cell_type == "code":
            reads, writes = find_globals(cell.source)
            if writes & required_names:
                dependencies.append(cell)
                required_names |= reads
    return dependencies[::-1]


def find_globals(code):
    """Return the sets of global names that `code` reads and writes."""
    reads = set()
    writes = set()
    tables = [symtable.symtable(code, "cell", "exec")]
    while tables:
        table = tables.pop()
        tables += table.get_children()
        for symbol in table.get_symbols():
            if table.get_type() == "module" or symbol.is_global():
                if symbol.is_referenced():
                    reads.add(symbol.get_name())
                if symbol.is_assigned() or symbol.is_imported():
                    writes.add(symbol.get_name())
    return reads, writes


def load_variables(page, names):
    """Return a notebook's variables after running only the cells that `names` depend on, without their widgets."""
    namespace = {"__name__": "__main__"}
    for cell in find_dependencies(names, read_cells(page)):
        namespace |= dict.fromkeys(WIDGETS, lambda *args, **options: None)
        run_cell(cell.source, cell.id, namespace)
    return SimpleNamespace(**namespace)


def evaluate(page, expression):
    """Evaluate an expression in a notebook."""
    return eval(expression, vars(load_variables(page, expression)))


def read_payloads(cells, widget):
    """Yield the stored payloads of one kind of widget. nbval checks that they are up to date."""
    for cell in cells:
        for output in cell.get("outputs", ()):
            for kind, payload in iter_widgets(output.get("data", {}).get("text/html", "")):
                if kind == widget:
                    yield payload


def read_experiment(page, function):
    """Return a stand-in for an experiment's function that looks up the stored measurements, which are rounded."""
    cells = [cell for cell in read_cells(page) if f"Experiment({function}," in cell.source]
    (payload,) = read_payloads(cells, "experiment")

    def measure(*setting):
        index = 0
        for slider, value in zip(payload["sliders"], setting, strict=True):
            index = index * len(slider["options"]) + slider["options"].index(str(value))
        texts = (text for _, text in payload["frames"][index]["measurements"])
        return tuple(None if text == "none" else float(text.replace(",", "")) for text in texts)

    return measure
