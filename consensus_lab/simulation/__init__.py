"""Seeded discrete-event simulation.

`simulate` picks one schedule of a system from a seed, with message delays and timed faults. `sweep` repeats an
experiment over many seeds and parameters.
"""

from consensus_lab.simulation.delays import constant, exponential, uniform
from consensus_lab.simulation.faults import Cut, Partition
from consensus_lab.simulation.simulation import Simulation, simulate
from consensus_lab.simulation.sweeps import iter_sweep, sweep, wilson

__all__ = [
    "Cut", "Partition", "Simulation", "constant", "exponential", "iter_sweep", "simulate", "sweep", "uniform",
    "wilson",
]  # fmt: skip
