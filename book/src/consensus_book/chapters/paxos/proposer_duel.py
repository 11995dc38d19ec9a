"""Dueling proposers: the non-terminating run of Paxos that FLP predicts.

The run is fair: every message is delivered within a round or two, and every node keeps taking steps. It also stays
bivalent: each proposer has voted for its own value, the third node hasn't voted, and either value can still win.
"""

from consensus_lab import Node, Propose, Run, Script, System, Timeout
from consensus_lab.protocols import Synod
from consensus_lab.protocols.paxos import Accept, Prepare, Promise


def build_duel(ballots: int, protocol: type[Node] = Synod) -> Run:
    """Build a run in which two proposers take turns starting `ballots` ballots and no node decides.

    Each starts its next ballot just as the other has collected its promises, so the third node promises the new
    ballot before it is asked to accept the old one.

    References
    ----------
    L. Lamport, Paxos made simple, ACM SIGACT News 32 (2001), section 2.4,
    https://lamport.azurewebsites.net/pubs/paxos-simple.pdf.

    Examples
    --------
    >>> run = build_duel(4)
    >>> len(run), run.decisions
    (26, {})
    """
    script = Script(System(protocol, 3, {0: "red", 1: "blue"}, timeouts=None), strict=False)
    for number in range(ballots):
        if script.last.decisions:  # possible if a reader has edited the protocol
            break
        proposer, rival, third = number % 2, 1 - number % 2, 2
        script.apply(Propose(proposer, script.system.proposals[proposer]) if number < 2 else Timeout(proposer, "retry"))
        script.deliver(proposer, third, Prepare).deliver(proposer, rival, Prepare)
        script.deliver(third, proposer, Promise).deliver(rival, proposer, Promise)
        script.deliver(rival, third, Accept).deliver(rival, proposer, Accept)
    return script.run
