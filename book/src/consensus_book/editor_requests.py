"""Handle the editor's two requests, "check" and "with". ``web/book/requests.md`` describes them.

Each names an exercise, a listing or the playground. This module finds it in the catalog, and leaves the grading to
`consensus_book.grading.editor`, which knows nothing about the book's contents.

The code always comes from the reader's own editor, never from a link or a file, and it is not sandboxed.
"""

from consensus_book.catalog import CATALOG, LISTINGS
from consensus_book.grading.editor.checking import check_code, read_check_request, read_code
from consensus_book.grading.editor.payload import CheckReply, ProgressReply
from consensus_book.grading.editor.targets import PLAYGROUND, ExerciseTarget, ListingTarget, PlaygroundTarget, Target
from consensus_book.grading.submission import SubmissionError
from consensus_lab import ProtocolError
from consensus_lab.model.node import is_protocol, split_arguments
from consensus_lab.widgets.requests.dispatch import Context, Reply, Request, dispatch, handler


@handler("check")
def handle_check(request: Request, _context: Context) -> CheckReply | ProgressReply:
    """Grade the code in an editor, or report the error that it raised."""
    name = request.get("exercise")
    if not isinstance(name, str) or name not in (PLAYGROUND, *CATALOG, *LISTINGS):
        raise ProtocolError(f"unknown exercise {name!r}")
    return check_code(find_target(name), read_check_request(request))


@handler("with")
def handle_with(request: Request, _context: Context) -> Reply:
    """Handle a nested request, such as a fork of a counterexample, with the protocols that an editor's code defines."""
    nested = request.get("request")
    if isinstance(nested, dict) and nested.get("type") == "with":
        raise ProtocolError('"with" requests cannot be nested')
    target = find_target(str(request.get("exercise")))
    code = read_code(request, "code")
    try:
        namespace = target.load(code).namespace
        properties = target.list_fork_properties(code, request.get("property", ""))
    except SubmissionError as error:
        raise ProtocolError(f"{error.headline}. {error.why}") from None
    protocols = [value for value in namespace.values() if is_protocol(value)]
    # The namespace has the starter's classes as well as the reader's. If two have the same name, the lookup uses the
    # later one, so sort the reader's own (for which the key is True) to the end.
    protocols.sort(key=lambda cls: cls.__module__ == namespace["__name__"])
    if system := target.find_system(code):  # Its classes may have no global name.
        protocols += [split_arguments(cls)[0] for cls in system.classes]
    return dispatch(nested, Context(protocols, properties))


def find_target(name: str) -> Target:
    """Return the exercise or the listing that has a name, or else the playground."""
    if name in CATALOG:
        return ExerciseTarget(CATALOG[name])
    if name in LISTINGS:
        return ListingTarget(LISTINGS[name])
    return PlaygroundTarget()
