"""Handlers reuse their copies of a long log's entries, and no program can tell."""

from collections import Counter, OrderedDict, defaultdict, deque
from copy import deepcopy
from dataclasses import dataclass

import pytest

from consensus_lab import Message, Node, Propose, ProtocolError, Run, System
from consensus_lab.model.values.snapshots import freeze
from consensus_lab.model.values.working_copies import MIN_ENTRIES, EntryCopy

LENGTH = MIN_ENTRIES + 2


class Box(Message):
    content: object


@dataclass
class Account:
    balance: object


@dataclass(frozen=True)
class Receipt:
    lines: object


def play(make_log, *changes):
    """Return a run in which a node stores a log, idles, and makes each change with an idle step after it."""

    class Keeper(Node):
        log: object = None
        steps: int = 0

        def receive(self, sender, message):
            pass

        def propose(self, value):
            self.steps += 1
            if value == "fill":
                self.log = make_log()
            elif value != "idle":
                changes[value](self.log)

    values = ["fill", "idle", *(value for index in range(len(changes)) for value in (index, "idle"))]
    return Run(System(Keeper, 1), [Propose(0, value) for value in values])


CHANGES = {
    "value": (lambda: {"a": 1}, lambda entry: entry.update(a=2)),
    "float for int": (lambda: {"a": 1}, lambda entry: entry.update(a=1.0)),
    "bool for int": (lambda: [1], lambda entry: entry.__setitem__(0, True)),
    "signed zero": (lambda: [0.0], lambda entry: entry.__setitem__(0, -0.0)),
    "key": (lambda: {1: None}, lambda entry: (entry.clear(), entry.update({True: None}))),
    "order of keys": (lambda: OrderedDict(a=1, b=1), lambda entry: entry.move_to_end("a")),
    "longer": (lambda: [1], lambda entry: entry.append(None)),
    "shorter": (lambda: deque([1, 2]), deque.pop),
    "moved": (lambda: ([1, 2], [3]), lambda entry: entry[1].insert(0, entry[0].pop())),
    "set": (lambda: {1.5}, lambda entry: entry.add(2)),
    "counter": (lambda: Counter("a"), lambda entry: entry.update("a")),
    "default": (lambda: defaultdict(list), lambda entry: entry["a"]),
    "attribute": (lambda: Account(1), lambda entry: setattr(entry, "balance", 1.0)),
    "in a message": (lambda: (1, Box({"a": [0.5]})), lambda entry: entry[1].content["a"].clear()),
    "in a frozen dataclass": (lambda: Receipt([1]), lambda entry: entry.lines.append(2)),
}


@pytest.mark.parametrize("kind", [list, tuple, deque, lambda entries: dict(enumerate(entries))])
@pytest.mark.parametrize("make_entry, change", CHANGES.values(), ids=CHANGES)
def test_change_reaches_one_entry_of_later_configurations_only(kind, make_entry, change):
    def make_log():
        return kind(make_entry() for _ in range(LENGTH))

    changed = make_log()
    change(changed[3])
    run = play(make_log, lambda log: change(log[3]))
    logs = [freeze(configuration[0].log) for configuration in run.configurations[1:]]
    assert freeze(changed) != freeze(make_log())
    assert logs == [freeze(make_log())] * 2 + [freeze(changed)] * 2


def make_accounts():
    return [{"owners": [index]} for index in range(LENGTH)]


def test_branch_starts_from_its_own_configuration():
    run = play(make_accounts, lambda log: log[0]["owners"].append("Ada"), lambda log: log[1].clear())
    assert run.last[0].log[:2] == [{"owners": [0, "Ada"]}, {}]
    _, branch = run.system.sample(run.configurations[2], Propose(0, 1), None)
    assert branch[0].log[:2] == [{"owners": [0]}, {}]


@pytest.mark.parametrize("share", [lambda log: log.append(log[0]), lambda log: log.append(log[0]["owners"])])
def test_shared_entry_is_refused(share):
    with pytest.raises(ProtocolError, match=r"self\.log holds the same \w+ twice"):
        str(play(make_accounts, share))


def test_copied_entry_is_independent():
    run = play(make_accounts, lambda log: log.append(deepcopy(log[0])), lambda log: log[0].clear())
    assert (run.last[0].log[0], run.last[0].log[-1]) == ({}, {"owners": [0]})


def test_entry_that_is_moved_too_deep_is_refused():
    def bury(log):
        for _ in range(98):
            log[0] = (log[0],)

    with pytest.raises(ProtocolError, match="nested more than 100 levels"):
        str(play(make_accounts, bury))


def test_large_frozenset_can_be_replaced_by_one_that_differs_only_in_a_type():
    def make_state(last):
        return frozenset({*((key, 0.5) for key in range(LENGTH)), ("last", last)})

    run = play(lambda: [make_state(1.0)], lambda log: log.append(log[0]), lambda log: log.__setitem__(0, make_state(1)))
    assert freeze(run.last[0].log) == freeze([make_state(1), make_state(1.0)])
    assert freeze(run.configurations[2][0].log) == freeze([make_state(1.0)])


def test_untouched_entries_are_copied_once(monkeypatch):
    copied = []
    create = EntryCopy.__init__
    monkeypatch.setattr(
        EntryCopy, "__init__", lambda copy, snapshot: (copied.append(snapshot), create(copy, snapshot))[1]
    )
    assert play(make_accounts, *[len] * 20).last[0].steps == 42
    assert len(copied) == LENGTH


class Job:
    pass


@pytest.mark.parametrize(("create", "locate"), [(Job, object.__hash__), (lambda: Account(1.5), id)])
def test_repeated_call_gets_entries_at_other_addresses(create, locate):
    class Worker(Node):
        def __init__(self):
            self.jobs = [create() for _ in range(LENGTH)]

        def propose(self, value):
            self.decide(locate(self.jobs[0]))  # which is what the order of set(self.jobs) depends on

        def receive(self, sender, message):
            pass

    with pytest.raises(ProtocolError, match="when called twice in the same state"):
        Run(System(Worker, 1)).then(Propose(0, "go"))
