"""Every public function either accepts an argument or rejects it with a ProtocolError."""

import inspect

import pytest

from consensus_lab import (
    Crash,
    Partition,
    Propose,
    ProtocolError,
    Run,
    Simulation,
    System,
    explore,
    exponential,
    fuzz,
    simulate,
    uniform,
    verdict,
)
from consensus_lab.protocols import Coordinator, MajorityVote

HOSTILE = (
    None, -1, 0, 2, 1.5, "x", b"x", (), [], [3], {}, {0: []}, {"x"}, object(), float("nan"), float("inf"), 10**400,
    True, MajorityVote, MajorityVote(), len, ("a", "a", "a"), [float("nan")], Crash(7), "\ud800",
)  # fmt: skip
SYSTEM = System(MajorityVote, 3, {0: "red", 1: "blue"})
SMALL = System(Coordinator, 2, {0: "red"})
RUN, START = simulate(SYSTEM), SYSTEM.initial()
GRAPH = explore(SYSTEM, max_states=50)

DEEP = ()
for _ in range(100_000):
    DEEP = (DEEP,)


@pytest.mark.parametrize("use", [
    lambda: System(MajorityVote, 2, {0: DEEP}), lambda: verdict(MajorityVote, 2, values=(DEEP, 1)),
    lambda: SYSTEM.step(START, Propose(2, DEEP)), lambda: Simulation(SYSTEM).propose(2, DEEP) or simulate(
        SYSTEM, faults=[(1.0, Propose(2, DEEP))]).last,
])  # fmt: skip
def test_deeply_nested_value_is_rejected(use):
    with pytest.raises(ProtocolError, match="is nested more than 100 levels deep"):
        use()


def test_surrogates_are_rejected():
    with pytest.raises(ProtocolError, match="names must not contain Unicode surrogates"):
        System(MajorityVote, 2, names=["A", "\ud800"])
    with pytest.raises(ProtocolError, match="MajorityVote, node 0: .* Unicode surrogates"):
        System(MajorityVote, 2, {0: "re\ud83d"})
    assert simulate(System(MajorityVote, 2, {0: "\U0001f988"})).to_json().encode()


CALLS = {  # functions with valid arguments, which are replaced one at a time
    "System": (System, {"protocol": MajorityVote, "n": 3}),
    "System.step": (SYSTEM.step, {"configuration": START, "event": Propose(0, "red")}),
    "System.enabled_events": (SYSTEM.enabled_events, {"configuration": START}),
    "Configuration.state": (START.state, {"node": 0}),
    "Configuration.timers": (START.timers, {"node": 0}),
    "simulate": (simulate, {"system": SYSTEM}),
    "Simulation.run": (Simulation(SYSTEM).run, {}),
    "Simulation.propose": (Simulation(SYSTEM).propose, {"node": 0, "value": "red"}),
    "Simulation.decided": (Simulation(SYSTEM).decided, {"node": 0}),
    "Simulation.state": (Simulation(SYSTEM).state, {"node": 0}),
    "Partition": (lambda start=1.0, end=2.0, groups=({0}, {1, 2}): simulate(
        SYSTEM, faults=[Partition(start, end, groups)]), {}),
    "uniform": (uniform, {"low": 1, "high": 2}),
    "exponential": (exponential, {"mean": 1}),
    "Run": (Run, {"system": SYSTEM}),
    "Run.rewind": (RUN.rewind, {"k": 2}),
    "Run.check": (RUN.check, {"properties": ()}),
    "Run.from_json": (Run.from_json, {"text": RUN.to_json()}),
    "explore": (explore, {"system": SYSTEM}),
    "StateGraph.valency": (explore(SMALL).valency, {"configuration": SMALL.initial()}),
    "StateGraph.run_to": (GRAPH.run_to, {"configuration": START}),
    "fuzz": (fuzz, {"system": SYSTEM, "schedules": 2, "seconds": 0.1}),
    "verdict": (verdict, {"protocol": MajorityVote, "n": 2, "max_states": 50, "schedules": 2}),
}  # fmt: skip
ARGUMENTS = [
    (call, name) for call, (function, _) in CALLS.items()
    for name, parameter in inspect.signature(function).parameters.items()
    if parameter.kind not in (parameter.VAR_KEYWORD, parameter.VAR_POSITIONAL) and name not in ("progress", "executor")
]  # fmt: skip


@pytest.mark.ci
@pytest.mark.parametrize("call, name", ARGUMENTS, ids=lambda part: part)
def test_hostile_arguments_raise_only_protocol_error(call, name):
    function, valid_arguments = CALLS[call]
    crashes = {}
    for value in HOSTILE:
        if (call, name) == ("fuzz", "seconds") and value in (2, 1.5, float("inf"), None, 10**400):
            continue  # valid, but slow
        try:
            function(**valid_arguments | {name: value})
        except ProtocolError as error:
            assert len(str(error)) > 20 and len(str(error)) < 1_500
        except Exception as error:
            crashes[repr(value)[:50]] = f"{type(error).__name__}: {error}"[:100]
    assert crashes == {}
