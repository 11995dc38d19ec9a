"""Use a protocol from an application, through the write-once variable.

`SimulatedCluster` runs the nodes in the simulator, and `Cluster` runs them as operating system processes.

In reading order: `write_once` is the interface, and `simulated_cluster` and `cluster` implement it. A `Cluster` talks
through a `node_process` to each node's `host`, which uses `storage` for its disk, `transport` for its network, and
`registry` to decode values.
"""

from consensus_lab.runtime.cluster import Cluster
from consensus_lab.runtime.simulated_cluster import SimulatedCluster
from consensus_lab.runtime.write_once import WriteOnce

__all__ = ["Cluster", "SimulatedCluster", "WriteOnce"]
