"""Browser tests for the Duel widget."""

import pytest
from playwright.sync_api import expect

from consensus_book.widgets import Duel
from tests.e2e.games import SLOW_PYTHON, busy_python, get_button, get_move, play_move, slow_click, wait_for_step


@pytest.fixture(scope="module")
def widget():
    return Duel()


@pytest.fixture
def game(show, widget):
    """Return a function that opens the duel and returns the page and its move list."""

    def game(**options):
        page = show(widget, **{"width": 892, "reduced_motion": "reduce", **options})
        moves = page.locator(".cl-moves")
        moves.locator("[data-move]").first.wait_for()
        return page, moves

    return game


def get_score(page):
    return [page.locator(".cl-number b.num").nth(i).inner_text() for i in (0, 1)]


def select_mode(page, mode):
    page.get_by_role("button", name=mode).click()
    page.locator(".cl-moves [data-move]", has_text="A proposes").wait_for()


def test_outbidding_scores_and_chosen_value_ends_duel(game):
    page, moves = game()
    play_move(page, 1, "A proposes red")
    play_move(page, 2, "A → C Prepare")
    play_move(page, 3, "C → A Promise")
    assert get_score(page) == ["0", "2"]
    assert "chosen" not in moves.inner_text()  # two of these moves lose, and nothing says which
    play_move(page, 4, "B proposes blue")
    play_move(page, 5, "B → C Prepare")
    assert get_score(page) == ["1", "3"] and page.locator(".cl-game-status").inner_text() == "Nothing is chosen yet."
    assert page.locator(".cl-number.best span").inner_text() == "1 ballot outbid"
    assert "4 events old" in page.locator(".cl-oldest").inner_text()
    play_move(page, 6, "C → B Promise")
    play_move(page, 7, "B → C Accept")
    assert "Blue was chosen at step 7" in page.locator(".cl-game-status").inner_text()
    assert "Nobody knows it yet" in page.locator(".cl-game-status").inner_text()
    get_button(page, "Undo").click()
    wait_for_step(page, 6)
    assert page.locator(".cl-game-status").inner_text() == "Nothing is chosen yet."


def test_backoff_ends_duel(game):
    page, moves = game()
    select_mode(page, "Backoff")
    assert moves.locator("[data-move]", has_text="Timer").count() == 0
    for k in range(1, 60):
        get_button(page, "Let time pass").click()
        wait_for_step(page, k)
        if page.locator(".cl-game[data-state=decided]").count():
            break
    assert "was chosen at step" in page.locator(".cl-game-status").inner_text()
    assert float(page.locator(".cl-number b.num").nth(2).inner_text()) > 4


def test_overdue_events_play_before_readers_move(game):
    page, moves = game()
    select_mode(page, "Backoff")
    play_move(page, 1, "A proposes red")
    get_button(page, "Let time pass").click()
    wait_for_step(page, 2)  # B has proposed
    play_move(page, 5, "B → C Prepare")  # A's messages are due first


def test_clicks_are_queued_while_python_is_busy(game):
    page, _ = game(request=SLOW_PYTHON)
    select_mode(page, "Backoff")
    with busy_python(page):
        get_move(page, "A proposes red").click()
        get_button(page, "Let time pass").click(click_count=2)
        expect(get_button(page, "Let time pass")).to_have_attribute("aria-busy", "true")
    wait_for_step(page, 3)


def test_queued_move_that_the_clock_has_played_is_refused(game):
    page, _ = game(request=SLOW_PYTHON)
    select_mode(page, "Backoff")
    play_move(page, 1, "A proposes red")
    with busy_python(page):
        get_button(page, "Let time pass").click(click_count=2)  # B proposes, and A's first message arrives
        get_move(page, "A → B Prepare").click()
    expect(page.locator(".cl-note")).to_contain_text("It's no longer possible to deliver Prepare 1A.")
    wait_for_step(page, 3)


def test_reply_between_press_and_release_does_not_lose_the_click(game):
    page, _ = game(request=SLOW_PYTHON)
    slow_click(page, get_move(page, "A proposes red").click, get_move(page, "B proposes blue"))
    wait_for_step(page, 2)


def test_demo_plays_without_python(game):
    page, _ = game(request="null")
    get_button(page, "Show me how").click()
    page.get_by_text("the livelock that FLP predicts").wait_for()
    page.keyboard.press("End")
    page.wait_for_function("document.querySelector('.cl-count b').textContent > 50")
    assert get_score(page)[0] == "7" and page.locator(".cl-number.best").is_hidden()  # demos set no high score
    page.get_by_role("button", name="Leader").click()
    get_button(page, "Show me how").click()
    page.get_by_text("There is nobody to outbid.").wait_for()
    page.keyboard.press("End")
    page.get_by_text("The duel is over.").wait_for()


def test_moves_follow_the_demo(game):
    page, moves = game(request="null")
    get_button(page, "Show me how").click()
    moves.locator("[data-move]", has_text="Promise").first.wait_for()
    assert page.get_by_role("button", name="Pause").is_visible() and "A proposes" not in moves.inner_text()


def test_move_without_python_shows_notice(game):
    page, moves = game(request="null")
    select_mode(page, "Instant retry")
    get_button(page, "Let time pass").click()
    page.get_by_text("Python isn't available here to let time pass.").wait_for()


def test_high_score_survives_restart_and_reload(game):
    page, moves = game()
    play_move(page, 1, "A proposes red")
    play_move(page, 2, "B proposes blue")
    play_move(page, 3, "B → C Prepare")
    assert get_score(page)[0] == "1"
    get_button(page, "Start over").click()
    wait_for_step(page, 0)
    assert get_score(page) == ["0", "0"] and get_button(page, "Undo").is_disabled()
    select_mode(page, "Instant retry")
    assert page.locator(".cl-number.best").is_hidden()
    page.reload()
    page.locator(".cl-number.best").wait_for()
    assert page.locator(".cl-number.best span").inner_text() == "1 ballot outbid"


def test_keyboard_navigation(game):
    page, moves = game()
    moves.locator("button").first.focus()
    page.keyboard.press("Enter")
    wait_for_step(page, 1)
    page.keyboard.press("Tab")
    page.keyboard.press("Enter")
    wait_for_step(page, 2)
    page.keyboard.press("Backspace")
    wait_for_step(page, 1)


def test_destroy_restores_fallback(game):
    page, _ = game()
    page.evaluate("widget.destroy()")
    assert page.locator("#here").inner_text() == "Static fallback"


@pytest.mark.sample("320")
@pytest.mark.parametrize("options", [{}, {"width": 320, "color_scheme": "dark"}], ids=str)
def test_accessible_and_fits_viewport(game, axe, options):
    page, moves = game(**options)
    play_move(page, 1, "A proposes red")
    play_move(page, 2, "A → C Prepare")
    play_move(page, 3, "C → A Promise")
    assert axe(page) == []
    play_move(page, 4, "A → C Accept")
    assert axe(page) == []
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
