"""The promise that a follower makes when it acknowledges an entry."""

from collections import defaultdict

from consensus_lab import Configuration, Deliver, Property, Run, Violation
from consensus_lab.protocols.raft import AppendEntriesReply


class Durability(Property):
    """No message makes a server lose an entry that it has acknowledged in its current term.

    The leader counts that copy toward a majority, so losing it is unsafe even before the entry is overwritten.
    """

    needs_history = True

    def check(self, configuration: Configuration) -> None:
        """Return None, since a `configuration` doesn't say what has been acknowledged."""
        return None

    def violation(self, run: Run) -> Violation | None:
        """Return the first step of `run` that loses an acknowledged entry, or None."""
        acknowledged: dict[tuple[int, int], int] = defaultdict(int)  # the highest index, by server and term
        for step, event in enumerate(run.events, 1):
            if not isinstance(event, Deliver):
                continue
            node = event.node
            before, after = run.configurations[step - 1 : step + 1]
            key = node, after.field(node, "current_term")
            if (count := acknowledged[key]) and "log" in after.list_changed_fields(before, node):
                if [*after.field(node, "log")[:count]] != [*before.field(node, "log")[:count]]:
                    return Violation(step, (node,), f"{run.system.names[node]} loses an entry that it had acknowledged")
            for _, reply in run.reaction(step).sent:
                if isinstance(reply, AppendEntriesReply) and reply.success and reply.index > acknowledged[key]:
                    acknowledged[key] = min(reply.index, len(after.field(node, "log")))
        return None
