"""Where a reader's fork stops, where it pauses, and what its last caption says."""

import json
import re
from math import inf

import pytest

from consensus_lab import Crash, Message, Node, Partition, Propose, Run, Script, System, never, simulate
from consensus_lab.protocols import Coordinator, MajorityVote, MultiPaxos, Paxos, Put, Raft, ReplicatedLog
from consensus_lab.protocols.paxos.synod import Accept, Prepare, Promise
from consensus_lab.protocols.replication.clients import Client
from consensus_lab.viz.scene.build import build_scene
from consensus_lab.widgets.requests import parsing
from consensus_lab.widgets.requests.dispatch import handle_request


class Ping(Message):
    pass


class Ticker(Node):
    """Count forever, and do one new thing at the 50th tick."""

    ticks: int = 0
    is_old: bool = False
    decides = False

    def start(self):
        self.set_timer("tick")

    def timeout(self, name):
        self.ticks += 1
        self.is_old = self.ticks >= 50
        self.set_timer("tick")


class Pinger(Node):
    """Ask forever, and decide only on an answer."""

    def propose(self, value):
        self.set_timer("retry")

    def timeout(self, name):
        self.send(1, Ping())
        self.set_timer("retry")

    def receive(self, sender, message):
        self.decide("red")


class Gambler(Node):
    def propose(self, value):
        self.decide(self.choose([value, value.upper()]))

    def receive(self, sender, message):
        pass


def fork(run, at=None, action="continue", properties=(), **event):
    request = {"type": action, "run": build_scene(run, lift_budgets=True)["run"], "seed": 1}
    request |= {"at": len(run) if at is None else at} | ({"event": event} if event else {})
    return handle_request(json.loads(json.dumps(request)), run.system.classes, properties)["scene"]


def list_captions(scene, at):
    return [caption for step, caption in scene["moments"] if step > at]


def test_endless_run_stops_after_the_last_new_thing():
    scene = fork(Run(System(Ticker, 1)))
    assert len(scene["steps"]) == 50
    assert scene["ending"] == "So far, ticks is 50 at every node. The run goes on."


def test_endless_run_does_not_stop_before_a_violation():
    scene = fork(Run(System(Ticker, 1)), properties=[never(lambda c: c[0].ticks == 90, "Young")])
    assert [verdict["violated"] for verdict in scene["properties"] if verdict["name"] == "Young"] == [90]


def test_endless_retry_goes_round_once_and_violates_termination():
    scene = fork(Run(System(Pinger, 2, {0: "red"}), [Propose(0, "red")]), kind="crash", node=1)
    assert "This can go on forever." in scene["ending"] and len(scene["steps"]) < 10


def test_fork_stops_within_the_limits_of_a_link(monkeypatch):
    monkeypatch.setattr(parsing, "MAX_NODE_EVENTS", 30)
    scene = fork(Run(System(Ticker, 1)))
    assert len(scene["steps"]) == 30
    assert "scene" in handle_request({"type": "open", "run": scene["run"]}, Ticker)


@pytest.mark.ci
def test_crash_that_changes_nothing_is_followed_only_by_the_ending():
    run = simulate(System(Raft, 3, {0: Put("x", 1)}), seed=1, until=60)
    follower = next(node for node in run.system.nodes if run.last[node].role == "follower")
    crash, ending = list_captions(fork(run, kind="crash", node=follower), len(run))
    assert "crashes" in crash and ending.endswith("is committed. The run goes on.")


@pytest.mark.parametrize("protocol", [Paxos, MultiPaxos, Raft])
def test_acknowledgment_that_tells_nothing_new_is_no_failure_and_no_moment(protocol):
    scene = fork(Run(System(protocol, 5)), kind="propose", node=0, value="red")
    acks = [step for step in scene["steps"] if re.search("Accepted|AppendEntriesReply", step["text"])]
    idle = [step for step in acks if "set" not in step and step["caption"].endswith(". Nothing changes.")]
    assert idle and not any("stopped" in step or step.get("effect") == "ignored" for step in acks)
    assert not any("ignores" in caption or "Nothing changes" in caption for caption in list_captions(scene, 0))


def test_reply_to_an_earlier_ballot_is_ignored_but_is_no_moment():
    script = Script(System(Paxos, 3, timeouts=None)).propose(0, "red").deliver(0, 1, Prepare).fire(0, "retry")
    scene = build_scene(script.deliver(1, 0, Promise).run)
    assert scene["steps"][-1]["stopped"] == "ignored" and "ignores" not in scene["moments"][-1][1]


def test_only_the_first_refusal_of_each_kind_is_told():
    script = Script(System(Raft, 5, timeouts=None)).fire(0, "election").fire(1, "election").fire(2, "election")
    run = script.deliver(0, 1).deliver(0, 2).deliver(1, 2).run
    assert sum("rejects it" in caption for _, caption in build_scene(run)["moments"]) == 1


def test_fork_names_the_later_proposals_that_it_does_not_make():
    run = simulate(System(MajorityVote, 3, {0: "red"}), faults=[(9, Propose(1, "blue")), (9, Propose(2, "green"))])
    sentence = "The original run’s later proposals, blue and green, aren’t made here."
    assert sentence in fork(run, 1, kind="crash", node=0)["ending"]
    assert "original" not in fork(run, kind="crash", node=0)["ending"]


@pytest.mark.parametrize("action", ["extend", "continue"])
def test_planned_proposal_is_not_said_to_be_left_out(action):
    run = simulate(System(MajorityVote, 3, {0: "red", 1: "blue"}))
    assert "original" not in fork(run, 1, action, kind="crash", node=2)["ending"]


@pytest.mark.parametrize(("node", "is_sent"), [(2, True), (3, False)])
def test_clients_commands_are_left_out_only_if_it_never_proposes_them(node, is_sent):
    run = simulate(System([Raft] * 3 + [Client], proposals={3: (Put("x", 1), Put("y", 2))}), until=1)
    ending = fork(run, 0, kind="crash", node=node)["ending"]
    assert ("original" not in ending) if is_sent else ("later commands, x=1 and y=2, aren’t sent here." in ending)


def test_coordinator_is_seen_to_ignore_a_second_proposal():
    run = simulate(System(Coordinator, 3, {0: "red"}))
    move, refusal = list_captions(fork(run, kind="propose", node=1, value="blue"), len(run))
    assert move.startswith("B proposes blue") and "blue” from B. It ignores the message" in refusal


def test_acceptor_is_seen_to_keep_its_promise():
    script = Script(System(Paxos, 3))
    script.propose(0, "red").deliver(0, 1, Prepare).deliver(1, 0, Promise)
    script.propose(2, "blue").deliver(2, 1, Prepare)
    captions = list_captions(fork(script.run, kind="crash", node=0), len(script.run))
    assert any(f"{Accept.__name__} 1A red from A and ignores it" in caption for caption in captions)


def test_move_that_does_nothing_says_so():
    run = simulate(System(Paxos, 3, {0: "red"}))
    (caption,) = list_captions(fork(run, kind="propose", node=0, value="blue"), len(run))
    assert caption.startswith("A proposes blue. Nothing changes.")


def test_unplanned_proposal_can_make_a_random_choice():
    scene = fork(Run(System(Gambler, 1)), kind="propose", node=0, value="red")
    assert scene["steps"][0]["effect"] in ("decides red", "decides RED")


@pytest.mark.parametrize("action", ["extend", "continue"])
@pytest.mark.parametrize(("at", "tense"), [(0, "is violated"), (1, "was violated earlier")])
def test_only_a_violation_since_the_move_is_in_the_present_tense(action, at, tense):
    run = Run(System(MajorityVote, 3, crashes=2), [Crash(2)])
    scene = fork(run, at, action, [never(lambda c: c.crashed, "Health")], kind="crash", node=0)
    assert f"“Health” {tense}" in scene["ending"]


def test_run_that_is_simulated_from_step_0_is_a_fork():
    assert fork(Run(System(Ticker, 1)), at=0)["ending"].endswith("The run goes on.")


def test_run_that_only_a_partition_holds_up_is_not_said_to_go_on():
    run = simulate(System(MajorityVote, 3, {0: "red"}), faults=[Partition(0, inf, [{0}, {1, 2}])])
    ending = fork(run, kind="crash", node=1)["ending"]
    assert ending.endswith("Nothing more can happen while the partition lasts.")


@pytest.mark.parametrize(("protocol", "is_blamed"), [(MajorityVote, True), (Coordinator, False)])
def test_only_a_protocol_that_counts_is_held_up_by_a_lost_majority(protocol, is_blamed):
    run = Run(System(protocol, 3, {0: "red"}, crashes=2), [Crash(2)])
    assert ("there is no majority" in fork(run, kind="crash", node=1)["ending"]) == is_blamed


def write(protocol, until):
    """Return the run in which A proposes x, up to the first configuration that satisfies `until`."""
    run = simulate(System(protocol, 3, {0: "x"}), until=9)
    return run.rewind(next(step for step, c in enumerate(run.configurations) if until(c)))


@pytest.mark.parametrize("protocol", [MultiPaxos, ReplicatedLog])
def test_fork_ends_when_the_others_learn_what_was_chosen_before_it(protocol):
    run = write(protocol, until=lambda c: c[0].log)
    scene = fork(run, kind="crash", node=0)
    assert "timeout" not in [step["kind"] for step in scene["steps"]]
    assert any(caption.startswith("B and C hear Chosen slot 1 x from A") for caption in list_captions(scene, len(run)))


def test_one_caption_says_what_the_comparison_of_logs_is_for():
    run = write(MultiPaxos, until=lambda c: c[0].is_leader)
    scene = fork(run, kind="timeout", node=0, name="retry")
    assert [message.label for message in scene["messages"]].count("Missing") > 1
    assert sum("Servers compare logs" in caption for caption in list_captions(scene, len(run))) == 1


def test_server_that_waits_for_a_slot_is_seen_to_ask_in_vain():
    run = write(MultiPaxos, until=lambda c: c[2].accepted)
    run = Run(run.system.replace(crashes=None), [*run.events, Crash(0)])
    scene = fork(run, kind="crash", node=1)
    assert any(caption.startswith("C’s timer “sync” goes off.") for caption in list_captions(scene, len(run)))


def test_fork_goes_on_until_a_restarted_server_has_caught_up():
    script = Script(System(MultiPaxos, 3, network="lossy", crashes=None, restarts=None)).crash(1)
    script.propose(0, "x").settle().drop().crash(2)
    scene = fork(script.run, kind="restart", node=1)
    assert list_captions(scene, len(script.run))[-1].startswith("B hears Chosen slot 1 x from A")


@pytest.mark.parametrize("protocol", [MultiPaxos, ReplicatedLog])
def test_ending_names_the_commands_that_a_crash_left_without_a_slot(protocol):
    script = Script(System(protocol, 3, timeouts=None)).propose(0, "x").settle().propose(0, "x").propose(0, "y")
    lost = "y" if protocol is MultiPaxos else "x and y"  # A leader has already sent its Accept for the second x.
    assert f"A crashed before it got a slot for {lost}." in fork(script.run, kind="crash", node=0)["ending"]
    assert "crashed before" not in fork(script.run, kind="crash", node=1)["ending"]


@pytest.mark.ci
def test_answer_is_told_again_only_if_it_arrives_after_the_move():
    run = simulate(System([Raft] * 3 + [Client], proposals={3: Put("x", 1)}), until=40)
    commit = next(step for step, c in enumerate(run.configurations) if any(c[node].commit_index for node in range(3)))
    for at, is_told in (commit - 1, False), (commit, True):
        captions = list_captions(fork(run, at), at)
        assert any(caption.startswith("D hears Answer") for caption in captions) == is_told
