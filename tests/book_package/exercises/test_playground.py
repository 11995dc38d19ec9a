"""The playground on a protocol with an infinite state space."""

from consensus_book.exercises.playground import PlaygroundGrader, case_from_settings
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
    grader = PlaygroundGrader(Counts, case_from_settings({}))
    schedule_counts = []
    for _ in range(2):
        outcome = grader.resume(0.5)
        assert outcome.kind == "bound" and "random schedules" in outcome.why
        assert [status for status, _ in outcome.lines[:3]] == ["open"] * 3
        schedule_counts.append(grader._search.fuzzed_schedules)
    assert 0 < schedule_counts[0] < schedule_counts[1]
