"""Tests for the loss budget of reliable and FIFO networks."""

import pytest

from consensus_lab import Deliver, Drop, Message, Node, ProtocolError, Run, System, explore, fuzz, verdict
from consensus_lab.protocols import MajorityVote
from tests.model.small import explore_naively


class Count(Message):
    number: int


class Counting(Node):
    """Node 0 sends three numbered messages to node 1, which records them."""

    received: tuple = ()

    def start(self):
        for number in range(3) if self.id == 0 else ():
            self.send(1, Count(number))

    def receive(self, sender, message):
        self.received += (message.number,)


def collect_logs(**options):
    return {c.state(1)["received"] for c in explore(System(Counting, 2, **options), reduce=False)}


def test_budget_limits_losses():
    assert collect_logs(network="fifo") == {(), (0,), (0, 1), (0, 1, 2)}
    assert collect_logs(network="fifo", losses=1) == {(), (0,), (0, 1), (0, 1, 2), (1,), (0, 2), (1, 2)}
    assert collect_logs(network="fifo", losses=2) == {(), (0,), (0, 1), (0, 1, 2), (1,), (2,), (0, 2), (1, 2)}


@pytest.mark.ci
@pytest.mark.parametrize("network", ["reliable", "fifo"])
def test_searches_agree_with_losses(network):
    system = System(MajorityVote, 3, {0: "red"}, network=network, losses=2)
    naive = explore_naively(system, max_states=50_000)
    assert set(explore(system, reduce=False)) == set(naive)
    result = {name: len(run) for name, run in explore(system, reduce=False).violations.items()}
    assert result == {name: len(run) for name, run in explore(system).violations.items()} and "Termination" in result


def test_majority_vote_survives_exactly_one_loss():
    for losses, status in ((0, "holds"), (1, "holds"), (2, "violated")):
        result = verdict(MajorityVote, 3, proposals={0: "red"}, crashes=0, losses=losses)
        assert result.status == status
    assert any(isinstance(event, Drop) for event in result["Termination"].run.events)
    assert result.counterexamples.keys() == {"Termination"}


def test_fuzz_drops_messages():
    result = fuzz(System(MajorityVote, 3, {0: "red"}, losses=2), schedules=300)
    assert result.property == "Termination" and any(isinstance(event, Drop) for event in result.run.events)


def test_drop_removes_one_of_two_copies():
    class DoubleSender(Counting):
        def start(self):
            if self.id == 0:
                self.send(1, Count(0))
                self.send(1, Count(0))

    run = Run(System(DoubleSender, 2, losses=1))
    envelope = run.last.in_flight[0]
    run = run.then(Drop(envelope), Deliver(envelope))
    assert [record.outcome for record in run.message_records] == ["drop", "deliver"]
    assert run.last.state(1)["received"] == (0,) and run.last.remaining_budgets.losses == 0
    assert Run.from_json(run.to_json(), DoubleSender) == run and '"losses":1' in run.to_json()
    assert '"losses"' not in Run(System(DoubleSender, 2)).to_json()


def test_loss_budget_errors_suggest_fix():
    run = Run(System(Counting, 2, losses=1))
    first, second, _ = map(Drop, run.last.in_flight)
    with pytest.raises(ProtocolError, match=r"budget is used up; allow more with System\(..., losses=2\)"):
        run.then(first, second)
    with pytest.raises(ProtocolError, match=r"a reliable network does not drop messages; use System\(..., losses=1\)"):
        Run(System(Counting, 2)).then(first)
    for losses, expected in (
        (None, "no limit"),
        (True, "non-negative integer"),
        (-1, "non-negative integer"),
        ("2", "non-negative integer"),
    ):
        with pytest.raises(ProtocolError, match=f"losses.*{expected}"):
            System(Counting, 2, losses=losses)
    with pytest.raises(ProtocolError, match="already allows unlimited losses; omit"):
        System(Counting, 2, network="lossy", losses=2)
