"""Parse the playground's "Custom property" field, and recognize the errors that belong to it.

The field holds Python expressions such as ``never(lambda c: c.crashed)``. They are evaluated among the globals of the
reader's code, with the same trust as that code.
"""

import linecache
from collections.abc import Sequence
from typing import Any

from consensus_book.grading.error_lines import list_calls
from consensus_book.grading.submission import PROPERTY_FILE, SUBMISSION_FILE, SubmissionError
from consensus_lab import Property, ProtocolError, always, at_most_one, every_step, leads_to, never, sometimes
from consensus_lab.model.errors import format_error
from consensus_lab.model.properties.definitions import require_properties

MAX_LENGTH = 1_000  # characters
CONSTRUCTORS = {
    function.__name__: function for function in (always, never, sometimes, at_most_one, leads_to, every_step)
}
EXAMPLE = "never(lambda c: len(c.decisions) == 2)"


class PropertyError(SubmissionError):
    """A mistake in the field, and so in no line of the code."""

    def __init__(self, why: str) -> None:
        super().__init__(why, headline="Error in Custom property")


def parse_properties(text: object, namespace: dict[str, Any]) -> tuple[Property, ...]:
    """Evaluate comma-separated property expressions in `namespace`, raising `PropertyError` if they are invalid.

    >>> [prop.name for prop in parse_properties("never(lambda c: c.crashed)", {})]
    ['never c.crashed']
    """
    if not isinstance(text, str) or len(text) > MAX_LENGTH:
        raise PropertyError(f"The property must be a string of at most {MAX_LENGTH:,} characters.")
    text = text.strip()
    if not text:
        return ()
    value = _evaluate(text, namespace)
    properties = value if isinstance(value, tuple) else (value,)
    if not all(isinstance(prop, Property) for prop in properties):
        raise PropertyError(f"This is not a property. Use one of {', '.join(CONSTRUCTORS)}, such as {EXAMPLE}.")
    try:
        return require_properties(properties)
    except ProtocolError as error:
        raise PropertyError(f"Your {error}") from None


def is_property_error(error: BaseException, typed: Sequence[Property]) -> bool:
    """Return whether a check failed in one of the field's properties, other than in a function of the reader's code."""
    if list_calls(error, SUBMISSION_FILE):
        return False
    # A condition that can't be called has no frame, but the library starts the error of a property with its name.
    prefixes = tuple(f"{prop.name}: " for prop in typed)
    is_named = any(str(cause).startswith(prefixes) for cause in (error, error.__cause__))
    return is_named or bool(list_calls(error, PROPERTY_FILE))


def _evaluate(text: str, namespace: dict[str, Any]) -> Any:
    # A property takes its name from the source of its lambda, as in "never c.crashed". This text is in no file, so put
    # it in `linecache`, whose entries are (size, mtime, lines, file name).
    linecache.cache[PROPERTY_FILE] = len(text), None, [text], PROPERTY_FILE
    try:
        expression = compile(text, PROPERTY_FILE, "eval", dont_inherit=True)
        return eval(expression, CONSTRUCTORS | namespace)
    except KeyboardInterrupt:
        raise
    except SyntaxError as error:
        why = f"Your property is not valid Python: {error.msg}. Write something like {EXAMPLE}."
        raise PropertyError(why) from None
    except BaseException as error:  # user code can raise anything
        raise PropertyError(f"Your property: {format_error(error)}") from None
