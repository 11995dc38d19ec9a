"""The values in fields and messages: `snapshots` copies them, `ordering` sorts them, and `text` prints them.

A *snapshot* is a hashable copy of a value. `snapshots.freeze` makes one, and `snapshots.thaw` turns it back into a
value. `decisions` says when two decided values are the same, and `node_ids` which integers are nodes.
"""

from typing import Any

Value = Any  # anything in a field, a message or a proposal
