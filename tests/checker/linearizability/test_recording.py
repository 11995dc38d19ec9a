"""`Linearizable` as an ordinary property of protocols that record their own operations."""

from dataclasses import dataclass

import pytest

from consensus_lab import (
    Crash,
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

PROPERTIES = [Linearizable(RegisterMachine())]


@pytest.mark.ci
def test_fuzz_finds_missing_write_back():
    options = {"properties": PROPERTIES, "schedules": 1_000, "seconds": 600}
    run = fuzz(build_system(QuorumClient), **options).run
    assert len(run) == 15 and [op.answer for op in extract_history(run) if op.returned] == ["red", None]
    result = fuzz(build_system(AbdClient), **options | {"schedules": 50}).results["Linearizable"]
    assert result.summary == "inconclusive: no violation found; raise schedules", "it must not suggest explore"


@pytest.mark.parametrize("others", [[], [always(lambda c: True, "Other")]])
def test_exhaustive_searches_say_what_to_use_instead(others):
    system, properties = build_system(QuorumClient), [*others, *PROPERTIES]
    with pytest.raises(ProtocolError, match=r"got Linearizable, .* use fuzz\(.* or simulate\("):
        explore(system, properties=properties)
    with pytest.raises(ProtocolError, match=r"got Linearizable, .* use fuzz\("):
        verdict(system.classes, proposals=system.proposals, properties=properties)


def test_system_must_record_operations():
    with pytest.raises(ProtocolError, match="derive your client from RecordingNode"):
        fuzz(System(Coordinator, 2, {0: "red"}), properties=PROPERTIES)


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
    assert is_valid == (fuzz(system, properties=[Linearizable(machine)], schedules=5).run is None)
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


def test_fuzz_checks_the_history_even_if_a_subclass_defines_check():
    class Strict(Linearizable):
        def check(self, configuration):
            return None

    system = System(Scripted, 1, {0: [Read(), ("never written",)]})
    assert fuzz(system, properties=[Strict(RegisterMachine())], schedules=5).run
