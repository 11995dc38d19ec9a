"""The puzzle of placing a point in each operation of a history."""

import pytest
from hypothesis import given
from hypothesis import strategies as st
from playwright.sync_api import expect

from consensus_book.widgets import LinearizationPoints
from consensus_lab.checker import Operation, linearize
from consensus_lab.protocols import Read, RegisterMachine, Write
from tests.book.variables import read_cells, read_payloads

STALE = "In this order, Alice would get “blue” instead of “red.”"
SOLVED = "Every answer matches, so this history is linearizable."


@pytest.fixture
def open_puzzle(harness):
    def open_puzzle(**media):
        (payload,) = read_payloads(read_cells("05b_building_on_the_log"), "linearization_points")
        harness.emulate(**media)
        return harness.show("linearization_points", payload, "null")

    return open_puzzle


def test_stale_read_is_wrong_even_at_the_extremes_with_the_keyboard(open_puzzle):
    page = open_puzzle()
    status = page.get_by_role("status")
    page.get_by_role("slider", name="Alice: Write red").press("Enter")
    page.get_by_role("slider", name="Bob: Write blue").press("End")
    expect(status).to_contain_text("1 point to go")
    expect(page.locator(".wrong")).to_have_count(0)
    page.get_by_role("slider", name="Alice: Read").press("Home")
    expect(status).to_have_text(STALE)
    expect(page.locator(".wrong")).to_contain_text("Read → blue")
    page.get_by_role("button", name="If Alice asks sooner").press("Enter")
    expect(status).to_contain_text("3 points to go")


@pytest.mark.parametrize(("width", "scheme"), [(1280, "light"), (390, "dark")])
def test_dragging_the_read_before_an_overlapping_write_solves_it(open_puzzle, axe, width, scheme):
    page = open_puzzle(width=width, color_scheme=scheme)
    page.get_by_role("button", name="If Alice asks sooner").click()
    page.get_by_role("slider", name="Alice: Write red").click()
    page.get_by_role("slider", name="Bob: Write blue").press("End")
    read = page.get_by_role("slider", name="Alice: Read")
    box = read.bounding_box()
    page.mouse.move(box["x"] + box["width"] - 12, y := box["y"] + box["height"] / 2)
    page.mouse.down()
    expect(page.get_by_role("status")).to_have_text(STALE)
    assert not axe(page, "#here")
    page.mouse.move(0, y, steps=4)
    page.mouse.up()
    expect(page.get_by_role("status")).to_have_text(SOLVED)
    expect(read).to_have_attribute("aria-valuetext", "number 2 of 3")
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")


ROW = st.tuples(st.booleans(), st.sampled_from(["red", "blue"]), st.integers(0, 6), st.integers(1, 4))


@given(st.lists(ROW, min_size=1, max_size=4), st.data())
def test_orders_cover_every_placement_and_agree_with_the_checker(rows, data):
    history = [
        Operation(i, Write(value) if is_write else Read(), value, start, start + duration)
        for i, (is_write, value, start, duration) in enumerate(rows)
    ]
    (puzzle,) = LinearizationPoints({"Any": history}, RegisterMachine()).payload["histories"]
    points = [data.draw(st.integers(bar["start"] + 1, bar["end"] - 1)) for bar in puzzle["bars"]]
    assert "".join(map(str, sorted(range(len(rows)), key=points.__getitem__))) in puzzle["orders"]
    is_solvable = any(order["verdict"] == SOLVED for order in puzzle["orders"].values())
    assert is_solvable == bool(linearize(history, RegisterMachine()))


@pytest.mark.parametrize("history", [[], [Operation("Ada", Read())], [Operation("Ada", Read(), None, 1, 1)]])
def test_history_must_have_bars(history):
    with pytest.raises(ValueError, match="must"):
        LinearizationPoints({"Bad": history}, RegisterMachine())
