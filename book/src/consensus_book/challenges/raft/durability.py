"""The promise that a follower makes when it acknowledges an entry.

This isn't one of the paper's five properties. It lets the second task, in which nothing is committed yet, reject a
follower that truncates its log too eagerly. The `Opportunist` checks it after each script.
"""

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
            if _has_changed_entries(node, acknowledged[key], before, after):
                return Violation(step, (node,), f"{run.system.names[node]} loses an entry that it had acknowledged")
            for _, reply in run.reaction(step).sent:
                if isinstance(reply, AppendEntriesReply) and reply.success and reply.index > acknowledged[key]:
                    acknowledged[key] = min(reply.index, len(after.field(node, "log")))
        return None


DURABILITY = Durability()


def _has_changed_entries(node: int, count: int, before: Configuration, after: Configuration) -> bool:
    """Return whether the first `count` entries of a server's log differ between two configurations."""
    if count == 0 or "log" not in after.list_changed_fields(before, node):  # Reading a log copies it, which is slower.
        return False
    return list(after.field(node, "log")[:count]) != list(before.field(node, "log")[:count])
