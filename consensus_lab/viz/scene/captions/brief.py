"""Choose the facts for the *story* of a step, which is its short caption.

Only a node that says which fields matter has stories: it sets ``card_fields``, or it has a vote. A story tells the
changes to those *key fields*. If there are none, it says that a reply is counted, or else tells what a delivery or a
timeout leaves in any other field. A server with a log has too much bookkeeping for that; see `log_stories`.
"""

from consensus_lab.model.events import Deliver, Restart, Timeout
from consensus_lab.model.values.snapshots import strict_equal
from consensus_lab.viz.scene.appearance import VOTE_FIELDS
from consensus_lab.viz.scene.captions.changes import Changed
from consensus_lab.viz.scene.captions.facts import Decided, Drew, Fact, Gist, Recovered, Sent, Stopped
from consensus_lab.viz.scene.logs import has_log
from consensus_lab.viz.scene.printing.printer import COLLECTIONS
from consensus_lab.viz.scene.view_model import RunViewModel

WELL_KNOWN_FIELDS = (*VOTE_FIELDS, "voted_for", "promised", "role", "is_leader", "decided")
TALLIES = {"votes": "the vote", "promises": "the promise", "received": "it"}  # with what each one counts
# A change to the first field goes without saying if the second changes too.
IMPLIED_BY = {"promised": "accepted", "proposal": "accepted", "client_value": "ballot", "queue": "answers"}


def is_key_field(view_model: RunViewModel, node: int, name: str) -> bool:
    """Return whether a field is well known or is on its node's card. Without ``card_fields``, any may be."""
    card = view_model.get_card_fields(node)
    return card is None or name in (*card, *WELL_KNOWN_FIELDS, "ballot")


def is_reply(fact: Fact, sender: int | None) -> bool:
    """Return whether a fact is the sending of messages to nobody but `sender`."""
    return isinstance(fact, Sent) and all(receiver == sender for receiver, _ in fact.messages)


def select_facts(view_model: RunViewModel, step: int, facts: list[Fact]) -> list[Fact]:
    """Return the facts for a step's story, or none if its caption serves as one."""
    event = view_model.run.events[step - 1]
    defaults, fields = view_model.get_defaults(event.node), view_model.get_fields(step, event.node)
    card = view_model.get_card_fields(event.node)
    if card is None and defaults.keys().isdisjoint(VOTE_FIELDS):
        return []
    shown = {*(card or ()), *WELL_KNOWN_FIELDS}
    is_server = has_log(defaults)
    sender = event.envelope.sender if isinstance(event, Deliver) else None
    changed = {fact.name for fact in facts if isinstance(fact, Changed)}
    if "current_term" in changed and "voted_for" not in changed and _has_voted(view_model, step):
        facts = _add_repeated_vote(view_model, step, facts)
    changes = [fact for fact in facts if isinstance(fact, Changed)]

    def is_restored(name: str) -> bool:
        """Return whether ``restart`` has computed a field again, so that it doesn't look forgotten."""
        return strict_equal(fields.get(name), view_model.get_fields(step - 1, event.node).get(name))

    def is_reset(name: str) -> bool:
        return strict_equal(fields.get(name), defaults.get(name))

    def is_outcome(change: Changed) -> bool:
        name, action, *_ = change
        if name in TALLIES or IMPLIED_BY.get(name) in changed or action == "changes":
            return False
        if name in shown:
            return not (action == "clears" and name in ("role", "voted_for"))
        return is_key_field(view_model, event.node, name) and not is_reset(name)

    counts = [Gist("counts", TALLIES[change.name]) for change in changes if _is_count(change, sender)][:1]
    outcomes = list(filter(is_outcome, changes))
    has_outcome = bool(counts or outcomes) or any(isinstance(fact, Decided) for fact in facts)

    def is_told(fact: Fact) -> bool:
        match fact:
            case Changed(name) | Recovered(name, False) if isinstance(event, Restart) and is_restored(name):
                return False
            case Changed(name):
                is_cause = isinstance(event, (Deliver, Timeout)) and not (is_server or has_outcome or is_reset(name))
                return is_cause or fact in outcomes
            case Sent() if is_server and sender is not None and "log" in changed:  # It only passes the entry on.
                return False
            case Sent(messages):  # A lone refusal is told as that, and a reply makes way for several changes.
                is_refusal = len(messages) == 1 and isinstance(facts[0], Stopped)
                return not is_refusal and not (len(outcomes) > 1 and is_reply(fact, sender))
            case Recovered(name):
                return name in shown or card is None or name == "pending"  # A server's commands are lost with it.
            case Drew(value):  # A float is a delay, and anything else may be a value.
                return type(value) is not float and not is_server
            case _:
                return isinstance(fact, Stopped) or (isinstance(fact, Decided) and not is_server)

    return [*([] if outcomes else counts), *filter(is_told, facts)] or [*changes] or facts


def _has_voted(view_model: RunViewModel, step: int) -> bool:
    """Return whether a server that has a ``voted_for`` asks for votes in a step, or grants one."""
    sent = [message for _, message in view_model.run.reaction(step).sent]
    is_voting = any(type(each).__name__ == "RequestVote" or getattr(each, "vote_granted", False) for each in sent)
    return is_voting and "voted_for" in view_model.get_defaults(view_model.run.events[step - 1].node)


def _add_repeated_vote(view_model: RunViewModel, step: int, facts: list[Fact]) -> list[Fact]:
    """Add the vote of a server that enters a term and votes as it did before, which leaves ``voted_for`` as it is."""
    node = view_model.run.events[step - 1].node
    vote = view_model.get_fields(step, node)["voted_for"]
    change = Changed("voted_for", "sets", [view_model.substitute("voted_for", vote, view_model.system.classes[node])])
    end = 1 + max(index for index, fact in enumerate(facts) if isinstance(fact, Changed))
    return [*facts[:end], change, *facts[end:]]


def _is_count(change: Changed, sender: int | None) -> bool:
    """Return whether a change leaves the sender of a message in a tally, alone or with its vote."""
    if change.name not in TALLIES or sender is None or change.action not in ("adds", "sets"):
        return False
    entries = [entry for entry, _ in ([change.key] if change.key else change.values)]
    if change.action == "sets" and not change.key:
        entries = entries[0] if isinstance(entries[0], COLLECTIONS) else []
    return sender in [entry[0] if isinstance(entry, tuple) and entry else entry for entry in entries]
