"""Network models: which messages are in flight, and which can be delivered next.

The messages in flight are a frozenset of *copies*. A copy is a tuple (sender, receiver, message, position), where
position is its index in a queue. Only position 0 can be delivered; the rest of the queue then moves up.

The exactly-once models differ only in how they group messages into queues. A reliable network queues identical
messages, so distinct messages can arrive in any order. A FIFO network queues all messages from one sender to one
receiver.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterable
from typing import ClassVar

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.message import Message
from consensus_lab.model.values import canonical_key

Copy = tuple[int, int, Message, int]
InFlight = frozenset[Copy]


class Network:
    """The network of FLP, which delivers every message exactly once, after any delay and in any order.

    Other models are subclasses.

    Attributes
    ----------
    name : str
        The name used in ``System(network=...)`` and in JSON.
    retains_messages : bool
        Whether a delivered message stays in flight and can be delivered again. If so, every position is 0.
    faulty : bool
        Whether messages can be lost and duplicated.
    ordered : bool
        Whether messages from one node to another arrive in the order sent.
    """

    name: ClassVar[str] = "reliable"
    retains_messages: ClassVar[bool] = False
    faulty: ClassVar[bool] = False
    ordered: ClassVar[bool] = False

    def __repr__(self) -> str:
        return f"<network: {self.name}>"

    def __str__(self) -> str:
        return self.name

    def __eq__(self, other: object) -> bool:
        return type(self) is type(other)

    def __hash__(self) -> int:
        return hash(type(self))

    def queue_key(self, copy: Copy) -> Hashable:
        """Return a key that identifies the queue of the in-flight message `copy`."""
        return copy[:3]

    def sort_key(self, copy: Copy) -> tuple[object, ...]:
        """Return a sort key for the in-flight message `copy` that is stable across processes."""
        sender, receiver, message, position = copy
        return sender, receiver, canonical_key(message), position

    def explain_undeliverable(self, in_flight: InFlight, copy: Copy) -> str | None:
        """Return the reason the message `copy` cannot be delivered next, or None if it can."""
        return None if copy in in_flight else "that message is not in flight; pick one from configuration.in_flight"

    def queue_length(self, in_flight: InFlight, copy: Copy) -> int:
        """Return the length of the queue that holds the message `copy`."""
        position = 0
        while (*copy[:3], position) in in_flight:
            position += 1
        return position

    def send(self, in_flight: InFlight, sender: int, sent: Iterable[tuple[int, Message]]) -> InFlight:
        """Return `in_flight` with the (receiver, message) pairs from `sender` appended in order."""
        lengths: dict[Hashable, int] = {}
        new: list[Copy] = []
        for receiver, message in sent:
            copy = sender, receiver, message, 0
            key = self.queue_key(copy)
            position = lengths[key] if key in lengths else self.queue_length(in_flight, copy)
            new.append((sender, receiver, message, position))
            lengths[key] = position + 1
        return in_flight.union(new)

    def deliver(self, in_flight: InFlight, copy: Copy) -> InFlight:
        """Return `in_flight` after delivering the message `copy`, which must be at position 0."""
        last = self.queue_length(in_flight, copy) - 1  # the copies are identical, so this moves the rest up
        return in_flight - {(*copy[:3], last)}

    def drop(self, in_flight: InFlight, copy: Copy) -> InFlight:
        """Return `in_flight` after dropping the message `copy`."""
        return self.deliver(in_flight, copy)


class Lossy(Network):
    """A network that can deliver a sent message at any later time, any number of times, or never.

    Delivery does not remove a message, so duplicating one has no effect. Liveness checks assume fair-loss links:
    only a message that is sent infinitely often must be delivered.
    """

    name: ClassVar[str] = "lossy"
    retains_messages: ClassVar[bool] = True
    faulty: ClassVar[bool] = True

    def send(self, in_flight: InFlight, sender: int, sent: Iterable[tuple[int, Message]]) -> InFlight:
        return in_flight.union((sender, receiver, message, 0) for receiver, message in sent)

    def deliver(self, in_flight: InFlight, copy: Copy) -> InFlight:
        return in_flight

    def drop(self, in_flight: InFlight, copy: Copy) -> InFlight:
        return in_flight - {copy}


class Fifo(Network):
    """A network that delivers every message exactly once, in order for each sender and receiver."""

    name: ClassVar[str] = "fifo"
    ordered: ClassVar[bool] = True

    def queue_key(self, copy: Copy) -> Hashable:
        return copy[:2]

    def sort_key(self, copy: Copy) -> tuple[object, ...]:
        sender, receiver, message, position = copy
        return sender, receiver, position, canonical_key(message)

    def explain_undeliverable(self, in_flight: InFlight, copy: Copy) -> str | None:
        positions = sorted(position for *other, position in in_flight if tuple(other) == copy[:3])
        if positions and positions[0]:
            first = next(other[2] for other in in_flight if other[:2] == copy[:2] and not other[3])
            return f"channels are FIFO, so the earlier message {first!r} must be delivered first"
        return super().explain_undeliverable(in_flight, copy)

    def send(self, in_flight: InFlight, sender: int, sent: Iterable[tuple[int, Message]]) -> InFlight:
        lengths = Counter(receiver for source, receiver, _, _ in in_flight if source == sender)
        new: list[Copy] = []
        for receiver, message in sent:
            new.append((sender, receiver, message, lengths[receiver]))
            lengths[receiver] += 1
        return in_flight.union(new)

    def deliver(self, in_flight: InFlight, copy: Copy) -> InFlight:
        channel = [other for other in in_flight if other[:2] == copy[:2]]
        moved = [
            (sender, receiver, message, position - 1) for sender, receiver, message, position in channel if position
        ]
        return in_flight.difference(channel).union(moved)


NETWORKS = {network.name: network() for network in (Network, Lossy, Fifo)}
NETWORK_NAMES = tuple(NETWORKS)


def get_network(network: str | Network) -> Network:
    """Look up a network model by name; raise ProtocolError if it is unknown."""
    if isinstance(network, Network):
        return network
    model = NETWORKS.get(network) if isinstance(network, str) else None  # pyright: ignore[reportUnnecessaryIsInstance]
    if model is None:
        names = " or ".join(f'"{name}"' for name in NETWORK_NAMES)
        raise ProtocolError(f"network must be {names}, got {network!r}")
    return model
