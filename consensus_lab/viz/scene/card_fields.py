"""Choose the fields that each node's card shows, unless a figure names them.

A class chooses its own with ``card_fields``. Otherwise a card is about the fields that tell the reader something, and
if there are too many, those that a violated property reads come first. The front end has the last word: it shows more
where it has room, and brings in a field when a step changes it.
"""

from collections.abc import Iterable
from typing import NamedTuple

from consensus_lab.model.node import Node
from consensus_lab.model.values.snapshots import strict_equal
from consensus_lab.viz.scene.types import PropertyStatus, Step
from consensus_lab.viz.scene.view_model import RunViewModel

MAX_CARD_FIELDS = 4


class CardFields(NamedTuple):
    """A scene's "shown" and "telling"."""

    shown: list[list[str]]
    telling: list[list[str] | None]


def select_card_fields(
    view_model: RunViewModel, steps: Iterable[Step], verdicts: Iterable[PropertyStatus]
) -> CardFields:
    """Return the fields for each node's card. Nodes of the same class have the same ones."""
    classes = view_model.system.classes
    changed: dict[type[Node], set[str]] = {cls: set() for cls in classes}
    for step in steps:
        for state in step.get("set", {}).values():
            changed[classes[step["node"]]].update(field.name for field in state["fields"])
    read: dict[type[Node], set[str]] = {cls: set() for cls in classes}
    for verdict in verdicts:
        if not verdict.get("quiet"):
            for node, name in verdict.get("reads", ()):
                read[classes[node]].add(name)

    cards = CardFields([], [])
    for node, cls in enumerate(classes):
        shown = view_model.get_card_fields(node)
        telling = None
        if shown is None:
            telling = _list_telling_fields(view_model, cls, changed[cls] | read[cls])
            first = sorted(telling, key=lambda name: name not in read[cls])[:MAX_CARD_FIELDS]
            shown = [name for name in telling if name in first]
        elif "card_fields" not in vars(cls):  # Its base class chose them before the property was written.
            shown += [name for name in view_model.defaults[cls] if name in read[cls] - {*shown, "role"}]
        cards.shown.append(shown)
        cards.telling.append(telling)
    return cards


def _list_telling_fields(view_model: RunViewModel, cls: type[Node], involved: set[str]) -> list[str]:
    """List the `involved` fields of a class in order, apart from the role, which the status shows.

    Nodes that don't decide also show the constants that tell them apart, such as the IDs that they elect.
    """
    names = [name for name in view_model.defaults[cls] if name in involved and name != "role"]
    if cls.decides:
        return names
    peers = [view_model.get_fields(0, node) for node, other in enumerate(view_model.system.classes) if other is cls]
    for name in view_model.defaults[cls]:
        if name not in involved and not all(strict_equal(peer[name], peers[0][name]) for peer in peers):
            names.append(name)
    return names
