"""A counterexample's captions say everything that happened, in every widget."""

import pytest

from consensus_lab import Deliver, Duplicate, Message, Node, Run, System, Timeout, explore, never, simulate
from consensus_lab.protocols import MajorityVote
from consensus_lab.viz.scene.build import build_scene
from consensus_lab.widgets import Figure, Stage
from consensus_lab.widgets.payloads import get_main_scene


class Charge(Message):
    pass


class Response(Message):
    request: int
    status: int
    body: str


class Bank(Node):
    decides = False
    charges: int = 0

    def receive(self, sender, message):
        self.charges = min(self.charges + 1, 2)
        self.send(sender, Response(1, 412, "conflict"))


class Shop(Node):
    decides = False
    card_fields = ("state",)
    state: str = "waiting"
    status: int = 0
    replies: int = 0
    is_open: bool = True

    def start(self):
        self.send(0, Charge())
        self.set_timer("retry", 5)
        self.set_timer("audit", 9)

    def receive(self, sender, message):
        self.state, self.status, self.replies, self.is_open = "gave up", message.status, 1, False
        self.send(0, Charge())
        self.clear_timer("retry")
        self.clear_timer("never set")
        self.set_timer("audit", 9)

    def timeout(self, name):
        self.set_timer(name, 5)


class StrictBank(Bank):
    def receive(self, sender, message):
        assert not self.charges, "charged twice"
        super().receive(sender, message)


def check(is_bad, bank=Bank, network="reliable"):
    system = System([bank, Shop], network=network, names=["Bank", "Shop"], timeouts=1)
    return explore(system, properties=[never(is_bad, name="Safe")], stop_on_violation=True).results


def read_figure(run, **options):
    [[moments]] = Figure(run, **options).payload["moments"]
    return [moment["text"] for moment in moments]


def read_stage(runs):
    return [text for _, text in get_main_scene(Stage(runs).payload["entries"][0])["moments"]]


def test_every_widget_tells_the_contents_the_changes_and_the_timers():
    report = check(lambda c: not c[1].is_open)
    run = report["Safe"].run
    assert read_figure(run) == read_stage(run) == read_stage(report)
    assert read_figure(run) == [
        "At the start, Shop sends Charge to Bank and starts its timer “audit” and its timer “retry”.",
        "Bank receives Charge from Shop. It sets charges to 1 and sends Response(request=1, status=412, body=conflict) "
        "to Shop.",
        "Shop receives Response(request=1, status=412, body=conflict) from Bank. It sets state to gave up, status to "
        "412, replies to 1, and is_open to False, sends Charge to Bank, cancels its timer “retry”, and resets its "
        "timer “audit”. “Safe” is violated: is_open = False at Shop.",
    ]


def test_second_delivery_is_a_duplicate_but_a_second_send_is_not():
    *_, first, second = read_figure(check(lambda c: c[0].charges == 2, network="lossy")["Safe"].run)
    assert first.startswith("Bank receives Charge") and second.startswith("Bank receives a duplicate of Charge")
    assert "duplicate" not in " ".join(read_figure(check(lambda c: c[0].charges == 2)["Safe"].run))


def test_copy_that_the_network_makes_is_a_duplicate():
    run = Run(System([Bank, Shop], network="lossy"))
    [envelope] = run.last.in_flight
    _, first, second = build_scene(run.then(Duplicate(envelope), Deliver(envelope), Deliver(envelope)))["steps"]
    assert "duplicate" not in first["caption"] and "a duplicate of Charge" in second["caption"]


def test_duplicate_that_fails_an_assertion_is_called_one():
    report = check(lambda c: c[1].replies > 1, StrictBank, "lossy")
    last = read_figure(report["Assertion"].run)[-1]
    assert last.startswith("Bank receives a duplicate of Charge from Shop. Bank ") and "charged twice" in last


def test_timer_that_has_just_fired_is_started_again():
    run = Run(System([Bank, Shop], timeouts=1)).then(Timeout(1, "retry"))
    assert build_scene(run)["steps"][0]["caption"] == "B’s timer “retry” goes off. It starts its timer “retry”."


def test_change_to_a_hidden_item_of_a_long_list_is_told():
    class Ledger(Node):
        decides = False
        rows: list = [0] * 600

        def propose(self, value):
            self.rows[400] = value

        def receive(self, sender, message):
            pass

    [step] = build_scene(simulate(System(Ledger, 1, {0: 7})))["steps"]
    assert step["caption"] == "A proposes 7. It sets rows[400] to 7."


def test_loss_of_items_is_told():
    class Truncator(Node):
        decides = False
        rows: list = ["x", "y"]
        name: str = "long"

        def propose(self, value):
            self.rows.pop()
            self.name = "new"

        def receive(self, sender, message):
            pass

    [step] = build_scene(simulate(System(Truncator, 1, {0: 7})))["steps"]
    assert step["caption"] == "A proposes 7. It shrinks rows to [x] and sets name to new."


def test_authors_captions_replace_the_full_ones():
    assert read_figure(check(lambda c: not c[1].is_open)["Safe"].run, moments=[("end", "Closed.")]) == ["Closed."]


@pytest.mark.parametrize("is_simulated", [False, True])
def test_fork_and_stuck_simulation_keep_their_short_captions(is_simulated):
    system = System(MajorityVote, 2, {0: "red", 1: "blue"})
    run = simulate(system, seed=1) if is_simulated else explore(system).violations["Termination"]
    scene = build_scene(run, manual_steps=() if is_simulated else [1])
    assert "Termination" in run.violations and dict(scene["moments"])[1] == scene["steps"][0]["story"]
