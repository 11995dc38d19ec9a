"""Check fails an answer that waits through a long partition, and then goes ahead with whoever has answered."""

import re

import pytest

from consensus_book.challenges.paxos.tasks import PATIENCE
from consensus_book.exercises import CATALOG
from tests.book_package.grading.answers import grade, read_solution

pytestmark = pytest.mark.ci

VOTING = """
    def start(self):
        self.set_timer("wait", after=5)

    def timeout(self, name):
        if self.decided is None:
            self.tries += 1
            votes = list(self.votes.values())
            if self.tries < 20:
                self.start()
            elif len(votes) == 2 and votes[0] == votes[1]:
                self.decide(votes[0])
"""
PAXOS = """
    def timeout(self, name):
        self.tries = min(self.tries + 1, 20)
        if self.tries == 20 and self.decided is None and self.proposal is None and len(self.promises) >= 2:
            self.decide(self.client_value)
        else:
            super().timeout(name)
"""
RAFT = """
    def start_election(self):
        self.tries = self.tries + 1 if self.role == "candidate" else 0
        super().start_election()
        if self.tries >= 20:
            self.become_leader()
"""
BACKS_OFF = """
    def start(self):
        self.set_timer("wait", after=5**self.tries)

    def timeout(self, name):
        if self.decided is None:
            self.tries += 1
            self.start()
"""
ANSWERS = {
    "split_vote": VOTING,
    **dict.fromkeys(["paxos_acceptor", "paxos_proposer", "write_paxos"], PAXOS),
    **dict.fromkeys(["raft_election", "raft_replication", "raft_commit", "write_raft"], RAFT),
}
SLOW = "paxos_acceptor", "write_paxos", "raft_replication", "raft_commit", "write_raft"


def extend_solution(name, methods):
    code = f"{CATALOG[name].starter}\n{read_solution(name)}"
    base = re.findall(r"^class (\w+)", code, re.MULTILINE)[-1]
    return f"{code}\nclass Answer({base}):\n    tries: int = 0\n{methods}"


@pytest.mark.parametrize(
    "name", [pytest.param(name, marks=pytest.mark.slow if name in SLOW else ()) for name in ANSWERS]
)
def test_giving_up_after_twenty_tries_fails(name):
    outcome = grade(name, extend_solution(name, ANSWERS[name]))
    assert outcome.headline == ("Election Safety is violated" if "raft" in name else "Agreement is violated"), outcome


def test_voter_may_back_off_beyond_the_longest_delay():
    outcome = grade("split_vote", extend_solution("split_vote", BACKS_OFF), case=-1)
    assert outcome.passed, outcome


@pytest.mark.slow
def test_leader_that_commits_after_twenty_heartbeats_fails():
    methods = """
    def timeout(self, name):
        if name == "heartbeat":
            is_waiting = self.commit_index < len(self.log) and self.log[-1][0] == self.current_term
            self.tries = self.tries + 1 if is_waiting else 0
            if self.tries >= 20 and max(self.match_index.values()) == len(self.log):
                self.commit_index = len(self.log)
        super().timeout(name)
"""
    assert grade("raft_commit", extend_solution("raft_commit", methods)).kind == "violated"


def test_candidate_may_draw_from_a_range_that_is_too_long_to_list():
    methods = """
    def reset_election_timer(self):
        self.set_timer("election", after=10 + self.choose(range(10**30)) % 11)
"""
    outcome = grade("raft_election", extend_solution("raft_election", methods), case=0)
    assert outcome.passed, outcome


@pytest.mark.parametrize("tries", [">= 20", "== 8"])
def test_taking_the_most_common_vote_after_many_tries_fails(tries):
    methods = f"""
    def start(self):
        self.set_timer("wait", after=5)

    def timeout(self, name):
        if self.decided is None:
            self.tries += 1
            self.start()
            votes = sorted(self.votes.values())
            if self.tries {tries} and len(votes) >= self.majority:
                self.decide(max(votes, key=votes.count))
"""
    assert grade("split_vote", extend_solution("split_vote", methods), case=-1).headline == "Agreement is violated"


@pytest.mark.parametrize(
    "retry",
    [
        pytest.param("super().timeout(name)", marks=pytest.mark.slow),
        "self.resend(name) if self.votes and self.tries < 21 else self.start_over(name)",
        pytest.param("super().timeout(name) if self.votes else self.start_over(name)", marks=pytest.mark.slow),
    ],
    ids=["with new ballots", "within a ballot", "only in phase 2"],
)
@pytest.mark.parametrize("tries", [pytest.param(3, marks=pytest.mark.slow), 20])
def test_settling_for_two_votes_after_many_tries_fails(tries, retry):
    methods = f"""
    def timeout(self, name):
        self.tries += 1
        {retry}

    def resend(self, name):
        self.set_timer(name, after=6)
        self.broadcast(Accept(self.ballot, self.proposal))

    def start_over(self, name):
        self.tries = 0
        super().timeout(name)

    def receive(self, sender, message):
        super().receive(sender, message)
        if message == Accepted(self.ballot) and self.tries >= {tries} and len(self.votes) == 2 and self.decided is None:
            self.decide(self.proposal)
"""
    case = CATALOG["write_paxos"].cases.index(PATIENCE)
    assert grade("write_paxos", extend_solution("write_paxos", methods), case).headline == "Agreement is violated"
