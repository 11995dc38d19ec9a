"""The fenced storage in "Building on the log". Raft's listings are in `raft_listings`.

Two workers, A and B, take turns at a lock that can expire. The first to get it writes "old" with token 1, and the
second writes "new" and then "newer" with token 2. The reader edits the storage server, which must not let a late "old"
replace the others. Its fields may have any names, so the properties look for those three texts.
"""

from typing import Any

from consensus_book.grading.exercise import Case
from consensus_book.grading.listing import Listing, Suggestion, create_case
from consensus_lab import Configuration, Property, Run, Script, Sometimes, System, Violation
from consensus_lab.model.properties.definitions import CheckResult
from consensus_lab.model.properties.temporal import EveryStep

A, B, LOCK, STORAGE = range(4)
TOKENS = {"old": 1, "new": 2, "newer": 2}  # the token that each text is written with

# The code that runs along with the listing. `Worker` is here because it sends `Save`, which the listing defines. In it,
# node 2 is `LOCK` and node 3 is `STORAGE`.
CONTEXT = """\
from consensus_book.chapters.replication import Acquire, LockService
from consensus_lab import Message, Node


class Worker(Node):
    token: int | None = None
    decides = False

    def start(self):
        self.send(2, Acquire())

    def receive(self, sender, message):
        self.token = message.token
        for text in ["old"] if self.token == 1 else ["new", "newer"]:
            self.send(3, Save(self.token, text))
"""


def _read_text(configuration: Configuration) -> str | None:
    """Return the write that the storage server holds, whatever its field is called."""
    for value in configuration.fields(STORAGE).values():
        if isinstance(value, str) and value in TOKENS:
            return value
    return None


def _read_token(configuration: Configuration) -> int:
    """Return the token of the write that the storage server holds, or 0 if it has none."""
    text = _read_text(configuration)
    return TOKENS[text] if text else 0


def _keeps_newer_write(before: Configuration, after: Configuration) -> bool:
    return _read_token(after) >= _read_token(before)


class Fencing(EveryStep):
    """A stored write is only ever replaced by one whose token is at least as high."""

    def __init__(self) -> None:
        super().__init__(_keeps_newer_write, "Fencing")

    def violation(self, run: Any) -> Violation | None:
        violation = super().violation(run)
        if violation is None:
            return None
        old_token = _read_token(run.configurations[violation.step - 1])
        new_token = _read_token(run.configurations[violation.step])
        fate = f"replaced by one with token {new_token}" if new_token else "lost"
        return Violation(violation.step, (STORAGE,), f"a write with token {old_token} was {fate}")


class Progress(Property):
    """Once every message has arrived, the storage server holds the last write of the last lock holder."""

    eventual = True

    def check(self, configuration: Configuration) -> CheckResult:
        have_both_held_lock = all(configuration.state(worker)["token"] for worker in (A, B))
        last = "newer" if have_both_held_lock else "old"
        if configuration.system.is_quiescent(configuration) and _read_text(configuration) != last:
            return (STORAGE,), f"every message has arrived, but the lock holder's last write, “{last}”, isn't stored"
        return None

    def is_waiting(self, configuration: Configuration) -> bool:
        return _read_text(configuration) != "newer"


def _delay_first_write(system: System) -> Run:
    """Let A's lock expire, and B's writes overtake A's, as in the chapter's figure."""
    script = Script(system)
    script.deliver_all((A, LOCK), (LOCK, A))
    script.fire(LOCK, "expiry")
    script.deliver_all((B, LOCK), (LOCK, B), (B, STORAGE))
    return script.run


def _create_case(prop: Property, description: str, **options: Any) -> Case:
    return create_case(
        (prop,),
        description,
        n=4,
        classes=("Worker", "Worker", "LockService", "FencedStorage"),
        names=("A", "B", "Lock", "Storage"),
        proposals=(),
        network="fifo",
        timeouts=None,
        **options,
    )


FENCED_STORAGE = Listing(
    name="FencedStorage",
    chapter="05b_building_on_the_log",
    title="Fenced storage",
    scope="2 workers, a lock that expires, 1 restart",
    context=CONTEXT,
    requirements=(
        _create_case(
            Fencing(),
            "a late write is ignored",
            sometimes=(Sometimes("every write arrives", lambda c: not c.in_flight_count),),
            opening=_delay_first_write,
        ),
        _create_case(Fencing(), "no write ever replaces one with a higher token"),
        _create_case(Progress(), "the last write of the last lock holder is stored"),
        _create_case(Fencing(), "even if a node crashes and restarts", crashes=1, restarts=1),
    ),
    suggestions=(
        Suggestion("any-token", "What if the server accepts any token?", " if token >= self.highest_token:", ":"),
        Suggestion("higher-token", "What if a token has to be strictly higher?", "token >= self", "token > self"),
        Suggestion("forget-token", "What if only the text is on disk?", '("highest_token", "text")', '("text",)'),
    ),
)

LISTINGS = (FENCED_STORAGE,)
