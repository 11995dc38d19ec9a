"""`Linearizable` as an ordinary property of protocols that record their own operations."""

from dataclasses import dataclass
from random import Random

import pytest

from consensus_lab import (
    Crash,
    Node,
    Propose,
    ProtocolError,
    RecordingNode,
    Run,
    System,
    always,
    explore,
    fuzz,
    verdict,
)
from consensus_lab.checker import Linearizable, extract_history
from consensus_lab.protocols import Coordinator, Read, RegisterMachine, Write
from tests.checker.linearizability.abd import AbdClient, QuorumClient, build_system
from tests.model.small import Spy, examples

PROPERTIES = [Linearizable(RegisterMachine())]


def test_abd_is_linearizable():
    graph = explore(build_system(AbdClient), properties=PROPERTIES, max_states=500)
    assert graph.results.status == "inconclusive"
    assert graph.resume(max_states=20_000).results


@pytest.mark.slow
def test_every_search_finds_missing_write_back():
    system = build_system(QuorumClient)
    run = explore(system, properties=PROPERTIES, max_states=5_000, stop_on_violation=True).violations["Linearizable"]
    assert len(run) == 15 and [op.answer for op in extract_history(run) if op.returned] == ["red", None]
    assert explore(system, properties=PROPERTIES, after=run.rewind(13)).violations, "the prefix is part of the history"
    assert len(fuzz(system, properties=PROPERTIES, schedules=1_000, seconds=600).run) == 15
    assert verdict(system.classes, proposals=system.proposals, properties=PROPERTIES).status == "violated"


@pytest.mark.parametrize("search", [explore, fuzz])
def test_system_must_record_operations(search):
    with pytest.raises(ProtocolError, match="derive your client from RecordingNode"):
        search(System(Coordinator, 2, {0: "red"}), properties=PROPERTIES)


def test_empty_history_is_inconclusive():
    result = explore(build_system(AbdClient).with_proposals({}), properties=PROPERTIES).results
    assert not result and "no operation ever returned" in str(result)


class Scripted(RecordingNode):
    """Records its whole proposal in one step. Tuples are returns, and anything else is a call."""

    durable = ()

    def propose(self, script):
        for item in script:
            if isinstance(item, tuple):
                self.record_return(*item)
            else:
                self.record_call(item)

    def receive(self, sender, message):
        pass


def check_script(script, machine):
    system = System(Scripted, 1, {0: script})
    run = Run(system, [Propose(0, system.proposals[0]), Crash(0)])
    is_valid = not run.check([Linearizable(machine)])
    assert is_valid == bool(explore(system, properties=[Linearizable(machine)]).results)
    assert len(run.last[0].recorded) == len(script), "records survive a crash"
    return is_valid


def test_order_within_a_step_is_preserved():
    assert not check_script([Write(1), (1,), Read(), (None,)], RegisterMachine())
    assert check_script([Write(1), Read(), (1, 1), (None, 2)], RegisterMachine())


def test_commands_results_and_specifications_may_be_mutable():
    @dataclass
    class Append:
        item: int

    class Log:
        initial = []

        def apply(self, state, command):
            state.append(command.item)
            return state, state

    assert check_script([Append(1), ([1],), Append(2), ([1, 2],)], Log())
    assert not check_script([Append(1), ([1],), Append(2), ([2],)], Log())


@pytest.mark.parametrize("script, message", [([(1,)], "no matching call"), ([Read(), (1,), (1,)], "already returned")])
def test_unmatched_return_is_rejected(script, message):
    with pytest.raises(ProtocolError, match=message):
        check_script(script, RegisterMachine())


class Echo:
    """A specification that accepts every history of `build_random_system`."""

    initial = None

    def apply(self, state, command):
        return None, None


def build_random_system(seed):
    """Return a system whose nodes often ignore a message in one state and react to it in a later one."""
    rng = Random(seed)
    table = tuple(tuple((rng.random() < 0.4, rng.randrange(3)) for _ in range(3)) for _ in range(8))

    class Server(Node):
        phase: int = 0

        def receive(self, sender, message):
            advances, reply = table[self.phase][message.value]
            self.phase = min(2, self.phase + advances)
            self.send(sender, Write(reply))

    class Caller(RecordingNode):
        def start(self):
            self.record_call("start")
            self.send(0, Write(0))
            self.send(0, Write(self.id))

        def receive(self, sender, message):
            if len(self.recorded) < 5 and table[2 + self.id + len(self.recorded)][message.value][0]:
                self.record_return(None)
                self.record_call(message.value)

    faults = rng.choice([{}, {"network": "lossy"}, {"crashes": 1, "restarts": 1}])
    return System([Server, Caller, Caller], **faults)


def test_discarding_stale_messages_preserves_histories():
    savings = 0
    for seed in range(examples(30)):
        system = build_random_system(seed)
        reduced, full = (explore(system, properties=[Linearizable(Echo())], reduce=reduce) for reduce in (True, False))
        assert reduced.complete and reduced.results.coverage == full.results.coverage, seed
        savings += len(full) - len(reduced)
    assert savings > 0


@pytest.mark.parametrize("engine", ["python", "compiled"])
def test_other_properties_are_checked_without_histories(engine):
    system, other = build_random_system(1), always(lambda c: c[0].phase <= 2, "Other")
    alone = [explore(system, properties=[prop], engine=engine).results for prop in (other, Linearizable(Echo()))]
    both = explore(system, properties=[other, Linearizable(Echo())], engine=engine).results
    assert both and both.coverage == "; ".join(report.coverage for report in alone)


@pytest.mark.parametrize("others", [[], [always(lambda c: True, "Other")]])
def test_search_of_histories_resumes_after_interrupt(others):
    calls = Spy()

    class Interrupting(Echo):
        def apply(self, state, command):
            calls.append(command)
            if len(calls) == 1:
                __import__("signal").raise_signal(2)
            return None, None

    with pytest.raises(KeyboardInterrupt) as caught:
        explore(build_random_system(1), properties=[Linearizable(Interrupting()), *others])
    graph = caught.value.result
    assert "search interrupted" in graph.results["Linearizable"].reason and not graph.complete
    assert str(graph.resume()) == str(explore(build_random_system(1), properties=[Linearizable(Echo()), *others]))


@pytest.mark.parametrize("others", [[], [always(lambda c: True, "Other")]])
def test_search_of_histories_reports_a_failing_handler(others):
    class Failing(Scripted):
        def propose(self, script):
            assert not script

    graph = explore(System(Failing, 1, {0: [Read()]}), properties=[*PROPERTIES, *others])
    assert len(graph.violations["Assertion"]) == 1 and graph.results["Linearizable"].status == "inconclusive"


def test_search_of_histories_keeps_what_it_found_if_resumed_with_a_lower_limit():
    class Reader(RecordingNode):
        count: int = 0

        def start(self):
            self.record_call(Read())
            self.record_return(None)
            self.set_timer("tick")

        def timeout(self, name):
            self.count += 1
            self.set_timer("tick")

    def interrupt_once(c):
        if c[0].count and not calls:
            calls.append(c)
            raise KeyboardInterrupt
        return True

    calls, properties = Spy(), [Linearizable(RegisterMachine()), always(interrupt_once)]
    with pytest.raises(KeyboardInterrupt) as caught:
        explore(System(Reader, 2, timeouts=None), properties=properties, max_states=500, stop_on_violation=True)
    graph = caught.value.result
    assert len(graph) < 50 and len(graph.resume(max_states=50)) == 50
    assert graph.results["Linearizable"].status == "inconclusive"
