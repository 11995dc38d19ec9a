"""Attributes that ``__init__`` or ``start`` assigns become fields."""

import pickle
import subprocess
import sys

import pytest

from consensus_lab import Agreement, Crash, Node, ProtocolError, Restart, Run, System, always, explore, fuzz, simulate
from consensus_lab.viz.scene.build import build_scene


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


def test_fields_are_the_attributes_in_the_order_assigned():
    system = System(Creates, 2)
    assert list(system.initial().fields(0).items()) == [("log", [0]), ("count", 0)]
    assert system.initial().fields(1) == {"log": [1], "count": 0, "followers": {0, 1}}
    assert system.default_fields(0) == {"log": [0], "count": None, "followers": None}


def test_crash_removes_what_only_start_created():
    run = Run(System(Creates, 2, crashes=1), [Crash(1)])
    assert run.last.fields(1) == {"log": [1]} and run.effects(1) == ["del count", "del followers"]
    with pytest.raises(ProtocolError, match=r"the crash removed B.count, because only start creates it; declare it"):
        run.check([always(lambda c: c[1].count == 0)])
    assert build_scene(run)


@pytest.mark.parametrize("restart", [lambda self: None, lambda self: setattr(self, "count", self.count + 1)])
@pytest.mark.parametrize(
    "check",
    [
        explore,
        lambda system: fuzz(system, properties=[Agreement()], schedules=5_000, seconds=600),
        lambda system: simulate(system, faults=[(1, Crash(0)), (2, Restart(0))]),
    ],
)
def test_restart_must_create_a_removed_field_without_reading_it(restart, check):
    system = System([type("Forgets", (Creates,), {"restart": restart}), Base], crashes=1, restarts=1)
    with pytest.raises(ProtocolError, match=r"in restart\(\): the crash removed self.count.*assign it in __init__"):
        check(system)


def test_restart_can_create_the_fields_again_in_any_order():
    class Recovers(Creates):
        def restart(self):
            if self.id == 1:
                self.lead()
            self.count = 0

    system = System(Recovers, 2, crashes=None, restarts=None)
    assert Run(system, [Crash(1), Restart(1)]).last == system.initial() and len(explore(system, reduce=False)) == 4


def test_either_branch_of_a_choice_can_create_a_field():
    class Flips(Base):
        def start(self):
            if self.choose([True, False]):
                self.heads = 1
            else:
                self.tails = 1

    assert {tuple(c.fields(0)) for c in explore(System(Flips, 1))} == {(), ("heads",), ("tails",)}
    assert all(build_scene(simulate(System(Flips, 2), seed)) for seed in range(4))


def test_source_code_is_not_needed():
    exec("class Typed(Base):\n def start(self):\n  self.count = 1", names := {"Base": Base})
    assert simulate(System(names["Typed"], 1)).last[0].count == 1


@pytest.mark.ci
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
        System(type("Faulty", (Creates,), members), 2).initial()


def test_error_in_start_is_reported_once_by_the_run(capsys):
    class Fails(Base):
        durable = ("late",)

        def start(self):
            print("starting")
            self.late = 1 / 0

    assert "ZeroDivisionError" in explore(System(Fails, 2)).results["Assertion"].reason
    assert capsys.readouterr().out == ""
