"""Editable listings and their suggested edits."""

from dataclasses import dataclass

from consensus_book.exercises.definition import Case


@dataclass(frozen=True)
class Suggestion:
    """An edit that replaces the text `old` with `new`, and the question that it answers."""

    question: str
    old: str
    new: str

    def apply(self, code: str) -> str:
        """Return the edited code, raising ValueError unless `old` occurs exactly once."""
        if (count := code.count(self.old)) != 1:
            raise ValueError(f"{self.old!r} must occur once in the listing, got {count} times; update the suggestion")
        return code.replace(self.old, self.new)


@dataclass(frozen=True)
class Listing:
    """A notebook cell that defines a protocol, and the systems in which the surrounding text discusses it.

    Attributes
    ----------
    name : str
        The class that the cell defines.
    chapter : str
        The notebook, without its suffix.
    title : str
        The heading of the editor.
    scope : str
        A few words on what Check verifies, shown beside the button.
    context : str
        Code that defines the names which the cell takes from earlier cells.
    cases : tuple of Case
        The systems and properties to check.
    suggestions : tuple of Suggestion
        Edits that take one click.
    """

    name: str
    chapter: str
    title: str
    scope: str
    context: str
    cases: tuple[Case, ...]
    suggestions: tuple[Suggestion, ...]
