"""Small pieces of English for captions and alt text: verbs, lists and numbers."""

from collections.abc import Iterable
from typing import NamedTuple
from unicodedata import bidirectional

from consensus_lab.model.values.text import escape_controls, join_words

FIRST_STRONG_ISOLATE = "\u2068"
POP_DIRECTIONAL_ISOLATE = "\u2069"
MAX_QUOTED_VALUE = 80  # characters, in a sentence
MAX_OUTPUT_LINES = 3  # of what one step prints
MAX_OUTPUT = 160  # characters, in all of those lines
NUMBERS = "zero", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"


class FieldVerbs(NamedTuple):
    """The verbs for a node and the value in one of its fields."""

    action: str  # for storing the value, as in "A votes red"
    state: str  # for having stored it, as in "voted red"


def get_field_verbs(field: str | None) -> FieldVerbs:
    """Return the verbs that suit the name of a field."""
    if field == "accepted":
        return FieldVerbs("accepts", "accepted")
    if field in ("vote", "voted"):
        return FieldVerbs("votes", "voted")
    return FieldVerbs("takes", "holds")


def isolate_bidi(name: str) -> str:
    """Wrap a right-to-left name in bidi isolates so that it does not reorder the surrounding text."""
    if any(bidirectional(char) in ("R", "AL") for char in name):
        return FIRST_STRONG_ISOLATE + name + POP_DIRECTIONAL_ISOLATE
    return name


def join_phrases(phrases: Iterable[str]) -> str:
    """Join phrases into an English list with a serial comma."""
    return join_words(phrases, serial_comma=True)


def spell(number: int) -> str:
    """Return a count as a word, or in digits from 10 on."""
    return NUMBERS[number] if number < len(NUMBERS) else str(number)


def format_float(number: float) -> str:
    """Round a number to six decimal places, or to six significant digits if it is less than one."""
    return str(round(number, 6) if abs(number) >= 1 else float(f"{number:.6g}"))


def shorten_output(output: str) -> list[str]:
    r"""Return the first lines of what a step printed, without blank ones, and escaped. An ellipsis marks a cut.

    >>> shorten_output("one\n\n  two\nthree\nfour\n")
    ['one', 'two', 'three…']
    """
    lines = [escape_controls(" ".join(line.split())) for line in output.splitlines() if line.strip()]
    text = "\n".join(lines[:MAX_OUTPUT_LINES])
    if len(lines) > MAX_OUTPUT_LINES:
        text += "…"
    return shorten(text, MAX_OUTPUT).splitlines()


def shorten(text: str, limit: int | None = MAX_QUOTED_VALUE) -> str:
    """Cut a text that has more than `limit` characters, and end it with an ellipsis."""
    return text if limit is None or len(text) <= limit else text[: limit - 1] + "…"
