"""The synod with quorums other than majorities.

Safety requires only that every phase 1 quorum intersects every phase 2 quorum: see Howard, Malkhi and Spiegelman,
"Flexible Paxos: quorum intersection revisited" (2016), https://arxiv.org/abs/1608.06696. This allows different quorum
sizes in the two phases, weighted votes, and grid quorums. For grids, see Cheung, Ammar and Ahamad, "The grid protocol"
(1992), https://doi.org/10.1109/69.180609.
"""

from consensus_lab import ProtocolError
from consensus_lab.protocols import QuorumSystem, Synod, has_quorum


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


def grid(rows: int, columns: int) -> tuple[QuorumSystem, QuorumSystem]:
    """Return the row and column quorums of a grid whose nodes are numbered row by row.

    Parameters
    ----------
    rows, columns : int
        The dimensions of the grid.

    Returns
    -------
    row_quorums, column_quorums : tuple of frozenset of int
        Each row shares exactly one node with each column.

    Raises
    ------
    ProtocolError
        If a dimension is less than 1.

    Examples
    --------
    >>> [[sorted(quorum) for quorum in quorums] for quorums in grid(2, 2)]
    [[[0, 1], [2, 3]], [[0, 2], [1, 3]]]
    """
    if rows < 1 or columns < 1:
        raise ProtocolError(f"a grid needs at least one row and one column, got {rows!r} by {columns!r}")
    n = rows * columns
    row_quorums = tuple(frozenset(range(start, start + columns)) for start in range(0, n, columns))
    column_quorums = tuple(frozenset(range(start, n, columns)) for start in range(columns))
    return row_quorums, column_quorums
