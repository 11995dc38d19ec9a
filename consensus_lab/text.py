"""Format values, events and errors as the library's own captions and messages do."""

from consensus_lab.io.transcript import find_node_fields
from consensus_lab.model.errors import format_error
from consensus_lab.model.events import describe
from consensus_lab.model.text import (
    MANY_NODES,
    ONE_NODE,
    capitalize,
    format_count,
    humanize_class_name,
    join_words,
    short_repr,
    shorten,
    show,
    stable_repr,
)

__all__ = [
    "MANY_NODES", "ONE_NODE", "capitalize", "describe", "find_node_fields", "format_count", "format_error",
    "humanize_class_name", "join_words", "short_repr", "shorten", "show", "stable_repr",
]  # fmt: skip
