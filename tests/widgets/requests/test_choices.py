"""What a reader can do to a run: the faults that no budget forbids, and the commands that can be proposed."""

import json

import pytest

from consensus_lab import Crash, Node, Propose, Restart, Run, System, explore, simulate
from consensus_lab.protocols import Client, Machine, MajorityVote, MultiPaxos, Put, Raft
from consensus_lab.viz.scene.build import build_scene
from consensus_lab.widgets import Figure, Stage
from consensus_lab.widgets.payloads import get_main_scene
from tests.viz.scene.services import Account, Jobs, Seats, replicate

VOTE = System(MajorityVote, 2, {0: "red", 1: "blue"})


def get_scene(widget):
    return get_main_scene(widget.payload["entries"][0])


def send(widget, kind, scene, **fields):
    reply = json.loads(widget.request(json.dumps({"type": kind, "run": scene["run"], **fields})))
    assert "error" not in reply, reply
    return reply["scene"]


def propose(widget, scene, at, node, label):
    fork = send(widget, "extend", scene, at=at, event={"kind": "propose", "node": node, "value": label})
    return Run.from_object(fork["run"], widget.protocols)


@pytest.mark.parametrize("show", [Figure, Stage])
def test_budgets_of_zero_do_not_bind_the_reader(show):
    widget = show(simulate(System(Raft, 3), faults=[(1, Crash(0))], until=2))
    scene = get_scene(widget)
    assert scene["next"].keys() == {"crash", "restart", "timeout"}
    for kind in ("timeout", "crash", "restart") * 2:
        event = {"kind": kind, "node": 1, "name": "election"}
        scene = send(widget, "extend", scene, at=len(scene["steps"]), event=event)
    assert send(widget, "open", scene)["budgets"] == {"crash": None, "restart": None, "timeout": None}


def test_node_without_durable_fields_restarts_only_if_the_run_has_a_restart():
    run = simulate(VOTE, faults=[(0.1, Crash(0)), (0.2, Restart(0))])
    assert "restart" in get_scene(Figure(run))["next"]
    assert "restart" not in get_scene(Figure(run.rewind(run.events.index(Restart(0)))))["next"]


@pytest.mark.parametrize("show", [Figure, Stage])
def test_spent_budgets_do_not_bind_the_reader(show):
    widget = show(Run(VOTE.replace(crashes=1, restarts=1), [Crash(0)]))
    scene = get_scene(widget)
    for kind, node in ("crash", 1), ("restart", 0), ("restart", 1):
        scene = send(widget, "extend", scene, at=len(scene["steps"]), event={"kind": kind, "node": node})
    assert send(widget, "open", scene)["budgets"] == {"crash": None, "restart": None, "timeout": None}


def test_report_keeps_its_budgets_but_its_counterexample_alone_does_not():
    report = explore(VOTE).results
    assert get_scene(Stage(report))["budgets"] == {}
    run = report["Termination"].run
    lifted = get_scene(Figure(run, outcomes=True))
    plain = build_scene(run, valencies=True)
    assert {key for key in lifted if lifted[key] != plain.get(key)} == {"budgets", "next", "run"}


def test_timer_is_offered_without_calling_its_handler():
    class Unfinished(Node):
        def start(self):
            self.set_timer("later", after=9)

        def timeout(self, name):
            raise NotImplementedError

    assert "timeout" in get_scene(Figure(Run(System(Unfinished, 1))))["next"]


class Echo(Machine):
    initial = 0
    commands = ("add", 5), [1, 2], "reset", 7, Put("x", 1)

    def apply(self, state, command):
        return state, command


@pytest.mark.ci
@pytest.mark.parametrize("machine", [Account(), Seats(), Jobs(), Echo()], ids=lambda machine: type(machine).__name__)
def test_each_command_is_proposed_as_itself_in_a_fork_that_precedes_it(machine):
    figure = Figure(Run(System([replicate(machine)] * 3 + [Client]), [Propose(3, machine.commands)]))
    fork = send(figure, "extend", get_scene(figure), at=0, event={"kind": "crash", "node": 0})
    fork = send(figure, "continue", fork, at=1, seed=1)
    for scene in get_scene(figure), send(figure, "open", fork):
        for label, command in zip(scene["proposals"], machine.commands, strict=True):
            assert propose(figure, scene, 0, 1, label).events == (Propose(1, command),)
            assert propose(figure, scene, 0, 3, label).last[3].queue == (command,)


def test_planned_commands_are_still_proposed_together():
    commands = Put("x", 1), Put("y", 2)
    stage = Stage(Run(System([Raft, Client], proposals={1: commands})))
    scene = get_scene(stage)
    (planned,) = scene["next"]["propose"]
    assert propose(stage, scene, 0, 1, planned.text).last[1].queue == commands


def test_vote_on_strings_has_no_commands_and_a_vote_on_tuples_keeps_them_whole():
    assert "commands" not in build_scene(Run(VOTE))["run"]
    assert build_scene(Run(VOTE.with_proposals({0: (1, 2)})))["proposals"] == ["(1, 2)"]


@pytest.mark.parametrize("commands", [[{"message": ["Unknown"]}], [[]], [{"object": ["Popen"]}]])
def test_link_with_invalid_commands_is_refused(commands):
    run = Run(VOTE)
    reply = Stage(run).handle_request({"type": "open", "run": run.to_object() | {"commands": commands}})
    assert reply.keys() == {"error"}


class SelfStarting(MajorityVote):
    def start(self):
        self.propose(self.id)


@pytest.mark.parametrize(
    ("run", "is_stuck"),
    [
        (Run(System(MultiPaxos, 3)), False),
        (Run(System(MajorityVote, 2), [Crash(0)]), False),
        (Run(System(MajorityVote, 2), [Crash(0), Propose(1, "red")]), True),
        (Run(System(SelfStarting, 2)), True),
    ],
)
def test_fork_violates_termination_only_if_there_was_something_to_decide(run, is_stuck):
    figure = Figure(run, show=["Termination"])
    fork = send(figure, "continue", get_scene(figure), at=len(run), seed=1, properties=["Termination"])
    violated = [verdict["name"] for verdict in fork["properties"] if verdict["violated"] is not None]
    assert violated == (["Termination"] if is_stuck else [])
