"""The synod with quorums other than majorities.

Safety requires only that every phase 1 quorum intersects every phase 2 quorum: see Howard, Malkhi and Spiegelman,
"Flexible Paxos: quorum intersection revisited" (2016), https://arxiv.org/abs/1608.06696. This allows different quorum
sizes in the two phases, weighted votes, and grid quorums.
"""

from consensus_lab.model.errors import ProtocolError
from consensus_lab.protocols.paxos.synod import Synod
from consensus_lab.protocols.quorums import at_least, grid, has_quorum, weighted


class QuorumSynod(Synod):
    """A synod with configurable quorums. Subclasses set `phase_1` and `phase_2` to quorum systems."""

    phase_1 = ()
    phase_2 = ()

    def start(self):
        members = frozenset().union(*self.phase_1, *self.phase_2)
        if not (self.phase_1 and self.phase_2):
            raise ProtocolError("no quorums are defined; set phase_1 and phase_2, such as phase_1 = majorities(5)")
        if not members <= set(self.nodes):
            raise ProtocolError(
                f"the quorums include node {max(members)}, but there are only {len(self.nodes)} nodes; "
                f"use a system of {max(members) + 1} nodes or change the quorums"
            )

    def is_prepared(self):
        """Return whether a quorum of phase 1 has promised."""
        return has_quorum(self.phase_1, set(self.promises))

    def is_chosen(self):
        """Return whether a quorum of phase 2 has accepted."""
        return has_quorum(self.phase_2, self.votes)


class AllThenOneSynod(QuorumSynod):
    """Three nodes: phase 1 needs all three, and phase 2 needs only one."""

    phase_1, phase_2 = at_least(3, 3), at_least(1, 3)


class WeightedSynod(QuorumSynod):
    """Three nodes with weights 2, 1 and 1: both phases need a total weight of 3."""

    phase_1 = phase_2 = weighted([2, 1, 1])


class FlexibleSynod(QuorumSynod):
    """Four nodes: phase 1 needs three, and phase 2 needs two."""

    phase_1, phase_2 = at_least(3, 4), at_least(2, 4)


class GridSynod(QuorumSynod):
    """Four nodes in a grid: phase 1 needs a row, and phase 2 needs a column."""

    phase_1, phase_2 = grid(2, 2)
