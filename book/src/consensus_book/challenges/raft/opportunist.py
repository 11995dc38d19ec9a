"""An adversary that plays a script, and then looks back over it for a chance to make the servers lose an entry.

Many mistakes leave a committed entry exposed for only a step or two, and which steps those are depends on the reader's
code. So a script doesn't have to predict them. Wherever the logs changed, the opportunist starts a *branch* in which a
server that lacks a committed entry campaigns. It doesn't work out who could win: the submitted code answers. In correct
Raft, no such server is ever elected.
"""

from collections.abc import Iterator
from typing import Any

from consensus_book.challenges.raft.adversary import RaftAdversary
from consensus_book.challenges.raft.contract import DECLARATIONS
from consensus_book.challenges.raft.durability import DURABILITY
from consensus_lab import Deliver, Run
from consensus_lab.model.events import Event
from consensus_lab.protocols.raft import FIGURE_3, AppendEntries
from consensus_lab.protocols.raft.properties import LogMatching

Fields = dict[str, Any]  # of one server


class Opportunist(RaftAdversary):
    """An adversary that looks back over every step of its script for a chance that it missed."""

    # While the script runs, no property is checked, so `violated` can only mean that a handler raised an exception.
    # `play` checks the properties afterward, which is faster than checking them after every event.
    properties = ()
    requires_silence = True

    def play(self, script: str) -> RaftAdversary:
        """Make the calls in a script, and return the schedule up to its first violation, or a branch that has one."""
        played = super().play(script)  # this adversary, or another that shows an exchange that never ends
        # Once violated, all the properties but Log Matching stay violated, so checking the end is enough for them.
        if self.violated or any(prop.check(self.last) for prop in FIGURE_3):
            return self._replay_with_checks(len(self.events))
        self.properties = FIGURE_3
        return self._look_back() or played

    def _look_back(self) -> RaftAdversary | None:
        """Go through the steps of the run, and return the first violation that is in it or branches off it."""
        run = self.run
        loss = DURABILITY.violation(run)
        servers = [run.configurations[0].state(node) for node in self.system.nodes]
        committed = ()  # the longest run of entries from index 1 that any server now considers committed
        for step, event in enumerate(run.events, 1):
            configuration = run.configurations[step]
            before = servers[event.node]
            after = configuration.state(event.node)
            servers[event.node] = after

            has_log_changed = after["log"] != before["log"]
            if has_log_changed and LogMatching().check(configuration):
                return self._replay_with_checks(step)
            if loss and loss.step == step:
                replay = self._replay_with_checks(step)
                replay.properties = (*FIGURE_3, DURABILITY)
                replay.violated = DURABILITY
                return replay

            committed_before = committed
            committed = max((tuple(server["log"][: server["commit_index"]]) for server in servers), key=len)
            # Elections are slow to try, so try them only after a step that may change who can win, or what is at stake.
            if has_log_changed or len(committed) > len(committed_before) or _may_have_cached(event, before, after):
                if branch := self._find_usurper(run.rewind(step), servers, committed):
                    return branch
        return None

    def _find_usurper(self, start: Run, servers: list[Fields], committed: tuple) -> RaftAdversary | None:
        """Let each server that lacks a committed entry campaign, and return the first branch that violates a property.

        `servers` has each server's fields at the end of `start`, and `committed` is the longest committed log.
        """
        alive = [node for node in self.system.nodes if node not in start.last.crashed]
        for candidate in alive:
            if tuple(servers[candidate]["log"][: len(committed)]) == committed:
                continue
            voters = [node for node in alive if node != candidate]
            for restarted in self._iter_restarts(candidate, voters):
                trial = Opportunist(start)
                for node in restarted:
                    trial.reboot(node)
                trial.elect(candidate, *voters)
                if trial.violated or trial.find_leader(alive) == candidate:
                    # The trial ran without checks. Repeat it with them, and let the winner spread a new entry.
                    branch = trial._replay_with_checks(len(trial.events))
                    branch.propose(candidate)
                    branch.copy(candidate, *voters)
                    if branch.violated:
                        return branch
        return None

    def _iter_restarts(self, candidate: int, voters: list[int]) -> Iterator[list[int]]:
        """Yield, for each election to try, the servers to restart before it."""
        yield []

    def _replay_with_checks(self, steps: int) -> RaftAdversary:
        """Repeat the first steps of this schedule with an adversary that stops at a violation."""
        replay = RaftAdversary(self.system)
        replay.apply(*self.events[:steps])
        return replay


class RestartingOpportunist(Opportunist):
    """An opportunist that also restarts a candidate or its voters, which may have cached what their logs end with."""

    def _iter_restarts(self, candidate: int, voters: list[int]) -> Iterator[list[int]]:
        yield []
        yield voters
        yield [candidate]


def _may_have_cached(event: Event, before: Fields, after: Fields) -> bool:
    """Return whether an AppendEntries changed one of the reader's own fields, such as the term of the last entry.

    A server that votes by such a field may vote differently afterward, even though its log is the same. The reader's
    own fields are all but the four in `DECLARATIONS`.
    """
    if not (isinstance(event, Deliver) and isinstance(event.envelope.message, AppendEntries)):
        return False
    return any(before.get(name) != after[name] for name in after.keys() - DECLARATIONS)
