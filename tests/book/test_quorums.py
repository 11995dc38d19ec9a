"""Claims about quorums in the pages on Paxos variants and Byzantine faults."""

from itertools import combinations, product

import pytest

from consensus_lab import System, explore
from consensus_lab.protocols import MajorityVote, at_least
from consensus_lab.protocols.voting import Voted
from tests.book.variables import load_variables, read_experiment
from tests.protocols.quorums import find_disjoint


def test_phases_intersect_when_their_sizes_exceed_n():
    for first, second in product(range(1, 6), repeat=2):
        assert (find_disjoint(at_least(first, 5), at_least(second, 5)) is None) == (first + second > 5)


@pytest.mark.parametrize("f", [1, 2])
def test_honest_overlap_needs_3f_plus_1_nodes(f):
    for n in range(2 * f + 1, 3 * f + 3):
        overlap = min(len(a & b) for a, b in combinations(at_least(n - f, n), 2))
        assert (overlap > f) == (n >= 3 * f + 1)


class DoubleVoter(MajorityVote):
    """Vote for both colors, or not at all. The network decides which vote each node hears first."""

    decides = False

    def start(self):
        if self.choose(["lie", "stay silent"]) == "lie":
            self.broadcast(Voted("red"))
            self.broadcast(Voted("blue"))

    def receive(self, sender, message):
        pass


@pytest.mark.ci
@pytest.mark.parametrize(
    "honest, violated", [(2, {"Agreement", "Termination"}), pytest.param(3, {"Termination"}, marks=pytest.mark.slow)]
)
def test_majority_vote_needs_three_honest_nodes_to_survive_a_liar(honest, violated):
    graph = explore(System([MajorityVote] * honest + [DoubleVoter], proposals={0: "red", 1: "blue"}))
    assert graph.complete and set(graph.violations) == violated


def test_caspaxos_counts_and_is_slower_than_a_log():
    client = load_variables("deeper/quorums", "counting").counting.last[3]
    assert [answer for _, _, answer in client.answers] == [1, 6]
    latency = read_experiment("deeper/quorums", "latency")  # CASPaxos is the last measurement.
    assert latency(1) == pytest.approx((2, 4, 4, 6), abs=0.2) and latency(3)[-1] > 6
