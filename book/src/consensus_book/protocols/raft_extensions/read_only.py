"""Apply a read that skips the log, and check that it really is one.

Only the leader sees such a command, and it keeps only the answer. If the command also changed the state, as taking a
letter out of a mailbox does, that change would be lost, and the next read would get the same letter.
"""

from collections import deque
from typing import Any

from consensus_lab import ProtocolError
from consensus_lab.model.values.decisions import is_equal
from consensus_lab.model.values.snapshots import build_set, copy_value
from consensus_lab.model.values.text import get_fields
from consensus_lab.protocols.state_machines import KeyValue, Machine, apply_to_copy


def apply_read(machine: Machine, state: object, command: object) -> object:
    """Return the answer to a read, or raise ProtocolError if it changes the state."""
    before = copy_value(state)
    after, answer = apply_to_copy(machine, before, command)
    forms = [before]
    if isinstance(machine, KeyValue) and isinstance(before, (tuple, list)):  # Any command turns its pairs into a set.
        forms.append(build_set(before))
    if not any(is_equal(_list_contents(after), _list_contents(form)) for form in forms):
        raise ProtocolError(
            f"a read that skips the log must leave the state unchanged, but {command!r:.80} changes it; "
            f"define {type(machine).__name__}.is_read_only(self, command), and return False for this command"
        )
    return answer


def _list_contents(value: Any) -> Any:
    """Return a state as nested lists, without the items that a defaultdict adds when a missing key is looked up."""
    if isinstance(value, (tuple, list, deque)):
        return [_list_contents(item) for item in value]
    if isinstance(value, dict):
        items = [(key, _list_contents(item)) for key, item in value.items()]
        factory = getattr(value, "default_factory", None)
        return [(key, item) for key, item in items if factory is None or item != _list_contents(factory())]
    if fields := get_fields(value):
        return [type(value), _list_contents(fields)]
    return value
