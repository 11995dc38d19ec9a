"""Tests for JSON serialization of runs, including malformed input."""

import json
import re

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from consensus_lab import Crash, Message, Node, ProtocolError, Run, System, simulate
from consensus_lab.protocols import MajorityVote, Raft
from tests.model.damage import damage
from tests.model.small import examples
from tests.widgets.schedules import Coin, runs, systems

VOTE = System(MajorityVote, 3, {0: "red", 2: "blue"}, crashes=1)


@given(runs())
def test_round_trip(run):
    loaded = Run.from_json(run.to_json(), Coin)
    assert loaded == run and loaded.configurations == run.configurations and loaded.seed == run.seed


@pytest.mark.ci
@pytest.mark.parametrize("system", list(systems()), ids=str)
def test_round_trip_of_simulations(system):
    for seed in range(5):
        run = simulate(system, seed=seed, faults=[(1.0, Crash(0))])
        assert Run.from_json(run.to_json(), Coin) == run
        assert Run.from_json(run.to_json(), Coin).seed == seed


values = st.recursive(
    st.one_of(st.text(max_size=5), st.integers(-9, 9), st.integers(), st.booleans(), st.floats(allow_nan=False)),
    lambda inner: st.one_of(st.lists(inner, max_size=3).map(tuple), st.frozensets(inner, max_size=3)),
    max_leaves=6,
)


@pytest.mark.ci
@given(values)
def test_round_trip_of_values(value):
    run = simulate(System(MajorityVote, 2, {0: value}), seed=1)
    loaded = Run.from_json(run.to_json())
    assert loaded == run and type(loaded.system.proposals[0]).__name__ == type(value).__name__


def test_message_value_round_trips():
    class Command(Message):
        name: str

    run = simulate(System(MajorityVote, 2, {0: Command("set")}), seed=1)
    assert Run.from_json(run.to_json()) == run


@pytest.mark.parametrize("value", [10**1_000, 1j])
def test_unserializable_value_raises(value):
    with pytest.raises(ProtocolError, match="cannot be written as JSON"):
        simulate(System(MajorityVote, 2, {0: value}), seed=1).to_json()


def test_class_lookup_precedence():
    class MajorityVote(Node):
        def propose(self, value):
            self.decide(value)

        def receive(self, sender, message):
            pass

    run = simulate(System(MajorityVote, 2, {0: "red"}))
    assert Run.from_json(run.to_json(), MajorityVote).system.classes[0] is MajorityVote
    assert Run.from_json(run.to_json()).system.classes[0] is MajorityVote
    assert Run.from_object(run.to_object()).system.classes[0] is not MajorityVote  # as in a link or an older file

    class OnlyHere(MajorityVote):
        pass

    first = OnlyHere

    class OnlyHere(MajorityVote):
        pass

    run = simulate(System(OnlyHere, 2, {0: "red"}))
    assert first is not OnlyHere and Run.from_json(run.to_json()).system.classes[0] is OnlyHere


def override_run(**changes):
    return simulate(VOTE, seed=1).to_object() | changes


def override_system(**changes):
    return override_run(system=Run(VOTE).to_object()["system"] | changes)


@pytest.mark.parametrize(
    ("data", "expected"),
    [
        ([], "not an object"),
        ({}, ": format is None"),
        (override_run(version=2), ": version is 2.*reads version 1"),
        (override_run(system=None), ": system is None"),
        (override_run(events={}), ": events is {}"),
        (override_run(seed=[]), r"the seed is \[\]"),
        (override_system(protocol="os.system"), "unknown protocol 'os.system'; define that class first"),
        (override_system(protocol=["MajorityVote"]), "1 classes for 3 nodes"),
        (override_system(n=10**9), "1000000000 nodes"),
        (override_system(n=True), ": n is True"),
        (override_system(network="tcp"), "network must be .* got 'tcp'"),
        (override_system(crashes=-1), "crashes must be .* got -1"),
        (override_system(names=["A", "A", "B"]), "different names"),
        (override_system(names=["A", 3, "B"]), "not a string"),
        (override_system(proposals=[[7, "red"]]), "no node 7"),
        (override_system(proposals=[[0, ["red"]]]), "is not a valid value"),
        (override_system(proposals=[[0, {"set": [{"set": [None]}, {}]}]]), "is not a valid value"),
        (override_system(proposals=[[0, {"message": ["Popen", "x"]}]]), "unknown message class 'Popen'"),
        (override_run(events=[["explode", 0.0, 1]]), "event 1 of the run.*kind is 'explode'"),
        (override_run(events=[["crash", 0.0]]), "is not an event"),
        (override_run(events=[["crash", 0.0, 9]]), "no node 9"),
        (override_run(events=[["crash", "soon", 1]]), ": time is 'soon'"),
        (
            override_run(events=[["crash", 2.0, 1], ["restart", 1.0, 1]]),
            "event 2 of the run.*earlier than the previous event",
        ),
        (override_run(events=[["deliver", 0.0, 0, 1, ["Voted", "red"]]]), "no message .* is in flight"),
        (override_run(events=[["timeout", 0.0, 0, "tie"]]), "no such timer"),
    ],
)
def test_invalid_data_error_messages(data, expected):
    with pytest.raises(ProtocolError, match=expected):
        Run.from_object(data)


@pytest.mark.parametrize("text", ["", "{", "[" * 100_000, "NaN", '"red"', "null", None, b"{}", "1" * 10_000])
def test_invalid_text_is_rejected(text):
    with pytest.raises(ProtocolError, match="invalid run"):
        Run.from_json(text)


UNEXPECTED_VALUES = st.sampled_from(
    [None, True, -1, 0, 1, 2**70, 1e308, float("nan"), "", "red", [], {}, ["crash", 1, 0], {"set": [[]]}]
)


@pytest.mark.ci
@settings(max_examples=examples(80))
@given(st.data())
def test_fuzzed_data_loads_or_raises_protocol_error(data):
    text = simulate(VOTE, seed=1, faults=[(1.0, Crash(1))]).to_json()
    tree = json.loads(text)
    damage(tree, data.draw, UNEXPECTED_VALUES)
    try:
        run = Run.from_object(tree)
    except ProtocolError as error:
        assert len(str(error)) < 1000
    else:
        assert Run.from_json(run.to_json()) == run and str(run)


@pytest.mark.ci
@given(st.integers(0, 3000), st.text(max_size=4), st.integers(0, 8))
def test_corrupted_text_loads_or_raises_protocol_error(position, text, deleted):
    original = simulate(VOTE, seed=1).to_json()
    try:
        Run.from_json(original[:position] + text + original[position + deleted :])
    except ProtocolError:
        pass


def test_choices_survive_javascript_round_trip():
    """JavaScript has one number type, so 10.0 comes back as 10.0 comes back as 10."""
    run = simulate(System(Raft, 3, {0: "x"}, network="lossy"), seed=1, until=20)
    assert any(getattr(event, "choices", ()) for event in run.events)
    text = re.sub(r"(\d)\.0(?=[],])", r"\1", run.to_json())
    assert text != run.to_json() and Run.from_json(text).events == run.events


class Amount(Message):
    value: object


class Bids(Node):
    """A node that broadcasts its proposal and decides on any float it receives."""

    best: object = 0.0

    def propose(self, value):
        self.broadcast(Amount((value, frozenset({value}))))

    def receive(self, sender, message):
        self.best = message.value[0]
        if type(self.best) is float:
            self.decide(self.best)


@pytest.mark.parametrize("value", [10.0, -0.0, 1e300, 0.5, -3.0, float("inf"), 2.0**70])
def test_floats_survive_javascript_round_trip(value):
    run = simulate(System(Bids, 2, {0: value, 1: "x"}), seed=1)
    text = run.to_json()
    reserialized = re.sub(r"(?<=[\[, :])(-?\d+)\.0(?=[],}])", r"\1", text)
    assert reserialized != text  # at least the timestamps change
    for form in (text, reserialized):
        loaded = Run.from_json(form, Bids)
        assert loaded.events == run.events and str(loaded) == str(run)
        assert all(type(decided) is float for decided in loaded.decisions.values()) and loaded.decisions


@pytest.mark.parametrize("text", ["nan", "1e", "0x10", "1_0", " 1", "1" * 40, 1.0, None, ["1.0"]])
def test_malformed_float_is_rejected(text):
    data = json.loads(simulate(VOTE, seed=1).to_json())
    data["system"]["proposals"] = [[0, {"float": text}]]
    with pytest.raises(ProtocolError, match="is not a valid value"):
        Run.from_json(json.dumps(data))


def test_lazy_run_class_supports_from_json():
    run = simulate(System(MajorityVote, n=3, proposals={0: "red"}), seed=7)
    assert type(run).from_json(run.to_json()) == run


@pytest.mark.parametrize("module", ["consensus_lab.protocols.late", "consensus_book.late"])
def test_own_class_is_preferred_to_one_of_ours_that_is_imported_later(module):
    class Namesake(Node):
        def receive(self, sender, message):
            pass

    text = Run(System(Namesake, 1)).to_json()
    ours = type("Namesake", (Node,), {"__module__": module})
    assert Run.from_json(text).system.classes == (Namesake,) != (ours,)
