"""Tests for the RaftLab widget and its request handlers."""

import random
from bisect import bisect_right
from functools import cache
from itertools import dropwhile

import pytest

from consensus_book.chapters.replication.raft_lab.excerpt import build_excerpt
from consensus_book.chapters.replication.raft_lab.missions import CRASH, MISSIONS, OPENING
from consensus_book.chapters.replication.raft_lab.narration import narrate
from consensus_book.chapters.replication.raft_lab.servers import BookServers
from consensus_book.chapters.replication.raft_lab.spec import LINK_ACTIONS, NODE_ACTIONS
from consensus_book.chapters.replication.raft_lab.variants import VARIANTS
from consensus_book.chapters.replication.raft_lab.widget import OPENING_TIME
from consensus_book.chapters.replication.raft_scenarios import SCENARIOS
from consensus_book.widgets import RaftLab
from consensus_lab import Deliver, Drop, Timeout
from consensus_lab.viz.scene.build import build_scene
from consensus_lab.widgets.compression import unpack
from consensus_lab.widgets.requests.dispatch import handle_request
from tests.book.variables import read_cells
from tests.book_package.chapters.raft_specs import make_spec, simulate_spec

A, B, C, D, E = range(5)
CORRECT, *RULES = VARIANTS
GOALS = {mission["id"] for mission in MISSIONS}

get_cached_lab = cache(RaftLab)


@pytest.fixture(scope="module")
def lab():
    return get_cached_lab()


def play(*actions, until=80, **settings):
    return simulate_spec(make_spec(*actions, **settings), until).run


def get_missions(run):
    return {note["kind"] for note in narrate(run)} & GOALS


def test_static_output(lab):
    assert "A times out (election)" in lab.transcript and "A has won the first election" in lab.fallback_html
    servers = simulate_spec(OPENING, OPENING_TIME).run.last
    assert servers[A].role == "leader" and [server.commit_index for server in servers] == [1] * 5


def test_recorded_crash_elects_a_second_leader_and_completes_no_mission(lab):
    (recording,) = unpack(lab.payload["packed"])
    opening, crash = lab.payload["excerpt"]["notes"], recording["notes"]
    assert opening[-1]["time"] < OPENING_TIME  # so jumping to the recorded crash undoes nothing
    assert crash[: len(opening)] == opening
    assert [note["text"] for note in crash[len(opening) :]] == [
        "A crashes.",
        "B times out and asks for votes in term 2.",
        "B is elected leader of term 2.",
    ]
    assert not any(note["kind"] in GOALS for note in crash)


@pytest.mark.parametrize(("earlier", "leader"), [([], A), ([(CRASH["time"], "crash", A), (45, "restart", A)], B)])
def test_missions_can_be_won_in_the_sandbox(earlier, leader):
    def follow(*actions):
        return get_missions(play((17, "command"), *earlier, *actions, until=100))

    assert follow((50, "crash", leader), *((50 + i / 100, "timeout", i) for i in (C, D, E))) == {"split-vote"}
    assert follow((50, "isolate", leader)) == {"two-leaders"}
    assert "overwritten" in follow(
        (50, "isolate", leader), (51, "command", leader), (80, "command"), (85, "reconnect", leader)
    )


@pytest.mark.parametrize(
    ("actions", "waits"),
    [
        ([(20, "crash", A), (21, "crash", C), (25, "timeout", D)], [{"start": 20, "end": 25}]),
        ([(20, "crash", B)], []),
        ([(20, "isolate", A), (28, "timeout", D)], [{"start": 20, "end": 28}]),
        ([(20, "isolate", A), (22, "reconnect", A), (28, "timeout", D)], [{"start": 20, "end": 22}]),
        ([(20, "isolate", B), (28, "timeout", D)], []),
        ([(14, "isolate", A), (15, "timeout", B), (20, "crash", A)], [{"start": 14, "end": 15}]),
    ],
)
def test_wait_lasts_from_the_loss_of_the_only_leader_to_the_first_timeout(actions, waits):
    assert build_excerpt(BookServers(), make_spec(*actions), 29, 30)["waits"] == waits


@pytest.mark.ci
@pytest.mark.parametrize("rule", RULES)
def test_every_rule_runs_and_has_a_counterexample(rule):
    scene = build_excerpt(BookServers(), make_spec(rule=rule), 0, 15)["scene"]
    assert scene["protocol"].startswith(VARIANTS[rule].protocol.__name__) and len(scene["names"]) == 5
    ((example,),) = handle_request({"type": "raft_example", "rule": rule})["stage"]["entries"][0]["seeds"]
    assert any(prop["violated"] for prop in example["properties"])
    assert example["budgets"] == {"crash": None, "restart": None, "timeout": None}


MISTAKES = {
    "Ignore former leaders": "It sets log to [T1 x] and leader to A",
    "Vote once per term": "It sets voted_for to B",
    "Win a majority of votes": "sets role to leader",
    "Check the candidate's log": "vote for me in term 2; my log ends with entry 0",
    "Check the previous entry": "A keeps its own x",
    "Truncate only on a conflict": "It clears log",
    "Don't commit by counting old entries": "It sets commit_index to 2",
    "Save the vote to disk": "has forgotten “voted_for”",
    "Save the term to disk": "has forgotten “current_term”",
    "Save the log to disk": "has forgotten “log”",
}


@pytest.mark.ci
@pytest.mark.parametrize("rule", RULES)
def test_known_failure_gives_details_only_for_the_mistake(rule):
    [[moments]] = handle_request({"type": "raft_example", "rule": rule})["stage"]["moments"]
    captions = {moment["k"]: moment["text"] for moment in moments}
    assert MISTAKES[rule] in " ".join(captions.pop(step) for step in VARIANTS[rule].faulty_steps)
    assert [caption for caption in captions.values() if "_" in caption] == []
    assert "is violated: " in moments[-1]["text"]


def test_written_caption_of_a_known_failure_is_true():
    variant = VARIANTS["Check the previous entry"]
    [step] = variant.faulty_steps
    run = SCENARIOS[variant.protocol](variant.protocol)
    told = build_scene(run, code=False)["steps"][step - 1]
    full = " ".join([told["caption"], *told["verdicts"]])
    trigger, _, verdict = variant.caption.split(". ")
    assert trigger in full and verdict in full and "sets commit_index to 1" in full
    [(_, sent)] = run.events[step - 1].envelope.message.entries
    [(_, kept)] = run.configurations[step][0].log
    assert (sent.command, kept.command) == ("y", "x")


def test_election_needs_randomized_timeouts():
    assert not any("elected" in note["text"] for note in narrate(play(randomized=False)))


@pytest.mark.parametrize("seed", range(5))
def test_leader_is_replaced_in_one_election(seed):
    first, second = (note["time"] for note in narrate(play((30, "crash", A), seed=seed)) if "elected" in note["text"])
    assert first < 13 and second - 30 < 17


def test_command_does_not_heal_partition():
    last = play((20, "isolate", A), (21, "command", A)).last
    assert [(len(server.log), server.commit_index) for server in last] == [(1, 0), *[(0, 0)] * 4]


def test_blocked_link_drops_messages_in_one_direction_until_unblocked():
    run = play((20, "block", A, B), (28, "unblock", A, B))
    drops = {time: event.envelope for time, event in zip(run.times, run.events) if isinstance(event, Drop)}
    assert {(e.sender, e.receiver) for e in drops.values()} == {(A, B)} and 20 <= min(drops) < max(drops) < 30


def test_forced_timeout_fires_at_once():
    run = play((20, "timeout", C), until=20)
    assert isinstance(run.events[-1], Timeout) and run.last[C].role == "candidate"


@pytest.mark.ci
@pytest.mark.parametrize("seed", range(10))
def test_random_actions_preserve_the_past_and_respect_cuts(seed):
    rng, actions, is_down = random.Random(seed), [], [False] * 5
    for time in range(14, 110, 4):
        kind, (node, to) = rng.choice(NODE_ACTIONS + LINK_ACTIONS), rng.sample(range(5), 2)
        if is_down[node] and kind in ("command", "timeout"):  # these would be refused
            kind = "restart"
        if kind in ("crash", "restart"):
            is_down[node] = kind == "crash"
        actions.append((time, kind, node, to))
    run, networks, _ = simulate_spec(make_spec(*actions), 130)
    past = play(*actions[:12], until=actions[12][0] - 0.001)
    assert run.rewind(len(past)) == past and "lost" not in get_missions(run)
    for time, event in zip(run.times, run.events):
        if isinstance(event, Deliver):
            network = [network for network in networks if network.time <= time][-1]
            assert (event.envelope.sender, event.node) not in network.cut_links(5)


@pytest.mark.parametrize("seed", range(5))
def test_three_candidates_split_the_vote_until_a_later_term(seed):
    run = play((20, "crash", A), *((20 + node / 100, "timeout", node) for node in (B, C, D)), seed=seed, until=120)
    split, *later = dropwhile(lambda note: note["kind"] != "split-vote", narrate(run))
    votes = [server.voted_for for server in run.rewind(bisect_right(run.times, split["time"] + 0.001)).last[1:]]
    assert f"B has {votes.count(B)}, C has {votes.count(C)} and D has {votes.count(D)}, but it takes 3" in split["text"]
    assert "term 3" in later[0]["text"] and any("is elected" in note["text"] for note in later)


@pytest.mark.parametrize("seed", range(10))
def test_two_candidates_split_the_vote_only_if_neither_wins(seed):
    run = play((20, "crash", A), (20.01, "timeout", B), (20.02, "timeout", D), seed=seed, until=28)
    assert ("split-vote" in get_missions(run)) == all(server.role != "leader" for server in run.last[1:])


def test_ordinary_failover_completes_no_mission():
    assert not get_missions(play((15, "command"), (25, "crash", A), (50, "command"), (60, "restart", A)))


@pytest.mark.parametrize("rule", [CORRECT, "Check the candidate's log", "Save the log to disk"])
def test_committed_entry_is_lost_only_without_its_rule(rule):
    stale = [(15, "crash", E), (16, "command"), (25, "restart", E), (25.01, "timeout", E), (35, "command")]
    outage = [(15, "command"), *((25 + i, "crash", i) for i in range(5))]
    assert ("lost" in get_missions(play(*stale, rule=rule))) == (rule == "Check the candidate's log")
    assert ("lost" in get_missions(play(*outage, rule=rule))) == (rule == "Save the log to disk")


@pytest.mark.ci
def test_late_excerpt_is_short_and_labels_old_terms():
    spec = make_spec((15, "command"), (25, "timeout", B))
    scene = handle_request({"type": "raft_live", "time": 500} | spec)["excerpt"]["scene"]
    entries = [entry for _, _, *entry in scene["logs"]["changes"]]
    assert len(scene["steps"]) < 250 and entries == [[1, "T1", "x=1", True]] * 5
    assert ("T1", 1) in scene["values"] and {view["status"] for view in scene["nodes"]} == {"leader", "follower"}


@pytest.mark.ci
@pytest.mark.parametrize("rule", [CORRECT, "Save the log to disk"])
def test_crashed_server_looks_the_same_in_every_excerpt(rule):
    spec = make_spec((17, "command"), (30, "crash", A), rule=rule)
    for start in 30, 70, 200:
        changes = build_excerpt(BookServers(), spec, start, start + 10)["scene"]["logs"]["changes"]
        entries = [entry for _, node, *entry in changes if node == A]
        assert entries[-1] == [1, "T1", "x=1", True]


def test_switches_are_grouped_under_the_rules_that_the_book_names():
    prose = " ".join(cell.source for cell in read_cells("05a_raft_rules") if cell.cell_type == "markdown")
    groups = {VARIANTS[rule].group for rule in RULES}
    assert len(groups) == 6
    assert [group for group in groups if f"**{group.lower()}**" not in prose] == [], (
        "book/05a_raft_rules.ipynb must name each group in bold; restore the name, or rename it in raft_lab/variants.py"
    )


def test_continued_run_is_bounded():
    run = build_scene(play(servers=3, until=0))["run"]
    scene = handle_request({"type": "continue", "run": run, "at": 0, "seed": 1})["scene"]
    assert len(scene["steps"]) < 40 and scene["ending"] == "A leads term 1. The run goes on."


@pytest.mark.parametrize(
    "fields, error",
    [
        ({"servers": 4}, "3 or 5"),
        ({"seed": "x"}, "must be an integer"),
        ({"rule": "Be nice"}, "no such rule"),
        ({"actions": "none"}, "must be a list"),
        ({"time": None}, "non-negative number"),
        ({"time": 1e8}, "too many messages"),
        (make_spec((1, "flood")), "invalid action"),
        (make_spec((1, "crash", 7)), "no node 7"),
        (make_spec((1, "block", A)), "to must be an integer"),
        (make_spec((2, "crash", A), (1, "crash", B)), "must increase"),
        (make_spec(*((1 + i, "isolate", i) for i in range(5))), "already alone"),
        (make_spec(*((1 + i, "crash", i) for i in range(5)), (9, "command")), "Restart one first"),
        (make_spec((1, "crash", B), (2, "timeout", B)), "B has crashed"),
    ],
)
def test_rejects_invalid_request(fields, error):
    assert error in handle_request({"type": "raft_live", "time": 0} | OPENING | fields)["error"]


def test_captions_explain_messages():
    steps = build_scene(play((15, "command"), until=20))["steps"]
    captions = " ".join(step["caption"] for step in steps)
    for phrase in ("you have my vote in term 1", "append this entry after entry 0", "up to entry 1"):
        assert phrase in captions
    assert "A → C AppendEntries T1 heartbeat" in [step["text"] for step in steps]
