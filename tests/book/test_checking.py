"""Claims in "How the book is checked". The two-round counterexamples are in test_paxos.py."""

import pytest

from tests.book.paxos_checks import check_agreement, load_paxos


@pytest.mark.ci
@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("len(self.votes) >=", "len(self.votes) >"),
        (" if self.proposal is None", ""),
        ("self.promised = ballot\n                self.accepted", "self.accepted"),
    ],
    ids=["extra vote", "picks twice", "vote is not a promise"],
)
def test_mutant_survives_one_round(old, new):
    assert check_agreement(load_paxos(old, new), 1, timeouts=0, crashes=1, restarts=1) == "holds"
