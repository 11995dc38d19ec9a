"""Browser tests for the Raft playground."""

import random
from itertools import permutations
from math import cos, radians, sin
from statistics import median

import pytest
from playwright.sync_api import expect

from consensus_book.chapters.replication.raft_lab.widget import OPENING, OPENING_TIME, RECORDED_UNTIL
from consensus_book.widgets import RaftLab
from tests.book_package.chapters.raft_specs import simulate_spec
from tests.browser import load_page, slow, stopped_clock
from tests.e2e.figures import PAGE_HEADER
from tests.e2e.film import FPS, follow_messages, record
from tests.e2e.games import SLOW_PYTHON, busy_python, slow_click
from tests.e2e.raft_lab import A, B, C, D, E, act, choose, get_server, open_menu, press, read_data, settle, skip

# The messages whose dot is on the other side of the fence from their sender.
LIST_FENCE_JUMPERS = """() => {
    const fence = document.querySelector(".fence :is(path, rect)");
    if (!fence) return [];
    const locate = element => {
        const { e, f } = element.transform.baseVal.consolidate().matrix;
        return new DOMPoint(e, f);
    };
    const line = Array.from({ length: 101 }, (_, i) => fence.getPointAtLength((i / 100) * fence.getTotalLength()));
    const turn = (a, b, c) => Math.sign((b.x - a.x) * (c.y - a.y) - (b.y - a.y) * (c.x - a.x));
    const crosses = (a, b, c, d) => turn(a, b, c) !== turn(a, b, d) && turn(c, d, a) !== turn(c, d, b);
    return [...document.querySelectorAll(".msg")].filter(message => {
        const sender = "ABCDE".indexOf(message.ariaLabel.at(-6));
        const [start, dot] = [locate(document.querySelector(`.node[data-node="${sender}"]`)), locate(message)];
        const isAtFence = line.some(({ x, y }) => Math.hypot(x - dot.x, y - dot.y) < 4);
        return !isAtFence && line.slice(1).some((point, i) => crosses(start, dot, line[i], point));
    }).map(message => message.ariaLabel);
}"""


@pytest.fixture(scope="module")
def lab():
    return RaftLab()


@pytest.fixture
def open_lab(show, lab):
    """Return a function that mounts the playground, paused unless motion is allowed."""
    return lambda **options: show(lab, **{"reduced_motion": "reduce", **options})


def test_opens_with_a_leader_a_committed_entry_and_no_mission_done(open_lab):
    page = open_lab(request="null")
    assert read_data(page, ".node.leader", "node") == {str(A)}
    expect(page.locator(".entry.committed")).to_have_count(5)
    expect(page.locator("[data-mission]:not([data-done])")).to_have_count(4)


def test_servers_stay_put_on_a_phone_when_the_last_majority_leaves_the_excerpt(open_lab):
    page = open_lab(width=390, height=844)
    boxes = [get_server(page, node).bounding_box() for node in range(5)]
    skip(page, 300)
    assert [get_server(page, node).bounding_box() for node in range(5)] == boxes


def test_recorded_crash_plays_without_python_and_again_after_rewinding(open_lab):
    page = open_lab(request="null")
    skip(page, 30)
    for _ in range(2):
        act(page, A, "Crash")
        expect(page.locator(".cl-notes p").first).to_have_text("A crashes.")
        skip(page, 15)
        assert read_data(page, ".node.leader", "node") == {str(B)}
        skip(page, -16)


@pytest.mark.parametrize(("node", "time"), [(B, OPENING_TIME), (A, 5)])
def test_recorded_crash_stands_in_for_no_other(open_lab, node, time):
    page = open_lab(request="null")
    skip(page, time - OPENING_TIME)
    act(page, node, "Crash")
    expect(page.locator(".cl-note")).to_contain_text("Python isn't available")
    expect(page.locator(".node[data-state=crashed]")).to_have_count(0)


def test_crash_happens_at_the_readers_time_if_python_is_ready(open_lab):
    page = open_lab()
    skip(page, 10)
    act(page, A, "Crash")
    assert page.evaluate("requests.at(-1).time") == pytest.approx(OPENING_TIME + 10, abs=0.01)


def test_new_leader_takes_under_six_seconds_of_playback(open_lab):
    page = open_lab(request="null")
    act(page, A, "Crash")
    page.emulate_media(reduced_motion="no-preference")
    record(page.locator(".cl-playground"), seconds=6)
    assert read_data(page, ".node.leader", "node") == {str(B)}


@pytest.mark.parametrize(("width", "height"), [(360, 640), slow(1366, 650), slow(390, 664)])
def test_front_page_leads_to_a_second_leader_while_python_loads(new_page, site, width, height):
    page, held = new_page(width=width, height=height, has_touch=True, save_data=False, reduced_motion="reduce"), []
    page.context.route("**/pyodide.mjs", lambda route: held.append(route))
    load_page(page, f"{site}/book/00_intro.html")
    with page.context.expect_event("request", lambda request: request.url.endswith("pyodide.mjs")):
        page.get_by_role("link", name="Crash a Raft leader").tap()
    for part in ".cl-missions", ".cl-picture", ".cl-notes", ".cl-instruction", ".cl-toggle", ".cl-primary":
        expect(page.locator(part)).to_be_in_viewport(ratio=1)
    get_server(page, A).tap()
    page.get_by_role("button", name="Crash", exact=True).tap()
    expect(page.locator(".cl-instruction")).to_have_count(0)
    with stopped_clock(page, once="B is elected leader of term 2."):
        page.get_by_role("button", name="Play", exact=True).tap()
        expect(page.locator(".cl-notes").get_by_text("B is elected leader of term 2.")).to_be_in_viewport(ratio=1)
        page.get_by_role("button", name="Send a command").tap()
        expect(page.get_by_text("Loading Python to change this run")).to_be_in_viewport(ratio=1)
        assert page.evaluate("scrollY") == 0
    (download,) = held
    download.continue_()
    page.locator(".cl-notes").get_by_text("B commits x=2 at index 2.").wait_for()
    assert read_data(page, ".node[data-state=crashed]", "node") == {str(A)}


def test_says_why_it_waits_at_the_end_of_the_recording(open_lab):
    page = open_lab(request=SLOW_PYTHON)
    skip(page, RECORDED_UNTIL - OPENING_TIME - 1)
    with busy_python(page):
        press(page, "Play")
        expect(page.locator(".cl-note")).to_contain_text("to continue this run")
    expect(page.locator(".cl-note")).to_be_empty()


def test_keeps_running_past_the_recording_and_rewinds(open_lab):
    page = open_lab()
    skip(page, RECORDED_UNTIL - OPENING_TIME - 1)
    press(page, "Play")
    page.wait_for_function("end => document.querySelector('[type=range]').value > end", arg=RECORDED_UNTIL)
    page.get_by_role("slider").press("Home")
    page.get_by_text("There's no leader yet").wait_for()


def test_stops_at_the_end_of_the_recording_without_python(open_lab):
    page = open_lab(request="null")
    skip(page, RECORDED_UNTIL - OPENING_TIME - 1)
    press(page, "Play")
    expect(page.locator(".cl-note")).to_contain_text("Python isn't available here to continue this run.")
    assert page.get_by_role("button", name="Play").is_visible()
    assert page.get_by_role("slider").input_value() == str(RECORDED_UNTIL)


def test_mission_split_vote(open_lab):
    page = open_lab()
    for term in 2, 4:
        leader = int(read_data(page, ".node.leader", "node").pop())
        act(page, leader, "Crash")
        for node in [node for node in (A, B, C, D) if node != leader][:3]:
            act(page, node, "Time out now")
        skip(page, 4)
        expect(page.locator(".cl-notes p").first).to_contain_text("Split vote")
        expect(page.locator(".cl-tally p")).to_have_text(f"Votes in term {term}")
        assert len(read_data(page, ".node[data-state=voted]", "slot")) == page.locator(".cl-tally > span").count() == 3
        assert page.locator(".cl-tally .cast").count() == page.locator(".timer").count() == 4
        act(page, leader, "Restart")
        skip(page, 24)
        assert page.locator(".node.leader").count() == 1 and not page.locator(".node[data-state=voted]").count()
    assert read_data(page, "[data-done]", "mission") == {"split-vote"}


def test_message_takes_about_a_second(open_lab):
    page = open_lab()
    page.emulate_media(reduced_motion="no-preference")
    trips = follow_messages(record(page.locator(".cl-playground"), seconds=8)).values()
    assert len(trips) > 10 and 1 < median(map(len, trips)) / FPS < 1.6


def test_missions_two_leaders_and_overwritten_entry(open_lab):
    page = open_lab()
    act(page, A, "Cut off")
    act(page, A, "Send it a command")
    assert not read_data(page, "[data-done]", "mission")
    skip(page, 20)
    assert read_data(page, "[data-done]", "mission") == {"two-leaders"}
    assert page.locator(".node.leader").count() == 2
    assert page.locator('.entry[aria-label*="x=2"]').count() == 1
    assert page.locator(".cl-outage").inner_text() == "A can't reach B, C, D, and E."
    press(page, "Send a command")
    act(page, A, "Reconnect")
    skip(page, 15)
    assert read_data(page, "[data-done]", "mission") == {"two-leaders", "overwritten"}
    assert not page.locator(".cl-violation").inner_text()


@pytest.fixture
def stopped_lab(open_lab):
    """Yield the playground, in which time passes only when it is skipped."""
    page = open_lab()
    with stopped_clock(page):
        yield page


@pytest.mark.parametrize("seed", [0, slow(1), slow(2)])
def test_display_matches_run_after_random_actions(stopped_lab, seed):
    page, rng = stopped_lab, random.Random(seed)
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
                now = float(page.get_by_role("slider").input_value())
                history = [row for row in history if row[0] <= now]
                _, crashed, isolated, blocked = history[-1]
                press(page, "Send a command")  # discards the later actions
        spec, now, logs = page.evaluate(
            """opening => {
                const findLast = name => [...document.querySelectorAll(`.entry[aria-label^="${name},"]`)].at(-1);
                const lengths = [..."ABCDE"].map(name => +findLast(name)?.ariaLabel.match(/\\d+/)[0] || 0);
                return [requests.at(-1) ?? opening, document.querySelector("[type=range]").valueAsNumber, lengths];
            }""",
            OPENING,
        )
        history.append((spec["actions"][-1]["time"], crashed, isolated, blocked))
        run, networks, _ = simulate_spec(spec, now + 0.0005)  # displayed times are rounded
        cut = blocked | {(a, b) for a, b in permutations(range(5), 2) if len({a, b} & isolated) == 1}
        assert networks[-1].cut_links(5) == cut
        if page.locator(".fence").count():
            assert cut and cut == {(b, a) for a, b in cut}
        elif wires := page.locator(".live-wire").count():  # Most links are down, so the others are drawn.
            assert wires == 10 - len({frozenset(link) for link in cut})
        else:
            assert read_data(page, ".severed", "link") == {f"{a} {b}" for a, b in cut if a < b or (b, a) not in cut}
        assert read_data(page, '.node[data-state="crashed"]', "node") == set(map(str, crashed))
        shown = run.rewind(sum(round(time, 3) <= now for time in run.times))
        assert logs == [len(server.log) for server in shown.last]


@pytest.mark.parametrize("python", ["null", "async () => { throw new Error('Python could not be loaded.') }"])
def test_failed_action_changes_nothing_and_reports_beside_the_servers(open_lab, python):
    page = open_lab(request=python)
    act(page, A, "Cut off")
    expect(page.locator(".cl-story .cl-note")).to_contain_text("Python")
    assert not page.locator(".severed, .fence").count() and not page.locator(".cl-outage").inner_text()
    choose(page, "Rule turned off", "Vote once per term")
    expect(page.get_by_label("Rule turned off").locator(":checked")).to_contain_text("None")


def test_actions_are_queued_while_python_is_busy(open_lab):
    page = open_lab(request=SLOW_PYTHON)
    with busy_python(page):
        page.get_by_role("button", name="Send a command").click(click_count=2)
        open_menu(page, B)
        page.get_by_role("button", name="Crash", exact=True).click()
    page.locator(".cl-notes").get_by_text("B crashes.").wait_for()
    assert page.locator('.entry[aria-label*="x=3"]').count() == 1


def test_settings_show_the_readers_choice_while_python_is_busy(open_lab):
    page = open_lab(request=SLOW_PYTHON)
    with busy_python(page):
        page.get_by_label("Rule turned off").select_option(label="Vote once per term")
        page.get_by_role("button", name="More…").click()
        expect(page.get_by_label("Servers", exact=True).locator(":checked")).to_have_text("5 servers")
        expect(page.get_by_label("Rule turned off").locator(":checked")).to_have_text("Vote once per term")
    page.keyboard.press("Escape")
    for servers in 3, 5:
        press(page, "More…")
        choose(page, "Servers", f"{servers} servers")
        expect(page.locator(".node .name")).to_have_text(list("ABCDE"[:servers]))


def test_queued_action_on_a_server_that_has_crashed_is_refused(open_lab):
    page = open_lab(request=SLOW_PYTHON)
    with busy_python(page):
        for name in ("Crash", "Time out now"):
            open_menu(page, B)
            page.get_by_role("button", name=name).click()
    expect(page.locator(".cl-note")).to_contain_text("B has crashed")


def test_reply_between_press_and_release_does_not_lose_the_click(open_lab):
    page = open_lab(request=SLOW_PYTHON)
    slow_click(page, page.get_by_role("button", name="Send a command").click, get_server(page, B))
    expect(page.get_by_role("button", name="Crash", exact=True)).to_be_visible()


@pytest.mark.slow
@pytest.mark.parametrize(("width", "height"), [(1280, 720), (1280, 800), (390, 844)])
def test_every_server_can_be_crashed_with_a_mouse(new_page, site, width, height):
    page = new_page(width=width, height=height, reduced_motion="reduce")
    load_page(page, f"{site}/book/raft_playground.html")

    def click(target):  # Playwright's own click would scroll a clipped button into view.
        box = target.bounding_box()
        page.mouse.click(box["x"] + box["width"] / 2, box["y"] + box["height"] / 2)

    for node in range(5):
        click(get_server(page, node))
        expect(page.locator(".cl-popup")).to_be_in_viewport(ratio=1)
        click(page.get_by_role("button", name="Crash", exact=True))
        page.locator(f'.node[data-node="{node}"][data-state="crashed"]').wait_for()


def test_known_failure_plays_for_each_choice_of_rule(open_lab):
    page = open_lab()
    for rule in "Win a majority of votes", "Save the log to disk":
        press(page, "More…")
        expect(page.get_by_role("button", name="Reset missions")).to_be_visible()
        expect(page.get_by_role("button", name="Show a known failure")).to_have_count(0)
        page.keyboard.press("Escape")
        choose(page, "Rule turned off", rule)
        press(page, "More…")
        press(page, "Show a known failure")
        page.get_by_label("Timeline").press("End")
        page.locator(".cl-fig .outline.violation:visible").first.wait_for()
        press(page, "Back to the playground")
        page.locator("dialog").wait_for(state="detached")
        assert page.locator(".node").count() == 5
        choose(page, "Rule turned off", "None (correct Raft)")


@pytest.mark.parametrize("isolated", [[A, B], [B, E], slow([A]), slow([C]), slow([C, D])])
def test_no_message_passes_through_a_fence(open_lab, isolated):
    page = open_lab()
    for node in isolated:
        act(page, node, "Cut off")
    has_fence = bool(page.locator(".fence").count())
    assert has_fence == (isolated != [B, E])  # A's messages would cross one around those two.
    count = 0
    for _ in range(30):
        skip(page, 0.7)
        count += page.locator(".msg").count()
        assert page.evaluate(LIST_FENCE_JUMPERS) == []
    assert count > 20


def test_python_waits_for_the_first_click_if_data_is_saved(page, site):
    load_page(page, f"{site}/book/raft_playground.html")
    page.wait_for_function("time => document.querySelector('[type=range]')?.value > time", arg=OPENING_TIME + 2)
    assert not page.workers


@pytest.mark.parametrize("width", [390, 900])
def test_click_inside_a_server_opens_its_menu_under_a_message(open_lab, width):
    page = open_lab(width=width)
    skip(page, 10.05 - OPENING_TIME)  # A has just asked for votes.
    box = page.locator(f'.node[data-node="{A}"] .body').bounding_box()
    radius = box["width"] / 2
    covered = 0
    for degrees in range(0, 360, 30):
        x = box["x"] + radius + (radius - 2) * cos(radians(degrees))
        y = box["y"] + radius + (radius - 2) * sin(radians(degrees))
        covered += page.evaluate("([x, y]) => !!document.elementFromPoint(x, y).closest('.msg')", [x, y])
        page.mouse.click(x, y)
        expect(page.locator(".cl-popup > b")).to_have_text("A: candidate")
        page.keyboard.press("Escape")
    assert covered


def test_menu_shows_fields_only_on_request(open_lab):
    page = open_lab()
    for node in A, B:
        open_menu(page, node)
        expect(page.get_by_text("commit_index")).to_be_hidden()
        page.get_by_text("Fields", exact=True).click()
        expect(page.get_by_text("commit_index")).to_be_visible()
        page.keyboard.press("Escape")


def test_drops_a_message(open_lab):
    page = open_lab()
    skip(page, 10.5 - OPENING_TIME)
    page.locator('.msg[aria-label$="A to B"] .coin').click()
    press(page, "Drop what's in flight from A to B")
    assert page.locator(".msg.stopped").count() == 1


@pytest.mark.parametrize("options", [{}, {"color_scheme": "dark", "width": 390}])
def test_accessible_and_fits_viewport(open_lab, axe, options):
    page = open_lab(**options)
    page.locator(f'.node[data-node="{B}"]').press("Enter")
    assert page.get_by_role("button", name="Crash", exact=True).is_visible() and not axe(page)
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
    assert page.locator(".cl-playground").bounding_box()["height"] <= (844 - PAGE_HEADER if options else 660)


@pytest.mark.parametrize("scheme", ["light", "dark"])
def test_partition_is_described_legibly(open_lab, axe, scheme):
    page = open_lab(color_scheme=scheme)
    act(page, A, "Cut off")
    skip(page, 1)
    assert page.locator(".cl-outage").inner_text() and not axe(page)


def test_destroy_restores_fallback(open_lab):
    page = open_lab()
    page.evaluate("widget.destroy()")
    assert page.locator("#here").inner_text() == "Static fallback"


def test_leader_and_replies_are_filled_in(open_lab):
    page = open_lab()
    skip(page, 16.6 - OPENING_TIME)

    def read_fills(selector):
        return set(page.locator(selector).evaluate_all("all => all.map(e => getComputedStyle(e).fill)"))

    (hollow,), (leader,) = (read_fills(f".node{part}") for part in (":not(.leader) .body", ".leader .body"))
    (request,), (reply,) = (read_fills(f'.msg:has([data-symbol="{symbol}"]) .coin') for symbol in "•✓")
    assert request == hollow and hollow not in (leader, reply)


@pytest.mark.parametrize("width", [390, 900])
def test_menus_leave_their_server_visible(open_lab, width):
    page = open_lab(width=width)
    for node in range(5):
        open_menu(page, node)
        menu, body = (page.locator(part).bounding_box() for part in (".cl-popup", f'.node[data-node="{node}"] .body'))
        assert any(
            menu[start] >= body[start] + body[size] or menu[start] + menu[size] <= body[start]
            for start, size in [("x", "width"), ("y", "height")]
        )
        page.keyboard.press("Escape")
