/* The compiled search engine: breadth_first.py and successors.py in C, built for WebAssembly.

   The engine knows nothing about protocols. A configuration is a key of `width` 64-bit words, laid out by encoding.py.
   All protocol behavior comes from memoized Python callbacks. A *memo* maps a function number and part of a key to a
   list of *rows*, each `width` words long. Cache misses are batched per chunk, because a round trip to Python costs as
   much as a hundred successors. The deltas of an inbox are assembled here from its node's reactions, so Python is
   called only once per local state and trigger.

   The callbacks, in the order of their numbers (see Callbacks in wasm_engine.py):

     events     per event table: inbox -> pairs of rows (flip, sent); a successor is (key ^ flip) | sent
     reactions  per node: local state and trigger -> pairs of rows (next local state, sent). The trigger is the bit
                of a message or proposal, the lowest bit of a budget, or 0 for the events that no budget limits
     ignored    per node: local state and the bit of a message -> that bit if the message is discarded, else 0
     decisions  per node: local state -> bit set of decided values
     has_timer  per node: local state -> 1 if a timer is armed, else 0
     renumber   message bit and queue position -> the bit of the same message at that position
     is_cut     the part of a key that the constraint reads -> one row if it is outside the bound, else none

   The host calls `advance` until it returns DONE. On MISSES, the host calls `read_misses` and `store_results`, and
   the chunk is retried. Partial results are never stored, so the graph is valid between any two calls.

   Memory only grows. Records are allocated in blocks, and outgrown hash tables are recycled as blocks. When the 4 GiB
   address space runs out, the search stops with FULL, as it would at any other bound. */

typedef unsigned char u8;
typedef unsigned int u32;
typedef unsigned long long u64;

#define EXPORT(name) __attribute__((export_name(#name))) name
#define INLINE static inline __attribute__((always_inline))

enum { DONE, MISSES, BOUND, FULL, MORE };
enum { BLOCK = 1 << 14, MAX_BLOCKS = 1 << 15, MAX_WIDTH = 256, MAX_REGIONS = 1 << 10, MAX_RECENT = 1 << 12 };
enum { CHUNK = 4096, GROUP = 64, MAX_MISSES = 1 << 13, MAX_BUDGETS = 4 };
enum { FROM_HOST, FREE, BUDGETED }; /* an event table is filled by Python, or here with free or budgeted events */

#define UNKNOWN 0xffffffffu  /* a memo that is waiting for Python, directly or through a dependency */
#define UNREQUESTED 0xfffffffeu  /* a memo that has not been requested */

/* -- Memory ------------------------------------------------------------------------------------------------------ */

extern u8 __heap_base;
static u64 top, size, limit; /* first free byte, current memory size, maximum memory size */
static u64 reserve; /* bytes that the search must leave free for later scans */
static struct { u32 at, size; } regions[MAX_REGIONS]; /* the free list */
static u32 region_count;
static int full;

static int grow_to(u64 end) { /* grow memory to `end` bytes; return 0 on failure */
    if (end + reserve > limit) return 0;
    if (end <= size) return 1;
    u64 missing = end - size, pages = ((missing > 1 << 20 ? missing : 1 << 20) + 65535) >> 16;
    if (__builtin_wasm_memory_grow(0, pages) == (unsigned long)-1) return 0;
    size += pages << 16;
    return 1;
}

static void *allocate(u64 bytes) {
    bytes = (bytes + 63) & ~63ull;
    for (u32 r = region_count; r-- > 0;) {
        if (regions[r].size >= bytes) {
            void *address = (void *)regions[r].at;
            regions[r].at += bytes;
            regions[r].size -= bytes;
            if (!regions[r].size) regions[r] = regions[--region_count];
            return address;
        }
    }
    if (!grow_to(top + bytes)) {
        full = 1;
        return 0;
    }
    void *address = (void *)(u32)top;
    top += bytes;
    return address;
}

static void release(void *address, u64 bytes) {
    u32 at = (u32)address, end;
    bytes = (bytes + 63) & ~63ull;
    if (!bytes) return;
    end = at + bytes;
    for (u32 r = 0; r < region_count; r++) {
        if (regions[r].at + regions[r].size == at || regions[r].at == end) {
            if (regions[r].at == end) regions[r].at = at;
            regions[r].size += bytes;
            return;
        }
    }
    if (region_count < MAX_REGIONS) { /* otherwise the region leaks */
        regions[region_count].at = at;
        regions[region_count++].size = bytes;
    }
}

static void clear(void *address, u64 bytes) { __builtin_memset(address, 0, bytes); }

/* -- Records: arrays of fixed-width entries, each with a 32-bit tag ---------------------------------------------- */

typedef struct {
    u32 width, count, blocks;
    u8 *block[MAX_BLOCKS];
} Records;

INLINE u64 *words(const Records *records, u32 width, u32 i) {
    return (u64 *)records->block[i / BLOCK] + (i % BLOCK) * width;
}

INLINE u32 *tag(const Records *records, u32 width, u32 i) {
    return (u32 *)(records->block[i / BLOCK] + 8ull * width * BLOCK) + i % BLOCK;
}

INLINE u64 block_size(u32 width) { return (8ull * width + 4) * BLOCK; }

static __attribute__((noinline)) int reserve_record(Records *records) { /* for one more record; 0 on failure */
    if (records->count / BLOCK < records->blocks) return 1;
    if (records->blocks == MAX_BLOCKS) full = 1;
    u8 *block = full ? 0 : allocate(block_size(records->width));
    if (!block) return 0;
    records->block[records->blocks++] = block;
    return 1;
}

static int widen_records(Records *records, u32 width) { /* pad each record with zeros */
    u32 old = records->width;
    for (u32 b = 0; b < records->blocks; b++) {
        u8 *from = records->block[b], *to = allocate(block_size(width));
        if (!to) return 0;
        for (u32 i = 0; i < BLOCK; i++) {
            for (u32 w = 0; w < width; w++) {
                ((u64 *)to)[i * width + w] = w < old ? ((u64 *)from)[i * old + w] : 0;
            }
        }
        __builtin_memcpy(to + 8ull * width * BLOCK, from + 8ull * old * BLOCK, 4 * BLOCK);
        records->block[b] = to;
        release(from, block_size(old));
    }
    records->width = width;
    return 1;
}

/* -- Hash tables of records, with linear probing -----------------------------------------------------------------

   A slot holds a hash and a 1-based record index; 0 is empty. The top bits of the hash select the slot, so doubling a
   table is one sequential pass that doesn't touch the records. */

typedef struct {
    Records records;
    u64 *slots;
    u32 bits;
} Table;

INLINE u32 hash(u32 width, const u64 *key) { /* trailing zero words don't affect the hash */
    u64 sum = 0;
    for (u32 w = 0; w < width; w++) {
        u64 mixed = key[w] * (0x9e3779b97f4a7c15ull + 2 * w);
        mixed = (mixed ^ mixed >> 32) * 0xd6e8feb86659fd93ull;
        sum += mixed ^ mixed >> 29;
    }
    return (u32)(sum * 0xff51afd7ed558ccdull >> 32);
}

INLINE int equal(u32 width, const u64 *a, const u64 *b) {
    u64 different = 0;
    for (u32 w = 0; w < width; w++) different |= a[w] ^ b[w];
    return !different;
}

static int init_table(Table *table, u32 bits) {
    u64 *slots = allocate(8ull << bits);
    if (!slots) return 0;
    clear(slots, 8ull << bits);
    table->slots = slots;
    table->bits = bits;
    return 1;
}

static __attribute__((noinline)) int double_table(Table *table) {
    u64 *old = table->slots;
    u32 bits = table->bits;
    if (!init_table(table, bits + 1)) return 0;
    for (u64 k = 0; k < 1ull << bits; k++) {
        if (!old[k]) continue;
        u32 at = (u32)(old[k] >> 32) >> (32 - table->bits), last = (1u << table->bits) - 1;
        while (table->slots[at]) at = (at + 1) & last;
        table->slots[at] = old[k];
    }
    release(old, 8ull << bits);
    return 1;
}

/* Return the record's index plus 1. If it is absent, return 0 and set `at` to the slot for inserting it. */
INLINE u32 find(const Table *table, u32 width, const u64 *key, u32 h, u32 *at) {
    u32 last = (1u << table->bits) - 1;
    for (*at = h >> (32 - table->bits);; *at = (*at + 1) & last) {
        u64 slot = table->slots[*at];
        if (!slot) return 0;
        if (slot >> 32 == h && equal(width, words(&table->records, width, (u32)slot - 1), key)) return (u32)slot;
    }
}

/* Reserve space for one insertion, which may move the slots. Return 0 if memory is full. */
INLINE int reserve_slot(Table *table) {
    if (table->records.count >= (3u << table->bits) / 4 && !double_table(table)) return 0;
    return reserve_record(&table->records);
}

INLINE void insert(Table *table, u32 width, const u64 *key, u32 h, u32 at, u32 tag_value) {
    u32 i = table->records.count++;
    u64 *record = words(&table->records, width, i);
    for (u32 w = 0; w < width; w++) record[w] = key[w];
    *tag(&table->records, width, i) = tag_value;
    table->slots[at] = (u64)h << 32 | (i + 1);
}

/* -- Search state ------------------------------------------------------------------------------------------------ */

static u32 width;
static u32 nodes, event_tables, discards, is_constrained, retains_messages;
/* The number of the first callback of each kind. */
static u32 reactions_fn, ignored_fn, decisions_fn, has_timer_fn, renumber_fn, is_cut_fn;
static struct { u32 node, kind; } *tables; /* event tables */
static struct { u64 mask, unit; u32 drops; } budgets[MAX_BUDGETS]; /* `drops` marks the message loss budget */
static u32 budget_count;
static u32 max_states, expanded;

static Table configurations; /* tag: index of the parent */
static Table memos; /* [function, argument]; tag: first row of the result */
static Records rows; /* the tag of a list's first row is the list's length */
static Table projections; /* [decisions, masked key]; see `scan_distinct` */
static u32 recent[MAX_RECENT]; /* function -> 1-based index of its most recently used memo */

static u64 *masks; /* one row per event table, inbox and local state, then the four extra masks below */
static u32 *positions; /* bit -> (queue ID, position in the queue) */
static u64 *queues; /* one row per queue: the bits of its message copies */
static u32 misses[MAX_MISSES], miss_count, resolved_count;
static u32 deferred[MAX_MISSES], deferred_count; /* composed memos that depend on the misses */

static u32 *chunk_memos; /* per configuration in the chunk: its event memos */
static u64 *successors; /* not yet looked up in the visited set */
static u32 *parents; /* the parent index of each successor */
static u32 successor_count, successor_capacity;

static u64 *buffer; /* shared with the host */
static u32 buffer_size;

INLINE u64 *inbox_mask(u32 W, u32 i) { return masks + (event_tables + i) * W; }
INLINE u64 *state_mask(u32 W, u32 i) { return masks + (event_tables + nodes + i) * W; }
INLINE u64 *ready_mask(u32 W) { return masks + (event_tables + 2 * nodes) * W; }
INLINE u64 *message_mask(u32 W) { return masks + (event_tables + 2 * nodes + 1) * W; }
INLINE u64 *constraint_mask(u32 W) { return masks + (event_tables + 2 * nodes + 2) * W; }
INLINE u64 *scan_mask(u32 W) { return masks + (event_tables + 2 * nodes + 3) * W; }
enum { EXTRA_MASKS = 4 }; /* ready, message, constraint and scan masks */

/* Insert an unrequested memo. Return its index plus 1, or 0 if memory is full. */
static __attribute__((noinline)) u32 new_memo(const u64 *key, u32 h) {
    u32 at;
    if (!reserve_slot(&memos)) return 0;
    find(&memos, width + 1, key, h, &at); /* after reserve_slot, which may move the slots */
    insert(&memos, width + 1, key, h, at, UNREQUESTED);
    return memos.records.count;
}

static __attribute__((noinline)) void record_miss(u32 entry, u32 *first) {
    if (miss_count == MAX_MISSES) return;
    misses[miss_count++] = entry - 1;
    *first = UNKNOWN;
}

static u32 compose(u32 entry);

/* Return the first row of the memo for `key` = [function, argument], or UNKNOWN on a cache miss. */
INLINE u32 look_up(u32 W, const u64 *key) {
    u32 function = (u32)key[0], at, entry = function < MAX_RECENT ? recent[function] : 0;
    if (!entry || !equal(W, words(&memos.records, W + 1, entry - 1) + 1, key + 1)) {
        u32 h = hash(W + 1, key);
        entry = find(&memos, W + 1, key, h, &at);
        if (!entry && !(entry = new_memo(key, h))) return UNKNOWN;
        if (function < MAX_RECENT) recent[function] = entry;
    }
    u32 *first = tag(&memos.records, W + 1, entry - 1);
    if (*first == UNREQUESTED) {
        if (function < event_tables && tables[function].kind) return compose(entry);
        record_miss(entry, first);
    }
    return *first == UNREQUESTED ? UNKNOWN : *first;
}

INLINE u32 look_up_masked(u32 W, u32 function, const u64 *key, const u64 *mask) {
    u64 query[MAX_WIDTH + 1];
    query[0] = function;
    for (u32 w = 0; w < W; w++) query[w + 1] = key[w] & mask[w];
    return look_up(W, query);
}

INLINE u32 look_up_word(u32 W, u32 function, u64 word) {
    u64 query[MAX_WIDTH + 1];
    query[0] = function;
    query[1] = word;
    for (u32 w = 1; w < W; w++) query[w + 1] = 0;
    return look_up(W, query);
}

/* Return nonzero if `key` is outside the bound, or on a cache miss. */
INLINE u32 is_cut(u32 W, const u64 *key) {
    return is_constrained ? look_up_masked(W, is_cut_fn, key, constraint_mask(W)) : 0;
}

INLINE int must_stop(void) { return miss_count || full; }
static u32 stop_status(void) { return full ? FULL : MISSES; }

/* -- Successors -------------------------------------------------------------------------------------------------- */

/* Append the messages in `sent` to their queues in `key`. Return 0 on a cache miss. */
INLINE int enqueue(u32 W, u64 *key, const u64 *sent) {
    static u32 bits[64 * MAX_WIDTH];
    u32 count = 0;
    for (u32 w = 0; w < W; w++) {
        for (u64 remaining = sent[w]; remaining; remaining &= remaining - 1) {
            u32 bit = 64 * w + __builtin_ctzll(remaining), k = count++;
            for (; k && positions[2 * bits[k - 1] + 1] > positions[2 * bit + 1]; k--) bits[k] = bits[k - 1];
            bits[k] = bit;
        }
    }
    for (u32 k = 0; k < count; k++) {
        u32 bit = bits[k], length = 0;
        const u64 *queue = queues + positions[2 * bit] * W;
        for (u32 w = 0; w < W; w++) length += __builtin_popcountll(key[w] & queue[w]);
        if (length != positions[2 * bit + 1]) {
            u32 first = look_up_word(W, renumber_fn, (u64)length << 32 | bit);
            if (first == UNKNOWN) return 0;
            bit = (u32)words(&rows, W, first)[0];
        }
        key[bit / 64] |= 1ull << bit % 64;
    }
    return 1;
}

/* Remove from `key` those of the `candidates` that their receivers ignore. Return 0 on a cache miss. */
INLINE int discard_ignored(u32 W, u64 *key, const u64 *candidates) {
    u64 query[MAX_WIDTH + 1];
    int ok = 1;
    for (u32 w = 0; w < W; w++) {
        for (u64 bits = candidates[w] & message_mask(W)[w]; bits; bits &= bits - 1) {
            u32 i = 0;
            while (!(inbox_mask(W, i)[w] & bits & -bits)) i++;
            query[0] = ignored_fn + i;
            for (u32 v = 0; v < W; v++) query[v + 1] = key[v] & state_mask(W, i)[v];
            query[w + 1] |= bits & -bits;
            u32 first = look_up(W, query);
            if (first == UNKNOWN) ok = 0;
            else key[w] &= ~words(&rows, W, first)[w];
        }
    }
    return ok;
}

/* -- Deltas of an inbox ------------------------------------------------------------------------------------------

   These run once per inbox, so they need not be fast. Each returns 0 on a cache miss. */

/* Clear the `removed` bits in `key` and close the gaps in their queues. */
static int remove_bits(u64 *key, const u64 *removed) {
    u64 queued[MAX_WIDTH];
    int ok = 1;
    for (u32 w = 0; w < width; w++) key[w] &= ~removed[w];
    for (u32 w = 0; !retains_messages && w < width; w++) {
        for (u64 bits = removed[w] & message_mask(width)[w]; bits; bits &= bits - 1) {
            const u64 *queue = queues + positions[2 * (64 * w + __builtin_ctzll(bits))] * width;
            for (u32 v = 0; v < width; v++) queued[v] = key[v] & queue[v];
            for (u32 v = 0; v < width; v++) key[v] ^= queued[v];
            ok &= enqueue(width, key, queued);
        }
    }
    return ok;
}

static int add_delta(const u64 *inbox, const u64 *target, const u64 *sent, u32 first_row) { /* skips duplicates */
    u64 flip[MAX_WIDTH];
    for (u32 w = 0; w < width; w++) flip[w] = inbox[w] ^ target[w];
    for (u32 r = first_row; r < rows.count; r += 2) {
        if (equal(width, words(&rows, width, r), flip) && equal(width, words(&rows, width, r + 1), sent)) return 1;
    }
    for (u32 half = 0; half < 2; half++, rows.count++) {
        if (!reserve_record(&rows)) return 0;
        for (u32 w = 0; w < width; w++) words(&rows, width, rows.count)[w] = half ? sent[w] : flip[w];
    }
    return 1;
}

/* Add a delta for each reaction of node `i` to a trigger. `rest` is the remaining inbox, without the local state. */
static int react(u32 i, const u64 *inbox, const u64 *trigger, const u64 *rest, u32 first_row) {
    u64 query[MAX_WIDTH + 1], target[MAX_WIDTH];
    int ok = 1;
    query[0] = reactions_fn + i;
    for (u32 w = 0; w < width; w++) query[w + 1] = (inbox[w] & state_mask(width, i)[w]) | trigger[w];
    u32 first = look_up(width, query);
    if (first == UNKNOWN) return 0;
    for (u32 r = first, end = r + *tag(&rows, width, r); r < end; r += 2) {
        for (u32 w = 0; w < width; w++) target[w] = rest[w] | words(&rows, width, r)[w];
        int resolved = !discards || discard_ignored(width, target, rest);
        ok &= resolved && add_delta(inbox, target, words(&rows, width, r + 1), first_row);
    }
    return ok;
}

static int add_free_deltas(u32 i, const u64 *inbox, u64 *rest, u32 first_row) {
    u64 remaining[MAX_WIDTH], trigger[MAX_WIDTH], none[MAX_WIDTH];
    int ok = 1;
    for (u32 w = 0; w < width; w++) trigger[w] = none[w] = 0;
    for (u32 w = 0; w < width; trigger[w++] = 0) {
        for (u64 bits = inbox[w] & ready_mask(width)[w]; bits; bits &= bits - 1) {
            trigger[w] = bits & -bits;
            int stays = retains_messages && trigger[w] & message_mask(width)[w];
            for (u32 v = 0; v < width; v++) remaining[v] = rest[v];
            ok &= remove_bits(remaining, stays ? none : trigger) && react(i, inbox, trigger, remaining, first_row);
        }
    }
    return ok & react(i, inbox, none, rest, first_row);
}

static int add_budgeted_deltas(u32 i, const u64 *inbox, u64 *rest, u32 first_row) {
    u64 remaining[MAX_WIDTH], trigger[MAX_WIDTH], none[MAX_WIDTH];
    int ok = 1;
    for (u32 w = 0; w < width; w++) trigger[w] = none[w] = 0;
    for (u32 p = 0; p < budget_count; p++) {
        if (!(inbox[0] & budgets[p].mask)) continue;
        rest[0] -= budgets[p].unit;
        trigger[0] = budgets[p].unit;
        if (!budgets[p].drops) ok &= react(i, inbox, trigger, rest, first_row);
        trigger[0] = 0;
        for (u32 w = 0; budgets[p].drops && w < width; trigger[w++] = 0) {
            for (u64 bits = inbox[w] & ready_mask(width)[w] & message_mask(width)[w]; bits; bits &= bits - 1) {
                trigger[w] = bits & -bits;
                for (u32 v = 0; v < width; v++) remaining[v] = rest[v] | (inbox[v] & state_mask(width, i)[v]);
                ok &= remove_bits(remaining, trigger) && add_delta(inbox, remaining, none, first_row);
            }
        }
        rest[0] += budgets[p].unit;
    }
    return ok;
}

/* Build the event memo of an inbox from its node's reactions. Return its first row, or UNKNOWN on a cache miss. */
static __attribute__((noinline)) u32 compose(u32 entry) {
    const u64 *key = words(&memos.records, width + 1, entry - 1), *inbox = key + 1;
    u32 table = (u32)key[0], i = tables[table].node, first_row = rows.count, *first;
    u64 rest[MAX_WIDTH];
    for (u32 w = 0; w < width; w++) rest[w] = inbox[w] & ~state_mask(width, i)[w];
    int ok = (tables[table].kind == FREE ? add_free_deltas : add_budgeted_deltas)(i, inbox, rest, first_row);
    first = tag(&memos.records, width + 1, entry - 1);
    if (!ok) {
        rows.count = first_row;
        if (!full && deferred_count < MAX_MISSES) deferred[deferred_count++] = entry - 1, *first = UNKNOWN;
        return UNKNOWN;
    }
    for (u32 r = first_row; r < rows.count; r++) *tag(&rows, width, r) = rows.count - r;
    return *first = rows.count > first_row ? first_row : 0;
}

/* Look up the memos of configurations [from, to). A retry reuses those that were already resolved. */
INLINE void read_chunk(u32 W, u32 from, u32 to) {
    static u32 cached_from, cached_to;
    u32 stride = event_tables, done = from == cached_from && to >= cached_to ? cached_to - from : 0;
    __builtin_memset(chunk_memos + done * stride, 0xff, 4ull * (to - from - done) * stride); /* UNKNOWN */
    cached_from = from, cached_to = to;
    for (u32 c = from; c < to && miss_count < MAX_MISSES; c++) {
        const u64 *key = words(&configurations.records, W, c);
        u32 *entries = chunk_memos + (c - from) * stride, cut = is_cut(W, key);
        for (u32 t = 0; cut != UNKNOWN && t < event_tables; t++) {
            if (entries[t] == UNKNOWN) entries[t] = cut ? 0 : look_up_masked(W, t, key, masks + t * W);
        }
    }
}

/* Generate the successors of configurations [from, to) until the array is full. Return the first index not done. */
INLINE u32 find_successors(u32 W, u32 chunk, u32 from, u32 to) {
    u32 c, stride = event_tables;
    successor_count = 0;
    for (c = from; c < to; c++) {
        u64 key[MAX_WIDTH], added[MAX_WIDTH];
        const u32 *entries = chunk_memos + (c - chunk) * stride;
        u32 count = 0;
        for (u32 t = 0; t < event_tables; t++) count += *tag(&rows, W, entries[t]) / 2;
        if (successor_count + count > successor_capacity) break;
        for (u32 w = 0; w < W; w++) key[w] = words(&configurations.records, W, c)[w];
        for (u32 t = 0; t < event_tables; t++) {
            for (u32 r = entries[t], end = r + *tag(&rows, W, r); r < end; r += 2) {
                const u64 *flip = words(&rows, W, r), *outgoing = words(&rows, W, r + 1);
                u64 *target = successors + successor_count * W;
                parents[successor_count++] = c;
                for (u32 w = 0; w < W; w++) target[w] = (key[w] ^ flip[w]) | (retains_messages ? outgoing[w] : 0);
                if (!retains_messages) enqueue(W, target, outgoing);
                for (u32 w = 0; w < W; w++) added[w] = target[w] & ~key[w];
                if (discards) discard_ignored(W, target, added);
            }
        }
    }
    return c;
}

static u64 sink; /* receives the loads that `prefetch` makes to warm the CPU cache */

INLINE void prefetch(u32 W, u32 from, u32 to, u32 *hashes) {
    u64 sum = 0;
    for (u32 k = from; k < to; k++) {
        u32 h = hashes[k - from] = hash(W, successors + k * W);
        sum += configurations.slots[h >> (32 - configurations.bits)];
    }
    sink = sum;
    for (u32 k = from; k < to; k++) {
        u64 slot = configurations.slots[hashes[k - from] >> (32 - configurations.bits)];
        if (slot >> 32 == hashes[k - from]) sum += *words(&configurations.records, W, (u32)slot - 1);
    }
    sink = sum;
}

/* Add the new successors to the visited set. At a bound, set `expanded` to the first parent that lost a successor. */
INLINE u32 store_successors(u32 W) {
    u32 hashes[GROUP], at;
    for (u32 from = 0; from < successor_count; from += GROUP) {
        u32 to = from + GROUP < successor_count ? from + GROUP : successor_count;
        prefetch(W, from, to, hashes);
        for (u32 k = from; k < to; k++) {
            const u64 *target = successors + k * W;
            u32 h = hashes[k - from], bits = configurations.bits;
            if (find(&configurations, W, target, h, &at)) continue;
            if (configurations.records.count >= max_states || !reserve_slot(&configurations)) {
                expanded = parents[k];
                return full ? FULL : BOUND;
            }
            if (bits != configurations.bits) find(&configurations, W, target, h, &at);
            insert(&configurations, W, target, h, at, parents[k]);
            reserve += 4; /* for `reach` */
        }
    }
    return DONE;
}

static int grow_successors(u32 W) {
    u64 *larger = allocate(16ull * W * successor_capacity);
    u32 *from = allocate(8ull * successor_capacity);
    if (!larger || !from) return 0;
    release(successors, 8ull * W * successor_capacity);
    release(parents, 4ull * successor_capacity);
    successors = larger, parents = from, successor_capacity *= 2;
    return 1;
}

INLINE u32 advance_by(u32 W, u32 limit) {
    u64 stop = (u64)expanded + limit;
    while (expanded < configurations.records.count) {
        if (expanded >= stop) return MORE;
        u32 chunk = expanded, end = configurations.records.count;
        if (end > chunk + CHUNK) end = chunk + CHUNK;
        read_chunk(W, chunk, end);
        while (!must_stop() && expanded < end) {
            u32 next = find_successors(W, chunk, expanded, end);
            if (must_stop()) break;
            if (next == expanded) { /* the successors of a single configuration don't fit */
                if (!grow_successors(W)) return FULL;
                continue;
            }
            u32 status = store_successors(W);
            if (status) return status;
            expanded = next;
        }
        if (must_stop()) return stop_status();
    }
    return DONE;
}

#define BY_WIDTH(call) /* specialize for common widths, so that the loops unroll */ \
    switch (width) { \
    case 1: { enum { W = 1 }; call; break; } \
    case 2: { enum { W = 2 }; call; break; } \
    case 3: { enum { W = 3 }; call; break; } \
    case 4: { enum { W = 4 }; call; break; } \
    default: { u32 W = width; call; break; } \
    }

/* Search until done, stopped by a miss or a bound, or about `limit` more configurations have been expanded. */
u32 EXPORT(advance)(u32 limit) {
    u32 status = DONE;
    if (full) return FULL;
    BY_WIDTH(status = advance_by(W, limit))
    return status;
}

/* -- Scans of the visited set ------------------------------------------------------------------------------------

   Each call continues the scan until it returns DONE. The next_* scans write a count and then the keys to `buffer`. */

static u32 quiescent_cursor, distinct_cursor, seed_cursor, reach_cursor, changed, *reach;

static u32 batch_end(u32 from, u32 to, u32 max_batch) { /* limited so that the results fit in `buffer` */
    u32 fit = (buffer_size / 8 - 1) / width;
    if (max_batch > fit) max_batch = fit;
    return to - from > max_batch ? from + max_batch : to;
}

static u64 *emit_key(u64 *to, u32 c) {
    const u64 *key = words(&configurations.records, width, c);
    for (u32 w = 0; w < width; w++) *to++ = key[w];
    buffer[0]++;
    return to;
}

static u32 is_quiescent(u32 c) {
    const u64 *key = words(&configurations.records, width, c);
    u64 query[MAX_WIDTH + 1];
    if (is_cut(width, key)) return 0;
    for (u32 i = 0; i < nodes; i++) {
        u32 first = look_up_masked(width, has_timer_fn + i, key, state_mask(width, i));
        if (first == UNKNOWN || words(&rows, width, first)[0]) return 0;
        query[0] = reactions_fn + i;
        for (u32 w = 0; w < width; w++) query[w + 1] = key[w] & state_mask(width, i)[w];
        for (u32 w = 0; w < width; w++) {
            for (u64 bits = key[w] & inbox_mask(width, i)[w] & ready_mask(width)[w]; bits; bits &= bits - 1) {
                query[w + 1] |= bits & -bits;
                if (look_up(width, query)) return 0; /* a reaction, or a cache miss */
                query[w + 1] ^= bits & -bits;
            }
        }
    }
    return 1;
}

/* Scan for expanded configurations in which only faults can happen. */
u32 EXPORT(next_quiescent)(void) {
    u32 end = batch_end(quiescent_cursor, expanded, CHUNK);
    u64 *to = buffer + 1;
    buffer[0] = 0;
    for (u32 c = quiescent_cursor; c < end; c++) {
        if (is_quiescent(c)) to = emit_key(to, c);
    }
    if (must_stop()) return stop_status();
    quiescent_cursor = end;
    return quiescent_cursor < expanded ? MORE : DONE;
}

/* Return the decided values as a bit set. Only the first 32 values are represented. */
static u32 decision_bits(const u64 *key) {
    u32 values = 0;
    for (u32 i = 0; i < nodes; i++) {
        u32 first = look_up_masked(width, decisions_fn + i, key, state_mask(width, i));
        if (first != UNKNOWN) values |= (u32)words(&rows, width, first)[0];
    }
    return values;
}

static u32 scan_distinct(int by_outcome) {
    u32 end = batch_end(distinct_cursor, configurations.records.count, 16 * CHUNK);
    u64 *to = buffer + 1;
    buffer[0] = 0;
    for (u32 c = distinct_cursor; by_outcome && c < end; c++) decision_bits(words(&configurations.records, width, c));
    if (must_stop()) return stop_status();
    const u64 *mask = scan_mask(width);
    for (; distinct_cursor < end; distinct_cursor++) {
        const u64 *key = words(&configurations.records, width, distinct_cursor);
        u64 query[MAX_WIDTH + 1];
        query[0] = by_outcome ? decision_bits(key) : 0;
        for (u32 w = 0; w < width; w++) query[w + 1] = key[w] & mask[w];
        u32 at, h = hash(width + 1, query);
        if (!reserve_slot(&projections)) return FULL;
        if (find(&projections, width + 1, query, h, &at)) continue;
        insert(&projections, width + 1, query, h, at, 0);
        to = emit_key(to, distinct_cursor);
    }
    return distinct_cursor < configurations.records.count ? MORE : DONE;
}

/* Scan for the first configuration with each value of key & scan_mask. */
u32 EXPORT(next_distinct)(void) { return scan_distinct(0); }

/* Like next_distinct, but also distinguish configurations by their decided values. */
u32 EXPORT(next_outcome)(void) { return scan_distinct(1); }

static void clear_projections(void) {
    for (u32 b = 0; b < projections.records.blocks; b++) {
        release(projections.records.block[b], block_size(projections.records.width));
    }
    projections.records.blocks = projections.records.count = 0;
    projections.records.width = width + 1;
    clear(projections.slots, 8ull << projections.bits);
}

/* Release the memory that was reserved for scans. */
void EXPORT(end_search)(void) {
    reserve = full = 0;
}

static void reserve_for_scans(void) { reserve = limit / 32 + 4ull * configurations.records.count; }

/* Prepare a stopped search to continue up to `bound` configurations. */
void EXPORT(resume)(u32 bound) {
    if (reach) release(reach, 4ull * configurations.records.count);
    reach = 0, seed_cursor = 0, max_states = bound;
    reserve_for_scans();
}

/* Restart the next_* scans. */
void EXPORT(rewind)(void) {
    quiescent_cursor = distinct_cursor = 0;
    clear_projections();
}

/* Initialize `reach`: bit 0 marks an unexpanded configuration, and the higher bits are its decided values. */
u32 EXPORT(seed_reach)(void) {
    u32 count = configurations.records.count, end = count - seed_cursor > CHUNK ? seed_cursor + CHUNK : count;
    if (!reach && !(reach = allocate(4ull * count))) return FULL;
    for (u32 c = seed_cursor; c < end; c++) {
        const u64 *key = words(&configurations.records, width, c);
        reach[c] = decision_bits(key) << 1 | (c >= expanded || is_cut(width, key));
    }
    if (must_stop()) return stop_status();
    seed_cursor = end;
    return seed_cursor < count ? MORE : DONE;
}

INLINE u32 propagate(u32 W, u32 limit) {
    u32 hashes[GROUP], at;
    while (reach_cursor && limit) {
        u32 from = reach_cursor > CHUNK / 16 ? reach_cursor - CHUNK / 16 : 0;
        read_chunk(W, from, reach_cursor);
        if (must_stop()) return stop_status();
        u32 next = find_successors(W, from, from, reach_cursor);
        if (must_stop()) return stop_status();
        if (next < reach_cursor) { /* the successors don't all fit */
            if (!grow_successors(W)) return FULL;
            continue;
        }
        for (u32 low = 0; low < successor_count; low += GROUP) { /* replace keys with indices */
            u32 high = low + GROUP < successor_count ? low + GROUP : successor_count;
            prefetch(W, low, high, hashes);
            for (u32 k = low; k < high; k++) {
                successors[k * W] = find(&configurations, W, successors + k * W, hashes[k - low], &at);
            }
        }
        for (u32 k = successor_count; k-- > 0;) {
            u32 target = (u32)successors[k * W], new_bits = target ? reach[target - 1] & ~reach[parents[k]] : 0;
            if (new_bits) reach[parents[k]] |= new_bits, changed = 1;
        }
        limit = limit > reach_cursor - from ? limit - (reach_cursor - from) : 0;
        reach_cursor = from;
    }
    return reach_cursor ? MORE : DONE;
}

/* Continue one backward pass that merges each successor's `reach` into its predecessors'. */
u32 EXPORT(propagate_reach)(u32 limit) {
    u32 status = DONE;
    BY_WIDTH(status = propagate(W, limit))
    return status;
}

/* Start a new pass, and return whether the previous one changed anything. */
u32 EXPORT(begin_propagation)(void) {
    u32 had_changes = changed;
    reach_cursor = expanded, changed = 0;
    return had_changes;
}

void EXPORT(read_reach)(u32 from, u32 count) {
    for (u32 c = 0; c < count; c++) buffer[c] = reach[from + c];
}

/* -- Setup and data transfer ------------------------------------------------------------------------------------- */

static int allocate_arrays(u32 new_width) { /* those that depend on the key width; the host refills them */
    u64 stride = event_tables;
    width = new_width;
    successor_capacity = CHUNK;
    masks = allocate(8ull * width * (event_tables + 2 * nodes + EXTRA_MASKS));
    successors = allocate(8ull * width * successor_capacity);
    parents = allocate(4ull * successor_capacity);
    if (!chunk_memos) chunk_memos = allocate(4ull * CHUNK * (stride ? stride : 1));
    if (!retains_messages) {
        positions = allocate(8ull * 64 * width);
        queues = allocate(8ull * 64 * width * width);
    }
    return !full;
}

/* Initialize the engine. `reduced` is 1 if ignored messages are discarded, and `constrained` if there is a bound.
   `retains` is 1 if the network keeps messages in flight after delivery. */
u32 EXPORT(init)(u32 key_words, u32 node_count, u32 table_count, u32 reduced, u32 constrained, u32 retains,
                  u32 max_pages) {
    limit = (u64)max_pages << 16;
    reserve_for_scans();
    top = (u64)((u32)&__heap_base + 63u & ~63u);
    size = (u64)__builtin_wasm_memory_size(0) << 16;
    nodes = node_count, event_tables = table_count, discards = reduced, is_constrained = constrained;
    retains_messages = retains;
    reactions_fn = event_tables, ignored_fn = reactions_fn + nodes, decisions_fn = ignored_fn + nodes;
    has_timer_fn = decisions_fn + nodes, renumber_fn = has_timer_fn + nodes, is_cut_fn = renumber_fn + 1;
    configurations.records.width = rows.width = key_words;
    memos.records.width = projections.records.width = key_words + 1;
    rows.count = 1; /* row 0 is the empty list */
    if (!init_table(&configurations, 14) || !init_table(&memos, 10) || !init_table(&projections, 10)) return FULL;
    if (!reserve_record(&rows) || !allocate_arrays(key_words)) return FULL;
    if (!(tables = allocate(sizeof *tables * event_tables))) return FULL;
    clear(tables, sizeof *tables * event_tables); /* FROM_HOST */
    *tag(&rows, width, 0) = 0;
    return DONE;
}

/* Set the node and kind of an event table. */
void EXPORT(set_table)(u32 table, u32 node, u32 kind) { tables[table].node = node, tables[table].kind = kind; }

/* Register a budget by its bit offset, its bit count and whether it limits message loss. */
void EXPORT(add_budget)(u32 bit, u32 bits, u32 drops) {
    budgets[budget_count].unit = 1ull << bit;
    budgets[budget_count].mask = ((1ull << bits) - 1) << bit;
    budgets[budget_count++].drops = drops;
}

/* Widen all keys to `key_words` words. */
u32 EXPORT(widen)(u32 key_words) {
    u64 needed = configurations.records.blocks * block_size(key_words)
               + memos.records.blocks * block_size(key_words + 1)
               + rows.blocks * block_size(key_words) + 16ull * 64 * key_words * (key_words + 64) + (1 << 20);
    if (key_words > MAX_WIDTH || !grow_to(top + needed)) return FULL; /* fail before changing anything */
    if (!widen_records(&configurations.records, key_words)) return FULL;
    if (!widen_records(&memos.records, key_words + 1) || !widen_records(&rows, key_words)) return FULL;
    int done = allocate_arrays(key_words);
    clear_projections(); /* scans may now report a key twice */
    return done ? DONE : FULL;
}

u64 *EXPORT(masks_address)(void) { return masks; }
u32 *EXPORT(positions_address)(void) { return positions; }
u64 *EXPORT(queues_address)(void) { return queues; }

/* Grow the shared buffer to at least `bytes` and return it, or return 0 if memory is full. */
u64 *EXPORT(reserve_buffer)(u32 bytes) {
    if (bytes > buffer_size) {
        u64 *larger = allocate(bytes);
        if (!larger) return 0;
        if (buffer) release(buffer, buffer_size);
        buffer = larger, buffer_size = bytes;
    }
    return buffer;
}

/* Write the cache misses to `buffer` as [function, argument] records, and return their count. */
u32 EXPORT(read_misses)(void) {
    u32 stride = width + 1, count = buffer_size / 8 / stride;
    if (count > miss_count) count = miss_count;
    for (u32 k = count; k < miss_count; k++) *tag(&memos.records, stride, misses[k]) = UNREQUESTED;
    for (u32 k = 0; k < count; k++) {
        const u64 *key = words(&memos.records, stride, misses[k]);
        for (u32 w = 0; w < stride; w++) buffer[k * stride + w] = key[w];
    }
    miss_count = count, resolved_count = 0;
    for (; deferred_count; deferred_count--) *tag(&memos.records, stride, deferred[deferred_count - 1]) = UNREQUESTED;
    return count;
}

/* Read `count` rows from `buffer` with the results for the next misses, each a length followed by that many rows. */
u32 EXPORT(store_results)(u32 count) {
    for (const u64 *from = buffer, *end = buffer + (u64)count * width; from < end;) {
        u32 length = (u32)*from, first = length ? rows.count : 0;
        from += width;
        for (u32 r = 0; r < length; r++, rows.count++) {
            if (!reserve_record(&rows)) return FULL;
            u64 *row = words(&rows, width, rows.count);
            for (u32 w = 0; w < width; w++) row[w] = *from++;
            *tag(&rows, width, rows.count) = length - r;
        }
        *tag(&memos.records, width + 1, misses[resolved_count++]) = first;
    }
    if (resolved_count == miss_count) miss_count = 0;
    return DONE;
}

/* Abandon the outstanding misses. They are requested again when needed. */
void EXPORT(drop_misses)(void) {
    for (u32 k = resolved_count; k < miss_count; k++) *tag(&memos.records, width + 1, misses[k]) = UNREQUESTED;
    miss_count = resolved_count = 0;
}

/* Load `count` [parent index, key] records from `buffer`. The first `done` configurations are already expanded. */
u32 EXPORT(load)(u32 count, u32 done, u32 bound) {
    max_states = bound, expanded = done;
    for (const u64 *from = buffer; count; count--, from += width + 1) {
        u32 at, h = hash(width, from + 1);
        if (!reserve_slot(&configurations)) return FULL;
        find(&configurations, width, from + 1, h, &at);
        insert(&configurations, width, from + 1, h, at, (u32)*from);
    }
    return DONE;
}

u32 EXPORT(count)(void) { return configurations.records.count; }
u32 EXPORT(expanded_count)(void) { return expanded; }
void EXPORT(set_expanded)(u32 count) { expanded = count; }
u32 EXPORT(pages)(void) { return (u32)(size >> 16); }

/* Return the index of the key in `buffer`, or -1 if it was not visited. */
u32 EXPORT(index_of)(void) {
    u32 at;
    return find(&configurations, width, buffer, hash(width, buffer), &at) - 1;
}

u32 EXPORT(depth)(u32 c) {
    u32 length = 0;
    while ((c = *tag(&configurations.records, width, c)) != UNKNOWN) length++;
    return length;
}

/* Write `count` [parent index, key] records to `buffer`, starting at index `from`. */
void EXPORT(read)(u32 from, u32 count) {
    u64 *to = buffer;
    for (u32 i = from; i < from + count; i++) {
        const u64 *key = words(&configurations.records, width, i);
        *to++ = *tag(&configurations.records, width, i);
        for (u32 w = 0; w < width; w++) *to++ = key[w];
    }
}

/* Write the keys on a shortest path to configuration `c` to `buffer`, in reverse order. */
void EXPORT(read_path)(u32 c) {
    for (u64 *to = buffer; c != UNKNOWN; c = *tag(&configurations.records, width, c)) {
        const u64 *key = words(&configurations.records, width, c);
        for (u32 w = 0; w < width; w++) *to++ = key[w];
    }
}
