"""A widget that draws a state graph, colored by valency."""

import json
from typing import Any

import consensus_lab.widgets.graph_requests  # noqa: F401  registers the widget's requests
from consensus_lab.checker.state_graph import StateGraph
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.events import Event
from consensus_lab.model.node import Node
from consensus_lab.model.run import Run
from consensus_lab.model.system import System
from consensus_lab.model.text import format_count
from consensus_lab.user_code import collect_source
from consensus_lab.viz.figures.graph_picture import draw_graph_map
from consensus_lab.viz.figures.picture import Picture
from consensus_lab.viz.scene.graph_map import Category, GraphMap, describe_category, label_category
from consensus_lab.viz.scene.scene import build_scene
from consensus_lab.widgets.base import BaseWidget

MAX_CONFIGURATIONS = 100_000
MAX_RECORDED_RUNS = 6  # these play without Python


class GraphView(BaseWidget):
    """An interactive state graph, with configurations layered by their distance from the initial one.

    Up to 3,000 configurations are drawn individually. Larger graphs are grouped by layer and valency.

    Parameters
    ----------
    graph : StateGraph
        The result of `explore`, with at most 100,000 configurations.
    title : str
        The heading of the graph. Defaults to the protocol's name.

    Examples
    --------
    >>> from consensus_lab import System, explore
    >>> from consensus_lab.protocols import Coordinator
    >>> GraphView(explore(System(Coordinator, n=3, proposals={1: "red", 2: "blue"})))
    GraphView('Coordinator': 18 configurations in 6 layers)
    """

    kind, heading = "state_graph", "Text description"

    def __init__(self, graph: StateGraph, title: str = "") -> None:
        if not isinstance(graph, StateGraph):
            raise ProtocolError(f"graph must be a StateGraph, got {graph!r:.80}; pass the result of explore(system)")
        if len(graph) > MAX_CONFIGURATIONS:
            raise ProtocolError(
                f"{len(graph):,} configurations are too many to draw; the limit is {MAX_CONFIGURATIONS:,}"
            )
        classes = self._classes = list(dict.fromkeys(graph.system.classes))
        title = title or " and ".join(cls.__name__ for cls in classes)
        graph_map = GraphMap(graph)
        payload = _build_payload(graph_map, title)
        source = collect_source(classes)
        size = f"{format_count(len(graph), 'configuration')} in {format_count(len(graph_map.layers), 'layer')}"
        self._repr = f"GraphView({title!r}: {size})"
        super().__init__(payload=payload | ({"source": source} if source else {}))

    def __repr__(self) -> str:
        return self._repr

    @property
    def picture(self) -> Picture:
        """A static picture of the whole graph."""
        return draw_graph_map(self.payload)

    @property
    def transcript(self) -> str:
        """The number of configurations of each category in each layer."""
        payload, lines, start = self.payload, [self.payload["caption"]], 0
        for depth, size in enumerate(payload["layers"]):
            counts = [0] * len(payload["kinds"])
            for index in range(start, start + size):
                counts[payload["kind"][index]] += payload["count"][index] if payload["count"] else 1
            start += size
            summary = ", ".join(f"{n:,} {kind['label']}" for n, kind in zip(counts, payload["kinds"]) if n)
            lines.append(f"After {format_count(depth, 'event')}: {summary}")
        return "\n".join(lines)

    @property
    def protocols(self) -> list[type[Node]]:
        return self._classes


class _InternTable:
    """Assigns consecutive indices to distinct JSON values."""

    def __init__(self) -> None:
        self.items, self._indices = [], {}

    def __call__(self, item: object) -> int:
        key = json.dumps(item)
        if key not in self._indices:
            self._indices[key] = len(self.items)
            self.items.append(item)
        return self._indices[key]


def _build_payload(graph_map: GraphMap, title: str) -> dict[str, Any]:
    """Convert a graph map to the JSON format described in viz/scene/README.md."""
    system, representatives = graph_map.system, [numbers[0] for numbers in graph_map.points]
    states, labels, rows = _InternTable(), _InternTable(), _InternTable()
    nodes = [[states(label) for label in graph_map.vertices[number].node_labels] for number in representatives]
    edges = [
        [part for to, text in steps.items() for part in (to - index, labels(text))]
        for index, steps in enumerate(graph_map.edges)
    ]
    recorded = _select_paths(graph_map)
    paths = [*map(graph_map.find_path, representatives), *recorded]
    tree = list(dict.fromkeys([*representatives, *(number for path in paths for number in path)]))
    position = {number: index for index, number in enumerate(tree)}
    parent_links = [-1, -1]  # the root has no parent or event
    for number in tree[1:]:
        vertex = graph_map.vertices[number]
        assert vertex.parent is not None and vertex.event is not None
        parent_links += [position[vertex.parent], rows(_encode_event(system, vertex.event))]
    return {
        "version": 1,
        "title": title,
        "caption": graph_map.describe(),
        "names": list(system.names),
        "values": [[text, slot] for text, slot in graph_map.slots.items()],
        "kinds": [_encode_category(graph_map, kind) for kind in graph_map.categories],
        "layers": graph_map.layers,
        "kind": [graph_map.categories.index(graph_map.get_category(index)) for index in range(len(representatives))],
        "count": [len(numbers) for numbers in graph_map.points] if graph_map.collapsed else None,
        "two_way": [list(item) for item in graph_map.decision_captions.items()],
        "states": states.items,
        "nodes": nodes,
        "labels": labels.items,
        "edges": edges,
        "rows": rows.items,
        "tree": parent_links,
        "inside": [graph_map.point_of[number] for number in tree[len(representatives) :]],
        "run": Run(system).to_object(),
        "recorded": [
            {"passes": [position[number] for number in path], "scene": build_scene(graph_map.build_run(path), title)}
            for path in recorded
        ],
    }


def _encode_category(graph_map: GraphMap, category: Category) -> dict[str, Any]:
    return {
        "valency": None if category.valency is None else list(category.valency),
        "decided": list(category.decided),
        "sign": "ne" if len(category.decided) > 1 else "none" if category.stuck else "",
        "label": label_category(category),
        "caption": describe_category(category),
        "count": graph_map.count(category),
    }


def _encode_event(system: System, event: Event) -> list[Any]:
    """Serialize an event as in a saved run, but without its timestamp."""
    ((kind, _, *rest),) = Run(system, [event]).to_object()["events"]
    return [kind, *rest]


def _select_paths(graph_map: GraphMap) -> list[list[int]]:
    """Choose a path to each category to record, preferring terminal configurations."""
    paths = []
    for category in graph_map.categories:
        numbers = [number for number, vertex in enumerate(graph_map.vertices) if vertex.category == category]
        terminals = [number for number in numbers if not graph_map.vertices[number].successors]
        paths.append(graph_map.find_path((terminals or numbers)[0]))
    paths = [path for path in paths if not any(path == other[: len(path)] for other in paths if other is not path)]
    return paths[:MAX_RECORDED_RUNS]
