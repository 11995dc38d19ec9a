"""The synod with quorums other than majorities.

Safety requires only that every phase 1 quorum intersects every phase 2 quorum.
"""

from consensus_lab import ProtocolError
from consensus_lab.protocols import Synod, has_quorum


class QuorumSynod(Synod):
    """A synod with configurable quorums. Subclasses set `phase_1` and `phase_2` to quorum systems.

    References
    ----------
    Howard, Malkhi and Spiegelman, Flexible Paxos: quorum intersection revisited (2016),
    https://arxiv.org/abs/1608.06696.
    """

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
