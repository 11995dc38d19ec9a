"""Properties see instances of the user's own classes, with and without the checker's read tracking."""

from collections import Counter

import pytest

from consensus_lab import Message, Node, ProtocolError, Run, System, always, at_most_one, explore, leads_to, never


class Put(Message):
    pass


class Writer(Node):
    acked: bool = False

    def start(self):
        self.send(0, Put())

    def receive(self, sender, message):
        self.acked = True


class BaseStore(Node):
    writes: Counter = Counter()

    def receive(self, sender, message):
        self.writes[sender] += 1
        self.send(sender, message)

    def size(self):
        return self.writes.total()


class Store(BaseStore):
    @property
    def is_full(self):
        return super().size() == self.majority


SYSTEM = System([Store, Writer, Writer], crashes=1)


def is_writer(node):
    return type(node) is Writer


def forgets_to_return(c):
    any(node.up for node in c)


@pytest.mark.parametrize(
    "condition, steps",
    [
        (lambda c: any(isinstance(n, Writer) and n.acked for n in c), 2),
        (lambda c: any(is_writer(n) and n.acked for n in c), 2),
        (lambda c: any(getattr(n, "acked", False) for n in c), 2),
        (lambda c: all(n.acked for n in c.nodes(Writer)) and c.nodes(BaseStore)[0].size(), 4),
        (lambda c: any(a.acked and b.acked for a in c[1:] for b in c[1:] if a is not b), 4),
        (lambda c: c[-1] == c["C"] != c[1] and c[2] in c and len({*c, *c}) == len(c) and c[-1].acked, 2),
        (lambda c: c[0].is_full, 2),
        (lambda c: vars(c[1])["acked"], 2),
        (lambda c: "acked=True" in repr(c[1]), 2),
        (lambda c: next((n for n in c if not n.up), None), 1),
        (lambda c: c.remaining_budgets.crashes == 0, 1),
    ],
)
def test_search_and_replay_agree(condition, steps):
    run = explore(SYSTEM, properties=[never(condition, "it")]).violations["it"]
    assert len(run) == run.violations["it"].step == steps


def test_user_defined_operators_work():
    class Sized(Store):
        def __bool__(self):
            return self.is_full

    assert len(explore(System([Sized, Writer, Writer]), properties=[never(lambda c: c[0], "it")]).violations["it"]) == 2


def test_changes_to_a_node_are_discarded():
    assert not Run(SYSTEM).check([never(lambda c: c[0].writes.update([1]), "a"), never(lambda c: c[0].size(), "b")])


@pytest.mark.parametrize(
    "prop, expected",
    [
        (never(lambda c: any(n.acked for n in c)), r"A, a Store, has no field acked; .*c.nodes\(Writer\)"),
        (at_most_one(lambda n: n.is_full), r"isinstance\(node, Store\)"),
        (never(lambda c: c.nodes(Put)), "one of this system's node classes"),
        (always(lambda c: (n.up for n in c)), "returned a generator"),
        (always(lambda c: [n.up for n in c]), "whatever it contains"),
        (always(lambda c: (False, "reason")), "whatever it contains"),
        (leads_to(lambda c: True, lambda c: c[0].size), "returned a function"),
        (never(forgets_to_return), "no return statement"),
        (never(lambda c: c[1].start()), "can't make it send"),
    ],
)
def test_meaningless_condition_is_rejected(prop, expected):
    with pytest.raises(ProtocolError, match=expected):
        explore(SYSTEM, properties=[prop])
