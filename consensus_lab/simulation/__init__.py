"""The discrete-event simulator, which picks one schedule.

The model has no clock. `simulator` adds *virtual time*, in which each message has a random delay and each timer fires
when it is due. `event_queue` keeps the pending events in that order.
"""

from consensus_lab.model.network import Cut, Partition, constant, exponential, uniform
from consensus_lab.simulation.simulator import Simulation, SimulationError, simulate

__all__ = ["Cut", "Partition", "Simulation", "SimulationError", "constant", "exponential", "simulate", "uniform"]
