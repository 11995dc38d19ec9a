"""Find the steps, nodes and messages of a run that a figure's captions are about."""

import re
from collections.abc import Callable, Iterable, Sequence
from typing import Any, NamedTuple

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.events import Deliver, Drop, Duplicate, Propose, describe
from consensus_lab.model.properties import Property
from consensus_lab.model.run import Run
from consensus_lab.viz.scene.key_moments import narrate_moment
from consensus_lab.viz.scene.logs import MAX_ENTRIES, has_log

Condition = str | int | Callable[[Configuration], object] | None
MAX_LISTED_STEPS = 40  # in error messages


class Moment(NamedTuple):
    """A key moment of a `Figure`. A plain tuple of the same items also works.

    Attributes
    ----------
    condition : str, int, callable or tuple
        The moment is the first step after the previous moment that matches one of:

        - words from the run's transcript, such as ``"C crashes"``, ``"A -> B Accept"``, ``"D decides"``,
          ``"A -> B RequestVote term=2"`` or ``"Agreement is violated"``
        - a function that takes a configuration and returns whether it matches
        - ``"start"`` (just after the opening proposals), ``"end"`` or a step number
        - a tuple with one condition per run, in which None keeps that run where it is
    caption : str
        The text under the picture. If it is empty, the step gets an automatic caption.
    focus : list of str or None, optional
        What the caption is about: nodes (``"C"``), fields (``"C.promised"``), log entries (``"C.log[2]"``) and
        messages (``"Accept"`` or ``"A -> C Accept"``) that are in flight or have arrived since the previous moment.
        Of several with the same type and link, only the latest counts. Other messages aren't drawn. Defaults to the
        node that takes the step, and the message that it receives or else those it sends. ``"C: tosses a coin"`` also
        tags the node with some words, and ``"C: crashed | asleep"`` has different words for each of two runs.
        If it is None for all the moments, every message is drawn, as in a figure without captions.
    line : str, optional
        Part of a line of code that ran in this step, for the code strip to show.
    observed : bool, default False
        Whether to show only what the figure's `observer` sees.

    Examples
    --------
    >>> Moment("A -> C Accept", "C ignores the late request.", focus=["C.promised", "A -> C Accept"]).caption
    'C ignores the late request.'
    """

    condition: Condition | tuple[Condition, ...]
    caption: str
    focus: Sequence[str] | None = ()
    line: str = ""
    observed: bool = False


def locate_moments(
    runs: Sequence[Run], moments: Sequence[Moment], properties: Callable[[Run], Iterable[Property]]
) -> list[list[dict[str, Any]]]:
    """Return the step, caption and focus of each moment, for each of the runs that play side by side."""
    located, unmatched = [], {(i, item): "" for i, moment in enumerate(moments) for item in _list_focus(moment)}
    for side, run in enumerate(runs):
        conditions = [m.condition[side] if isinstance(m.condition, tuple) else m.condition for m in moments]
        steps = find_steps(run, conditions, properties(run))
        previous = [0 if conditions[0] == "start" else max(steps[0] - 1, 0), *steps]
        located.append([])
        for i, (moment, since, k) in enumerate(zip(moments, previous, steps)):
            targets = _list_targets(run, since, k)
            focus = _get_default_focus(run, since if i == 0 or conditions[i] is None else max(k - 1, 0), k)
            if moment.focus:
                focus = {"nodes": [], "messages": [], "fields": []}
            for item in _list_focus(moment):
                name, _, tag = item.partition(": ")
                if tag and name in run.system.names and (words := (tag.split("|") * 2)[side].strip()):
                    focus.setdefault("tags", []).append([run.system.names.index(name), words])
                matches = [targets[name]] if name in targets else _find_messages(run, k, targets, item)
                for key, values in (pair for match in matches for pair in match.items()):
                    focus[key] += [value for value in values if value not in focus[key]]
                if matches:
                    unmatched.pop((i, item), None)
                elif (i, item) in unmatched:
                    unmatched[i, item] += "".join(f"\n  {name}" for name in targets if "→" in name)
            focus |= {"since": since} | ({"line": moment.line} if moment.line else {})
            located[-1].append({"k": k, "text": moment.caption, "focus": focus, "observed": moment.observed})
        _keep_awaited_messages(run, located[-1])
        if all(moment.focus is None for moment in moments):
            located[-1] = [{"k": moment["k"], "text": moment["text"]} for moment in located[-1]]
    for (i, item), messages in unmatched.items():
        advice = f"the messages at that moment are:{messages}" if messages else "there are no messages at that moment"
        raise ProtocolError(
            f"the focus of {moments[i].caption!r} must be a node, field or message, got {item!r}; {advice}"
        )
    return located


def _keep_awaited_messages(run: Run, moments: list[dict[str, Any]]) -> None:
    """Keep a message in focus between two moments that are about it, for as long as it is in flight."""
    shown = [moment["focus"]["messages"] for moment in moments]
    for i, moment in enumerate(moments[1:], 1):
        later = {message for messages in shown[i + 1 :] for message in messages}
        for message in shown[i - 1]:
            end = run.message_records[message].end
            if message in later and message not in shown[i] and (end is None or end > moment["k"]):
                shown[i].append(message)


def list_default_moments(scenes: Sequence[dict[str, Any]]) -> list[list[dict[str, Any]]]:
    """Return the scenes' own key moments, for playing them side by side. One that has fewer waits at its end."""
    located: list[list[dict[str, Any]]] = [[] for _ in scenes]
    for i in range(max(len(scene["moments"]) for scene in scenes)):
        text = "Both runs start here." if i == 0 and len(scenes) > 1 else ""
        for moments, scene in zip(located, scenes):
            k, _ = scene["moments"][min(i, len(scene["moments"]) - 1)]
            moments.append({"k": k, "text": text})
    return located


def fill_captions(located: Sequence[Sequence[dict[str, Any]]], scenes: Sequence[dict[str, Any]]) -> None:
    """Give an automatic caption to each moment that has none."""
    previous = [0] * len(scenes)
    for sides in zip(*located):
        steps = [moment["k"] for moment in sides]
        if not sides[0]["text"]:
            captions = [narrate_moment(scene, since, k) for scene, since, k in zip(scenes, previous, steps)]
            for moment in sides:
                moment["text"] = join_captions(scenes, captions)
        previous = steps


def join_captions(scenes: Sequence[dict[str, Any]], captions: Sequence[str]) -> str:
    """Join a caption for each run. If there are several, each follows the title of its run."""
    if len(scenes) == 1:
        return captions[0]
    return " ".join(f"{scene['title']}: {caption}" for scene, caption in zip(scenes, captions))


def _list_focus(moment: Moment) -> Sequence[str]:
    return [moment.focus] if isinstance(moment.focus, str) and moment.focus else moment.focus or ()


def _get_default_focus(run: Run, since: int, k: int) -> dict[str, Any]:
    """Return the nodes that take the steps after `since`, and the messages that they receive or else send."""
    records = list(enumerate(run.message_records))
    ended = [i for i, record in records if record.end is not None and since < record.end <= k]
    nodes = {event.node for event in run.events[since:k] if not isinstance(event, (Drop, Duplicate))}
    messages = ended or [i for i, record in records if since < record.sent <= k]
    return {"nodes": sorted(nodes), "messages": messages, "fields": []}


def _list_targets(run: Run, since: int, k: int) -> dict[str, dict[str, list[Any]]]:
    """Return everything that can be in focus at step `k`, by name."""
    targets: dict[str, dict[str, list[Any]]] = {}
    for node, name in enumerate(run.system.names):
        targets[name], defaults = {"nodes": [node]}, run.system.default_fields(node)
        entries = [f"log[{i + 1}]" for i in range(MAX_ENTRIES) if has_log(defaults)]
        for field in (*defaults, *entries):
            targets[f"{name}.{field}"] = {"nodes": [node], "fields": [[node, field]]}
    for i, record in enumerate(run.message_records):
        if record.sent <= k and (record.end is None or record.end >= min(since + 1, k)):
            name = describe(Deliver(record.envelope), run.system.names)
            targets.setdefault(name, {"messages": []})["messages"].append(i)
    return targets


def _find_messages(run: Run, k: int, targets: dict[str, dict[str, list[Any]]], text: str) -> list[dict[str, list[Any]]]:
    """Return the messages that match `text`: of each type and on each link, the last one to leave or arrive."""
    records = run.message_records
    found = [i for name, target in targets.items() if _compile(text).search(name) for i in target.get("messages", ())]
    latest = {}
    for i in sorted(found, key=lambda i: end if (end := records[i].end) is not None and end <= k else records[i].sent):
        envelope = records[i].envelope
        latest[envelope.sender, envelope.receiver, type(envelope.message)] = i
    return [{"messages": [i]} for i in sorted(latest.values())]


def _compile(text: str) -> re.Pattern[str]:
    """Return a pattern that finds `text` as whole words in a transcript. A space also matches a "(" before fields."""
    words = map(re.escape, text.replace("->", "→").split(" "))
    return re.compile(rf"(?<!\w){'[ (]'.join(words)}(?!\w)")


def find_steps(run: Run, conditions: Sequence[Condition], properties: Iterable[Property]) -> list[int]:
    """Return, for each condition, the first step that matches it after the previous condition's step."""
    phrases = _list_phrases(run, properties)
    steps: list[int] = []
    for condition in conditions:
        steps.append(_find_step(run, phrases, condition, steps[-1] if steps else -1))
    if conditions[0] == "start":
        # Nothing has happened at step 0, so skip the opening proposals unless they have their own captions.
        proposals = next((k for k, event in enumerate(run.events) if not isinstance(event, Propose)), len(run))
        start = min([proposals, *(step - 1 for step in steps if step)])
        steps = [max(step, start) for step in steps]
    return steps


def _find_step(run: Run, phrases: list[list[str]], condition: Condition, previous: int) -> int:
    later = range(previous + 1, len(run) + 1)
    match condition:
        case None:
            return max(previous, 0)
        case "start" if previous <= 0:
            return 0
        case "end":
            return len(run)
        case int() if not isinstance(condition, bool):
            matches = (k for k in range(max(previous, 0), len(run) + 1) if k == condition)
        case str():
            matches = (k for k in later if any(map(_compile(condition).search, phrases[k])))
        case _ if callable(condition):
            matches = (k for k in later if condition(run.configurations[k]))
        case _:
            raise ProtocolError(f"a condition must be text, a function or a step number, got {condition!r}")
    step = next(matches, None)
    if step is None:
        lines = "".join(f"\n{k:4}  {'; '.join(phrases[k]):.160}" for k in later[:MAX_LISTED_STEPS] if k)
        advice = f"the next steps are:{lines}" if lines else "the run ends there"
        raise ProtocolError(f"nothing matches {condition!r} after step {max(previous, 0)}; {advice}")
    return step


def _list_phrases(run: Run, properties: Iterable[Property]) -> list[list[str]]:
    """Return the event, effects and violations of each step, worded as in the transcript."""
    names = run.system.names
    phrases: list[list[str]] = [[]]
    for k, event in enumerate(run.events, 1):
        phrases.append([describe(event, names), *(f"{names[event.node]} {effect}" for effect in run.effects(k))])
    for name, violation in run.check(properties).items():
        phrases[violation.step].append(f"{name} is violated")
    return phrases
