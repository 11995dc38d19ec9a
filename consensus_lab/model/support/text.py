"""Text formatting helpers."""

from collections.abc import Iterable


def join_words(words: Iterable[str], *, serial_comma: bool = False) -> str:
    """Join one or more words or phrases into an English list.

    With `serial_comma`, "and" follows a comma if there are three or more items or the first item is itself a list.

    >>> join_words("ABC"), join_words("ABC", serial_comma=True)
    ('A, B and C', 'A, B, and C')
    """
    *leading, last = words
    if not leading:
        return last
    head = ", ".join(leading)
    comma = "," if serial_comma and (", " in head or " and " in head) else ""
    return f"{head}{comma} and {last}"


def format_count(count: int, noun: str, plural: str | None = None) -> str:
    """Format a count with its noun, such as "1 event" or "2,000 events"."""
    return f"{count:,} {noun if count == 1 else plural or noun + 's'}"


def capitalize(text: str) -> str:
    """Uppercase the first character, leaving the rest unchanged (unlike `str.capitalize`)."""
    return text[:1].upper() + text[1:]
