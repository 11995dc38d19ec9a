"""Dueling proposers: the non-terminating run of Paxos that FLP predicts.

The run is fair: every message is delivered within a round or two, and every node keeps taking steps. It also stays
bivalent: each proposer has voted for its own value, the third node hasn't voted, and either value can still win.

With bounded message delays and randomized backoff, the adversary can no longer keep the duel going.
"""

from typing import Any, NamedTuple

from consensus_book.chapters.paxos.bounded_delay import advance_to_next, expedite
from consensus_lab import Deliver, Node, Propose, Run, Script, System, Timeout
from consensus_lab.model import Event
from consensus_lab.protocols import Synod
from consensus_lab.protocols.paxos import Accept, Decided, Prepare, Promise, Request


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


class Standing(NamedTuple):
    """The state of a duel at one step."""

    ballots: int  # ballots started
    outbid: int  # ballots that can no longer reach a majority
    delivered: int  # messages delivered
    chosen: Any  # the value that a majority has accepted in one ballot, or None


def compute_standings(run: Run) -> list[Standing]:
    """Compute the state of the duel at every step of a Paxos run.

    Parameters
    ----------
    run : Run
        A run whose nodes have the fields of `Synod`.

    Returns
    -------
    list of Standing
        One entry per configuration, ``len(run) + 1`` in total.
    """
    system, standings = run.system, []
    majority, ballots, votes_by_node = system.n // 2 + 1, {}, {i: {} for i in system.nodes}
    delivered, chosen = 0, None
    for step, configuration in enumerate(run.configurations):
        states = [configuration.state(i) for i in system.nodes]
        for i, state in enumerate(states):
            if state["ballot"]:
                ballots[state["ballot"]] = None
            if state["accepted"]:
                ballot, value = state["accepted"]
                votes_by_node[i][ballot] = value
                if chosen is None and sum(ballot in votes for votes in votes_by_node.values()) >= majority:
                    chosen = value
        delivered += step > 0 and isinstance(run.events[step - 1], Deliver)
        possible_votes = [
            sum(b in votes_by_node[i] or state["promised"] <= b for i, state in enumerate(states)) for b in ballots
        ]
        standings.append(Standing(len(ballots), sum(count < majority for count in possible_votes), delivered, chosen))
    return standings


def choose_adversary_event(run: Run) -> Event | None:
    """Choose an event to expedite in order to prolong the duel under bounded delays, or None to wait.

    The adversary rushes the newest ballot's Prepare and delays its other messages. It also rushes the messages of
    older ballots, oldest first, so that their proposers quickly learn that they were outbid and try again.
    """
    for node, value in sorted(run.last.pending):
        return Propose(node, value)
    latest = max(run.last.state(i)["promised"] for i in run.system.nodes)
    rushed = []
    for envelope in run.last.in_flight:
        message: Any = envelope.message  # every type not skipped below has a ballot
        if not isinstance(message, Decided | Request) and (message.ballot < latest or isinstance(message, Prepare)):
            rushed.append((message.ballot, Deliver(envelope)))
    return min(rushed, key=lambda pair: pair[0])[1] if rushed else None


def simulate_duel(protocol: type[Node], seed: int = 0, max_events: int = 200) -> Run:
    """Simulate two proposers against an adversary with bounded delays, until a value is chosen.

    Parameters
    ----------
    protocol : type[Synod]
        The class of all three nodes.
    seed : int
        Random seed.
    max_events : int
        Stop once the run has this many events.

    Returns
    -------
    Run
        The simulated duel.
    """
    run = Run(System(protocol, 3, {0: "red", 1: "blue"}, timeouts=None))
    while compute_standings(run)[-1].chosen is None and len(run) < max_events:
        event = choose_adversary_event(run)
        run = expedite(run, event, seed) if event else advance_to_next(run, seed)
    return run
