"""Everything that takes a step calls one transition function, whose caches are bounded."""

import gc
import sys

import pytest

from consensus_lab import Node, Script, System, explore, fuzz, simulate
from consensus_lab.protocols import MajorityVote

SYSTEM = System(MajorityVote, 3, {0: "red"})


def count_transitions(function):
    """Return the result of `function`, and the number of times that it called `advance`."""
    calls = []

    def record(frame, event, argument):
        if event == "call" and frame.f_code.co_qualname == "advance":
            calls.append(frame.f_code)

    sys.setprofile(record)
    try:
        result = function()
    finally:
        sys.setprofile(None)
    assert len(set(calls)) == 1
    return result, len(calls)


@pytest.mark.parametrize(
    "count_steps",
    [
        lambda: len(explore(SYSTEM)) - 1,
        lambda: len(simulate(SYSTEM)),
        lambda: len(Script(SYSTEM).propose(0, "red").deliver(0, 1).run),
        lambda: fuzz(SYSTEM, schedules=5).schedules,
    ],
    ids=["explore", "simulate", "Script", "fuzz"],
)
def test_every_step_calls_advance(count_steps):
    steps, calls = count_transitions(count_steps)
    assert calls >= steps > 0


class Clock(Node):
    """Never reaches the same state twice."""

    count: int = 0

    def start(self):
        self.set_timer("tick")

    def timeout(self, name):
        self.count += 1
        self.set_timer("tick")

    def receive(self, sender, message):
        pass


@pytest.mark.slow
def test_memory_does_not_grow_with_the_number_of_steps():
    system = System(Clock, 1, timeouts=None)
    configuration, sizes = system.initial(), []
    with system.memoize():
        for step in range(60_000):
            configuration = system.step(configuration, system.enabled_events(configuration)[0])
            if step % 1_000 == 0:
                gc.collect()
                sizes.append(len(gc.get_objects()))
    assert max(sizes[30:]) - sizes[0] < 1.2 * (max(sizes[:30]) - sizes[0])
