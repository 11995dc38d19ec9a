"""Buggy variants of the replicated log and its client. Each violates a property in `properties`."""

from consensus_lab import Message
from consensus_lab.protocols import Client, Entry, PutIfAbsent, ReplicatedLog
from consensus_lab.text import show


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


class AppliesPastGaps(ReplicatedLog):
    """A replica applies each entry as soon as it is chosen, without waiting for earlier slots."""

    def learn(self, slot, entry):
        if slot not in self.log:
            self.execute(entry)
        super().learn(slot, entry)


class RenumbersRetries(Client):
    """A client that gives each retry a new serial number, which defeats deduplication."""

    tries: int = 0

    durable = (*Client.durable, "tries")

    def send_request(self):
        if self.queue:
            self.tries += 1
        super().send_request()

    @property
    def serial(self):
        return self.tries
