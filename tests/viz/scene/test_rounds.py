"""Captions for round-based voting."""

from consensus_lab import Deliver, Propose, Run, System, simulate
from consensus_lab.protocols import BenOr
from consensus_lab.viz.scene.scene import build_scene

PREFIX = Run(System(BenOr, 3, {0: "red", 1: "blue", 2: "red"})).then(Propose(0, "red"), Propose(1, "blue"))


def list_captions(run):
    return [step["caption"] for step in build_scene(run, valencies=False)["steps"]]


def test_received_votes_are_tallied():
    run = PREFIX.then(Deliver(next(e for e in PREFIX.last.in_flight if (e.sender, e.receiver) == (0, 1))))
    assert list_captions(run)[-1] == (
        "B hears from A: “in round 1 I hold red”. It has heard 2 of 3, 1 for red and 1 for blue, "
        "and tells everyone: “in round 1 I suggest none”."
    )
    fields = dict(build_scene(run, valencies=False)["steps"][-1]["set"]["1"]["fields"])
    assert fields["received"] == "Report 1: A red, B blue; Suggest 1: B none"


def test_captions_cover_coins_and_late_and_early_messages():
    run = simulate(System(BenOr, 4, {0: "red", 1: "blue", 2: "red"}), seed=3, max_events=200)
    captions = "\n".join(list_captions(run))
    for phrase in ("none of them for a value, draws ", "But it is already in round 2.", "saves it for round "):
        assert phrase in captions
