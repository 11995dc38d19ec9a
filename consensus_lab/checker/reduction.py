"""Shrink a search by discarding the messages that their receiver ignores, and verify afterward that it always would.

A late vote or a stale reply changes nothing when it arrives. But while it is in flight, it doubles the number of
configurations. So this state space drops a message from an inbox as soon as its receiver would ignore it.

That is a guess, since the receiver may want the message later. Everything that a reduced search visits is still
reachable: a discarded message is one that the network never delivers. Now suppose that the search misses something.
Then some run has a first delivery of a discarded message that has an effect. The reduced search covers that run up to
the delivery, so it sees the receiver move from a state that ignored the message to one that doesn't. `find_mistakes`
looks for such moves. If there are any, the search keeps those messages and starts over.

The same argument applies to the runs of any given length, so an unfinished search can be verified as far as it went.
"""

import sys
from collections import defaultdict
from collections.abc import Callable
from types import FrameType
from typing import Any

from consensus_lab.checker.search import Deadline
from consensus_lab.model.debugging import ignore_breakpoints
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.events import Event, Restart
from consensus_lab.model.parameters import Parameters
from consensus_lab.model.runner import Runner, TooManyChoices
from consensus_lab.model.states import LocalState, Reaction
from consensus_lab.model.transitions import Packet, Site, StateSpace, Vector

MAX_PROBE_REACTIONS = 16
MAX_PROBE_STEPS = 10_000  # loop iterations and function calls in a protocol's code


def can_discard_messages(system: Parameters) -> bool:
    """Return False if even an ignored message matters, because it holds up a FIFO channel or can use up a loss."""
    return not (system.network.ordered or system.budgets.losses)


class ReducedSpace(StateSpace):
    """A state space that discards ignored messages, other than those that it has been told to `keep`.

    A crashed node ignores the messages that it would ignore after restarting, or all of them if it can't restart.

    Attributes
    ----------
    discarded : dict of LocalState to set of Packet
        The messages that a node is assumed to ignore from each of its states on.
    """

    def __init__(self, system: Parameters, runner: Runner) -> None:
        super().__init__(system, runner)
        self._kept = set[Packet]()
        self._ignored: dict[tuple[LocalState, Packet], bool] = {}
        self.discarded: dict[LocalState, set[Packet]] = defaultdict(set)

    def create_site(self, local: LocalState, inbox: tuple[Packet, ...]) -> Site:
        candidates = (packet for packet in inbox if packet not in self._kept)
        ignored = {packet for packet in candidates if self._ignores(local, packet, is_reachable=True)}
        if not ignored:
            return Site(self, local, inbox)
        self.discarded[local] |= ignored
        return self.get_site(local, tuple([packet for packet in inbox if packet not in ignored]))

    def is_worth_delivering(self, local: LocalState, packet: Packet) -> bool:
        return packet not in self._kept or super().is_worth_delivering(local, packet)  # the others were just tested

    def find_mistakes(self, deadline: Deadline) -> set[Packet]:
        """Return the discarded messages that have an effect in some state that their receiver has moved on to."""
        if not self.discarded:
            return set()
        later: dict[LocalState, set[LocalState]] = defaultdict(set)
        for site in set(self.sites.values()):
            later[site.local].update([move.site.local for moves in site.moves.values() for move in moves])
        # Pass each state's discarded messages on to its successors, testing them there, until nothing changes.
        mistakes, stack = set[Packet](), [*self.discarded]
        while stack:
            local = stack.pop()
            for successor in later[local]:
                if untested := self.discarded[local] - self.discarded[successor] - mistakes:
                    deadline.check()
                    mistakes |= {packet for packet in untested if not self._ignores(successor, packet, False)}
                    self.discarded[successor] |= untested - mistakes
                    stack.append(successor)
        return mistakes

    def keep(self, packets: set[Packet]) -> None:
        """Stop discarding some messages. That changes the sites, so a search must then start over."""
        self._kept |= packets
        self.sites, self.discarded = {}, defaultdict(set)

    def omit_discarded(self, local: LocalState, inbox: tuple[Packet, ...]) -> tuple[Packet, ...]:
        """Return an inbox without the messages that the search has accounted for, calling no handler."""
        return tuple([packet for packet in inbox if packet not in self.discarded.get(local, ())])

    def _ignores(self, local: LocalState, packet: Packet, is_reachable: bool) -> bool:
        """Return whether a node ignores a message.

        `is_reachable` means that some run delivers this message in this state. Otherwise an error in the handler may
        not be a bug, so it is called through `probe`. If the probe fails, the message counts as not ignored.
        """
        is_ignored = self._ignored.get((local, packet))
        if is_ignored is None:
            if local.up:
                react = self.runner.react if is_reachable else self._probe
                reactions = react(local, packet.delivery)
                is_ignored = reactions is not None and all(reaction.is_ignored for reaction in reactions)
            else:
                restarts = () if self.system.budgets.restarts == 0 else self._probe(local, Restart(local.node))
                is_ignored = restarts is not None and all(self._ignores(r.local, packet, False) for r in restarts)
            self._ignored[local, packet] = is_ignored
        return is_ignored

    def _probe(self, local: LocalState, event: Event) -> tuple[Reaction, ...] | None:
        return probe(self.runner, local, event)


class CrashStopSpace(StateSpace):
    """A state space that discards only the messages to nodes that can never restart, which needs no verification."""

    def create_site(self, local: LocalState, inbox: tuple[Packet, ...]) -> Site:
        is_dead = not local.up and self.system.budgets.restarts == 0
        return self.get_site(local, ()) if is_dead and inbox else Site(self, local, inbox)


def find_vector(space: StateSpace, vector: Vector) -> Vector:
    """Return the version of a state vector that a search of `space` would have visited. This calls no handler."""
    sites: list[Site | None] = []
    for site in vector[:-1]:
        local, inbox = space.translate(site)
        inbox = space.omit_discarded(local, inbox) if isinstance(space, ReducedSpace) else inbox
        sites.append(space.sites.get((local, inbox)))
    environment = vector[-1]
    return *sites, space.get_environment(environment.budgets, environment.proposals, environment.lossy_senders)


def probe(runner: Runner, local: LocalState, event: Event) -> tuple[Reaction, ...] | None:
    """Return the reactions to an event that may be impossible in a state, or None if they can't be determined.

    A correct handler may raise or loop forever in a state that no schedule reaches. So a probe reports nothing, and
    gives up after a fixed number of steps, which unlike a time limit gives the same result on every machine.
    """
    if known := local.reactions.get(event):
        return known
    saved = runner.invoke, runner.max_reactions
    runner.invoke, runner.max_reactions = _StepLimit().invoke, MAX_PROBE_REACTIONS
    try:
        with ignore_breakpoints():
            return runner.react(local, event)
    except (ProtocolError, TooManyChoices):  # which includes too many steps
        return None
    finally:
        runner.invoke, runner.max_reactions = saved


class _TooManySteps(BaseException):  # not an Exception, so that a handler is unlikely to catch it
    """Raised in a handler that is being probed and has run for too long."""


class _StepLimit:
    """Counts the calls and loop iterations of handlers, and stops them at `MAX_PROBE_STEPS`."""

    def __init__(self) -> None:
        self._steps = 0

    def invoke(self, handler: Callable[..., object], *arguments: object) -> object:
        previous = sys.gettrace()
        sys.settrace(self._trace_call)
        try:
            return handler(*arguments)
        finally:
            sys.settrace(previous)

    def _trace_call(self, frame: FrameType, event: str, _: object) -> Any:
        if str(frame.f_globals.get("__name__")).startswith("consensus_lab.model."):
            return None
        position = -1

        def trace_line(frame: FrameType, event: str, _: object) -> Any:
            nonlocal position
            if event == "line":
                if frame.f_lasti <= position:  # a backward jump, which is outside any `try` in the loop's body
                    self._count_step()
                position = frame.f_lasti
            return trace_line

        self._count_step()
        return trace_line

    def _count_step(self) -> None:
        self._steps += 1
        if self._steps > MAX_PROBE_STEPS:
            raise _TooManySteps
