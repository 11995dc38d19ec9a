"""Apart from its order, a set that a handler builds is the built-in one."""

import marshal
import pickle
import sys
from collections import defaultdict
from copy import copy, deepcopy
from dataclasses import dataclass, field
from functools import cached_property, singledispatch
from marshal import dumps
from pprint import pformat
from typing import get_origin

import cloudpickle
import pytest
import yaml
from hypothesis import given
from hypothesis import strategies as st
from rich.pretty import pretty_repr

from consensus_lab import Agreement, Node, System, always, explore, fuzz, simulate
from consensus_lab.model.values import new_sets
from consensus_lab.model.values.ordering import Trial
from tests.model.plurality import Vote, check, count_with, is_exactly, most_common

KIND = set


def use_patterns_and_subclasses(votes):
    class Votes(set):
        def pop(self):
            return set.pop(self)

    match {*votes}:
        case set(items):
            return Votes(items).pop() in votes and not isinstance(set(items), Votes)


def name_the_class(votes):
    try:
        set(votes).append(1)
    except AttributeError as error:
        return str(error).startswith("'set' object")


class Tally:
    def __init__(self, votes):
        self.votes = votes

    @cached_property
    def is_set(self):
        return type(self.votes) is set


@singledispatch
def is_set(votes):
    return False


@is_set.register(set)
def _(votes):
    return type(votes) is set


def ask_a_module_that_is_imported_late(votes):
    from tests.model.plurality import is_exactly as imported_late

    return imported_late(set(votes), KIND)


@pytest.mark.parametrize("is_right", [
    lambda votes: Tally(set(votes)).is_set,
    lambda votes: is_set(set(votes)),
    ask_a_module_that_is_imported_late,
    use_patterns_and_subclasses,
    name_the_class,
    lambda votes: isinstance({*votes}, set) and not isinstance(frozenset(votes), set | list),
    lambda votes: set.union({*votes}, votes) == {*votes} and set[str].__origin__ is KIND,
    lambda votes: set.pop({1}) == 1 and set.issubset({*votes}, votes),
    lambda votes: type(set(votes)) is KIND and set(votes).__class__ is KIND,
    lambda votes: type(frozenset(votes) | set(votes)).__name__ == "frozenset",
    lambda votes: is_exactly(set(votes), set) and is_exactly({*votes}, set),
    lambda votes: next(map(type, [set(votes)])) is KIND,
    lambda votes: {KIND: True}[set] and repr(defaultdict(set)) == "defaultdict(<class 'set'>, {})",
    lambda votes: copy(set(votes)) == deepcopy(set(votes)) == pickle.loads(pickle.dumps(set(votes))) == {*votes},
    lambda votes: repr(Vote(set(votes))) == "Vote({'blue', 'red'})" and repr(frozenset("a")) == "frozenset({'a'})",
    lambda votes: marshal.loads(marshal.dumps(set(votes))) == {*votes},
    lambda votes: bool(dumps([frozenset(votes)])),
    lambda votes: yaml.safe_load(yaml.safe_dump(set(votes))) == {*votes},
    lambda votes: {frozenset(votes): True}[frozenset(votes[::-1])],
])  # fmt: skip
def test_set_is_still_itself(is_right):
    assert simulate(count_with(is_right)).decisions == {0: True, 1: True}


def test_operator_still_defers_to_the_set_in_a_field():
    class Picks(Node):
        seen: set = {"red", "blue"}

        def start(self):
            colors = set(self.seen)
            self.decide(((colors & self.seen).pop(), (self.seen & colors).pop()))

        def receive(self, sender, message):
            pass

    assert set(simulate(System(Picks, 2)).decisions.values()) == {("blue", "blue")}


def test_protocol_does_not_change_what_set_means_to_a_property():
    assert not simulate(count_with(most_common)).check([always(lambda c: is_exactly({1}, set))])


def test_tie_is_found_in_code_that_uses_an_installed_package():
    assert check(count_with(lambda votes: pytest.__name__ and set(votes).pop())).status == "violated"


def test_global_named_set_is_left_alone():
    namespace = {"set": min, "__name__": "__main__"}
    assert check(count_with(eval("lambda votes: set(votes)", namespace))).status == "holds"
    assert namespace["set"] is min


@given(
    st.lists(st.tuples(st.sampled_from(["add", "discard", "pop", "iterate"]), st.sampled_from("abcde"))), st.booleans()
)
def test_set_has_each_item_once_whatever_is_done_to_it(actions, is_reversed):
    items, expected = new_sets.adopt(set()), set()
    with Trial(reverses_sets=is_reversed):
        for action, item in actions:
            if action == "iterate":
                assert sorted(items) == sorted(expected)
            elif action != "pop":
                getattr(items, action)(item)
                getattr(expected, action)(item)
            elif expected:
                expected.remove(items.pop())
    assert items == expected


@pytest.mark.parametrize("convert", [int, str])
def test_emptying_a_set_looks_at_all_of_it_only_once(monkeypatch, convert):
    items = new_sets.adopt(set())
    items.update(map(convert, range(100)))
    calls = []
    for name in "_sort", "_has_varying_item":
        function = getattr(new_sets, name)
        monkeypatch.setattr(new_sets, name, lambda *args, function=function: calls.append(1) or function(*args))
    while items:
        items.remove(next(iter(items)))
        items.pop()
    assert len(calls) <= 2


@dataclass(frozen=True)
class Entry:
    key: str
    note: object = field(default=None, compare=False)


def replace_each_item(votes):
    entries = set(Entry(vote, 0) for vote in votes)
    for entry in list(entries):
        entries.remove(entry)
        entries.add(Entry(entry.key, 1))
    return [entry.note for entry in entries] == [1, 1] and entries.pop().note == 1


def sort_records_that_refer_to_each_other(votes):
    entries = [Entry(vote, []) for vote in votes]
    for entry in entries:
        entry.note.extend(entries)
    return sorted(entry.key for entry in set(entries)) == sorted(entry.key for entry in frozenset(entries))


def look_up_a_class_in_a_table_of_ours(votes):
    class Dumper(yaml.SafeDumper):
        pass

    Dumper.add_representer(frozenset, lambda dumper, items: dumper.represent_list(sorted(items)))
    return yaml.dump(frozenset(votes), Dumper=Dumper) == "- blue\n- red\n"


def change_a_set_before_its_iterator_starts(votes):
    iterator = iter(items := set(votes))
    items.add("green")
    try:
        next(iterator)
    except RuntimeError as error:
        return "changed size" in str(error)


@pytest.mark.parametrize("is_right", [
    look_up_a_class_in_a_table_of_ours,
    change_a_set_before_its_iterator_starts,
    lambda votes: len(pickle.dumps(set(votes))) < 128,
    lambda votes: yaml.dump(frozenset("a")) == "!!python/object/apply:builtins.frozenset\n- - a\n",
    lambda votes: pickle.loads(cloudpickle.dumps(set(votes))) == {*votes},
    lambda votes: set.__doc__ == KIND.__doc__,
    lambda votes: frozenset(items := frozenset(votes)) is items,
    lambda votes: pretty_repr(set(votes[:1]), max_width=5) == "{\n    'red'\n}",
    lambda votes: pretty_repr(frozenset(votes[:1]), max_width=5) == "frozenset({\n    'red'\n})",
    replace_each_item,
    sort_records_that_refer_to_each_other,
    lambda votes: pformat(set(votes), width=10) == "{'blue',\n 'red'}" and not hasattr(set(votes), "__slots__"),
    lambda votes, dump=yaml.safe_dump: type(votes) in (set, list) and dump(set(votes)) == dump({*votes}),
    lambda votes: not hasattr(set(votes), "__dict__") and not hasattr(frozenset(votes), "__dict__"),
    lambda votes: sys.getsizeof(set(votes)) == sys.getsizeof({*votes}),
    lambda votes: sys.getsizeof(frozenset(votes)) == sys.getsizeof({*votes}),
    lambda votes: not hasattr(Vote(frozenset(votes)).value, "__dict__"),
    lambda votes: pickle.loads(pickle.dumps(defaultdict(set, a=set(votes))))["b"] == set(),
    lambda votes: type(votes) is list and isinstance(set, type) and type(set) == type(list),  # noqa: E721
])  # fmt: skip
def test_set_behaves_as_in_python(is_right):
    assert simulate(count_with(is_right)).decisions == {0: True, 1: True}


@pytest.mark.parametrize("size", [5, 40])
def test_part_of_a_set_has_the_order_of_its_own_items(size):
    entries = [Entry(f"{number:02}") for number in range(size)]
    whole = new_sets.adopt(set(entries))
    for entry in *entries, Entry("new"):
        assert list(whole ^ {entry}) == sorted({*entries} ^ {entry}, key=lambda each: each.key)


def assert_on_types(votes):
    assert type(votes) is list and isinstance(set(votes), (set, frozenset))
    assert votes[0] is not None
    return set(votes).pop()


def import_an_installed_package(votes):
    import networkx

    return networkx.__name__ and set(votes).pop()


@pytest.mark.parametrize("pick", [
    assert_on_types,
    import_an_installed_package,
    lambda votes: yaml.safe_dump(votes) and set(votes).pop(),
    lambda votes: type(votes) is list and not defaultdict(set) and set(votes).pop(),
    lambda votes: votes.__class__ is list and isinstance({*votes}, set) and set(votes).pop(),
    lambda votes: type(votes[0]) is type(votes[1]) and type(votes) in (list, set) and set(votes).pop(),
    lambda votes: pickle.loads(pickle.dumps(set(votes))).pop(),
    lambda votes: next(iter(deepcopy(pickle.loads(pickle.dumps(frozenset(votes)))))),
    lambda votes: list(map(type, votes)) and set(votes).pop(),
    lambda votes: next(iter(frozenset(frozenset(votes)))),
    lambda votes: pickle.loads(pickle.dumps(set(votes), 2)).pop(),
    lambda votes: any(get_origin(list[str]) is kind for kind in (list, set)) and set(votes).pop(),
    lambda votes: repr(set(votes)),
    lambda votes: f"{frozenset(votes)}",
    lambda votes: pretty_repr(set(votes)),
])  # fmt: skip
def test_unrelated_line_leaves_the_check_for_ties_on(pick):
    report = explore(count_with(pick), properties=[Agreement()]).results
    assert "broke a tie" in report["Agreement"].reason and not report.notes


def leave_the_tie_to_a_module_that_is_imported_late(votes):
    from tests.model.plurality import most_common as imported_late

    return imported_late(votes)


COLORS = {"red", "blue"}
NAMES = list(COLORS)


@pytest.mark.parametrize(("pick", "reason"), [
    (lambda votes: type(votes) is not set and min(set(votes)), "tests `is set`"),
    (lambda votes: is_exactly(set(votes), set) and min(votes), "passes set as a value"),
    (lambda votes: dumps(set(votes)) and min(votes), "uses marshal"),
    (lambda votes: ask_a_module_that_is_imported_late(votes) and min(votes), "imports tests inside a function"),
    (leave_the_tie_to_a_module_that_is_imported_late, "imports tests inside a function"),
    (lambda votes: [color for color in COLORS] == NAMES, "Only one order of the set COLORS"),  # noqa: C416
    (lambda votes: sum(len(color) for color in COLORS), "Only one order of the set COLORS"),
])  # fmt: skip
def test_report_says_why_a_tie_may_hide(pick, reason):
    system = count_with(pick)
    for result in explore(system, properties=[Agreement()]), fuzz(system, schedules=2, properties=[Agreement()]):
        assert reason in str(result.results) and result.results.status != "violated"
