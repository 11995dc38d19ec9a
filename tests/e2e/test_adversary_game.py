"""Browser tests for the AdversaryGame widget."""

import pytest
from playwright.sync_api import expect

from consensus_book.widgets import AdversaryGame
from consensus_lab import System
from consensus_lab.protocols import BenOr, Coordinator, MajorityVote
from consensus_lab.widgets.dispatch import handle_request
from tests.e2e.games import (
    SLOW_PYTHON,
    busy_python,
    get_button,
    get_move,
    get_step,
    play_move,
    slow_click,
    wait_for_step,
)

VOTE = {"Majority vote": System(MajorityVote, 3, {0: "red", 1: "blue"})}
ICONS = {"open": "svg", "red only": ".sw[data-slot='0']", "blue only": ".sw[data-slot='1']", "stuck": ".cl-i"}


@pytest.fixture
def game(show):
    """Return a function that opens a game and returns the page and its move list."""

    def game(*opponents, **options):
        lineup = opponents[0] if isinstance(opponents[0], dict) else list(opponents)
        page = show(AdversaryGame(lineup), **{"width": 892, "reduced_motion": "reduce", **options})
        moves = page.locator(".cl-moves")
        moves.locator("[data-move]").first.wait_for()
        return page, moves

    return game


def get_state(page):
    return page.locator(".cl-game").get_attribute("data-state")


def get_score(page):
    return [page.locator(f".cl-number.{counter} b").inner_text() for counter in ("events", "rounds")]


@pytest.mark.slow
def test_outcomes_are_shown_only_as_a_hint_for_one_move(game):
    page, moves = game(Coordinator)
    assert moves.locator("[data-lead], .cl-outcome").count() == 0
    get_button(page, "Hint").click()
    moves.locator("[data-hint=true]").wait_for()
    labels = [row.inner_text().split("\n") for row in moves.locator("[data-lead]").all()]
    assert [row[-1] for row in labels] == ["open", "open", "blue only", "red only", "stuck"]
    for row in moves.locator("[data-lead]").all():
        assert row.locator(f".cl-outcome {ICONS[row.inner_text().split(chr(10))[-1]]}").count() == 1
    play_move(page, 1, "A proposes red")
    moves.locator(".cl-age").wait_for()
    assert moves.locator("[data-lead], .cl-outcome > span").count() == 0


def test_move_score_undo_and_restart(game):
    page, moves = game(VOTE)
    play_move(page, 1, "A proposes red")
    assert get_state(page) == "bivalent" and get_score(page) == ["1", "0"]
    play_move(page, 2, "B proposes blue")
    assert get_score(page) == ["2", "1"] and "Red and blue" in page.locator(".cl-game-status").inner_text()
    get_button(page, "Undo").click()
    wait_for_step(page, 1)
    assert get_score(page) == ["1", "0"]

    urgency = "document.querySelector('.cl-oldest').style.getPropertyValue('--urgency')"
    assert "B’s proposal of blue has waited for 1 event" in page.locator(".cl-oldest").inner_text()
    before = float(page.evaluate(urgency))
    play_move(page, 2, "A → B Voted red")
    assert "age 2" in moves.locator("[data-move]", has_text="B proposes").inner_text()
    assert float(page.evaluate(urgency)) > before
    assert page.locator(".cl-count").inner_text() == "2 / 2"  # the move replaced the one that was undone
    get_button(page, "Start over").click()
    wait_for_step(page, 0)
    assert get_score(page) == ["0", "0"] and get_button(page, "Undo").is_disabled()
    assert page.evaluate("document.activeElement.textContent") == "Start over"


def test_double_undo_reverts_two_moves(game):
    page, moves = game(Coordinator, reduced_motion="no-preference")
    play_move(page, 1, "A proposes red")
    play_move(page, 2, "B proposes blue")
    get_button(page, "Undo").evaluate("button => { button.click(); button.click(); }")
    wait_for_step(page, 0)


def test_clicking_message_delivers_it(game):
    page, moves = game(Coordinator)
    play_move(page, 1, "A proposes red")
    page.locator(".cl-scene .msg").click()
    wait_for_step(page, 2)
    assert get_state(page) == "decided"


@pytest.mark.slow
def test_deciding_step_is_named_and_freezes_score(game):
    page, moves = game(VOTE)
    play_move(page, 1, "A proposes red")
    play_move(page, 2, "B proposes blue")
    play_move(page, 3, "A → C VoteFor red")
    settled = "Step 3, taken by C (A → C VoteFor red), settled it: only red can be decided."
    assert page.locator(".cl-game-status").inner_text() == settled and get_state(page) == "univalent"
    assert page.locator(".cl-game-status .sw[data-slot='0']").count() == 1
    moves.locator("[data-move]").first.click()
    wait_for_step(page, 4)
    assert get_score(page) == ["2", "1"] and page.locator(".cl-number.best span").inner_text() == "2 events, 1 round"


def test_hint_highlights_and_explains_move(game):
    page, moves = game(Coordinator)
    play_move(page, 1, "A proposes red")
    play_move(page, 2, "B proposes blue")
    get_button(page, "Hint").click()
    moves.locator("[data-hint=true]").wait_for()
    assert moves.locator("[data-hint=true]").inner_text().split("\n")[0] == "C"
    assert "The decision depends on C" in page.locator(".cl-why").inner_text()
    page.keyboard.press("Enter")  # the move has the focus
    wait_for_step(page, 3)
    assert get_state(page) == "stuck" and "The protocol depends on C" in page.locator(".cl-game-status").inner_text()
    assert page.locator(".cl-number.best span").inner_text() == "stuck forever after 2 events, 1 round"


@pytest.mark.slow
def test_autoplay_finishes_without_setting_high_score(game):
    page, _ = game(Coordinator)
    get_button(page, "Autoplay").click()
    page.get_by_text("Nobody will ever decide.").wait_for()
    wait_for_step(page, 3)
    assert get_state(page) == "stuck" and page.locator(".cl-number.best").is_hidden()
    assert get_button(page, "Autoplay").count() == 1


@pytest.mark.slow
def test_autoplay_continues_until_stopped(game):
    page, moves = game({"Ben-Or": System(BenOr, 3, {0: "red", 1: "blue"})})
    get_button(page, "Autoplay").click()
    page.wait_for_function("document.querySelector('.cl-count b').textContent > 2")  # beyond its first round
    get_button(page, "Stop").click()
    get_button(page, "Autoplay").wait_for()
    k = get_step(page)
    wait_for_step(page, k)
    assert get_state(page) == "bivalent" and not page.get_by_role("button", name="Pause").count()
    moves.locator("[data-move]").first.click()
    expect(page.locator(".cl-count b")).to_have_text(str(k + 1))


@pytest.mark.slow
def test_moves_follow_autoplay(game):
    page, moves = game({"Ben-Or": System(BenOr, 3, {0: "red", 1: "blue"})})
    get_button(page, "Autoplay").click()
    shown = page.wait_for_function(
        """() => {
            const k = Number(document.querySelector(".cl-count b").textContent), { run } = requests.at(-1) ?? {};
            const moves = [...document.querySelectorAll("[data-move]")].map(move => JSON.parse(move.dataset.move));
            return document.querySelector(".cl-game.auto") && k > 3 && k < run.events.length && { run, k, moves };
        }"""
    ).json_value()
    enabled = handle_request({"type": "status", "run": shown["run"], "at": shown["k"]})["status"]["moves"]
    assert sorted(map(str, shown["moves"])) == sorted(str(move) for move, _ in enabled)


def test_moves_are_queued_while_python_is_busy(game):
    page, _ = game(VOTE, request=SLOW_PYTHON)
    with busy_python(page):
        for text in ("A proposes red", "B proposes blue"):
            get_move(page, text).click()
            expect(get_move(page, text)).to_have_attribute("aria-busy", "true")
    wait_for_step(page, 2)
    assert get_score(page) == ["2", "1"]


def test_queued_move_that_is_no_longer_possible_is_refused(game):
    page, moves = game(Coordinator, request=SLOW_PYTHON)
    with busy_python(page):
        moves.get_by_role("button", name="A", exact=True).click()  # crashes A
        get_move(page, "A proposes red").click()
        get_move(page, "B proposes blue").click()
    expect(page.locator(".cl-note")).to_contain_text(
        "It's no longer possible to let A propose red. Your later actions were canceled."
    )
    wait_for_step(page, 1)


@pytest.mark.parametrize("target", [".cl-moves [data-move]:has-text('A → B Voted')", ".msg[aria-label$='A to B']"])
def test_reply_between_press_and_release_does_not_lose_the_click(game, target):
    page, _ = game(VOTE, request=SLOW_PYTHON)
    play_move(page, 1, "A proposes red")
    slow_click(page, get_move(page, "A → C").click, page.locator(target).first)
    wait_for_step(page, 3)


def test_starting_over_discards_pending_moves(game):
    page, _ = game(VOTE, request=SLOW_PYTHON)
    with busy_python(page):
        get_move(page, "A proposes red").click()
        get_button(page, "Start over").click()
        get_move(page, "B proposes blue").click()
    wait_for_step(page, 1)
    assert "B proposes blue" in page.locator(".cl-caption").inner_text()


def test_high_scores_are_per_opponent_and_survive_reload(game):
    page, moves = game({"Coordinator": System(Coordinator, 3, {0: "red", 1: "blue"})} | VOTE)
    play_move(page, 1, "A proposes red")
    page.get_by_role("button", name="Majority vote").click()
    moves.locator("[data-move]").first.wait_for()
    expect(page.locator(".cl-about")).to_contain_text("more than half the votes")
    assert page.locator(".cl-number.best").is_hidden()
    page.reload()
    page.locator(".cl-number.best").wait_for()
    assert page.locator(".cl-number.best span").inner_text() == "1 event, 0 rounds"


def test_move_without_python_shows_notice(game):
    page, moves = game(Coordinator, request="null")
    moves.locator("[data-move]").first.click()
    page.get_by_text("Python isn't available here to let A propose red.").wait_for()
    get_button(page, "Hint").click()
    page.get_by_text("Python isn't available here to give a hint.").wait_for()
    assert moves.locator("[data-lead]").count() == 5  # the first step's outcomes were recorded


def test_keyboard_navigation(game):
    page, moves = game(Coordinator)
    moves.locator("button").first.focus()
    page.keyboard.press("Enter")
    wait_for_step(page, 1)
    page.keyboard.press("Tab")
    page.keyboard.press("Enter")
    wait_for_step(page, 2)
    page.keyboard.press("Backspace")
    wait_for_step(page, 1)


def test_escapes_markup_in_names(game):
    evil = "<img src=x onerror=alert(1)>"
    page, moves = game({evil: System(Coordinator, 2, {0: evil, 1: "blue"}, names=["A<b>", "B"])})
    play_move(page, 1, evil)
    assert page.locator("#here img, #here h3 b, .cl-opponents b").count() == 0
    assert evil in page.locator(".cl-game-status").inner_text() and evil in page.locator(".cl-opponents").inner_text()


def test_destroy_restores_fallback(game):
    page, _ = game(Coordinator)
    page.evaluate("widget.destroy()")
    assert page.locator("#here").inner_text() == "Static fallback"


@pytest.mark.sample("320")
@pytest.mark.parametrize("options", [{}, {"width": 320, "color_scheme": "dark"}], ids=str)
def test_accessible_and_fits_viewport(game, axe, options):
    page, moves = game({"Coordinator": Coordinator} | VOTE, **options)
    play_move(page, 1, "A proposes red")
    play_move(page, 2, "B proposes blue")
    get_button(page, "Hint").click()
    moves.locator("[data-hint=true]").wait_for()
    assert axe(page) == []
    play_move(page, 3, "A → C Initialize red")
    assert axe(page) == []
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
