"""Python's download: the bar that shows it, and what happens when the connection fails."""

import pytest
from playwright.sync_api import expect

from tests.browser import load_page, scroll_to_widget, slow, sweep
from tests.e2e.connection import Connection, serve_through
from tests.e2e.editor import check, download_code, enter_code, get_headline
from tests.e2e.games import deliver
from tests.e2e.sharing import copy_link, explore, go_to, list_branches, open_tab, press, simulate_branch

HALF = 3_400_000  # bytes
FAULTY = """from consensus_lab import Node


class Faulty(Node):
    def propose(self, value):
        self.decide(value / 2)  # my own line

    def receive(self, sender, message):
        pass
"""


@pytest.fixture
def connection():
    return Connection()


@pytest.fixture
def slow_site(connection, book):
    with serve_through(connection, book) as url:
        yield url


@pytest.fixture
def page(new_page):
    """Return a phone's page, which downloads Python only for a request. The browser logs the failed downloads."""
    return new_page(width=390, height=664, logs=(), reduced_motion="reduce")


def find_widget(page, kind):
    widget = page.locator(f"[data-widget={kind}]").first
    scroll_to_widget(widget)
    return widget


def wait_for_bar(page, above):
    """Wait until the bar shows more than a percentage, and return what it shows."""
    is_above = "above => +document.querySelector('[role=progressbar].bar')?.getAttribute('aria-valuenow') > above"
    page.wait_for_function(is_above, arg=above)
    bar = page.get_by_role("progressbar")
    expect(bar).to_be_in_viewport(ratio=1)
    return int(bar.get_attribute("aria-valuenow"))


def crash_in_figure(page):
    find_widget(page, "figure").locator(".node").first.click()
    press(page, "Crash")


def simulate_in_explore(page):
    stage = explore(page)
    open_tab(stage, "What if")
    press(stage, "Simulate from here")


def play_game(page):
    game = find_widget(page, "adversary_game")
    game.get_by_label("Level").select_option(label="Majority vote")
    deliver(game, "Voted red, A to B", "Voted blue, B to A", "VoteFor blue, B to C")  # The last isn't recorded.
    game.evaluate("game => game.scrollIntoView({ block: 'end' })")


def replay_in_state_graph(page):
    graph = find_widget(page, "state_graph")
    for _ in range(4):
        graph.locator(".next [data-to]").last.click()
    press(graph, "Show how to get here")


WAITS = {  # a page, and what makes it wait for Python
    "figure": ("01_consensus", crash_in_figure),
    "Explore": ("00_intro", simulate_in_explore),
    "editor": ("your_protocol", lambda page: press(page, "Check")),
    "game": ("03_flp", play_game),
    "state graph": ("03_flp", replay_in_state_graph),
    "playground": ("raft_playground", lambda page: press(page, "Send a command")),
}


@pytest.mark.parametrize("place", sweep(WAITS, "figure", "game"))
def test_bar_fills_as_python_arrives(place, page, connection, slow_site):
    name, act = WAITS[place]
    load_page(page, f"{slow_site}/book/{name}.html")
    connection.stall_after(HALF / 2)
    act(page)
    assert wait_for_bar(page, above=5) < 50
    connection.stall_after(HALF)
    assert wait_for_bar(page, above=50) < 100


@pytest.mark.slow
def test_link_and_restored_branch_show_the_bar(page, connection, slow_site):
    load_page(page, f"{slow_site}/book/00_intro.html")
    stage = explore(page)
    simulate_branch(stage)
    link = copy_link(page, scope=stage)

    page.context.route("**/*", lambda route: route.continue_())  # This turns off the browser's cache.
    connection.stall_after(HALF)
    page.reload()
    stage = explore(page)
    stage.get_by_label("Branch", exact=True).select_option(index=list_branches(stage).count() - 1)
    go_to(stage, 1)
    open_tab(stage, "What if")
    wait_for_bar(page, above=5)
    connection.cut()
    stage.get_by_text("Check your connection").wait_for()
    connection.restore()
    press(stage, "Try again")
    stage.get_by_text("Choose what happens next.").wait_for()

    page.evaluate("sessionStorage.clear()")
    page.goto("about:blank")
    connection.stall_after(HALF)
    page.goto(link)
    wait_for_bar(page, above=5)


def cut_and_restore(page, connection):
    """Cut the connection once the bar has begun to fill, and restore it when the page has noticed."""
    wait_for_bar(page, above=10)
    connection.cut()
    page.get_by_text("Python could not be loaded. Check your connection").wait_for()
    connection.restore()


def test_check_survives_two_cuts_with_the_reader_s_code(page, connection, slow_site):
    load_page(page, f"{slow_site}/book/your_protocol.html")
    enter_code(page, FAULTY)
    for button in "Check", "Try again":
        connection.stall_after(HALF)
        press(page, button)
        cut_and_restore(page, connection)
    press(page, "Try again")
    expect(page.locator(".cl-result h4")).to_have_text("Error on line 6")
    expect(page.locator(".cl-result .cl-why")).to_contain_text("TypeError")
    assert download_code(page) == FAULTY

    enter_code(page, FAULTY.replace(" / 2", ""))
    check(page)
    assert get_headline(page) == "Agreement and Termination are violated"
    stage = explore(page)
    go_to(stage, 1)
    open_tab(stage, "Code")
    expect(stage.locator(".ran .text")).to_contain_text(["self.decide(value)  # my own line"])
    page.keyboard.press("Escape")

    enter_code(page, FAULTY.replace("from consensus_lab import Node", "import xml"))
    check(page)
    assert get_headline(page) == "Error on line 1"
    expect(page.locator(".cl-result .cl-why")).to_contain_text("use a notebook")


@pytest.mark.slow
def test_playground_keeps_every_click_through_a_cut(page, connection, slow_site):
    load_page(page, f"{slow_site}/book/raft_playground.html")
    connection.stall_after(HALF)
    for _ in range(2):
        press(page, "Send a command")
    wait_for_bar(page, above=10)
    connection.cut()
    page.get_by_role("button", name="Try again").wait_for()
    press(page, "Play")  # It pauses at the end of the recording, since it can't fetch any more.
    page.get_by_role("button", name="Pause", exact=True).wait_for()
    page.get_by_role("button", name="Play", exact=True).wait_for()
    connection.restore()
    press(page, "Try again")
    page.locator('.cl-playground:not([aria-busy="true"])').wait_for()
    press(page, "Play")
    page.locator(".cl-notes").get_by_text("commits x=3").wait_for()


@pytest.mark.parametrize("file", ["pyodide.asm.wasm", slow("python_stdlib-*"), slow("pyodide-lock.json")])
def test_failure_of_any_file_is_reported_at_once(file, page, site):
    page.context.route(f"**/{file}", lambda route: route.fulfill(status=503))
    load_page(page, f"{site}/book/your_protocol.html")
    press(page, "Check")
    expect(page.locator(".cl-note")).to_contain_text("Python could not be loaded. Check your connection")


def cut_short(content):
    """Firefox and WebKit can take a broken connection for the end of a file."""
    return content[: len(content) // 2]


def flip_bit(content):
    damaged = bytearray(content)
    damaged[len(content) // 2] ^= 1
    return bytes(damaged)


DAMAGES = {
    "short script": ("pyodide.asm.mjs", cut_short),
    "short wheel": ("consensus_lab-*", cut_short),
    "short interpreter": ("pyodide.asm.wasm", cut_short),
    "changed library": ("python_stdlib-*", flip_bit),
    "changed wheel": ("consensus_lab-*", flip_bit),
    "changed interpreter": ("pyodide.asm.wasm", flip_bit),
}


@pytest.mark.parametrize("case", sweep(DAMAGES, "short script", "changed library"))
def test_damaged_file_is_fetched_again_and_then_reported(case, page, site, book):
    file, damage = DAMAGES[case]
    (path,) = (book / "_static").rglob(file)
    bodies = [damage(path.read_bytes())] * 3

    def respond(route):
        if route.request.method == "GET" and bodies:
            route.fulfill(body=bodies.pop())
        else:
            route.continue_()

    page.context.route(f"**/{file}", respond)
    load_page(page, f"{site}/book/your_protocol.html")
    press(page, "Check")
    expect(page.locator(".cl-note")).to_contain_text("Python could not be loaded. Check your connection")
    press(page, "Try again")  # The third response is damaged too, and the fourth is whole.
    expect(page.locator(".cl-result h4")).to_have_text("Termination is violated")
