"""Choose the steps at which a run without narration pauses.

A short run pauses at every step, but consecutive steps that do nothing share a moment. A long run is summarized. So is
a reader's fork of a protocol that has stories (see `brief`), where most steps only count a reply.

A reader makes a move to see what comes of it. So each move starts a *part* of the run, which lasts until the next one,
and a part is summarized on its own. Some steps are always moments: the move, the first few faults and the last, and any
violation with what brought it about. After the move and after each of those faults, so are the first commit, the first
and last election, and the first decision with the broadcast that led to it.

Any other step has to be *news*, and the first of its kind in the part. A counterexample starts like any other run and
goes wrong late, so there it is the last of its kind among the `causes`. Nothing is added to reach a number: a crash
that changes nothing is followed only by the run's ending.
"""

from collections.abc import Hashable, Iterator, Mapping
from itertools import pairwise, takewhile

from consensus_lab.viz.scene.captions.log_stories import Discard
from consensus_lab.viz.scene.captions.moments import MAX_FAULTS, NODE_FAULTS, is_idle, is_opening, narrate_moment
from consensus_lab.viz.scene.causes import find_causes, find_late_delivery, find_sending_step, find_violating_step
from consensus_lab.viz.scene.types import MessageRow, MomentRow, NodeState, Scene
from consensus_lab.viz.scene.verdicts import list_told_verdicts

MAX_SHORT_RUN = 40  # steps
MAX_MOMENTS_IN_PART = 6  # unless more steps than that are essential; an ordinary run counts its ending among them


def choose_moments(scene: Scene, fork: int | None, discards: Mapping[int, Discard]) -> list[MomentRow]:
    """Return the steps at which to pause, from step 0 on, with their captions.

    A reader's run has its first `fork` steps in common with the one from which it forked. At the steps in `discards`, a
    server discards entries of its log.
    """
    steps = scene["steps"]
    last = len(steps)
    if last <= MAX_SHORT_RUN and (fork is None or not any("story" in step for step in steps)):
        pairs = enumerate(pairwise(steps), 1)
        shared = {number for number, pair in pairs if all(map(is_idle, pair)) and "verdicts" not in pair[0]}
        chosen = set(range(1, last + 1)) - shared
    else:
        moves = [number for number, step in enumerate(steps, 1) if "by" in step]
        starts = sorted({1, min(fork or 0, last) + 1, *moves, last + 1})
        summary = _Summary(scene, discards, is_fork=fork is not None)
        chosen = {number for start, stop in pairwise(starts) for number in summary.choose(range(start, stop))}
    return [
        MomentRow(number, narrate_moment(scene, since, number, is_brief=fork is not None, is_news=number in chosen))
        for since, number in pairwise([0, *sorted({0, *chosen, last})])
    ]


class _Summary:
    """What is worth telling in each part of one run."""

    def __init__(self, scene: Scene, discards: Mapping[int, Discard], is_fork: bool) -> None:
        self._scene = scene
        self._discards = discards
        self._steps = dict(enumerate(scene["steps"], 1))
        self._majorities = _classify_majorities(scene)
        self._violation = 0 if is_fork else find_violating_step(scene)  # A fork is about its moves.
        self._causes = find_causes(scene) if self._violation else set()
        self._opening = len(list(takewhile(lambda step: is_opening(scene, step), scene["steps"])))
        self._has_log = "logs" in scene
        self._is_for_deciding = any(verdict["name"] == "Termination" for verdict in list_told_verdicts(scene))
        self._limit = MAX_MOMENTS_IN_PART if is_fork or self._violation else MAX_MOMENTS_IN_PART - 1
        if not (self._has_log or self._is_for_deciding):  # It has no outcome that would sum up its other steps.
            self._limit *= 2
        self._sent: dict[int, list[MessageRow]] = {}  # by step
        for message in scene["messages"]:
            self._sent.setdefault(message.sent, []).append(message)
        self._states = [scene["nodes"]]  # by step, and then by node
        for step in scene["steps"]:
            updates = step.get("set", {})
            self._states.append([updates.get(str(node), state) for node, state in enumerate(self._states[-1])])

    def choose(self, part: range) -> set[int]:
        """Return the steps at which to pause in a part."""
        faults = [each for each in part if "outages" in self._steps[each] or self._steps[each]["kind"] in NODE_FAULTS]
        chosen = {*faults[:MAX_FAULTS], *faults[-1:], *filter(part.__contains__, self._iter_essential_steps())}
        for start, stop in pairwise(sorted({part.start, *faults[:MAX_FAULTS], part.stop})):
            chosen.update(self._iter_outcomes(range(start, stop)))
        told = {self._classify(number) for number in chosen}
        for number in sorted(filter(self._is_news, part), key=self._rank):
            kind = self._classify(number)
            if kind not in told and len(chosen) < self._limit:
                told.add(kind)
                chosen.add(number)
        # The reader has to see an entry in a log before it is discarded.
        taken = {self._discards[number].taken for number in chosen if number in self._discards}
        return chosen | {number for number in taken if number in part}

    def _iter_essential_steps(self) -> Iterator[int]:
        """Yield the end of the opening proposals, the reader's moves, and the violations."""
        scene = self._scene
        yield self._opening
        yield from (number for number, step in self._steps.items() if "by" in step)
        yield from (verdict["violated"] or 0 for verdict in list_told_verdicts(scene) if not verdict.get("eventual"))
        if self._violation:
            commit = max(self._list_commits(range(self._violation)), default=0)
            yield from (find_sending_step(scene, self._violation) or 0, find_late_delivery(scene) or 0, commit)

    def _list_commits(self, part: range) -> list[int]:
        return [each["step"] for each in self._scene.get("majorities", ()) if "index" in each and each["step"] in part]

    def _iter_outcomes(self, part: range) -> Iterator[int]:
        """Yield what comes of the move or fault with which some steps begin."""
        elections = [number for number in part if self._is_election(number)]
        decisions = [number for number in part if self._steps[number].get("mark") == "decide"]
        setbacks = [number for number in part if self._is_setback(number, move=part.start)]
        yield from [*self._list_commits(part)[:1], *elections[:1], *elections[-1:], *decisions[:1], *setbacks[:1]]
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
        if number < self._opening:  # The moment that ends the opening tells it.
            return False
        if number in self._majorities or number in self._discards or step["kind"] == "propose":
            return True
        if step["kind"] in ("drop", "duplicate", *NODE_FAULTS):  # The next caption tells a crash or a restart.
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
            return "mark" in step and (step["mark"] == "decide" or after["value"] not in decided)
        if "mark" in step or sent or after["status"] != before["status"]:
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
        before, after = self._get_change(number)
        if not self._has_log and "mark" in step and self._is_for_deciding:
            return step["mark"], after["value"], self._majorities.get(number)
        message = self._get_message(number)
        subject = message.label if message else step.get("name", self._is_for_deciding and step.get("value"))
        sent = frozenset(each.label for each in self._sent.get(number, ()))
        fields = () if self._is_for_deciding or self._has_log or after is before else after["fields"]
        return step["kind"], subject, step.get("stopped"), sent, tuple(field.name for field in fields)

    def _rank(self, number: int) -> tuple[bool, bool, bool, int]:
        """Return a key that puts causes first, and then what a step achieves, and what a node starts or refuses."""
        step = self._steps[number]
        is_major = number in self._majorities or number in self._discards or step.get("mark") == "decide"
        is_notable = "mark" in step or "stopped" in step or step["kind"] != "deliver"
        return number not in self._causes, not is_major, not is_notable, -number if self._violation else number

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


def _classify_majorities(scene: Scene) -> dict[int, Hashable]:
    """Return the kind of each step that elects a leader, commits an entry, or first gives a value a majority."""
    kinds: dict[int, Hashable] = {}
    for majority in scene.get("majorities", ()):
        if "value" not in majority:
            kinds[majority["step"]] = majority["step"]  # Every election and commit is news.
        elif majority["value"] not in kinds.values():
            kinds[majority["step"]] = majority["value"]
    return kinds
