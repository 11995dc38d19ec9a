"""Tests for the space-time diagram, and for the view of a single node."""

import copy
import re

import pytest
from playwright.sync_api import expect

from consensus_book.chapters.replication import RaftScript
from consensus_book.widgets import ChapterFigure
from consensus_lab import (
    Crash,
    Drop,
    Message,
    Node,
    Partition,
    Propose,
    Script,
    System,
    Timeout,
    constant,
    never,
    simulate,
)
from consensus_lab.protocols import MajorityVote, MultiPaxos, Put, Raft, RotatingCoordinator, TieBreakVote
from consensus_lab.protocols.voting import Voted, VoteFor
from consensus_lab.widgets import Figure, Moment, Stage
from consensus_lab.widgets.payloads import get_main_scene
from tests.book.variables import read_cells, read_payloads
from tests.e2e.figures import seek
from tests.e2e.legibility import find_defects
from tests.e2e.sharing import go_to, open_tab
from tests.model.small import DecidesEach

A, B, C = range(3)
PROPOSALS = {A: "red", B: "blue"}
TIE_BREAK = System(TieBreakVote, 3, PROPOSALS, crashes=1, timeouts=None)
WAITING = Script(TIE_BREAK).propose(A, "red").propose(B, "blue").deliver(A, B, Voted).run
DEAD = WAITING.then(Crash(C), Timeout(B, "tie"))
SLOW = Script(WAITING).fire(B, "tie").deliver(A, C, VoteFor).run
HEARD = Script(WAITING).deliver(B, C, VoteFor).deliver(C, B, Voted).run  # B also decides blue


@pytest.mark.parametrize("width", [1280, 390])
def test_diagram_labels_what_is_in_focus(show, axe, width):
    run = simulate(System(RotatingCoordinator, 3, PROPOSALS), delay=constant(7), until=12)
    moments = [
        ("start", "A writes.", ["Estimate"]),
        ("A -> B Estimate", "B ignores it.", ["B.round", "A -> B Estimate"]),
        ("end", "Nobody decides."),
    ]
    figure = ChapterFigure(run, view="spacetime", fields=["round"], roles={"C": "idle"}, moments=moments, still=0)
    page = show(figure, width=width)
    notes = page.locator(".cl-time .focus-label")
    pill = "Estimatered" if width == 1280 else "Estimate"
    expect(notes).to_have_text([pill])
    assert notes.locator("[data-slot='0']").count() == 1
    assert page.locator(".focused.ahead").count() == 1 and not page.locator(".focused .stop-bar").count()
    seek(page, 2)
    seek(page, 1)
    expect(notes).to_have_text([pill, "ignored"])
    expect(page.locator(".message-label")).to_have_count(0)
    expect(page.locator(".cl-time .field")).to_have_text(["round2", "round2", "idle", "round0"])
    expect(page.locator(".cl-time .named")).to_have_text(["round2"])
    assert page.locator(".focused .stop-bar").count() == 1
    assert page.locator(".mark:not(.future)").count() == figure.payload["moments"][0][0][1]["k"]
    assert axe(page, ".cl-fig") == []


def test_majority_is_marked_once_it_forms_and_labeled_while_it_is_news(show):
    run = simulate(
        System(MultiPaxos, 3, crashes=1), delay=constant(1), faults=[(0, Crash(B)), (0.5, Propose(A, "red"))], until=8
    )
    moments = [("Promise", "A leads."), ("Accepted", "It is chosen."), ("Chosen", "C learns it.")]
    page = show(ChapterFigure(run, view="spacetime", moments=moments))
    members, label = page.locator(".majority .member:visible"), page.locator(".focus-label .majority")
    seek(page, 0)
    expect(members).to_have_count(0)
    seek(page, 1)
    expect(label).to_have_text("A learns red: 2 of 3")
    expect(page.locator(".majority[data-nodes]")).to_have_attribute("data-nodes", "0 2")
    seek(page, 2)
    expect(label).to_have_count(0)
    expect(members).to_have_count(2)


def test_phases_are_as_wide_as_they_are_long(show):
    system = System(RotatingCoordinator, 3, PROPOSALS)
    run = simulate(system, delay=constant(1), after=simulate(system, delay=constant(7), until=10))
    phases = [("A proposes", "A round = 3", "slow"), ("A round = 3", "end", "fast")]
    page = show(ChapterFigure(run, view="spacetime", phases=phases, moments=[("end", "They decide.")]))
    expect(page.locator(".phase")).to_have_text(["slow", "fast"])
    slow, fast = (band.bounding_box() for band in page.locator(".phase rect").all())
    assert slow["width"] / fast["width"] == pytest.approx(10 / 4, rel=0.02)
    assert page.locator(".tick").all_text_contents()[:7] == ["0", "2", "4", "6", "8", "10", "12"]
    ten = page.locator(".tick", has_text="10").bounding_box()
    assert ten["x"] + ten["width"] / 2 == pytest.approx(fast["x"], abs=3)


@pytest.mark.parametrize("width", [1280, 390])
@pytest.mark.parametrize("chapter", ["03_flp", "05_replication", "deeper/around_flp"])
def test_book_diagrams_are_legible_at_every_moment(harness, chapter, width):
    payloads = [payload for payload in read_payloads(read_cells(chapter), "figure") if payload["view"] == "timeline"]
    assert payloads
    harness.emulate(width=width)
    for payload in payloads:
        page = harness.show("figure", payload)
        for i, moment in enumerate(payload["moments"][0][0]):
            seek(page, i)
            messages = [get_main_scene(payload["entries"][0])["messages"][m] for m in moment["focus"]["messages"]]
            assert set(page.locator(".cl-time [data-m] .pill-name").all_text_contents()) == {m[2] for m in messages}
            assert find_defects(page.locator(".cl-time")) == []


class Data(Message):
    size: int


class Commit(Message):
    pass


class Copy(Node):
    decides = False
    size: int = 0
    commits: int = 0

    def propose(self, size):
        self.send(B, Data(size))
        self.send(C, Data(size))
        self.send(C, Commit())

    def receive(self, sender, message):
        if isinstance(message, Data):
            self.size = message.size
        else:
            self.commits += 1


def build_overtaking(verdict=(), scene=(), **options):
    """Return a figure in which B has the data and C commits without it, and a payload with some keys replaced."""
    ordered = never(lambda c: c[B].size and c[C].commits and not c[C].size, name="Data first")
    system = System(Copy, 3, {A: 7})
    script = Script(system).propose(A, 7).deliver(A, B, Data).deliver(A, C, Commit)
    figure = Figure(script.run, show=[ordered], **options)
    payload = copy.deepcopy(figure.payload)
    main = get_main_scene(payload["entries"][0])
    main.update(scene)
    next(each for each in main["properties"] if each["name"] == ordered.name).update(verdict)
    return {"widget": figure, "payload": payload}


@pytest.mark.parametrize("width", [900, 390])
@pytest.mark.parametrize("moments", [None, [(step, "Mine.") for step in range(4)]])
def test_diagram_labels_every_arrow_where_it_stays(show, axe, width, moments):
    page = show(**build_overtaking(moments=moments), width=width)
    labels = page.locator(".message-label")
    expect(labels).to_have_text(["Data size=7", "Commit"])
    read_places = "labels => labels.map(label => label.getAttribute('transform'))"
    places = labels.evaluate_all(read_places)
    assert axe(page, ".cl-fig") == []
    for step in 1, 2, 3:
        seek(page, step)
        assert find_defects(page.locator(".cl-time")) == []
        assert labels.evaluate_all(read_places) == places
    seek(page, 0)
    expect(labels).to_have_count(0)


@pytest.mark.parametrize("width", [900, 390])
def test_label_has_dots_on_its_own_arrow(show, width):
    page = show(**build_overtaking(), width=width)
    expect(page.locator(".anchor")).to_have_count(6)
    assert page.locator(".anchor").evaluate_all("""dots => dots.every(dot => {
        const own = dot.parentElement.textContent === "Commit" ? [2] : [0, 1];
        return own.map(id => document.querySelector(`.message[data-m="${id}"] .grab`)).some(arrow =>
            arrow.isPointInStroke(new DOMPoint().matrixTransform(arrow.getCTM().inverse().multiply(dot.getCTM()))));
    })""")


def test_only_a_simulation_has_times_and_they_are_one_tap_away(show):
    page = show(**build_overtaking())
    expect(page.locator(".lifeline").first).to_be_attached()
    expect(page.locator(".tick, .axis, .cl-times")).to_have_count(0)
    show(Figure(simulate(System(Copy, 3), delay=constant(2), faults=[(1, Propose(A, 7))])))
    for count in 1, 0, 1:
        page.get_by_role("button", name="Times").click()
        expect(page.locator(".axis-name")).to_have_count(count)
    tick, mark = (
        page.locator(".tick").get_by_text("1", exact=True).bounding_box(),
        page.locator(".mark").first.bounding_box(),
    )
    assert tick["x"] + tick["width"] / 2 == pytest.approx(mark["x"] + mark["width"] / 2, abs=1)


def test_explicit_focus_narrows_only_its_own_moment_of_a_diagram(show):
    moments = [(1, "Sent.", ["Commit", "B: waits"]), (3, "Done.")]
    page = show(**build_overtaking(moments=moments))
    for moment, texts in (0, ["Commit", "waits"]), (1, ["Data size=7", "Commit"]), (0, ["Commit", "waits"]):
        seek(page, moment)
        expect(page.locator(".message-label, .focus-label")).to_have_text(texts)


def test_stage_explore_and_a_fork_of_a_chapter_s_diagram_have_labels(show):
    run = simulate(System(Copy, 3, {A: 7}))
    page = show(Stage(run, step=len(run)))
    expect(page.locator(".cl-main .message-label")).to_have_count(2)
    show(ChapterFigure(run, view="spacetime", moments=[(1, "Sent.", ["A"])]))
    expect(page.locator(".message-label")).to_have_count(0)
    page.get_by_role("button", name="Explore").click()
    expect(page.locator(".cl-main .message-label")).to_have_count(2)
    page.keyboard.press("Escape")
    page.locator(".node-label").nth(B).click()
    page.get_by_role("button", name="Crash").click()
    expect(page.locator(".cl-fig .message-label")).to_have_count(2)


@pytest.mark.parametrize("view", ["spacetime", "timeline"])
def test_partitions_are_bracketed_beside_phases_even_if_nothing_happens_in_them(show, view):
    faults = [Partition(0.5, 0.8, [{A}, {B, C}]), Partition(1, 9, [{A, B}, {C}]), (2, Propose(A, 7))]
    run = simulate(System(Copy, 3), faults=[*faults, Partition(50, 60, [{B}, {A, C}])])
    for phases in [], [("start", "end", "copying")]:
        page = show(Figure(run, view=view, phases=phases))
        labels = [label for *_, label in phases]
        expect(page.locator(".phase")).to_have_text([*labels, re.compile("A ?cut off"), "C cut off"])
        assert find_defects(page.locator(".cl-time")) == []


def test_message_in_flight_stops_just_short_of_its_receiver(show):
    page = show(**build_overtaking())
    ring = page.locator(".message:has(.open) .ring").bounding_box()
    lifeline = page.locator(".lifeline").last.bounding_box()
    assert 0 < lifeline["y"] - (ring["y"] + ring["height"]) < 10


def test_lost_message_ends_at_its_step_next_to_its_receiver(show):
    script = Script(System(Copy, 3, {A: 7}, losses=1)).propose(A, 7)
    script.apply(Drop(script.undelivered[-1]))
    page = show(Figure(script.deliver(A, B).run, view="spacetime"))
    cross = page.locator(".drop-mark").first
    assert page.locator(".node-label").nth(B).bounding_box()["y"] < cross.bounding_box()["y"]
    seek(page, 1)
    assert cross.bounding_box()["x"] > page.locator(".cursor").bounding_box()["x"]


def test_violation_is_marked_at_its_step_and_node_unless_it_is_quiet(show):
    page = show(**build_overtaking())
    badge, ring = page.locator(".cl-time .violation"), page.locator(".culprit:visible")
    expect(badge).to_have_text(re.compile("Data first"))
    assert ring.get_attribute("transform") == page.locator(".mark").last.get_attribute("transform")
    seek(page, 2)
    expect(badge.or_(ring)).to_have_count(0)
    show(**build_overtaking({"quiet": True}))
    expect(page.locator(".cl-time")).to_be_visible()
    expect(badge.or_(ring)).to_have_count(0)


@pytest.mark.parametrize(
    ("options", "notes"),
    [
        ({"verdict": {"reads": []}}, ["size 7", "commits 1"]),
        ({"verdict": {"reads": [[C, "commits"]]}}, ["commits 0"] * 3 + ["size 7", "commits 1"]),
        ({"fields": ["size"]}, ["size 0", "size 0", "size 0", "size 7"]),
    ],
)
def test_fields_are_noted_where_they_change_and_at_the_start_if_they_matter(show, options, notes):
    page = show(**build_overtaking(**options))
    expect(page.locator(".step-note", has_not_text="proposes")).to_have_text(notes)


@pytest.mark.parametrize("width", [900, 390])
def test_ids_are_drawn_with_long_names(show, width):
    names = [f"the-replica-number-{i}-in-the-european-region" for i in (1, 2, 3)]
    page = show(**build_overtaking(scene={"ids": True, "names": names}), width=width)
    expect(page.locator(".lane-id")).to_have_text(["id 0", "id 1", "id 2"])
    assert len(set(page.locator(".node-label").all_text_contents())) == 3
    assert find_defects(page.locator(".cl-time")) == []


@pytest.mark.parametrize("width", [1280, 390])
def test_window_follows_the_step_and_can_be_panned(show, axe, width):
    run = simulate(System(RotatingCoordinator, 3, PROPOSALS), delay=constant(7), max_events=300)
    moments = [(step, "It goes on.") for step in (2, 150, 300)]
    page, frames = show(Figure(run, view="spacetime", moments=moments), width=width), []
    picture, first_note = page.locator(".cl-picture"), page.locator(".step-note[data-step='1']")
    for moment in 1, 2, 1:
        seek(page, moment)
        assert find_defects(page.locator(".cl-time"), is_window=True) == []
        expect(page.locator(".beyond:visible").first).to_contain_text("earlier events")
        frames.append(page.locator(".message-label").all_text_contents())
    assert frames[0] and frames[0] == frames[2] != frames[1]
    assert axe(page, ".cl-fig") == []
    for moment in 2, 1:
        picture.hover()
        page.mouse.wheel(-100_000, 0)
        expect(first_note).to_be_in_viewport()
        seek(page, moment)
        expect(first_note).to_have_count(0)
        page.wait_for_function("document.querySelector('.cl-picture').scrollLeft > 0")


def test_sliding_diagram_is_the_same_in_both_directions(show):
    run = simulate(System(RotatingCoordinator, 3, PROPOSALS), delay=constant(7), max_events=150)
    page, frames = show(Stage(run)), []
    open_tab(page, "Diagram")
    for k in (70, 75, 150, 70, 0, 70):
        go_to(page, k)
        frames.append(page.locator(".cl-time").evaluate("svg => svg.outerHTML"))
    assert frames[0] == frames[3] == frames[5] and len(set(frames)) == 4
    assert 0 < page.locator(".mark.future").count() < page.locator(".mark").count() < 150
    assert page.locator(".timerline").count()


@pytest.mark.parametrize(("other", "observer", "is_same"), [(SLOW, "B", True), (HEARD, "B", False), (SLOW, "C", False)])
def test_observer_compares_what_a_node_knows(show, other, observer, is_same):
    moments = [Moment("end", "Both runs end.", observed=True)]
    page = show(Figure({"One": DEAD, "Other": other}, observer=observer, moments=moments))
    first, second = page.locator(".cl-observed").all_inner_texts()
    assert (first == second) == is_same and "crash" not in first
    expect(page.locator(".cl-likeness")).to_have_text(f"{observer} can{'’t' * is_same} tell them apart")
    assert not page.locator("[data-node]:visible, .cl-chip:visible").count()


@pytest.mark.parametrize("width", [1280, 390])
def test_observer_follows_the_narration_and_the_keyboard(show, axe, width):
    moments = [("start", "They propose."), Moment("B decides", "B decides.", observed=True), ("end", "They end.")]
    page = show(Figure({"Dead": DEAD, "Slow": SLOW}, observer="B", moments=moments), width=width)
    button, view = page.get_by_role("button", name="What B sees"), page.locator(".cl-observed").first
    expect(view).to_be_hidden()
    seek(page, 1)
    assert view.locator("li").all_text_contents() == ["wantsblue", "AVotedred", "times out", "decidesblue"]
    assert "nothing from C" in view.inner_text() and axe(page, ".cl-fig") == []
    assert view.evaluate("view => view.scrollWidth <= view.clientWidth && view.scrollHeight <= view.clientHeight")
    seek(page, 2)
    expect(button).to_have_attribute("aria-pressed", "false")
    button.press("Space")
    expect(view).to_be_visible()


def vote_until(until, delay=1, **options):
    return simulate(System(MajorityVote, 3, {A: "red"}), delay=constant(delay), until=until, **options)


def read_ticks(scope):
    expect(scope.locator(".tick").first).to_be_attached()
    return [(tick.text_content(), tick.get_attribute("x")) for tick in scope.locator(".tick").all()]


@pytest.mark.parametrize("faults", [[], [(0, Crash(C))], [Partition(0, 1000, [{A, B}, {C}])]])
def test_axis_ends_with_a_run_that_ends_early(show, faults):
    generous, exact = (Figure(vote_until(until, faults=faults), view="timeline") for until in (500, 2))
    assert read_ticks(show(generous)) == read_ticks(show(exact))


def test_axis_reaches_the_time_limit_if_a_message_is_on_its_way(show):
    assert read_ticks(show(Figure(vote_until(7.5, delay=4), view="timeline")))[-1][0] == "6"


def test_runs_that_are_compared_share_an_axis(show):
    runs = {"Fast": vote_until(12), "Slow": vote_until(12, delay=4)}
    panes = show(Figure(runs, view="timeline", moments=[("end", "They end.")])).locator(".cl-pane")
    assert read_ticks(panes.first) == read_ticks(panes.last)
    settings = [Figure(run, view="timeline") for run in runs.values()]
    fast, slow = (read_ticks(show(each, payload=each.payload | {"outcome": "They decide."})) for each in settings)
    assert fast == slow and "10" in dict(fast)


def test_timeline_has_a_bar_for_each_candidacy(show):
    script = RaftScript(Raft, "ABC").crash(0).fire(1, "election").fire(2, "election").settle()
    page = show(Figure(script.fire(2, "election").settle().run, view="ballots"))
    expect(page.locator(".ballot")).to_have_count(3)
    expect(page.locator(".ballot:has(.gave-up)")).to_have_count(2)
    expect(page.locator(".ballot:has([data-slot])")).to_have_count(1)
    expect(page.locator(".cl-time")).to_contain_text("C wins term 2: 2 of 3")


def test_leader_flag_is_shown_as_a_word(show):
    run = simulate(System(MultiPaxos, 3, crashes=1), faults=[(0, Propose(0, Put("x", 1)))], until=10)
    page = show(ChapterFigure(run, view="spacetime", fields=["is_leader"], moments=[("end", "A leads.")]))
    expect(page.locator(".field")).to_have_text(["leader"])
    show(ChapterFigure(run.then(Crash(0)), view="spacetime", fields=["is_leader"], moments=[("end", "A is down.")]))
    expect(page.locator(".lifeline.crashed")).to_be_attached()
    expect(page.locator(".field")).to_have_count(0)


@pytest.mark.parametrize("view", ["logs", "cards", "cluster"])
def test_figure_gives_raft_s_messages_short_labels(show, view):
    script = RaftScript(Raft, "ABC")
    script.elect(0, 1, 2)
    run = script.settle().propose(0, Put("x", 1)).settle().fire(0, "heartbeat").run
    page = show(Figure(run, view=view, moments=[("end", "A heartbeat.", ["A -> B AppendEntries"])]))
    expect(page.locator(".as-pill:visible")).to_have_text(re.compile(r"^heartbeat\s*T1$"))


def test_label_names_the_previous_entry_if_the_caption_is_about_it(show):
    script = RaftScript(Raft, "ABC")
    script.elect(A, B, C)
    run = script.settle().propose(A, Put("x", 1)).settle().fire(A, "heartbeat").run
    page = show(Figure(run, moments=[("end", "A names entry 1.", ["A.log[1]", "A -> B AppendEntries"])]))
    expect(page.locator(".as-pill:visible")).to_have_text(re.compile(r"^heartbeat\s*T1\s*after\s*#1$"))


def test_both_panes_show_only_the_timer_that_fires_in_one(show):
    system = System(RotatingCoordinator, 3, timeouts=None)
    race = Script(system).propose(A, "red").propose(B, "blue").propose(C, "red").deliver(C, B).run
    runs = {"Request": Script(race).deliver(B, C).run, "Timer": Script(race).fire(C, "retry").run}
    page = show(Figure(runs, still=0, moments=[(len(race), "They race."), ("end", "One wins.")]))
    for side in 0, 1:
        expect(page.locator(".cl-pane").nth(side).locator(".timer")).to_have_attribute("data-timer", str(C))


def test_crash_ends_a_leader_s_badge_and_is_not_giving_up(show):
    script = RaftScript(Raft, "ABC")
    script.elect(A, B, C)
    moments = [(len(script.run), "A leads."), ("end", "The leader and a candidate crash.")]
    run = script.crash(A).fire(B, "election").crash(B).run
    page = show(Figure(run, view="ballots", still=0, moments=moments))
    expect(page.locator(".focus-label .majority")).to_contain_text("A wins term 1")
    seek(page, 1)
    expect(page.locator(".focus-label .majority")).to_have_count(0)
    expect(page.locator(".ballot-name:visible", has_text="crashes")).to_have_count(2)
    expect(page.locator(".ballot .gave-up")).to_have_count(0)


def test_second_decision_has_its_own_label_and_color(show):
    run = Script(System(DecidesEach, 2)).propose(A, "red").propose(A, "blue").run
    page = show(ChapterFigure(run, view="spacetime", moments=[(1, "First."), (2, "Second.")]))
    for step, label in (1, "decidesred"), (2, "decidesblue"), (1, "decidesred"):
        seek(page, step - 1)
        expect(page.locator(".cl-time .focus-label", has_text="decides")).to_have_text([label])
    marks = page.locator(".cl-time .mark [data-slot]")
    assert marks.evaluate_all("marks => marks.map((mark) => mark.dataset.slot)") == ["0", "1"]
