"""A replicated log whose commands aren't deterministic."""

from consensus_lab import Message
from consensus_lab.model.values.text import show
from consensus_lab.protocols import PutIfAbsent, ReplicatedLog
from consensus_lab.protocols.state_machines import Entry


class Pick(Message):
    """Set `key` to a value chosen at random from `options`, unless it already has a value."""

    key: object
    options: tuple

    label = "pick one"

    def __str__(self) -> str:
        return f"Pick {show(self.key)} {show(self.options)}"


class PicksWhenApplied(ReplicatedLog):
    """Each replica makes its own random choice when it applies a command, so replicas diverge.

    The fix is for the proposer to make the choice and propose the result with PutIfAbsent.
    """

    def apply_entry(self, entry):
        match entry:
            case Entry(client, serial, Pick(key, options)):
                entry = Entry(client, serial, PutIfAbsent(key, self.choose(options)))
        super().apply_entry(entry)
