"""Code that draws from a generator of NumPy's is refused like code that uses `random`."""

import subprocess
import sys

import numpy as np
import pytest
from numpy import random as np_random
from numpy.random import default_rng, uniform

from consensus_lab import Node, ProtocolError, System, always, explore, simulate

GENERATOR, LEGACY = default_rng(0), np.random.RandomState(0)
DRAW = default_rng(0).random
NESTED = {"generators": [np.random.Generator(np.random.Philox(0))]}


def import_module_and_draw():
    import numpy

    return numpy.random.rand()


def import_function_and_draw():
    from numpy.random import rand

    return rand()


def draw_and_fail():
    assert np.random.random() < 0


def make_system(draw):
    class Draws(Node):
        def propose(self, value):
            self.decide(value if draw() is not None else "garbage")

        def receive(self, sender, message):
            pass

    return System(Draws, 1, {0: "red"})


@pytest.mark.parametrize("tool", [explore, simulate])
@pytest.mark.parametrize("draw", [
    lambda: np.random.random(),
    lambda: np.random.normal(),
    lambda: np.random.choice([1, 2]),
    lambda: np.random.default_rng().random(),
    lambda: np_random.randint(2),
    lambda: uniform(),
    lambda: default_rng().random(),
    lambda: GENERATOR.integers(2),
    lambda: LEGACY.rand(),
    lambda: DRAW(),
    lambda: NESTED["generators"][0].random(),
    import_module_and_draw,
    import_function_and_draw,
    draw_and_fail,
])  # fmt: skip
def test_handler_that_draws_is_refused(tool, draw):
    with pytest.raises(ProtocolError, match="uses random numbers, which the checker can't control; use self.choose"):
        tool(make_system(draw))


def test_property_that_draws_is_refused():
    with pytest.raises(ProtocolError, match="uses random numbers"):
        explore(make_system(lambda: 1), properties=[always(lambda c: np.random.random() < 2)])


@pytest.mark.parametrize("compute", [lambda: np.median([1, 2]), lambda: np.random.default_rng(1).random()])
def test_deterministic_use_is_allowed(compute):
    assert explore(make_system(compute))


FIRST_USE = """
import sys
from consensus_lab import Node, ProtocolError, System, explore
assert "numpy" not in sys.modules
import numpy as np

class Draws(Node):
    def propose(self, value):
        self.decide(value if np.random.{call} < 2 else "garbage")
    def receive(self, sender, message):
        pass

try:
    print(bool(explore(System(Draws, 1, {{0: "red"}}))))
except ProtocolError:
    print("refused")
np.random.random()
"""


@pytest.mark.ci
@pytest.mark.parametrize(("call", "outcome"), [("random()", "refused"), ("default_rng(1).random()", "True")])
def test_handler_may_be_the_first_to_load_the_module(call, outcome):
    command = [sys.executable, "-c", FIRST_USE.format(call=call)]
    assert subprocess.run(command, capture_output=True, text=True, check=True).stdout.strip() == outcome
