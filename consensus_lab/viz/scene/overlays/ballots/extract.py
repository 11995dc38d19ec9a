"""Reconstruct the ballots, promises, votes and quorums of a run.

Ballots are recognized by their conventional field names. A message belongs to the ballot in its `ballot` field. An
acceptor ignores ballots below `promised` and stores its last vote either as a (ballot, value) pair in `accepted` or as
a ballot in `voted`. A proposer's current ballot is `ballot`. Quorums are majorities unless the class attributes
`phase_1` and `phase_2` specify others.

A value is chosen once a quorum has accepted it in one ballot, whether or not any node knows. See "Paxos made simple"
(2001), section 2.2, https://lamport.azurewebsites.net/pubs/paxos-simple.pdf.
"""

from collections.abc import Callable, Hashable, Sequence
from functools import cached_property
from typing import NamedTuple

from consensus_lab.model.events import Deliver, Event, Propose, Timeout
from consensus_lab.model.message import Message
from consensus_lab.model.node import Node
from consensus_lab.model.run import MessageRecord, Run
from consensus_lab.model.values import Value, canonical_key, show
from consensus_lab.protocols.quorums import has_quorum, majorities
from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.scene.overlay import Vote
from consensus_lab.viz.scene.text import format_machine_state
from consensus_lab.viz.scene.view_model import as_pairs

VOTE_FIELDS = ("accepted", "voted")
BALLOT_FIELDS = ("ballot", "promised", "voted")

Sends = Sequence[tuple[int, Value]]  # (receiver, message with a ballot)


class Grant(NamedTuple):
    """A promise (if `value` is None) or a vote, made by `node` at `step`."""

    ballot: Value
    node: int
    value: str | None
    step: int
    learned_at: int | None  # the first step at which a proposer or learner knows of it


def has_ballots(cls: type[Node]) -> bool:
    """Return whether a node class votes in ballots, as opposed to electing leaders in terms."""
    return "term" not in cls.state_defaults and any(name in cls.state_defaults for name in ("promised", *VOTE_FIELDS))


class Ballots:
    """The ballots of a run; `label_value` returns a proposed value's label and None for anything else.

    Attributes
    ----------
    rows : list
        The ballots in ascending order.
    tags : dict
        A short label for each ballot, such as "1A".
    owners : dict
        The node that opened each ballot, or None if several did.
    promises, votes : list of Grant
    proposals : dict
        The first value proposed in each ballot, and the step at which it was sent.
    """

    def __init__(self, run: Run, label_value: Callable[[Value], str | None]) -> None:
        self.run, self.label_value = run, label_value
        self.messages: list[tuple[MessageRecord, Value]] = [
            (item, item.envelope.message)
            for item in run.message_records
            if get_ballot(item.envelope.message) is not None
        ]
        self.opened, self.proposals, openers = {}, {}, {}
        for record, message in self.messages:
            sender, ballot, value = record.envelope.sender, message.ballot, self._find_direct_value(message)
            _, opening_type = self.opened.setdefault(ballot, (record.sent, type(message)))
            if opening_type is type(message):
                openers.setdefault(ballot, set()).add(sender)
            if value is not None and sender in openers[ballot]:
                self.proposals.setdefault(ballot, (value, record.sent))
        self.owners = {ballot: min(nodes) if len(nodes) == 1 else None for ballot, nodes in openers.items()}
        self.openers = openers
        self.rows = sorted(self.opened, key=canonical_key)
        self.tags = self._build_tags()
        self._collect_grants()

    def __bool__(self) -> bool:
        return bool(self.rows)

    def find_vote(self, cls: type[Node], fields: tuple[Value, ...]) -> Vote | None:
        """Return the last vote recorded in a node's fields, if any."""
        state = dict(zip(cls.state_defaults, fields))
        vote = state.get("accepted")
        if isinstance(vote, tuple) and len(vote) == 2 and self.is_ballot(vote[0]):
            return "accepted", vote[0], self.format_value(vote[1])
        ballot = state.get("voted")
        if "accepted" not in state and ballot in self.proposals:
            return "voted", ballot, self.proposals[ballot][0]
        return None

    def format_value(self, value: Value) -> str:
        """Format a ballot's value, which for CASPaxos is a state machine's state."""
        return format_machine_state(value[0][0]) if has_sessions(value) else show(value)

    def format_vote(self, value: Value) -> tuple[str, str] | None:
        """Return the tag and value label of a (ballot, value) pair, or None for anything else."""
        is_vote = isinstance(value, tuple) and len(value) == 2 and self.is_ballot(value[0])
        return (self.tags[value[0]], self.format_value(value[1])) if is_vote else None

    def is_ballot(self, value: Value) -> bool:
        """Return whether `value` is a ballot opened in this run."""
        try:
            return value in self.opened
        except TypeError:
            return False

    def get_tag(self, value: Value) -> str | None:
        """Return a ballot's label, or None if `value` is not a ballot of this run."""
        try:
            return self.tags.get(value)
        except TypeError:
            return None

    def build_node_view(self, cls: type[Node], fields: tuple[Value, ...]) -> JsonObject:
        """Return the ballot chart rows of a node's promise (key "floor"), last vote (key "flag") and current ballot."""
        state, vote = dict(zip(cls.state_defaults, fields)), self.find_vote(cls, fields)
        view = {
            "floor": self.get_row(state.get("promised")),
            "ballot": self.get_row(state.get("ballot")),
            "flag": [self.get_row(vote[1]), vote[2]] if vote else None,
        }
        return {name: item for name, item in view.items() if item is not None}

    def get_row(self, ballot: Value) -> int | None:
        """Return a ballot's index in `rows`, or None if it is not a ballot of this run."""
        return self._row_by_ballot.get(ballot)

    @cached_property
    def _row_by_ballot(self) -> dict[Value, int]:
        return {ballot: row for row, ballot in enumerate(self.rows)}

    def find_message_value(self, message: Value) -> str | None:
        """Return the label of the value that a message carries, reports a vote for, or acknowledges."""
        label = self._find_direct_value(message)
        if label is None:
            votes = [self.format_vote(getattr(message, name)) for name in message._fields]
            label = next((vote[1] for vote in votes if vote), None)
        if label is None and type(message) in self._reply_types["votes"] and message.ballot in self.proposals:
            label = self.proposals[message.ballot][0]
        return label

    def _find_direct_value(self, message: Value) -> str | None:
        if getattr(message, "value", None) is not None:
            return self.format_value(message.value)
        texts = (self.label_value(getattr(message, name)) for name in message._fields)
        return next((text for text in texts if text is not None), None)

    def _build_tags(self) -> dict[Value, str]:
        names, all_pairs = self.run.system.names, all(isinstance(b, tuple) and len(b) == 2 for b in self.rows)
        separator = "" if all(len(name) == 1 for name in names) else " "
        if all_pairs and all(self.owners[ballot] == ballot[1] for ballot in self.rows):
            return {ballot: f"{ballot[0]}{separator}{names[ballot[1]]}" for ballot in self.rows}
        if all_pairs and len({ballot[1] for ballot in self.rows}) == 1:
            return {ballot: str(ballot[0]) for ballot in self.rows}
        return {ballot: str(ballot).replace(" ", "") for ballot in self.rows}

    def _collect_grants(self) -> None:
        """Find all promises and votes, and the message types that report them."""
        run, self._reply_types, grants = self.run, {"promises": set(), "votes": set()}, {"promises": {}, "votes": {}}
        for k, event in enumerate(run.events, 1):
            if not isinstance(event, (Deliver, Propose, Timeout)):
                continue
            i, cls = event.node, run.system.classes[event.node]
            sent = [(to, message) for to, message in run.reaction(k).sent if get_ballot(message) is not None]
            before, after = (self.find_vote(cls, run.configurations[j].local_states[i].fields) for j in (k - 1, k))
            if after and after != before:
                self._record_grant(grants, "votes", k, i, after[1], after[2], sent)
            ballot = self._find_prepare_ballot(event, i, sent)
            if (
                ballot is not None
                and (ballot, i) not in grants["promises"]
                and self._has_promised(cls, k, i, ballot, sent)
            ):
                self._record_grant(grants, "promises", k, i, ballot, None, sent)
        self.promises, self.votes = ([*grants[kind].values()] for kind in ("promises", "votes"))
        self.learned = {}  # (kind, ballot, value) -> {learner: {acceptor: step}}
        for kind, group in (("promises", self.promises), ("votes", self.votes)):
            for index, grant in enumerate(group):
                group[index] = grant._replace(learned_at=self._track_learners(kind, grant))

    def _record_grant(
        self,
        grants: dict[str, dict[Hashable, Grant]],
        kind: str,
        step: int,
        node: int,
        ballot: Value,
        value: Value,
        sent: Sends,
    ) -> None:
        if ballot not in self.opened:
            return
        grants[kind].setdefault(
            (ballot, node) if value is None else (ballot, node, value), Grant(ballot, node, value, step, None)
        )
        if node not in self.openers[ballot]:
            self._reply_types[kind] |= {type(message) for _, message in sent if message.ballot == ballot}

    def _find_prepare_ballot(self, event: Event, node: int, sent: Sends) -> Value:
        """Return the ballot whose phase 1 request is received or sent in this step, if any."""
        if isinstance(event, Deliver):
            message = event.envelope.message
            ballot = get_ballot(message)
            if (
                ballot is not None
                and self.opened[ballot][1] is type(message)
                and self._find_direct_value(message) is None
            ):
                return ballot
        opening = [message for _, message in sent if self.opened[message.ballot][1] is type(message)]
        return opening[0].ballot if opening and self._find_direct_value(opening[0]) is None else None

    def _has_promised(self, cls: type[Node], step: int, node: int, ballot: Value, sent: Sends) -> bool:
        state = dict(zip(cls.state_defaults, self.run.configurations[step].local_states[node].fields))
        if node in self.openers[ballot] and not any(to in self.openers[ballot] for to, _ in sent):
            pairs = [
                pair
                for value in state.values()
                if issubclass(type(value), (frozenset, dict))
                for pair in as_pairs(value)
            ]
            sends_value = any(self._find_direct_value(message) is not None for _, message in sent)
            return (
                state.get("promised") == ballot
                or sends_value
                or any(isinstance(p, tuple) and p[0] == node for p in pairs)
            )
        promised_row = self.get_row(state.get("promised"))
        if promised_row is not None and promised_row > self._row_by_ballot[ballot]:
            return False
        return any(to in self.openers[ballot] and message.ballot == ballot for to, message in sent)

    def _track_learners(self, kind: str, grant: Grant) -> int | None:
        """Record which nodes learn of a promise or vote, and return the earliest step at which one does.

        A proposer learns of its own promise or vote immediately.
        """
        if grant.ballot is not None and grant.node in self.openers[grant.ballot]:
            self._record_learner(kind, grant, grant.node, grant.step)
        reply_types = self._reply_types[kind]
        for record, message in self.messages:
            sender, receiver = record.envelope.sender, record.envelope.receiver
            if sender == grant.node and message.ballot == grant.ballot and type(message) in reply_types:
                if record.outcome == "deliver" and record.end is not None and record.sent >= grant.step:
                    self._record_learner(kind, grant, receiver, record.end)
        learners = self.learned.get((kind, grant.ballot, grant.value), {})
        steps = [step[grant.node] for step in learners.values() if grant.node in step]
        return min(steps, default=None)

    def _record_learner(self, kind: str, grant: Grant, learner: int, step: int) -> None:
        known = self.learned.setdefault((kind, grant.ballot, grant.value), {}).setdefault(learner, {})
        known[grant.node] = min(step, known.get(grant.node, step))

    def get_quorum_system(self, phase: int) -> tuple[frozenset[int], ...]:
        """Return the quorum system for phase 1 or 2."""
        cls = self.run.system.classes[0]
        return getattr(cls, f"phase_{phase}", ()) or majorities(sum(map(has_ballots, self.run.system.classes)))

    @cached_property
    def quorums(self) -> list[tuple[int, Value, str, list[int], Value]]:
        """The (step, ballot, kind, nodes, value) of each quorum, in order of formation.

        The kind is "prepared" when a proposer has a quorum of promises, "chosen" when a quorum has voted for one
        value, and "known" when some node has learned of those votes.
        """
        quorums = []
        for ballot in self.rows:
            prepared = self._find_learned_quorum("promises", ballot, None, 1)
            if prepared:
                quorums.append((prepared[0], ballot, "prepared", prepared[1], None))
            for value in dict.fromkeys(vote.value for vote in self.votes if vote.ballot == ballot):
                vote_steps = {
                    vote.node: vote.step for vote in self.votes if (vote.ballot, vote.value) == (ballot, value)
                }
                chosen = self._find_first_quorum(vote_steps, 2)
                if chosen:
                    quorums.append((chosen[0], ballot, "chosen", chosen[1], value))
                    known = self._find_learned_quorum("votes", ballot, value, 2)
                    if known:
                        quorums.append((max(known[0], chosen[0]), ballot, "known", known[1], value))
        kinds = ("prepared", "chosen", "known")
        return sorted(quorums, key=lambda quorum: (quorum[0], kinds.index(quorum[2]), self.get_row(quorum[1])))

    def find_first_learner(self, ballot: Value, value: Value) -> int | None:
        """Return the first node to learn of a quorum of votes for `value`, if any."""
        learners = self.learned.get(("votes", ballot, value), {})
        candidates = [(self._find_first_quorum(steps, 2), learner) for learner, steps in learners.items()]
        return min(((quorum[0], learner) for quorum, learner in candidates if quorum), default=(None, None))[1]

    def _find_learned_quorum(self, kind: str, ballot: Value, value: Value, phase: int) -> tuple[int, list[int]] | None:
        learners = self.learned.get((kind, ballot, value), {}).values()
        return min(filter(None, (self._find_first_quorum(steps, phase) for steps in learners)), default=None)

    def _find_first_quorum(self, steps: dict[int, int], phase: int) -> tuple[int, list[int]] | None:
        """Return the step and members of the earliest quorum, given the step at which each node joins."""
        for step in sorted(set(steps.values())):
            members = {node for node, since in steps.items() if since <= step}
            if has_quorum(self.get_quorum_system(phase), members):
                return step, sorted(members)
        return None


def has_sessions(value: Value) -> bool:
    """Return whether `value` has the form ((state, sessions), first command), as in CASPaxos with `ExactlyOnce`."""
    state = value[0] if isinstance(value, tuple) and len(value) == 2 else None
    return isinstance(state, tuple) and len(state) == 2 and isinstance(state[1], frozenset)


def get_ballot(message: Message) -> Value:
    """Return a message's ballot, or None if it has none."""
    return getattr(message, "ballot", None)
