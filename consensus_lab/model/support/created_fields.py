"""Find the fields that a protocol assigns in ``__init__`` or ``start`` without declaring them.

A local state is a tuple of field values, so a class must know all its fields before a run begins. A new system
therefore runs those two methods on nodes that are then thrown away, and adds what they assign to the class.
"""

# This module is part of the implementation of Node.
# pyright: reportPrivateUsage=false

import operator
from collections.abc import Sequence
from functools import cached_property
from itertools import repeat
from typing import Any

from consensus_lab.model.errors import INTERRUPTS
from consensus_lab.model.local_state import LocalState
from consensus_lab.model.node import MAX_CHOICES, Node, can_create_fields, require_fields
from consensus_lab.model.support.output import CapturedOutput, ignore_breakpoints
from consensus_lab.model.values import thaw
from consensus_lab.model.values.purity import Guard


def add_created_fields(classes: Sequence[type[Node]], servers: range) -> None:
    """Add to each class the fields that it creates at its place in a system; raise ProtocolError if one is missing."""
    for cls in filter(can_create_fields, dict.fromkeys(classes)):
        places = [(i, servers, len(classes)) for i, other in enumerate(classes) if other is cls]
        if untried := [place for place in places if place not in cls._scanned_for]:
            guard = Guard([cls])
            # Either branch of a choice may create a field, so try the first option of each, and then the last.
            if all(all([_try_setup(cls, place, option, guard) for option in (0, -1)]) for place in untried):
                require_fields(cls)
                cls._scanned_for.update(untried)


def _try_setup(cls: type[Node], place: tuple[int, range, int], option: int, guard: Guard) -> bool:
    """Add the fields that one node creates. Return False if its code fails, which the real call will report."""
    (node_id, servers, n), picks = place, repeat(option, MAX_CHOICES)
    local = LocalState.create(cls._read_defaults(), (), ())
    node: Any = cls._instantiate(node_id, servers, range(n), local, lambda items: items[next(picks)], operator.call)
    node.send = node.broadcast = _discard
    attributes: dict[str, object] = node.__dict__
    arguments, keywords = thaw(cls.init_arguments)
    after_init, is_successful = None, True
    try:
        with CapturedOutput(), ignore_breakpoints(), guard:
            node.__init__(*arguments, **keywords)
            after_init = set(attributes)
            node._call_handler("start")
    except INTERRUPTS:
        raise
    except BaseException:
        is_successful = False
    names = [name for name, value in attributes.items() if name not in cls._attribute_names and value is not _discard]
    if names := [name for name in names if not isinstance(getattr(cls, name, None), cached_property)]:
        cls._add_fields(names)
        cls.created_in_start |= set(names).difference(after_init or names)
    return is_successful


def _discard(*arguments: object, **keywords: object) -> None:
    pass
