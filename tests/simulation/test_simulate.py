"""The simulator follows the model and honors its delay, loss, partition and crash options."""

import pickle
import random
import weakref
from collections import Counter
from itertools import pairwise, product
from math import inf
from statistics import mean

import pytest
from hypothesis import given
from hypothesis import strategies as st

from consensus_lab import (
    Crash,
    Cut,
    Deliver,
    Drop,
    Duplicate,
    Envelope,
    Message,
    Node,
    Partition,
    Propose,
    ProtocolError,
    Restart,
    Run,
    Simulation,
    System,
    Termination,
    Timeout,
    constant,
    exponential,
    leads_to,
    simulate,
    uniform,
)
from consensus_lab.protocols import MajorityVote, Raft
from tests.model.small import BOOK, UNLIMITED, make_book_systems
from tests.simulation.strategies import simulations


def copy_system(system):
    """Return a copy of the system with unlimited budgets."""
    return system.replace(**UNLIMITED)


@given(simulations())
def test_simulated_run_is_valid_in_model(simulation):
    system, options, _ = simulation
    run = simulate(system, **options)
    c = (strict := copy_system(system)).initial()
    for event, expected in zip(run.events, run.configurations[1:], strict=True):
        c = strict.step(c, event)
        assert c == expected


@given(simulations())
def test_node_states_match_model_at_each_step(simulation):
    system, options, journal = simulation
    simulator = Simulation(system, **options)
    c = (strict := copy_system(system)).initial()
    journal.clear()
    for _ in range(60):
        if not simulator.advance():
            break
        event = simulator.to_run().events[-1]
        last_entry = journal[-1] if journal else None
        c = strict.step(c, event)
        journal.clear()
        if last_entry:
            assert last_entry == (event.node, c.state(event.node)), event
        for i in system.nodes:
            assert simulator.decided(i) == c.decisions.get(i)


@given(simulations(), st.integers(0, 25))
def test_pausing_does_not_change_run(simulation, k):
    system, options, _ = simulation
    full_run = simulate(copy_system(system), **options, max_events=40)
    simulator = Simulation(system, **options)
    simulator.run(max_events=min(k, 40))
    assert simulator.to_run() == full_run.rewind(min(k, len(full_run)))
    simulator.run(max_events=40 - min(k, 40))
    assert simulator.to_run() == full_run


@given(simulations())
def test_same_seed_gives_same_run_with_monotonic_times(simulation):
    system, options, _ = simulation
    run = simulate(system, **options)
    assert run == simulate(copy_system(system), **options)
    assert all(before <= after for before, after in pairwise((0.0, *run.times)))


@given(simulations(), st.integers(0, 20))
def test_resumed_run_is_valid_in_model(simulation, k):
    system, options, _ = simulation
    prefix = simulate(system, **options)
    prefix = prefix.rewind(min(k, len(prefix)))
    options.pop("faults")
    longer = simulate(system, after=prefix, **options)
    assert longer.rewind(len(prefix)) == prefix
    c = (strict := copy_system(system)).initial()
    for event in longer.events:
        c = strict.step(c, event)
    assert c == longer.last
    assert all(before <= after for before, after in pairwise(longer.times))


@pytest.mark.parametrize("name", BOOK)
@pytest.mark.parametrize("network", ["reliable", "lossy"])
def test_book_protocol_runs_are_valid_in_model(name, network):
    system = make_book_systems(network=network, **UNLIMITED)[name]
    for seed in range(6):
        faults = [(0.5 * seed, Crash(seed % 3)), (0.5 * seed + 2, Restart(seed % 3))] if seed % 2 else []
        probabilities = {"loss": 0.2, "duplication": 0.2} if network == "lossy" else {}
        run = simulate(system, seed, faults=faults, max_events=200, **probabilities)
        c = (strict := copy_system(system)).initial()
        for event in run.events:
            c = strict.step(c, event)
        assert c == run.last and len(run) > 3


def test_different_seeds_give_different_runs():
    runs = [simulate(make_book_systems()["MajorityVote"], seed) for seed in range(10)]
    assert len({run.events for run in runs}) == 10


# -- the network ----------------------------------------------------------------------------------------------


class Note(Message):
    number: int


class Sender(Node):
    """Node 0 sends node 1 the proposed number of distinct messages."""

    received: tuple[int, ...] = ()

    def propose(self, value):
        for number in range(value):
            self.send(1, Note(number))

    def receive(self, sender, message):
        self.received += (message.number,)


def count_event_types(run):
    return Counter(type(event) for event in run.events)


@pytest.mark.ci
@pytest.mark.parametrize("delay, low, high, average", [
    (constant(2.0), 2.0, 2.0, 2.0),
    (uniform(0.5, 1.5), 0.5, 1.5, 1.0),
    (exponential(3.0), 0.0, 40.0, 3.0),
    (lambda rng: rng.choice((1.0, 2.0)), 1.0, 2.0, 1.5),
])  # fmt: skip
def test_delays_follow_distribution(delay, low, high, average):
    run = simulate(System(Sender, 2, {0: 600}), delay=delay)
    assert run.events[0] == Propose(0, 600) and run.times[0] == 0.0
    times = run.times[1:]
    assert len(times) == 600 and low <= min(times) and max(times) <= high
    assert mean(times) == pytest.approx(average, rel=0.1)
    assert isinstance(delay(random.Random(1)), float)


def test_default_delay_range():
    times = simulate(System(Sender, 2, {0: 600})).times[1:]
    assert 0.5 <= min(times) < 0.51 and 1.49 < max(times) <= 1.5


def test_reliable_network_delivers_once_in_any_order():
    received = simulate(System(Sender, 2, {0: 100})).last.state(1)["received"]
    assert sorted(received) == list(range(100)) and list(received) != sorted(received)


@pytest.mark.ci
@pytest.mark.parametrize("loss", [0.0, 0.3, 1.0])
def test_loss_rate_matches_probability(loss):
    run = simulate(System(Sender, 2, {0: 600}, network="lossy"), loss=loss)
    lost = {event.envelope.message.number for event in run.events if isinstance(event, Drop)}
    received = run.last.state(1)["received"]
    assert sorted((*lost, *received)) == list(range(600))
    assert len(lost) / 600 == pytest.approx(loss, abs=0.04)


@pytest.mark.ci
@pytest.mark.parametrize("duplication", [0.0, 0.25, 1.0])
def test_duplication_rate_matches_probability(duplication):
    run = simulate(System(Sender, 2, {0: 600}, network="lossy"), duplication=duplication)
    doubled = [event.envelope.message.number for event in run.events if isinstance(event, Duplicate)]
    assert len(doubled) / 600 == pytest.approx(duplication, abs=0.04)
    assert Counter(run.last.state(1)["received"]) == Counter(range(600)) + Counter(doubled)


def test_drop_is_logged_only_for_last_copy():
    class Repeater(Sender):
        def propose(self, value):
            for _ in range(value):
                self.send(1, Note(7))

    seen = set()
    for seed in range(30):
        run = simulate(System(Repeater, 2, {0: 3}, network="lossy"), seed, loss=0.5)
        after_drop = run.events.index(Drop(Envelope(0, 1, Note(7)))) if count_event_types(run)[Drop] else None
        if after_drop is not None:
            assert not any(isinstance(event, Deliver) for event in run.events[after_drop:])
            assert run.last.in_flight == ()
        seen.add((count_event_types(run)[Deliver], count_event_types(run)[Drop]))
    assert (3, 0) in seen and (0, 1) in seen and any(delivered and dropped for delivered, dropped in seen)


def simulate_partitioned(network, *partitions, at=2.0, n=2, delay=constant(1.0)):
    system = System(Sender, n, network=network)
    return simulate(system, delay=delay, faults=[(at, Propose(0, 1)), *partitions])


def test_partition_delays_reliable_message():
    run = simulate_partitioned("reliable", Partition(1.0, 5.0, [{0}, {1}]))
    assert run.times == (2.0, 6.0) and run.last.state(1)["received"] == (0,)


def test_partition_drops_lossy_message():
    run = simulate_partitioned("lossy", Partition(1.0, 5.0, [{0}, {1}]))
    assert count_event_types(run) == {Propose: 1, Drop: 1} and run.last.state(1)["received"] == ()


@pytest.mark.parametrize("network", ["reliable", "lossy"])
@pytest.mark.parametrize("start, end", [(2.5, 9.0), (1.0, 2.0), (0.0, 1.5)])
def test_message_outside_partition_interval_arrives(network, start, end):
    assert simulate_partitioned(network, Partition(start, end, [{0}, {1}])).times == (2.0, 3.0)


@pytest.mark.parametrize("network", ["reliable", "lossy"])
def test_message_within_group_arrives(network):
    assert simulate_partitioned(network, Partition(1.0, 5.0, [{0, 1}, {2}]), n=3).times == (2.0, 3.0)


def test_ungrouped_node_is_isolated():
    assert simulate_partitioned("reliable", Partition(1.0, 5.0, [{0, 2}]), n=3).times == (2.0, 6.0)
    assert simulate_partitioned("reliable", Partition(1.0, 5.0, [{2}]), n=3).times == (2.0, 6.0)


def test_consecutive_partitions_extend_delay():
    first, second = Partition(1.0, 5.0, [{0}, {1}]), Partition(5.0, 9.0, [{0}, {1}])
    assert simulate_partitioned("reliable", first, second).times == (2.0, 10.0)
    assert simulate_partitioned("reliable", second, first).times == (2.0, 10.0)


def test_overlapping_partitions_extend_delay():
    first, second = Partition(1.0, 5.0, [{0}, {1}]), Partition(3.0, 9.0, [{0}, {1}])
    assert simulate_partitioned("reliable", first, second).times == (2.0, 10.0)


def test_faults_accept_generator():
    faults = [(2.0, Propose(0, 1)), Partition(1.0, 5.0, [{0}, {1}])]
    run = simulate(System(Sender, 2), delay=constant(1.0), faults=(fault for fault in faults))
    assert run.times == (2.0, 6.0)


# -- proposals, timers, crashes -------------------------------------------------------------------------------


def test_proposals_start_at_time_zero_in_node_order():
    run = simulate(System(MajorityVote, 3, {2: "red", 0: "blue"}))
    assert run.events[:2] == (Propose(0, "blue"), Propose(2, "red")) and run.times[:2] == (0.0, 0.0)


def test_timed_proposal_replaces_planned_one():
    run = simulate(System(MajorityVote, 3, {0: "red", 1: "blue"}), faults=[(4.0, Propose(0, "green"))])
    proposals = [(t, e) for t, e in zip(run.times, run.events, strict=True) if isinstance(e, Propose)]
    assert proposals == [(0.0, Propose(1, "blue")), (4.0, Propose(0, "green"))]


class Ticker(Node):
    log: tuple = ()

    def start(self):
        self.set_timer("tick", after=2.0)

    def propose(self, value):
        match value:
            case "clear":
                self.clear_timer("tick")
            case ("set", after):
                self.set_timer("tick", after=after)

    def timeout(self, name):
        self.log += (name,)
        if name == "tick" and len(self.log) < 3:
            self.set_timer("tick", after=1.5)

    def receive(self, sender, message):
        pass


def get_timeout_times(*faults):
    run = simulate(System(Ticker, 1), faults=faults)
    return [time for time, event in zip(run.times, run.events, strict=True) if event == Timeout(0, "tick")]


def test_recurring_timer_fires_when_due():
    assert get_timeout_times() == [2.0, 3.5, 5.0]


def test_reset_timer_fires_only_at_new_time():
    assert get_timeout_times((1.0, Propose(0, ("set", 3.0)))) == [4.0, 5.5, 7.0]
    assert get_timeout_times((1.0, Propose(0, ("set", 0.5)))) == [1.5, 3.0, 4.5]


def test_cleared_timer_does_not_fire():
    assert get_timeout_times((1.0, Propose(0, "clear"))) == []
    assert get_timeout_times((1.0, Propose(0, "clear")), (5.0, Propose(0, ("set", 1.0)))) == [6.0, 7.5, 9.0]


def test_crash_disarms_timers():
    assert get_timeout_times((1.0, Crash(0))) == []
    assert get_timeout_times((1.0, Crash(0)), (1.5, Restart(0))) == []
    assert get_timeout_times((1.0, Crash(0)), (1.5, Restart(0)), (1.7, Propose(0, ("set", 1.0)))) == [2.7, 4.2, 5.7]


def test_resumed_run_keeps_timer_deadlines():
    prefix = simulate(System(Ticker, 1), max_events=1)
    assert simulate(prefix.system, after=prefix).times == (2.0, 3.5, 5.0)
    assert simulate(prefix.system, after=Run(prefix.system)).times == (2.0, 3.5, 5.0)


def test_message_to_crashed_node_waits_for_restart():
    system = System(Sender, 2, {0: 1})
    assert simulate(system, faults=[(0.1, Crash(1))]).last.state(1)["received"] == ()
    run = simulate(system, delay=constant(1.0), faults=[(0.1, Crash(1)), (7.0, Restart(1))])
    assert run.last.state(1)["received"] == (0,) and run.times[-1] > 7.0


def test_crashed_node_ignores_proposal():
    run = simulate(System(MajorityVote, 3), faults=[(1.0, Crash(0)), (2.0, Propose(0, "red"))])
    assert run.events == (Crash(0),)


def test_crash_keeps_durable_fields_and_decision():
    class PartlyDurable(Node):
        persistent: int = 0
        lost: int = 0

        durable = ("persistent",)

        def propose(self, value):
            self.persistent += 1
            self.lost += 1
            self.decide(value)

        def receive(self, sender, message):
            pass

    faults = [(1.0, Crash(0)), (2.0, Restart(0)), (3.0, Propose(0, "red"))]
    simulator = Simulation(System(PartlyDurable, 1, {0: "red"}), faults=[*faults, (0.0, Propose(0, "red"))])
    simulator.run(until=1.5)
    assert simulator.decided(0) == "red"
    simulator.run()
    assert simulator.decided(0) == "red"
    assert simulator.to_run().last.state(0) == {"persistent": 2, "lost": 1, "decided": "red"}


def test_until_limits_time():
    system = System(Sender, 2, {0: 50})
    full_run, truncated = simulate(system), simulate(system, until=1.0)
    assert truncated == full_run.rewind(sum(time <= 1.0 for time in full_run.times))
    assert 1 < len(truncated) < len(full_run)


def test_max_events_limits_length():
    system = System(Sender, 2, {0: 50})
    assert simulate(system, max_events=17) == simulate(system).rewind(17)


@pytest.fixture
def low_limit(monkeypatch):
    monkeypatch.setattr("consensus_lab.simulation.simulator.DEFAULT_MAX_EVENTS", 20)


@pytest.mark.parametrize(("faults", "until", "goal"), [
    ([], 500, "until=500"),
    ([(400, Crash(0))], None, "the fault at time 400"),
    ([(400, Propose(0, "red"))], inf, "the fault at time 400"),
    ([Partition(400, inf, [{0, 1}])], None, "the fault at time 400"),
    ([Cut(0, 400, [(0, 1)])], None, "the fault at time 400"),
])  # fmt: skip
def test_default_limit_must_not_come_before_until_or_a_fault(low_limit, faults, until, goal):
    system = System(Raft, 3)
    message = f"must reach {goal}, but the default of 20 events .* pass a larger max_events"
    with pytest.raises(ProtocolError, match=message):
        simulate(system, faults=faults, until=until)
    with pytest.raises(ProtocolError, match=message):
        Simulation(system, faults=faults).run(until=until)
    assert simulate(system, faults=faults, until=until, max_events=20).until is None


def test_default_limit_otherwise_marks_the_run(low_limit):
    system = System(Raft, 3)
    run = simulate(system)
    assert len(run) == 20 and "timer" in run.cutoff and "The run is cut off here" in str(run)
    assert simulate(system, until=inf) == simulate(system, until=run.times[-1]) == run
    assert len(simulate(system, faults=[Cut(0, inf, [(0, 1)]), (1, Crash(2))])) == 20
    assert simulate(system, after=run, until=run.times[-1] + 0.1).until is not None


VOTE = System(MajorityVote, 3, {0: "red"})
CRASHES = [(0.1, Crash(1)), (0.1, Crash(2))]
ENDS = [Termination(), leads_to(lambda c: c.proposed, lambda c: c.decisions, name="Ends")]


class Waits(Node):
    """Waits for the proposal "go", with a timer that changes nothing."""

    def start(self):
        self.set_timer("tick")

    def timeout(self, name):
        self.set_timer("tick")

    def propose(self, value):
        if value == "go":
            self.decide(value)


@pytest.mark.parametrize(("system", "faults", "later", "cutoff"), [
    (VOTE, CRASHES, [(20, Restart(1)), (20, Restart(2))], ("restart",)),
    (VOTE, CRASHES, [(20, Propose(0, "blue")), (0, Propose(0, "red"))], ("proposal",)),
    (System(Waits, 1, {0: "wait"}), [], [(0, Propose(0, "wait")), (20, Propose(0, "go"))], ("timer", "proposal")),
])  # fmt: skip
def test_run_that_is_cut_off_before_help_is_not_stuck(system, faults, later, cutoff):
    assert simulate(system, faults=faults, until=10).check(ENDS).keys() == {"Termination", "Ends"}
    run = simulate(system, faults=faults + later, until=10)
    copies = Run.from_json(run.to_json(), system.classes), pickle.loads(pickle.dumps(run)), run.rewind(len(run))
    for copy in run, *copies:
        assert copy.cutoff == cutoff and not copy.check(ENDS)
        assert str(copy).splitlines()[-1].startswith("The run is cut off here, before a ")


@pytest.mark.parametrize(("system", "faults", "cutoff"), [
    (VOTE, [*CRASHES, (20, Restart(1)), (20, Restart(2))], ("restart",)),
    (VOTE, [*CRASHES, (20, Propose(0, "blue")), (0, Propose(0, "red"))], ("proposal",)),
    (System(Waits, 1, {0: "wait"}), [(0, Propose(0, "wait")), (20, Propose(0, "go"))], ("proposal",)),
    (System(Waits, 2, {0: "wait"}), [Partition(0, 20, [{0}, {1}])], ("partition's end",)),
])  # fmt: skip
@pytest.mark.parametrize("until", [15, 30])
def test_run_that_is_rewound_to_before_help_is_not_stuck(system, faults, cutoff, until):
    run = simulate(system, faults=faults, until=until)
    k = sum(time <= 10 for time in run.times)
    assert Run(system, run.events[:k]).check(ENDS).keys() == {"Termination", "Ends"}
    for copy in run, Run.from_json(run.to_json(), system.classes), run.rewind(min(k + 1, len(run))):
        assert copy.rewind(k).cutoff == cutoff and not copy.rewind(k).check(ENDS)


def test_run_that_is_rewound_to_before_a_crash_is_still_stuck():
    run = simulate(System(MajorityVote, 2, {0: "red", 1: "blue"}), faults=[(20, Crash(0))])
    assert "Termination" in run.rewind(len(run) - 1).violations and not run.rewind(0).cutoff


def test_run_that_nothing_scheduled_can_unblock_is_stuck():
    split = System(MajorityVote, 2, {0: "red", 1: "blue"})
    lossy = VOTE.replace(network="lossy")
    for system, faults in [
        (split, [(20, Crash(0))]),
        (VOTE, [*CRASHES, (20, Propose(1, "blue"))]),
        (lossy, [Partition(0, 20, [{1, 2}])]),
    ]:
        run = simulate(system, faults=faults, until=10)
        assert "Termination" in run.violations and not run.cutoff and "cutoff" not in run.to_object()


def test_run_says_that_it_was_cut_off_during_a_partition():
    run = simulate(VOTE, faults=[Partition(0, 20, [{1, 2}])], until=10)
    assert str(run).endswith("The run is cut off here, before a delivery and a partition's end.")


def test_faults_may_be_made_from_iterators():
    for fault, expected in [
        (Cut(0, 9, product([0], [1, 2])), Cut(0, 9, [(0, 1), (0, 2)])),
        (Cut(0, 9, [iter([0, 1])]), Cut(0, 9, [(0, 1)])),
        (Partition(0, 9, map(iter, [[0, 1], [2]])), Partition(0, 9, [{0, 1}, {2}])),
    ]:
        for _ in range(2):
            assert simulate(VOTE, faults=[fault]) == simulate(VOTE, faults=[expected]) != simulate(VOTE)


@pytest.mark.parametrize(
    "fault", [Cut(0, 9, [{0, 1}]), Cut(0, 9, (0, 1)), Partition(0, 9, [0, 1]), Partition(0, 9, "AB")]
)
def test_ambiguous_fault_is_refused(fault):
    with pytest.raises(ProtocolError, match="node IDs"):
        simulate(VOTE, faults=[fault])


@pytest.mark.slow
def test_repeated_simulations_free_memory():
    alive = weakref.WeakSet()
    for seed in range(2_000):
        alive.add(simulate(System(Sender, 2, {0: 5}), seed).system)
    assert len(alive) < 1_000


def test_choices_depend_on_seed():
    class Coin(Node):
        def propose(self, value):
            self.decide(self.choose(("heads", "tails")))

        def receive(self, sender, message):
            pass

    system = System(Coin, 1, {0: "toss"})
    tosses = [simulate(system, seed).decisions[0] for seed in range(200)]
    assert tosses == [simulate(system, seed).decisions[0] for seed in range(200)]
    assert 70 < tosses.count("heads") < 130
    assert simulate(system, 1).events == (Propose(0, "toss", (tosses[1],)),)


@pytest.mark.ci
@pytest.mark.parametrize("options", [("only",), (1, 1.0, True)])
def test_cached_handler_results_do_not_change_run(options):
    class Chooser(Sender):
        def receive(self, sender, message):
            self.received += (self.choose(options), self.choose(options))

    warm = System(Chooser, 2, {0: 2})
    faults = [(0.0, Propose(0, 2)), (5.0, Propose(0, 1))]
    for seed in range(20):
        cold = simulate(System(Chooser, 2, {0: 2}), seed, faults=faults)
        assert Run(warm, cold.events).last == cold.last  # replaying fills the cache
        for _ in range(2):
            again = simulate(warm, seed, faults=faults)
            assert again == cold and again.last == cold.last
