"""Experiments for `sweep`: each takes a seed and parameters, and returns an outcome label."""

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.events import Crash, Propose
from consensus_lab.model.system import System
from consensus_lab.protocols.voting.majority import MajorityVote
from consensus_lab.simulation.delays import constant, exponential
from consensus_lab.simulation.simulation import Simulation


def split_vote(seed: int, n: int = 4, spread: float = 1.0, loss: float = 0.0, crash: int = 0) -> str:
    """Simulate a majority vote between red and blue.

    The first node proposes red at time 0, and the middle node proposes blue at time 1. A message takes one time unit
    plus an exponential delay with mean `spread`, and is lost with probability `loss`. `crash` non-proposers are down
    from the start.

    Return "decides red" or "decides blue" if any node decides, "splits" if every live node has voted and neither
    value has a majority, and "waits" if lost messages prevent a decision.

    Examples
    --------
    >>> split_vote(seed=2), split_vote(seed=3)
    ('splits', 'decides red')
    """
    if type(n) is not int or n < 2:
        raise ProtocolError(f"the vote needs an integer number of nodes, at least 2, got n={n!r}")
    others = [i for i in range(n) if i not in (0, n // 2)]
    if type(crash) is not int or not 0 <= crash <= len(others):
        raise ProtocolError(f"0 to {len(others)} of {n} nodes can crash, got crash={crash!r}")
    down = others[len(others) - crash :]
    extra = exponential(spread) if spread else constant(0)
    simulation = Simulation(
        System(MajorityVote, n, {0: "red", n // 2: "blue"}, network="lossy" if loss else "reliable"),
        seed,
        delay=lambda rng: 1.0 + extra(rng),
        loss=loss,
        faults=[(0.0, Crash(i)) for i in down] + [(1.0, Propose(n // 2, "blue"))],
    )
    simulation.run()
    for i in range(n):
        if simulation.decided(i) is not None:
            return f"decides {simulation.decided(i)}"
    if not loss:
        return "splits"  # every vote was delivered, so no value has a majority
    last = simulation.to_run().last
    votes = [last.state(i)["vote"] for i in range(n) if i not in down]
    no_majority = all(votes.count(value) <= n // 2 for value in ("red", "blue"))
    return "splits" if no_majority and None not in votes else "waits"
