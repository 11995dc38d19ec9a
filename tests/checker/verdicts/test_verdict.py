"""Tests for the verdicts of the book's protocols and of other flawed ones."""

from functools import cache, partial

import pytest

from consensus_book.voting import AlwaysRed, FirstHeard, ImpatientCoordinator
from consensus_lab import (
    Agreement,
    Crash,
    Deliver,
    ProtocolError,
    System,
    Termination,
    Timeout,
    Validity,
    explore,
    verdict,
)
from consensus_lab.protocols import (
    BenOr,
    CheckThenAct,
    Coordinator,
    LockThenAct,
    MajorityVote,
    Memory,
    RotatingCoordinator,
    TieBreakVote,
)
from tests.checker.verdicts.invented import INVENTED, AskAgain, Mute, Waverer

get_verdict = cache(partial(verdict, max_states=3_000))
PROPOSALS = {0: "red", 1: "blue"}

BOOK = {
    "coordinator": (Coordinator, 3, {}, "blocks"),
    "coordinator, no crash": (Coordinator, 3, {"crashes": 0}, "decides"),
    "majority": (MajorityVote, 3, {}, "blocks"),
    "majority, no crash": (MajorityVote, 3, {"crashes": 0}, "decides"),
    "majority, even, no crash": (MajorityVote, 2, {"crashes": 0}, "blocks"),
    "majority of 4, no crash": (MajorityVote, 4, {"crashes": 0, "proposals": PROPOSALS, "max_states": 1_000}, "blocks"),
    "tie-break": (TieBreakVote, 3, {}, "disagrees"),
    "tie-break of 4": (TieBreakVote, 4, {"proposals": PROPOSALS, "max_states": 1_000}, "disagrees"),
    "first heard": (FirstHeard, 3, {}, "disagrees"),
    "constant": (AlwaysRed, 3, {}, "invalid"),
    "rotating, naive": (ImpatientCoordinator, 3, {"max_states": 2_000}, "disagrees"),
    "rotating": (RotatingCoordinator, 3, {"max_states": 2_000}, "runs forever"),
    "Ben-Or": (BenOr, 3, {"max_states": 1_000}, "runs forever"),
    "check then act": ([Memory, CheckThenAct, CheckThenAct], 3, {"crashes": 0}, "disagrees"),
    "lock then act": ([Memory, LockThenAct, LockThenAct], 3, {"crashes": 0}, "decides"),
    "lock then act, a crash": ([Memory, LockThenAct, LockThenAct], 3, {}, "blocks"),
}


@cache
def get_book_verdict(name):
    protocol, n, options, _ = BOOK[name]
    return verdict(protocol, n, **options)


def assert_valid_counterexample(finding, crashes):
    """Assert that a finding's run demonstrates its kind within the crash budget."""
    run = finding.run
    assert run.system is finding.system
    assert sum(isinstance(event, Crash) for event in run.events) <= crashes
    last = run.last
    match finding.kind:
        case "disagrees":
            assert Agreement().check(last)
        case "invalid":
            assert Validity().check(last)
        case "blocks":
            assert Termination().undecided(last) and last.proposed
        case "runs forever":
            assert Termination().undecided(last) and last.proposed


@pytest.mark.parametrize("name", BOOK)
def test_verdicts_of_book_protocols(name):
    _, _, options, kind = BOOK[name]
    result = get_book_verdict(name)
    assert result.kind == kind
    assert [finding.kind for finding in result.findings][0] == kind
    if kind == "decides":
        assert result.run is None
    else:
        for finding in result.findings:
            assert_valid_counterexample(finding, options.get("crashes", 1))


@pytest.mark.parametrize("protocol", INVENTED, ids=lambda protocol: protocol.__name__)
def test_verdicts_of_flawed_protocols(protocol):
    result = get_verdict(protocol)
    assert result.kind == protocol.kind
    for finding in result.findings:
        assert_valid_counterexample(finding, 1)


def test_blocking_run_is_shortest():
    result = get_book_verdict("majority")
    graph = explore(System(MajorityVote, 3, result.system.proposals, crashes=1))
    assert len(result.run) == len(graph.stuck[0])
    assert "Termination" in result.run.violations


def test_disagreement_run_is_shortest():
    result = get_book_verdict("tie-break")
    graph = explore(System(TieBreakVote, 3, result.system.proposals, timeouts=None))
    assert len(result.run) == len(graph.violations["Agreement"])


def test_tied_vote_blocks_without_crash():
    result = verdict(MajorityVote, 2, crashes=1)
    assert result.kind == "blocks" and not result.run.last.crashed
    assert "No crash is needed" in result.explanation


def test_explanation_names_crashed_node_and_racing_messages():
    text = get_book_verdict("majority").explanation
    assert "C crashes" in text and "“A → C VoteFor red”" in text and "“B → C VoteFor blue”" in text


def test_blocking_is_found_despite_retransmission():
    result = get_verdict(AskAgain)
    assert result.kind == "blocks" and result.run.last.crashed == {2}


def test_protocol_that_never_decides_blocks():
    result = get_verdict(Mute)
    assert result.kind == "blocks" and not result.run.last.crashed


def test_reported_cycle_is_closed_and_fair():
    result = verdict(Waverer, 2, crashes=0)
    assert result.kind == "runs forever" and result.cycle
    prefix, run = result.prefix, result.run
    assert run.events == prefix.events + result.cycle
    assert run.last == prefix.last
    assert run.rewind(len(prefix)).last == prefix.last
    cycle_states = run.configurations[len(prefix) :]
    always = set(cycle_states[0].in_flight).intersection(*(c.in_flight for c in cycle_states))
    assert always <= {event.envelope for event in result.cycle if isinstance(event, Deliver)}
    assert any(isinstance(event, Timeout) for event in result.cycle)
    assert not run.decisions


def test_cycle_that_starves_a_message_is_ignored():
    class Patient(Waverer):
        """Node 1's timer still cycles, but it accepts the first request that arrives."""

        def receive(self, sender, message):
            self.willing = True
            super().receive(sender, message)

    assert verdict(Patient, 2, crashes=0).kind == "decides"


def test_rounds_controls_length_of_infinite_run():
    short, long = verdict(BenOr, rounds=2, max_states=1_000), get_book_verdict("Ben-Or")
    assert len(long.run) > len(short.run)
    assert not long.run.decisions and not short.run.decisions
    assert "almost_sure" in long.explanation and "100 of 100" in long.explanation


def test_incomplete_search_is_reported():
    result = get_book_verdict("rotating")
    assert "Search incomplete" in result.coverage and not result.complete
    assert result.headline.endswith("no safety violation found; can livelock, as FLP predicts")
    assert result.kind == "runs forever" and not result.cycle
    assert result.results["Termination"].status == result.results.status == "inconclusive"
    assert result.results["Agreement"].status == "inconclusive"
    assert "never forces a decision" not in str(result)
    limited = verdict(MajorityVote, 3, crashes=0, max_states=500)
    assert limited.kind == "unknown" and limited.run is None and "max_states" in limited.explanation
    assert "every schedule" in get_book_verdict("coordinator").coverage


def test_verdict_text_is_deterministic():
    first, second = get_book_verdict("coordinator"), verdict(Coordinator)
    assert str(first) == str(second) and first.run == second.run
    assert repr(first) == "<verdict: Coordinator: safe; can block, leaving a live node waiting forever>"
    assert "can block" in str(first) and "C crashes" in str(first)
    assert max(map(len, str(first).splitlines())) <= 120


@pytest.mark.parametrize("options, message", [
    ({"values": ()}, "values"), ({"values": ("red", "red")}, "values"), ({"max_states": 0}, "max_states"),
    ({"rounds": 0}, "rounds"), ({"n": 0}, "at least one"), ({"crashes": -1}, "crashes"),
])  # fmt: skip
def test_verdict_rejects_out_of_range_arguments(options, message):
    with pytest.raises(ProtocolError, match=message):
        verdict(MajorityVote, **options)


def test_verdict_reports_progress(capsys):
    messages = []
    silent, verbose = verdict(MajorityVote, 2), verdict(MajorityVote, 2, progress=messages.append)
    assert str(silent) == str(verbose) and capsys.readouterr().err == ""
    assert messages[0].endswith("configurations visited") and "checking for blocked nodes" in messages
    verdict(MajorityVote, 2, progress=True)
    assert capsys.readouterr().err.splitlines() == messages
    with pytest.raises(ProtocolError, match="progress must be a bool or a function .* got 3"):
        verdict(MajorityVote, 2, progress=3)
