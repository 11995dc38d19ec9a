"""Attributes that ``__init__`` or ``start`` assigns become fields."""

import pickle
import subprocess
import sys

import pytest

from consensus_lab import Crash, Node, ProtocolError, Run, System, explore, simulate


class Base(Node):
    def receive(self, sender, message):
        pass


class Creates(Base):
    log: list
    durable = ("log",)

    def __init__(self):
        self.log = [self.id]

    def start(self):
        self.count = 0
        if self.id == 1:
            self.lead()

    def lead(self):
        self.followers = set(self.nodes)


def test_fields_come_from_every_node_in_the_order_assigned():
    system = System(Creates, 2, crashes=1)
    assert list(system.initial().state(0).items()) == [
        ("log", [0]),
        ("count", 0),
        ("followers", None),
        ("decided", None),
    ]
    assert Run(system, [Crash(1)]).last.state(1) == {"log": [1], "count": 0, "followers": {0, 1}, "decided": None}


def test_larger_system_can_add_a_field():
    protocol = type("Fresh", (Creates,), {})
    assert "followers" not in System(protocol, 1).initial().state(0)
    assert System(protocol, 2).initial()[1].followers == {0, 1}


def test_either_branch_of_a_choice_can_create_a_field():
    class Flips(Base):
        def start(self):
            if self.choose([True, False]):
                self.heads = 1
            else:
                self.tails = 1

    assert {(c[0].heads, c[0].tails) for c in explore(System(Flips, 1))} == {(1, None), (None, 1)}


def test_source_code_is_not_needed():
    exec("class Typed(Base):\n def start(self):\n  self.count = 1", names := {"Base": Base})
    assert simulate(System(names["Typed"], 1)).last[0].count == 1


def test_unpickled_system_has_its_fields():
    code = "import pickle, sys; print(pickle.load(sys.stdin.buffer).initial()[1].followers)"
    output = subprocess.check_output([sys.executable, "-c", code], input=pickle.dumps(System(Creates, 2)))
    assert output.strip() == b"{0, 1}"


@pytest.mark.parametrize(
    "members, error",
    [({"durable": ("cuont",)}, "durable must list.*'cuont'"), ({"__annotations__": {"vote": str}}, "has no default")],
)
def test_name_that_is_never_assigned_is_rejected(members, error):
    with pytest.raises(ProtocolError, match=error):
        System(type("Faulty", (Creates,), members), 2)


def test_error_in_start_is_reported_once_by_the_run(capsys):
    class Fails(Base):
        durable = ("late",)

        def start(self):
            print("starting")
            self.late = 1 / 0

    assert "ZeroDivisionError" in explore(System(Fails, 2)).results["Assertion"].reason
    assert capsys.readouterr().out == ""
