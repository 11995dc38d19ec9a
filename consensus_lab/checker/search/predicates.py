"""Call a property on the configurations of a search, as seldom as possible.

Most configurations differ only in their messages, and most properties look only at the nodes. So a `Predicate` calls a
property once per *view*, which is a configuration without its messages. To be sure that this is enough, the property
gets a configuration that raises `ReadsMessages` if they are read. From then on, it is called on every configuration.
"""

from collections.abc import Callable, Hashable
from functools import partial
from typing import Any

from consensus_lab.checker.search.deadline import Deadline
from consensus_lab.checker.search.reduction import ReducedSpace
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.engine.states import LocalState
from consensus_lab.model.engine.transitions import ENVIRONMENT, SITES, Vector, get_space
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.properties.definitions import Property, check_property, evaluate, get_fields_read
from consensus_lab.model.properties.temporal import EveryStep, Sometimes
from consensus_lab.model.system import System

LOSSY_MESSAGES = (
    "reading the messages in flight requires a reliable or FIFO network, got a lossy one, on which a search keeps "
    'every message in flight forever; use network="reliable" with losses=1, or test the fields of the nodes'
)


class ReadsMessages(BaseException):  # not an Exception, so that the property can't catch it by accident
    """Raised when a property reads the messages in flight. A search that discards any must start over and keep them."""


class _HiddenMessages(Configuration):
    """A configuration whose messages can't be read. Every method that reads them goes through `vector`."""

    @property
    def vector(self) -> Vector:
        raise ReadsMessages


# What a property sees in place of an idle configuration (see `monitor.is_idle`). The real `is_quiescent` reads the
# messages, so without this override, checking Termination would raise `ReadsMessages` and turn the reduction off.
class _Ending(_HiddenMessages):
    """Such a configuration in which nothing more is sure to happen."""

    def is_quiescent(self) -> bool:
        return True  # the search has established that, so the property needn't look


def get_view(vector: Vector) -> Hashable:
    """Return everything in a configuration but its messages."""
    return *[site.local for site in vector[SITES]], vector[ENVIRONMENT]


class Summarizer:
    """Like `get_view`, but leaves out timers and all but the given `fields`, so that more configurations look alike."""

    def __init__(self, fields: tuple[str, ...]) -> None:
        self._fields = fields
        self._by_state: dict[LocalState, int] = {}
        self._by_contents: dict[Hashable, int] = {}

    def summarize(self, vector: Vector) -> Hashable:
        """Return a number for each node, followed by the environment. States that look alike get the same number."""
        # This runs for every configuration, so the lookup is inline. Numbers start at 1, so `or` detects only a miss.
        known = self._by_state
        return *[known.get(site.local) or self._number(site.local) for site in vector[SITES]], vector[ENVIRONMENT]

    def _number(self, local: LocalState) -> int:
        contents = local.summarize(self._fields)
        number = self._by_contents.setdefault(contents, len(self._by_contents) + 1)
        self._by_state[local] = number
        return number


class Predicate:
    """One of the functions of a property, as a memoized test of state vectors.

    Parameters
    ----------
    prop : Property
        The property.
    function : function of one or two Configurations
        The function. It must call the property through `evaluate`.
    system : System
        The system that the configurations belong to.
    deadline : Deadline
        Once it has passed, calling the function raises OutOfTime.
    at_endings : bool
        Whether the configurations are known to be idle. On a lossy network, they have then lost their messages.

    Attributes
    ----------
    reads_messages : bool
        Whether the function has been seen to read the messages in flight.
    fields : tuple of str, or None
        The only fields that it reads, if its property says so.
    """

    def __init__(
        self, prop: Property, function: Callable[..., Any], system: System, deadline: Deadline, at_endings: bool = False
    ) -> None:
        self.prop = prop
        self.reads_messages = False
        self._function = function
        self._system = system
        self._deadline = deadline
        self._at_endings = at_endings
        self.fields = get_fields_read(prop)
        self._summarize = get_view if self.fields is None else Summarizer(self.fields).summarize
        self._results: dict[Hashable, bool] = {}

    def __call__(self, *vectors: Vector) -> bool:
        """Return whether the function's result is true."""
        key = vectors if self.reads_messages else tuple(map(self._summarize, vectors))
        result = self._results.get(key)
        if result is not None:
            return result
        self._deadline.check()
        try:
            result = bool(self._function(*map(self._to_configuration, vectors)))
        except ReadsMessages:
            if self._system.network.is_lossy and not self._at_endings:  # an ending has lost its messages
                raise ProtocolError(f"{self.prop.name}: {LOSSY_MESSAGES}") from None
            if isinstance(get_space(vectors[0]), ReducedSpace):
                raise  # some messages are missing, so the search must start over
            self.reads_messages = True
            return self(*vectors)
        self._results[key] = result
        return result

    def _to_configuration(self, vector: Vector) -> Configuration:
        """Return the configuration that the function gets to see."""
        if self.reads_messages:
            configuration = Configuration(self._system, vector)
            has_lost_messages = self._at_endings and self._system.network.is_lossy
            return configuration.with_messages(()) if has_lost_messages else configuration
        if self._at_endings:
            return _Ending(self._system, vector)
        return _HiddenMessages(self._system, vector)


def create_test(prop: Property, system: System, deadline: Deadline) -> Predicate:
    """Return the test for what settles a property: a violating configuration, step or ending, or else a witness.

    The test returns True for what it is looking for, so except for a `sometimes`, True means that the property fails.
    """
    if isinstance(prop, EveryStep):
        return Predicate(prop, lambda before, after: not prop.allows(before, after), system, deadline)
    if isinstance(prop, Sometimes):
        return Predicate(prop, partial(evaluate, prop, prop.happens), system, deadline)
    return Predicate(prop, partial(check_property, prop), system, deadline, at_endings=prop.eventual)
