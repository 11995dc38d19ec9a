"""Scene structure and generic captions."""

import copy
import json

import pytest
from hypothesis import given

from consensus_lab import Crash, Deliver, Drop, Message, Node, Property, Propose, Restart, Run, Script, System, simulate
from consensus_lab.model.events import without_choices
from consensus_lab.model.properties.definitions import CONSENSUS
from consensus_lab.protocols import Coordinator, MajorityVote, TieBreakVote
from consensus_lab.viz.scene.build import build_scene
from consensus_lab.viz.scene.enabled_events import event_to_request
from tests.model.shared_memory import CheckThenAct, LockThenAct, Memory
from tests.viz.scene.scenes import check_scene
from tests.widgets.schedules import THREADS, Coin, runs, systems

TWO = {0: "red", 4: "blue"}


@given(runs())
def test_scene_is_valid_for_arbitrary_runs(run):
    data = build_scene(run)
    check_scene(data)
    assert Run.from_json(json.dumps(data["run"]), Coin) == run


@pytest.mark.parametrize("system", list(systems()), ids=str)
def test_scene_is_valid_for_simulations(system):
    for seed in range(2):
        lossy = {"loss": 0.1, "duplication": 0.1} if system.network.is_lossy else {}
        run = simulate(system, seed=seed, faults=[(1.0, Crash(0)), (2.0, Restart(0))], **lossy)
        check_scene(build_scene(run))


def list_captions(run):
    return [" ".join([step["caption"], *step.get("verdicts", ())]) for step in build_scene(run)["steps"]]


def test_majority_vote_captions():
    run = simulate(System(MajorityVote, 5, TWO), seed=3, faults=[(1.2, Crash(2))])
    captions = list_captions(run)
    assert captions[0] == (
        "A proposes red. It sets vote to red and votes[A] to red, and sends VoteFor red and Voted red to everyone."
    )
    assert "D hears “I voted red” from A. It sets votes[A] to red." in captions
    assert "B hears “vote for red!” from A. It ignores the message." in captions
    assert "C crashes. What it sent to A, B, D, and E is still in flight." in captions
    assert captions[-1] == (
        "D hears “I voted red” from C, which has crashed. It sets votes[C] to red and decides red. "
        "Now every live node has decided."
    )


def test_crash_caption_never_denies_a_message_in_flight():
    run = Run(System(MajorityVote, 2, {0: "red"}, crashes=2)).then(Propose(0, "red"), Crash(1), Crash(0))
    assert list_captions(run)[1:] == ["B crashes.", "A crashes. What it sent to B is still in flight."]


def test_split_vote_caption():
    captions = list_captions(simulate(System(MajorityVote, 2, {0: "red", 1: "blue"}), seed=1))
    assert captions[-1].endswith("No value has a majority, nothing more can happen, and nobody has decided.")


def find_late_vote_run():
    system = System(TieBreakVote, 5, TWO, network="lossy", crashes=1, timeouts=None)
    runs = (simulate(system, seed=seed, faults=[(1.6, Crash(2))], loss=0.06) for seed in range(100))
    return next(run for run in runs if "Agreement" in run.violations)


def test_tie_break_captions():
    run = find_late_vote_run()
    captions, data = list_captions(run), build_scene(run)
    agreement = data["properties"][0]
    assert (
        agreement["sign"] == "ne"
        and "Agreement is violated: A decided red, E decided blue." in captions[agreement["violated"] - 1]
    )
    assert any(caption.endswith("and starts its timer “tie”.") for caption in captions)
    assert any("’s timer “tie” goes off. It decides blue." in caption for caption in captions)
    assert any(caption.startswith("The network loses ") for caption in captions)
    timers = [
        timer for step in data["steps"] for view in step.get("set", {}).values() for timer in view.get("timers", [])
    ]
    assert timers and all(due == pytest.approx(armed + 2, abs=0.002) for _, armed, due in timers)


def test_untimed_run_has_no_timer_deadline():
    system = System(TieBreakVote, 3, {0: "red", 2: "blue"}, timeouts=None)
    run = simulate(system, seed=1)
    armed = next(k for k in range(len(run)) if run.configurations[k].timers(0))
    early = run.rewind(armed).then(
        *[e for e in system.enabled_events(run.configurations[armed]) if type(e).__name__ == "Timeout"][:1]
    )
    before = [
        view for step in build_scene(early)["steps"] for view in step.get("set", {}).values() if view.get("timers")
    ]
    assert before[-1]["timers"][0][2] is None


def test_restart_caption_lists_durable_and_lost_state():
    run = simulate(System(MajorityVote, 3, {0: "red"}), seed=1, faults=[(5.0, Crash(2)), (6.0, Restart(2))])
    assert list_captions(run)[-1] == "C restarts. It remembers its decision and has forgotten “vote” and “votes”."
    view = build_scene(run)["steps"][-2]["set"]["2"]
    assert (view["state"], view["value"], view["status"]) == ("crashed", "red", "crashed") and view["vote"] == "red"


def test_restart_caption_names_the_lost_timers():
    class Retrier(Node):
        def start(self):
            self.set_timer("retry")

        def timeout(self, name):
            pass

    run = Run(System(Retrier, 1, crashes=2, restarts=2), [Crash(0), Restart(0)] * 2)
    for shown in run, run.skip(1):
        assert list_captions(shown)[-3] == "A restarts. It has forgotten its timer “retry”."
        assert list_captions(shown)[-1].startswith("A restarts. It had no state to lose.")

    class Resumes(Retrier):
        def restart(self):
            self.start()

    run = Run(System(Resumes, 1, crashes=1, restarts=1), [Crash(0), Restart(0)])
    assert list_captions(run)[-1] == "A restarts. It starts its timer “retry”."


@pytest.mark.parametrize(
    ("old", "new", "action"),
    [
        ([], [None], "adds none to read"),
        ([], [[]], "adds [] to read"),
        ([None], [], "clears read"),
        ([], None, "sets read to none"),
        (None, (), "sets read to ()"),
        ({"a": 1, "b": 2}, {"b": 2, "a": 1}, "sets read to {b: 2, a: 1}"),
        (1, "1", 'sets read to "1"'),
    ],
    ids=repr,
)
def test_step_that_changes_a_field_is_not_said_to_change_nothing(old, new, action):
    class Reader(Node):
        read: object = old

        def propose(self, value):
            self.read = copy.deepcopy(new)

        def receive(self, sender, message):
            pass

    assert list_captions(Run(System(Reader, 1), [Propose(0, "x")])) == [f"A proposes x. It {action}."]


def test_drop_caption():
    system = System(MajorityVote, 2, {0: "red", 1: "blue"}, network="lossy")
    run = Run(system).then(Propose(0, "red"))
    captions = list_captions(run.then(Drop(run.last.in_flight[0])))
    assert captions[-1] == "The network loses VoteFor red from A to B."


def test_coordinator_captions():
    captions = list_captions(simulate(System(Coordinator, 3, {0: "red", 1: "blue"}), seed=1))
    assert captions[0] == "A proposes red. It sends Initialize red to C."
    assert captions[2].endswith("It sets value to red, decides red, and sends Final red to everyone.")
    assert captions[3] == "C hears “please initialize to blue” from B. It ignores the message."


def test_shared_memory_captions():
    captions = list_captions(simulate(System([Memory, CheckThenAct, CheckThenAct], **THREADS), seed=1))
    assert captions[0].startswith("thread 1 proposes Ada. It ")
    assert captions[7].startswith("memory hears “set it to Grace” from thread 2. It sets value to Grace and sends ")
    assert captions[-1].endswith("Now thread 1 and thread 2 have decided.")
    data = build_scene(simulate(System([Memory, LockThenAct, LockThenAct], **THREADS), seed=1))
    assert data["nodes"][0]["fields"] == [
        (name, [{"word": text}]) for name, text in (("value", "none"), ("holder", "none"), ("waiting", "[]"))
    ]
    assert data["steps"][2]["set"]["0"]["fields"] == [("holder", ["thread 1"])], "only changed fields are included"
    assert data["values"] == [("Ada", 0), ("Grace", 1)] and data["nodes"][0]["status"] == "running"


def test_palette():
    named = System(MajorityVote, 6, {0: "soup", 1: "blue", 2: "red", 3: "x", 4: "y", 5: "soup"})
    assert dict(build_scene(Run(named))["values"]) == {"soup": 2, "blue": 1, "red": 0, "x": 3, "y": 4}


def test_int_and_bool_values_are_distinct():
    data = build_scene(simulate(System(MajorityVote, 2, {0: 0, 1: True}), seed=1))
    assert [text for text, _ in data["values"]] == ["0", "True"]
    assert data["steps"][0]["set"]["0"]["value"] == "0"


def test_custom_property_appears_in_scene():
    class Hurry(Property):
        def check(self, configuration):
            return ((0,), "A has voted") if configuration.state(0)["vote"] else None

    data = build_scene(simulate(System(MajorityVote, 2, {0: "red"}), seed=1), properties=[*CONSENSUS, Hurry()])
    assert data["properties"][-1] | {"sign": "bang", "violated": 1} == data["properties"][-1]
    assert data["steps"][0]["verdicts"] == ["“Hurry” is violated: A has voted."]


def test_valency_changes_are_listed():
    data = build_scene(simulate(System(MajorityVote, 2, {0: "red", 1: "blue"}), seed=1), valencies=True)
    assert data["valency"] == [(0, ["red", "blue"]), (1, ["red"]), (2, [])]


def test_budgets():
    assert build_scene(Run(System(MajorityVote, 2)))["budgets"] == {}
    system = System(MajorityVote, 2, network="lossy", crashes=1, restarts=None, timeouts=2)
    assert build_scene(Run(system))["budgets"] == {"crash": 1, "restart": None, "timeout": 2}


def test_step_fields_match_event_request():
    run = find_late_vote_run()
    steps = build_scene(run)["steps"]
    for k, (event, step) in enumerate(zip(run.events, steps)):
        identity = {name: step[name] for name in ("kind", "node", "msg", "value", "name") if name in step}
        assert identity == {"node": event.node} | event_to_request(run.rewind(k), without_choices(event))
    assert {"propose", "timeout", "deliver", "drop", "crash"} <= {step["kind"] for step in steps}


@given(runs())
def test_request_names_the_oldest_identical_message_in_flight_or_else_the_last(run):
    for event in run.last.list_events():
        if isinstance(event, Deliver):
            records = {i: record for i, record in enumerate(run.message_records) if record.envelope == event.envelope}
            in_flight = [i for i, record in records.items() if record.end is None]
            assert event_to_request(run, event)["msg"] == min(in_flight, default=max(records))


def test_right_to_left_names_are_isolated():
    run = simulate(System(MajorityVote, 3, {0: "red"}, names=["אלה", "B", "ג"]), seed=1)
    data = build_scene(run)
    step = next(step["text"] for step in data["steps"] if "→" in step["text"])
    assert data["names"] == ["\u2068אלה\u2069", "B", "\u2068ג\u2069"]
    assert step.startswith("\u2068אלה\u2069 → ")


def test_message_fields_named_like_templates_are_plain_data():
    class Tagged(Message):
        label: str
        caption: str
        number: int

    class Tagger(Node):
        def propose(self, value):
            self.send(1, Tagged("{number}", value, 7))

        def receive(self, sender, message):
            self.decide(message.caption)

    run = simulate(System(Tagger, 2, {0: "red"}))
    assert 'Tagged(label="{number}", caption=red, number=7)' in build_scene(run)["steps"][1]["text"]


def test_only_the_second_delivery_of_a_message_is_marked_as_a_duplicate():
    run = Run(System(MajorityVote, 3, {0: "red"}, network="lossy")).then(Propose(0, "red"))
    delivery = Deliver(next(iter(run.last.in_flight)))
    scene = build_scene(run.then(delivery, delivery))
    contents = [scene["messages"][step["msg"]].content for step in scene["steps"][1:]]
    assert contents == [["red"], ["red", {"word": "(duplicate)"}]]


def test_termination_is_met_only_once_it_holds_to_the_end():
    def find_met(run):
        *_, termination = build_scene(run, properties=CONSENSUS)["properties"]
        return termination["met"]

    script = Script(System(MajorityVote, 3, {0: "red"}, crashes=1, restarts=1))
    without_c = script.crash(2).propose(0, "red").settle().run
    assert find_met(without_c) <= len(without_c)
    assert find_met(script.restart(2).run) is None
    assert find_met(script.settle().run) > len(without_c)


def test_only_termination_is_captioned_as_everyone_deciding():
    class Voted(Property):
        name, eventual = "Voted", True

        def check(self, configuration):
            return None

        def is_satisfied(self, configuration):
            return configuration[0].vote is not None

    scene = build_scene(simulate(System(MajorityVote, 3, {0: "red"}), seed=1), properties=[Voted()])
    assert scene["properties"][0]["met"] == 1 and "has decided" not in scene["steps"][0]["caption"]
