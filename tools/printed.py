"""Copy the classes that the chapters print into ``consensus_book.printed``: ``python -m tools.printed``.

The book's package is built from these copies and may not import while they are out of date, so this imports it last.
"""

import re
import sys
from pathlib import Path

import nbformat

from consensus_lab import ProtocolError

BOOK = Path(__file__).resolve().parent.parent / "book"
PRINTED = BOOK / "src" / "consensus_book" / "printed"
CHAPTERS = (
    "01_consensus",
    "02_voting",
    "03_flp",
    "04_paxos",
    "05_replication",
    "05a_raft_rules",
    "05b_building_on_the_log",
)
SUBCLASS = re.compile(r"^class (\w+)\(", re.MULTILINE)


def read_notebook(path):
    """Return a notebook, or exit with a message if its file is missing or damaged."""
    try:
        return nbformat.read(path, as_version=4)
    except (OSError, ValueError, nbformat.ValidationError) as error:
        sys.exit(f"{path} must be a notebook, got {error!s:.100}; correct the name, or repair the file")


def collect_cells(chapters=CHAPTERS):
    """Return the source of each visible cell that defines a subclass, by the name of the last one."""
    cells = (cell for name in chapters for cell in read_notebook(BOOK / f"{name}.ipynb").cells)
    sources = (cell.source for cell in cells if cell.cell_type == "code" and not cell.metadata.get("tags"))
    return {names[-1]: f"{source.strip()}\n" for source in sources if (names := SUBCLASS.findall(source))}


def main():
    missing = [name for name in CHAPTERS if not (BOOK / f"{name}.ipynb").exists()]
    for name in missing:
        print(f"book/{name}.ipynb is missing. If you renamed it, update CHAPTERS in tools/printed.py.")
    cells = collect_cells([name for name in CHAPTERS if name not in missing])
    if not missing:  # The package still needs a missing chapter's classes.
        for path in PRINTED.glob("*.txt"):
            path.unlink()
    for name, source in cells.items():
        (PRINTED / f"{name}.txt").write_text(source, encoding="utf-8")
    try:
        import consensus_book.widgets  # noqa: F401
    except ProtocolError as error:  # A variant quotes text that its protocol no longer has.
        sys.exit(f"No notebook can run: {error}")


if __name__ == "__main__":
    main()
