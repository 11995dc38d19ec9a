"""Find the step of a run that an author describes with a *condition*, such as ``"C crashes"``.

A figure's moments and phases are given as conditions instead of step numbers, so that they stay in the right place when
the run changes a little. `Moment` lists the kinds of condition. Words are matched against a step's *phrases*: its
event, effects and violations, worded as in the run's transcript.
"""

import re
from collections.abc import Callable, Iterable, Sequence

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import ProtocolError, convert_number
from consensus_lab.model.events import Propose, describe
from consensus_lab.model.properties.definitions import Property
from consensus_lab.model.run import Run
from consensus_lab.model.values.text import quote_property

Condition = str | int | Callable[[Configuration], object] | None
MAX_LISTED_STEPS = 40  # in error messages


def find_steps(run: Run, conditions: Sequence[Condition], properties: Iterable[Property]) -> list[int]:
    """Return, for each condition, the first step that matches it after the previous condition's step."""
    phrases = _list_phrases(run, properties)
    steps = []
    step = -1  # so that the first condition can match step 0
    for condition in conditions:
        step = _find_step(run, phrases, convert_number(condition), previous=step)
        steps.append(step)
    if conditions[0] == "start":
        return _skip_opening_proposals(run, steps)
    return steps


def compile_words(text: str) -> re.Pattern[str]:
    """Return a pattern that finds `text` as whole words in a transcript.

    An author can type "->" for the transcript's arrow, and a space for the "(" before a message's fields. So
    ``"A -> B RequestVote term=2"`` matches ``A → B RequestVote(term=2, ...)``, but not ``term=21``.
    """
    words = [re.escape(word) for word in text.replace("->", "→").split(" ")]
    return re.compile(rf"(?<!\w){'[ (]'.join(words)}(?!\w)")


def _list_phrases(run: Run, properties: Iterable[Property]) -> list[list[str]]:
    """Return the phrases of each step. Step 0 has no event."""
    names = run.system.names
    phrases: list[list[str]] = [[]]
    for step, event in enumerate(run.events, 1):
        effects = [f"{names[event.node]} {effect}" for effect in run.effects(step)]
        phrases.append([describe(event, names, run.system.classes), *effects])
    for name, violation in run.check(properties).items():
        phrases[violation.step] += [f"{name} is violated", f"{quote_property(name)} is violated"]
    return phrases


def _find_step(run: Run, phrases: list[list[str]], condition: Condition, previous: int) -> int:
    """Return the step for one condition, given the step of the previous condition, which is -1 for the first.

    Words and functions match only a later step. None, "end" and a step number may repeat the previous one. A case that
    finds no match falls through to the error at the end.
    """
    current = max(previous, 0)
    later = range(previous + 1, len(run) + 1)
    match condition:
        case None:
            return current
        case "start" if previous <= 0:
            return 0
        case "end":
            return len(run)
        case int() if not isinstance(condition, bool):
            if current <= condition <= len(run):
                return condition
        case str():
            pattern = compile_words(condition)
            for step in later:
                if any(pattern.search(phrase) for phrase in phrases[step]):
                    return step
        case _ if callable(condition):
            for step in later:
                if condition(run.configurations[step]):
                    return step
        case _:
            raise ProtocolError(f"a condition must be text, a function or a step number, got {condition!r}")
    lines = "".join(f"\n{step:4}  {'; '.join(phrases[step]):.160}" for step in later[:MAX_LISTED_STEPS] if step > 0)
    advice = f"the next steps are:{lines}" if lines else "the run ends there"
    raise ProtocolError(f"nothing matches {condition!r} after step {current}; {advice}")


def _skip_opening_proposals(run: Run, steps: list[int]) -> list[int]:
    """Replace each 0 in `steps` with the step after the run's opening proposals, since step 0 has nothing to show.

    It stops short of a proposal that another condition has matched. If a run opens with two proposals, [0, 7] becomes
    [2, 7], but [0, 2, 7] becomes [1, 2, 7].
    """
    start = 0
    while start < len(run) and isinstance(run.events[start], Propose) and start + 1 not in steps:
        start += 1
    return [max(step, start) for step in steps]
