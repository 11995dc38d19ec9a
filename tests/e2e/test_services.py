"""With no options, the picture of a replicated service shows its commands and its state."""

import pytest
from playwright.sync_api import expect

from consensus_lab.protocols import MultiPaxos, Raft
from consensus_lab.widgets import Figure, Stage
from tests.browser import slow
from tests.e2e.legibility import find_defects, visit_moments
from tests.viz.scene.services import Account, Jobs, simulate_failover

STATES = ".field[data-field=state] :is(.chip, .word)"


class Backlog(Jobs):
    initial = [f"job number {number} of a long backlog" for number in range(50)]


@pytest.mark.parametrize(
    ("protocol", "width"), [(Raft, 390), (MultiPaxos, 1280), slow(Raft, 1280), slow(MultiPaxos, 390)]
)
def test_figure_shows_commands_states_and_leader(show, protocol, width):
    page = show(Figure(simulate_failover(Account(), protocol)), width=width, reduced_motion="reduce")
    expect(page.locator(STATES)).to_have_text(["erased", "35", "35"])
    expect(page.locator(".node.leader")).to_contain_text("leader")
    expect(page.locator(".entry", has_text="With")).to_have_count(3)
    answers = page.locator(".field[data-field=answers] .chip")
    expect(answers).to_have_text(["Deposit 100 → ok", "Withdraw 70 → ok", "Deposit 5 → ok"])
    card = page.locator(".client .card-frame").bounding_box()
    assert page.locator(".client .disk").first.bounding_box()["x"] > card["x"]
    figure = page.locator(".cl-fig")
    for caption in visit_moments(figure):
        assert find_defects(figure) == [], caption


def test_large_state_leaves_room_for_the_log(show):
    page = show(Figure(simulate_failover(Backlog())), width=390, reduced_motion="reduce")
    expect(page.locator(".entry", has_text="mail")).to_have_count(3)
    expect(page.locator(STATES).last).to_have_text("scan")


def test_stage_shows_the_states(show):
    run = simulate_failover(Account())
    expect(show(Stage(run, step=len(run))).locator(STATES)).to_have_text(["erased", "35", "35"])


def test_narrated_figure_leaves_out_the_states(show):
    page = show(Figure(simulate_failover(Account()), moments=[("end", "Done.")]))
    expect(page.locator(".card-node")).to_have_count(4)
    expect(page.locator(STATES)).to_have_count(0)
