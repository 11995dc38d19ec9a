"""A coordinator with a backup, which lets two nodes decide independently and so violates Agreement."""

from consensus_lab.protocols import Coordinator
from consensus_lab.protocols.voting.coordinator import Initialize


class Failover(Coordinator):
    """Ask the coordinator. On timeout, ask the backup, even though the coordinator may only be slow."""

    request: object = None

    def propose(self, value):
        if self.request is None:
            self.request = value
            self.set_timer("no answer", after=5)
        super().propose(value)

    def timeout(self, name):
        if self.decided is None:
            self.send(sorted(self.nodes)[-2], Initialize(self.request))
