"""Helpers that drive the Raft playground."""

from tests.e2e.games import NEXT_FRAME

A, B, C, D, E = range(5)


def settle(page):
    page.locator('.cl-playground:not([aria-busy="true"])').wait_for()
    page.evaluate(NEXT_FRAME)  # The missions and the slider follow the run a frame later.


def press(page, name):
    page.get_by_role("button", name=name, exact=True).click()
    settle(page)


def choose(page, name, label):
    page.get_by_label(name, exact=True).select_option(label=label)
    settle(page)


def get_server(page, node):
    return page.locator(f'.node[data-node="{node}"] .name')


def open_menu(page, node):
    get_server(page, node).click()
    page.locator(".cl-popup").wait_for()


def act(page, node, name):
    open_menu(page, node)
    press(page, name)


def skip(page, duration):
    """Let simulated time pass without waiting for the animation."""
    page.get_by_role("slider").evaluate(
        """(slider, duration) => {
            slider.value = slider.max = slider.valueAsNumber + duration;
            slider.dispatchEvent(new Event("input"));
        }""",
        duration,
    )
    settle(page)


def read_data(page, selector, name):
    return set(page.locator(selector).evaluate_all("(all, name) => all.map(e => e.dataset[name])", name))
