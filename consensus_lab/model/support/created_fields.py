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

FIRST, LAST = 0, -1  # either branch of a `choose` may create a field, so both of these options are tried


def add_created_fields(classes: Sequence[type[Node]], servers: range) -> None:
    """Add the fields that each node of a system creates to its class, given every node's class.

    `servers` holds the IDs of the nodes that aren't clients, which a handler sees as ``self.nodes``.

    Raise ProtocolError if a name that a class annotates or lists in `durable` still isn't a field.
    """
    for cls in filter(can_create_fields, dict.fromkeys(classes)):
        # What a node assigns can depend on its ID and on the size of the system, so each combination is tried once.
        places = [(node_id, servers, len(classes)) for node_id, other in enumerate(classes) if other is cls]
        if cls._scanned_for.issuperset(places):
            continue
        guard = Guard([cls])
        for place in places:
            succeeded = [_try_setup(_create_node(cls, *place, option), guard) for option in (FIRST, LAST)]
            if not all(succeeded):
                break  # the real call will fail too, and report it properly
        else:
            require_fields(cls)
            cls._scanned_for.update(places)


def _create_node(cls: type[Node], node_id: int, servers: range, n: int, option: int) -> Node:
    """Return a node that sends nothing, and whose `choose` always returns the option at one index."""
    indices = repeat(option, MAX_CHOICES)  # so that choosing in an endless loop fails
    defaults = LocalState.create(cls._read_defaults(), decisions=(), timers=())
    node: Any = cls._instantiate(
        node_id,
        nodes=servers,
        addresses=range(n),  # the IDs that it may send to
        local=defaults,
        choose=lambda options: options[next(indices)],
        invoke=operator.call,  # call handlers directly, without tracing them
    )
    node.send = node.broadcast = _discard
    return node


def _try_setup(node: Any, guard: Guard) -> bool:
    """Run a node's ``__init__`` and `start`, add what they assign to its class, and return whether they succeeded."""
    cls: type[Node] = node.__class__
    arguments, keywords = thaw(cls.init_arguments)
    from_init, has_succeeded = None, True
    try:
        with CapturedOutput(), ignore_breakpoints(), guard:
            node.__init__(*arguments, **keywords)
            from_init = _list_new_attributes(node)
            node._call_handler("start")
    except INTERRUPTS:
        raise
    except BaseException:
        has_succeeded = False
    if names := _list_new_attributes(node):
        cls._add_fields(names)
        if from_init is not None:  # `start` ran
            # These have no default, so a crash must reset them to what `start` gave them.
            cls.created_in_start |= set(names) - set(from_init)
    return has_succeeded


def _list_new_attributes(node: Node) -> list[str]:
    """Return the attributes that a node's own code has assigned, and that aren't fields yet."""
    cls = type(node)
    names = [name for name, value in vars(node).items() if name not in cls._attribute_names and value is not _discard]
    # A cached property would go stale as a field. Leaving it out makes the real call reject it, with that advice.
    return [name for name in names if not isinstance(getattr(cls, name, None), cached_property)]


def _discard(*arguments: object, **keywords: object) -> None:
    pass
