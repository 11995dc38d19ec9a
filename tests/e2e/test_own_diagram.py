"""Tests for the diagram and the timeline of a user's protocol."""

from math import dist

import pytest
from playwright.sync_api import expect

from consensus_lab import Crash, Message, Node, NodeId, Script, System, constant, explore, leads_to, simulate
from consensus_lab.widgets import Figure
from tests.e2e.figures import seek
from tests.e2e.legibility import find_defects

A, B, C = range(3)
VIEWS = ["spacetime", "timeline"]


class Ask(Message):
    route: list[NodeId]


class Data(Message):
    size: int


class Waiter(Node):
    decides = False
    queue: list[NodeId] = []
    level: int = 0

    def start(self):
        self.level = self.id

    def propose(self, value):
        self.send(B, Ask([A]))
        self.send(C, Ask([A]))

    def receive(self, sender, message):
        if self.id == B:
            self.queue.append(sender)


class Talker(Waiter):
    def propose(self, value):
        print("<b>asks</b> around")
        super().propose(value)


class Decider(Waiter):
    decides = True

    def propose(self, value):
        self.decide(value)
        self.send(B, Ask([A]))

    def receive(self, sender, message):
        self.decide("salad")


class Ticker(Waiter):
    def start(self):
        self.set_timer("tick", after=0.9)

    def timeout(self, name):
        print("tock")


class Crowd(Waiter):
    def start(self):
        for node in self.nodes:
            if node != self.id:
                self.send(node, Ask([self.id, node]))


def ask(protocol=Waiter, **options):
    return simulate(System(protocol, 3, {A: "soup"}), **{"delay": constant(1)} | options)


def find_center(locator):
    box = locator.bounding_box()
    return box["x"] + box["width"] / 2, box["y"] + box["height"] / 2


def test_notes_have_brackets_and_a_field_that_one_node_starts_with_is_at_all(show):
    page = show(Figure(ask()))
    expect(page.locator(".step-note")).to_have_text(["level 0", "level 1", "level 2", "proposes soup", "queue [A]"])
    expect(page.locator(".message-label").first).to_have_text("Ask [A]")


@pytest.mark.parametrize("view", VIEWS)
def test_printed_words_are_text_at_their_event_and_replace_nothing(show, view):
    page = show(Figure(ask(Talker), view=view, fields=[]))
    for moment, texts in (0, []), (1, ["<b>asks</b> around"]), (0, []), (1, ["<b>asks</b> around"]):
        seek(page, moment)
        expect(page.locator(".step-note .printed")).to_have_text(texts)
        expect(page.locator(".cl-time").get_by_text("proposes")).to_have_count(moment)
    assert find_defects(page.locator(".cl-time")) == []


def test_timeline_names_a_timer_at_its_own_step_only(show):
    moments = [("start", "A asks."), ("B times out", "B ticks."), ("A -> C", "C is asked.", ["A", "B", "C"])]
    page = show(Figure(ask(Ticker), view="timeline", moments=moments))
    for moment, texts in (1, ["timeouttick"]), (2, []), (1, ["timeouttick"]):
        seek(page, moment)
        expect(page.locator(".focus-label .event")).to_have_text(texts)


@pytest.mark.parametrize("width", [900, 390])
def test_timeline_leaves_out_the_labels_that_have_no_room(show, width):
    page = show(Figure(simulate(System(Crowd, 6)), view="timeline", still=0), width=width)
    expect(page.locator(".focus-label").first).to_be_visible()
    assert find_defects(page.locator(".cl-time")) == []


def test_message_has_its_field_names_every_time(show):
    class Resend(Waiter):
        def propose(self, value):
            self.send(B, Data(1))
            self.send(C, Data(2))

    expect(show(Figure(ask(Resend))).locator(".message-label")).to_have_text(["Data size=1", "Data size=2"])


@pytest.mark.parametrize("view", VIEWS)
def test_delivery_that_changes_nothing_is_pale_and_has_a_tip(show, view):
    page = show(Figure(ask(), view=view))
    expect(page.locator(".message.idle .tip").first).to_be_attached()
    assert float(page.locator(".message.idle").first.evaluate("arrow => getComputedStyle(arrow).opacity")) < 1
    expect(page.locator(".stop-bar")).to_have_count(0)
    expect(page.locator(".cl-fig")).not_to_contain_text("ignore")


def test_cards_have_no_bar_either(show):
    page = show(Figure(Script(System(Waiter, 3)).propose(A, "soup").deliver(A, C).run, view="cards"))
    expect(page.locator(".route.idle")).to_have_count(1)
    expect(page.locator(".stopped")).to_have_count(0)


@pytest.mark.parametrize("view", VIEWS)
def test_rings_are_on_the_two_decisions_and_a_disc_hides_no_tip(show, view):
    page = show(Figure(ask(Decider), view=view, show=["Agreement"]))
    expect(page.locator(".culprit")).to_have_count(2)
    rings, discs = ([find_center(each) for each in page.locator(name).all()] for name in (".culprit", ".disc"))
    assert rings == [pytest.approx(center, abs=1) for center in discs]
    distance = page.locator(".cl-time").evaluate("""svg => {
        const [tip, disc] = [svg.querySelector(".tip"), svg.querySelectorAll(".disc")[1]].map(each => each.getCTM());
        return Math.hypot(tip.e - disc.e, tip.f - disc.f) / disc.a;
    }""")
    assert distance > float(page.locator(".disc").last.get_attribute("r"))


@pytest.mark.parametrize("view", VIEWS)
def test_stuck_node_is_marked_at_the_end(show, view):
    served = leads_to(lambda c: c.proposed, lambda c: c[C].queue, name="Served")
    run = explore(System(Waiter, 3, {A: "soup"}), properties=[served]).results["Served"].run
    page = show(Figure(run, view=view))
    expect(page.locator(".stuck:visible")).to_have_count(1)
    assert find_center(page.locator(".stuck"))[1] == pytest.approx(
        find_center(page.locator(".lifeline").last)[1], abs=1
    )
    assert find_defects(page.locator(".cl-time")) == []
    seek(page, 0)
    expect(page.locator(".stuck:visible, .culprit")).to_have_count(0)


@pytest.mark.parametrize("delay", [0.01, 1, 100])
def test_timeline_fills_its_width_and_ends_a_doomed_message_in_a_cross_by_its_receiver(show, delay):
    page = show(Figure(ask(delay=constant(delay), faults=[(0, Crash(C))]), view="timeline"))
    expect(page.locator(".axis-name")).to_have_count(1)
    _, cross = find_center(page.locator(".drop-mark").first)
    assert 0 < find_center(page.locator(".lifeline").last)[1] - cross < 20
    arrow, lifeline = page.locator(".message .arrow").first, page.locator(".lifeline").first
    assert arrow.bounding_box()["width"] > 0.7 * lifeline.bounding_box()["width"]


def test_timeline_without_a_clock_has_no_axis_and_draws_what_is_still_in_flight(show):
    page = show(Figure(Script(System(Waiter, 3)).propose(A, "soup").deliver(A, B).run, view="timeline"))
    expect(page.locator(".message .ring")).to_have_count(1)
    expect(page.locator(".tick, .axis, .cl-times")).to_have_count(0)


def test_timeline_has_room_for_every_field_of_every_node(show):
    run = simulate(System(Waiter, 9, {A: "soup"}))
    page = show(Figure(run, view="timeline", fields=["level", "queue"]), width=390)
    expect(page.locator(".cl-time .field")).to_have_count(10)
    expect(page.locator(".cl-time .field").first).to_have_text("level now0")
    assert find_defects(page.locator(".cl-time")) == []


def test_wire_passes_under_no_third_card(show):
    page = show(Figure(simulate(System(Waiter, 5, links=[{2, 4}]))))
    expect(page.locator(".live-wire")).to_have_count(1)
    card = page.locator("[data-node='3']").bounding_box()
    middle = page.locator(".live-wire").evaluate("""wire => {
        const { x, y } = wire.getPointAtLength(wire.getTotalLength() / 2);
        return new DOMPoint(x, y).matrixTransform(wire.getScreenCTM()).y;
    }""")
    assert not card["y"] <= middle <= card["y"] + card["height"]


def test_ring_of_eight_has_each_pill_by_its_own_link(show):
    class Relay(Waiter):
        def start(self):
            self.send((self.id + 1) % 8, Data(self.id))

    page = show(Figure(simulate(System(Relay, 8)), moments=[("start", "All send.", None)]))
    pills = page.locator(".as-pill:visible")
    expect(pills).to_have_count(8)
    nodes = [find_center(page.locator(f"[data-node='{node}'] circle").first) for node in range(8)]
    links = [((x + nodes[(i + 1) % 8][0]) / 2, (y + nodes[(i + 1) % 8][1]) / 2) for i, (x, y) in enumerate(nodes)]
    for pill in pills.all():
        center = find_center(pill)
        assert min(range(8), key=lambda sender: dist(center, links[sender])) == int(pill.text_content()[-1])
