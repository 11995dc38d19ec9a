"""The FLP adversary, its hints and its analysis of enabled events."""

import pytest

from consensus_book.chapters.flp.adversary import play_adversary, suggest_move
from consensus_book.chapters.flp.fairness import pending_events
from consensus_book.chapters.flp.game_requests import build_opening, judge
from consensus_book.chapters.flp.outlook import Outlook
from consensus_book.protocols import BenOr
from consensus_lab import Crash, Deliver, Envelope, Propose, ProtocolError, Run, System, Timeout, explore
from consensus_lab.model.events import describe
from consensus_lab.protocols import Coordinator, MajorityVote, RotatingCoordinator, TieBreakVote
from consensus_lab.protocols.voting.coordinator import Initialize

PROPOSALS = {0: "red", 1: "blue"}


@pytest.mark.parametrize("protocol", [Coordinator, MajorityVote])
def test_adversary_crashes_deciding_node(protocol):
    run = play_adversary(System(protocol, 3, PROPOSALS, crashes=1))
    assert run.last.crashed == {2}
    assert not run.decisions and "Termination" in run.violations


def test_adversary_without_crashes_only_delays_decision():
    run = play_adversary(System(Coordinator, 3, PROPOSALS))
    assert run.decisions
    assert run.events[:2] == (Propose(0, "red"), Propose(1, "blue"))


@pytest.mark.ci
@pytest.mark.parametrize("protocol, rounds", [(BenOr, 6), (RotatingCoordinator, 6)])
def test_adversary_prevents_decision_for_all_rounds(protocol, rounds):
    system = System(protocol, 3, PROPOSALS, timeouts=None)
    run = play_adversary(system, rounds)
    assert not run.decisions
    round_start, played = 0, 0
    for step in range(1, len(run) + 1):  # a round ends once everything pending at its start has happened
        if all(since > round_start for since in pending_events(run.rewind(step)).values()):
            played, round_start = played + 1, step
    assert played == rounds


@pytest.mark.ci
def test_adversary_continues_existing_run():
    system = System(BenOr, 3, PROPOSALS)
    prefix = Run(system).then(Propose(1, "blue"))
    run = play_adversary(system, 2, start=prefix)
    assert run.events[:1] == prefix.events and len(run) > 1


def test_adversary_is_deterministic():
    system = System(TieBreakVote, 3, PROPOSALS, timeouts=None, crashes=1)
    assert play_adversary(system, 4) == play_adversary(system, 4)


def test_hint_matches_adversary_move():
    system = System(MajorityVote, 3, PROPOSALS, crashes=1)
    run = Run(system)
    move = suggest_move(run)
    assert move.event == play_adversary(system, 1).events[0]
    assert "waited longest" in move.reason


def test_hints_preserve_bivalence_until_crash():
    system = System(MajorityVote, 3, PROPOSALS, crashes=1)
    graph, run = explore(system), Run(system)
    while (move := suggest_move(run)) and not isinstance(move.event, Crash):
        run = run.then(move.event)
        assert graph.valency(run.last) == {"red", "blue"}
    assert move and run.then(move.event).last.crashed == {2}


@pytest.mark.ci
def test_game_goes_on_for_a_player_who_makes_the_move_that_each_hint_names():
    run = build_opening(System(RotatingCoordinator, 3, PROPOSALS, crashes=1, timeouts=None))
    for _ in range(12):
        hint = suggest_move(run).reason
        [move] = {event for event in run.system.enabled_events(run.last) if describe(event, run.system.names) in hint}
        run = run.then(move)
    assert not judge(run).ending


def test_no_hint_after_decision():
    system = System(Coordinator, 3, {2: "red"})
    assert suggest_move(Run(system).then(Propose(2, "red"))) is None


@pytest.mark.ci
@pytest.mark.parametrize("protocol", [Coordinator, pytest.param(MajorityVote, marks=pytest.mark.slow), TieBreakVote])
def test_outlook_matches_exhaustive_search(protocol):
    system = System(protocol, 3, PROPOSALS, crashes=1, timeouts=None)
    graph, run = explore(system, reduce=False), Run(system)
    for _ in range(4):
        for _, config in system.successors(run.last):
            values, is_exact = Outlook(config).values(config)
            assert values == graph.valency(config) and (is_exact or protocol is TieBreakVote)
        run = run.then(system.enabled_events(run.last)[0])


def test_outlook_of_coordinator_race():
    run = Run(System(Coordinator, 3, PROPOSALS, crashes=1)).then(Propose(0, "red"), Propose(1, "blue"))
    outlook = Outlook(run.last)
    for event, values, is_blocked in [
        (Deliver(Envelope(0, 2, Initialize("red"))), {"red"}, False),
        (Deliver(Envelope(1, 2, Initialize("blue"))), {"blue"}, False),
        (Crash(2), set(), True),
    ]:
        config = run.then(event).last
        assert outlook.values(config) == (values, True) and outlook.is_blocked(config) == is_blocked


def test_outlook_finds_a_value_that_wins_only_without_its_rival():
    system = System(RotatingCoordinator, 3, PROPOSALS, timeouts=None)
    config = Run(system).then(Propose(0, "red"), Propose(1, "blue")).last
    assert Outlook(config, max_states=0).is_bivalent(config)


def test_rearmed_timer_moves_to_back_of_queue():
    system = System(RotatingCoordinator, 3, PROPOSALS, timeouts=None)
    run = Run(system).then(Propose(0, "red"), Propose(1, "blue"), Timeout(0, "retry"))
    waiting = list(pending_events(run))
    assert waiting.index(Timeout(0, "retry")) > waiting.index(Timeout(1, "retry"))


def test_zero_rounds_is_rejected():
    with pytest.raises(ProtocolError, match="rounds"):
        play_adversary(System(Coordinator, 3, PROPOSALS), 0)
