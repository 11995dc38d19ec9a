"""Widgets that check the reader's protocol and play any counterexample."""

import re

from consensus_book.catalog import CATALOG
from consensus_book.editor_requests import PLAYGROUND
from consensus_book.grading.editor.code_picture import draw_code
from consensus_book.grading.editor.user_property import EXAMPLE
from consensus_book.grading.exercise import Exercise as ExerciseDefinition
from consensus_book.grading.playground import (
    RETIRED_TEMPLATES,
    SETTINGS,
    TEMPLATE_SETTINGS,
    TEMPLATES,
    describe_template,
    read_template,
)
from consensus_lab.viz import Picture
from consensus_lab.viz._types import JsonObject
from consensus_lab.widgets.base import BaseWidget

BUILTIN_NAMES = frozenset(CATALOG)


class CodeWidget(BaseWidget):
    """Base class for widgets with a code editor, a Check button and a result panel."""

    kind, heading = "exercise", "Task and starter code"
    bundle = "book"

    def __init__(self, name: str, title: str, task: str, templates: list[JsonObject], **extra: object) -> None:
        self._title, self._starter = title, templates[0]["code"]
        super().__init__(
            payload={"version": 1, "name": name, "title": title, "task": task, "templates": templates} | extra
        )

    def __repr__(self) -> str:
        return f"{type(self).__name__}({self._title!r})"

    @property
    def picture(self) -> Picture:
        """An image of the starter code."""
        return draw_code(self._title, self._starter)

    @property
    def transcript(self) -> str:
        """The task and the starter code."""
        return f"{self.payload['task']}\n\n{self._starter}"


class Exercise(CodeWidget):
    """An editor and checker for a built-in or custom exercise.

    The editor saves its code in the browser. To keep an answer in a notebook, check it in a cell with
    `consensus_book.exercises.Exercise.check`.

    Parameters
    ----------
    exercise : str or consensus_book.exercises.Exercise
        The name of a built-in exercise, or a custom exercise to register in this kernel.

    Raises
    ------
    ValueError
        If the name is unknown, or a custom exercise has the name of a built-in one or follows an unknown one.

    Examples
    --------
    >>> Exercise("off_by_one")
    Exercise('Off by one')
    """

    def __init__(self, exercise: str | ExerciseDefinition) -> None:
        if isinstance(exercise, str):
            if exercise not in CATALOG:
                raise ValueError(f"unknown exercise {exercise!r}; choose from {', '.join(CATALOG)}")
            exercise = CATALOG[exercise]
        elif exercise.name in BUILTIN_NAMES and exercise is not CATALOG[exercise.name]:
            raise ValueError(f"{exercise.name!r} is a built-in exercise; give yours another name")
        elif exercise.follows not in ("", *CATALOG):
            raise ValueError(f"follows must name an exercise, got {exercise.follows!r}; show that exercise first")
        CATALOG[exercise.name] = exercise
        extra = {"bounds": [case.about for case in exercise.cases], "solution": str(exercise.solution)}
        extra["class_name"] = exercise.class_name
        if exercise.how_to_run:
            extra["how_to_run"] = exercise.how_to_run
        if exercise.reference:
            extra["reference"] = list(exercise.reference)
        if exercise.follows:
            extra["follows"] = _list_earlier_steps(exercise)
            extra["scope"] = f"Starts from your code for “{CATALOG[exercise.follows].title}”. Reset goes back to it."
        super().__init__(
            exercise.name, exercise.title, exercise.task, [{"name": "", "code": str(exercise.starter)}], **extra
        )


class YourProtocol(CodeWidget):
    """A playground for checking any protocol, with templates and a configurable system.

    Examples
    --------
    >>> YourProtocol()
    YourProtocol('Your own protocol')
    """

    def __init__(self) -> None:
        templates = [_encode_template(name) for name in TEMPLATES]
        task = "Write a protocol or start from a template, then press Check."
        extra = {"budgets": SETTINGS, "example": EXAMPLE, "retired_templates": RETIRED_TEMPLATES}
        super().__init__(PLAYGROUND, "Your own protocol", task, templates, **extra)


def _list_earlier_steps(exercise: ExerciseDefinition) -> list[str]:
    """Return the names of the exercises that lead to this one, latest first."""
    names = [exercise.name]
    while (name := CATALOG[names[-1]].follows) and name not in names:
        names.append(name)
    return names[1:]


def _encode_template(name: str) -> JsonObject:
    about = str(describe_template(name))
    title = re.split("[:.]", about)[0]

    entry = {"name": "" if name == TEMPLATES[0] else name, "title": title, "about": about, "code": read_template(name)}
    return entry | {"system": TEMPLATE_SETTINGS.get(name, {})}
