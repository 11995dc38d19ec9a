"""Claims in the Paxos chapter, checked against the code that it prints."""

from pathlib import Path

import nbformat
import pytest

from consensus_lab import Agreement, System, explore, simulate
from consensus_lab.protocols import Synod
from consensus_lab.protocols.paxos import within
from consensus_lab.runtime import SimulatedCluster
from tests.runtime.examples import Order

CHAPTER = Path(__file__).resolve().parents[2] / "book" / "paxos.ipynb"
PROPOSALS = {0: "red", 1: "blue"}


def load_paxos(old="", new=""):
    """Return the chapter's Paxos class, optionally with one edit."""
    cells = [cell.source for cell in nbformat.read(CHAPTER, as_version=4).cells if cell.cell_type == "code"]
    source = next(cell for cell in cells if cell.startswith("class Paxos"))
    assert old in source
    namespace = {"__name__": "__main__"}
    exec(f"{cells[0]}\n{source.replace(old, new)}", namespace)
    return namespace["Paxos"]


def check_agreement(protocol, rounds, **faults):
    system = System(within(protocol, rounds), 3, PROPOSALS, network="lossy", **faults)
    return explore(system, properties=[Agreement()], stop_on_violation=True).results["Agreement"].status


@pytest.mark.parametrize("seed", range(10))
def test_printed_code_behaves_like_the_figures(seed):
    printed, packaged = (
        simulate(System(protocol, 5, PROPOSALS, network="lossy"), seed, loss=0.2, duplication=0.2)
        for protocol in (load_paxos(), Synod)
    )
    assert list(printed.events) == list(packaged.events)
    assert printed.decisions and printed.decisions == packaged.decisions


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("max(reported)", "min(reported)"),
        ("max(reported)[1]", "self.client_value"),
        (" if self.proposal is None", ""),
        ("self.promised = ballot\n                self.accepted", "self.accepted"),
    ],
    ids=["earliest vote", "no adoption", "picks twice", "vote is not a promise"],
)
def test_each_rule_is_needed(old, new):
    assert check_agreement(load_paxos(old, new), 2, timeouts=1) == "violated"


@pytest.mark.parametrize(
    ("durable", "status"),
    [(("promised", "accepted"), "holds"), (("promised",), "violated"), (("accepted",), "violated")],
)
def test_promise_and_vote_must_be_on_disk(durable, status):
    protocol = load_paxos('("promised", "accepted")', repr(durable))
    assert check_agreement(protocol, 1, timeouts=0, crashes=1, restarts=1) == status


def test_late_cancellation_learns_that_the_order_shipped():
    cluster = SimulatedCluster(System(Synod, 3), seed=1)
    Order(cluster.write_once(0)).try_ship()
    shipped = cluster.write_once(0).final_value().result(timeout=1)
    cluster.crash(0)
    Order(cluster.write_once(1)).try_cancel()
    assert cluster.write_once(1).final_value().result(timeout=1) == shipped
