"""Run node classes as operating system processes that communicate over TCP and can be killed."""

from consensus_lab.runtime.cluster.cluster import Cluster

__all__ = ["Cluster"]


# Lazy, so that starting a node's process does not import the parent's modules.
