"""The four Raft graders accept correct servers, and name the rule that a wrong one breaks."""

import re
from functools import cache
from itertools import combinations, pairwise

import pytest

from consensus_book.exercises import CATALOG
from consensus_book.grading import search
from consensus_book.grading.submission import find_last_protocol, load_submission
from consensus_lab import Deliver
from consensus_lab.widgets.payloads import get_main_scene
from tests.book_package.challenges.raft_matrix import edit
from tests.book_package.challenges.raft_mistakes import (
    CACHED_TERM,
    CHECK_QUORUM,
    CHECK_QUORUM_BY_HEARTBEATS,
    EMPTY_HEARTBEATS,
    LOYAL_VOTERS,
    MISTAKES,
    ONE_ENTRY,
    SEPARATE_HEARTBEATS,
)
from tests.book_package.challenges.raft_styles import STYLES
from tests.book_package.chapters.listings.cells import send
from tests.book_package.grading.answers import grade, read_solution

STEPS = "raft_election", "raft_replication", "raft_commit", "write_raft"
COMMON_MISTAKES = (
    "votes twice",
    "counts old votes",
    "has a fixed timeout",
    "ignores the previous term",
    "never truncates",
    "never backs up",
    "truncates on an old request",
    "trims 2 or more entries on a late heartbeat",
    "answers while another follower lags",
    "has no election restriction",
    "commits old entries",
    "copies leader_commit",
    "keeps match_index between terms",
    "loses its log",
    "has no timer after a restart",
)
OTHER_MISTAKES = [name for name in MISTAKES if name not in COMMON_MISTAKES]


@cache
def check_in_page(name, code):
    return send({"type": "check", "exercise": name, "code": code, "seconds": None})["check"]


def get_scene(result):
    return get_main_scene(result["stage"]["entries"][0])


def test_each_step_follows_the_last_and_shares_its_starter():
    assert [CATALOG[name].follows for name in STEPS] == ["", *STEPS[:-1]]
    assert len({CATALOG[name].starter for name in STEPS}) == 1


@pytest.mark.parametrize(
    ("steps", "hint"), list(zip(pairwise(STEPS), ["appends each command", "didn't commit it", "lost its term"]))
)
def test_a_solution_fails_the_next_step(steps, hint):
    outcome = grade(steps[1], read_solution(steps[0]))
    assert not outcome and hint in outcome.hint


def test_truncating_fails_even_if_the_leader_repairs_it():
    truncate = {"        for term, command in": "        del self.log[index:]\n        for term, command in"}
    resend_all = {"prev = self.next_index[follower] - 1": "prev = 0", "copies >= self.majority": "False"}
    outcome = grade("raft_replication", edit(truncate | resend_all))
    assert "loses an entry that it had acknowledged" in outcome.why and "only at a conflict" in outcome.hint
    assert (outcome.kind, outcome.headline) == ("violated", "Durability is violated")


@pytest.mark.parametrize("name", STEPS)
def test_an_idle_exchange_has_to_end(name):
    outcome = grade(name, edit(MISTAKES["answers every acknowledgment"].edits))
    (run,) = outcome.runs.values()
    assert outcome.has_failed and outcome.headline == "The messages never stop"
    assert {type(event) for event in run.events[outcome.step :]} == {Deliver}


@pytest.mark.ci
@pytest.mark.parametrize("name", ["raft_commit", pytest.param("write_raft", marks=pytest.mark.slow)])
def test_figure_8_is_shown_with_one_entry(name):
    (run,) = grade(name, edit(MISTAKES["commits old entries"].edits)).runs.values()
    assert len(run) <= 30 and max(len(node.log) for node in run.last) == 1


@pytest.mark.parametrize("name", STEPS)
def test_the_run_for_a_pass_has_one_leader_and_no_crash(name):
    protocol = find_last_protocol(load_submission(read_solution(name)))
    run = next(iter(CATALOG[name].cases[0].play(protocol))).run
    assert [node.current_term for node in run.last] == [1, 1, 1]
    assert not any(configuration.crashed for configuration in run.configurations)


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("AppendEntriesReply(self.current_term, False, 0)", "RequestVoteReply(self.current_term, False)"),
        ("RequestVoteReply(self.current_term, granted)", "AppendEntriesReply(self.current_term, granted, 0)"),
    ],
)
@pytest.mark.ci
def test_reply_of_the_wrong_kind_gets_a_verdict(old, new):
    assert grade("raft_election", edit({old: new})).kind != "error"


@pytest.mark.ci
@pytest.mark.parametrize(
    "edits",
    [
        {"self.commit_index = index": "self.commit_index = self.log.index(self.log[index - 1]) + 1"},
        {'"leader":\n            self.log.append(': '"leader" and command not in dict(self.log).values():\n'
         "            self.log.append("},
    ],
)  # fmt: skip
def test_equal_commands_must_both_be_committed(edits):
    assert grade("raft_commit", edit(edits)).headline == "Not enough progress"


@pytest.mark.ci
def test_backing_up_past_the_start_of_the_log_fails():
    outcome = grade("raft_replication", read_solution("raft_replication").replace("] < reply", "] <= reply"))
    assert "loses an entry that it had acknowledged" in outcome.why


def test_run_opens_at_the_cause_and_a_permanent_crash_is_not_blamed():
    old = 'self.clear_timer("heartbeat")\n            self.reset_election_timer()'
    outcome = grade("raft_commit", read_solution("raft_commit").replace(old, 'self.clear_timer("heartbeat")'))
    assert re.match(f"At step {outcome.step}, . stepped down with no election timer", outcome.hint), outcome


@pytest.mark.slow
@pytest.mark.parametrize(("name", "later"), list(combinations(STEPS, 2)))
def test_later_solutions_pass(name, later):
    assert (outcome := grade(name, read_solution(later))), outcome


@pytest.mark.slow
@pytest.mark.parametrize("name", STEPS)
@pytest.mark.parametrize("protocol", STYLES)
def test_other_styles_pass(protocol, name):
    assert (outcome := CATALOG[name].check(protocol)), outcome


@pytest.mark.slow
@pytest.mark.parametrize("edits", [EMPTY_HEARTBEATS, ONE_ENTRY, SEPARATE_HEARTBEATS, LOYAL_VOTERS])
def test_correct_variations_pass(edits):
    assert (outcome := grade("raft_commit", edit(edits))), outcome


@pytest.mark.ci
@pytest.mark.parametrize(
    "name", [*COMMON_MISTAKES, *(pytest.param(name, marks=pytest.mark.slow) for name in OTHER_MISTAKES)]
)
def test_a_mistake_fails_with_its_rule(name):
    task, hint, edits, style = MISTAKES[name]
    outcome = grade(task, edit(edits | style))
    if hint.endswith("Error"):
        assert outcome.kind == "error" and hint in outcome.why, outcome
    else:
        assert outcome.has_failed and hint in outcome.hint, outcome


@pytest.mark.slow
@pytest.mark.parametrize("edits", [CHECK_QUORUM, CHECK_QUORUM_BY_HEARTBEATS, CACHED_TERM])
@pytest.mark.parametrize("name", STEPS)
def test_check_quorum_and_a_cached_term_pass_without_a_note(name, edits):
    outcome = grade(name, edit(edits))
    assert outcome.passed and not outcome.note, outcome


@pytest.mark.ci
def test_fields_may_be_created_in_a_start_that_chooses():
    start = "def start(self):\n        self.log = []\n        self.luck = self.choose([1, 2])"
    assert (
        check_in_page("raft_election", edit({"    log: list = []\n": "", "def start(self):": start}))["kind"]
        == "passed"
    )


@pytest.mark.ci
def test_a_pass_opens_at_the_step_that_breaks_a_rule():
    outcome = grade(
        "raft_election",
        edit({"self.voted_for = candidate\n            self.reset_election_timer()": "self.voted_for = candidate"}),
    )
    (run,) = outcome.runs.values()
    voter, replies = run.events[outcome.step - 1].node, [reply for _, reply in run.reaction(outcome.step).sent]
    assert outcome.passed and [reply.vote_granted for reply in replies] == [True]
    assert outcome.summary.startswith(f"Passed, but at step {outcome.step}, {'ABCDE'[voter]} granted a vote without")


@pytest.mark.ci
@pytest.mark.parametrize(
    ("edits", "fix"),
    [
        ({"    commit_index: int = 0\n": ""}, "declare it: commit_index: int = 0"),
        ({"    log: list = []\n": "", ', "log")': ")"}, "declare it: log: list = []"),
        ({"log: list = []": "log: list = None"}, "must be a list or tuple of entries, got None"),
        ({"log: list = []": "log: list = [(0, None)]"}, "no placeholder for index 0"),
        ({"commit_index: int = 0": "commit_index: int = -1"}, "got -1; start it at 0"),
        ({'self.role = "leader"': 'self.role = "Leader"'}, "got 'Leader'"),
        ({"append((self.current_term, command))": "append([self.current_term, command])"}, "(term, command) tuple"),
        ({"append((self.current_term, command))": "append((command, self.current_term))"}, "(term, command) tuple"),
        ({'set_timer("heartbeat"': 'set_timer("tick"'}, "got 'tick'; use one of these; for CheckQuorum"),
        ({"range(10, 21)": "range(150, 300)"}, "must last from 10 to 20, got 150"),
        ({"prev, self.term_at(prev), entries,": "prev, entries, self.term_at(prev),"}, "the order is AppendEntries("),
        ({"def propose": "def submit"}, "define propose(self, command)"),
        ({"def timeout": "def on_timer"}, "define timeout(self, name)"),
        (
            {"class MyRaft": "from consensus_lab import Message\nclass RequestVoteReply(Message):\n"
             "    term: int\n    vote_granted: bool\nclass MyRaft"},
            "only Raft's four messages",
        ),
        ({"self.votes.add(voter)": "self.votes.append(voter)"}, "append"),
    ],
)  # fmt: skip
def test_breaking_the_contract_is_an_error_with_a_fix(edits, fix):
    result = check_in_page("raft_replication", edit(edits))
    assert result["kind"] == "error" and fix in result["why"] and "With" not in result["why"], result["why"]


@pytest.mark.ci
@pytest.mark.parametrize(
    ("mistake", "violated"),
    [
        ("commits old entries", ["LeaderCompleteness"]),
        ("trims 2 or more entries on a late heartbeat", ["Durability"]),
        ("isn't reset by heartbeats", []),
    ],
)
def test_a_failure_plays_and_forks_with_the_readers_class(mistake, violated):
    task, hint, edits, _ = MISTAKES[mistake]
    result = check_in_page(task, edit(edits))
    scene = get_scene(result)
    assert scene["protocol"] == "MyRaft"
    assert all(
        names[:3] == ["current_term", "log", "commit_index"] for names in result["stage"]["entries"][0]["fields"]
    )
    assert hint in result["hint"] and int(re.match(r"At step (\d+)", result["hint"])[1]) <= len(scene["steps"])
    inner = {"type": "extend", "run": scene["run"], "at": len(scene["steps"]), "event": {"kind": "crash", "node": 2}}
    fork = send({"type": "with", "exercise": task, "code": edit(edits), "request": inner})["scene"]
    assert len(fork["steps"]) == len(scene["steps"]) + 1
    for shown in scene, fork:
        assert [prop["name"] for prop in shown["properties"] if prop["violated"]] == violated


@pytest.mark.ci
@pytest.mark.parametrize(
    ("mistake", "field"), [("forgets its last term in a restart", "last_term"), ("loses its vote", "voted_for")]
)
def test_card_shows_the_field_with_the_bug(mistake, field):
    (entry,) = check_in_page("write_raft", edit(MISTAKES[mistake].edits))["stage"]["entries"]
    assert field in entry["fields"][get_main_scene(entry)["steps"][entry["step"] - 1]["node"]]


@pytest.mark.parametrize("body", ["return self.log[index][0]", "assert index > 0", "while True: pass"])
def test_error_in_a_helper_names_the_lines_that_called_it(body):
    code = edit({"return self.log[index - 1][0] if index > 0 else 0": body})
    result, lines = check_in_page("raft_election", code), code.splitlines()
    callers = re.findall(r"called from line (\d+) in (\w+)", result["why"])
    assert body in lines[result["line"] - 1] and [name for _, name in callers] == ["start_election", "timeout"]
    assert ["term_at(" in lines[int(callers[0][0]) - 1], "start_election(" in lines[int(callers[1][0]) - 1]] == [
        True
    ] * 2


def test_prints_belong_to_their_line_in_every_iteration():
    send_request = "self.send(node, RequestVote("
    code = edit({send_request: f"print('to', node, '.' * 200); {send_request}", "self.majority:\n": "1:\n"})
    scene = get_scene(check_in_page("raft_election", code))
    ((row, text),) = next(step["prints"] for step in scene["steps"] if "prints" in step)
    assert "print('to'" in scene["code"][row][1] and [len(line) for line in text.splitlines()] == [205] * (
        len(scene["names"]) - 1
    )


def test_a_search_finds_a_violation_by_itself():
    protocol = find_last_protocol(load_submission(edit(MISTAKES["loses its vote"].edits)))
    outcome = CATALOG["write_raft"].cases[-2].start(protocol, {})(None, False)
    assert outcome.headline == "Election Safety is violated"
    assert [run.system.classes[0] for run in outcome.runs.values()] == [protocol]


def test_a_search_that_hits_its_limit_does_not_pass(monkeypatch):
    monkeypatch.setattr(search, "MAX_STATES", 10)
    monkeypatch.setattr(search, "MAX_SCHEDULES", 1)
    outcome = CATALOG["raft_election"].cases[-1].start(STYLES[0], {})(None, False)
    assert (outcome.kind, outcome.lines[0][0]) == ("inconclusive", "inconclusive")
