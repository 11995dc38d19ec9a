"""Automatic captions leave out nothing that a short run without stories did, and their reasons are the real ones."""

import pytest

from consensus_lab import Crash, Node, Propose, Run, System, never, simulate
from consensus_lab.protocols import Coordinator, MultiPaxos, Paxos, Put, ReplicatedLog
from consensus_lab.viz.scene.build import build_scene


class Decider(Node):
    def propose(self, value):
        self.decide(value)

    def receive(self, sender, message):
        pass


@pytest.mark.parametrize("seed", range(5))
def test_short_run_without_stories_skips_only_steps_that_do_nothing(seed):
    system = System(Coordinator, 3, {0: "red", 1: "blue"}, crashes=1)
    run = simulate(system, seed, faults=[(1, Crash(1))], max_events=40)
    told = {step for step, _ in build_scene(run, code=False)["moments"]}
    skipped = set(range(len(run) + 1)) - told
    assert all(run.reaction(step).is_ignored and run.reaction(step + 1).is_ignored for step in skipped)


def test_decision_may_be_the_word_none():
    nobody = never(lambda c: c[0].decided is not None, "Nobody decides")
    scene = build_scene(Run(System(Decider, 1), [Propose(0, "none")]), properties=[nobody])
    assert scene["ending"] == '“Nobody decides” is violated: A has decided "none".'


def test_crash_that_ends_a_counterexample_says_who_is_stuck():
    run = Run(System(Coordinator, 3, {0: "red"}, crashes=1), [Propose(0, "red"), Crash(2)])
    assert build_scene(run)["steps"][-1]["verdicts"] == ["Nothing more can happen, and A and B have not decided."]


@pytest.mark.parametrize(
    ("protocol", "value"), [(Paxos, "red"), (MultiPaxos, Put("x", 1)), (ReplicatedLog, Put("x", 1))]
)
def test_transcript_spells_a_ballot_in_one_way(protocol, value):
    transcript = simulate(System(protocol, 3, {0: value}), until=20).transcript()
    assert "(1, A)" in transcript and "(1, 0)" not in transcript
