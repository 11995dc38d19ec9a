"""Tests for Run: rewinding, branching, message and timer records, and export formats."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from consensus_lab import (
    Crash,
    Deliver,
    Drop,
    Message,
    Node,
    Propose,
    ProtocolError,
    Restart,
    Run,
    System,
    Timeout,
    constant,
    simulate,
)
from consensus_lab.model.events import describe
from consensus_lab.protocols import MajorityVote, TieBreakVote
from consensus_lab.protocols.state_machines import Add, Read
from tests.model.small import BOOK, UNLIMITED, make_book_systems
from tests.simulation.strategies import simulations

RUNS = simulations().map(lambda it: simulate(it[0], **it[1], max_events=40))


@given(RUNS, st.integers(0, 40))
def test_rewind_and_replay_reproduces_run(run, k):
    k = min(k, len(run))
    prefix = run.rewind(k)
    assert prefix.configurations == run.configurations[: k + 1]
    replayed = prefix.then(*run.events[k:])
    assert replayed.events == run.events and replayed.configurations == run.configurations
    assert replayed.times[:k] == run.times[:k]
    assert run.rewind(len(run)) == run and len(run.rewind(0)) == 0


@given(RUNS, st.integers(0, 40))
def test_branching_does_not_modify_original(run, k):
    k = min(k, len(run))
    events, times, text = run.events, run.times, str(run)
    prefix = run.rewind(k)
    for event in run.system.enabled_events(prefix.last)[:3]:
        branch = prefix.then(event)
        assert len(branch) == k + 1 and branch.events == (*events[:k], event)
        assert branch.times[-1] > (times[k - 1] if k else 0)
        assert branch.configurations[:-1] == run.configurations[: k + 1]
    assert (run.events, run.times, str(run)) == (events, times, text)
    assert len(prefix) == k


@given(RUNS)
def test_message_records_match_events(run):
    records, lossy = run.message_records, run.system.network.is_lossy
    ended = [record for record in records if record.end is not None]
    for record in records:
        assert 0 <= record.sent <= len(run)
        assert (record.end is None) == (record.outcome is None)
        if record.end is not None:
            assert record.sent < record.end <= len(run)
            event = run.events[record.end - 1]
            assert isinstance(event, {"deliver": Deliver, "drop": Drop}[record.outcome])
            assert event.envelope == record.envelope
        assert record.envelope in run.configurations[record.sent].in_flight or record.end is not None
    delivered = [step for step, event in enumerate(run.events, 1) if isinstance(event, Deliver)]
    assert sorted(record.end for record in ended if record.outcome == "deliver") == delivered
    if not lossy:
        outstanding = sorted(str(record.envelope) for record in records if record.end is None)
        assert outstanding == sorted(map(str, run.last.in_flight))


@given(RUNS)
def test_timer_records_match_armed_timers(run):
    for step, c in enumerate(run.configurations):
        armed = [
            (a.node, a.name)
            for a in run.timer_records
            if a.set_at <= step and (a.ended_at is None or a.ended_at > step)
        ]
        assert sorted(armed) == [(i, name) for i in run.system.nodes for name in c.timers(i)]
    for number, event in enumerate(run.events, 1):
        if isinstance(event, Timeout):
            (timer,) = [
                a
                for a in run.timer_records
                if (a.node, a.name, a.ended_at) == (event.node, event.name, number) and a.set_at < number
            ]
            assert timer.due == pytest.approx(run.times[number - 1])


@given(RUNS)
def test_run_round_trips_through_json(run):
    replayed = Run.from_json(run.to_json(), run.system.classes)
    assert replayed == run and replayed.configurations == run.configurations and replayed.seed == run.seed
    assert replayed.to_json() == run.to_json()


@given(RUNS)
def test_transcript_lists_events_and_decisions(run):
    title, *lines = str(run).splitlines()
    assert title == str(run.system)
    assert [int(line.split()[0]) for line in lines[: len(run)]] == list(range(1, len(run) + 1))
    final_state = 1 + run.system.n if "Termination" in run.violations else 0
    assert len(lines) == len(run) + final_state + len(run.violations)
    for step, line in enumerate(lines[: len(run)], 1):
        before, after = run.configurations[step - 1 : step + 1]
        decides = after.decisions.keys() - before.decisions.keys()
        assert ("decides" in line) == bool(decides)
        assert run.system.names[run.events[step - 1].node] in line


@given(RUNS)
def test_violations_report_first_step(run):
    for name, violation in run.violations.items():
        if name in ("Agreement", "Validity"):
            assert name in run.rewind(violation.step).violations
            assert violation.step == 0 or name not in run.rewind(violation.step - 1).violations
        else:
            assert violation.step == len(run)


# -- text output --


def test_transcript_format():
    system = System(MajorityVote, 2, {0: "red"}, names=["Ann", "Bob"])
    assert (
        str(simulate(system, delay=constant(1.0)))
        == """\
MajorityVote, 2 nodes, reliable network
   1     0.00  Ann proposes red: vote = red; votes[Ann] = red
   2     1.00  Ann → Bob VoteFor red: vote = red; votes[Bob] = red
   3     1.00  Ann → Bob Voted red: decides red; votes[Ann] = red
   4     2.00  Bob → Ann Voted red: decides red; votes[Bob] = red"""
    )


def test_transcript_ends_with_violations():
    system = System(MajorityVote, 2, {0: "red", 1: "blue"})
    last = str(simulate(system)).splitlines()[-1]
    assert last == "Termination is violated at step 6: no more progress is possible, and A and B have not decided"


def test_transcript_shows_choices_and_faults():
    class Coin(Node):
        side: str | None = None

        def propose(self, value):
            self.side = self.choose(("heads", "tails"))

        def receive(self, sender, message):
            pass

    system = System(Coin, 1, crashes=1, restarts=1)
    run = Run(system).then(Propose(0, "toss", ("tails",)), Crash(0), Restart(0))
    assert [line.split("  ")[-1].strip() for line in str(run).splitlines()[1:4]] == [
        "A proposes toss [tails]: side = tails",
        "A crashes: side = none",
        "A restarts",
    ]


def test_equality_compares_system_events_and_times():
    system = System(MajorityVote, 3, {0: "red"})
    run = simulate(system, 1)
    assert run == simulate(System(MajorityVote, 3, {0: "red"}), 1) and hash(run) == hash(simulate(system, 1))
    assert run != simulate(system, 2) and run != run.rewind(1) and run != Run(system, run.events)
    assert run != simulate(System(TieBreakVote, 3, {0: "red"}), 1)
    assert run != "a run"


def test_message_text_sorts_sets():
    class Heard(Message):
        words: frozenset
        more: tuple = ()

    message = Heard(frozenset({"b", "a", "c"}), (frozenset({2, 1}),))
    assert str(message) == "Heard(words={a, b, c}, more=({1, 2}))"
    assert repr(message) == "Heard(frozenset({'a', 'b', 'c'}), (frozenset({1, 2}),))"
    assert eval(repr(message), {"Heard": Heard}) == message


@pytest.mark.parametrize("name", BOOK)
def test_simulated_runs_replay_with_then(name):
    system = make_book_systems(**UNLIMITED)[name]
    run = simulate(system, 5)
    assert Run(system).then(*run.events).configurations == run.configurations


def test_rejected_event_leaves_run_unchanged():
    run = simulate(System(MajorityVote, 3, {0: "red"}), 1)
    with pytest.raises(ProtocolError):
        run.then(run.events[1])
    with pytest.raises(ProtocolError):
        run.rewind(2).then(Crash(0))
    assert run == simulate(run.system, 1)


@pytest.mark.parametrize(
    ("proposal", "expected"),
    [
        ("red", "red"),
        ((5, 3), "(5, 3)"),
        ((Add(1),), "Add 1"),
        ((Add(1), Read()), "Add 1 and Read"),
        ((Add(1),) * 200, "200 commands"),
    ],
)
def test_describe_formats_proposed_commands(proposal, expected):
    assert describe(Propose(0, proposal), ["till"]) == f"till proposes {expected}"
