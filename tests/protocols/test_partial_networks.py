"""Raft on partially connected networks."""

import pytest

from consensus_book.protocols.raft_extensions import CheckQuorum, PreVote
from consensus_lab.protocols import Raft
from tests.protocols.partial_networks import simulate_disruptive_server, simulate_isolated_leader


def get_final_terms(protocol):
    last = simulate_disruptive_server(protocol, until=100.0).last
    return {last[i].current_term for i in range(5)}


def test_pre_vote_prevents_disruptive_elections():
    assert max(get_final_terms(Raft)) > 5
    assert get_final_terms(PreVote) == {1} == get_final_terms(CheckQuorum)


@pytest.mark.ci
@pytest.mark.parametrize("protocol, decides", [(Raft, True), (PreVote, False), (CheckQuorum, True)])
def test_pre_vote_needs_check_quorum_to_replace_isolated_leader(protocol, decides):
    for seed in range(3):
        run = simulate_isolated_leader(protocol, seed, until=300.0)
        assert bool(run.decisions) == decides
        assert (run.last["A"].role == "leader") == (not decides)
