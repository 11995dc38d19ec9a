"""Driver for the compiled engine, which builds the same graph as the Python engine several times faster.

`engine.c` is the search loop, compiled to WebAssembly so that one small file runs both in wasmtime and in a browser. It
knows nothing about protocols. It requests handler results and messages to discard from the same `StateSpace` that
the Python engine uses, and caches them. That takes less than one request per hundred configurations.

Both engines give the same counts, run lengths, violations, valencies and stuck runs. The order within one breadth-first
level may differ, so a bounded search may omit different configurations. States are compared in full, so a hash
collision cannot hide a configuration.

The compiled engine is no faster if handlers dominate or the search is small. Its memory is limited to 4 GiB, about 100
million 128-bit encoded states; when that is full, the search stops as at any other bound. Edges are recomputed, not
stored.
"""

from collections.abc import Iterator
from functools import partial
from struct import Struct

from consensus_lab.checker.exploration.engine.encoding import Parents
from consensus_lab.checker.exploration.engine.successors import DROP, StateSpace, list_enabled_faults
from consensus_lab.checker.exploration.engine.wasm_host import create_host
from consensus_lab.model.errors import ProtocolError

DONE, MISSES, BOUND, FULL, MORE = range(5)
BATCH_SIZE = 20_000  # configurations expanded per call; interrupts are handled between calls
INITIAL_BUFFER_SIZE = 1 << 18  # bytes
MAX_PAGES = 65_535  # 64 KiB each: the whole 32-bit address space
NO_INDEX = 0xFFFFFFFF
UINT64 = Struct("<Q")
FROM_HOST, FREE, BUDGETED = range(3)  # how the engine fills an event table; see engine.c


class MemoryFull(ProtocolError):
    """The compiled engine is out of memory."""

    def __init__(self) -> None:
        super().__init__('the compiled engine is out of memory; use engine="python", which has no 4 GiB limit')


class WasmEngine:
    """An instance of the compiled engine that holds one search. Raises EngineUnavailable if it cannot run."""

    def __init__(self, space: StateSpace) -> None:
        self.space, self._host, self._callbacks = space, create_host(), Callbacks(space)
        self._width, self._synced_bits = max(1, -(-space.size // 64)), -1
        callbacks = self._callbacks
        args = (
            space.system.n,
            callbacks.tables,
            bool(space.reduction),
            bool(space.constraint),
            space.network.retains_messages,
        )
        self._call_checked("init", self._width, *map(int, args), MAX_PAGES)
        if space.all_budgets_mask < 1 << 63:  # otherwise every table stays FROM_HOST
            for table, node_and_kind in enumerate(callbacks.list_table_kinds()):
                self.call("set_table", table, *node_and_kind)
            for layout in callbacks.get_budget_layout():
                self.call("add_budget", *layout)
        self._buffer = self._buffer_size = 0
        self._reserve_buffer(max(INITIAL_BUFFER_SIZE, 16 * self._width + 16))
        self._sync_masks()

    def call(self, name: str, *args: int) -> int:
        """Call a function that engine.c exports."""
        return self._host.call(name, *args)

    def __len__(self) -> int:
        return self.call("count")

    @property
    def expanded(self) -> int:
        """The number of configurations that have been fully expanded."""
        return self.call("expanded_count")

    def load(self, parents: Parents, expanded: int, max_states: int) -> None:
        """Take over a search that was started in Python."""
        keys, stride = list(parents), 8 * self._width
        indices, step = dict(zip(keys, range(len(keys)))) | {None: NO_INDEX}, self._buffer_size // (stride + 8)
        for low in range(0, len(keys), step):
            batch = keys[low : low + step]
            pairs = [indices[parents[key]].to_bytes(8, "little") + key.to_bytes(stride, "little") for key in batch]
            self._host.write(self._buffer, b"".join(pairs))
            self._call_checked("load", len(batch), expanded, min(max_states, NO_INDEX - 1))

    def resume(self, expanded: int, max_states: int) -> None:
        """Prepare a stopped search to continue from index `expanded` up to `max_states` configurations."""
        self.call("rewind")
        self.call("set_expanded", expanded)
        self.call("resume", min(max_states, NO_INDEX - 1))

    def run(self, name: str, *args: int) -> int:
        """Call an exported function, resolving cache misses and retrying until it returns another status."""
        while (status := self.call(name, *args)) == MISSES:
            self._resolve_misses(may_add_bits=name == "advance")
        return status

    def scan(self, name: str) -> Iterator[int]:
        """Continue the named scan and yield the encoded states it finds."""
        status = MORE
        while status == MORE:
            status = self.run(name)
            if status == FULL:
                raise MemoryFull
            (count,) = UINT64.unpack(self._host.read(self._buffer, 8))
            yield from self._read_keys(self._buffer + 8, count)

    def read_reach(self, start: int, stop: int) -> Iterator[int]:
        """Yield the reach masks for a range of configuration indices."""
        step = self._buffer_size // 8
        for low in range(start, stop, step):
            count = min(step, stop - low)
            self.call("read_reach", low, count)
            yield from [mask for (mask,) in UINT64.iter_unpack(self._host.read(self._buffer, 8 * count))]

    def find(self, key: int) -> int | None:
        """Return the index of an encoded state, or None if it was not visited."""
        if key >> 64 * self._width:
            return None
        self._host.write(self._buffer, self._to_bytes(key))
        index = self.call("index_of")
        return None if index == NO_INDEX else index

    def read(self, start: int, stop: int) -> Iterator[tuple[int | None, int]]:
        """Yield (parent index, encoded state) for a range of configuration indices."""
        stride = 8 * self._width + 8
        step = self._buffer_size // stride
        for low in range(start, stop, step):
            count = min(step, stop - low)
            self.call("read", low, count)
            content = bytes(self._host.read(self._buffer, stride * count))
            for offset in range(0, len(content), stride):
                parent = UINT64.unpack_from(content, offset)[0]
                yield (
                    (None if parent == NO_INDEX else parent),
                    int.from_bytes(content[offset + 8 : offset + stride], "little"),
                )

    def path_to_root(self, index: int) -> list[int]:
        """Return the encoded states on a shortest path to the configuration at `index`, in reverse order."""
        count = self.call("depth", index) + 1
        self._reserve_buffer(8 * self._width * count)
        self.call("read_path", index)
        return self._read_keys(self._buffer, count)

    def _read_keys(self, address: int, count: int) -> list[int]:
        stride = 8 * self._width
        content = bytes(self._host.read(address, stride * count))
        return [
            int.from_bytes(content[offset : offset + stride], "little") for offset in range(0, len(content), stride)
        ]

    def select(self, bits: int) -> None:
        """Set the mask under which the `next_distinct` and `next_outcome` scans compare encoded states."""
        bits &= (1 << 64 * self._width) - 1
        self._host.write(
            self.call("masks_address") + 8 * self._width * len(self._callbacks.masks()), self._to_bytes(bits)
        )

    def _resolve_misses(self, may_add_bits: bool) -> None:
        """Run the callback for each cache miss and send the results to the engine."""
        try:
            results = [self._callbacks.functions[function](argument) for function, argument in self._read_misses()]
            if may_add_bits and self.space.size != self._synced_bits:  # scans must work even if memory is full
                self._sync_masks()
        except BaseException:  # a handler error, an interrupt or MemoryFull
            self.call("drop_misses")
            raise
        content, stride = [], 8 * self._width
        for rows in results:
            size = stride * (len(content) + len(rows) + 1)
            if size > self._buffer_size and content:
                self._send(content)
                content, size = [], stride * (len(rows) + 1)
            self._reserve_buffer(size)
            content.append(len(rows))
            content += rows
        self._send(content)

    def _read_misses(self) -> list[tuple[int, int]]:
        count, stride = self.call("read_misses"), 8 * self._width
        content = bytes(self._host.read(self._buffer, (stride + 8) * count))
        return [
            (function, int.from_bytes(argument, "little"))
            for function, argument in Struct(f"<Q{stride}s").iter_unpack(content)
        ]  # fmt: skip

    def _send(self, content: list[int]) -> None:
        """Send callback results, each as a row count followed by the rows."""
        stride = 8 * self._width
        self._host.write(self._buffer, b"".join([row.to_bytes(stride, "little") for row in content]))
        self._call_checked("store_results", len(content))

    def _sync_masks(self) -> None:
        """Copy the current bit layout to the engine, widening its encoded states if necessary."""
        space = self.space
        if space.size > 64 * self._width:
            width = -(-space.size // 64)
            self._call_checked("widen", width)
            self._width = width
        self._host.write(self.call("masks_address"), b"".join(map(self._to_bytes, self._callbacks.masks())))
        if not space.network.retains_messages:
            self._host.write(self.call("queues_address"), b"".join(map(self._to_bytes, space._queue_masks)))
            positions = bytearray(8 * space.size)
            for bit, (queue, position) in space._positions.items():
                UINT64.pack_into(positions, 8 * (bit.bit_length() - 1), position << 32 | queue)
            self._host.write(self.call("positions_address"), bytes(positions))
        self._synced_bits = space.size

    def _reserve_buffer(self, size: int) -> None:
        if size > self._buffer_size:
            self._buffer, self._buffer_size = self.call("reserve_buffer", size), size
            if not self._buffer:
                raise MemoryFull

    def _call_checked(self, name: str, *args: int) -> None:
        if self.call(name, *args) == FULL:
            raise MemoryFull

    def _to_bytes(self, bits: int) -> bytes:
        return bits.to_bytes(8 * self._width, "little")


class Callbacks:
    """The Python functions that engine.c memoizes, in the order it numbers them. Each returns a list of rows."""

    def __init__(self, space: StateSpace) -> None:
        self.space, nodes = space, space.system.nodes
        self.tables = len(space.tables)
        self.functions = [partial(self._get_deltas, table) for table in range(self.tables)]
        self.functions += [partial(self._reactions, i) for i in nodes]
        self.functions += [self._find_ignored for _ in nodes]
        self.functions += [partial(self._decisions, i) for i in nodes]
        self.functions += [partial(self._has_timer, i) for i in nodes]
        self.functions += [self._renumber, self._is_cut]

    def list_table_kinds(self) -> list[tuple[int, int]]:
        """Return the node and kind of each event table."""
        space = self.space
        # The engine charges for every loss, and would also lose start signals.
        is_standard = space.system.atomic_broadcast and all(
            local.started for local in space.system.initial().local_states
        )
        special_losses = DROP in space._budgeted_kinds and not is_standard
        kinds = {
            space._iter_unbudgeted_transitions: FREE,
            space._iter_budgeted_transitions: FROM_HOST if special_losses else BUDGETED,
        }
        return [(i, kinds.get(generate, FROM_HOST)) for i, generate in space._generators]

    def get_budget_layout(self) -> list[tuple[int, int, bool]]:
        """Return (bit offset, bit count, whether it limits message loss) for each budget."""
        space = self.space
        return [
            (space.budget_units[kind].bit_length() - 1, space.budget_masks[kind].bit_count(), kind == DROP)
            for kind in space._budgeted_kinds
        ]

    def masks(self) -> list[int]:
        """Return all masks in the order that engine.c expects."""
        space = self.space
        tables = (mask for mask, _ in space.tables)
        bounded = (1 << space.size) - 1 & space.constraint.read_mask if space.constraint else 0
        return [*tables, *space.inbox_masks, *space.state_masks, space.ready_mask, space.message_mask, bounded]

    def _get_deltas(self, table: int, inbox: int) -> list[int]:
        memo = self.space.tables[table][1]
        pairs = memo[inbox] if inbox in memo else memo.function(inbox)  # the engine caches the result
        own = self.space.inbox_masks[self.space._generators[table][0]]
        return [bits for flip, sent in pairs for bits in (flip ^ self._find_ignored((inbox ^ flip) & own)[0], sent)]

    def _reactions(self, node: int, state_and_trigger: int) -> list[int]:
        space, local = self.space, self.space.local(node, state_and_trigger)
        state = state_and_trigger & space.state_masks[node]
        bit = state_and_trigger ^ state
        if bit & space.all_budgets_mask:
            triggers = list_enabled_faults(
                local, next(kind for kind in space._budgeted_kinds if space.budget_units[kind] == bit)
            )
        elif bit:
            triggers = [bit] if local.up else []
        else:
            triggers = [trigger for kind in space._unlimited_kinds for trigger in list_enabled_faults(local, kind)]
        return [
            bits
            for trigger in triggers
            for code, sent, _ in space._reactions[node][state, trigger]
            for bits in (code, sent)
        ]

    def _find_ignored(self, inbox: int) -> list[int]:
        return [self.space.reduction.find_ignored(inbox) if self.space.reduction else 0]

    def _decisions(self, node: int, state: int) -> list[int]:
        return [self.space._decision_bits[node][state]]

    def _has_timer(self, node: int, state: int) -> list[int]:
        local = self.space.local(node, state)
        return [int(local.up and bool(local.timers))]

    def _is_cut(self, key: int) -> list[int]:
        return [1] if self.space.is_cut(key) else []

    def _renumber(self, packed: int) -> list[int]:
        bit, position = packed & 0xFFFFFFFF, packed >> 32
        return [self.space.renumber(1 << bit, position).bit_length() - 1]
