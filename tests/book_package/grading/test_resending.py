"""An answer that resends its messages on a timer gets the verdict that it deserves."""

import pytest

from consensus_book.exercises import CATALOG
from consensus_book.grading import search
from consensus_book.grading.submission import find_last_protocol, load_submission
from consensus_lab import explore
from tests.book_package.grading.answers import check_code, grade, read_solution

RESENDING = """
class Resending({base}):
    outbox: list = []

    def send(self, to, message):
        super().send(to, message)
        if to != self.id and (to, message) not in self.outbox:
            self.outbox.append((to, message))
            self.set_timer("resend", after=5)

    def timeout(self, name):
        if name != "resend":
            super().timeout(name)
        elif self.decided is None:
            for to, message in self.outbox:
                super().send(to, message)
            self.set_timer("resend", after=5)
"""
RETRYING_CLIENT = """
class Moved(Message):
    value: str | None


class Retrying(Handover):
    def timeout(self, name):
        if name == "maintenance":
            self.coordinator = B
            self.broadcast(Moved(self.value))
        elif self.decided is None:
            self.propose(self.request)

    def propose(self, value):
        super().propose(value)
        self.set_timer("retry", after=5)

    def receive(self, sender, message):
        match message:
            case Moved(value):
                self.coordinator = B
                self.value = value
            case Initialize() if self.coordinator != self.id:
                pass
            case _:
                super().receive(sender, message)
"""


def add_resending(code):
    return code + RESENDING.format(base=find_last_protocol(load_submission(code)).__name__)


@pytest.mark.ci
def test_client_that_retries_passes_and_the_result_says_what_was_searched():
    outcome = grade("hand_over", CATALOG["hand_over"].starter + RETRYING_CLIENT)
    assert outcome.passed and "one copy of each message" in repr(outcome), outcome


@pytest.mark.ci
@pytest.mark.parametrize(
    ("old", "new", "violated"),
    [
        ("self.value = value", "pass", "Agreement"),
        ("self.coordinator = B\n                self", "self", "Termination"),
    ],
)
def test_retries_do_not_hide_a_mistake(old, new, violated):
    outcome = grade("hand_over", CATALOG["hand_over"].starter + RETRYING_CLIENT.replace(old, new))
    assert outcome.headline == f"{violated} is violated", outcome


@pytest.mark.ci
@pytest.mark.parametrize("seconds", [None, 30], ids=["notebook or command", "editor"])
def test_known_violation_ends_the_search(seconds, monkeypatch):
    graphs = []

    def explore_and_record(*arguments, **options):
        graphs.append(explore(*arguments, **options))
        return graphs[-1]

    monkeypatch.setattr(search, "explore", explore_and_record)
    never_moves = RETRYING_CLIENT.replace("self.coordinator = B\n                self", "self")
    result = check_code(CATALOG["hand_over"].starter + never_moves, seconds=seconds)
    assert result["headline"] == "Termination is violated"
    assert max(map(len, graphs)) <= search.MAX_STATES_AFTER_VIOLATION


@pytest.mark.slow
@pytest.mark.parametrize(
    "name",
    [
        "single_coordinator", "off_by_one", "tie_break", "change_a_vote", "split_vote", "pay_once", "withdraw",
        "paxos_acceptor", "paxos_proposer", "write_paxos", "flexible_quorums",
    ],
)  # fmt: skip
def test_resending_changes_no_verdict(name):
    starter = CATALOG[name].starter
    assert (outcome := grade(name, add_resending(f"{starter}\n{read_solution(name)}"))), outcome
    assert grade(name, add_resending(starter)).has_failed
