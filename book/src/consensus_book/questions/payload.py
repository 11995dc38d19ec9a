"""The JSON that Python sends to a question. ``web/book/questions/payload.ts`` has the same types."""

from typing import Literal, NamedTuple, NotRequired, TypedDict


class Choice(TypedDict):
    """A possible answer."""

    text: str
    correct: bool


class GradedChoice(Choice):
    """A possible answer to a prediction, with its feedback: a ``Choice & Grade`` in the TypeScript."""

    wrong: str | None  # the name of the misconception behind it, or None if it is correct
    why: str


class WrongSelection(NamedTuple):
    """The feedback for selecting a wrong message or step."""

    number: int | None  # of the message or step; None stands for every wrong one that isn't listed
    grade: GradedChoice


class Selection(TypedDict):
    """The answers to a question that is answered by selecting a message or a step in a figure."""

    kind: str  # "msg" or "step"
    correct: tuple[int, ...]  # the numbers of the messages or steps that count as correct
    answer: str  # the correct answer as text
    wrong: list[WrongSelection]


class PredictPayload(TypedDict):
    """The payload of a prediction, which has either `choices` or a `selection`."""

    version: Literal[1]
    name: str
    prompt: str
    why: str
    beliefs: dict[str, str]  # the sentence that states each misconception, by its name
    choices: NotRequired[list[GradedChoice]]
    selection: NotRequired[Selection]
    # A dict of figures, compressed by `pack`. Each key is the name of the misconception that the figure refutes, except
    # for "", which holds the figure that the reader selects in. Every finished payload has this field; it is
    # NotRequired only because `_encode_prediction` adds it last.
    packed: NotRequired[str]


class QuizQuestion(TypedDict):
    """A question of the final quiz."""

    name: str
    topic: str
    page: str  # the page that teaches the topic
    prompt: str
    choices: list[Choice]
    why: str


class QuizPayload(TypedDict):
    """The payload of the final quiz."""

    version: Literal[1]
    questions: list[QuizQuestion]
