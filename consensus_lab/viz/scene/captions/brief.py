"""Choose the facts for the *story* of a step, which is its short caption.

Only a node that says which fields matter has stories: it sets ``card_fields``, or it has a vote. A story tells the
changes to those fields. It also tells what a delivery or a timeout leaves in any other, such as a reply that is
counted, because that causes the rest of the step. A server with a log has too much bookkeeping for that; see
`log_stories`.
"""

from consensus_lab.model.events import Deliver, Restart, Timeout
from consensus_lab.model.values.snapshots import strict_equal
from consensus_lab.viz.scene.appearance import VOTE_FIELDS
from consensus_lab.viz.scene.captions.changes import Changed
from consensus_lab.viz.scene.captions.facts import Decided, Drew, Fact, Printed, Recovered, Sent, Stopped, Timed
from consensus_lab.viz.scene.logs import has_log
from consensus_lab.viz.scene.view_model import RunViewModel


def select_facts(view_model: RunViewModel, step: int, facts: list[Fact]) -> list[Fact]:
    """Return the facts for a step's story, or none if its caption serves as one."""
    event = view_model.run.events[step - 1]
    defaults, fields = view_model.get_defaults(event.node), view_model.get_fields(step, event.node)
    card = view_model.get_card_fields(event.node)
    if card is None and defaults.keys().isdisjoint(VOTE_FIELDS):
        return []
    shown = {*(card or ()), *VOTE_FIELDS, "voted_for", "promised", "role", "decided"}
    is_server = has_log(defaults)

    def is_restored(name: str) -> bool:
        """Return whether ``restart`` has computed a field again, so that it doesn't look forgotten."""
        return strict_equal(fields.get(name), view_model.get_fields(step - 1, event.node).get(name))

    def is_told(fact: Fact) -> bool:
        match fact:
            case Changed(name) | Recovered(name, False) if isinstance(event, Restart) and is_restored(name):
                return False
            case Changed(name, action) if name in shown:
                return action != "changes" and not (action == "clears" and name in ("role", "voted_for"))
            case Changed(name):
                is_reset = strict_equal(fields.get(name), defaults.get(name))
                return isinstance(event, (Deliver, Timeout)) and not (is_server or is_reset)
            case Sent(messages):  # A lone refusal is told as that.
                return len(messages) > 1 or not isinstance(facts[0], Stopped)
            case Recovered(name):
                return name in shown or card is None
            case Drew(value) if type(value) is not float:  # A float is a delay, and anything else may be a value.
                return not is_server
            case Decided():
                return not is_server
            case _:
                return not isinstance(fact, (Drew, Timed, Printed))

    return list(filter(is_told, facts)) or [fact for fact in facts if isinstance(fact, Changed)] or facts
