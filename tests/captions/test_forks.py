"""The captions of a fork tell each vote, decision, role and commit of its last picture, and are few and short."""

import random
from statistics import median

import pytest

from tests.book.moves import list_captions, list_moves, read_figures
from tests.captions.omissions import list_omissions
from tests.captions.record import CHAPTERS

KINDS = "crash", "restart", "timeout", "drop"
# Most stories have at most 18 words. A step takes more if it changes three or four things, as when a leader steps down
# to start a ballot, or a follower enters a term and catches up.
MAX_WORDS = 22


def make_forks(title, shown):
    """Yield a fork with one random move, one with two and one with three, each with the step before its first."""
    for count in (1, 2, 3):
        rng = random.Random(f"{title} {count}")
        scene, stops, starts = shown.scene, shown.stops, []
        for _ in range(count):
            options = [(at, move) for at in stops for move in list_moves(scene, at) if move["kind"] in KINDS]
            if not options:
                break
            kind = rng.choice(sorted({move["kind"] for _, move in options}))
            at, move = rng.choice([(at, move) for at, move in options if move["kind"] == kind])
            scene = shown._replace(scene=scene).fork(at, **move)
            starts.append(at)
            stops = range(at + 1, min(at + 8, len(scene["steps"])) + 1)
        if starts:
            yield scene, starts[0]


def check_forks(title, shown):
    """Check a figure's forks, and return the number of captions in each."""
    counts = []
    for scene, at in make_forks(title, shown):
        captions = list_captions(scene, at)
        assert list_omissions(scene, at) == [], (title, captions)
        assert [step["story"] for step in scene["steps"] if len(step.get("story", "").split()) > MAX_WORDS] == []
        counts.append(len(captions))
    return counts


@pytest.mark.ci
@pytest.mark.parametrize(
    ("page", "title"),
    [
        ("02_voting", "C is asleep"),
        ("04_paxos", "Two ballots"),
        ("05_replication", "Prepare once"),
        ("05a_raft_rules", "A forgotten vote"),
    ],
)
def test_forks_of_a_figure_tell_every_change(page, title):
    assert len(check_forks(title, read_figures(page)[title])) == 3


@pytest.mark.slow
def test_forks_of_every_figure_tell_every_change_in_few_captions():
    counts = [count for page in CHAPTERS for figure in read_figures(page).items() for count in check_forks(*figure)]
    assert len(counts) > 100 and median(counts) <= 6 and max(counts) <= 30


def test_second_vote_is_told_and_would_be_missed():
    shown = read_figures("05a_raft_rules")["A forgotten vote"]
    at = shown.stops[1]
    scene = shown._replace(scene=shown.fork(at, kind="crash", node=2)).fork(at + 1, kind="restart", node=2)
    assert list_omissions(scene, at) == []
    scene["moments"] = [(step, text) for step, text in scene["moments"] if not text.startswith("C hears RequestVote")]
    assert ("C", "vote") in [(name, kind) for _, name, kind in list_omissions(scene, at)]
