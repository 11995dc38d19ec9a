"""Parse the playground's "Custom property" field.

The field holds Python expressions such as ``never(lambda c: c.crashed)``. They are evaluated among the globals of the
reader's code, with the same trust as that code.
"""

import linecache
from typing import Any

from consensus_book.grading.submission import PROPERTY_FILE, SubmissionError
from consensus_lab import Property, always, at_most_one, every_step, leads_to, never, sometimes
from consensus_lab.model.errors import format_error

MAX_LENGTH = 1_000  # characters
CONSTRUCTORS = {
    function.__name__: function for function in (always, never, sometimes, at_most_one, leads_to, every_step)
}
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
    value = _evaluate(text, namespace)
    properties = value if isinstance(value, tuple) else (value,)
    if not all(isinstance(prop, Property) for prop in properties):
        raise SubmissionError(f"This is not a property. Use one of {', '.join(CONSTRUCTORS)}, such as {EXAMPLE}.")
    return properties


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
        raise SubmissionError(why) from None
    except BaseException as error:  # user code can raise anything
        raise SubmissionError(f"Your property: {format_error(error)}") from None
