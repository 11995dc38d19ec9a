"""A figure's ending is about the property that was asked for, and gives the values that break it."""

import pytest

from consensus_lab import Agreement, Node, Property, System, Validity, always, explore, leads_to, never, simulate
from consensus_lab.viz.scene.build import build_scene
from consensus_lab.widgets import Figure
from consensus_lab.widgets.payloads import get_main_scene


class Wallet(Node):
    decides = False
    balance: int = 5
    payments: int = 0

    @property
    def is_overdrawn(self):
        return self.balance < 0

    def propose(self, amount):
        self.balance -= amount
        self.payments += 1

    def receive(self, sender, message):
        pass


def money_is_conserved(c):
    return sum(wallet.balance for wallet in c) == 10


class Solvent(Property):
    def check(self, c):
        return ((1,), "B is in debt") if c.state(1)["balance"] < 0 else None


@pytest.mark.parametrize(
    ("prop", "why", "reads"),
    [
        (always(money_is_conserved), ": balance = 5 at A, and balance = -2 at B", [(0, "balance"), (1, "balance")]),
        (never(lambda c: c["B"].is_overdrawn, name="P"), ": balance = -2 at B", [(1, "balance")]),
        (never(lambda c: [node for node in c if node.is_overdrawn], name="P"), ": balance = -2 at B", [(1, "balance")]),
        (never(lambda c: c.proposed, name="P"), "", None),
        (
            leads_to(lambda c: c.proposed, lambda c: c[0].payments, name="P"),
            ": payments = 0 at A, and nothing more can happen",
            [(0, "payments")],
        ),
        (Solvent(), ": B is in debt", [(1, "balance")]),
    ],
)
def test_violation_is_explained_by_what_the_property_reads(prop, why, reads):
    scene = build_scene(explore(System(Wallet, 2, {1: 7}), properties=[prop]).results[prop.name].run)
    assert scene["ending"] == f"“{prop.name}” is violated{why}."
    assert scene["properties"][0].get("reads") == reads


def test_crash_that_a_property_reads_is_told():
    prop = never(lambda c: c[0].payments and not c[1].up, name="P")
    scene = build_scene(explore(System(Wallet, 2, {0: 7}, crashes=1), properties=[prop]).results["P"].run)
    assert scene["ending"] == "“P” is violated: payments = 1 at A, and B is down."


def test_violation_at_the_start_is_told():
    run = explore(System(Wallet, 1), properties=[never(lambda c: c[0].balance, name="P")]).results["P"].run
    assert build_scene(run)["moments"] == [(0, "The run starts here. “P” is violated: balance = 5 at A.")]


def test_ending_names_the_field_that_changed_last():
    class Settles(Wallet):
        is_settled: bool = False

        def propose(self, amount):
            super().propose(amount)
            self.set_timer("settle")

        def timeout(self, name):
            self.is_settled = True

    assert "is_settled is True at every node" in build_scene(simulate(System(Settles, 2, {0: 1, 1: 1})))["ending"]


def test_report_quotes_the_name_of_a_condition():
    prop = always(money_is_conserved)
    assert (
        explore(System(Wallet, 2, {1: 7}), properties=[prop]).results[prop.name].reason
        == "“money is conserved” is false"
    )


class Stubborn(Node):
    def propose(self, value):
        self.decide(value if self.id else "mine")

    def receive(self, sender, message):
        pass


class Elects(Stubborn):
    def propose(self, value):
        self.decide(self.id)


class Strict(Elects):
    properties = (Validity(),)


def list_told(run, **options):
    """Return the violations that a figure's captions name, checking that the others are quiet."""
    payload = Figure(run, **options).payload
    text = " ".join(moment["text"] for moment in payload["moments"][0][0])
    violated = [each for each in get_main_scene(payload["entries"][0])["properties"] if each["violated"] is not None]
    assert all(each["name"] not in text for each in violated if "quiet" in each)
    return [each["name"] for each in violated if "quiet" not in each]


@pytest.mark.parametrize(
    ("protocol", "show", "told"),
    [
        (Elects, [], []),
        (Elects, ["Agreement"], ["Agreement"]),
        (Elects, [Validity()], ["Validity"]),
        (Strict, [], ["Validity"]),
        (Stubborn, [], ["Agreement"]),
    ],
)
def test_simulation_tells_what_was_asked(protocol, show, told):
    assert list_told(simulate(System(protocol, 2, {0: "red", 1: "blue"})), show=show) == told


def test_counterexample_tells_only_its_own_property():
    run = explore(System(Strict, 2, {0: "red", 1: "blue"}), properties=[Agreement()]).results["Agreement"].run
    assert list_told(run) == list_told(run, show=["Validity"]) == ["Agreement"]
