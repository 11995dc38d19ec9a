"""Encode each configuration as one int, so that a search needs only dict lookups and bit arithmetic.

In the code, such an *encoded state* is named ``key``, because it is the dict key of the visited set.

The lowest bits hold the remaining fault budgets. Higher bits are allocated on demand: one per in-flight message or
planned proposal, and another whenever a node's local states outgrow its bits. A typical encoded state takes about 40
bytes.

A node's *inbox* is its part of the encoded state: its local state and the messages and proposals waiting for it. A
*queue* holds the in-flight messages that the network numbers consecutively; see `consensus_lab.model.network`.
"""

from collections.abc import Iterable, Iterator
from typing import Any

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.faults import BUDGET_BY_EVENT, Budgets
from consensus_lab.model.local_state import LocalState
from consensus_lab.model.message import Message
from consensus_lab.model.system import System
from consensus_lab.model.values import Value, type_signature

Item = tuple[Any, ...]  # an in-flight message (sender, receiver, message, position) or a planned proposal (node, value)
Parents = dict[int, int | None]  # key -> the key it was first reached from, in breadth-first order


class Encoding:
    """A two-way mapping between the configurations of `system` and encoded states.

    The encoding must survive a KeyboardInterrupt between any two statements. A new state or message is therefore added
    to the masks first, and to the dict that marks it as known last.
    """

    def __init__(self, system: System) -> None:
        self.system = system
        self.network = system.network
        self._next_bit, self.budget_units, self.budget_masks = 1, {}, {}  # each budget's lowest bit, and all its bits
        for kind, name in BUDGET_BY_EVENT.items():
            self.budget_units[kind] = self._next_bit
            self._next_bit <<= (system.budgets.get(name) or 0).bit_length()
            self.budget_masks[kind] = self._next_bit - self.budget_units[kind]
        self.all_budgets_mask = self._next_bit - 1
        self.inbox_masks = [0 for _ in system.nodes]
        self.state_masks = [0 for _ in system.nodes]  # the part of an inbox that is the local state
        self._crash_bits = [0 for _ in system.nodes]  # only allocated if broadcasts are not atomic
        self._codes = [{} for _ in system.nodes]  # local state -> its bits
        self._locals = [{} for _ in system.nodes]  # the inverse of _codes
        self._bits, self._items = {}, {}  # item -> bit, and the inverse
        self._singletons = {}  # bit -> frozenset({item}); a union of these avoids rehashing the messages
        self._metadata_cache = {}  # budget and proposal bits -> their decoded form
        self._queue_ids, self._queue_masks = {}, []  # queue -> ID; ID -> the bits of its copies
        self._positions = {}  # bit of a copy -> (queue ID, position)
        self._compacted = {}  # cache for _compact
        self._renumbered = {}  # cache for renumber
        self.message_mask = self.proposal_mask = self.ready_mask = 0  # ready: proposals and queue heads
        self._values = {}  # (decided value, type signature) -> bit
        self._decision_bits = [{} for _ in system.nodes]  # bits of a local state -> bits of the values decided

    def encode(self, config: Configuration) -> int:
        """Return the encoded state of a configuration."""
        key = sum(
            (config.remaining_budgets.get(BUDGET_BY_EVENT[kind]) or 0) * unit
            for kind, unit in self.budget_units.items()
        )
        for i, local in enumerate(config.local_states):
            key |= self.encode_local(i, local.sort_dicts() if self.system.runner.sorts_dicts else local)
        for i, value in sorted(config.pending, key=lambda pair: pair[0]):
            key |= self.encode_item((i, value), i)
        for copy in sorted(config.network, key=self.system.sort_key):
            key |= self.encode_item(copy, copy[1])
        return key

    def decode(self, key: int) -> Configuration:
        """Return the configuration that an encoded state encodes."""
        nodes = tuple([states[key & mask] for states, mask in zip(self._locals, self.state_masks)])
        network = frozenset().union(*[self._singletons[bit] for bit in iter_bits(key & self.message_mask)])
        metadata = key & (self.proposal_mask | self.all_budgets_mask)
        if metadata not in self._metadata_cache:
            self._metadata_cache[metadata] = self._decode_metadata(metadata)
        return Configuration(self.system, nodes, network, *self._metadata_cache[metadata])

    def _decode_metadata(self, key: int) -> tuple[frozenset[tuple[int, Value]], frozenset[Value], Budgets]:
        """Decode the pending proposals, proposed values and remaining budgets."""
        system = self.system
        pending = frozenset(self._items[bit] for bit in iter_bits(key & self.proposal_mask))
        proposed = frozenset(value for _, value in system.proposals.items() - pending)
        remaining = {
            name: None
            if system.budgets.get(name) is None
            else (key & self.budget_masks[kind]) // self.budget_units[kind]
            for kind, name in BUDGET_BY_EVENT.items()
        }
        return pending, proposed, Budgets(**remaining)

    def group_messages(self) -> dict[str, int]:
        """Return the bits of the messages of each class, by its name."""
        masks: dict[str, int] = {}
        for bit in iter_bits(self.message_mask):
            name = type(self._items[bit][2]).__name__
            masks[name] = masks.get(name, 0) | bit
        return masks

    def local(self, node: int, key: int) -> LocalState:
        """Return the local state of `node`."""
        return self._locals[node][key & self.state_masks[node]]

    def list_locals(self, node: int) -> list[LocalState]:
        """Return the local states of `node` that were seen so far."""
        return list(self._codes[node])

    def item(self, bit: int) -> Item:
        """Return the in-flight message or planned proposal that a bit encodes."""
        return self._items[bit]

    def decided(self, key: int) -> int:
        """Return the decided values as a bit set that indexes `values`."""
        bits = 0
        for mask, decisions in zip(self.state_masks, self._decision_bits):
            bits |= decisions[key & mask]
        return bits

    @property
    def values(self) -> tuple[Value, ...]:
        """The decision values seen so far, in bit order."""
        return tuple(value for value, _ in self._values)

    def encode_local(self, node: int, local: LocalState) -> int:
        """Return the bits for a local state of `node`, allocating them if needed."""
        code = self._codes[node].get(local)
        if code is None:
            number, crashed = len(self._codes[node]), self._crash_bits[node]
            if number >> (self.state_masks[node] ^ crashed).bit_count():
                self.state_masks[node] |= self._allocate_bit(node)
            code = _spell(number, self.state_masks[node] ^ crashed) | (0 if local.up else crashed)
            self._decision_bits[node][code] = sum({self._encode_decision(value) for value in local.decisions})
            self._locals[node][code] = local
            self._codes[node][local] = code
        return code

    def encode_item(self, item: Item, node: int) -> int:
        """Return the bit for an in-flight message or proposal addressed to `node`, allocating it if needed."""
        bit = self._bits.get(item)
        if bit is None:
            bit = self._allocate_bit(node)
            if len(item) == 2:
                self.proposal_mask |= bit
            else:
                self.message_mask |= bit
                self._register_message(bit, item)
            if len(item) == 2 or item[3] == 0:
                self.ready_mask |= bit
            self._items[bit], self._singletons[bit] = item, frozenset((item,))
            self._bits[item] = bit
        return bit

    def _allocate_bit(self, node: int) -> int:
        """Allocate a new bit in the inbox of `node`."""
        bit = self._next_bit
        self._next_bit <<= 1
        self.inbox_masks[node] |= bit
        return bit

    def _encode_decision(self, value: Value) -> int:
        return self._values.setdefault((value, type_signature(value)), 1 << len(self._values))

    def post(self, sender: int, sent: Iterable[tuple[int, Message]]) -> int:
        """Encode the messages sent in one step as if the network were empty."""
        bits = 0
        for to, message in sent:
            bit = self.encode_item((sender, to, message, 0), to)
            bits |= bit if self.network.retains_messages else self._get_tail_bit(bit, bits)
        return bits

    def add(self, key: int, sent: int) -> int:
        """Renumber the messages in `sent` so that they queue behind those in flight in `key`."""
        if self.network.retains_messages:
            return sent
        bits = 0
        for bit in sorted(iter_bits(sent), key=self._get_position):
            bits |= self._get_tail_bit(bit, key | bits)
        return bits

    def remove(self, messages: int, removed: int) -> int:
        """Remove the messages in `removed` from `messages` and close the gaps in their queues."""
        remaining = messages & ~removed
        if not removed or self.network.retains_messages:
            return remaining
        for queue in {self._positions[bit][0] for bit in iter_bits(removed)}:
            if queued := remaining & self._queue_masks[queue]:
                remaining ^= queued ^ self._compact(queued)
        return remaining

    def _compact(self, copies: int) -> int:
        """Renumber the messages in one queue consecutively from 0, preserving their order."""
        compacted = self._compacted.get(copies)
        if compacted is None:
            compacted = 0
            for bit in sorted(iter_bits(copies), key=self._get_position):
                compacted |= self._get_tail_bit(bit, compacted)
            self._compacted[copies] = compacted
        return compacted

    def compute_conflict_mask(self, sent: int) -> int:
        """Return the in-flight bits that would force `sent` to be renumbered."""
        if self.network.retains_messages:
            return 0
        return sum(self._queue_masks[queue] for queue in {self._positions[bit][0] for bit in iter_bits(sent)})

    def _register_message(self, bit: int, copy: Item) -> None:
        """Record the queue and position of a newly allocated message bit."""
        queue = self._queue_ids.setdefault(self.network.queue_key(copy), len(self._queue_masks))
        if queue == len(self._queue_masks):
            self._queue_masks.append(0)
        self._queue_masks[queue] |= bit
        self._positions[bit] = queue, copy[3]

    def _get_position(self, bit: int) -> int:
        return self._positions[bit][1]

    def _get_tail_bit(self, bit: int, messages: int) -> int:
        """Return the bit that this message gets when it is appended to its queue in `messages`."""
        queue, position = self._positions[bit]
        length = (messages & self._queue_masks[queue]).bit_count()
        return bit if length == position else self.renumber(bit, length)

    def renumber(self, bit: int, position: int) -> int:
        """Return the bit for the same message at another position in its queue."""
        new_bit = self._renumbered.get((bit, position))
        if new_bit is None:
            sender, to, message, _ = self._items[bit]
            new_bit = self._renumbered[bit, position] = self.encode_item((sender, to, message, position), to)
        return new_bit


def _spell(number: int, mask: int) -> int:
    """Write a number in binary, using the bits of `mask` as its digits."""
    return sum(digit for position, digit in enumerate(iter_bits(mask)) if number >> position & 1)


def iter_bits(bits: int) -> Iterator[int]:
    """Yield each set bit as a power of two, lowest first."""
    while bits:
        low = bits & -bits
        yield low
        bits ^= low
