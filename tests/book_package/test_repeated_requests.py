"""A client that repeats its request, with the same value or another, neither starves a protocol nor breaks it."""

import pytest

from consensus_book import protocols as book_protocols
from consensus_book.catalog import CATALOG
from consensus_book.chapters.paxos import DRAFTS, PromiseOnly
from consensus_book.chapters.voting import Failover
from consensus_book.grading.playground import TEMPLATES, read_template
from consensus_book.grading.submission import find_last_protocol, load_submission
from consensus_book.printed import read_printed
from consensus_lab import Agreement, Crash, Propose, System, constant, protocols, simulate
from tests.book_package.grading.answers import load_namespace, read_solution

CLASSES = [
    protocols.Coordinator, Failover, protocols.MajorityVote, protocols.TieBreakVote, protocols.RotatingCoordinator,
    book_protocols.BenOr, *(draft.protocol for draft in DRAFTS), PromiseOnly, protocols.EagerPaxos,
    protocols.BackoffPaxos, protocols.LeaderPaxos,
]  # fmt: skip
EXERCISES = [name for name in CATALOG if "raft" not in name and name != "pay_once"]  # These decide one value.
SCENARIOS = [  # the proposals, and the crashes
    ({0: "red"}, [(0.1, Crash(2))]),
    ({0: "red", 1: "blue", 2: "blue"}, []),
    ({0: "red", 1: "red", 2: "red"}, []),
]


def list_requests(proposals, *times):
    return [(time, Propose(node, value)) for time in times for node, value in proposals.items()]


def assert_repeats_are_harmless(protocol, n=3):
    system = System(protocol, n, crashes=1)
    for proposals, crashes in SCENARIOS:
        faults = list_requests(proposals, 0) + crashes
        once = simulate(system, delay=constant(1), faults=faults, until=9)
        same = list_requests(proposals, 0.5, 3.5, 6.5)
        others = [(time, Propose(node, f"other {time}")) for time in (1.5, 4.5, 7.5) for node in proposals]
        for repeats in same, others:
            run = simulate(system, delay=constant(1), faults=faults + repeats, until=9)
            assert run.decisions.keys() >= once.decisions.keys(), run.transcript()
            # Some drafts and templates disagree even without a repeat.
            assert once.check([Agreement()]) or not run.check([Agreement()]), run.transcript()


@pytest.mark.parametrize("protocol", CLASSES, ids=lambda protocol: protocol.__name__)
def test_protocol(protocol):
    assert_repeats_are_harmless(protocol)


def test_listing_that_takes_over():
    assert_repeats_are_harmless(load_namespace(read_printed("TakesOver"), "TakesOver")["TakesOver"])


# The flaw that "gossip_min" teaches is a smaller value that comes late, whoever proposes it.
@pytest.mark.parametrize("name", [name for name in TEMPLATES if name != "gossip_min"])
def test_template(name):
    assert_repeats_are_harmless(find_last_protocol(load_submission(read_template(name))))


@pytest.mark.parametrize("name", EXERCISES)
def test_solution(name):
    names = load_submission(f"{CATALOG[name].starter}\n\n{read_solution(name)}")
    assert_repeats_are_harmless(find_last_protocol(names), n=4 if name == "flexible_quorums" else 3)
