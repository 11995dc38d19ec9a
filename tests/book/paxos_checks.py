"""Load the Paxos chapter's protocol, and check variants of it."""

from pathlib import Path

import nbformat

from consensus_lab import Agreement, System, explore
from consensus_lab.protocols.paxos import within

CHAPTER = Path(__file__).resolve().parents[2] / "book" / "04_paxos.ipynb"
CELLS = [cell.source for cell in nbformat.read(CHAPTER, as_version=4).cells if cell.cell_type == "code"]
LISTING = next(cell for cell in CELLS if cell.startswith("class Paxos"))
PROPOSALS = {0: "red", 1: "blue"}


def load_paxos(old="", new=""):
    """Return the chapter's Paxos class, optionally with one edit."""
    assert old in LISTING, f"this test quotes {old!r}, which {CHAPTER.name} no longer has; update the quotation"
    namespace = {"__name__": "__main__"}
    exec(f"{CELLS[0]}\n{CELLS[1]}\n{LISTING.replace(old, new)}", namespace)
    return namespace["Paxos"]


def check_agreement(protocol, rounds, **faults):
    system = System(within(protocol, rounds), 3, PROPOSALS, network="lossy", **faults)
    return explore(system, properties=[Agreement()], stop_on_violation=True).results["Agreement"].status
