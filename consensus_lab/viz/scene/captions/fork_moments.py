"""Choose the steps at which a reader's fork pauses, and caption them.

A reader makes a move to see what comes of it. So each move starts a *part* of the run, which lasts until the next one,
and a part is told on its own. Its move is always a moment, and so are any fault or violation, its first commit,
its first and last election, and its first decision with the broadcast that led to it.

Any other step has to be *news*, and the first of its kind in the part. Nothing is added to reach a number: a crash
that changes nothing is followed only by the run's ending.
"""

from collections.abc import Hashable, Iterator, Mapping
from itertools import pairwise

from consensus_lab.viz.scene.captions.key_moments import choose_steps, classify_majorities, narrate_moment
from consensus_lab.viz.scene.captions.short import Discard
from consensus_lab.viz.scene.types import MessageRow, MomentRow, NodeState, Scene, Step
from consensus_lab.viz.scene.verdicts import list_told_verdicts, name_violation, tell_violation

MAX_MOMENTS_BEFORE_FORK = 4  # unless more steps than that are essential
MAX_MOMENTS_IN_PART = 6  # likewise; the ending comes on top


def choose_fork_moments(scene: Scene, fork: int, discards: Mapping[int, Discard]) -> list[MomentRow]:
    """Return the steps at which to pause, from step 0 on, with their captions.

    The run has its first `fork` steps in common with the one from which it forked. At the steps in `discards`, a
    server discards entries of its log.
    """
    last = len(scene["steps"])
    moves = [number for number, step in enumerate(scene["steps"], 1) if "by" in step]
    first = min(fork + 1, last + 1, *moves)
    chosen = {0, *choose_steps(scene, range(1, first), MAX_MOMENTS_BEFORE_FORK)}
    story = _Story(scene, discards)
    for start, stop in pairwise(sorted({first, *moves, last + 1})):
        chosen.update(story.choose(range(start, stop)))

    moments = [MomentRow(0, narrate_moment(scene, 0, 0))]
    for since, number in pairwise(sorted(chosen | {last})):
        if number == last:
            caption = _tell_ending(scene, is_news=last in chosen)
        elif number < first or not _is_intervention(scene["steps"][number - 1]):
            caption = narrate_moment(scene, since, number, is_brief=True)
        else:
            caption = _tell_intervention(scene, number)
        moments.append(MomentRow(number, caption))
    return moments


def _is_intervention(step: Step) -> bool:
    """Return whether a step is a reader's move, or has a fault."""
    return "by" in step or "outages" in step or step["kind"] in ("crash", "restart")


def _tell_step(step: Step) -> str:
    return " ".join([*step.get("outages", ()), step.get("story", step["caption"])])


def _tell_intervention(scene: Scene, number: int) -> str:
    """Caption a move or a fault by itself, with no summary of the steps before it."""
    caption = _tell_step(scene["steps"][number - 1])
    for verdict in list_told_verdicts(scene):
        violation = name_violation(verdict)
        if verdict["violated"] == number and violation not in caption:
            return f"{caption} {violation}."
    return caption


def _tell_ending(scene: Scene, is_news: bool) -> str:
    """Say how the run ends, after its last step if that `is_news`."""
    ending = scene.get("ending") or ""
    if not is_news:
        return ending
    step = scene["steps"][-1]
    caption = _tell_step(step)
    if step.get("effect") == "fails":  # Then the caption and the ending both give the error.
        return caption
    for verdict in list_told_verdicts(scene):
        violation = f"{tell_violation(verdict)}."
        if ending.startswith(violation):  # A step without a story has its full caption, which says the same.
            caption = caption.replace(f" {violation}", "")
    return f"{caption} {ending}"


class _Story:
    """What is worth telling in each part of one run."""

    def __init__(self, scene: Scene, discards: Mapping[int, Discard]) -> None:
        self._scene = scene
        self._discards = discards
        self._steps = dict(enumerate(scene["steps"], 1))
        self._majorities = classify_majorities(scene)
        self._has_log = "logs" in scene
        self._is_for_deciding = any(verdict["name"] == "Termination" for verdict in list_told_verdicts(scene))
        self._sent: dict[int, list[MessageRow]] = {}  # by step
        for message in scene["messages"]:
            self._sent.setdefault(message.sent, []).append(message)
        self._states = [scene["nodes"]]  # by step, and then by node
        for step in scene["steps"]:
            updates = step.get("set", {})
            self._states.append([updates.get(str(node), state) for node, state in enumerate(self._states[-1])])

    def choose(self, part: range) -> set[int]:
        """Return the steps at which to pause in a part."""
        chosen = set(self._iter_essential_steps(part))
        told = {self._classify(number) for number in chosen}
        for number in sorted(filter(self._is_news, part), key=self._rank):
            kind = self._classify(number)
            if kind not in told and len(chosen) < MAX_MOMENTS_IN_PART:
                told.add(kind)
                chosen.add(number)
        # The reader has to see an entry in a log before it is discarded.
        taken = {self._discards[number].taken for number in chosen if number in self._discards}
        return chosen | {number for number in taken if number in part}

    def _iter_essential_steps(self, part: range) -> Iterator[int]:
        yield from (number for number in part if _is_intervention(self._steps[number]))
        for verdict in list_told_verdicts(self._scene):
            violation = verdict["violated"]
            if violation is not None and violation in part and not verdict.get("eventual"):
                yield violation
        majorities = [majority for majority in self._scene.get("majorities", ()) if majority["step"] in part]
        commits = [majority["step"] for majority in majorities if "index" in majority]
        elections = [number for number in part if self._is_election(number)]
        decisions = [number for number in part if self._steps[number].get("mark") == "decide"]
        setbacks = [number for number in part if self._is_setback(number, move=part.start)]
        yield from [*commits[:1], *elections[:1], *elections[-1:], *decisions[:1], *setbacks[:1]]
        if decisions and not self._has_log and (request := self._find_broadcast(decisions[0])) in part:
            yield request

    def _find_broadcast(self, number: int) -> int:
        """Return the step whose broadcast led to a reply that step `number` receives, or else that same step."""
        reply = self._get_message(number)
        request = self._get_message(reply.sent) if reply and reply.sent else None
        if not reply or not request or request.sender != reply.receiver or len(self._sent[request.sent]) < 2:
            return number
        return request.sent

    def _is_election(self, number: int) -> bool:
        before, after = self._get_change(number)
        return before["status"] != "leader" and after["status"] == "leader"

    def _is_setback(self, number: int, move: int) -> bool:
        """Return whether a step stops a request that the reader's move sent, or delivers the copy that it made."""
        message = self._get_message(number)
        cause = self._steps[move]
        if number == move or "by" not in cause or not message or message.sent != move:
            return False
        is_stopped = "stopped" in self._steps[number] or self._steps[number]["kind"] == "drop"
        return cause["kind"] == "duplicate" or (is_stopped and cause["kind"] != "deliver")

    def _is_news(self, number: int) -> bool:
        """Return whether a step does more than count a reply, repeat a heartbeat or lose a message."""
        step = self._steps[number]
        if number in self._majorities or number in self._discards or step["kind"] == "propose":
            return True
        if step["kind"] in ("drop", "duplicate"):
            return False
        if self._is_outdated(number) and step.get("mark") is None:
            return False
        if "stopped" in step:
            return self._is_refusal_news(number)
        before, after = self._get_change(number)
        has_changed = after is not before and bool(after["fields"])
        sent = self._sent.get(number, [])
        if self._has_log:  # Its elections and commits tell what the servers' other messages achieve.
            is_deposed = before["status"] == "leader" != after["status"]
            clients = self._scene.get("clients", ())
            is_answer = any(message.receiver in clients for message in sent)
            received = self._get_message(number)
            is_request = received is not None and received.sender in clients
            return is_deposed or is_answer or ((is_request or step["kind"] == "timeout") and has_changed and bool(sent))
        if decided := self._list_decided(number):  # The outcome is settled, unless another value is still about.
            return "effect" in step and (step.get("mark") == "decide" or after["value"] not in decided)
        if "effect" in step or sent or after["status"] != before["status"]:
            return True
        return has_changed and not self._is_for_deciding

    def _is_refusal_news(self, number: int) -> bool:
        """Return whether a message that is ignored or rejected still asks for something, as a late reply doesn't."""
        message = self._get_message(number)
        if not message:
            return False
        if self._has_log:
            return self._steps[number].get("stopped") == "rejected"
        before, _ = self._get_change(number)
        if message.value is not None and message.value == before["value"]:
            return False
        cause = self._steps[message.sent]["kind"] if message.sent else "start"
        if len(self._sent[message.sent]) == 1:  # It is a reply, or else a request to one node, such as a coordinator.
            return cause in ("propose", "start")
        return not self._list_decided(number)

    def _is_outdated(self, number: int) -> bool:
        """Return whether a step delivers a message whose sender has since timed out, and so has moved on."""
        message = self._get_message(number)
        if not message:
            return False
        later = [self._steps[step] for step in range(message.sent + 1, number)]
        return any(step["kind"] == "timeout" and step["node"] == message.sender for step in later)

    def _classify(self, number: int) -> Hashable:
        """Return a key that is equal for steps that would be told in nearly the same words."""
        step = self._steps[number]
        if self._has_log and number in self._majorities:
            return number  # Every election and commit is news.
        if number in self._discards or "decision" in step:  # The latter is a node's second.
            return "change of mind", step["node"]
        if not self._has_log and "effect" in step and "stopped" not in step:
            return step["effect"], self._majorities.get(number)
        message = self._get_message(number)
        subject = message.label if message else step.get("name")
        sent = frozenset(each.label for each in self._sent.get(number, ()))
        return step["kind"], subject, step.get("stopped"), sent

    def _rank(self, number: int) -> tuple[bool, bool, int]:
        """Return a key that sorts first what a step achieves, then what a node starts or refuses, then the rest."""
        step = self._steps[number]
        is_major = number in self._majorities or number in self._discards or step.get("mark") == "decide"
        is_notable = "effect" in step or step["kind"] != "deliver"
        return not is_major, not is_notable, number

    def _get_change(self, number: int) -> tuple[NodeState, NodeState]:
        """Return the state of a step's node before and after it. A new state lists only the fields that changed."""
        node = self._steps[number]["node"]
        return self._states[number - 1][node], self._states[number][node]

    def _get_message(self, number: int) -> MessageRow | None:
        step = self._steps[number]
        return self._scene["messages"][step["msg"]] if "msg" in step else None

    def _list_decided(self, number: int) -> list[str | None]:
        """Return the values that live nodes have decided before a step."""
        return [state["value"] for state in self._states[number - 1] if state["state"] == "decided"]
