"""The recorded steps refute every candidate invariant except the correct one."""

from itertools import combinations

from consensus_book.deeper.invariant_game import CONJUNCTS, DECOYS, find_refutations
from consensus_lab.protocols.paxos.invariant import INVARIANT

AGREEMENT, *OTHERS = [conjunct.name for conjunct in CONJUNCTS]
CORRECT = {conjunct.name for conjunct in INVARIANT}


def generate_candidates():
    return ({AGREEMENT, *subset} for size in range(len(OTHERS) + 1) for subset in combinations(OTHERS, size))


def test_only_correct_invariant_is_unrefuted():
    unrefuted = [
        candidate
        for candidate in generate_candidates()
        if not any(refutation.refutes(candidate) for refutation in find_refutations())
    ]
    assert unrefuted == [CORRECT] and len(find_refutations()) < 15


def test_refutation_is_single_violating_step():
    for refutation in find_refutations():
        assert len(refutation.run) == 1 and refutation.breaks and refutation.breaks <= refutation.holds
        before = refutation.run.rewind(0).check(CONJUNCTS)
        after = refutation.run.check(CONJUNCTS)
        assert set(before) == {conjunct.name for conjunct in CONJUNCTS} - refutation.holds
        assert all(after[name].step == 1 for name in refutation.breaks)


def test_decoys_fail_from_states_satisfying_invariant():
    for conjunct in DECOYS:
        assert any(
            CORRECT <= refutation.holds and conjunct.name in refutation.breaks for refutation in find_refutations()
        )
