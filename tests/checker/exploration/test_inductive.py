"""Inductive invariants and counterexamples to induction."""

import pytest

from consensus_book.paxos import AcceptAlways
from consensus_lab import Agreement, ProtocolError, System, always, every_message, explore, is_inductive
from consensus_lab.checker.exploration.analyses.inductive import InductionChecker
from consensus_lab.checker.exploration.reductions.local_reachability import START, Closure
from consensus_lab.model.configuration import Configuration
from consensus_lab.protocols import BenOr, Coordinator, MajorityVote, Synod
from consensus_lab.protocols.paxos.invariant import INVARIANT, with_proposal_history
from consensus_lab.protocols.paxos.synod import within
from consensus_lab.viz.scene.scene import build_scene

SYNOD = System(within(with_proposal_history(Synod), 1), 3, {0: "red", 1: "blue"}, network="lossy")


@pytest.fixture(scope="module")
def checker():
    return InductionChecker(SYNOD, INVARIANT)


def test_synod_invariant_is_inductive_and_holds(checker):
    result = checker.check()
    assert result and result.configurations > 100_000 and str(result).startswith("Inductive")
    graph = explore(SYNOD, properties=INVARIANT)
    assert graph.complete and not graph.violations


@pytest.mark.parametrize("omitted", [prop.name for prop in INVARIANT[1:]])
def test_omitting_conjunct_gives_counterexample(checker, omitted):
    chosen = [prop for prop in INVARIANT if prop.name != omitted]
    result = checker.check({prop.name for prop in chosen})
    before, after = result.run.configurations
    assert not result and len(result.run) == 1 and result.run.violations[result.violated].step == 1
    for prop in chosen:
        assert prop.check(before) is None
        assert (prop.check(after) is not None) or prop.name != result.violated
    assert len(build_scene(result.run)["steps"]) == 1


def test_invariant_is_not_inductive_for_accept_always():
    for protocol, inductive in ((Synod, True), (AcceptAlways, False)):  # two nodes are enough to see it
        system = System(within(with_proposal_history(protocol), 1), 2, {0: "red", 1: "blue"}, network="lossy")
        assert bool(is_inductive(system, INVARIANT)) is inductive


@pytest.mark.parametrize(
    "condition",
    [
        lambda c: all(node.decided is None or node.value for node in c),
        lambda c: len({node.decided for node in c} - {None}) < 2,
        lambda c: c[1].decided in (None, c[1].value),
        lambda c: True,
    ],
)
def test_truth_tables_match_brute_force(condition):
    system, prop = System(Coordinator, 2, {0: "red", 1: "blue"}), always(condition)
    closure, proposed, is_violated = Closure(system), frozenset(system.proposals.values()), False

    def holds(locals_):
        return not prop.check(Configuration(system, locals_, frozenset(), frozenset(), proposed, system.budgets))

    for i, local, call, outcomes in closure.steps:
        for other in closure.locals[1 - i] if call != START else ():
            for _, reaction in outcomes:
                before, after = ((state, other)[:: 1 - 2 * i] for state in (local, reaction.local))
                is_violated = is_violated or holds(before) and not holds(after)
    assert bool(is_inductive(system, [prop])) is not is_violated


def test_conjunct_can_read_only_messages():
    system = System(Coordinator, 3, {0: "red", 1: "blue"})
    assert is_inductive(system, [every_message(lambda c, m: m.sender in system.nodes)]) and is_inductive(system, [])
    result = is_inductive(system, [every_message(lambda c, m: m.message.value != "red", name="nobody says red")])
    assert result.violated == "nobody says red" and "red" in str(result.run.last.in_flight)


def test_initial_violation_gives_empty_run():
    result = is_inductive(System(MajorityVote, 3), [always(lambda c: c.decisions, name="done")])
    assert result.violated == "done" and len(result.run) == 0 and str(result) == "done does not hold at the start."


def test_unsupported_input_is_rejected():
    with pytest.raises(ProtocolError, match=r"every_message\(lambda c, m: \.\.\.\)"):
        is_inductive(System(MajorityVote, 2, {0: "red"}), [always(lambda c: len(c.in_flight) < 9)])
    with pytest.raises(ProtocolError, match="too many to combine; bound their fields"):
        is_inductive(System(BenOr, 3, {0: "red", 1: "blue"}), [Agreement()])
