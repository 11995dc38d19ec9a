"""A run's happens-before graph agrees with vector clocks that the nodes keep for themselves."""

from itertools import permutations
from random import Random

import networkx
import pytest

from consensus_lab import Crash, Deliver, Drop, Duplicate, Message, Node, Restart, Run, System, simulate
from consensus_lab.protocols import MajorityVote


class Rumor(Message):
    clock: tuple
    hops: int


class Clocked(Node):
    clock: tuple = (0, 0, 0)
    durable = ("clock",)

    def tick(self, other=(0, 0, 0)):
        self.clock = tuple(max(a, b) + (node == self.id) for node, (a, b) in enumerate(zip(self.clock, other)))

    def spread(self, hops):
        for node in self.nodes:
            if node != self.id and hops:
                self.send(node, Rumor(self.clock, hops - 1))

    def propose(self, value):
        self.tick()
        self.spread(3)
        self.set_timer("again", after=1)

    def timeout(self, name):
        self.tick()
        self.spread(1)

    def restart(self):
        self.tick()

    def receive(self, sender, message):
        self.tick(message.clock)
        self.spread(message.hops)


def walk(system, seed):
    """Return a run of events that are chosen at random, faults included."""
    random, run = Random(seed), Run(system)
    while len(run) < 40 and (events := list(system.enabled_events(run.last))):
        run = run.then(random.choice(events))
    return run


def assert_agrees_with_clocks(run):
    graph = run.to_networkx()
    assert list(graph) == list(range(1, len(run) + 1))
    # A crashed node runs no code, so its crash has no clock. Nor do the network's events.
    clocks = {
        step: run.configurations[step][event.node].clock
        for step, event in enumerate(run.events, 1)
        if not isinstance(event, (Crash, Drop, Duplicate))
    }
    reachable = {step: networkx.descendants(graph, step) for step in clocks}
    for a, b in permutations(clocks, 2):
        assert (b in reachable[a]) == all(x <= y for x, y in zip(clocks[a], clocks[b])), (a, b)


@pytest.mark.ci
@pytest.mark.parametrize("network", ["reliable", "fifo", "lossy"])
def test_paths_agree_with_vector_clocks(network):
    system = System(Clocked, 3, {0: "a", 2: "b"}, network=network, crashes=2, restarts=2, timeouts=2)
    runs = [walk(system, seed) for seed in range(15)]
    assert {Crash, Restart} <= {type(event) for run in runs for event in run.events}
    for run in runs:
        assert_agrees_with_clocks(run)


def test_paths_agree_with_vector_clocks_despite_losses_and_duplicates():
    system = System(Clocked, 3, {0: "a", 2: "b"}, network="lossy", crashes=1, restarts=1, timeouts=None)
    faults = [(1.2, Crash(1)), (2.5, Restart(1))]
    runs = [simulate(system, seed, loss=0.2, duplication=0.3, faults=faults, max_events=60) for seed in range(15)]
    deliveries = [[event for event in run.events if isinstance(event, Deliver)] for run in runs]
    assert any(isinstance(event, Drop) for run in runs for event in run.events)
    assert any(len(set(events)) < len(events) for events in deliveries)
    for run in runs:
        assert_agrees_with_clocks(run)


def test_copy_comes_from_the_original_send():
    start = simulate(System(MajorityVote, 2, {0: "red"}, network="lossy", crashes=1), max_events=1)
    (request,) = [envelope for envelope in start.last.in_flight if type(envelope.message).__name__ == "VoteFor"]
    graph = start.then(Duplicate(request), Deliver(request), Deliver(request), Crash(1)).to_networkx()
    assert set(graph.edges(data="kind")) == {(1, 3, "message"), (1, 4, "message"), (3, 4, "order"), (4, 5, "order")}
    assert dict(graph.nodes(data="node")) == {1: 0, 2: None, 3: 1, 4: 1, 5: 1}
