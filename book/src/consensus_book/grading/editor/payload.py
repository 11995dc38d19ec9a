"""The JSON that Python sends to the editor. ``web/book/editor/payload.ts`` has the same types, with the same names."""

from collections.abc import Mapping, Sequence
from typing import Literal, NotRequired, TypedDict

from consensus_book.grading.outcome import OutcomeKind
from consensus_book.grading.playground import Setting
from consensus_lab.checker.results import Status
from consensus_lab.widgets.payloads import Entry, Opening


class CheckEntry(Entry):
    """One run of a result."""

    step: int  # where the run went wrong
    fields: list[list[str] | None] | None  # on each node's card; None stands for the defaults


class CheckRuns(TypedDict):
    """The runs that a result replays: a `StagePayload` with more keys."""

    version: int
    open: Opening
    entries: list[CheckEntry]
    roles: list[str] | None  # a word for each node


class CheckTranscript(TypedDict):
    """The runs of a result as text, if they can't be drawn."""

    why: str
    text: str


class CheckResult(TypedDict):
    """An `Outcome`, which describes these fields, or an error that kept the code from being checked."""

    kind: OutcomeKind
    headline: str
    why: str
    line: int | None
    is_in_property: NotRequired[bool]  # whether the error is in the playground's custom property instead
    original: NotRequired[str]  # only if given code has changed: the starter's text to restore, or "" if there is none
    hint: NotRequired[str]
    lines: NotRequired[list[tuple[Status, str]]]
    can_resume: NotRequired[bool]
    comparison: NotRequired[str]
    stage: NotRequired[CheckRuns | None]
    transcript: NotRequired[CheckTranscript]  # instead of `stage`
    note: NotRequired[str]  # If the code passed but broke a rule, the headline says where, and this says the rest.
    output: NotRequired[str]  # what the code printed as it loaded
    class_name: NotRequired[str]  # of the protocol that was checked, for code that may define several
    has_own_system: NotRequired[bool]  # instead, if the playground checked the code's `system` and not the form's


class CheckReply(TypedDict):
    """The reply to a check that has ended."""

    check: CheckResult


class ProgressReply(TypedDict):
    """The reply to a stepwise check that has paused, such as "Check 2 of 7: ..."."""

    progress: str
    check: NotRequired[CheckResult]  # the result so far, if a new failure has just been found


class OutcomePayload(TypedDict):
    """The payload of a result panel that has no editor."""

    result: CheckResult


class Template(TypedDict):
    """Code that a reader can start from."""

    name: str  # identifies its draft, so it never changes; empty for the first template
    title: NotRequired[str]
    about: NotRequired[str]
    code: str
    system: NotRequired[Mapping[str, int | str]]  # values for the playground's form
    result: NotRequired[CheckResult]  # for a listing's suggested edit, the recorded result of checking it


class ExercisePayload(TypedDict):
    """The payload of an editor."""

    version: Literal[1]
    name: str
    title: str
    task: str
    templates: list[Template]  # The starter code comes first.
    bounds: NotRequired[list[str]]  # what is checked, in full
    scope: NotRequired[str]  # a few words beside the Check button

    # For an exercise; see `Exercise`.
    solution: NotRequired[str]
    class_name: NotRequired[str]
    how_to_run: NotRequired[str]
    reference: NotRequired[list[str]]
    follows: NotRequired[list[str]]  # the earlier steps whose code this one starts from, latest first

    # For a listing, whose payload ``book/_extensions/book_listings.py`` builds.
    original: NotRequired[str]  # the printed code
    context: NotRequired[str]  # defines the names that it takes from earlier cells

    # For the playground.
    budgets: NotRequired[Sequence[Setting]]  # the menus of its form
    example: NotRequired[str]  # of a custom property
