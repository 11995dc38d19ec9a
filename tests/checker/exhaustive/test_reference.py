"""Compare `explore` with the naive model and search in `tests.model.reference`, on ordinary random protocols.

The protocols keep lists, dicts and sets, and some depend on the order of a dict. Set ``EXAMPLES=5000`` to compare that
many.
"""

import random
from collections import Counter, defaultdict
from dataclasses import dataclass, field

import pytest

from consensus_lab import Agreement, Message, Node, System, Termination, explore, never, simulate
from tests.model import reference
from tests.model.comparison import describe_configuration, describe_state
from tests.model.reference import TooManyStates
from tests.model.small import examples

BATCH_SIZE, MAX_STATES = 20, 1_500


class Vote(Message):
    value: object


class Tally(Message):
    votes: dict


@dataclass
class Book:
    votes: dict = field(default_factory=dict)
    log: list = field(default_factory=list)


RULES = [
    lambda votes: next(iter(votes.values())),
    lambda votes: Counter(votes.values()).most_common(1)[0][0],
    lambda votes: min(votes.values()),
    lambda votes: votes[max(votes)],
    lambda votes: list(votes.values())[-1] if len(set(votes.values())) > 1 else "red",
]


def build_system(seed):
    rng = random.Random(seed)
    n, rule, kind = rng.choice([2, 3, 3]), rng.choice(RULES), rng.choice([dict, dict, lambda: defaultdict(str)])
    quorum = rng.randint(1, n)
    waits, forwards, logs, flips, buffers = (rng.random() < rate for rate in (0.4, 0.25, 0.3, 0.15, 0.3))

    class Voter(Node):
        durable = rng.choice([(), ("book",), ("book", "seen")])
        seen: set = set()
        is_ready: bool = not buffers

        def __init__(self):
            self.book = Book(kind())

        def start(self):
            if flips and self.id == 1:
                self.is_ready = self.choose([True, False])
            if buffers and self.id == 0:
                self.set_timer(("ready", 1))

        def propose(self, value):
            self.is_ready = True
            self.broadcast(Vote(value))

        def receive(self, sender, message):
            match message:
                case Vote(value) if self.is_ready and sender not in self.seen:
                    self.seen.add(sender)
                    self.book.votes[sender] = value
                    self.book.log += [value] * logs
                    if len(self.book.votes) == quorum:
                        self.set_timer("count") if waits else self.count()
                case Tally(votes) if self.decided is None:
                    self.decide(rule(votes))

        def timeout(self, name):
            self.is_ready = True
            if name == "count":
                self.count()

        def count(self):
            self.decide(rule(self.book.votes))
            if forwards:
                self.send((self.id + 1) % n, Tally(self.book.votes))

    network = rng.choice(["reliable", "reliable", "lossy", "fifo"])
    faults = rng.choice(
        [{}, {}, {"crashes": 1}, {"crashes": 1, "restarts": 1}, {"crashes": 1, "atomic_broadcast": False}]
    )
    losses = int(network != "lossy" and rng.random() < 0.1)
    proposals = {node: rng.choice(["red", "blue"]) for node in rng.sample(range(n), rng.randint(1, n))}
    return System(Voter, n, proposals, network=network, losses=losses, timeouts=rng.choice([1, 2, None]), **faults)


def starts_with_b(votes):
    return len(votes) > 1 and next(iter(votes)) == 1


def is_stuck(system, state, steps):
    """Return whether a live node is undecided after a proposal, and only faults are sure to be possible."""
    is_waiting = len(state.proposers) < len(system.proposals) and any(n.up and not n.decisions for n in state.nodes)
    if system.network.is_lossy:
        can_act = any(n.up and (i in state.proposers or not n.started) for i, n in enumerate(state.nodes))
    else:
        can_act = not all(step.is_fault for step in steps)
    return is_waiting and not can_act and not any(n.timers for n in state.nodes)


def compare(seed):
    """Assert that every search of one random system agrees with the reference, and return the properties violated."""
    system = build_system(seed)
    try:
        depths, edges = reference.explore(reference.Model(system), MAX_STATES)
    except TooManyStates:
        return set()
    tests = {
        "Agreement": lambda state: len({value for node in state.nodes for value in node.decisions}) > 1,
        "B first": lambda state: starts_with_b(state.nodes[0].fields.value["book"].votes),
    }
    shortest = {name: min((depths[s] for s in filter(test, depths)), default=None) for name, test in tests.items()}
    can_stick = any(is_stuck(system, state, edges[state]) for state in depths)
    configurations = {describe_state(system, state) for state in depths}
    by_order = never(lambda c: starts_with_b(c[0].book.votes), "B first")
    for reduce in True, False:
        for properties in [Agreement(), Termination()], [by_order]:
            graph = explore(system, properties=properties, reduce=reduce).resume()
            assert graph.complete and {d.nodes for d in map(describe_configuration, graph)} == {
                d.nodes for d in configurations
            }, seed
            assert reduce or set(map(describe_configuration, graph)) == configurations, seed
            for name in {prop.name for prop in properties} & shortest.keys():
                assert (run := graph.violations.get(name)) is None is shortest[name] or len(run) == shortest[name], seed
            assert by_order in properties or bool(graph.stuck) == can_stick == ("Termination" in graph.violations), seed
    if system.budgets.timeouts is None:  # a simulation ignores the budget
        assert set(map(describe_configuration, simulate(system, seed).configurations)) <= configurations, seed
    return {name for name, length in shortest.items() if length} | ({"Termination"} if can_stick else set())


@pytest.mark.ci
@pytest.mark.parametrize(
    "first",
    [0, *(pytest.param(first, marks=pytest.mark.slow) for first in range(BATCH_SIZE, examples(200), BATCH_SIZE))],
)
def test_search_matches_reference(first):
    violated = set().union(*map(compare, range(first, first + BATCH_SIZE)))
    assert first or violated == {"Agreement", "B first", "Termination"}, "each answer must be exercised"
