"""Tell the steps of a replicated log by their outcome, as in "A commits Add 100, and answers D".

Such a step changes many fields, and what they amount to is an election, a commit or the loss of some entries.
"""

from collections.abc import Iterable, Iterator, Mapping

from consensus_lab.model.events import Deliver, Event, Timeout
from consensus_lab.model.introspection.new_types import DICTS
from consensus_lab.model.messages import Message
from consensus_lab.viz.scene.captions.changes import Changed
from consensus_lab.viz.scene.captions.facts import Fact, Gist
from consensus_lab.viz.scene.captions.writer import Writer
from consensus_lab.viz.scene.logs import COMMIT_FIELDS, SNAPSHOT, Change, Entry, is_elected, is_following, list_servers
from consensus_lab.viz.scene.printing.chips import to_text
from consensus_lab.viz.scene.printing.phrases import join_phrases
from consensus_lab.viz.scene.view_model import RunViewModel

MAX_COMMANDS = 3  # that a sentence names
# The fields of a server that change as entries are copied and applied. The entries themselves say what that achieves.
REPLICATION_FIELDS = ("log", "accepted", "state", "next_index", "match_index", *COMMIT_FIELDS)
ELECTION_FIELDS = ("role", "is_leader", "current_term")


class LogStories:
    """What the `changes` to a run's logs amount to.

    Attributes
    ----------
    news : dict
        The kind of each step that matters: an "append" of an entry that is new or is later discarded, a "discard", or
        a "milestone", which elects a leader or is the first to commit an entry.
    """

    def __init__(self, view_model: RunViewModel, changes: Iterable[Change]) -> None:
        self._view_model = view_model
        self._committed: dict[int, list[str]] = {}  # by step, like the next
        self._discarded: dict[int, list[str]] = {}
        self.news: dict[int, str] = {}
        seen = set()
        held: dict[tuple[int, int], tuple[Entry | None, int]] = {}  # by server and index, with the step that brought it
        for step, node, position, entry in changes:
            old, taken = held.get((node, position), (None, step))
            is_kept = entry is SNAPSHOT or (
                old and entry and (old.command, old.is_no_op) == (entry.command, entry.is_no_op)
            )
            held[node, position] = entry, taken if is_kept else step
            if old and old is not SNAPSHOT and not is_kept and isinstance(view_model.run.events[step - 1], Deliver):
                self._discarded.setdefault(step, []).append(_name_entry(old))
                self.news.setdefault(taken, "append")
            if entry and entry is not SNAPSHOT and (position, entry) not in seen:
                seen.add((position, entry))
                self.news[step] = "append"
                if entry.is_committed:
                    self._committed.setdefault(step, []).append(_name_entry(entry))
        servers = list_servers(view_model)
        events = enumerate(view_model.run.events, 1)
        self._elections = {step for step, e in events if e.node in servers and is_elected(view_model, step, e.node)}
        self.news |= dict.fromkeys(self._discarded, "discard")
        self.news |= dict.fromkeys([*self._committed, *self._elections], "milestone")

    def tell(self, facts: Mapping[int, list[Fact]]) -> Iterator[tuple[int, str]]:
        """Yield each milestone or discard with its story. `facts` has those that each step would otherwise tell."""
        view_model = self._view_model
        for step, kind in self.news.items():
            event = view_model.run.events[step - 1] if step else None
            if kind == "append" or not isinstance(event, (Deliver, Timeout)):
                continue
            if kind == "discard" or is_following(view_model, step):
                yield step, Writer(view_model, step, event.node, is_brief=True).write(self._sum_up(step, facts[step]))
                continue
            phrases = list(_tell_election(view_model, step, event)) if step in self._elections else []
            if step in self._committed:
                phrases += _tell_commit(view_model, step, self._committed[step])
            yield step, f"{view_model.names[event.node]} {', and '.join(phrases)}."

    def _sum_up(self, step: int, facts: list[Fact]) -> list[Fact]:
        """Return the facts for a follower's story: any change of its role or term, and what becomes of its entries."""
        told: list[Fact] = [fact for fact in facts if isinstance(fact, Changed) and fact.name in ELECTION_FIELDS]
        if step in self._discarded:
            told.append(Gist("discards", f"{list_commands(self._discarded[step])} from its log"))
        if step in self._committed:
            told.append(Gist("applies", list_commands(self._committed[step])))
        return told


def _name_entry(entry: Entry) -> str:
    return "a no-op" if entry.is_no_op else entry.command


def list_commands(commands: list[str]) -> str:
    """Name the first few commands, and count the others."""
    if len(commands) > MAX_COMMANDS:
        commands = [*commands[:MAX_COMMANDS], f"{len(commands) - MAX_COMMANDS} more"]
    return join_phrases(commands)


def _tell_election(view_model: RunViewModel, step: int, event: Event) -> Iterator[str]:
    term = view_model.get_fields(step, event.node).get("current_term")
    promises = view_model.get_fields(step - 1, event.node).get("promises")
    if isinstance(event, Deliver):
        voter = event.envelope.sender
        if getattr(event.envelope.message, "vote_granted", False):
            yield f"wins {view_model.names[voter]}’s vote"
        elif isinstance(promises, (*DICTS, set)) and len({*promises, voter}) > len(list_servers(view_model)) // 2:
            yield "has a majority of promises"
    yield f"leads term {term}" if term else "leads"


def _tell_commit(view_model: RunViewModel, step: int, commands: list[str]) -> Iterator[str]:
    yield f"commits {list_commands(commands)}"
    answers = []
    last_sent = dict(view_model.run.reaction(step).sent)  # by receiver
    for node in sorted(last_sent):
        if view_model.system.classes[node].client:
            name = view_model.names[node]
            command = _find_answered_command(view_model, step, node, last_sent[node])
            answers.append(name if command in (None, *commands[:MAX_COMMANDS]) else f"{name}’s {command}")
    if answers:
        yield f"answers {join_phrases(answers)}"


def _find_answered_command(view_model: RunViewModel, step: int, client: int, answer: Message) -> str | None:
    """Return the command of the client's latest request with the same serial number as `answer`."""
    for earlier in range(step, 0, -1):
        if view_model.run.events[earlier - 1].node != client:
            continue
        for _, request in view_model.run.reaction(earlier).sent:
            command = getattr(request, "command", None)
            if command is not None and getattr(request, "serial", None) == getattr(answer, "serial", None):
                return to_text(view_model.print_field("entry", command))
    return None
