"""Browser tests for the Derive widget."""

import re

import pytest
from playwright.sync_api import expect

from consensus_book.chapters.paxos.derivation import DETOURS, DRAFTS
from consensus_book.widgets import Derive
from tests.browser import load_page
from tests.e2e.harness import PYTHON

TITLES = {draft.protocol.__name__: draft.title for draft in (*DRAFTS, *DETOURS)}
STEPS = [draft.protocol.__name__ for draft in DRAFTS]
VERDICT_LABELS = {"holds": "It works", "disagrees": "Two nodes disagree", "stuck": "It gets stuck"}


@pytest.fixture(scope="module")
def widget():
    return Derive()


@pytest.fixture
def derive(show, widget):
    """Return a function that opens the first draft, by default without Python."""

    def derive(request="null", **options):
        page = show(widget, request, **{"width": 892, "reduced_motion": "reduce", **options})
        page.locator("[data-guess]").first.wait_for()
        return page

    return derive


def get_title(page):
    return page.locator("h4").inner_text().partition(": ")[2]


def has_counterexample(page, draft):
    """Return whether the figure shows the draft's run, ending in its violation."""
    page.get_by_role("button", name="Explore").click()
    stage = page.locator(".cl-explorer")
    assert draft["name"] in stage.locator(".cl-meta").inner_text()
    stage.locator(".cl-chip.violated", has_text=draft["found"]["breaks"]).wait_for()
    count, events = stage.locator(".cl-count").inner_text(), draft["found"]["events"]
    page.get_by_role("button", name="Back to the text").click()
    return count.startswith(f"{events} / {events}")


@pytest.mark.slow
def test_counterexamples_play_without_python(derive, widget):
    page, drafts = derive(), {draft["name"]: draft for draft in widget.payload["drafts"]}
    for name, right in zip(STEPS, [*STEPS[1:], None]):
        draft = drafts[name]
        assert get_title(page) == TITLES[name] and page.locator(".cl-verdict").count() == 0  # predict before reveal
        page.locator("[data-guess=disagrees]").click()
        assert VERDICT_LABELS[draft["found"]["kind"]] in page.locator(".cl-verdict h5").inner_text()
        if not right:
            break
        assert has_counterexample(page, draft)
        wrong = next(fix for fix in draft["fixes"] if fix != right)
        page.locator(f"[data-fix={wrong}]").click()
        assert has_counterexample(page, drafts[wrong])
        page.locator(f"[data-fix={right}]").click()
        page.locator("[data-go]").click()
    assert "no violation" in page.locator(".cl-verdict").inner_text()


@pytest.mark.parametrize("width", [892, 390])
def test_code_stays_in_view_and_follows_the_counterexample(derive, width):
    page = derive(width=width)
    page.locator("[data-guess=stuck]").click()
    page.locator("[data-fix=HalfIsEnough]").click()
    page.get_by_label("Timeline").press("Home")
    code = page.get_by_role("group", name="Running code")
    expect(code).to_contain_text("len(self.nodes) // 2")
    expect(code.locator(".ran")).to_have_count(0)
    page.get_by_label("Timeline").press("End")
    expect(code.locator(".key")).to_be_in_viewport()
    expect(page.locator(".cl-fig")).to_be_in_viewport(ratio=1)


def test_prediction_is_compared_with_verdict(derive):
    page = derive()
    page.get_by_role("button", name="It can get stuck").click()
    assert "as you predicted" in page.locator(".cl-verdict").inner_text()
    assert page.evaluate("document.activeElement.className") == "cl-verdict"
    assert "After 5 events" in page.locator(".cl-verdict[role=status]").inner_text()
    page.locator("[data-fix=ManyBallots]").click()
    page.locator("[data-go]").click()
    page.get_by_role("button", name="It works").click()
    assert "not what you predicted" in page.locator(".cl-verdict").inner_text()
    assert page.locator("[data-guess]").count() == 0


def test_progress_survives_reload_until_reset(derive):
    page = derive()
    assert page.get_by_role("button", name="Start over").count() == 0
    page.locator("[data-guess=holds]").click()
    page.locator("[data-fix=HalfIsEnough]").click()
    page.locator("[data-fix=ManyBallots]").click()
    page.locator("[data-go]").click()
    page.locator("h4", has_text="Many ballots").wait_for()
    page.reload()
    page.locator("h4").wait_for()
    assert get_title(page) == "Many ballots" and page.locator(".cl-verdict").count() == 0
    page.locator("[data-step='0']").click()
    assert "not what you predicted" in page.locator(".cl-verdict").inner_text()
    assert page.locator("[data-fix=HalfIsEnough]").get_attribute("data-status") == "wrong"
    assert page.locator("[data-fix=ManyBallots]").get_attribute("data-status") == "right"
    page.get_by_role("button", name="Start over").click()
    assert page.locator(".cl-verdict").count() == 0 and page.locator("[data-step='1']").is_disabled()


INVALID_STATE = '{"at": 9, "reached": "x", "answers": {"Paxos": 1}, "tried": {"OneBallot": "<b>"}}'


@pytest.mark.parametrize("stored", ["{", "[]", INVALID_STATE])
def test_ignores_invalid_saved_state(derive, stored):
    page = derive()
    page.evaluate("stored => localStorage.setItem('consensus-lab derive', stored)", stored)
    page.reload()
    page.locator("[data-guess]").first.wait_for()
    assert get_title(page) == "One ballot" and page.locator(".cl-verdict").count() == 0


def test_locked_drafts_hide_their_titles(derive):
    page = derive()
    assert page.get_by_role("button", name="not reached yet").count() == 4
    assert "Many ballots" not in page.locator(".cl-derive-box").inner_text()
    page.locator("[data-guess=stuck]").click()
    page.locator("[data-fix=ManyBallots]").click()
    assert page.get_by_role("button", name="Draft 2: Many ballots").is_enabled()


def test_rerun_matches_recorded_result(derive):
    page = derive(PYTHON)
    page.locator("[data-guess=stuck]").click()
    page.get_by_text("Code and search details").click()
    page.get_by_role("button", name="Rerun the search").click()
    result = page.get_by_text("the same as recorded")
    assert result.inner_text().startswith(f"{len(DRAFTS[0].graph):,} configurations in ")


def test_rerun_without_python_shows_notice(derive):
    page = derive()
    page.locator("[data-guess=stuck]").click()
    page.get_by_text("Code and search details").click()
    page.get_by_role("button", name="Rerun the search").click()
    page.get_by_text("Python isn't available here to run the search.").wait_for()


def test_keyboard_navigation(derive):
    page = derive()
    page.locator("[data-guess=holds]").focus()
    page.keyboard.press("Tab")
    page.keyboard.press("Enter")
    assert "not what you predicted" in page.locator(".cl-verdict").inner_text()
    page.locator("[data-fix=ManyBallots]").focus()
    page.keyboard.press("Enter")
    page.keyboard.press("Tab")
    page.keyboard.press("Enter")
    assert get_title(page) == "Many ballots" and page.evaluate("document.activeElement.tagName") == "H4"


def test_counterexample_rests_on_its_violation(derive):
    page = derive()
    page.locator("[data-guess=stuck]").click()
    expect(page.locator(".cl-picture")).to_contain_text("Stuck forever")
    page.get_by_role("button", name="Step through").click()
    expect(page.get_by_label("Timeline")).to_have_value("0")


def test_ending_names_paxos_with_the_reader_s_rules_and_a_run_that_succeeds(derive):
    page = derive()
    for right in STEPS[1:]:
        page.locator("[data-guess=holds]").click()
        expect(page.get_by_label("Timeline")).to_have_attribute("max", re.compile("^[2-4]$"))  # a few steps
        assert "Paxos" not in page.locator(".cl-derive-box").inner_text()
        page.locator(f"[data-fix={right}]").click()
        page.locator("[data-go]").click()
    page.locator("[data-guess=stuck]").click()
    for _ in range(2):  # before and after trying a simplification
        expect(page.get_by_role("heading", name="You’ve invented Paxos")).to_be_visible()
        expect(page.locator(".cl-ending li b")).to_have_text([f"{TITLES[name]}." for name in STEPS[1:]])
        expect(page.locator(".cl-ending li").first).to_contain_text("left everyone stuck")
        expect(page.locator(".cl-ending .node[data-state=decided]")).to_have_count(3)
        page.locator("[data-fix=AdoptAny]").click()
        expect(page.locator(".cl-ending")).to_have_count(0)
        page.locator("[data-fix=AdoptAny]").click()


def test_counterexample_keeps_its_buttons_in_a_short_window(site, new_page):
    page = new_page(width=1366, height=650, reduced_motion="reduce")
    load_page(page, f"{site}/book/derive_paxos.html")
    page.locator("[data-guess=stuck]").click()
    expect(page.get_by_role("button", name="Step through")).to_be_in_viewport(ratio=1)


def test_destroy_restores_fallback(derive):
    page = derive()
    page.evaluate("widget.destroy()")
    assert page.locator("#here").inner_text() == "Static fallback"


@pytest.mark.parametrize("options", [{}, {"width": 320, "color_scheme": "dark"}], ids=str)
def test_accessible_and_fits_viewport(derive, axe, options):
    page = derive(**options)
    assert axe(page) == []
    page.locator("[data-guess=holds]").click()
    page.locator("[data-fix=ManyBallots]").click()
    page.locator("[data-go]").click()
    page.locator("[data-guess=holds]").click()
    page.locator("[data-fix=AskAnyone]").click()
    page.locator(".cl-fig").wait_for()
    assert axe(page) == []
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
