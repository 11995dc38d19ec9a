"""Text formatting helpers for captions."""

from collections.abc import Iterable
from unicodedata import bidirectional

from consensus_lab.model.text import join_words

BIDI_ISOLATES = "\u2068\u2069"  # Unicode FIRST STRONG ISOLATE and POP DIRECTIONAL ISOLATE


def get_field_verbs(field: str | None) -> tuple[str, str]:
    """Return the verbs for storing a value in `field` and for having stored it, e.g. ("votes", "voted")."""
    if field == "accepted":
        return "accepts", "accepted"
    return ("votes", "voted") if field in ("vote", "voted") else ("takes", "holds")


def isolate_bidi(name: str) -> str:
    """Wrap a right-to-left name in bidi isolates so that it does not reorder the surrounding text."""
    begin, end = BIDI_ISOLATES
    return begin + name + end if any(bidirectional(char) in ("R", "AL") for char in name) else name


def end_sentence(sentence: str) -> str:
    """Append a period unless the sentence ends with a punctuated quotation."""
    return sentence if sentence.endswith(("!”", "?”", ".”")) else sentence + "."


def join_phrases(phrases: Iterable[str]) -> str:
    """Join phrases into an English list with a serial comma."""
    return join_words(phrases, serial_comma=True)


def count_words(text: str) -> int:
    """Return the number of words in `text`."""
    return len(text.split())


def abbreviate(text: str) -> str:
    """Replace a long value label with "it"; the color swatch next to it identifies the value."""
    return text if len(text) <= 10 else "it"
