"""Find the steps that are *news*, because they change something that the picture shows prominently.

That is a proposal, a fault, a decision, or a change to a key field, such as a vote or a role; see `brief`. At a node
that has no stories, every field is one, and printing is news too. A step that only counts a reply or repeats a
heartbeat isn't news. Nor is one that only copies an entry or learns of a commit, unless `log_stories` says so.

A *refusal* changes nothing, but it shows that a node keeps a promise or a rule, so the first of each kind is news.
A node that has no stories may ignore a message for any reason, so only its rejections count.
"""

from collections.abc import Collection, Hashable, Iterator, Mapping
from typing import NamedTuple

from consensus_lab.model.events import Crash, Deliver, Propose, Restart, Timeout
from consensus_lab.protocols.replication.clients import Answer
from consensus_lab.viz.scene.captions.brief import is_key_field, is_reply
from consensus_lab.viz.scene.captions.changes import Changed
from consensus_lab.viz.scene.captions.facts import Decided, Fact, Printed, Sent, Timed
from consensus_lab.viz.scene.captions.log_stories import REPLICATION_FIELDS
from consensus_lab.viz.scene.captions.writer import Deed, Writer
from consensus_lab.viz.scene.logs import has_log
from consensus_lab.viz.scene.types import Scene, Step
from consensus_lab.viz.scene.view_model import RunViewModel


class News(NamedTuple):
    """What a step has to tell."""

    kind: Hashable  # equal for the steps of one node that differ only in their values
    deed: Deed | None = None  # if it can share a sentence with the steps of other nodes


def find_news(
    view_model: RunViewModel,
    scene: Scene,
    facts: Mapping[int, list[Fact]],
    log_news: Mapping[int, str],
    fork: int | None,
) -> Iterator[tuple[int, News]]:
    """Yield each step that is news.

    `facts` has those that each step's story or else its caption tells, and `log_news` the kind of each step that
    matters to a log. A refusal is news again after step `fork`, and after each of the reader's moves.
    """
    refused: set[Hashable] = set()  # the types of the messages
    for step, event in enumerate(view_model.run.events, 1):
        row = scene["steps"][step - 1]
        if step - 1 == fork or "by" in row:
            refused.clear()
        topics = set(_iter_topics(view_model, step, facts[step]))
        if step in log_news:
            topics.add(log_news[step])
        if (
            isinstance(event, Deliver)
            and type(event.envelope.message) not in refused
            and _is_refusal(view_model, step, row)
        ):
            refused.add(type(event.envelope.message))
            topics.add("refusal")
        if topics or isinstance(event, (Propose, Crash, Restart)):
            deed = _find_deed(view_model, step, facts[step], "story" in row, topics)
            yield step, News((event.node, type(event), *sorted(topics)), deed)


def _iter_topics(view_model: RunViewModel, step: int, facts: list[Fact]) -> Iterator[str]:
    """Yield a name for each fact that is news."""
    node = view_model.run.events[step - 1].node
    classes = view_model.system.classes
    is_server = has_log(view_model.get_defaults(node))
    for fact in facts:
        match fact:
            case Changed(name) if is_server and name in REPLICATION_FIELDS:
                pass
            case Changed(name) if classes[node].client or is_key_field(view_model, node, name):
                yield name
            case Decided() | Printed():
                yield type(fact).__name__
            case Sent(messages) if is_server and any(classes[receiver].client for receiver, _ in messages):
                yield "answer"


def _is_refusal(view_model: RunViewModel, step: int, row: Step) -> bool:
    """Return whether a node turns down a request, as opposed to a late reply or a value that it already has."""
    event = view_model.run.events[step - 1]
    if row.get("stopped") != "ignored" or "story" not in row or not isinstance(event, Deliver):
        return row.get("stopped") == "rejected"
    message = event.envelope.message
    look = view_model.get_appearance(step, event.node)
    is_known = view_model.find_message_value(message) in (look.decided or ([look.held.label] if look.held else []))
    is_request = not (view_model.is_reply(event.envelope) or isinstance(message, Answer))
    return is_request and ("ballot" in message._fields or not is_known)


def _find_deed(
    view_model: RunViewModel, step: int, facts: list[Fact], is_brief: bool, topics: Collection[str]
) -> Deed | None:
    """Say what a step does for a plural subject, unless it needs a sentence of its own."""
    event = view_model.run.events[step - 1]
    sender = event.envelope.sender if isinstance(event, Deliver) else None
    is_special = view_model.is_duplicate(step) or sender == event.node or "milestone" in topics or "discard" in topics
    if (
        is_special
        or not isinstance(event, (Deliver, Timeout))
        or view_model.run.configurations[step].failure(event.node)
    ):
        return None
    told = [fact for fact in facts if not (isinstance(fact, Timed) or (is_brief and is_reply(fact, sender)))]
    return Writer(view_model, step, event.node, is_brief).tell_deed(told) if told else None
