"""Text formatting helpers for captions."""

import re
from collections.abc import Callable, Iterable
from unicodedata import bidirectional

from consensus_lab.model.message import Message
from consensus_lab.model.text import join_words
from consensus_lab.model.values import Value, show

BIDI_ISOLATES = "\u2068\u2069"  # Unicode FIRST STRONG ISOLATE and POP DIRECTIONAL ISOLATE


def get_field_verbs(field: str | None) -> tuple[str, str]:
    """Return the verbs for storing a value in `field` and for having stored it, e.g. ("votes", "voted")."""
    if field == "accepted":
        return "accepts", "accepted"
    return ("votes", "voted") if field in ("vote", "voted") else ("takes", "holds")


def fill_template(message: Message, template: str, format_value: Callable[[Value], str] = show) -> str:
    """Format the message's `template` attribute with its fields; return "" if it is missing or invalid."""
    try:
        text = "" if template in message._fields else getattr(message, template)
        return text and text.format_map({name: format_value(getattr(message, name)) for name in message._fields})
    except (LookupError, AttributeError, ValueError):
        return ""


def isolate_bidi(name: str) -> str:
    """Wrap a right-to-left name in bidi isolates so that it does not reorder the surrounding text."""
    begin, end = BIDI_ISOLATES
    return begin + name + end if any(bidirectional(char) in ("R", "AL") for char in name) else name


def describe_choice(choice: Value) -> str:
    """Describe the outcome of a random choice."""
    return f"draws {show(choice)}"


def field_to_noun(name: str) -> str:
    """Return a noun for a field, e.g. "promise" for ``promised``."""
    return {"promised": "promise", "accepted": "last vote", "voted": "last vote", "voted_for": "vote"}.get(
        name, humanize_field(name)
    )


def end_sentence(sentence: str) -> str:
    """Append a period unless the sentence ends with a punctuated quotation."""
    return sentence if sentence.endswith(("!”", "?”", ".”")) else sentence + "."


def join_phrases(phrases: Iterable[str]) -> str:
    """Join phrases into an English list with a serial comma."""
    return join_words(phrases, serial_comma=True)


def abbreviate(text: str) -> str:
    """Replace a long value label with "it"; the color swatch next to it identifies the value."""
    return text if len(text) <= 10 else "it"


def format_machine_state(value: Value) -> str:
    """Format the state of a state machine, showing a set of pairs as a map.

    >>> format_machine_state(frozenset({(7, "canceled"), (8, "canceled")}))
    '7 = canceled, 8 = canceled'
    """
    if isinstance(value, frozenset) and all(isinstance(pair, tuple) and len(pair) == 2 for pair in value):
        return ", ".join(sorted(f"{show(key)} = {show(item)}" for key, item in value)) or "empty"
    return show(value)


def humanize_field(name: str) -> str:
    """Convert a snake_case field name to words."""
    return name.replace("_", " ")


def humanize_class_name(name: str) -> str:
    """Convert a CamelCase name to sentence case.

    >>> humanize_class_name("ElectionSafety")
    'Election safety'
    """
    return re.sub("(?<=[a-z])[A-Z](?=[a-z])", lambda match: f" {match[0].lower()}", name)
