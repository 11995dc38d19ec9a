"""The events that the stage offers match the events enabled in the model."""

import json

import pytest
from hypothesis import given

from consensus_lab import Crash, Deliver, Propose, Restart, Run, System, Timeout, simulate
from consensus_lab.protocols import MajorityVote, TieBreakVote
from consensus_lab.viz.scene.build import build_scene
from consensus_lab.viz.scene.enabled_events import tabulate_enabled_events
from consensus_lab.widgets.requests.dispatch import handle_request
from tests.viz.scene.scenes import as_lists, list_offered, make_event_key
from tests.widgets.schedules import Coin, runs

KINDS = {"propose": Propose, "deliver": Deliver, "timeout": Timeout, "crash": Crash, "restart": Restart}
VOTE = System(MajorityVote, 3, {0: "red", 2: "blue"}, crashes=1, restarts=1)
SPLIT = System(TieBreakVote, 4, {0: "red", 3: "blue"}, network="lossy", crashes=1, restarts=1, timeouts=None)


@given(runs(longest=20))
def test_offered_events_match_enabled_events(run):
    rows = tabulate_enabled_events(run)
    for k, configuration in enumerate(run.configurations):
        offers = list_offered(run, k, rows)
        current = [
            (kind, run.message_records[n].envelope if kind == "deliver" else n, text) for kind, n, text in offers
        ]
        assert len(current) == len(set(current))
        assert set(current) == {make_event_key(event) for event in run.system.enabled_events(configuration)}
        assert all(run.message_records[n].sent <= k for kind, n, _ in offers if kind == "deliver")


@pytest.mark.slow
def test_every_offered_event_can_be_applied():
    for run in (simulate(VOTE, seed=3), simulate(SPLIT, seed=1)):
        data = build_scene(run)
        for k in (0, 9):
            reply = handle_request({"type": "moves", "run": data["run"], "at": k})
            offers = list_offered(run.rewind(k), k, reply["next"])
            assert set(offers) == set(list_offered(run, k, tabulate_enabled_events(run)))
            for kind, number, text in offers:
                event = {"kind": kind, "msg" if kind == "deliver" else "node": number}
                event |= {{"propose": "value", "timeout": "name"}[kind]: text} if text else {}
                step = handle_request({"type": "extend", "run": data["run"], "at": k, "event": event})["scene"][
                    "steps"
                ][k]
                assert (step["kind"], step["by"]) == (kind, "reader")


def test_exhausted_budget_disables_event():
    run = simulate(VOTE, seed=3).rewind(4).then(Crash(1))
    data = build_scene(run)
    assert data["budgets"] == {"crash": 1, "restart": 1}
    crash = [("crash", i, "") for i in range(3)]
    assert [offer for offer in list_offered(run, 4, tabulate_enabled_events(run)) if offer[0] == "crash"] == crash
    after = list_offered(run, 5, tabulate_enabled_events(run))
    assert ("restart", 1, "") in after and not any(kind == "crash" for kind, *_ in after)


def test_choices_share_one_row_and_proposal_keeps_type():
    run = Run(System(Coin, 2, {0: 7}, timeouts=None))
    assert tabulate_enabled_events(run)["propose"] == [(0, 0, None, "7")]
    reply = handle_request({"type": "extend", "run": build_scene(run)["run"], "at": 0,
                    "event": {"kind": "propose", "node": 0, "value": "7"}}, Coin)  # fmt: skip
    assert reply["scene"]["run"]["events"][0][3] == 7


@pytest.mark.parametrize("system", [VOTE, SPLIT], ids=["reliable", "lossy"])
def test_skipped_run_offers_the_deliveries_of_the_messages_that_it_draws(system):
    run = simulate(system, seed=3, max_events=6)
    for count in range(len(run)):
        rest = run.skip(count)
        table = tabulate_enabled_events(rest)
        assert {row.id for row in table.get("deliver", [])} <= set(range(len(rest.message_records)))
        for step in range(len(rest) + 1):
            offered = {index for kind, index, _ in list_offered(rest, step, table) if kind == "deliver"}
            drawn = {record.envelope for record in rest.message_records if record.sent <= step}
            enabled = {
                event.envelope for event in rest.configurations[step].list_events() if isinstance(event, Deliver)
            }
            assert {rest.message_records[index].envelope for index in offered} == enabled & drawn


def test_long_run_has_no_table(monkeypatch):
    monkeypatch.setattr("consensus_lab.viz.scene.enabled_events.MAX_TOTAL_IN_FLIGHT", 10)
    assert tabulate_enabled_events(simulate(VOTE, seed=3)) is None


def test_table_round_trips_through_json():
    rows = tabulate_enabled_events(simulate(SPLIT, seed=1))
    assert json.loads(json.dumps(rows)) == as_lists(rows)
