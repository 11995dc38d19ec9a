"""Check that random protocols have the same graph in a mutable and an immutable spelling, and print a digest."""

from collections import Counter, deque
from random import Random
from zlib import crc32

from consensus_lab import Message, Node, Simulation, System, explore
from consensus_lab.model.values.snapshots import strict_equal
from tests.model.mutable import Box

WORDS = ("ant", "bee", "cat")
STATEMENTS = [  # (mutable, immutable); the immutable spelling uses only sorted tuples
    ("self.log.append(word)", "self.log += (word,)"),
    ("del self.log[:1]", "self.log = self.log[1:]"),
    ("self.log = words[:]; words.clear()", "self.log, words = words, ()"),
    ("self.seen.add(word)", "self.seen = tuple(sorted({*self.seen, word}))"),
    ("self.seen -= {word}", "self.seen = tuple(w for w in self.seen if w != word)"),
    ("word = next(iter(self.seen), word)", "word = min(self.seen, default=word)"),
    ("self.box.item[sender] = word", "self.box = tuple(sorted({**dict(self.box), sender: word}.items()))"),
    ("word = min(self.box.item.items(), default=(0, word))[1]", "word = self.box[0][1] if self.box else word"),
    ("self.recent.append(word)", "self.recent = (*self.recent, word)[-2:]"),
    (
        "self.counts[word] += 1; word = max(sorted(self.counts), key=self.counts.get)",
        "self.counts = tuple(sorted((*self.counts, word))); word = max(self.counts, key=self.counts.count)",
    ),
]
DEFAULTS = {"log": [], "seen": set(), "box": Box({}), "recent": deque(maxlen=2), "counts": Counter()}


class Note(Message):
    hops: int
    word: str
    words: object


class Base(Node):
    def propose(self, word):
        self.broadcast(Note(1, word, self.log))


def make_system(seed, spelling):
    rng = Random(seed)
    body = [pair[spelling] for pair in rng.choices(STATEMENTS, k=7)]
    body.insert(rng.randrange(8), "if note.hops: self.send(1 - self.id, Note(0, word, self.log))")
    namespace = {"Note": Note}
    exec("\n ".join(["def receive(self, sender, note):", "word, words = note.word, note.words", *body]), namespace)
    members = dict.fromkeys(DEFAULTS, ()) if spelling else DEFAULTS
    members = members | {"__annotations__": dict.fromkeys(DEFAULTS), "durable": tuple(rng.sample([*DEFAULTS], 2))}
    protocol = type("Generated", (Base,), members | {"receive": namespace["receive"]})
    faults = rng.choice([{}, {"losses": 1}, {"network": "fifo", "crashes": 1, "restarts": 1}])
    return System(protocol, 2, dict(enumerate(rng.sample(WORDS, 2))), **faults)


def list_edges(system):
    """Return every (source, event, target), with configurations numbered in breadth-first order."""
    queue = [system.initial()]
    numbers, edges = {queue[0]: 0}, []
    for source in queue:
        for event, target in system.successors(source):
            if numbers.setdefault(target, len(queue)) == len(queue):
                queue.append(target)
            label = str(event.envelope.message) if hasattr(event, "envelope") else repr(event)
            edges.append((numbers[source], label.replace("[", "(").replace("]", ")"), numbers[target]))
    assert len(explore(system, reduce=False, properties=[])) == len(queue)
    return edges


if __name__ == "__main__":
    for seed in range(8):
        mutable, immutable = make_system(seed, 0), make_system(seed, 1)
        edges = list_edges(mutable)
        assert edges == list_edges(immutable), seed
        simulation = Simulation(mutable, seed)
        simulation.run()
        assert strict_equal(simulation.state(0), simulation.to_run().last.fields(0)), seed
        print(len(edges), crc32(repr(edges).encode()))
