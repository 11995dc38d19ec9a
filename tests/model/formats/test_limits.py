"""A system and a saved run have the same limits, and what `to_json` writes, `from_json` loads."""

from math import inf, nan

import pytest

from consensus_lab import Crash, Message, Node, Propose, ProtocolError, Run, System, simulate
from consensus_lab.model.formats import json_runs
from consensus_lab.model.network import Outage
from consensus_lab.protocols import Client, MajorityVote, Put, Raft
from tests.model.nesting import nest

VOTE = System(MajorityVote, 3, {0: "red"})
CRASHES = [Crash(0), Crash(1)]


class Ping(Message):
    value: object


class Flooder(Node):
    def propose(self, value):
        for number in range(value):
            self.send(1, Ping(number))

    def receive(self, sender, message):
        pass


class ImaginarySender(Flooder):
    def propose(self, value):
        self.send(1, Ping(1j))


def test_largest_system_can_be_saved():
    assert Run.from_json(Run(System(MajorityVote, 1_000)).to_json()).system.n == 1_000


@pytest.mark.parametrize("arguments", [(MajorityVote, 1_001), ([MajorityVote] * 1_001,), (MajorityVote, 10**30)])
def test_larger_system_is_refused(arguments):
    with pytest.raises(ProtocolError, match=r"at most 1,000 nodes, got 100\d+; use fewer"):
        System(*arguments)


def test_negative_until_is_refused():
    with pytest.raises(ProtocolError, match="'until' must be a non-negative number.*got -1"):
        simulate(VOTE, until=-1)
    assert simulate(VOTE, until=0).times == (0,)


def test_deep_command_loads():
    run = simulate(System([Raft, Raft, Raft, Client], proposals={3: Put("x", nest(40))}), until=60)
    assert run.last[3].answers and Run.from_json(run.to_json()) == run


def test_deepest_saved_run_loads():
    run = Run(VOTE.with_proposals({0: nest(49)}))
    assert Run.from_json(run.to_json()) == run


def test_message_in_flight_need_not_be_json():
    run = Run(System(ImaginarySender, 2), [Propose(0, 1)])
    assert Run.from_json(run.to_json()).last == run.last


@pytest.mark.parametrize(
    ("run", "expected"),
    [
        (Run(VOTE.with_proposals({0: nest(50)})), "at most 200 levels deep.*got 204; flatten"),
        (Run(VOTE.replace(names=["A", "B", "C" * 201])), "too long.*up to 200 characters"),
        (Run(VOTE, CRASHES, [2, 1]), "time 1 is earlier"),
        (Run(VOTE, CRASHES, [1, inf]), "time is inf"),
        (Run(VOTE, CRASHES, [nan, 1]), "time is nan"),
        (Run(VOTE, seed=1.5), "the seed is 1.5"),
        (Run(VOTE, outages=(Outage(1e301, inf, frozenset({(0, 1)})),)), "is not an outage"),
        (Run(VOTE, [Crash(0), Crash(0)]), "not enabled"),
        (simulate(VOTE).skip(2), "save the original run"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_run_that_would_not_load_is_not_written(run, expected):
    with pytest.raises(ProtocolError, match=expected):
        run.to_json()
    assert run.to_object()["system"]["n"] == 3, "a figure can still draw it"


@pytest.mark.parametrize(
    ("limit", "largest"),
    [("MAX_EVENTS", 1), ("MAX_SENT_PER_EVENT", 50), ("MAX_COPIED_PER_EVENT", 57), ("MAX_TEXT_LENGTH", None)],
)
def test_writing_and_loading_have_the_same_limit(limit, largest, monkeypatch):
    run = Run(System(Flooder, 2), [Propose(0, 50)])
    text = run.to_json()
    largest = largest or len(text)
    monkeypatch.setattr(json_runs, "FREE_EVENTS", 0)
    monkeypatch.setattr(json_runs, "MAX_SENT_PER_EVENT", 50)
    monkeypatch.setattr(json_runs, limit, largest)
    assert Run.from_json(run.to_json()) == run
    monkeypatch.setattr(json_runs, limit, largest - 1)
    for action in run.to_json, lambda: Run.from_json(text):
        with pytest.raises(ProtocolError, match=f"{largest - 1:,}"):
            action()
