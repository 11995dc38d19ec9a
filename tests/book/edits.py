"""Edit a page's cells, and draw a figure with the result."""

from tests.book.variables import find_dependencies, read_cells
from tools.cells import run_cell


def list_code_cells(page):
    return [cell for cell in read_cells(page) if cell.cell_type == "code"]


def run_figure_cell(cell, namespace):
    run_cell(f"\n{cell.source}".replace("\nFigure(", "\nfigure = Figure("), cell.id, namespace)
    return namespace.get("figure")


def find_cell(page, cells, text):
    indexes = [index for index, cell in enumerate(cells) if text in cell.source]
    assert indexes, f"this test quotes {text!r}, which book/{page}.ipynb no longer has; update the quotation"
    return indexes[0]


def draw(page, title, *edits):
    """Return the figure whose cell contains `title`, after each (old, new) edit of it or of the cells that it needs."""
    cells = list_code_cells(page)
    index = find_cell(page, cells, title)
    cells, namespace = [*find_dependencies(cells[index].source, cells[:index]), cells[index]], {"__name__": "__main__"}
    for old, new in edits:
        cell = cells[-1 - find_cell(page, reversed(cells), old)]
        cell.source = cell.source.replace(old, new, 1)
    return [run_figure_cell(cell, namespace) for cell in cells][-1]
