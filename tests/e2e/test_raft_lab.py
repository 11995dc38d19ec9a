"""Browser tests for the Raft playground."""

import random
from itertools import permutations

import pytest

from consensus_book.replication.raft_lab.live import simulate_actions
from consensus_book.replication.raft_lab.raft_lab import RECORDED_UNTIL
from tests.widgets.test_raft_lab import A, B, E, lab  # noqa: F401


@pytest.fixture
def open_lab(show, lab):  # noqa: F811
    """Return a function that mounts the playground, paused unless motion is allowed."""
    return lambda **options: show(lab, **{"reduced_motion": "reduce", **options})


def settle(page):
    page.locator('.cl-playground:not([aria-busy="true"])').wait_for()


def press(page, name):
    page.get_by_role("button", name=name, exact=True).click()
    settle(page)


def choose(page, name, label):
    page.get_by_label(name, exact=True).select_option(label=label)
    settle(page)


def act(page, node, name):
    page.locator(f'.node[data-node="{node}"] .name').click()
    press(page, name)


def skip(page, duration):
    """Let simulated time pass without waiting for the animation."""
    page.evaluate("t => widget.live.seek(widget.live.time + t).then(() => widget.live.advance(0))", duration)


def read_data(page, selector, name):
    return set(page.locator(selector).evaluate_all("(all, name) => all.map(e => e.dataset[name])", name))


def test_elects_a_leader_on_arrival_without_python(open_lab):
    page = open_lab(request="null", reduced_motion="no-preference")
    page.get_by_text("A is elected leader of term 1.").wait_for()


def test_keeps_running_past_the_recording_and_rewinds(open_lab):
    page = open_lab()
    skip(page, RECORDED_UNTIL - 6)
    press(page, "Play")
    page.wait_for_function("end => widget.live.time > end", arg=RECORDED_UNTIL)
    page.get_by_role("slider").press("Home")
    page.get_by_text("There's no leader yet").wait_for()


def test_missions_two_leaders_and_overwritten_entry(open_lab):
    page = open_lab()
    skip(page, 20)
    act(page, A, "Cut off")
    act(page, A, "Send it a command")
    assert not read_data(page, "[data-done]", "mission")
    skip(page, 20)
    assert read_data(page, "[data-done]", "mission") == {"two-leaders"}
    assert page.locator('.node[data-role="leader"]').count() == 2
    assert page.locator('[role="cell"][title*="x=2"]').count() == 1
    assert page.locator(".cl-network").inner_text() == "A can't reach B, C, D, and E."
    press(page, "Send a command")
    act(page, A, "Reconnect")
    skip(page, 15)
    assert read_data(page, "[data-done]", "mission") == {"two-leaders", "overwritten"}
    assert not page.locator(".cl-violation").inner_text()


@pytest.mark.slow
def test_mission_lost_entry(open_lab):
    page = open_lab()
    choose(page, "Rule turned off", "Check the candidate's log")
    skip(page, 12)
    act(page, E, "Crash")
    press(page, "Send a command")
    skip(page, 10)
    act(page, E, "Restart")
    act(page, E, "Time out now")
    skip(page, 6)
    press(page, "Send a command")
    skip(page, 6)
    assert "lost" in read_data(page, "[data-done]", "mission")
    assert "Leader completeness is violated" in page.locator(".cl-violation").inner_text()


@pytest.mark.sample("2")
@pytest.mark.parametrize("seed", range(3))
def test_display_matches_run_after_random_actions(open_lab, seed):
    page, rng = open_lab(), random.Random(seed)
    skip(page, 15)
    history = [(0, set(), set(), set())]  # an independent model: time, crashed, isolated, blocked
    for _ in range(16):
        _, crashed, isolated, blocked = history[-1]
        node, to = rng.sample(range(4), 2)  # E stays up and connected
        match rng.choice(["crash", "isolate", "isolate", "block", "command", "play", "wait", "rewind"]):
            case "crash":
                act(page, node, "Restart" if node in crashed else "Crash")
                crashed = crashed ^ {node}
            case "isolate":
                act(page, node, "Reconnect" if node in isolated else "Cut off")
                isolated = isolated ^ {node}
            case "block":
                act(page, node, f"Block messages to {'ABCD'[to]}")
                blocked = blocked ^ {(node, to)}
            case "command":
                press(page, "Send a command")
            case "play":
                page.locator(".cl-toggle").click()
            case "wait":
                skip(page, 14)
            case "rewind":
                page.get_by_role("slider").press("PageDown")
                settle(page)
                now = page.evaluate("widget.live.time")
                history = [row for row in history if row[0] <= now]
                _, crashed, isolated, blocked = history[-1]
                press(page, "Send a command")  # discards the later actions
        spec, now, logs = page.evaluate(
            """() => {
                const [indexes, ...servers] = [...document.querySelector(".cl-history").children].slice(0, -1);
                const findLast = row => [...row.children].findLastIndex(cell => cell.querySelector(".chip"));
                const lengths = servers.map(row => +indexes.children[findLast(row)]?.textContent || 0);
                return [widget.live.excerpt.spec, widget.live.time, lengths];
            }"""
        )
        history.append((spec["actions"][-1]["time"], crashed, isolated, blocked))
        run, networks = simulate_actions(spec, now + 0.0005)  # displayed times are rounded
        cut = blocked | {(a, b) for a, b in permutations(range(5), 2) if len({a, b} & isolated) == 1}
        assert read_data(page, ".cut", "link") == {f"{a} {b}" for a, b in cut} and networks[-1].cut_links(5) == cut
        assert read_data(page, '.node[data-state="crashed"]', "node") == set(map(str, crashed))
        shown = run.rewind(sum(round(time, 3) <= now for time in run.times))
        assert logs == [len(server.log) for server in shown.last]


@pytest.mark.parametrize("python", ["null", "async () => { throw new Error('Python could not be loaded.') }"])
def test_failed_action_changes_nothing_and_reports_at_the_click(open_lab, python):
    page = open_lab(request=python)
    act(page, A, "Cut off")
    error, server = (
        page.locator(".cl-popup", has_text="Python").bounding_box(),
        page.locator(".hit").first.bounding_box(),
    )
    assert abs(error["y"] - server["y"] - server["height"]) < 20
    assert not page.locator(".cut").count() and not page.locator(".cl-network").inner_text()
    choose(page, "Rule turned off", "Vote once per term")
    assert "None" in page.get_by_label("Rule turned off").input_value()


@pytest.mark.sample("3")
@pytest.mark.parametrize("servers", [3, 5])
def test_search_keeps_cluster_size(open_lab, servers):
    page = open_lab()
    press(page, "More…")
    choose(page, "Servers", f"{servers} servers")
    choose(page, "Rule turned off", "Win a majority of votes")
    press(page, "More…")
    press(page, "Search for a bug")
    page.get_by_label("Timeline").press("End")
    page.locator(".cl-chip.violated:visible").first.wait_for()
    assert page.locator("dialog .node").count() == servers
    press(page, "Back to the playground")
    page.locator(".cl-lab > dialog").wait_for(state="detached")
    assert page.locator(".node").count() == servers


def test_drops_a_message(open_lab):
    page = open_lab()
    skip(page, 5.5)
    page.locator('.msg[aria-label$="A to B"] .coin').click()
    press(page, "Drop what's in flight from A to B")
    assert page.locator(".msg.lost").count() == 1


@pytest.mark.parametrize("options", [{}, {"color_scheme": "dark", "width": 390}])
def test_accessible_and_fits_viewport(open_lab, axe, options):
    page = open_lab(**options)
    skip(page, 20)
    page.locator(f'.node[data-node="{B}"]').press("Enter")
    assert page.get_by_role("button", name="Crash").is_visible() and not axe(page)
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
    assert page.locator(".cl-playground").bounding_box()["height"] <= 660


def test_destroy_restores_fallback(open_lab):
    page = open_lab()
    page.evaluate("widget.destroy()")
    assert page.locator("#here").inner_text() == "Static fallback"


def test_leader_and_replies_are_filled_in(open_lab):
    page = open_lab()
    skip(page, 11.6)

    def read_fills(selector):
        return set(page.locator(selector).evaluate_all("all => all.map(e => getComputedStyle(e).fill)"))

    (hollow,), (leader,) = (read_fills(f'.node[data-role="{role}"] .body') for role in ("follower", "leader"))
    (request,), (reply,) = (read_fills(f'.msg:has([data-symbol="{symbol}"]) .coin') for symbol in "•✓")
    assert request == hollow and hollow not in (leader, reply)


@pytest.mark.parametrize("width", [390, 900])
def test_menus_leave_their_server_visible(open_lab, width):
    page = open_lab(width=width)
    for node in range(5):
        page.locator(f'.node[data-node="{node}"] .name').click()
        menu, body = (page.locator(part).bounding_box() for part in (".cl-popup", f'.node[data-node="{node}"] .body'))
        assert menu["y"] >= body["y"] + body["height"] or menu["y"] + menu["height"] <= body["y"]
        page.keyboard.press("Escape")
