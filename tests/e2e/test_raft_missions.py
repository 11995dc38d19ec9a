"""Browser tests for the Raft playground's missions."""

import json

import pytest
from playwright.sync_api import expect

from consensus_book.chapters.replication.raft_lab.missions import LIKELY_MOVES, MISSIONS
from consensus_book.widgets import RaftLab
from tests.book_package.chapters.raft_specs import read_stored_payload
from tests.browser import STORAGE_BLOCKED, STORAGE_FULL, load_page, slow, stopped_clock, sweep
from tests.e2e.film import record
from tests.e2e.games import SLOW_PYTHON, busy_python
from tests.e2e.harness import PYTHON, open_widget
from tests.e2e.raft_lab import A, B, C, E, act, choose, press, read_data, settle, skip

STORAGE_KEY = "consensus-lab raft missions"
REPLAY = "Replay my attack with the rule on"
BUTTONS = {
    "crash": "Crash",
    "timeout": "Time out now",
    "isolate": "Cut off",
    "reconnect": "Reconnect",
    "command": "Send it a command",
}
# The parts whose top or bottom is covered by something else, or is outside the window.
LIST_COVERED = """selector => [...document.querySelectorAll(selector)].filter(part => {
    const { x, top, width, bottom } = part.getBoundingClientRect();
    const owner = part.closest(".cl-picture, .cl-log-table") ?? part;
    return [top + 1, bottom - 1].some(y => !owner.contains(document.elementFromPoint(x + width / 2, y)));
}).map(part => part.outerHTML)"""

SPLIT_VOTE, TWO_LEADERS, OVERWRITTEN, LOST = MISSIONS
every_mission = pytest.mark.parametrize("mission", MISSIONS, ids=lambda mission: mission["id"])


@pytest.fixture(scope="module")
def lab():
    return RaftLab()


@pytest.fixture
def open_recorded(show, lab):
    """Return a function that mounts the playground as the book's page has it, without Python."""
    defaults = {"request": "null", "payload": read_stored_payload(), "reduced_motion": "reduce"}
    return lambda **options: show(lab, **defaults | options)


def start(page, mission):
    page.locator(f"[data-mission={mission['id']}]").click()
    settle(page)


def play(page, *moves):
    for move in moves:
        if "node" in move:
            act(page, move["node"], BUTTONS[move["kind"]])
        else:
            press(page, "Send a command")


def skip_to_end(page, mission):
    """Let time pass until just before a mission's recordings end, or until it is won."""
    page.get_by_role("slider").evaluate(
        """(slider, time) => {
            if (document.querySelector("[data-win]")) return;
            slider.value = slider.max = time;
            slider.dispatchEvent(new Event("input"));
        }""",
        mission["time"] + 13.5,
    )
    settle(page)


def expect_pause(page, text):
    expect(page.locator(".cl-brief p")).to_contain_text(text)
    expect(page.get_by_role("button", name="Play", exact=True)).to_be_visible()


def list_entries(page, selector):
    return page.locator(f".entry{selector}").evaluate_all("all => all.map(entry => entry.ariaLabel)")


def expect_done(page, count):
    expect(page.locator("[data-mission][data-done]")).to_have_count(count)


def list_leaders(page):
    return sorted(map(int, read_data(page, ".node.leader", "node")))


def get_two_leaders(page):
    (leader,) = list_leaders(page)
    act(page, leader, "Cut off")
    skip(page, 20)
    return leader


def reset(page):
    press(page, "More…")
    page.get_by_role("button", name="Reset missions").dblclick()
    press(page, "Really reset them?")


@every_mission
def test_likely_moves_need_no_python(open_recorded, mission):
    page = open_recorded()
    start(page, mission)
    for move in LIKELY_MOVES[mission["id"]]:
        expect_pause(page, mission["situation"])
        play(page, move)
        skip_to_end(page, mission)
        is_rival = mission is SPLIT_VOTE and move["kind"] == "timeout"
        expect_pause(page, mission["lesson"] if is_rival else "No win yet")
        expect(page.locator(".cl-note")).to_be_empty()
        press(page, "Try again")


@pytest.mark.parametrize("mission", sweep(MISSIONS, OVERWRITTEN), ids=lambda mission: mission["id"])
def test_solution_wins_each_time_with_a_kernel(show, lab, mission):
    page = show(lab, reduced_motion="reduce")
    start(page, mission)
    for _ in range(2):
        play(page, *mission["solution"])
        expect_pause(page, mission["lesson"])
        assert read_data(page, "[data-done]", "mission") == {mission["id"]}
        press(page, "Try again")


@every_mission
@pytest.mark.parametrize("python", [PYTHON, slow("null")], ids=["python", "recorded"])
def test_hint_can_be_followed_after_a_miss(open_recorded, mission, python):
    page = open_recorded(request=python)
    page.get_by_label("Speed").select_option(label="10×")
    start(page, mission)
    play(page, LIKELY_MOVES[mission["id"]][-1])
    expect_pause(page, "No win yet")
    press(page, "Hint")
    expect_pause(page, f"Mission restarted. {mission['hint']}")
    for move in mission["solution"]:
        play(page, move)
        expect_pause(page, mission["lesson"] if move is mission["solution"][-1] else "No win yet")


@pytest.mark.parametrize("moves", [[], SPLIT_VOTE["solution"]], ids=["no move", "late move"])
def test_hint_goes_back_once_the_chance_has_passed(open_recorded, moves):
    page = open_recorded(request=PYTHON)
    start(page, SPLIT_VOTE)
    skip(page, 4)
    play(page, *moves)
    press(page, "Hint")
    expect_pause(page, "Mission restarted.")


def test_reader_can_play_on_after_a_miss(open_recorded):
    page = open_recorded(request=PYTHON)
    start(page, LOST)
    act(page, A, "Time out now")
    expect_pause(page, "No win yet")
    with stopped_clock(page, once="commits x=3"):
        press(page, "Play")
        expect(page.locator(".cl-notes")).to_contain_text("commits x=3")


def test_hint_keeps_a_good_first_move_and_the_lesson_foretells_the_retry(open_recorded):
    page = open_recorded(request=PYTHON)
    start(page, OVERWRITTEN)
    act(page, A, "Send it a command")
    expect_pause(page, "No win yet")
    press(page, "Hint")
    expect(page.locator(".cl-brief p")).to_have_text(OVERWRITTEN["hint"])
    act(page, A, "Reconnect")
    expect_pause(page, "A retry can commit its command as a new entry.")
    expect(page.locator(".cl-notes")).to_contain_text("A overwrites x=3 with x=2 at index 2.")
    press(page, "Play")
    expect(page.locator(".cl-notes")).to_contain_text("B commits x=3 at index 3.")


def test_second_leader_takes_about_five_seconds_of_playback(open_recorded):
    page = open_recorded()
    act(page, A, "Cut off")
    page.emulate_media(reduced_motion="no-preference")
    record(page.locator(".cl-playground"), seconds=5.5)
    assert list_leaders(page) == [A, B]


def test_show_me_earns_no_tick_and_leads_on_by_keyboard(open_recorded, axe):
    page = open_recorded(color_scheme="dark", fragment="#missions")
    page.get_by_role("button", name="Hint", exact=True).focus()
    for mission in MISSIONS:
        for text in mission["situation"], mission["hint"]:
            expect_pause(page, text)
            page.keyboard.press("Enter")
        expect_pause(page, mission["lesson"])
        expect(page.locator(".cl-instruction")).to_contain_text("Solution:")
        assert not axe(page)
        page.keyboard.press("Enter")
    expect_pause(page, "x=2 survives")
    expect(page.get_by_role("link", name="Why Raft needs each rule")).to_be_focused()
    expect_done(page, 0)


def test_second_move_is_recorded_however_late_it_comes(open_recorded):
    page = open_recorded()
    start(page, OVERWRITTEN)
    act(page, A, "Send it a command")
    expect_pause(page, "No win yet")
    act(page, A, "Reconnect")
    expect_pause(page, OVERWRITTEN["lesson"])
    assert list_entries(page, ".struck") == ["A, index 2: T1 x=3, overwritten"]
    expect(page.locator(".struck text")).to_have_text(["x=3", "x=2"])
    expect(page.locator(".struck tspan")).to_have_css("text-decoration-line", "line-through")


def test_recording_does_not_stand_in_for_a_move_that_comes_too_late(open_recorded):
    page = open_recorded()
    start(page, SPLIT_VOTE)
    skip(page, 1.5)
    play(page, *SPLIT_VOTE["solution"])
    expect(page.locator(".cl-note")).to_contain_text("Python isn't available")


def test_try_again_does_not_wait_for_python(open_recorded):
    page = open_recorded(request=SLOW_PYTHON)
    start(page, SPLIT_VOTE)
    with busy_python(page):
        for _ in range(2):
            page.locator(f'.node[data-node="{C}"]').press("Enter")
            page.get_by_role("button", name="Crash", exact=True).click()
            expect(page.locator(".cl-note")).to_contain_text("Python")
            press(page, "Try again")
            expect(page.locator(".cl-note")).to_be_empty()
    play(page, *SPLIT_VOTE["solution"])
    expect_pause(page, SPLIT_VOTE["lesson"])
    assert read_data(page, ".node[data-state=crashed]", "node") == {str(A)}


def test_replay_pauses_at_the_refusal_with_the_entry_intact(open_recorded):
    page = open_recorded()
    start(page, LOST)
    for _ in range(2):
        play(page, *LOST["solution"])
        skip_to_end(page, LOST)
        assert list_entries(page, ".struck") == [f"{name}, index 2: T1 x=2, lost" for name in "ABCD"]
        press(page, REPLAY)
        expect_pause(page, "x=2 survives")
        expect(page.locator(".cl-notes p")).to_have_text(
            ["A, B, C and D won't vote for E, because E's log is behind.", "E times out and asks for votes in term 2."]
        )
        expect(page.locator(".entry.named:not(.struck)")).to_have_count(4)
        press(page, "Try again")
    page.reload()
    expect(page.get_by_role("link", name="Why Raft needs each rule")).to_have_attribute("href", "05a_raft_rules.html")


def test_slow_attack_in_the_sandbox_is_replayed_to_its_refusal(show, lab):
    page = show(lab, reduced_motion="reduce")
    choose(page, "Rule turned off", "Check the candidate's log")
    skip(page, 12)
    act(page, E, "Crash")
    press(page, "Send a command")
    skip(page, 10)
    act(page, E, "Restart")
    act(page, E, "Time out now")
    skip(page, 60)
    expect(page.locator(".cl-violation")).to_contain_text("Leader completeness is violated")
    press(page, "Send a command")
    skip(page, 6)
    press(page, REPLAY)
    expect_pause(page, "x=1 survives")


def test_replay_without_a_refusal_says_only_what_happened(show, lab):
    page = show(lab, reduced_motion="reduce")
    choose(page, "Rule turned off", "Save the log to disk")
    skip(page, 12)
    press(page, "Send a command")
    skip(page, 6)
    for node in range(5):
        act(page, node, "Crash")
    expect_pause(page, "with a rule off, it couldn't")
    press(page, REPLAY)
    expect_pause(page, "the same moves lose no committed entry")
    expect(page.get_by_role("link", name="Why Raft needs each rule")).to_be_visible()


def test_only_the_first_win_interrupts_the_sandbox(show, lab):
    page = show(lab, reduced_motion="reduce")
    old_leader = get_two_leaders(page)
    expect_pause(page, TWO_LEADERS["lesson"])
    act(page, old_leader, "Reconnect")
    skip(page, 10)
    get_two_leaders(page)
    assert len(list_leaders(page)) == 2
    expect(page.locator(".cl-brief")).to_have_count(0)


def test_link_opens_the_first_unfinished_mission_and_the_sandbox_has_every_rule(open_recorded):
    page = open_recorded(fragment="#missions")
    stored = {mission["id"]: "Done" for mission in MISSIONS if mission is not LOST}
    page.evaluate("([key, value]) => localStorage.setItem(key, value)", [STORAGE_KEY, json.dumps(stored)])
    page.reload()
    expect_pause(page, LOST["situation"])
    press(page, "Sandbox")
    expect(page.get_by_label("Rule turned off").locator(":checked")).to_contain_text("None")
    assert list_leaders(page) == [A] and "#" not in page.url


def test_missions_are_remembered_until_they_are_reset(show, lab):
    page = show(lab, reduced_motion="reduce")
    for _ in range(2):
        get_two_leaders(page)
        expect_done(page, 1)
        page.reload()
        expect_done(page, 1)
        reset(page)
        page.reload()
        expect(page.locator("[data-mission]:not([data-done])")).to_have_count(4)


@pytest.mark.parametrize("storage", [slow(""), slow(STORAGE_BLOCKED), STORAGE_FULL], ids=["working", "blocked", "full"])
def test_run_that_completed_a_mission_does_not_undo_a_reset(new_page, harness_url, lab, storage):
    page = new_page(reduced_motion="reduce")
    page.add_init_script(storage)
    open_widget(page, lab, harness_url)
    for _ in range(2):
        old_leader = get_two_leaders(page)
        expect_done(page, 1)
        reset(page)
        act(page, old_leader, "Reconnect")
        skip(page, 10)
        expect_done(page, 0)


def test_invalid_progress_is_ignored(show, lab):
    page = show(lab, reduced_motion="reduce")
    stored = {"split-vote": {"text": 1}, "two-leaders": "<b>Done</b>", "retired": "Done"}
    page.evaluate("([key, value]) => localStorage.setItem(key, value)", [STORAGE_KEY, json.dumps(stored)])
    page.reload()
    expect_done(page, 1)
    expect(page.get_by_role("button", name="Get two leaders at once, done")).to_be_visible()


@pytest.mark.parametrize(("width", "height"), [(320, 640), (1366, 650), slow(360, 640), slow(390, 664)])
def test_missions_fit_the_window_while_python_loads(new_page, site, width, height):
    page, held = new_page(width=width, height=height, reduced_motion="reduce", save_data=False), []
    page.context.route("**/pyodide.mjs", lambda route: held.append(route))
    load_page(page, f"{site}/book/raft_playground.html")
    parts = ".cl-missions :is(button, a, p), .node .body, .cl-notes, .cl-playback :is(button, input, select)"
    if width >= 390:
        parts += ", .entry rect"
    if width > 620:
        parts += ", .cl-footer select"

    def check_fit(text):
        expect(page.get_by_text(text)).to_be_visible()
        assert page.evaluate(LIST_COVERED, parts) == []
        assert page.evaluate("scrollY === 0 && document.documentElement.scrollWidth <= innerWidth")

    check_fit("Split a vote")
    start(page, SPLIT_VOTE)
    for mission in MISSIONS:
        check_fit(mission["situation"])
        skip(page, 1)
        press(page, "Hint")
        check_fit(f"Mission restarted. {mission['hint']}")
        page.locator(f'.node[data-node="{C}"]').press("Enter")
        page.get_by_role("button", name="Crash", exact=True).click()
        check_fit("Waiting to crash C.")
        press(page, "Try again")
        play(page, *mission["solution"])
        skip_to_end(page, mission)
        check_fit(mission["lesson"])
        press(page, REPLAY if mission is LOST else "Next mission")
    check_fit("x=2 survives")
    expect_done(page, 4)
    held[-1].continue_()
