"""The order of a dict or set never hides a bug, and code that doesn't depend on it is checked as usual."""

import ast
import copy
import json
import sys
from collections import Counter, OrderedDict, defaultdict
from dataclasses import dataclass, field
from functools import cache, partial, reduce
from itertools import chain, islice, permutations

import pytest

from consensus_lab import Agreement, Message, Node, Run, System, always, explore, fuzz, never, simulate, verdict
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.values.ordering import Iteration
from consensus_lab.protocols import Synod
from consensus_lab.protocols.paxos import within


class Note(Message):
    content: object


class Base(Node):
    def receive(self, sender, message):
        pass


class Voter(Base):
    decides = False

    def start(self):
        self.send(0, Note(self.id))


class Collector(Node):
    """Store one vote per voter, and then decide ``pick(votes)``."""

    def __init__(self, votes, pick):
        self.votes, self.pick = votes, pick

    def receive(self, sender, message):
        self.votes[sender] = 1
        if len(self.votes) == len(self.nodes) - 1:
            self.decide(self.pick(self.votes))


class Tally(dict):
    pass


def elect(pick, votes=None, voters=3):
    return System([Collector({} if votes is None else votes, pick), *[Voter] * voters])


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
    lambda votes: tuple(dict.keys(votes)),
    lambda votes: tuple(dict.items(votes)),
    json.dumps,
    find_first_odd,
]


@pytest.mark.parametrize("pick", PICKS)
def test_search_finds_what_python_would_do(pick):
    expected = {pick(dict.fromkeys(order, 1)) for order in permutations([1, 2, 3])}
    assert len(expected) > 1 and list_decisions(elect(pick)) == expected


@pytest.mark.parametrize("votes", [Counter(), defaultdict(list), OrderedDict(), Tally()])
@pytest.mark.parametrize("engine", ["python", "compiled"])
def test_every_kind_of_dict_keeps_its_order(votes, engine):
    assert list_decisions(elect(tuple, votes), engine=engine) == set(permutations([1, 2, 3]))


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


def test_paxos_can_pick_the_highest_ballot_with_max():
    class ByBallot(Synod):
        def select_value(self):
            votes = [vote for vote in self.promises.values() if vote]
            return max(votes, key=lambda vote: vote[0])[1] if votes else self.client_value

    systems = [System(within(cls, 2), 3, {0: "red", 1: "blue"}, timeouts=0) for cls in (ByBallot, Synod)]
    graph, expected = (explore(system, properties=[Agreement()]) for system in systems)
    assert (
        graph.results
        and graph.results.notes == ("Handlers that never ran: ByBallotWithin2.timeout",)
        and len(graph) == len(expected)
    )


# -- Sets --


def make_picker(words, pick):
    class Picker(Base):
        def start(self):
            self.words = words

        def propose(self, value):
            self.decide(pick(self.words))

    return System(Picker, 1, {0: "go"})


SET_PICKS = [
    ({"b", "a"}, lambda words: words.pop()),
    (frozenset("cb"), lambda words: next(iter(words | {"a"}))),
    ({"x": {"b", "a"}}, lambda words: [*words["x"]][0]),
    (set("cAa"), lambda words: list(words)[1]),
    (set("ABCaefg"), lambda words: list(words)[3]),
    (["b", "a"], lambda words: max(set(words), key=words.count)),
    (["B", "A"], lambda words: {word.lower() for word in words}.pop()),
    (OrderedDict(c=1, b=1, a=1), lambda words: list(words.keys() - {"c"})[0]),
]


@pytest.mark.parametrize("words, pick", SET_PICKS)
def test_dependence_on_set_order_is_inconclusive_and_names_the_line(words, pick):
    system, properties = make_picker(words, pick), [Agreement()]
    assert simulate(system).decisions == {0: "a"}
    for check in explore(system), fuzz(system, properties=properties, schedules=1), verdict(system.classes):
        result = check.results["Agreement"]
        assert result.status == "inconclusive" and "iteration order of a set" in result.reason
        assert f"test_ordering.py, line {pick.__code__.co_firstlineno}" in result.reason


@pytest.mark.parametrize(
    "pick", [max, len, lambda words: sorted(words)[0], lambda words: {len(w) for w in words}.pop()]
)
def test_set_whose_order_does_not_matter_is_conclusive(pick):
    assert explore(make_picker(set("abcdefg"), pick), properties=[Agreement()]).results


LETTERS = {"a", "b", "c"}
PAIRS = [frozenset("ab")]
GROUPS = {"first": ({"a", "b"},)}


@dataclass
class Ballot:
    words: set = field(default_factory=set)
    KNOWN = frozenset("abc")


class Words(set):
    def __iter__(self):
        return super().__iter__()


class FrozenWords(frozenset):
    pass


@cache
def pick_and_remember(words):
    return next(iter(words))


def unpack_nested(words):
    for _, (first, *_) in enumerate([words]):
        return first


def pop_after_assert(words):
    assert words
    return {*words}.pop()


def fill(empty):
    empty.update("abc")
    return empty


def unpack(words):
    first, *_ = words
    return first


def add_to_list(words):
    items = []
    items += words
    return items[0]


def delegate(words):
    yield from words


SET_SOURCES = [
    lambda: fill(defaultdict(set)[1]),
    lambda: fill(Ballot().words),
    lambda: set.intersection(*map(set, ["abc", "abcd"])),
    lambda: dict.fromkeys("abcd").keys() & "abc",
    lambda: LETTERS.copy(),
    lambda: Words("abc"),
]
SET_USES = [
    lambda words: words.pop(),
    lambda words: set.pop(words),
    lambda words: next(iter(words)),
    lambda words: next(words.__iter__()),
    lambda words: next(word for word in words),
    lambda words: [*words][0],
    lambda words: "".join(words)[0],
    lambda words: max(words, key=len),
    lambda words: sorted(words, key=len)[0],
    lambda words: Counter(words).most_common(1)[0][0],
    lambda words: next(islice(words, 1)),
    lambda words: reduce(lambda first, _: first, words),
    lambda words: next(zip(*[words]))[0],
    lambda words: next(map(list, [words]))[0],
    lambda words: next(chain.from_iterable([words])),
    lambda words: next(delegate(words)),
    unpack,
    add_to_list,
    unpack_nested,
    pop_after_assert,
    lambda words: str(words)[2],
    lambda words: f"{[words]}"[3],
    lambda words: ("%s" % frozenset(words))[12],  # noqa: UP031
    lambda words: partial(list, words)()[0],
    lambda words: next(map(tuple, map(set, [list(sorted(words))])))[0],  # noqa: C413
    lambda words: pick_and_remember(frozenset(words)),
]


@pytest.mark.parametrize(
    "source, use",
    [
        *((source, SET_USES[0]) for source in SET_SOURCES),
        *((SET_SOURCES[0], use) for use in SET_USES),
        (lambda: Words("abc"), unpack),
        (lambda: FrozenWords("abc"), unpack),
        (lambda: LETTERS, unpack),
        (lambda: GROUPS, lambda groups: str(groups)[13]),
        (lambda: PAIRS, lambda pairs: next(chain.from_iterable(pairs))),
        (lambda: Ballot.KNOWN, unpack),
        (lambda: PAIRS, lambda pairs: [first for first, _ in pairs][0]),
    ],
)
def test_order_of_a_set_is_checked_however_it_was_made(source, use):
    class Picker(Base):
        def propose(self, value):
            self.decide(use(source()))

    system = System(Picker, 1, {0: "go"})
    assert simulate(system).decisions == {0: "a"}
    result = explore(system, properties=[Agreement()]).results["Agreement"]
    assert result.status == "inconclusive" and "iteration order of a set" in result.reason


def test_set_order_is_checked_in_a_notebook_cell_that_imports_a_module(tmp_path):
    cell, namespace = tmp_path / "cell.py", {"__name__": "__main__"}
    cell.write_text("import itertools\ndef pick(_):\n    return next(itertools.chain({'a', 'b'}))\n")
    for statement in ast.parse(cell.read_text()).body:
        exec(compile(ast.Module([statement], []), cell, "exec"), namespace)
    assert explore(make_picker(None, namespace["pick"]), properties=[Agreement()]).results.status == "inconclusive"


WITHOUT_SOURCE = """
def pick(_):
    voters = {"b", "a", "c"} - {"c"}
    assert "a" in voters and len(voters) == 2
    return %s
"""


@pytest.mark.parametrize(
    "choice, status",
    [("voters.pop()", "inconclusive"), ("sorted(voters)[0]", "holds"), ("max(voters, key=ord)", "holds")],
)
def test_set_order_is_checked_without_source_code(choice, status):
    exec(WITHOUT_SOURCE % choice, namespace := {"__name__": "__main__"})
    result = explore(make_picker(None, namespace["pick"]), properties=[Agreement()]).results["Agreement"]
    assert result.status == status and (status == "holds" or "line 5" in result.reason)


def test_set_order_is_checked_in_a_library_that_a_function_imports(tmp_path, monkeypatch):
    def pick(words):
        import order_library

        return order_library.first(words)

    (folder := tmp_path / "site-packages").mkdir()
    (folder / "order_library.py").write_text("def first(items):\n    return list(set(items))[0]\n")
    monkeypatch.syspath_prepend(folder)
    result = explore(make_picker("ab", pick), properties=[Agreement()]).results["Agreement"]
    assert result.status == "inconclusive" and "order_library.py, line 2" in result.reason
    del sys.modules["order_library"]


def test_set_order_is_checked_in_the_class_of_a_proposal():
    @dataclass(frozen=True)
    class Command:
        @property
        def winner(self):
            return {"a", "b"}.pop()

    class Applier(Base):
        def propose(self, value):
            self.decide(value.winner)

    assert explore(System(Applier, 1, {0: Command()}), properties=[Agreement()]).results.status == "inconclusive"


def test_set_in_a_message_for_people_changes_no_result():
    def complain(words):
        print(words)
        raise ValueError(f"too many: {words}")

    report = explore(make_picker({"a", "b"}, complain), properties=[always(lambda c: True)]).results
    assert report["Assertion"].status == "violated" and "iteration order" not in str(report)


def test_attributes_keep_their_order():
    class Tracker(Base):
        seen: Tally = Tally()

        def receive(self, sender, message):
            setattr(self.seen, f"node{sender}", True)
            if len(vars(self.seen)) == 2:
                self.decide(next(iter(vars(self.seen))))

    assert list_decisions(System([Tracker, Voter, Voter])) == {"node1", "node2"}


def recognize_sets(_):
    values = [{1}, frozenset([1]), Words("a"), FrozenWords("a"), LETTERS, {1: 1}.keys() | {2}]
    mutable = [True, False, True, False, True, True]
    return [isinstance(each, set) for each in values] == mutable == [not isinstance(v, frozenset) for v in values]


def use_most_statements(words):
    def count():
        try:
            yield from range(300)
        except KeyError:
            yield -1

    next(numbers := count())
    try:
        raise ExceptionGroup("", [KeyError()])
    except* KeyError:
        words = [numbers.throw(KeyError), {"set": {1}}]
    match words:
        case [-1, {"set": set(items)}] if type(items) is set:
            return copy.copy(items).pop() == 1 and items == {1}


def share_one_set(_):
    words, holders = defaultdict(set)[1], []
    holders.append(words)
    holders += [max(words, words), min([], default=words), dict.fromkeys("a", words)["a"], dict(key=words)["key"]]
    holders.append(reduce(max, [], words))
    set.update(words, LETTERS)
    return all(holder is words for holder in holders) and words == LETTERS


def drain(_):
    words = fill(Ballot().words)
    return sorted(words.pop() for _ in range(3)) == ["a", "b", "c"] and not words


@pytest.mark.parametrize(
    "pick",
    [recognize_sets, use_most_statements, share_one_set, drain, lambda _: list(LETTERS) == [word for word in LETTERS]],
)
def test_checking_a_plain_set_does_not_change_what_code_does(pick):
    code = pick.__code__
    assert list_decisions(make_picker(None, pick)) == {True}
    assert pick.__code__ is code and Words.__bases__ == (set,)


def remove_each(words):
    for word in words:
        words.remove(word)


def add_after_iter(words):
    iterator = iter(words)
    words |= {"z"}
    next(iterator)


@pytest.mark.parametrize("change", [remove_each, add_after_iter, lambda words: words.update(w * 2 for w in words)])
@pytest.mark.parametrize("source", [lambda words: words, lambda _: {"a"}, *(lambda _, f=f: f() for f in SET_SOURCES)])
def test_changing_the_size_of_a_set_while_iterating_fails_as_in_python(source, change):
    with pytest.raises(RuntimeError) as expected:
        change(source({"a", "b"}))
    system = make_picker({"a", "b"}, lambda words: change(source(words)) or "done")
    for check in explore(system), fuzz(system, schedules=1):
        assert f"RuntimeError: {expected.value} (test_ordering.py" in check.results["Assertion"].reason


def test_replacing_an_item_of_a_set_while_iterating_is_rejected():
    def capitalize(words):
        for word in words:
            words ^= {word, word.upper()}

    with pytest.raises(ProtocolError, match=r"replaces an item of a set .* sorted"):
        explore(make_picker({"a", "b"}, capitalize))


def test_set_can_change_in_a_loop_that_stops_or_uses_a_copy():
    def remove_all(words):
        for word in words:
            words.remove(word)
            break
        for word in list(words):
            words.remove(word)
        return len(words)

    assert list_decisions(make_picker(set("abc"), remove_all)) == {0}


def test_set_that_gets_an_item_back_may_have_a_new_order():
    def pop_twice(words):
        words.add(first := words.pop())
        return words.pop() == first

    assert "order of a set" in explore(make_picker(set("abc"), pop_twice)).results["Agreement"].reason


def test_choosing_in_a_loop_over_a_set_names_the_line_and_the_fix():
    class Chooser(Base):
        def propose(self, value):
            for peer in {1, 2}:
                self.send(peer, Note(self.choose([0, 1])))

    reason = explore(System(Chooser, 3, {0: "go"}), properties=[always(len)]).results.rows[0].reason
    assert "for peer in {1, 2}:" in reason and "loop over sorted(...)" in reason


def test_property_that_depends_on_set_order_is_inconclusive():
    system = make_picker({"a", "b"}, len)
    stored, temporary = always(lambda c: list(c[0].words)[0] == "a"), always(lambda c: {c[0].id, 1}.pop() == 0)
    for prop in stored, temporary:
        assert "order of a set" in explore(system, properties=[prop]).results[prop.name].reason
    assert explore(system, properties=[Agreement()]).results


@pytest.mark.parametrize("network, status", [("reliable", "holds"), ("fifo", "inconclusive")])
def test_order_of_sends_matters_only_in_a_fifo_channel(network, status):
    class Sender(Base):
        def propose(self, value):
            for word in {"a", "b"}:
                self.send(1, Note(word))
            self.decide(value)

    assert explore(System(Sender, 2, {0: "go"}, network=network), properties=[Agreement()]).results.status == status


@pytest.mark.parametrize("kind, status", [(dict.fromkeys, "violated"), (set, "inconclusive")])
def test_message_is_not_discarded_if_only_the_sorted_order_ignores_it(kind, status):
    class Sleeper(Node):
        words: object = None

        def start(self):
            self.send(1 - self.id, Note(None))

        def propose(self, value):
            self.words = kind("ba")

        def receive(self, sender, message):
            assert not self.words or next(iter(self.words)) == "a"

    report = explore(System(Sleeper, 2, {0: "go"}, network="lossy"), properties=[]).results
    assert report["Assertion"].status == status


@pytest.mark.parametrize("handler", ["__init__", "start"])
@pytest.mark.parametrize("words, status", [({"b": 1, "a": 1}, "holds"), ({"b", "a"}, "inconclusive")])
def test_order_is_checked_before_the_first_event(handler, words, status):
    def pick_first(self):
        self.first = next(iter(self.words))

    def propose(self, value):
        assert self.first == "b" or isinstance(self.words, set)
        self.decide(value)

    members = {"__annotations__": {"words": object}, "words": words, handler: pick_first, "propose": propose}
    system = System(type("Early", (Base,), members), 1, {0: "go"})
    assert explore(system, properties=[Agreement()]).results.status == status


def test_set_order_is_checked_in_a_single_late_call():
    class Late(Node):
        taken: object = None

        def start(self):
            self.set_timer(0)

        def timeout(self, name):
            self.taken = {name + 1, name + 2} if name < 203 else self.taken.pop()
            if name < 203:
                self.set_timer(name + 1)

    report = explore(System(Late, 1, timeouts=None), properties=[always(lambda c: True, name="true")]).results
    assert "Late.timeout depends on the iteration order of a set" in report["true"].reason


@pytest.mark.parametrize("size", range(2, 9))
def test_set_orders_cover_every_position_and_every_order_of_three_items(size):
    iteration = Iteration(False, size, "", 0)
    orders = [tuple(range(size)), *iteration.list_other_orders()]
    assert len(set(orders)) == iteration.count_orders()
    assert len({pair for order in orders for pair in enumerate(order)}) == size**2
    for items in permutations(range(size), 3):
        assert any(tuple(item for item in order if item in items) == items for order in orders)
