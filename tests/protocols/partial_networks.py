"""Three five-server scenarios in which a partial network partition threatens Raft's liveness.

The first two are from Howard and Abraham, "Raft does not guarantee liveness in the face of network faults" (2020),
https://decentralizedthoughts.github.io/2020-12-12-raft-liveness-full-omission/. The first defeats `Raft` and the
second defeats `PreVote`; `CheckQuorum` makes progress in both. The third defeats all three. It is the "constrained
election" of Ng, Haridi and Carbone, "Omni-Paxos" (2023), https://doi.org/10.1145/3552326.3587441.
"""

from math import inf

from consensus_lab import Crash, Node, Partition, Propose, Run, System, simulate
from consensus_lab.protocols import Add, Client

DISRUPTIVE_SERVER_LINKS = ({0, 1, 2}, {1, 3}, {2, 4})  # D and E each reach only one server
ISOLATED_LEADER_LINKS = ({0, 1}, {1, 2, 3})  # the leader, A, reaches only B
STAR_LINKS = ({0, 4}, {1, 4}, {2, 4}, {3, 4})  # every server reaches only E


def simulate_disruptive_server(protocol: type[Node], seed: int = 0, until: float = 300.0) -> Run:
    """Simulate a network in which some server can never hear from the leader.

    A, B and C are fully connected; D reaches only B, and E only C. In plain `Raft`, the server that is cut off keeps
    starting elections, and its higher term deposes the leader each time.

    Parameters
    ----------
    protocol : Raft class
        The server class.
    seed : int
        Random seed.
    until : float
        Virtual time at which to stop. A message takes about one unit.

    Returns
    -------
    Run
        A run of five servers and a client that reaches all of them and submits commands one at a time.

    Examples
    --------
    >>> from consensus_book.protocols.raft_extensions import PreVote
    >>> from consensus_lab.protocols import Raft
    >>> runs = [simulate_disruptive_server(protocol, until=60.0) for protocol in (Raft, PreVote)]
    >>> [max(run.last[i].current_term for i in range(5)) for run in runs]
    [4, 1]
    """
    links = [group | {5} for group in DISRUPTIVE_SERVER_LINKS]
    system = System([protocol] * 5 + [Client], proposals={5: (Add(1),) * 200}, network="lossy", links=links)
    return simulate(system, seed, until=until)


def simulate_isolated_leader(protocol: type[Node], seed: int = 0, until: float = 100.0) -> Run:
    """Simulate a leader that loses its majority but stays connected to one follower.

    E crashes and the leader, A, is cut off from C and D. B, C and D are a connected majority, but with `PreVote` they
    can't elect a leader, because B still hears from A and won't support another candidate.

    Parameters
    ----------
    protocol : Raft class
        The server class.
    seed : int
        Random seed.
    until : float
        Virtual time at which to stop. A message takes about one unit.

    Returns
    -------
    Run
        A run of five servers in which C proposes "x" after the fault.

    Examples
    --------
    >>> from consensus_book.protocols.raft_extensions import CheckQuorum, PreVote
    >>> [len(simulate_isolated_leader(protocol).decisions) for protocol in (PreVote, CheckQuorum)]
    [0, 4]
    """
    faults = [(20.0, Crash(4)), Partition(20.0, inf, ISOLATED_LEADER_LINKS), (25.0, Propose(2, "x"))]
    return simulate(System(protocol, 5, network="lossy"), seed, faults=faults, until=until)


def simulate_constrained_election(protocol: type[Node], seed: int = 0, until: float = 200.0) -> Run:
    """Simulate a network in which only a server with a stale log can reach a majority.

    E is partitioned and falls behind. At time 40, A crashes and the others can reach only E. Raft servers won't vote
    for a candidate whose log is behind their own.

    Parameters
    ----------
    protocol : Node class
        The server class.
    seed : int
        Random seed.
    until : float
        Virtual time at which to stop. A message takes about one unit.

    Returns
    -------
    Run
        A run of five servers and a client that reaches all of them and submits commands one at a time.

    Examples
    --------
    >>> from consensus_book.protocols.raft_extensions import CheckQuorum
    >>> from consensus_lab.protocols import MultiPaxos
    >>> [len(simulate_constrained_election(protocol).last[5].answers) for protocol in (CheckQuorum, MultiPaxos)]
    [4, 26]
    """
    without_e, star = ({0, 1, 2, 3, 5}, {4, 5}), [group | {5} for group in STAR_LINKS]
    faults = [Partition(12.0, 40.0, without_e), (40.0, Crash(0)), Partition(40.0, inf, star)]
    system = System([protocol] * 5 + [Client], proposals={5: (Add(1),) * 200}, network="lossy")
    return simulate(system, seed, faults=faults, until=until)
