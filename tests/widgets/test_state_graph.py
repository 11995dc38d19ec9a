"""Tests for GraphMap, the GraphView widget and its request handler."""

import json
from itertools import islice

import pytest
from hypothesis import given
from hypothesis import strategies as st

from consensus_lab import Node, ProtocolError, System, explore
from consensus_lab.model.values.text import show
from consensus_lab.protocols import Coordinator, MajorityVote, TieBreakVote
from consensus_lab.viz.state_graph.layout import MAX_POINTS, GraphMap
from consensus_lab.widgets import GraphView
from consensus_lab.widgets.requests.dispatch import handle_request
from tests.model.states import node_states

VOTE = {"n": 3, "proposals": {0: "red", 2: "blue"}}
SYSTEMS = {
    "vote": System(MajorityVote, **VOTE),
    "coordinator": System(Coordinator, 3, {1: "red", 2: "blue"}, crashes=1),
    "alike": System(Coordinator, 4, {1: "red", 2: "red", 3: "blue"}),
    "tie": System(TieBreakVote, **VOTE, timeouts=1),
}


@pytest.fixture(scope="module", params=SYSTEMS)
def graph(request):
    return explore(SYSTEMS[request.param])


@pytest.fixture(scope="module")
def vote():
    return GraphView(explore(SYSTEMS["vote"]))


def get_events_to(payload, vertex):
    rows = []
    while vertex > 0:
        vertex, row = payload["tree"][2 * vertex : 2 * vertex + 2]
        rows.append(payload["rows"][row])
    return rows[::-1]


def get_final_labels(scene):
    labels = [view["status"] for view in scene["nodes"]]
    for step in scene["steps"]:
        for node, view in step.get("set", {}).items():
            labels[int(node)] = view["status"]
    return labels


@pytest.mark.ci
def test_vertices_match_graph_valency_and_depth(graph):
    graph_map = GraphMap(graph)
    assert (
        sorted(n for numbers in graph_map.points for n in numbers) == list(range(len(graph)))
        and not graph_map.collapsed
    )
    assert sum(graph_map.layers) == len(graph)
    for vertex, configuration in islice(zip(graph_map.vertices, graph), 0, None, 7):
        assert set(vertex.category.valency) == set(map(show, graph.valency(configuration)))
        assert vertex.depth == len(graph.run_to(configuration))


@pytest.mark.ci
def test_paths_replay_to_their_configurations(graph):
    graph_map = GraphMap(graph)
    for number, configuration in islice(enumerate(graph), 0, None, 7):
        run = graph_map.build_run(graph_map.find_path(number))
        assert node_states(run.last) == node_states(configuration)
        assert graph.valency(run.last) == graph.valency(configuration)


def test_edges_match_state_graph(graph):
    graph_map, count = GraphMap(graph), 0
    net = graph.to_networkx()
    for number, vertex in enumerate(graph_map.vertices):
        assert {*vertex.successors} == {successor for successor in net.successors(number) if successor != number}
        count += len(vertex.successors)
    assert count == sum(map(len, graph_map.edges))


def test_payload_paths_replay_to_node_labels(vote):
    payload = json.loads(json.dumps(vote.payload))
    for point in range(0, len(payload["kind"]), 130):
        reply = handle_request({"type": "state", "run": payload["run"], "events": get_events_to(payload, point)})
        assert get_final_labels(reply["scene"]) == [payload["states"][state] for state in payload["nodes"][point]]
    assert [step["t"] for step in reply["scene"]["steps"][:3]] == [0.5, 1.0, 1.5]


def test_recorded_runs_match_their_paths(vote):
    payload = vote.payload
    assert len(payload["recorded"]) > 1
    for recorded in payload["recorded"]:
        assert [[0, *row] for row in get_events_to(payload, recorded["passes"][-1])] == [
            [0, kind, *rest] for kind, _, *rest in recorded["scene"]["run"]["events"]
        ]


def test_payload_is_complete_and_deterministic(vote):
    graph = explore(SYSTEMS["vote"])
    assert len(vote.payload["kind"]) == len(graph)
    assert GraphView(graph).payload == vote.payload


def test_layers_are_sorted_by_valency(vote):
    payload, start = vote.payload, 0
    for size in payload["layers"]:
        valencies = [payload["kinds"][number]["valency"] for number in payload["kind"][start : start + size]]
        assert valencies == sorted(valencies, key=[["red"], ["red", "blue"], ["blue"]].index)
        start += size


def test_marks_stuck_and_disagreeing_configurations():
    stuck = GraphView(explore(SYSTEMS["coordinator"])).payload["kinds"]
    assert {kind["label"]: kind["sign"] for kind in stuck}["stuck"] == "none"
    disagreeing = GraphView(explore(SYSTEMS["tie"])).payload["kinds"]
    assert [kind["caption"] for kind in disagreeing if kind["sign"] == "ne"] == [
        "Red and blue have been decided, so Agreement is violated."
    ]


def test_partial_decision_counts_as_stuck():
    class Selfish(Node):
        def propose(self, value):
            self.decide(value)

        def receive(self, sender, message):
            pass

    kinds = GraphView(explore(System(Selfish, 2, {0: "red"}))).payload["kinds"]
    assert [kind["label"] for kind in kinds if kind["sign"]] == ["stuck, red decided"]


def test_marks_two_way_steps(graph):
    steps, graph_map = graph.two_way_steps(), GraphMap(graph)
    assert len(graph_map.decision_captions) == len({step.configuration for step in steps}) > 0
    for point, caption in graph_map.decision_captions.items():
        assert len(graph_map.get_category(point).valency) == 2 and "settles the outcome" in caption


@pytest.mark.ci
def test_large_graph_is_grouped():
    graph = explore(System(MajorityVote, 4, {0: "red", 2: "blue"}), max_states=MAX_POINTS + 500)
    view = GraphView(graph)
    payload = view.payload
    assert sum(payload["count"]) == len(graph) > MAX_POINTS > 50 > len(payload["count"])
    assert "too many to draw individually" in payload["caption"] and "search is incomplete" in payload["caption"]
    assert any(kind["valency"] is None and "unknown" in kind["label"] for kind in payload["kinds"])
    for point in range(0, len(payload["kind"]), 4):
        reply = handle_request({"type": "state", "run": payload["run"], "events": get_events_to(payload, point)})
        assert get_final_labels(reply["scene"]) == [payload["states"][state] for state in payload["nodes"][point]]
    assert "search is incomplete" in view.fallback_html


def test_static_output(vote):
    assert repr(vote) == f"GraphView('MajorityVote': {len(vote.payload['kind'])} configurations in 11 layers)"
    assert (
        "25 red or blue" in vote.fallback_html and "After 10 events: 2 red decided, 2 blue decided" in vote.transcript
    )
    data, _ = GraphView(explore(SYSTEMS["coordinator"]), "</script><i>")._repr_mimebundle_()
    assert 'data-widget="state_graph"' in data["text/html"] and "<i>" not in data["text/html"]


def test_rejects_non_graph():
    with pytest.raises(ProtocolError, match="graph must be a StateGraph"):
        GraphView(SYSTEMS["vote"])


NEVER_SENT = [["deliver", 0, 1, ["Voted", "red"]]]


@pytest.mark.parametrize("events", [None, 3, [3], [[]], [["propose"]], [["<b>", 0]], NEVER_SENT])
def test_rejects_invalid_events(vote, events):
    reply = handle_request({"type": "state", "run": vote.payload["run"], "events": events})
    assert reply.keys() == {"error"} and "\n" not in reply["error"] and len(reply["error"]) < 300


JSON = st.recursive(
    st.none() | st.booleans() | st.integers() | st.text(max_size=5),
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(st.text(max_size=5), inner, max_size=3),
    max_leaves=5,
)


@pytest.mark.ci
@given(run=JSON, events=JSON)
def test_state_request_handles_arbitrary_json(run, events):
    # A crash in the handler would add an "internal" key.
    assert handle_request({"type": "state", "run": run, "events": events}).keys() == {"error"}
