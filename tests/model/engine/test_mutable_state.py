"""Mutable fields, messages and proposals behave like ordinary Python in every tool."""

import io
import json
import os
import pickle
import subprocess
import sys
import threading
from collections import defaultdict
from dataclasses import dataclass, field
from itertools import combinations
from pathlib import Path

import pytest

from consensus_lab import (
    Crash,
    Deliver,
    Envelope,
    Message,
    Node,
    Propose,
    ProtocolError,
    Restart,
    Run,
    Simulation,
    System,
    explore,
    fuzz,
    never,
    simulate,
    verdict,
)
from consensus_lab.model.values.ordering import canonical_key
from consensus_lab.model.values.snapshots import freeze, strict_equal, thaw
from consensus_lab.model.values.text import show
from consensus_lab.protocols import LeaderPaxos, Paxos
from consensus_lab.viz.scene.build import build_scene
from tests.model.failures import assert_proposal_fails, make_protocol
from tests.model.mutable import VALUES, Box, CoinCourier, Courier, Parcel
from tests.model.small import explore_naively


@pytest.mark.parametrize("value", VALUES)
def test_value_survives_every_tool(value):
    frozen = freeze(value)
    assert isinstance(thaw(frozen), type(value)) and pickle.loads(pickle.dumps(frozen)) == frozen
    system = System([Courier, Courier(label=value)], proposals={0: value}, timeouts=1)
    run = simulate(system, faults=[(5, Crash(1)), (6, Restart(1))])
    expected = {"log": [value], "label": value, "peer": 0, "decided": value}
    assert strict_equal({name: run.last.state(1)[name] for name in expected}, expected)
    assert run.last.state(0)["log"] == [] and run.last.state(1)["counts"] == {}
    assert Run.from_json(run.to_json()) == run
    assert show(value) in json.dumps(build_scene(run))
    graph = explore(system, reduce=False)
    assert len(graph) == 4 and list(graph.violations) == ["Termination"]


def test_different_values_stay_different():
    for a, b in combinations(VALUES, 2):
        assert not strict_equal(a, b) and Parcel(a) != Parcel(b)
        assert (canonical_key(a) < canonical_key(b)) != (canonical_key(b) < canonical_key(a))


def test_field_that_equality_ignores_still_tells_states_apart():
    @dataclass(frozen=True)
    class Ranked:
        note: int = field(compare=False)

    class Partial(Message):
        note: int = field(compare=False)

    for cls in Ranked, Partial:
        assert len({freeze(cls(1)), freeze(cls(1)), freeze(cls(2))}) == 2


def test_events_can_be_written_with_mutable_values():
    delivery = Deliver(Envelope(0, 1, Parcel([{"a": 1}])))
    run = Run(System(Courier, 2)).then(Propose(0, {"a": 1}), delivery)
    assert run.last.timers(1) == ({"a": 1},) and delivery.envelope.message.items == [{"a": 1}]


def make_cycle(node):
    items = []
    items.append(Box(items))
    return items


class Careless(Box):
    def __eq__(self, other):
        return True


@dataclass(frozen=True)
class FrozenCareless:
    item: int

    def __eq__(self, other):
        return True


BASES = list, dict, set, frozenset, tuple, defaultdict, str, int, float
LOCK = threading.Lock()


@pytest.mark.parametrize(
    "make, problem",
    [
        (make_cycle, "contains itself"),
        (lambda node: [[]] * 2, "the same list twice"),
        (lambda node: {1: node.log}, "the same list as self.log"),
        (lambda node: node.log, "the same list as self.log"),
        (lambda node: io.StringIO(), "holds a StringIO"),
        (lambda node: Box(LOCK), "holds a lock"),
        (lambda node: iter([1]), "holds a list_iterator"),
        (Box, "refers to a node"),
        (lambda node: node.receive, "holds a method"),
        (lambda node: [make_cycle], "holds a function"),
        (lambda node: bytearray(), "holds a bytearray"),
        *((lambda node, base=base: type("Mine", (base,), {})(), f"a subclass of {base.__name__}") for base in BASES),
        (lambda node: object(), "sentinel"),
        (lambda node: Careless(1), "__eq__"),
        (lambda node: {FrozenCareless(1)}, "__eq__"),
        (lambda node: defaultdict(lambda: node.log), "refers to self"),
        (lambda node: {Box(1)}, "compares by identity"),
    ],
)
def test_value_that_cannot_be_modeled_is_rejected(make, problem):
    protocol = make_protocol(lambda node: setattr(node, "extra", make(node)), {"log": [], "extra": None})
    assert_proposal_fails(protocol, "self.extra", problem)


def test_parameters_identify_a_protocol():
    assert Courier(1) is Courier(label=1) and Courier(1) is not Courier(True)
    with pytest.raises(ProtocolError, match="unexpected keyword argument 'lable'"):
        Courier(lable=1)


@pytest.mark.ci
@pytest.mark.parametrize(
    "options", [{}, {"network": "lossy"}, {"network": "fifo", "losses": 1}, {"crashes": 1, "restarts": 1}]
)
def test_start_can_choose(options):
    system = System(CoinCourier, 2, {0: "x"}, timeouts=1, **options)
    properties = [never(lambda c: c[0].coin == c[1].coin == 1, name="heads")]
    run = explore(system, properties=properties).violations["heads"]
    assert len(run) == 2 and "B starts [1]" in str(run) and Run.from_json(run.to_json()) == run
    assert fuzz(system, properties=properties).run and "B starts" in json.dumps(build_scene(run))
    assert {simulate(system, seed).last[1].coin for seed in range(8)} == {0, 1}
    assert len(explore(system, reduce=False)) == len(explore_naively(system))


def test_verdict_covers_choices_in_start():
    class Stubborn(Node):
        def start(self):
            self.follows = self.choose([True, False])

        def propose(self, value):
            if self.id == 0:
                self.broadcast(Parcel([value]))
            elif not self.follows:
                self.decide(value)

        def receive(self, sender, message):
            self.decide(message.items[0])

    assert "Agreement" in verdict(Stubborn, 2).counterexamples


def test_simulator_keeps_order_of_dicts_created_by_earlier_handlers():
    class Nested(Courier):
        def propose(self, value):
            if self.log:
                self.decide([*self.log[0]])
            self.log.append({"b": 1, "a": 2})

    simulation = Simulation(System(Nested, 2), faults=[(1, Propose(0, "x")), (2, Propose(0, "x"))])
    simulation.run()
    assert simulation.decided(0) == simulation.to_run().decisions[0] == ["b", "a"]


@pytest.mark.slow
def test_mutable_and_immutable_spellings_agree_under_every_hash_seed():
    outputs = {
        subprocess.check_output(
            [sys.executable, "-m", "tests.model.spellings"],
            cwd=Path(__file__).parents[3],
            env=os.environ | {"PYTHONHASHSEED": seed},
        )
        for seed in "012"
    }
    assert len(outputs) == 1


@pytest.mark.parametrize("protocol", [Paxos, LeaderPaxos])
@pytest.mark.parametrize("value", [["Ada"], {"user": "Ada", "id": 1}, {"Ada"}, ("Ada", [1])])
def test_paxos_says_what_to_propose_instead_of_a_mutable_value(protocol, value):
    for attempt in (
        lambda: simulate(System(protocol, 3), faults=[(0, Propose(0, value))], until=40),
        lambda: explore(System(protocol, 3, {0: value, 2: value}, timeouts=1)),
    ):
        with pytest.raises(
            ProtocolError, match="a proposal .* must be immutable .* propose a tuple or a frozen dataclass"
        ):
            attempt()
