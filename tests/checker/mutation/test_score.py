"""Mutation scores."""

from functools import cache

import pytest

from consensus_book.paxos import AcceptAlways, ForgetsPromise, ForgetsVote, PromiseAgain
from consensus_lab import Agreement, Sometimes, System, explore, mutants, mutation_score
from consensus_lab.protocols import MajorityVote, Synod
from consensus_lab.protocols.paxos.synod import within

DECIDES = Sometimes("somebody decides", lambda c: c.decisions, reads="decisions")


@cache  # every score checks the original protocol first
def check(protocol, *properties, **faults):
    system = System(within(protocol, 1), 3, {0: "red", 1: "blue"}, network="lossy", timeouts=0, **faults)
    return explore(system, properties=[Agreement(), *properties])


@pytest.fixture(scope="module", autouse=True)
def clear_cache():
    """Release the graphs before interpreter shutdown, since some hold a compiled engine."""
    yield
    check.cache_clear()


def test_durability_bugs_need_restarts():
    bugs = [AcceptAlways, PromiseAgain, ForgetsPromise, ForgetsVote]
    without_restart = mutation_score(check, bugs)
    with_restart = mutation_score(lambda protocol: check(protocol, crashes=1, restarts=1), bugs)
    assert {ForgetsPromise, ForgetsVote} <= set(without_restart.missed) and AcceptAlways not in without_restart.missed
    assert with_restart.missed == (PromiseAgain,), "repeated promises are safe if each ballot has one owner"


def test_sometimes_property_catches_missing_send():
    silent = [mutant for mutant in mutants(Synod) if mutant.before == "self.send(sender, Accepted(ballot))"]
    assert mutation_score(check, silent).caught == ()
    (caught,) = mutation_score(lambda protocol: check(protocol, DECIDES), silent).caught
    assert caught.by == "somebody decides"


def test_score_reports_shortest_counterexample():
    (caught,) = mutation_score(check, [AcceptAlways]).caught
    assert caught.by == "Agreement" and caught.events == len(check(AcceptAlways).violations["Agreement"])


def test_system_can_be_used_as_check():
    system = System(MajorityVote, 3, {0: "red"})
    score = mutation_score(system, mutants(MajorityVote))
    assert len(score.caught) + len(score.missed) == len(mutants(MajorityVote)) and 0 < score.share <= 1
    assert str(score).splitlines()[0] == f"caught {len(score.caught)} of {len(mutants(MajorityVote))}"
    with pytest.raises(ValueError, match="pass a function as the check"):
        mutation_score(system, mutants(Synod))


def test_empty_score():
    score = mutation_score(check, [])
    assert score.share == 1.0 and str(score) == "caught 0 of 0"


def test_check_must_pass_on_original():
    def impossible(protocol):
        return check(protocol, Sometimes("pigs fly", lambda c: False))

    with pytest.raises(ValueError, match="original Synod, but reports: pigs fly"):
        mutation_score(impossible, mutants(Synod)[:2])


def test_invalid_check_result_raises():
    with pytest.raises(ValueError, match="check must return a StateGraph"):
        mutation_score(lambda protocol: "fine", [AcceptAlways])
