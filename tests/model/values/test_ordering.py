"""The order of a dict never hides a bug, and the sets in fields and messages iterate in sorted order."""

import copy
import json
import pickle
from collections import Counter, OrderedDict, defaultdict
from dataclasses import dataclass
from itertools import permutations
from types import SimpleNamespace

import pytest

from consensus_lab import Agreement, Message, Node, ProtocolError, Run, System, explore, fuzz, never, simulate
from consensus_lab.model.values.snapshots import freeze
from consensus_lab.protocols import Paxos
from consensus_lab.protocols.paxos import within
from tests.protocols.variants import ByBallot


class Note(Message):
    content: object


class Base(Node):
    def receive(self, sender, message):
        pass


class Voter(Base):
    decides = False

    def start(self):
        self.send(0, Note(self.id))


def elect(pick, votes=None, voters=3):
    class Collector(Node):
        """Store one vote per voter, and then decide ``pick(votes)``."""

        def __init__(self, votes):
            self.votes = votes

        def receive(self, sender, message):
            self.votes[sender] = 1
            if len(self.votes) == len(self.nodes) - 1:
                self.decide(pick(self.votes))

    return System([Collector({} if votes is None else votes), *[Voter] * voters])


def list_decisions(system, **options):
    graph = explore(system, properties=[Agreement()], **options)
    assert graph.results
    return {c[0].decided for c in graph} - {None}


def find_first_odd(votes):
    for voter in votes:
        if voter != 2:
            break
    return voter


PICKS = [
    lambda votes: next(iter(votes)),
    lambda votes: next(reversed(votes)),
    lambda votes: list(votes)[1],
    lambda votes: votes.popitem()[0],
    lambda votes: max(votes, key=votes.get),
    lambda votes: min(votes.items(), key=lambda item: item[1])[0],
    lambda votes: Counter(votes).most_common(1)[0][0],
    lambda votes: tuple(votes) == (2, 1, 3),
    lambda votes: tuple({**votes}),
    lambda votes: tuple(votes.copy()),
    lambda votes: tuple(votes | {}),
    lambda votes: tuple(copy.deepcopy(votes)),
    lambda votes: str(votes).partition("{")[2],
    json.dumps,
    find_first_odd,
]


@pytest.mark.parametrize("pick", PICKS)
def test_search_finds_what_python_would_do(pick):
    expected = {pick(dict.fromkeys(order, 1)) for order in permutations([1, 2, 3])}
    assert len(expected) > 1 and list_decisions(elect(pick)) == expected


@pytest.mark.parametrize("votes", [Counter(), defaultdict(list), OrderedDict()])
def test_every_kind_of_dict_keeps_its_order(votes):
    assert list_decisions(elect(tuple, votes)) == set(permutations([1, 2, 3]))


@pytest.mark.parametrize("pick", [sum, max, len, lambda votes: tuple(sorted(votes)), lambda votes: sum(votes.values())])
def test_orders_are_merged_if_nothing_depends_on_them(pick):
    assert len(explore(elect(pick, voters=4), reduce=False)) == 2**4


def test_one_order_of_a_large_nested_dict_is_found():
    keys = [3, 1, 4, 0, 5, 9, 2, 6]

    class Nested(Base):
        def start(self):
            self.logs = [{"slots": dict.fromkeys(keys)}]

        def propose(self, value):
            self.decide(list(self.logs[0]["slots"]) == keys)

    assert list_decisions(System(Nested, 1, {0: "go"})) == {True}


def test_message_keeps_the_order_of_its_dict():
    class Forwarder(Node):
        votes: dict = {}

        def receive(self, sender, message):
            if sender == 3:
                self.decide(tuple(message.content))
            elif len(votes := self.votes | {sender: 1}) == 2:
                self.send(3, Note(votes))
            else:
                self.votes = votes

    class Echo(Node):
        def receive(self, sender, message):
            self.send(0, message)

    system = System([Forwarder, Voter, Voter, Echo])
    assert list_decisions(system) == {(1, 2), (2, 1)}
    run = explore(system, properties=[never(lambda c: c[0].decided == (2, 1), name="late")]).violations["late"]
    assert Run.from_json(run.to_json(), system.classes).last[0].decided == (2, 1)
    assert Note({1: 1, 2: 1}) == Note({2: 1, 1: 1})


@pytest.mark.ci
@pytest.mark.parametrize("read", [lambda c: c[0].votes, lambda c: c.state(0)["votes"]])
def test_property_sees_the_real_order_in_every_tool(read):
    system, properties = elect(len), [never(lambda c: list(read(c)) == [2, 3, 1], name="rotated")]
    for check in explore(system, properties=properties), fuzz(system, properties=properties, schedules=100):
        assert [event.envelope.sender for event in check.results["rotated"].run.events] == [2, 3, 1]
    assert any(simulate(system, seed).check(properties) for seed in range(40))


def test_order_that_cannot_occur_is_no_counterexample():
    class Queue(Base):
        def start(self):
            self.waiting = {"b": 1, "a": 2}

        def propose(self, value):
            assert next(iter(self.waiting)) == "b"
            self.decide(value)

    assert explore(System(Queue, 1, {0: "go"})).results


def test_decisions_agree_whatever_the_order_of_their_dicts():
    class Decider(Base):
        def propose(self, value):
            self.decide(dict(sorted(value.items(), reverse=self.id)))

    assert explore(System(Decider, 2, {0: {"a": 1, "b": 2}, 1: {"b": 2, "a": 1}})).results


@pytest.mark.ci
def test_paxos_can_pick_the_highest_ballot_with_max():
    systems = [System(within(cls, 2), 3, {0: "red", 1: "blue"}, timeouts=0) for cls in (ByBallot, Paxos)]
    graph, expected = (explore(system, properties=[Agreement()]) for system in systems)
    assert (
        graph.results
        and graph.results.notes == ("Handlers that never ran: ByBallotWithin2.timeout",)
        and len(graph) == len(expected)
    )


def test_attributes_keep_their_order():
    class Tracker(Base):
        seen: SimpleNamespace = SimpleNamespace()

        def receive(self, sender, message):
            setattr(self.seen, f"node{sender}", True)
            if len(vars(self.seen)) == 2:
                self.decide(next(iter(vars(self.seen))))

    assert list_decisions(System([Tracker, Voter, Voter])) == {"node1", "node2"}


def test_message_is_not_discarded_if_only_the_sorted_order_ignores_it():
    class Sleeper(Node):
        words: object = None

        def start(self):
            self.send(1 - self.id, Note(None))

        def propose(self, value):
            self.words = dict.fromkeys("ba")

        def receive(self, sender, message):
            assert not self.words or next(iter(self.words)) == "a"

    report = explore(System(Sleeper, 2, {0: "go"}, network="lossy"), properties=[]).results
    assert report["Assertion"].status == "violated"


@pytest.mark.parametrize("handler", ["__init__", "start"])
def test_order_is_kept_before_the_first_event(handler):
    def pick_first(self):
        self.first = next(iter(self.words))

    def propose(self, value):
        self.decide(self.first)

    members = {"__annotations__": {"words": dict}, "words": {"b": 1, "a": 1}, handler: pick_first, "propose": propose}
    assert list_decisions(System(type("Early", (Base,), members), 1, {0: "go"})) == {"b"}


@dataclass
class Holder:
    content: object


@dataclass(frozen=True)
class FrozenHolder:
    content: object


@pytest.mark.parametrize(
    "wrap", [dict, Counter, OrderedDict, Holder, FrozenHolder, Note, lambda votes: [(1, {"nested": votes})]]
)
def test_values_that_differ_only_in_order_have_different_hashes(wrap):
    """They are distinct to a search, so sharing a hash would make it quadratic."""
    values = [freeze(wrap(dict.fromkeys(order, 1))) for order in permutations(range(4))]
    assert len({hash(Note(value)) for value in values}) == 24


def test_handler_can_look_up_a_message_whatever_the_order_of_its_dict():
    assert Note({2: 1, 1: 1}) in {Note({1: 1, 2: 1})}


def test_cached_hash_is_not_pickled():
    message = Note("red")
    before = pickle.dumps(message)
    assert hash(message) == hash(copy.copy(message)) and pickle.dumps(message) == before


# -- Sets --

WORDS = {*"qwertyuiopasdfgh"}


def make_picker(words, pick):
    class Picker(Base):
        def start(self):
            self.words = words

        def propose(self, value):
            self.decide(pick(self.words))

    return System(Picker, 1, {0: "go"})


@pytest.mark.parametrize(
    "words, pick",
    [
        (WORDS, lambda words: words.pop()),
        (WORDS, lambda words: str(words)[2]),
        (WORDS, lambda words: max(words - {"q"}, key=len)),
        (frozenset(WORDS) - {"a"}, lambda words: next(iter(words | {"a"}))),
        ({"x": [Holder(WORDS)]}, lambda words: [*words["x"][0].content][0]),
        (Note(WORDS), lambda note: [*note.content][0]),
    ],
)
def test_stored_set_iterates_in_sorted_order(words, pick):
    system = make_picker(words, pick)
    assert {*simulate(system).decisions.values()} == list_decisions(system) == {"a"}


@pytest.mark.parametrize("to", [0, 1])
def test_set_in_a_message_iterates_in_sorted_order(to):
    class Sender(Node):
        def propose(self, value):
            self.send(to, Note({*WORDS}))

        def receive(self, sender, message):
            self.decide([*message.content])

    assert simulate(System(Sender, 2, {0: "go"})).decisions == {to: sorted(WORDS)}


def test_choose_tries_every_item_of_a_set():
    class Chooser(Base):
        def propose(self, value):
            self.decide(self.choose({*WORDS}))

    assert list_decisions(System(Chooser, 1, {0: "go"})) == WORDS


def test_changing_the_size_of_a_set_while_iterating_fails_as_in_python():
    def remove_each(words):
        for word in words:
            words.remove(word)

    with pytest.raises(RuntimeError) as expected:
        remove_each({"a"})
    assert f"RuntimeError: {expected.value}" in explore(make_picker({"a"}, remove_each)).results["Assertion"].reason


def test_replay_that_diverges_names_set_order():
    first = ["red"]  # stands for the item that a loop over a set visits first, which varies between processes

    class Sender(Base):
        def propose(self, value):
            self.send(1, Note(first[0]))

    run = simulate(System(Sender, 2, {0: "go"}))
    first[0] = "blue"
    for replay in lambda: Run.from_json(run.to_json(), Sender), lambda: Run(run.system, run.events).last:
        with pytest.raises(ProtocolError, match=r"in flight.*loop over a set.*sorted"):
            replay()
