"""Route widget requests to their handlers. requests.md describes the requests and replies.

A request is a JSON object whose "type" names a handler. Each widget's folder registers its own with `handler`.
Handlers also run in the browser, so they must not import anywidget.
"""

import json
from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

from consensus_lab.io.json_values import Protocols, parse_json
from consensus_lab.model.errors import ProtocolError, format_error
from consensus_lab.model.properties import Property
from consensus_lab.viz._types import JsonObject


class Context(NamedTuple):
    """The Python objects that a request can refer to by name, besides the built-in ones.

    Attributes
    ----------
    protocols : Node subclass or sequence of them, optional
        The classes to search first when the request names a protocol.
    properties : sequence of Property
        The properties to check on every run that the request produces.
    """

    protocols: Protocols | None = None
    properties: Sequence[Property] = ()


Handler = Callable[[JsonObject, Context], JsonObject]
HANDLERS: dict[str, Handler] = {}


def handler(request_type: str) -> Callable[[Handler], Handler]:
    """Return a decorator that registers a function as the handler of a type of request."""

    def register(function: Handler) -> Handler:
        HANDLERS[request_type] = function
        return function

    return register


def handle_request(request: Any, protocols: Protocols | None = None, properties: Sequence[Property] = ()) -> JsonObject:
    """Return the reply to a widget request, without ever raising. See `Context` for the other parameters."""
    try:
        return dispatch(request, Context(protocols, properties))
    except BaseException as error:  # user code can raise anything, and the widget is waiting for a reply
        return build_error_reply(error)


def handle_json(text: str, handle: Callable[[Any], JsonObject]) -> str:
    """Decode a request, pass it to `handle`, and return the reply or any error as strict JSON, without ever raising."""
    encode = json.JSONEncoder(ensure_ascii=False, separators=(",", ":"), allow_nan=False).encode
    try:
        reply = encode(handle(parse_json(text)))
    except BaseException as error:
        reply = encode(build_error_reply(error))
    return reply.encode(errors="replace").decode()  # JavaScript strings can contain unpaired surrogates


def dispatch(request: Any, context: Context) -> JsonObject:
    """Call the handler of a request, raising `ProtocolError` if there is none."""
    if not isinstance(request, dict):
        raise ProtocolError(f"a request must be an object, got {request!r:.80}")
    request_type = request.get("type")
    if not isinstance(request_type, str) or request_type not in HANDLERS:
        raise ProtocolError(f"no such request: {request_type!r:.80}; import the module that registers its handler")
    return HANDLERS[request_type](request, context)


def build_error_reply(error: BaseException) -> JsonObject:
    """Return ``{"error": one line}``, adding ``"internal": True`` unless the request or a protocol was at fault."""
    if isinstance(error, KeyboardInterrupt):
        return {"error": "the request was interrupted"}
    if isinstance(error, ProtocolError):
        return {"error": format_error(error)}
    return {"error": format_error(error), "internal": True}
