"""A change to the model or the checker doesn't change what the book and its graders say.

After a deliberate change to the book, run the command that the failure gives, and review the diff.
"""

import sys

import pytest

from tests.answers import record
from tests.answers.record import COMMAND, SECTIONS, compute_answers, read_answers


def test_every_section_is_recorded():
    outdated = sorted(set(SECTIONS) ^ set(read_answers()))
    assert not outdated, f"answers.txt must have the book's sections; run `{COMMAND} {' '.join(outdated)}`"


def test_recording_one_section_keeps_the_others(tmp_path, monkeypatch):
    monkeypatch.setattr(record, "FILE", tmp_path / "answers.txt")
    monkeypatch.setattr(record, "SECTIONS", ["page:added", "page:empty", "page:kept"])
    monkeypatch.setattr(record, "compute_answers", lambda section: ["new"])
    monkeypatch.setattr(sys, "argv", ["record", "page:added", "page:removed"])
    record.FILE.write_text("[page:empty]\n\n[page:kept]\nold\n\n[page:removed]\nold\n", encoding="utf-8")
    record.main()
    assert read_answers() == {"page:added": ["new"], "page:empty": [], "page:kept": ["old"]}


@pytest.mark.slow
@pytest.mark.parametrize("section", SECTIONS)
def test_answers_are_unchanged(section):
    assert compute_answers(section) == read_answers()[section], f"if this is deliberate, run `{COMMAND} {section}`"
