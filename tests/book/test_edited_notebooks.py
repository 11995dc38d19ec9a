"""After a listing is edited in a notebook, the figures below it run the edited class."""

import nbformat
import pytest
from book_listings import read_code

from consensus_book.catalog import LISTINGS
from consensus_book.grading.listing import Suggestion
from consensus_book.printed import read_printed
from consensus_lab import ProtocolError
from tools.cells import find_dependencies, find_globals, run_cell
from tools.notebooks import BOOK
from tools.printed import PRINTED, collect_cells

EDITS = [(name, edit) for name, listing in LISTINGS.items() for edit in listing.suggestions] + [
    ("Paxos", Suggestion("", "a larger quorum", "len(self.votes) >= self.majority", "len(self.votes) > self.majority")),
    ("Paxos", Suggestion("", "no messages", "self.broadcast(Prepare(self.ballot))", "pass")),
]
UNPLAYABLE = "What if it ignores the previous entry's term?"  # The follower accepts a request that it should reject.


def draw_figures(name, code):
    """Return the figures that use a listing's class and come after it, with `code` in place of the listing."""
    notebook = nbformat.read(BOOK / f"{LISTINGS[name].chapter}.ipynb", as_version=4)
    cells = [cell for cell in notebook.cells if cell.cell_type == "code"]
    start = [cell.source for cell in cells].index(read_code(LISTINGS[name]))
    cells[start].source = code
    namespace, done, figures = {"__name__": "__main__"}, set(), []
    for index, cell in enumerate(cells[start:], start):
        if {name, "Figure"} <= find_globals(cell.source)[0]:
            for other in [*find_dependencies(cell.source, cells[:index]), cell]:
                if other.id not in done:
                    run_cell(other.source.replace("\nFigure(", "\nfigure = Figure("), other.id, namespace)
                    done.add(other.id)
            figures.append(namespace["figure"])
            assert any(issubclass(cls, namespace[name]) for cls in figures[-1].run.system.classes)
    return figures


def test_package_has_the_printed_cells():
    copies = {path.stem: read_printed(path.stem) for path in PRINTED.glob("*.txt")}
    assert copies == collect_cells(), "run `make notebooks`"
    assert all(copies[name] == f"{read_code(listing)}\n" for name, listing in LISTINGS.items())


@pytest.mark.parametrize("chapter", dict.fromkeys(listing.chapter for listing in LISTINGS.values()))
def test_printed_listings_keep_their_captions(chapter):
    assert "captions no longer apply" not in (BOOK / f"{chapter}.ipynb").read_text(encoding="utf-8")


@pytest.mark.sample("Coordinator", "Paxos: no messages", "FencedStorage")
@pytest.mark.parametrize(("name", "edit"), EDITS, ids=[f"{name}: {edit.question}" for name, edit in EDITS])
def test_figures_follow_an_edit_without_their_captions(name, edit):
    code = edit.apply(read_code(LISTINGS[name]))
    if edit.question == UNPLAYABLE:
        with pytest.raises(ProtocolError, match="AppendEntries, is not possible: no matching message is in flight"):
            draw_figures(name, code)
        return
    figures = draw_figures(name, code)
    assert figures or name in ("Voter", "TakesOver")  # No figure runs these directly.
    assert all(f"edited {name}, so" in str(figure.payload["moments"]) for figure in figures)
