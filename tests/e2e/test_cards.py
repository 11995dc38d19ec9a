"""Tests for the cards view, with a protocol that the package has never seen."""

import pytest
from playwright.sync_api import expect

from consensus_book.chapters.paxos import ManyBallots
from consensus_book.widgets import ChapterFigure
from consensus_lab import Message, Node, Partition, Propose, Run, Script, System, simulate
from consensus_lab.protocols import Raft
from consensus_lab.protocols.paxos import Accept
from consensus_lab.widgets import Figure
from tests.captions.protocols import idempotency, sequencer
from tests.e2e.figures import MEASURE_OVERLAP, seek

A, B, C = range(3)


class Bid(Message):
    amount: int
    color: str


class Auction(Node):
    highest: int = 0
    winner: str | None = None
    unused: int = 0
    decides = False

    def propose(self, color):
        self.send(C, Bid(self.id + 1, color))

    def receive(self, sender, message):
        match message:
            case Bid(amount, color) if amount > self.highest:
                self.highest, self.winner = amount, color


START = Run(System(Auction, 3, {A: "red", B: "blue"}, crashes=1)).then(Propose(A, "red"), Propose(B, "blue"))
LATE_BID = Script(START).deliver(B, C, Bid).deliver(A, C, Bid).crash(A).run
MOMENTS = [
    ("start", "A and B bid."),
    ("B -> C Bid", "B's bid overtakes A's.", ["C", "Bid"]),
    ("A -> C Bid", "C ignores A's bid."),
    ("A crashes", "A crashes."),
]


@pytest.fixture
def auction(show):
    def auction(position, **media):
        page = show(Figure(LATE_BID, view="cards", moments=MOMENTS, roles={"C": "auctioneer"}), **media)
        page.locator(".cl-cards").wait_for()
        seek(page, position)
        return page

    return auction


def read(page, selector):
    return [" ".join(filter(None, part.locator("text").all_text_contents())) for part in page.locator(selector).all()]


def test_card_shows_the_fields_that_change(auction):
    page = auction(1)
    assert read(page, ".node[data-node='2']") == ["C id 2 auctioneer highest 2 winner blue"]
    assert read(page, ".field.changed") == ["highest 2", "winner blue"]
    assert [node.get_attribute("data-node") for node in page.locator(".node.focus").all()] == ["2"]


def test_author_chooses_the_fields(show):
    page = show(
        Figure(LATE_BID, view="cards", moments=MOMENTS, fields={"A": ["unused"], "B": [], "C": ["winner"]}, still=1)
    )
    page.locator(".cl-cards").wait_for()
    assert read(page, ".node") == ["A id 0 unused 0", "B id 1", "C id 2 winner blue"]


def test_slow_message_waits(auction):
    page = auction(1)
    assert sorted(read(page, ".msg.focus")) == ["Bid amount 1 color red", "Bid amount 2 color blue"]
    assert page.locator(".route[data-slot='0'] .ahead").get_attribute("d"), "the rest of its way is dotted"
    assert not page.locator(".route[data-slot='1'] .ahead").get_attribute("d")


@pytest.mark.parametrize(("figure", "state", "note"), [(ChapterFigure, "stopped", " ignored"), (Figure, "idle", "")])
def test_message_without_effect_marks_the_field_that_it_failed(show, figure, state, note):
    page = show(figure(LATE_BID, view="cards", moments=MOMENTS, still=2))
    page.locator(".cl-cards").wait_for()
    seek(page, 2)
    assert read(page, ".msg") == read(page, f".msg.{state}") == [f"Bid amount 1 color red{note}"]
    assert read(page, ".field.read") == ["highest 2"] and not read(page, ".field.changed")


def test_crash_is_written_on_the_card(auction):
    page = auction(3)
    assert read(page, ".node[data-state=crashed]") == ["A id 0 crashed highest 0 winner none"]
    assert page.locator(".node[data-state=crashed]").get_attribute("data-node") == "0"


def test_motion_is_a_function_of_time(auction):
    page, places = auction(1), []
    for position in (1, 1.5, 2, 1.5, 1):
        seek(page, position)
        places.append(page.locator(".route.focus .dot").last.get_attribute("transform"))
    assert places == places[::-1] and len(set(places)) == 3


@pytest.mark.parametrize(("width", "scheme"), [(1280, "light"), (390, "dark"), (320, "light")])
def test_pills_stay_off_the_cards(auction, axe, width, scheme):
    page = auction(0, width=width, color_scheme=scheme)
    for position in range(len(MOMENTS)):
        seek(page, position)
        assert page.locator(".cl-fig").evaluate(MEASURE_OVERLAP) == 0
    assert axe(page, ".cl-fig") == []


@pytest.mark.parametrize("scheme", ["light", "dark"])
def test_text_on_cards_is_readable(show, scheme):
    """Axe doesn't measure the contrast of SVG text."""
    moments = [("end", "Only A is in focus.", ["A"])]
    runs = {"Red": Script(START).deliver(A, C, Bid).run, "Blue": LATE_BID}
    page = show(Figure(runs, view="cards", moments=moments), color_scheme=scheme)
    ratios = page.evaluate("""() => {
        const context = document.createElement("canvas").getContext("2d", { willReadFrequently: true });
        const luminance = element => {
            context.fillStyle = getComputedStyle(element).fill;
            context.fillRect(0, 0, 1, 1);
            const [r, g, b] = [...context.getImageData(0, 0, 1, 1).data].map(c => ((c / 255 + 0.055) / 1.055) ** 2.4);
            return 0.2126 * r + 0.7152 * g + 0.0722 * b + 0.05;
        };
        return [...document.querySelectorAll(".node:not([data-state=crashed]) text")].map(text => {
            const box = text.matches(".card-name, .chip > *") && text.previousElementSibling;
            const pair = [text, box || text.closest(".node").firstChild].map(luminance);
            return Math.max(...pair) / Math.min(...pair);
        });
    }""")
    assert len(ratios) > 10 and min(ratios) >= 4.5


def test_partition_is_fenced_off_and_blocks_messages(show):
    run = simulate(START.system, faults=[Partition(0, 20, [{A}, {B, C}])])
    page = show(
        Figure(run, view="cards", moments=[("B -> C Bid", "Only B's bid arrives.", ["Bid"]), ("end", "")], still=0)
    )
    fence, card = page.locator(".fence rect").bounding_box(), page.locator(".card-frame").first.bounding_box()
    assert 0 < card["x"] - fence["x"] < 12 and 0 < fence["width"] - card["width"] < 24
    assert "Bid amount 1 color red blocked" in read(page, ".msg")


def test_crash_erases_the_fields_that_are_not_on_disk(show):
    class Saving(Auction):
        durable = ("winner",)

    run = Script(System(Saving, 3, {B: "blue"}, crashes=1)).propose(B, "blue").deliver(B, C, Bid).crash(C).run
    page = show(Figure(run, view="cards", moments=[("end", "C crashes.")]))
    assert read(page, ".node[data-state=crashed]") == ["C id 2 crashed highest erased winner blue"]
    assert page.locator(".node[data-state=crashed] .field:has(.disk)").get_attribute("data-field") == "winner"


def test_majority_stays_outlined_until_a_violation_replaces_it(show):
    script = Script(System(ManyBallots, 3, {A: "red", B: "blue"})).propose(A, "red").exchange(A, C, Accept)
    run = script.propose(B, "blue").exchange(B, C, Accept).run
    moments = [(condition, "") for condition in ("start", "A -> C", "B -> C", "end")]
    page, outlines = show(Figure(run, moments=moments)), []
    for position in range(4):
        seek(page, position)
        labels = page.locator(".outline:has(.label)").all()
        outlines.append([(label.get_attribute("data-nodes"), label.text_content()) for label in labels])
    red, blue = ("0 2", "red is chosen: 2 of 3 in 1A"), ("1 2", "blue is chosen: 2 of 3 in 1B")
    assert outlines == [[], [red], [red, blue], [("0 1", "A decided red, B decided blue")]]


@pytest.mark.parametrize("view", ["cards", "logs", "ring", "cluster"])
@pytest.mark.parametrize("width", [1280, 390])
def test_spoken_name_of_a_server_includes_its_term_once(show, view, width):
    page = show(Figure(simulate(System(Raft, 3, {A: "x"}), seed=0, until=13), view=view), width=width)
    name = page.locator("[data-node='0']").get_attribute("aria-label")
    assert name.startswith("A: leader. term 1") and name.count("term 1") == 1


FIND_STRAY_PILLS = """() => [...document.querySelectorAll(".msg:not(.bare)")].filter(message => {
    const box = message.querySelector(".pill-frame").getBoundingClientRect();
    const messages = [...document.querySelectorAll(".msg")], routes = [...document.querySelectorAll(".route")];
    const isOn = route => [...route.querySelectorAll(".behind, .ahead")].some(line =>
        line.getAttribute("d") && Array.from({ length: 20 }, (_, i) =>
            line.getPointAtLength(line.getTotalLength() * i / 19).matrixTransform(line.getScreenCTM()),
        ).some(({ x, y }) => box.left + 4 < x && x < box.right - 4 && box.top + 4 < y && y < box.bottom - 4));
    const own = routes[messages.indexOf(message)];
    const isWaiting = !!own.querySelector(".ahead").getAttribute("d");
    const others = routes.filter(route => route !== own && isOn(route));
    const hasEnded = route => !route.querySelector(".ahead").getAttribute("d") && route.matches(".focus");
    const endOf = route => route.querySelector(".end").getAttribute("transform");
    if (!isOn(own)) return others.length;
    return isWaiting && others.some(route => hasEnded(route) && endOf(route) === endOf(own));
}).map(message => message.ariaLabel)"""


@pytest.mark.parametrize("width", [900, 390])
@pytest.mark.parametrize("protocol", [idempotency, sequencer])
def test_pill_is_on_its_own_arrow_or_on_none(show, protocol, width):
    figure = protocol.figure()
    page = show(figure, payload=figure.payload | {"view": "cards"}, width=width, reduced_motion="reduce")
    expect(page.locator(".msg:not(.bare)").first).to_be_attached()
    assert page.evaluate(FIND_STRAY_PILLS) == []
