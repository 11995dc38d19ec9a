"""Parse the property expression that the user types in the playground."""

import linecache
from typing import Any

from consensus_book.grading.submission import SubmissionError
from consensus_lab import Property, always, at_most_one, leads_to, never, sometimes
from consensus_lab.model.errors import format_error

FILENAME = "<your property>"
MAX_LENGTH = 1_000  # characters
CONSTRUCTORS = {function.__name__: function for function in (always, never, sometimes, at_most_one, leads_to)}
EXAMPLE = "never(lambda c: len(c.decisions) == 2)"


def parse_properties(text: object, namespace: dict[str, Any]) -> tuple[Property, ...]:
    """Evaluate comma-separated property expressions in `namespace`, raising `SubmissionError` if they are invalid.

    >>> [prop.name for prop in parse_properties("never(lambda c: c.crashed)", {})]
    ['never c.crashed']
    """
    if not isinstance(text, str) or len(text) > MAX_LENGTH:
        raise SubmissionError(f"The property must be a string of at most {MAX_LENGTH:,} characters.")
    text = text.strip()
    if not text:
        return ()
    linecache.cache[FILENAME] = len(text), None, [text], FILENAME  # properties are named after their source
    try:
        result = eval(compile(text, FILENAME, "eval", dont_inherit=True), {**CONSTRUCTORS, **namespace})
    except KeyboardInterrupt:
        raise
    except SyntaxError as error:
        raise SubmissionError(
            f"Your property is not valid Python: {error.msg}. Write something like {EXAMPLE}."
        ) from None
    except BaseException as error:  # user code can raise anything
        raise SubmissionError(f"Your property: {format_error(error)}") from None
    result = result if isinstance(result, tuple) else (result,)
    if not all(isinstance(prop, Property) for prop in result):
        raise SubmissionError(f"This is not a property. Use one of {', '.join(CONSTRUCTORS)}, such as {EXAMPLE}.")
    return result
