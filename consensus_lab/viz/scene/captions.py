"""Generate two captions for each step of a run.

The *story* is for figures, whose cards already show the state. It says who heard what, and what it did. The full
caption is for Explore and the editor. It says what arrived, which fields changed, and what was decided and sent.
"""

from collections.abc import Iterable, Iterator, Sized
from itertools import groupby
from typing import Literal, NamedTuple

from consensus_lab.model.events import Crash, Deliver, Drop, Duplicate, Event, Propose, Restart, Timeout
from consensus_lab.model.fairness import omit_delivered
from consensus_lab.model.messages import Message
from consensus_lab.model.text import capitalize, humanize_class_name, show
from consensus_lab.model.values import freeze, strict_equal
from consensus_lab.viz.scene.chips import NONE, list_parts, to_text
from consensus_lab.viz.scene.phrases import abbreviate, count_words, end_sentence, get_field_verbs, join_phrases
from consensus_lab.viz.scene.types import Chips, Mark, Property
from consensus_lab.viz.scene.view_model import RunViewModel

MAX_CHANGES = 3  # a caption names at most this many fields
MAX_STORY_ACTIONS = 2
MAX_PHRASE_WORDS = 4  # for a quotation or a change in a story
MAX_LABEL_WORDS = 3  # for a message with its fields, such as "Accept 1B blue"


class Caption(NamedTuple):
    """The text and marker displayed for one step."""

    label: str  # entry in the event list
    effect: str  # short summary, such as "votes red"
    mark: Mark | Literal[""]  # marker in the space-time diagram
    text: str


class Narrator:
    """Caption generator for one run; `verdicts` is the scene's "properties" entry."""

    def __init__(self, view_model: RunViewModel, verdicts: list[Property]) -> None:
        self.view_model, self.run, self.names, self.verdicts = view_model, view_model.run, view_model.names, verdicts
        self.messages = self.run.message_records
        self._message_ended_at, self._message_sent_at = {}, {}
        for number, record in enumerate(self.messages):
            if record.end is not None:
                self._message_ended_at.setdefault(record.end, number)
            self._message_sent_at.setdefault(record.sent, number)

    def find_message_index(self, step: int) -> int | None:
        """Return the index of the message that `step` delivers, drops or creates by duplication."""
        event = self.run.events[step - 1]
        if isinstance(event, Duplicate):
            return self._message_sent_at.get(step)
        return self._message_ended_at.get(step) if isinstance(event, (Deliver, Drop)) else None

    def build_caption(self, step: int) -> Caption:
        """Build the caption of `step`, counting from 1."""
        event, view_model = self.run.events[step - 1], self.view_model
        if isinstance(event, (Drop, Duplicate)):
            verb, effect, mark = ("loses", "lost", "drop") if isinstance(event, Drop) else ("duplicates", "copied", "")
            route = f"from {self.names[event.envelope.sender]} to {self.names[event.envelope.receiver]}"
            text = f"The network {verb} {view_model.format_message(event.envelope.message)} {route}."
            return Caption(view_model.describe_event(Deliver(event.envelope)), effect, mark, text)
        label, name = view_model.describe_event(event), self.names[event.node]
        if isinstance(event, Crash):
            return Caption(label, "", "crash", self._describe_crash(step, event.node))
        output = self.run.output(step).splitlines()
        printed = [end_sentence(f"It prints {join_phrases(f'“{line}”' for line in output)}")] if output else []
        before, after = (c.failure(event.node) for c in self.run.configurations[step - 1 : step + 1])
        if before:
            return Caption(label, "", "", f"{name} has halted and does nothing.")
        if after:
            return Caption(label, "fails", "", " ".join([f"{label}: {name} {after}.", *printed]))
        actions = _share_verbs(self._describe_actions(step, event))
        sentences = [
            end_sentence(capitalize(self._describe_event(step, event))),
            f"It {join_phrases(actions)}." if actions else "Nothing changes.",
            *printed,
            *self._describe_properties(step, event.node),
        ]
        return Caption(label, *self._summarize(step, event), " ".join(sentences))

    def tell_story(self, step: int) -> str | None:
        """Return the story of `step`, or None for a fault or an error, whose full caption serves as one."""
        event = self.run.events[step - 1]
        if isinstance(event, (Drop, Duplicate, Crash)) or self.run.configurations[step].failure(event.node):
            return None
        opening = self._tell_event(step, event)
        actions = list(self._tell_actions(step, event))[:MAX_STORY_ACTIONS]
        if not actions and (change := self._tell_change(step, event)):
            actions = [change]
        return end_sentence(capitalize(join_phrases([opening, *_share_verbs(actions)])))

    def _tell_event(self, step: int, event: Event) -> str:
        name = self.names[event.node]
        match event:
            case Timeout():
                return f"{name} times out"
            case Deliver(envelope) if envelope.sender != envelope.receiver:
                return f"{name} hears {self._name_message(envelope.message)} from {self.names[envelope.sender]}"
        return self._describe_event(step, event)

    def _name_message(self, message: Message) -> str:
        quotation = self.view_model.quote_message(message)
        if 0 < count_words(quotation) <= MAX_PHRASE_WORDS:
            return quotation
        label = self.view_model.format_message(message)
        return label if count_words(label) <= MAX_LABEL_WORDS else type(message).__name__

    def _tell_actions(self, step: int, event: Event) -> Iterator[str]:
        """Yield a verb phrase for each thing that the node does, most important first."""
        view_model = self.view_model
        if stop := view_model.find_stop(step):
            yield "ignores it" if stop == "ignored" else "rejects it"
        role = view_model.get_role(step, event.node)
        if role and role != view_model.get_role(step - 1, event.node):
            yield f"becomes {role}"
        if stop:
            return
        effect, _ = self._summarize(step, event)
        if effect:
            yield effect
        receivers_by_kind: dict[str, set[int]] = {}
        for receiver, message in self.run.reaction(step).sent:
            receivers_by_kind.setdefault(type(message).__name__, set()).add(receiver)
        for kind, receivers in receivers_by_kind.items():
            if isinstance(event, Deliver) and receivers == {event.envelope.sender} and len(receivers_by_kind) == 1:
                yield f"replies with {kind}"
            elif len(receivers) == len(self.names) - 1 > 1:
                yield f"sends {kind} to everyone"
            else:
                yield f"sends {kind} to {join_phrases(self.names[i] for i in sorted(receivers))}"

    def _tell_change(self, step: int, event: Event) -> str | None:
        """Return a verb phrase for a step that only changes the node's state, if a few words can say how."""
        if not isinstance(event, (Deliver, Timeout)):
            return None  # A proposal or a restart is news enough.
        before, after = (self.view_model.get_tally(k, event.node) or [] for k in (step - 1, step))
        if after.count(None) < before.count(None):
            return "counts the vote"
        for timer, delay in self.run.reaction(step).timer_updates:
            if delay is not None:
                return f"starts its {show(timer)} timer"
        for change in self._describe_changes(step, event.node):
            if count_words(change) <= MAX_PHRASE_WORDS and not change.startswith("clears"):
                return change
        return None

    def _summarize(self, step: int, event: Event) -> tuple[str, Mark | Literal[""]]:
        """Return the step's effect and its marker."""
        before, after = (self.view_model.get_appearance(k, event.node) for k in (step - 1, step))
        if isinstance(event, Restart):
            return "", "restart"
        if after.decided != before.decided:
            return f"decides {abbreviate(self._print_decision(step, event.node))}", "decide"
        if after.held and after.held != before.held:
            is_own = isinstance(event, Propose) and get_field_verbs(after.held.field)[0] == "takes"
            return "" if is_own else f"{get_field_verbs(after.held.field)[0]} {abbreviate(after.held.label)}", "vote"
        return self.view_model.find_stop(step) or "", ""

    def _describe_event(self, step: int, event: Event) -> str:
        name = self.names[event.node]
        match event:
            case Timeout(_, timer):
                return f"{name}’s timer “{show(timer)}” goes off"
            case Deliver(envelope) if envelope.sender == envelope.receiver:
                return f"{name} starts"
            case Deliver(envelope):
                sender = self.names[envelope.sender]
                sender += "" if self.view_model.is_up(step, envelope.sender) else ", which has crashed"
                if quotation := self.view_model.quote_message(envelope.message):
                    return f"{name} hears from {sender}: {quotation}"
                return f"{name} receives {self.view_model.format_message(envelope.message)} from {sender}"
        return self.view_model.describe_event(event)

    def _describe_actions(self, step: int, event: Event) -> Iterator[str]:
        """Yield a verb phrase for each thing that the node does."""
        node, reaction, stop = event.node, self.run.reaction(step), self.view_model.find_stop(step)
        if stop:
            yield {"ignored": "ignores the message", "rejected": "rejects the message"}[stop]
        if isinstance(event, Restart):
            yield from self._describe_recovery(step, node)
        yield from (f"draws {show(round(c, 6) if type(c) is float else c)}" for c in getattr(event, "choices", ()))
        changes = self._describe_changes(step, node)
        yield from changes
        if self.view_model.get_decisions(step, node) != self.view_model.get_decisions(step - 1, node):
            yield f"decides {self._print_decision(step, node)}"
        armed = self.run.configurations[step - 1].timers(node)
        for timer, delay in {freeze(update[0]): update for update in reaction.timer_updates}.values():
            if not reaction.sent and (delay and timer not in armed or not changes):
                yield f"{'sets' if delay else 'stops'} its timer “{show(timer)}”"
        receivers_by_text = {}
        for to, message in reaction.sent:
            receivers_by_text.setdefault(self.view_model.format_message(message), {})[self.names[to]] = None
        for text, receivers in receivers_by_text.items():
            is_broadcast = len(receivers) == len(self.names) - 1 > 1
            yield f"sends {text} to {'everyone' if is_broadcast else join_phrases(receivers)}"

    def _describe_changes(self, step: int, node: int) -> list[str]:
        """Describe the fields that changed, or only those on the node's card if any of them did."""
        view_model = self.view_model
        # A restarting node begins from its durable state, not from its state before the crash.
        before, after = self.run.configurations[step - 1 : step + 1]
        was_up, changes = view_model.is_up(step - 1, node), {}
        for name in after.list_changed_fields(before, node):
            old = (view_model.get_fields(step - 1, node) if was_up else before.fields(node)).get(name)
            new = view_model.get_fields(step, node).get(name)
            if (chips := view_model.print_field(name, new)) == view_model.print_field(name, old):
                continue
            kept = [chip for chip in view_model.print_field(name, old) if not isinstance(chip, dict)]
            added: Chips = [chip for chip in chips if chip not in kept and not isinstance(chip, dict)]
            is_collection = isinstance(new, (list, set, frozenset, dict)) or old == ()
            has_same_keys = isinstance(old, dict) and isinstance(new, dict) and old.keys() == new.keys()
            if (
                is_collection
                and isinstance(old, Sized)
                and isinstance(new, Sized)
                and len(new) - len(old) == len(added) > 0
            ):
                changes[name] = f"adds {to_text(added, ', ')} to {name}"
            elif has_same_keys and len(chips) > 2 and len(added) == 1:
                key, *parts = list_parts(added)
                changes[name] = f"sets {name}[{key}] to {' '.join(parts)}"
            elif chips == NONE:
                changes[name] = f"clears {name}"
            else:
                changes[name] = f"sets {name} to {to_text(chips, ', ' if is_collection else ' ')}"
        shown = [name for name in changes if name in (view_model.get_card_fields(node) or ()) or name == "role"]
        return [changes[name] for name in (shown or [*changes])[:MAX_CHANGES]]

    def _print_decision(self, step: int, node: int) -> str:
        return to_text(self.view_model.to_chips(self.view_model.get_state(step, node).decisions[-1]))

    def _describe_crash(self, step: int, node: int) -> str:
        records = [record for record in self.messages if record.envelope.sender == node and record.sent <= step]
        pending = {record.envelope.receiver for record in records if record.end is None or record.end > step}
        receivers = [self.names[i] for i in sorted(pending - {node})]
        note = f" What it sent to {join_phrases(receivers)} is still in flight." if receivers else ""
        return f"{capitalize(self.names[node])} crashes.{note}"

    def _describe_recovery(self, step: int, node: int) -> list[str]:
        """Describe which state survives a restart and which is lost."""
        before, system = self.view_model.get_fields(step - 1, node), self.view_model.system
        defaults = system.default_fields(node)
        fields = [name for name, value in before.items() if not strict_equal(value, defaults.get(name))]
        retained = [name for name in fields if name in system.classes[node].durable]
        lost = [name for name in fields if name not in retained]
        retained += ["its decision"] if self.view_model.get_decisions(step - 1, node) else []
        actions = [f"remembers {join_phrases(retained)}"] if retained else []
        actions += [f"has forgotten {join_phrases(lost)}"] if lost else []
        return actions or ["had no state to lose"]

    def _describe_properties(self, step: int, node: int) -> Iterator[str]:
        for verdict in self.verdicts:
            if verdict["violated"] == step:
                yield self._describe_violation(verdict, step, node)
            elif verdict["met"] == step and verdict["name"] == "Termination":
                yield self._describe_termination(step)

    def _describe_violation(self, verdict: Property, step: int, node: int) -> str:
        before, after = (self.view_model.get_decisions(k, node) for k in (step - 1, step))
        if verdict["name"] == "Agreement" and after != before:
            if before:
                return f"But it had decided {before[0]}."
            deciders_by_value = {}
            for i, name in enumerate(self.names):
                for value in self.view_model.get_decisions(step, i):
                    if value != after[-1]:
                        deciders_by_value.setdefault(value, []).append(name)
            conflicts = [f"{join_phrases(names)} decided {value}" for value, names in deciders_by_value.items()]
            return f"But {join_phrases(conflicts)}."
        if verdict["name"] == "Validity":
            return "But nobody has proposed it."
        if verdict["name"] == "Termination" and self.view_model.system.is_quiescent(
            omit_delivered(self.view_model.run.rewind(step))
        ):
            return self._describe_deadlock(step) + "."
        return f"{humanize_class_name(verdict['name'])} is violated: {verdict['why']}."

    def _describe_deadlock(self, step: int) -> str:
        nodes = [
            i for i, cls in enumerate(self.view_model.system.classes) if cls.decides and self.view_model.is_up(step, i)
        ]
        waiting = [i for i in nodes if not self.view_model.get_decisions(step, i)]
        none_decided = not any(self.view_model.get_decisions(step, i) for i in range(len(self.names)))
        subject = (
            "nobody has"
            if none_decided
            else join_phrases([self.names[i] for i in waiting]) + (" has" if len(waiting) == 1 else " have")
        )
        tallies = [self.view_model.get_tally(step, i) for i in waiting]
        majority = self.run.system.n // 2 + 1
        split = all(tally and max(map(tally.count, self.view_model.labels.slots)) < majority for tally in tallies)
        no_majority = "no value has a majority, " if split and none_decided else ""
        return capitalize(
            f"{no_majority}nothing more can happen, and {subject}{'' if none_decided else ' not'} decided"
        )

    def _describe_termination(self, step: int) -> str:
        classes = self.view_model.system.classes
        deciders = [name for name, cls in zip(self.names, classes) if cls.decides]
        if len(deciders) < len(self.names):
            return f"Now {join_phrases(deciders)} {'have' if len(deciders) > 1 else 'has'} decided."
        all_up = all(self.view_model.is_up(step, i) for i in range(len(self.names)))
        return "Now every node has decided." if all_up else "Now every live node has decided."


def _share_verbs(phrases: Iterable[str]) -> list[str]:
    """Merge consecutive phrases with the same verb.

    >>> _share_verbs(["sets a to 1", "sets b to 2", "decides red"])
    ['sets a to 1 and b to 2', 'decides red']
    """
    groups = groupby((phrase.split(" ", 1) for phrase in phrases), key=lambda words: words[0])
    return [f"{verb} {join_phrases(rest for _, rest in group)}" for verb, group in groups]
