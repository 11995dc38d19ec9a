"""What the grader assumes about a reader's Raft server, enforced while its handlers run.

The tasks prescribe four fields, four messages and two timers, and leave the rest to the reader. The properties, the
scripts, the hints and the playground all rely on that. `with_contract` wraps the reader's class, so that a server that
departs from it gets an error that says what to fix, instead of a confusing verdict.

The wrapper also narrows the server's random choices, which in Raft are its election timeouts, with a *draw* function.
"""

from collections.abc import Callable, Iterable, Sequence
from functools import lru_cache
from typing import Any

from consensus_lab import Message, Node, ProtocolError
from consensus_lab.model.node import handles_proposals
from consensus_lab.model.values.ordering import sort_canonically
from consensus_lab.protocols.raft import AppendEntries, AppendEntriesReply, RequestVote, RequestVoteReply

DECLARATIONS = {
    "role": 'role: str = "follower"',
    "current_term": "current_term: int = 0",
    "log": "log: list = []",
    "commit_index": "commit_index: int = 0",
}
ROLES = ("follower", "candidate", "leader")
MESSAGES = (RequestVote, RequestVoteReply, AppendEntries, AppendEntriesReply)
TIMERS = {"election": (10, 20), "heartbeat": (2, 5)}  # the shortest and longest delay

# Given a server and the sorted options of a choice, returns those allowed.
Draw = Callable[[int, Sequence[Any]], Sequence[Any]]


def draw_first(node: int, options: Sequence[Any]) -> Sequence[Any]:
    """Allow one option. Without a clock, the length of a timeout makes no difference."""
    return options[:1]


def draw_any(node: int, options: Sequence[Any]) -> Sequence[Any]:
    """Allow every option."""
    return options


@lru_cache(maxsize=8)
def with_contract(protocol: Any, draw: Draw) -> type[Node]:
    """Return a subclass that raises ProtocolError when the contract is broken, and that limits choices with `draw`."""

    class WithContract(protocol):
        # Each handler passes on its result, which the model checks.

        def start(self) -> object:
            result = super().start()
            _require_members(self, protocol)
            _require_fields(self)
            return result

        def restart(self) -> object:
            result = super().restart()
            _require_fields(self)
            return result

        def propose(self, command: str) -> object:
            if not handles_proposals(protocol):
                raise ProtocolError("a server must handle commands; define propose(self, command)")
            result = super().propose(command)
            _require_fields(self)
            return result

        def receive(self, sender: int, message: Message) -> object:
            result = super().receive(sender, message)
            _require_fields(self)
            return result

        def timeout(self, name: str) -> object:
            result = super().timeout(name)
            _require_fields(self)
            return result

        def send(self, to: int, message: Message) -> None:
            super().send(to, message)
            _require_message(message)

        def set_timer(self, name: str, after: float = 1.0) -> None:
            super().set_timer(name, after)
            _require_timer(name, after)

        def choose(self, options: Iterable[Any]) -> Any:
            if isinstance(options, range) and options.step > 0:  # It is sorted, and with backoff too long to list.
                return super().choose(draw(self.id, options))
            items = frozenset(options) if isinstance(options, (set, frozenset)) else options
            return super().choose(draw(self.id, sort_canonically(items)))

    WithContract.__name__ = WithContract.__qualname__ = protocol.__name__
    return WithContract


def _require_members(node: Node, protocol: type[Node]) -> None:
    for name, declaration in DECLARATIONS.items():
        if name not in vars(node):
            raise ProtocolError(f"the checker reads the field {name}, which is missing; declare it: {declaration}")
    if protocol.timeout is Node.timeout:
        raise ProtocolError("a server must handle its timers; define timeout(self, name)")


def _require_fields(node: Any) -> None:
    if node.role not in ROLES:
        raise ProtocolError(f'role must be "follower", "candidate" or "leader", got {node.role!r}; use one of these')
    for name in "current_term", "commit_index":
        value = getattr(node, name)
        if type(value) is not int or value < 0:
            raise ProtocolError(f"{name} must be an integer that is at least 0, got {value!r}; start it at 0")
    _require_entries("log", node.log)


def _require_entries(name: str, entries: Any) -> None:
    if not isinstance(entries, (list, tuple)):
        raise ProtocolError(f"{name} must be a list or tuple of entries, got {entries!r}; use [] if there are none")
    for entry in entries:
        if not _is_entry(entry):
            fix = "store the command as it was proposed, or None for a no-op"
            raise ProtocolError(f"each item of {name} must be a (term, command) tuple, got {entry!r}; {fix}")
        term, _ = entry
        if term < 1:
            fix = "only a leader creates entries, and the log has no placeholder for index 0"
            raise ProtocolError(f"the term of an entry must be at least 1, got {entry!r}; {fix}")


def _is_entry(entry: object) -> bool:
    if not isinstance(entry, tuple) or len(entry) != 2:
        return False
    term, command = entry
    return type(term) is int and (command is None or isinstance(command, (str, Message)))


def _require_message(message: Message) -> None:
    kind = type(message).__name__
    if not isinstance(message, MESSAGES):
        fix = "import RequestVote, AppendEntries and their replies from consensus_lab.protocols.raft"
        raise ProtocolError(f"a server must send only Raft's four messages, got its own {kind}; {fix}")
    for name in message._fields:
        value = getattr(message, name)
        if name == "entries":
            _require_entries(name, value)
        elif name not in ("success", "vote_granted") and type(value) is not int:
            fix = f"the order is {kind}({', '.join(message._fields)})"
            raise ProtocolError(f"{kind}.{name} must be an integer, got {value!r}; {fix}")


def _require_timer(name: Any, after: float) -> None:
    if name not in tuple(TIMERS):  # The name may be unhashable.
        fix = 'use one of these; for CheckQuorum, keep "election" running on the leader'
        raise ProtocolError(f'a timer must be named "election" or "heartbeat", got {name!r}; {fix}')
    low, high = TIMERS[name]
    if not low <= after <= high:
        raise ProtocolError(f"the {name} timer must last from {low} to {high}, got {after!r}; pass it as after=...")
