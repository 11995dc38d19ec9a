"""Tests that long names, long values and many fields fit on cards, on a ring and in logs."""

from collections import namedtuple

import pytest

from consensus_lab import Crash, Message, Node, Restart, System, simulate
from consensus_lab.protocols import Paxos
from consensus_lab.widgets import Figure
from tests.e2e.legibility import find_defects

ENTRY = "Entry(view=0, command=balance=100)"
WIDTHS = [900, 390]


class Server(Node):
    decides = False
    last: str = ""
    log: list = []
    commit_index: int = 0

    def propose(self, value):
        self.last = value
        self.log.append(value)

    def receive(self, sender, message):
        pass


def set_value(data, value):
    """Replace the placeholder in a payload, so that the tests don't depend on how Python prints."""
    if isinstance(data, dict):
        return {key: set_value(item, value) for key, item in data.items()}
    if isinstance(data, (list, tuple)):
        return [set_value(item, value) for item in data]
    return value if data == "VALUE" else data


@pytest.fixture
def draw(show):
    def draw(view, width, value=ENTRY, n=2, names=None, **options):
        run = simulate(System(Server, n, dict.fromkeys(range(n), "VALUE"), names=names))
        figure = Figure(run, view=view, moments=[("end", "Done.")], **options)
        figure.payload.update(set_value(figure.payload, value))
        figure.payload["entries"][0]["seeds"][0][0]["ids"] = True
        page = show(figure, width=width, height=1100, reduced_motion="reduce")
        page.locator(".cl-picture > svg").wait_for()
        return page

    return draw


def read(page, selector):
    return page.locator(f".cl-picture {selector} text").all_text_contents()


@pytest.mark.parametrize("width", WIDTHS)
@pytest.mark.parametrize("view", ["cards", "ring", "logs", "cluster"])
def test_names_ids_and_values_are_whole(draw, view, width):
    page = draw(view, width, names=["Coordinator", "Backup"])
    texts = read(page, "")
    assert {"Coordinator", "Backup", "id 0", "id 1"} <= set(texts)
    assert ENTRY.replace(" ", "") in "".join(texts).replace(" ", "")
    assert find_defects(page.locator(".cl-picture")) == []


@pytest.mark.parametrize("width", WIDTHS)
@pytest.mark.parametrize("n", [4, 7, 12])
def test_labels_of_a_ring_stay_apart(draw, n, width):
    page = draw("ring", width, n=n, names=[f"replica-europe-west-{i}" for i in range(n)])
    assert find_defects(page.locator(".cl-picture")) == []
    assert len(set(page.locator(".cl-ring .name").all_text_contents())) == n


@pytest.mark.parametrize(("view", "part"), [("cards", "[data-field=last]"), ("logs", ".entry[data-at]")])
def test_value_that_is_cut_is_whole_in_the_inspector(draw, view, part):
    value = str(list(range(100)))
    page = draw(view, 390, value)
    assert read(page, part)[-1].endswith("…")
    page.locator(f"{part} text").first.click()
    fields = page.locator(".cl-inspector dl")
    assert value in fields.inner_text()
    assert fields.evaluate("list => list.scrollWidth <= list.clientWidth")


class Token(Message):
    text: str


class Sender(Server):
    def propose(self, value):
        self.last = value
        if self.id == 0:
            self.send(1, Token(value))


class Logger(Server):
    def propose(self, value):
        self.log.append(value)
        self.send(1, Token("x"))


def test_pill_that_has_no_room_keeps_its_name(show):
    run = simulate(System(Sender, 12, dict.fromkeys(range(12), "VALUE")))
    figure = Figure(run, view="ring", moments=[("A -> B Token", "It arrives.", ["Token"])])
    figure.payload.update(set_value(figure.payload, str(list(range(100)))))
    page = show(figure, width=390, reduced_motion="reduce")
    page.locator(".cl-ring").wait_for()
    assert read(page, ".msg:not(.bare)")[:2] == ["Token", "…"]


def test_logs_on_a_phone_say_whose_message_it_is_and_who_has_crashed(show):
    system = System(Logger, 3, {0: ENTRY}, names=["Primary", "Backup 1", "Backup 2"])
    page = show(Figure(simulate(system, faults=[(0, Crash(2))]), view="logs"), width=390, reduced_motion="reduce")
    page.locator(".cl-logs").wait_for()
    assert {"Primary → Backup 1", "crashed"} <= set(read(page, ""))
    assert find_defects(page.locator(".cl-picture")) == []


def test_text_is_drawn_and_measured_without_ligatures(draw):
    page = draw("cards", 900, "1 x 5 -> 2 -> 3")
    style, padding = page.locator("[data-field=last] .chip").first.evaluate("""chip => {
        const [box, text] = chip.children;
        return [getComputedStyle(text).fontVariantLigatures, box.getBBox().width - text.getComputedTextLength()];
    }""")
    assert style == "none" and 11.9 <= padding <= 13.1


@pytest.mark.parametrize("width", WIDTHS)
def test_key_to_the_disk_is_under_a_card_in_its_corner(show, width):
    run = simulate(System(Paxos, 4, {0: "red"}), faults=[(1.6, Crash(1)), (2, Restart(1))])
    page = show(Figure(run, view="cards"), width=width, reduced_motion="reduce")
    key, card = page.locator(".key").bounding_box(), page.locator(".card-frame").nth(2).bounding_box()
    assert key["y"] > card["y"] + card["height"]


def test_cell_has_only_the_values_of_a_record(show):
    lease = namedtuple("Lease", ["holder", "token"])(3, 2)

    class Leasing(Server):
        log: list = [lease, "Put(x=1)"]

    page = show(Figure(simulate(System(Leasing, 1)), view="logs"), reduced_motion="reduce")
    page.locator(".cl-picture > svg").wait_for()
    assert {"Lease(3, 2)", "Put(x=1)"} <= set(read(page, ""))
