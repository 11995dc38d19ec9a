"""Compute a deterministic layered layout of a state graph.

Configurations are layered by distance from the start and colored by valency (Fischer, Lynch and Paterson, 1985,
section 3, https://doi.org/10.1145/3149.214121). Within a layer, those univalent for the first value go on the left,
bivalent and stuck ones in the middle, and other univalent ones on the right. The barycenter heuristic then reduces
edge crossings within each group.
"""

from collections import Counter
from collections.abc import Hashable, Iterable, Sequence
from statistics import fmean
from typing import NamedTuple

from consensus_lab.checker.state_graph import StateGraph
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.events import Event, describe
from consensus_lab.model.ordering import Value
from consensus_lab.model.run import Run
from consensus_lab.model.text import capitalize, format_count, show
from consensus_lab.viz.scene.appearance import NodeState
from consensus_lab.viz.scene.phrases import get_field_verbs, join_phrases
from consensus_lab.viz.scene.value_labels import assign_color_slots
from consensus_lab.viz.scene.view_model import RunViewModel

MAX_POINTS = 3_000  # larger graphs are collapsed to one point per layer and category
SWEEPS = 8  # passes of the barycenter heuristic


class Category(NamedTuple):
    """A class of configurations that share a color and a legend entry."""

    valency: tuple[str, ...] | None  # None if the search was too incomplete to determine it
    decided: tuple[str, ...]
    stuck: bool  # some live node can never decide


class Vertex(NamedTuple):
    """A configuration and its position in the shortest-path tree."""

    parent: int | None
    event: Event | None
    depth: int
    node_labels: tuple[str, ...]
    category: Category
    successors: dict[int, Event]


class GraphMap:
    """The layout of a state graph.

    Attributes
    ----------
    slots : dict
        The palette slot of each value label.
    vertices : list of Vertex
        One per configuration.
    points : list of list of int
        The vertices that each drawn point represents, layer by layer and left to right.
    layers : list of int
        The number of points at each depth.
    categories : list of Category
        The categories that occur, largest valency first.
    edges : list of dict
        The labels of each point's outgoing edges, keyed by target point.
    decision_captions : dict
        A caption for each point at which one node's next step determines the outcome. Empty if the graph is collapsed.
    """

    def __init__(self, graph: StateGraph) -> None:
        self.graph, self.system = graph, graph.system
        self._view_model = RunViewModel(Run(self.system))
        self.vertices = self._build_vertices()
        self.collapsed = len(self.vertices) > MAX_POINTS
        decided = (text for vertex in self.vertices for text in vertex.category.decided)
        self.slots = assign_color_slots(list(dict.fromkeys([*map(show, self.system.proposals.values()), *decided])))
        self.categories = sorted({vertex.category for vertex in self.vertices}, key=self._rank)
        self.points, self.layers = self._lay_out()
        self.point_of = {number: point for point, numbers in enumerate(self.points) for number in numbers}
        self.edges = list(map(self._label_edges, self.points))
        self.decision_captions = {} if self.collapsed else self._describe_decision_steps()

    def get_category(self, point: int) -> Category:
        """Return the category of a point."""
        return self.vertices[self.points[point][0]].category

    def find_path(self, number: int) -> list[int]:
        """Return the vertices on a shortest path from the start to vertex `number`."""
        path = [number]
        while (parent := self.vertices[path[-1]].parent) is not None:
            path.append(parent)
        return path[::-1]

    def build_run(self, path: Sequence[int]) -> Run:
        """Build the run that follows a path of vertices."""
        return Run(self.system, [event for number in path if (event := self.vertices[number].event) is not None])

    def _build_vertices(self) -> list[Vertex]:
        vertices, eventual = [], [prop for prop in self.graph.properties if prop.eventual]
        for parent, event, configuration, steps in self.graph.spanning_tree():
            depth = 0 if parent is None else vertices[parent].depth + 1
            decided = self._sort_labels(value for i in self.system.nodes for value in configuration.decided_values(i))
            valency = self._find_valency(configuration)
            is_terminal = steps == {}
            steps = steps or {}
            stuck = valency == () or is_terminal and any(prop.check(configuration) for prop in eventual)
            steps.pop(len(vertices), None)  # ignore self-loops
            node_labels = tuple(self._describe_node(configuration, i) for i in self.system.nodes)
            vertices.append(Vertex(parent, event, depth, node_labels, Category(valency, decided, stuck), steps))
        return vertices

    def _find_valency(self, configuration: Configuration) -> tuple[str, ...] | None:
        try:
            return self._sort_labels(self.graph.valency(configuration))
        except ProtocolError:  # the search is incomplete
            return None

    def _sort_labels(self, values: Iterable[Value]) -> tuple[str, ...]:
        """Return value labels with the proposals first, in proposer order."""
        texts = set(map(show, values))
        planned = [text for text in dict.fromkeys(map(show, self.system.proposals.values())) if text in texts]
        return (*planned, *sorted(texts.difference(planned)))

    def _describe_node(self, configuration: Configuration, node: int) -> str:
        names = self._view_model.defaults[self.system.classes[node]]
        state, is_down = NodeState.read(configuration, node, names), node in configuration.crashed
        decided = ["decided " + ", then ".join(map(show, state.decisions))] if state.decisions else []
        if decided or is_down:
            return ", then ".join([*decided, *["crashed"] * is_down])
        if held := self._view_model.find_appearance(node, state).held:
            return f"{get_field_verbs(held.field)[1]} {held.label}"
        return "undecided" if self.system.classes[node].decides else "empty"

    def _rank(self, category: Category) -> tuple[bool, int, list[int], int, list[int], bool]:
        valency = category.valency or ()
        slots = [[self.slots[text] for text in texts] for texts in (valency, category.decided)]
        return category.valency is None, -len(valency), slots[0], len(category.decided), slots[1], category.stuck

    def _lay_out(self) -> tuple[list[list[int]], list[int]]:
        groups = {}
        for number, vertex in enumerate(self.vertices):
            groups.setdefault((vertex.depth, vertex.category) if self.collapsed else number, []).append(number)
        group_of = {number: key for key, numbers in groups.items() for number in numbers}
        neighbors = {key: ({}, {}) for key in groups}  # (predecessors, successors), as ordered sets
        for number, vertex in enumerate(self.vertices):
            for target in vertex.successors:
                neighbors[group_of[number]][1][group_of[target]] = neighbors[group_of[target]][0][group_of[number]] = (
                    None
                )
        layers = [[] for _ in range(self.vertices[-1].depth + 1)]
        for key, (number, *_) in groups.items():
            layers[self.vertices[number].depth].append(key)
        side = {key: self._choose_side(self.vertices[numbers[0]].category) for key, numbers in groups.items()}
        first, positions = {key: numbers[0] for key, numbers in groups.items()}, {}
        for sweep in range(SWEEPS):
            forward = sweep % 2 == 0
            for layer in layers if forward else layers[::-1]:
                barycenters = {
                    key: self._compute_barycenter(neighbors[key][not forward], positions, positions.get(key, 0))
                    for key in layer
                }
                layer.sort(key=lambda key: (side[key], barycenters[key], first[key]))
                positions |= {key: (index + 0.5) / len(layer) for index, key in enumerate(layer)}
        return [groups[key] for layer in layers for key in layer], list(map(len, layers))

    def _choose_side(self, category: Category) -> int:
        """Return the category's horizontal rank within a layer, 0 being leftmost."""
        if category.valency is None or len(category.valency) != 1 or category.stuck:
            return 1
        slot = self.slots[category.valency[0]]
        return slot + 1 if slot else 0

    @staticmethod
    def _compute_barycenter(neighbors: Iterable[Hashable], positions: dict[Hashable, float], default: float) -> float:
        placed = [positions[other] for other in neighbors if other in positions]
        return fmean(placed) if placed else default  # sum() rounds differently before Python 3.12

    def _label_edges(self, numbers: list[int]) -> dict[int, str]:
        """Label the edges that leave the given vertices, keyed by target point."""
        steps = [
            (self.point_of[target], event) for n in numbers for target, event in self.vertices[n].successors.items()
        ]
        if not self.collapsed:
            return {target: describe(event, self.system.names) for target, event in steps}
        counts = Counter(target for target, _ in steps)
        source = self.point_of[numbers[0]]
        return {target: format_count(count, "step") for target, count in counts.items() if target != source}

    def _describe_decision_steps(self) -> dict[int, str]:
        steps = {step.configuration: step for step in self.graph.two_way_steps()}
        captions = {}
        for number, configuration in enumerate(self.graph):
            if configuration in steps:
                captions[self.point_of[number]] = f"{steps[configuration]}."
        return dict(sorted(captions.items()))

    def count(self, category: Category) -> int:
        """Count the configurations in a category."""
        return sum(vertex.category == category for vertex in self.vertices)

    def describe(self) -> str:
        """Summarize the graph in a few sentences."""
        sentences = [f"{format_count(len(self.vertices), 'configuration')} of {self.system}."]
        if not self.graph.complete:
            sentences.append("The search is incomplete.")
        if self.collapsed:
            sentences.append(
                "There are too many to draw individually, so configurations with the same depth and the same "
                f"possible outcomes are grouped into {len(self.points)} circles."
            )
        sentences.append(
            join_phrases([f"{self.count(category):,} {label_category(category)}" for category in self.categories]) + "."
        )
        if self.decision_captions:
            sentences.append(f"In {len(self.decision_captions)} of them, one node’s next step determines the outcome.")
        return " ".join(sentences)


def label_category(category: Category) -> str:
    """Return the legend label of a category."""
    valency, decided = category.valency, category.decided
    if len(decided) > 1:
        return f"{join_phrases(decided)} decided"
    if valency is None:
        return f"{decided[0]} decided, rest unknown" if decided else "unknown"
    if category.stuck:
        return f"stuck, {decided[0]} decided" if decided else "stuck"
    alternatives = [text for text in valency if text not in decided]
    if decided:
        return f"{decided[0]} decided" + (f", {' or '.join(alternatives)} possible" if alternatives else "")
    return f"only {valency[0]}" if len(valency) == 1 else " or ".join(valency)


def describe_category(category: Category) -> str:
    """Describe a category in one sentence."""
    valency, decided = category.valency, category.decided
    if len(decided) > 1:
        return f"{capitalize(join_phrases(decided))} have been decided, so Agreement is violated."
    if valency is None:
        return "The possible outcomes are unknown (search incomplete)."
    if category.stuck:
        return f"Stuck: {'one node has decided, another never will' if decided else 'nothing can be decided anymore'}."
    alternatives = [text for text in valency if text not in decided]
    if decided:
        return f"It ends in {decided[0]}" + (
            f", and perhaps in {' or '.join(alternatives)} too." if alternatives else "."
        )
    return (
        f"It can only end in {valency[0]}." if len(valency) == 1 else f"It can still end in {' or in '.join(valency)}."
    )
