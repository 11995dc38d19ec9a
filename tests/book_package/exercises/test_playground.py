"""The playground: infinite state spaces, and proposals other than those that the reader chose."""

import pytest

from consensus_book.exercises.playground import case_from_settings, check_playground, create_playground_grader
from consensus_lab import Message, Node


class Number(Message):
    number: int


class Counts(Node):
    """Counts forever."""

    count: int = 0

    def propose(self, value):
        self.send((self.id + 1) % 3, Number(1))

    def receive(self, sender, message):
        self.count += message.number
        self.send((self.id + 1) % 3, Number(self.count % 1000))


def test_each_resume_fuzzes_more_schedules():
    grader = create_playground_grader(Counts, case_from_settings({}))
    schedule_counts = []
    for _ in range(2):
        outcome = check_playground(grader, 0.5)
        assert outcome.kind == "inconclusive" and "random schedules" in outcome.why
        assert [status for status, _ in outcome.lines[:3]] == ["inconclusive"] * 3
        schedule_counts.append(grader.searches[0].fuzzed_schedules)
    assert 0 < schedule_counts[0] < schedule_counts[1]


class Proposal(Message):
    value: str


class WaitsForEveryone(Node):
    proposals: dict = {}

    def propose(self, value):
        self.broadcast(Proposal(value))

    def receive(self, sender, message):
        self.proposals[sender] = message.value
        if len(self.proposals) == len(self.nodes):
            self.decide(min(self.proposals.values()))


class FirstHeard(WaitsForEveryone):
    def receive(self, sender, message):
        if self.decided is None:
            self.decide(message.value)


class WaitsUnlessAlone(WaitsForEveryone):
    def receive(self, sender, message):
        if sender == 0 and not self.proposals:
            self.decide(message.value)
        self.proposals[sender] = message.value


def check(protocol, **settings):
    return check_playground(create_playground_grader(protocol, case_from_settings(settings)))


@pytest.mark.parametrize(("protocol", "name"), [(FirstHeard, "Agreement"), (WaitsUnlessAlone, "Termination")])
def test_violation_with_other_proposals_is_reported(protocol, name):
    outcome = check(protocol, n=2, proposals="one")
    assert outcome.kind == "violated" and list(outcome.runs) == [f"{name} is violated"]
    assert "needs other proposals" in outcome.why
    assert "(if A proposes" in outcome.results[name].reason and "and B proposes" in outcome.results[name].reason


def test_protocol_may_wait_for_the_chosen_proposers():
    assert check(WaitsForEveryone, proposals="all").passed
    assert check(WaitsForEveryone, proposals="two").headline == "Termination is violated"
