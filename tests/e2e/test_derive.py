"""Browser tests for the Derive widget."""

import json
import re

import pytest
from playwright.sync_api import expect

from consensus_book.chapters.paxos.derivation import DETOURS, DRAFTS
from consensus_lab.widgets.compression import pack, unpack
from tests.book.variables import read_cells
from tests.browser import load_page, slow
from tests.e2e.figures import IS_INSIDE
from tests.e2e.games import SLOW_PYTHON, busy_python, get_button, get_node
from tests.e2e.harness import PYTHON
from tools.payloads import iter_widgets

STEPS = [draft.protocol.__name__ for draft in DRAFTS]
ENDING_LINKS = {
    "Read chapter 4": "From one ballot to many",
    "Getting to a decision": "Getting to a decision",
    "Now break Raft": "Raft playground",
}
WINS = ["C", "AC BC", "AC BC CA CB AC BC", "BC AC2 CA:red AC2", "AC CA AC C BC CB BC"]


def remove_recording(payload):
    """Leave in a stored payload what a running notebook would send."""
    for name in STEPS:
        details = payload["details"][name]
        level = unpack(details["level"])
        del level["start"]["next"]
        details["level"] = pack(level | {"rematches": []})


@pytest.fixture
def derive(harness):
    """Return a function that opens the book's stored widget, at a level or with other saved progress.

    Without a `kernel`, it has its recording and no Python, as on the book's page.
    """
    [output] = [output for cell in read_cells("derive_paxos") for output in cell.get("outputs", ())]
    [(kind, payload)] = iter_widgets(output["data"]["text/html"])

    def derive(kernel=None, at=0, stored=None, **media):
        harness.emulate(**{"width": 892, "reduced_motion": "reduce", **media})
        stored = stored or json.dumps({"at": STEPS[at], "reached": STEPS[at]})
        harness.page.evaluate("stored => localStorage.setItem('consensus-lab derive', stored)", stored)
        if kernel:
            remove_recording(payload)
        page = harness.show(kind, payload, kernel or "null")
        page.locator(".cl-draft > *").first.wait_for()
        return page

    return derive


with_and_without_kernel = pytest.mark.parametrize("kernel", [None, PYTHON], ids=["recorded", "kernel"])


def get_caption(page):
    return page.locator(".cl-last-move > p")


def get_outcome(page):
    return page.locator(".cl-level .cl-result")


def get_target(page, move):
    """Return the message from A to C for "AC", the one of ballot 2A for "AC2", and the node for "C"."""
    if len(move) == 1:
        return get_node(page, move)
    sender, receiver, *round = move
    ballot = "[aria-label*='2A']" if round else ""
    return page.locator(f".msg[aria-label*='{sender} to {receiver}']{ballot}").first


def play(page, moves, press=lambda target: target.click()):
    """Make some moves. After a colon comes the color to pick from the menu."""
    for move in moves.split():
        target, _, color = move.partition(":")
        before = get_caption(page).inner_text()
        press(get_target(page, target))
        if color:
            press(page.get_by_role("button", name=f"Adopt the vote for {color}"))
        expect(get_caption(page)).not_to_have_text(before)
        expect(page.locator(".cl-level .msg.bare, .cl-level .timer:visible, .msg[aria-label*=Accepted]")).to_have_count(
            0
        )


def fix(page, name):
    get_button(page, "Fix it").click()
    page.locator(f"[data-fix={name}]").click()


@pytest.mark.parametrize(("width", "height"), [(390, 664), slow(1366, 650)])
def test_whole_game_fits_the_window_and_needs_no_python(site, new_page, width, height):
    page = new_page(width=width, height=height, reduced_motion="reduce", has_touch=True, save_data=False)
    load_page(page, f"{site}/book/00_intro.html")
    page.get_by_role("link", name="Invent Paxos", exact=True).click()
    page.wait_for_url("**/derive_paxos.html")
    urls = []
    page.on("request", lambda request: urls.append(request.url))
    screen = page.locator(".cl-screen")
    for moves, right in zip(WINS, STEPS[1:]):
        expect(get_node(page, "C")).to_be_visible()
        expect(screen).to_be_in_viewport(ratio=0.99)
        play(page, moves, lambda target: target.tap())
        get_button(page, "Fix it").tap()
        expect(page.locator(".cl-fix").last).to_be_in_viewport(ratio=1)
        expect(page.locator(".cl-level")).to_be_in_viewport(ratio=0.99)
        expect(page.locator(".cl-draft")).not_to_contain_text("Paxos")
        page.locator(f"[data-fix={right}]").tap()
        if right == "PromiseAndAdopt":
            expect(page.locator(".cl-reason")).to_contain_text("1A can never succeed")
            expect(screen).to_be_in_viewport(ratio=0.99)
            get_button(page, "Next draft").tap()
    play(page, "BC AC CB BC")
    expect(get_outcome(page)).to_contain_text("another way")
    get_button(page, "I’m convinced").tap()
    assert not page.workers and [url for url in urls if re.search("python|pyodide", url)] == []
    for name in "Now break Raft", "Read chapter 4":
        expect(screen.get_by_role("link", name=name)).to_be_in_viewport(ratio=1)
    for name, heading in ENDING_LINKS.items():
        screen.get_by_role("link", name=name).click()
        expect(page.get_by_role("heading", name=heading).first).to_be_in_viewport()
        if name == "Now break Raft":
            expect(page.locator(".cl-brief")).to_contain_text("Make a second server run")
        page.go_back()
        # `go_back` returns early if Sphinx calls `replaceState` meanwhile. The test must not end while it navigates.
        page.wait_for_url("**/derive_paxos.html")


@pytest.mark.slow
def test_can_be_finished_by_watching(derive):
    page = derive()
    for right in STEPS[1:]:
        get_button(page, "Show me").click()
        fix(page, right)
        if right == "PromiseAndAdopt":
            get_button(page, "Next draft").click()
    get_button(page, "Show me").click()
    get_button(page, "I’m convinced").click()
    expect(page.get_by_role("heading", name="You’ve invented Paxos")).to_be_visible()


def test_clicks_wait_for_a_busy_kernel(derive):
    page = derive(SLOW_PYTHON, at=2)
    play(page, "AC BC")
    with busy_python(page):
        get_target(page, "CA").click()
        get_target(page, "CB").click()
        expect(page.locator(".cl-note")).to_contain_text("Python")
    expect(page.locator(".msg[aria-label*='Accept 1']")).to_have_count(2)


@with_and_without_kernel
def test_show_me_finishes_the_reader_s_attack(derive, kernel):
    page = derive(kernel, at=1)
    for _ in range(2):
        play(page, "BA")
        get_button(page, "Show me").click()
        expect(get_outcome(page)).to_contain_text("A voted in both ballots")
        get_button(page, "Start over").click()


@pytest.mark.parametrize(("at", "effect"), [(1, "the tie ends"), (2, "B adopted red")])
def test_shows_the_fix_at_work_where_no_attack_carries_over(derive, at, effect):
    page = derive(at=at)
    get_button(page, "See the fix work").click()
    expect(get_outcome(page)).to_contain_text(effect)
    get_button(page, "My turn").click()
    expect(get_outcome(page)).to_be_empty()


def test_click_on_a_node_without_a_move_says_why(derive):
    page = derive()
    for _ in range(2):
        play(page, "A")
        expect(get_caption(page)).to_contain_text("its vote still counts")
        expect(get_node(page, "A").locator("[data-field=accepted]")).to_contain_text("red")
        play(page, "C")
        expect(get_caption(page)).to_contain_text("Only one node may crash")
        get_button(page, "Undo").click()
        expect(get_caption(page)).to_contain_text("You get one crash")


@with_and_without_kernel
def test_vote_to_adopt_is_picked_by_keyboard_and_the_attack_fails_against_the_highest_ballot(derive, axe, kernel):
    page = derive(kernel, at=3)
    play(page, "BC AC2")
    for color, tabs in ("blue", 2), ("red", 1):
        get_target(page, "CA").press("Enter")
        expect(page.get_by_role("group", name="Moves")).to_be_focused()
        for key in ["Tab"] * tabs + ["Enter"]:
            page.keyboard.press(key)
        expect(get_caption(page)).to_contain_text(f"adopts {color}")
        if color == "blue":
            page.keyboard.press("Backspace")
    play(page, "AC2")
    fix(page, "PromiseAndAdopt")
    expect(page.locator(".cl-reason")).to_be_focused()
    assert axe(page) == []
    for key in "Tab", "Enter":
        page.keyboard.press(key)
    expect(page.locator(".cl-level")).to_be_focused()
    get_button(page, "Replay my attack").click()
    expect(get_outcome(page)).to_contain_text("A adopted blue")
    get_button(page, "Undo").click()
    play(page, "CA")
    expect(get_caption(page)).to_contain_text("only a replay")


def test_hint_gives_the_idea_before_the_move(derive):
    page = derive()
    get_button(page, "Hint").click()
    expect(get_caption(page)).to_contain_text("break the tie")
    expect(get_node(page, "C")).to_have_attribute("aria-pressed", "false")
    for _ in range(2):
        get_button(page, "Hint").click()
        expect(get_node(page, "C")).to_have_attribute("aria-pressed", "true")
        play(page, "AC BC")
        expect(page.locator(".cl-level")).to_contain_text("No win from here")
        get_button(page, "Hint").click()
        expect(get_caption(page)).to_contain_text("Undo 2 moves")
        get_button(page, "Undo").dblclick()


@with_and_without_kernel
def test_own_attack_is_replayed_after_a_reload_and_can_be_taken_over(derive, kernel):
    page = derive(kernel, at=4)
    play(page, "BC C AC CA AC CB BC")
    expect(get_outcome(page)).to_contain_text("forgot its promise")
    fix(page, "Paxos")
    page.reload()
    for _ in range(2):
        get_button(page, "Replay my attack").click()
        expect(get_outcome(page)).to_contain_text("fails now")
        expect(get_caption(page)).to_have_text("C has promised 1B, so it ignores A’s request.")
        get_button(page, "Undo").click()
        expect(get_caption(page)).to_contain_text("C restarts, and still has its promise")
        play(page, "CB")
        get_button(page, "Start over").click()


def test_wrong_fix_rests_on_its_cause_and_leads_back_to_the_winning_board(derive):
    page = derive()
    play(page, "C")
    get_button(page, "Fix it").click()
    for draft in DETOURS[:2]:
        page.locator(f"[data-fix={draft.protocol.__name__}]").click()
        expect(page.locator(".cl-moments li")).to_have_count(len(draft.moments))
        _, cause, *_ = draft.moments[-2]
        expect(page.locator(".cl-moments [aria-current]")).to_contain_text(cause)
        expect(page.get_by_role("group", name="Running code").locator(".key")).to_be_in_viewport()
        get_button(page, "Pick another").click()
        expect(get_node(page, "C")).to_have_attribute("data-state", "crashed")


@pytest.mark.parametrize("name", ["MostVotes", "LowestBallot"])
def test_wrong_choice_of_vote_shows_the_line_that_makes_it(derive, name):
    page = derive(at=3)
    play(page, WINS[3])
    fix(page, name)
    expect(page.get_by_role("group", name="Running code").locator(".key")).to_contain_text("self.proposal =")


def test_progress_survives_reload_until_reset(derive):
    page = derive()
    expect(page.get_by_role("button", name="not reached yet")).to_have_count(5)
    play(page, "C")
    fix(page, "ManyBallots")
    page.reload()
    expect(page.locator(".cl-rule")).to_contain_text("Many ballots")
    get_button(page, "Draft 1: One ballot").click()
    play(page, "C")
    get_button(page, "Fix it").click()
    expect(page.locator("[data-fix=ManyBallots]")).to_have_attribute("data-status", "right")
    for dismiss in get_button(page, "Cancel").click, lambda: page.keyboard.press("Escape"):
        get_button(page, "Reset all").dblclick()
        page.keyboard.press("Enter")
        dismiss()
        expect(get_button(page, "Reset all")).to_be_focused()
        expect(page.get_by_role("button", name="not reached yet")).to_have_count(4)
    get_button(page, "Reset all").click()
    get_button(page, "Really reset all?").click()
    expect(page.get_by_role("button", name="not reached yet")).to_have_count(5)
    expect(get_outcome(page)).to_be_empty()


def test_move_keeps_what_another_tab_has_achieved(derive):
    page = derive()
    attack = {"run": {"events": []}}
    other = {"at": STEPS[3], "reached": STEPS[3], "attacks": {STEPS[2]: attack}, "tried": {STEPS[0]: ["Other"]}}
    page.evaluate("other => localStorage.setItem('consensus-lab derive', JSON.stringify(other))", other)
    play(page, "C")
    get_button(page, "Fix it").click()
    page.locator("[data-fix=ManyBallots]").click()
    stored = page.evaluate("JSON.parse(localStorage.getItem('consensus-lab derive'))")
    assert stored["reached"] == STEPS[3]
    assert set(stored["attacks"]) == {STEPS[0], STEPS[2]}
    assert stored["tried"] == {STEPS[0]: ["Other", "ManyBallots"]}


INVALID_STATE = '{"at": 9, "reached": "x", "attacks": {"OneBallot": null}, "tried": {"OneBallot": "<b>"}}'
PREDICTIONS = '{"at": 3, "reached": 4, "answers": {"PromiseAndAdopt": "holds"}, "tried": {"AskFirst": ["PromiseOnly"]}}'


@pytest.mark.parametrize(("stored", "number"), [("{", 1), ("[]", 1), (INVALID_STATE, 1), (PREDICTIONS, 5)])
def test_plays_with_invalid_or_outdated_progress(derive, stored, number):
    page = derive(stored=stored)
    expect(page.locator("[aria-current=step]")).to_have_text(str(number))
    expect(get_button(page, "Replay my attack")).to_have_count(0)
    play(page, "AC")


def test_progress_that_numbers_five_drafts_keeps_its_place(derive):
    page = derive(stored='{"at": 4, "reached": 4, "isFinished": true}')
    expect(page.get_by_role("heading", name="You’ve invented Paxos")).to_be_visible()
    get_button(page, "Draft 4: Promise as well").click()
    page.reload()
    expect(page.locator("[aria-current=step]")).to_have_text("4")
    expect(page.get_by_role("button", name="not reached yet")).to_have_count(0)


def test_keyboard_navigation(derive):
    page = derive()
    for moves, place in zip(WINS, (3, 1)):
        play(page, moves, lambda target: target.press("Enter"))
        expect(get_outcome(page)).to_be_focused()
        for key in "Tab", "Enter":
            page.keyboard.press(key)
        expect(page.get_by_role("heading", name="How would you fix it?")).to_be_focused()
        for key in ["Tab"] * place + ["Enter"]:
            page.keyboard.press(key)
        expect(page.locator(".cl-level")).to_be_focused()
    expect(page.locator("[aria-current=step]")).to_have_text("3")


def test_ending_says_that_paxos_is_safe_but_can_stall(derive, axe):
    page = derive(at=5)
    play(page, "BC AC CB BC")
    get_button(page, "I’m convinced").click()
    ending = page.locator(".cl-ending")
    for _ in range(2):
        expect(ending.locator("li b")).to_have_text([f"{draft.title}." for draft in DRAFTS[1:]])
        expect(ending).to_contain_text(re.compile("It’s safe.*2 ballots per node.*It can still stall"))
        page.locator("[data-fix=AcceptAlways]").click()
        expect(ending).to_be_hidden()
        get_button(page, "Back").click()
        page.reload()
    expect(ending).to_be_visible()
    assert axe(page) == []


def test_destroy_restores_fallback(derive):
    page = derive()
    page.evaluate("widget.destroy()")
    assert page.locator("#here").inner_text() == "Static fallback"


@pytest.mark.parametrize("options", [{}, {"width": 320, "color_scheme": "dark"}], ids=str)
def test_accessible_and_fits_viewport(derive, axe, options):
    page = derive(at=1, **options)
    assert axe(page) == []
    play(page, "AC BC")
    get_button(page, "Fix it").click()
    assert axe(page) == []
    page.locator("[data-fix=AskAnyone]").click()
    page.locator(".cl-fig").wait_for()
    assert axe(page) == []
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")


@pytest.mark.parametrize("width", [1280, 700])
def test_source_pane_shows_whole_lines(derive, width):
    page = derive(width=width)
    play(page, "C")
    fix(page, "HalfIsEnough")
    pane = page.locator(".cl-source")
    assert pane.locator(".key").evaluate(IS_INSIDE)
    top, height = pane.evaluate("pane => [pane.scrollTop, pane.clientHeight]")
    assert top > 0 and top % 22 == height % 22 == 0  # the height of a line
