"""Seeded discrete-event simulation.

`simulate` picks one schedule of a system from a seed, with message delays and timed faults.
"""

from consensus_lab.simulation.delays import constant, exponential, uniform
from consensus_lab.simulation.faults import Cut, Partition
from consensus_lab.simulation.simulation import Simulation, SimulationError, simulate

__all__ = ["Cut", "Partition", "Simulation", "SimulationError", "constant", "exponential", "simulate", "uniform"]
