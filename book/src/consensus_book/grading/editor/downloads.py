"""Repeat the playground's check in a file that its Download button has saved."""

from collections.abc import Mapping
from typing import Any

from consensus_book.grading.editor.targets import LoadedCode, PlaygroundTarget, Submission
from consensus_book.grading.outcome import Outcome
from consensus_book.grading.playground import case_from_settings
from consensus_book.grading.submission import find_protocols


class _RunningFile(PlaygroundTarget):
    """The playground, for code that has already run."""

    def __init__(self, namespace: Mapping[str, Any]) -> None:
        # A class that is defined twice keeps the first one's place among the globals, but the last protocol is checked.
        protocols = sorted(find_protocols(namespace), key=lambda cls: getattr(cls, "__firstlineno__", 0))
        self._namespace = dict(namespace)
        for cls in protocols:
            if cls.__name__ in self._namespace:
                self._namespace[cls.__name__] = self._namespace.pop(cls.__name__)

    def load(self, code: str | None) -> LoadedCode:
        return LoadedCode(self._namespace, "")


def check_playground(
    namespace: Mapping[str, Any], menus: dict[str, int | str], custom_property: str = "", seconds: float | None = None
) -> Outcome:
    """Check some code as the editor of "Your own protocol" does. That editor's Download writes a call of this.

    Parameters
    ----------
    namespace : mapping
        The globals of the code. Its `system` is checked, or else its last protocol, along with its `properties`.
    menus : dict
        The choices in the editor's menus, by name. Any that are missing have their defaults.
    custom_property : str, optional
        The text of the editor's field of that name. It is evaluated as Python, among the code's globals.
    seconds : float, optional
        The time limit of each search.

    Returns
    -------
    Outcome
        The verdict, its reason and its runs.

    Raises
    ------
    ProtocolError
        If a menu has no such choice, or the code breaks a rule of the model.
    SubmissionError
        If the editor would say that the code or the custom property can't be run.
    """
    submission = Submission(None, None, case_from_settings(menus), custom_property)
    return _RunningFile(namespace).create_grader(submission).grade(seconds)
