"""Run protocols outside the model, and check real systems against it.

- `write_once` defines the write-once variable, the interface that applications use.
- `cluster` runs node classes as operating system processes.
- `etcd` implements the variable on a real etcd cluster.
- `raft_trace` validates the logs of real Raft servers.
"""

from consensus_lab.runtime.cluster.cluster import Cluster
from consensus_lab.runtime.etcd import EtcdCluster, EtcdWriteOnce, run_on_etcd
from consensus_lab.runtime.raft_trace import RaftTrace, check_raft_log
from consensus_lab.runtime.write_once import BasicWriteOnce, LockedWriteOnce, SimulatedCluster, WriteOnce
from consensus_lab.runtime.write_once.examples import Order, OrderState, user_of_the_day

__all__ = [
    "BasicWriteOnce",
    "Cluster",
    "EtcdCluster",
    "EtcdWriteOnce",
    "LockedWriteOnce",
    "Order",
    "OrderState",
    "RaftTrace",
    "SimulatedCluster",
    "WriteOnce",
    "check_raft_log",
    "run_on_etcd",
    "user_of_the_day",
]
