"""Runs that show why Paxos needs a rule. The chapter's questions and the game's wrong turns share them.

The model checker finds the shortest run that fails, which isn't always the one that shows the cause. Each function
takes a system in which A prefers red and B blue, and whose protocol breaks the rule.
"""

from consensus_lab import Run, Script, System
from consensus_lab.protocols.paxos import Accept, Prepare

A, B, C, D, E = range(5)


def build_unheard_choice(system: System) -> Run:
    """Build a run in which red is chosen before B starts, and B goes ahead without hearing from A or C."""
    return Script(system).propose(A, "red").exchange(A, C, Accept).propose(B, "blue").exchange(B, C, Accept).run


def build_broken_promise(system: System, reboots: bool = False) -> Run:
    """Build a run in which C has promised B's ballot, and hasn't voted, when A's Accept arrives."""
    script = Script(system)
    script.propose(A, "red").exchange(A, C, Prepare).propose(B, "blue").exchange(B, C, Prepare)
    if reboots:
        script.reboot(C)
    return script.exchange(A, C, Accept).exchange(B, C, Accept).run


def build_third_ballot(system: System) -> Run:
    """Build a run in which blue is chosen, and A then hears of it and of its own older vote for red."""
    script = Script(system).propose(A, "red").exchange(A, C, Prepare)
    script.propose(B, "blue").exchange(B, C, Prepare).exchange(B, C, Accept)
    return script.fire(A, "retry").exchange(A, C, Prepare).exchange(A, C, Accept).run


def build_conflicting_votes(system: System) -> Run:
    """Build a run of five nodes in which blue is chosen, and A then hears of two votes for red and one for blue."""
    script = Script(system).propose(A, "red").exchange(A, [C, D], Prepare).exchange(A, C, Accept)
    script.propose(B, "blue").exchange(B, [D, E], Prepare).exchange(B, [D, E], Accept)
    return script.fire(A, "retry").exchange(A, [C, D], Prepare).exchange(A, [C, D], Accept).run
