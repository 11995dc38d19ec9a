"""FIFO channels deliver each message exactly once, in the order sent."""

from math import comb, perm

import pytest

from consensus_lab import (
    Crash,
    Deliver,
    Envelope,
    Message,
    Node,
    Partition,
    ProtocolError,
    Restart,
    Run,
    System,
    explore,
    exponential,
    simulate,
)
from tests.model.small import explore_naively


class Count(Message):
    number: int


class Recorder(Node):
    """Nodes 0 and 1 send numbered messages to node 2, which records them."""

    received: tuple = ()
    durable = ("received",)

    def start(self):
        for number in range((3, 2, 0)[self.id]):
            self.send(2, Count(number))

    def receive(self, sender, message):
        self.received += ((sender, message.number),)


class DoubleSender(Recorder):
    """A variant that sends every message twice."""

    def start(self):
        for number in range((2, 1, 0)[self.id]):
            self.send(2, Count(number))
            self.send(2, Count(number))


def filter_by_sender(received, sender):
    return [number for source, number in received if source == sender]


def test_deliveries_interleave_channels():
    interleavings = sum(comb(i + j, i) for i in range(4) for j in range(3))
    fifo, reliable = (System(Recorder, 3, network=name) for name in ("fifo", "reliable"))
    for reduce in (False, True):
        assert len(explore(fifo, reduce=reduce)) == interleavings
        assert len(explore(reliable, reduce=reduce)) == sum(perm(5, k) for k in range(6))
    assert len(explore_naively(fifo)) == interleavings
    assert all(
        filter_by_sender(c.state(2)["received"], 0) == list(range(len(filter_by_sender(c.state(2)["received"], 0))))
        for c in explore(fifo)
    )


def test_equal_messages_are_delivered_separately():
    system = System(DoubleSender, 3, network="fifo")
    received = {c.state(2)["received"] for c in explore_naively(system)}
    assert {tuple(filter_by_sender(log, 0)) for log in received} == {(), (0,), (0, 0), (0, 0, 1), (0, 0, 1, 1)}
    assert {c.state(2)["received"] for c in explore(system)} == received


def test_out_of_order_delivery_is_rejected():
    system = System(Recorder, 3, network="fifo")
    late = Deliver(Envelope(0, 2, Count(1)))
    with pytest.raises(ProtocolError, match=r"FIFO, so the earlier message Count\(0\) must be delivered first"):
        Run(system).then(late)
    run = Run(system).then(Deliver(Envelope(0, 2, Count(0))), late)
    assert run.last.state(2)["received"] == ((0, 0), (0, 1))
    with pytest.raises(ProtocolError, match="not in flight"):
        run.then(late)
    text = Run(System(Recorder, 3), [late]).to_json().replace("reliable", "fifo")
    with pytest.raises(ProtocolError, match="event 1 of the run: .* must be delivered first"):
        Run.from_json(text, Recorder)


def test_fifo_run_round_trips_through_json():
    run = simulate(System(Recorder, 3, network="fifo"), seed=3, delay=exponential(4.0))
    assert Run.from_json(run.to_json(), Recorder) == run
    assert Run.from_json(run.to_json(), Recorder).system.network.name == "fifo"


@pytest.mark.parametrize("seed", range(40))
def test_simulation_preserves_order(seed):
    faults = [
        (0.5, Crash(2)), (2.0, Restart(2)), (2.5, Crash(2)), (4.0, Restart(2)), Partition(0.0, 1.0, [{1}, {0, 2}]),
    ]  # fmt: skip
    system = System(Recorder, 3, network="fifo")
    run = simulate(system, seed, delay=exponential(2.0), faults=faults)
    received = run.last.state(2)["received"]
    assert filter_by_sender(received, 0) == [0, 1, 2] and filter_by_sender(received, 1) == [0, 1]
    prefix = simulate(system, seed, delay=exponential(2.0), max_events=2)
    assert filter_by_sender(simulate(system, seed, after=prefix).last.state(2)["received"], 0) == [0, 1, 2]


def test_reliable_network_reorders_messages():
    runs = [simulate(System(Recorder, 3), seed, delay=exponential(2.0)) for seed in range(10)]
    assert any(filter_by_sender(run.last.state(2)["received"], 0) != [0, 1, 2] for run in runs)


def test_fifo_network_rejects_loss_probability():
    system = System(Recorder, 3, network="fifo")
    with pytest.raises(ProtocolError, match="invalid on a fifo network"):
        simulate(system, loss=0.1)
