"""Scene data and captions for ballots, promises, votes and quorums."""

from collections.abc import Iterator, Sequence
from typing import Any

from consensus_lab.model.events import Deliver
from consensus_lab.model.local_state import LocalState
from consensus_lab.model.message import Message
from consensus_lab.model.node import Node
from consensus_lab.model.text import capitalize, format_count
from consensus_lab.model.values import Value
from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.scene.captions import StepDiff
from consensus_lab.viz.scene.overlay import HeldValue, Overlay, Vote
from consensus_lab.viz.scene.overlays.ballots.extract import (
    BALLOT_FIELDS,
    Ballots,
    Grant,
    get_ballot,
    has_ballots,
    has_sessions,
)
from consensus_lab.viz.scene.text import join_phrases
from consensus_lab.viz.scene.view_model import RunViewModel, as_pairs

MAX_VISIBLE_BALLOTS = 6
CAPTIONED_FIELDS = {"ballot", "promised", "voted", "client_value", "promises", "answers", "votes", "proposal"}


class BallotsOverlay(Overlay):
    """Overlay for Paxos-style ballots. It is falsy if no message of the run has a ballot."""

    def __init__(self, view_model: RunViewModel) -> None:
        super().__init__(view_model)
        self.names, self.ballots = view_model.names, Ballots(view_model.run, view_model.label_value)
        self.quorums_by_step = {}
        for step, *quorum in self.ballots.quorums:
            self.quorums_by_step.setdefault(step, []).append(quorum)

        self._reply_verb, self._reply_noun = "promised", "promise"
        if not any("promised" in cls.state_defaults for cls in view_model.system.classes):
            self._reply_verb, self._reply_noun = "answered", "answer"

    @classmethod
    def supports(cls, classes: Sequence[type[Node]]) -> bool:
        return any(map(has_ballots, classes))

    def __bool__(self) -> bool:
        return bool(self.ballots)

    def is_acceptor(self, node: int) -> bool:
        """Return whether `node` votes in ballots."""
        return bool(self) and has_ballots(self.view_model.system.classes[node])

    def build_data(self) -> JsonObject | None:
        if not self:
            return None
        ballots, get_row = self.ballots, self.ballots.get_row
        grants = [
            [get_row(g.ballot), g.node, g.step, g.learned_at, g.value] for g in (*ballots.promises, *ballots.votes)
        ]
        return {
            "opened": [ballots.opened[ballot][0] for ballot in ballots.rows],
            "grants": grants,
            "quorums": [[step, get_row(ballot), kind, nodes, v] for step, ballot, kind, nodes, v in ballots.quorums],
            "acceptors": [i for i, cls in enumerate(self.view_model.system.classes) if has_ballots(cls)],
            "statuses": self._list_status_changes(),
            "lines": min(len(ballots.rows), MAX_VISIBLE_BALLOTS) + 1,
        }

    def build_tags(self) -> JsonObject | None:
        """Tag each message with its ballot, colored by the ballot's owner."""
        if not self:
            return None
        messages = [record.envelope.message for record in self.view_model.run.message_records]
        rows = [[self.ballots.tags[ballot], self.ballots.owners[ballot]] for ballot in self.ballots.rows]
        return {"rows": rows, "messages": [self.ballots.get_row(get_ballot(message)) for message in messages]}

    def _list_status_changes(self) -> list[list[Any]]:
        """Return [step, row, text, proposed value] for each change in a ballot's status."""
        ballots, changes = self.ballots, []
        for row, ballot in enumerate(ballots.rows):
            steps = {
                ballots.opened[ballot][0],
                *(step for step, quorum_ballot, *_ in ballots.quorums if quorum_ballot == ballot),
            }
            steps |= {self._get_proposal(ballot)[1], self._find_abandon_step(ballot)} - {None}
            grants = [grant for grant in (*ballots.promises, *ballots.votes) if grant.ballot == ballot]
            steps |= {grant.learned_at for grant in grants} - {None}
            last = None
            for step in sorted(steps):
                status = self._describe_ballot(ballot, step)
                if status != last:
                    changes.append([step, row, *status])
                    last = status
        return sorted(changes, key=lambda item: item[:2])

    def _describe_ballot(self, ballot: Value, step_number: int) -> tuple[str, str | None]:
        """Return a ballot's status text and proposed value after `step_number`."""
        quorums = [
            (kind, nodes, v)
            for step, quorum_ballot, kind, nodes, v in self.ballots.quorums
            if quorum_ballot == ballot and step <= step_number
        ]
        value, since = self._get_proposal(ballot)
        chosen, abandoned_at = [v for kind, _, v in quorums if kind == "chosen"], self._find_abandon_step(ballot)
        if len(chosen) > 1:
            return f"{join_phrases(chosen)} are both chosen", chosen[0]
        if chosen:
            learner = self.ballots.find_first_learner(ballot, chosen[0])
            is_known = any(kind == "known" for kind, *_ in quorums)
            name = self.names[learner] if is_known and learner is not None else "nobody"
            return f"{chosen[0]} is chosen, and {name} knows", chosen[0]
        owner = self.ballots.owners[ballot]
        suffix = (
            ""
            if owner is None or abandoned_at is None or abandoned_at > step_number
            else f", {self.names[owner]} has moved on"
        )
        openers = [self.names[i] for i in sorted(self.ballots.openers[ballot])]
        prefix = f"shared by {join_phrases(openers)}: " if owner is None else ""
        if since is not None and since <= step_number:
            progress = self._format_progress("vote", 2, self.ballots.votes, ballot, step_number)
            return f"{prefix}asks for {value}: {progress}{suffix}", value
        return prefix + self._format_progress(
            self._reply_noun, 1, self.ballots.promises, ballot, step_number
        ) + suffix, None

    def _format_progress(self, noun: str, phase: int, grants: list[Grant], ballot: Value, step: int) -> str:
        nodes = {g.node for g in grants if g.ballot == ballot and g.learned_at is not None and g.learned_at <= step}
        sizes = {len(quorum) for quorum in self.ballots.get_quorum_system(phase)}
        needed = f", {min(sizes)} needed" if len(sizes) == 1 else ""
        return format_count(len(nodes), noun) + needed

    def _get_proposal(self, ballot: Value) -> tuple[str | None, int | None]:
        return self.ballots.proposals.get(ballot, (None, None))

    def _find_abandon_step(self, ballot: Value) -> int | None:
        """Return the step at which the ballot's owner opens another ballot, if any."""
        ballots, owner = self.ballots, self.ballots.owners[ballot]
        later = [ballots.opened[b][0] for b in ballots.rows if ballots.owners[b] == owner is not None and b != ballot]
        return min((step for step in later if step > ballots.opened[ballot][0]), default=None)

    def build_node_view(self, step: int, node: int) -> JsonObject:
        return (
            self.ballots.build_node_view(
                self.view_model.system.classes[node], self.view_model.get_local_state(step, node).fields
            )
            if self.is_acceptor(node)
            else {}
        )

    def find_held_value(self, node: int, local: LocalState) -> HeldValue | None:
        """Return the value of an acceptor's last vote."""
        if not self.is_acceptor(node):
            return None
        field, _, text = self.find_vote(node, local) or (None, None, None)
        return field, text

    def find_vote(self, node: int, local: LocalState) -> Vote | None:
        return (
            self.ballots.find_vote(self.view_model.system.classes[node], local.fields)
            if self.is_acceptor(node)
            else None
        )

    def handles_message(self, message: Message) -> bool:
        return bool(self) and hasattr(message, "ballot")

    def find_message_value(self, message: Message) -> str | None:
        return self.ballots.find_message_value(message)

    def format_value(self, value: Value) -> str | None:
        if not self:
            return None
        tag, vote = self.ballots.get_tag(value), self.ballots.format_vote(value)
        if tag:
            return tag
        if vote:
            return " ".join(vote)
        return self.ballots.format_value(value) if has_sessions(value) else self.view_model.format_collection(value)

    def format_field(self, name: str, value: Value) -> str | None:
        is_unset = name in BALLOT_FIELDS and self.ballots.get_tag(value) is None
        return "none" if is_unset else None

    def describe_node(self, step: int, node: int, undecided: bool) -> str | None:
        if not (undecided and self.is_acceptor(node)):
            return None
        _, proposal = self.view_model.find_stored_value(node, self.view_model.get_local_state(step, node))
        return proposal and f"wants {proposal}"

    def describe_step(self, step: int) -> Iterator[str]:
        quorums = self.quorums_by_step.get(step, [])
        known = [ballot for ballot, kind, *_ in quorums if kind == "known"]
        for ballot, kind, nodes, value in quorums:
            tag, members = self.ballots.tags[ballot], join_phrases([self.names[i] for i in nodes])
            verb = "has" if len(nodes) == 1 else "have"
            if kind == "prepared":
                yield f"{capitalize(members)} {verb} {self._reply_verb}: {tag} is prepared."
            elif kind == "chosen":
                suffix = f", and {members} knows" if ballot in known else ", though nobody knows it yet"
                yield f"With that, {value} is chosen: {members} {verb} accepted it in {tag}{suffix}."
            elif not any(quorum_ballot == ballot and other == "chosen" for quorum_ballot, other, *_ in quorums):
                learner = self.ballots.find_first_learner(ballot, value)
                assert learner is not None
                yield f"Now {self.names[learner]} knows that {value} is chosen."

    def explain_no_op(self, diff: StepDiff) -> str:
        """Explain that a message is ignored because its ballot has been superseded."""
        event, state = self.view_model.run.events[diff.k - 1], self.view_model.get_fields(diff.k, diff.i)
        message = getattr(getattr(event, "envelope", None), "message", None)
        row = self.ballots.get_row(getattr(message, "ballot", None))
        if row is None:
            return ""
        is_owner = self.ballots.owners[self.ballots.rows[row]] == diff.i
        promised, current = (self.ballots.get_row(state.get(name)) for name in ("promised", "ballot"))
        if not is_owner and promised is not None and promised > row:
            return f"But it has promised {self.ballots.tags[self.ballots.rows[promised]]}."
        if is_owner and current is not None and current > row:
            return f"But it has moved on to {self.ballots.tags[self.ballots.rows[current]]}."
        return ""

    def describe_actions(self, diff: StepDiff) -> tuple[list[str], set[str]]:
        if not self.is_acceptor(diff.i):
            return [], set()
        ballots, changed, actions = self.ballots, dict(diff.list_other_changes()), []
        opened = ballots.get_tag(changed.get("ballot"))
        if opened:
            actions.append(f"opens ballot {opened}")
        promised = ballots.get_tag(changed.get("promised"))
        voted = diff.new_value and ballots.find_vote(diff.cls, self.view_model.get_local_state(diff.k, diff.i).fields)
        if promised and not (voted and voted[1] == changed["promised"]):
            is_own_ballot = changed.get("ballot") == changed["promised"]
            actions.append("promises to take part" if is_own_ballot else f"promises to ignore ballots below {promised}")
        proposal = self.view_model.label_value(changed.get("client_value"))
        if proposal and proposal != diff.proposed:
            actions.append(f"wants {proposal}")
        if self.view_model.label_value(changed.get("proposal")):
            actions += self._describe_value_selection(diff)
            changed.pop("votes", None)
        for name, noun in (("promises", "promise"), ("answers", "answer"), ("votes", "vote")):
            if changed.get(name) and not opened:
                count = len({x[0] if isinstance(x, tuple) else x for x in changed[name]})
                actions.append(f"has {count} {noun}{'s' * (count > 1)}")
        return actions, CAPTIONED_FIELDS if voted else CAPTIONED_FIELDS - {"voted"}

    def _describe_value_selection(self, diff: StepDiff) -> list[str]:
        """Describe the earlier votes reported to a proposer and the value it selects."""
        event = self.view_model.run.events[diff.k - 1]
        answers = [answer for name in ("promises", "answers") for answer in as_pairs(diff.get_before(name)) or ()]
        reported = [item for answer in answers for item in (answer if isinstance(answer, tuple) else (answer,))]
        if isinstance(event, Deliver):
            message = event.envelope.message
            reported += [getattr(message, name) for name in message._fields]
        votes = sorted({vote for vote in map(self.ballots.format_vote, reported) if vote})
        listing = join_phrases([" ".join(vote) for vote in votes]) if votes else "no earlier votes"
        return [f"has learned of {listing}", f"settles on {self.view_model.label_value(diff.get_after('proposal'))}"]
