"""The claim that the eventually strong failure detector needs nacks, and that they are enough."""

from random import Random

import pytest

from consensus_lab import Agreement, Crash, Deliver, Propose, Run, System, Timeout, Validity, fuzz
from consensus_lab.protocols import RotatingCoordinator
from tests.book.variables import evaluate
from tests.model.small import examples


@pytest.fixture(scope="module")
def with_nack():
    return evaluate("deeper/around_flp", "WithNack")


def test_one_wrong_suspicion_leaves_the_survivors_in_different_rounds():
    stuck = evaluate("deeper/around_flp", "stuck")
    assert not stuck.decisions and [node.round for node in stuck.last][1:] == [1, 2]


def finishes(protocol, n, seed):
    """Return whether the live nodes decide in a random schedule, where a timeout stands for a suspicion.

    At first, any node may be suspected. After that, crashed nodes are suspected by all, one live node is trusted by
    all, and each node has a fixed but arbitrary opinion of the rest.
    """
    rng = Random(seed)
    proposals = {i: rng.choice(["red", "blue"]) for i in range(n)}
    system = System(protocol, n, proposals, crashes=None, timeouts=None)
    c = Run(system).then(*(Propose(*pair) for pair in proposals.items())).last
    trusted, *doomed = rng.sample(range(n), 1 + (n - 1) // 2)
    mistakes = {(i, j) for i in range(n) for j in range(n) if j not in (i, trusted) and rng.random() < 0.3}
    unstable = rng.randrange(5 * n)
    for step in range(5_000):
        live = [i for i in range(n) if i not in c.crashed]
        events = [Deliver(envelope) for envelope in c.in_flight if envelope.receiver in live]
        events += [Crash(i) for i in doomed if i in live]
        for i in live:
            coordinator = c[i].round % n
            is_suspected = step < unstable or coordinator not in live or (i, coordinator) in mistakes
            if is_suspected and coordinator != i and c[i].decided is None:
                events.append(Timeout(i, "retry"))
        if not events:
            return all(c[i].decided for i in live)
        c = system.step(c, rng.choice(events))
    return False


@pytest.mark.ci
@pytest.mark.parametrize("n", [3, pytest.param(4, marks=pytest.mark.slow), pytest.param(5, marks=pytest.mark.slow)])
def test_eventually_strong_detector_is_enough_only_with_nacks(with_nack, n):
    assert all(finishes(with_nack, n, seed) for seed in range(examples(40)))
    assert not all(finishes(RotatingCoordinator, n, seed) for seed in range(40))


@pytest.mark.ci
def test_nacks_are_safe(with_nack):
    system = System(with_nack, 3, {0: "red", 1: "blue", 2: "red"}, network="lossy", crashes=1, timeouts=None)
    assert fuzz(system, properties=[Agreement(), Validity()], schedules=100, seconds=3600).property is None
