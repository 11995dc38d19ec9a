"""The discrete-event simulator, which picks one schedule."""

from consensus_lab.model.network import Cut, Partition, constant, exponential, uniform
from consensus_lab.simulation.simulator import Simulation, SimulationError, simulate

__all__ = ["Cut", "Partition", "Simulation", "SimulationError", "constant", "exponential", "simulate", "uniform"]
