"""Random simulations, as a Hypothesis strategy."""

from hypothesis import strategies as st

from consensus_lab import (
    Crash,
    Partition,
    Propose,
    Restart,
    System,
    constant,
    exponential,
    uniform,
)
from tests.model.small import NETWORK_NAMES, RULES, UNLIMITED, VALUES, Spy, make_automaton

DELAYS = st.sampled_from((constant(1.0), uniform(0.5, 1.5), exponential(1.0)))
FAULTS = st.one_of(
    st.tuples(st.floats(0, 6).map(lambda t: round(t, 1)), st.integers(0, 2)).map(
        lambda it: [(it[0], Crash(it[1])), (it[0] + 1.5, Restart(it[1]))]
    ),
    st.tuples(st.sampled_from((0.0, 0.5, 2.0)), st.integers(0, 2), st.sampled_from(VALUES)).map(
        lambda it: [(it[0], Propose(it[1], it[2]))]
    ),
    st.sampled_from((0.0, 1.0)).map(lambda t: [Partition(t, t + 2.0, [{0}, {1, 2}])]),
)


@st.composite
def simulations(draw, n=3):
    """Generate a random system, options for `simulate`, and the journal that its nodes write to."""
    network = draw(st.sampled_from(NETWORK_NAMES))
    journal = Spy()
    proposals = {0: "red", 1: "blue"}
    system = System(make_automaton(draw(RULES), journal), n, proposals, network=network, **UNLIMITED)
    options = {"seed": draw(st.integers(0, 999)), "delay": draw(DELAYS)}
    options["faults"] = [fault for faults in draw(st.lists(FAULTS, max_size=2)) for fault in faults]
    if sum(isinstance(f, tuple) and isinstance(f[1], Crash) for f in options["faults"]) > 1:
        options["faults"] = options["faults"][:2]
    if network == "lossy":
        options |= {"loss": draw(st.sampled_from((0.0, 0.4, 1.0))), "duplication": draw(st.sampled_from((0.0, 0.5)))}
    return system, options, journal
