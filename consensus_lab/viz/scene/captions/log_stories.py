"""Tell the steps of a replicated log by their outcome, as in "A commits Add 100, and answers D".

Such a step changes many fields, and what they amount to is an election, a commit or the loss of some entries.
"""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from consensus_lab.model.events import Deliver, Event, Timeout
from consensus_lab.model.introspection.new_types import DICTS
from consensus_lab.model.messages import Message
from consensus_lab.viz.scene.captions.writer import Writer
from consensus_lab.viz.scene.logs import SNAPSHOT, Change, Entry, is_elected, is_following, list_servers
from consensus_lab.viz.scene.printing.chips import to_text
from consensus_lab.viz.scene.printing.phrases import join_phrases
from consensus_lab.viz.scene.view_model import RunViewModel

MAX_COMMANDS = 3  # that a commit names


def tell_milestones(view_model: RunViewModel, changes: Iterable[Change]) -> Iterator[tuple[int, str]]:
    """Yield each step that elects a leader or is the first to commit an entry, with a story that says so."""
    commands: dict[int, list[str]] = {}  # by step
    committed = set()
    for step, _node, position, entry in changes:
        if entry and entry.is_committed and entry is not SNAPSHOT and (position, entry) not in committed:
            committed.add((position, entry))
            commands.setdefault(step, []).append(_name_entry(entry))
    servers = list_servers(view_model)
    for step, event in enumerate(view_model.run.events, 1):
        phrases = []
        if event.node in servers and is_elected(view_model, step, event.node):
            phrases += _tell_election(view_model, step, event)
        if step in commands:
            phrases += _tell_commit(view_model, step, commands[step])
        if phrases and isinstance(event, (Deliver, Timeout)):
            yield step, f"{view_model.names[event.node]} {', and '.join(phrases)}."


class Discard(NamedTuple):
    """The story of a server that discards entries, and the step at which it took the first of them."""

    story: str
    taken: int


def tell_discards(view_model: RunViewModel, changes: Iterable[Change]) -> dict[int, Discard]:
    """Describe each step at which a message makes a server remove or overwrite entries of its log."""
    entries: dict[tuple[int, int], Entry | None] = {}  # by server and index
    taken: dict[tuple[int, int], int] = {}  # likewise, the step at which the entry's command arrived
    discarded: dict[int, list[tuple[int, str]]] = {}  # by step
    for step, node, position, entry in changes:
        old = entries.get((node, position))
        entries[node, position] = entry
        is_kept = entry is SNAPSHOT or (old and entry and old.command == entry.command)
        if old and old is not SNAPSHOT and not is_kept:
            discarded.setdefault(step, []).append((taken[node, position], _name_entry(old)))
        if not (old and is_kept):
            taken[node, position] = step
    discards = {}
    for step, lost in discarded.items():
        event = view_model.run.events[step - 1]
        if isinstance(event, Deliver):
            trigger = Writer(view_model, step, event.node, is_brief=True).tell_trigger()
            commands = _list_commands([command for _, command in lost])
            discards[step] = Discard(f"{trigger} and discards {commands} from its log.", min(lost)[0])
    return discards


def _name_entry(entry: Entry) -> str:
    return "a no-op" if entry.command == "no-op" else entry.command


def _list_commands(commands: list[str]) -> str:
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
    verb = "applies" if is_following(view_model, step) else "commits"
    yield f"{verb} {_list_commands(commands)}"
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
