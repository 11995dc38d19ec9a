"""Check the claims in the FLP chapter and its two "Going deeper" pages."""

from fractions import Fraction
from functools import cache
from statistics import mean

import pytest

from consensus_book.chapters.flp.game_requests import build_opening, judge
from consensus_book.chapters.flp.game_widget import play_round
from consensus_book.chapters.flp.questions import simulate_recovery
from consensus_book.exercises import CATALOG
from consensus_lab import Crash, Deliver, Run, Script, System, explore, simulate, uniform
from consensus_lab.model.events import without_choices
from consensus_lab.protocols import Coordinator, MajorityVote, RotatingCoordinator, TieBreakVote
from tests.book.variables import evaluate, load_variables, read_experiment
from tests.book_package.grading.answers import grade

A, B, C = range(3)
PROPOSALS = {A: "red", B: "blue"}


def test_no_crash_rules_out_a_decision_at_three_to_one():
    run = evaluate("03_flp", "tied").rewind(4)
    assert [node.vote for node in run.last] == ["red", "red", "red", None, "blue", None, None]
    for node in run.system.nodes:
        assert any(simulate(run.system, seed, after=run.then(Crash(node))).decisions for seed in range(20))


def test_only_the_last_voter_is_needed_at_three_to_three():
    run = evaluate("03_flp", "tied")
    stuck = [node for node in range(7) if not simulate(run.system, 1, after=run.then(Crash(node))).decisions]
    assert [run.system.names[node] for node in stuck] == ["G"]


def find_valency_after_crash(step):
    """Return the values that can still be decided if a node crashes just before its two-way step."""
    crashed = Run(step.run.system.replace(crashes=1), [*step.run.events, Crash(step.node)])
    return explore(crashed.system, after=crashed, properties=()).valency(crashed.last)


@pytest.mark.ci
@pytest.mark.parametrize("protocol", [Coordinator, MajorityVote])
def test_crash_at_two_way_step_blocks(protocol):
    steps = explore(System(protocol, 3, PROPOSALS)).two_way_steps()
    assert {step.node for step in steps} == {C}
    assert not any(find_valency_after_crash(step) for step in steps)


def test_slow_and_crashed_nodes_look_the_same():
    dead, slow = evaluate("03_flp", "dead, slow")
    assert [e for e in dead.events if e.node == B] == [e for e in slow.events if e.node == B]
    assert dead.decisions == {A: "blue", B: "blue"}
    assert slow.decisions == {A: "red", B: "blue"} and not slow.last.crashed


@pytest.mark.slow
def test_adversary_keeps_rotating_coordinator_bivalent():
    run = build_opening(System(RotatingCoordinator, 3, PROPOSALS, crashes=1, timeouts=None))
    for _ in range(10):
        run = play_round(run)
    status = judge(run)
    assert not run.last.crashed and not status.ending and int(status.score[1].split()[0]) >= 10


def test_rounds_fail_until_network_recovers():
    assert [(node.round, node.stamp) for node in evaluate("03_flp", "endless").last] == [(4, 0)] * 3
    assert [(node.round, node.decided) for node in simulate_recovery().last] == [(3, "red")] * 3


def test_timeout_affects_only_speed_of_rotating_coordinator():
    try_timeout = read_experiment("deeper/around_flp", "try_timeout")  # by timeout and mean delay
    assert all(try_timeout(timeout, delay)[0] == 0 for timeout in (1, 2, 4, 8, 16) for delay in (0.25, 0.5, 1))
    (_, short, _, _), (*_, upper_quartile), (_, long, _, _) = (try_timeout(timeout, 1) for timeout in (1, 4, 16))
    assert short > upper_quartile < long


@pytest.mark.parametrize(
    ("answer", "kind"),
    [
        ("None", "unreachable"),
        ("'red' if 'red' in votes else None", "unreachable"),
        ("next((v for v in votes if 2 * votes.count(v) > len(votes)), None)", "violated"),
    ],
)
def test_exercise_rejects_wrong_answers(answer, kind):
    code = CATALOG["one_sided_round"].starter.replace("max(votes, key=votes.count)", answer)
    assert grade("one_sided_round", code).kind == kind


def test_lemma_examples():
    page = load_variables("deeper/flp_proof", "a_first, c_first, without_b, last_call, heard_blue, heard_red, e")
    assert page.a_first.last == page.c_first.last
    red, blue = page.without_b.values()
    assert red.events == blue.events and red.decisions == blue.decisions != {}
    graph = explore(page.last_call)
    detour = page.heard_blue
    assert graph.valency(detour.last) == {"red", "blue"}
    stops = [detour.rewind(step) for step in range(len(page.heard_red), len(detour) + 1)]
    assert [graph.valency(stop.then(page.e).last) for stop in stops] == [{"red"}, {"red"}, {"red"}, {"blue"}]
    assert not find_valency_after_crash(graph.two_way_steps()[0])


@pytest.mark.ci
def test_tie_break_needs_bounded_delays_and_complete_broadcasts():
    system = System(TieBreakVote, 3, PROPOSALS)
    for longest, disagrees in (1, False), (5, True):
        runs = (simulate(system, seed, delay=uniform(0, longest)) for seed in range(200))
        assert any("Agreement" in run.violations for run in runs) == disagrees
    run = evaluate("deeper/around_flp", "partial")
    assert [e.node for e in run.events if isinstance(e, Deliver) and e.envelope.sender == C] == [A]
    assert run.decisions == {A: "red", B: "blue"}


@pytest.mark.parametrize("delay", [2, 16])
def test_only_doubling_timeout_adapts(delay):
    fixed, doubling = read_experiment("deeper/around_flp", "finish_time")(delay)
    assert fixed is None and doubling < 500


def test_ben_or_examples():
    page = load_variables("deeper/around_flp", "split, blue_coins, red_coins")
    assert [(node.round, node.decided) for node in page.split.last[:2]] == [(3, "blue")] * 2
    assert [node.value for node in page.blue_coins.last] == ["blue", "blue", "red"]
    assert [node.value for node in page.red_coins.last] == ["red", "red", "blue"]
    count_rounds = read_experiment("deeper/around_flp", "count_rounds")
    (few, few_margin), (many, many_margin) = count_rounds(3), count_rounds(7)
    assert few + few_margin < many - many_margin


@pytest.mark.slow
def test_strong_adversary_leaves_one_chance_in_eight():
    @cache
    def chance_of_same_value(c):
        """Minimize over first-round deliveries, and average over coin tosses."""
        if all(node.round == 2 for node in c):
            return Fraction(len({node.value for node in c}) == 1)
        outcomes = {}
        for event, successor in c.system.successors(c):
            if c[event.node].round == event.envelope.message.round == 1:
                outcomes.setdefault(without_choices(event), []).append(chance_of_same_value(successor))
        return min(map(mean, outcomes.values()))

    start = evaluate("deeper/around_flp", "blue_coins").rewind(3)
    assert chance_of_same_value(start.last) == Fraction(1, 8)


@pytest.mark.parametrize(("restarts", "color"), [(False, "blue"), (True, "red")])
def test_rotating_coordinator_survives_a_crash_but_not_a_restart(restarts, color):
    script = Script(System(RotatingCoordinator, 3, network="lossy", crashes=2, restarts=1, timeouts=None))
    script.propose(A, "red").propose(B, "blue").propose(C, "red")
    script.deliver(C, B).deliver(B, C).deliver(C, B)
    script.drop().crash(B)
    if restarts:
        script.crash(C).restart(C)
    script.fire(A, "retry").settle()
    assert script.run.decisions == {A: color, B: "blue", C: color}
