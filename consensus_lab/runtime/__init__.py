"""Use a protocol from an application, through the write-once variable.

`SimulatedCluster` runs the nodes in the simulator, and `Cluster` runs them as operating system processes.
"""

from consensus_lab.runtime.cluster import Cluster
from consensus_lab.runtime.simulated_cluster import SimulatedCluster
from consensus_lab.runtime.write_once import WriteOnce

__all__ = ["Cluster", "SimulatedCluster", "WriteOnce"]
