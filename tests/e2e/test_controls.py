"""The theme's buttons work at every width, although the book overrides their styles."""

import pytest
from playwright.sync_api import expect

from tests.browser import load_page, scroll_to

WIDTHS = 390, 959, 960, 992, 1199, 1200, 1599, 1680  # the edges of the theme's breakpoints, and of ours
HEIGHT = 500  # so short that every page can be scrolled
PLACE = 55  # how far down the window the reader's place is
# Lists what is wrong with the page, once it has stopped moving.
LIST_PROBLEMS = """async ([place, y]) => {
    const isInside = element => {
        const { left, right } = element.getBoundingClientRect();
        return left >= -1 && right <= innerWidth + 1;
    };
    const isOnTop = element => {
        const { left, top, width, height } = element.getBoundingClientRect();
        const isPainted = element.checkVisibility({ opacityProperty: true, visibilityProperty: true });
        return isPainted && element.contains(document.elementFromPoint(left + width / 2, top + height / 2));
    };
    const listProblems = () => {
        const problems = [];
        for (const dialog of document.querySelectorAll("dialog:modal"))
            if (!isOnTop(dialog) || !isInside(dialog)) problems.push(`${dialog.id} is open, but can't be seen`);
        for (const element of document.querySelectorAll(".bd-article, .bd-header-article button"))
            if (!isInside(element)) problems.push(`${element.className} is outside the window`);
        const drift = place.getBoundingClientRect().top - y; // Half a line is allowed.
        if (Math.abs(drift) > 12) problems.push(`the reader's place has moved by ${drift} px`);
        return problems;
    };
    for (let stillFrames = 0, previous; ; ) {
        await new Promise(requestAnimationFrame);
        const transitions = document.getAnimations().filter(animation => animation instanceof CSSTransition);
        for (const transition of transitions) transition.finish();
        const now = `${scrollY} ${document.body.offsetHeight}`;
        stillFrames = transitions.length || now !== previous ? 0 : stillFrames + 1;
        previous = now;
        const problems = listProblems();
        // A problem gets longer to go away, as it does once a widget has mounted.
        if (stillFrames > (problems.length ? 60 : 2)) return problems;
    }
}"""


@pytest.fixture(scope="module")
def chromium(launch_chromium):
    """Yield a browser that doesn't paint in the background.

    Chromium 159 can stop drawing frames for good if a frame needs a tile that a background task is still painting.
    That is rare, but these tests resize the window often enough to meet it.
    """
    with launch_chromium("--disable-best-effort-tasks") as browser:
        yield browser


def press(button):
    """Click where a button is. Playwright's own click would scroll to it, or wait for it to be uncovered."""
    box = button.bounding_box()
    button.page.mouse.click(box["x"] + box["width"] / 2, box["y"] + box["height"] / 2)


def use(button, width):
    """Press a button and undo that. Yield a description after each action."""
    page = button.page
    classes = button.get_attribute("class").split()
    press(button)
    if "btn-fullscreen-button" in classes:
        expect(page.locator(":fullscreen")).to_have_count(1)
    yield "pressing it"

    # A drawer is the same whatever width it was opened at, and the narrowest window has both.
    if width == WIDTHS[0] and "sidebar-toggle" in classes:
        for other in *WIDTHS[1:], width:
            page.set_viewport_size({"width": other, "height": HEIGHT})
            yield f"resizing its drawer to {other} px"

    if page.locator("dialog:modal, .dropdown-menu.show").count():
        page.keyboard.press("Escape")
    elif "theme-switch-button" in classes:  # It has three modes.
        press(button)
        press(button)
    else:
        assert {"primary-toggle", "btn-fullscreen-button"} & set(classes), f"pressing {classes} opened nothing"
        press(button)
    expect(page.locator("dialog:modal, .dropdown-menu.show, :fullscreen")).to_have_count(0)
    yield "undoing that"


@pytest.mark.parametrize(
    ("name", "selector"),
    [
        ("00_intro", ".cl-chapters"),
        ("02_voting", "h2"),
        ("derive_paxos", ".cell > *"),
        ("raft_playground", ".cell > *"),
        ("your_protocol", "h2"),
    ],
)
def test_header_buttons_leave_the_page_usable(site, new_page, name, selector):
    page = new_page(width=WIDTHS[0], height=HEIGHT, reduced_motion="reduce")
    load_page(page, f"{site}/book/{name}.html")
    place = page.locator(f"article section > {selector}").first
    scroll_to(place, PLACE - 20)
    scroll_to(place, PLACE)  # Scrolling up shows a phone's header.
    expected = [place.element_handle(), PLACE]
    for width in WIDTHS:
        page.set_viewport_size({"width": width, "height": HEIGHT})
        assert page.evaluate(LIST_PROBLEMS, expected) == [], f"after resizing to {width} px"
        buttons = page.locator(".bd-header-article button:not(.dropdown-menu *):visible").all()
        assert len(buttons) >= 3
        for button in buttons:
            label = button.get_attribute("class")
            for action in use(button, width):
                assert page.evaluate(LIST_PROBLEMS, expected) == [], f"{label!r} at {width} px, after {action}"
