"""The last Raft task fails every known mistake in every style in which it does harm, and passes every style."""

import pytest

from consensus_book.exercises import CATALOG
from tests.book_package.challenges.raft_matrix import HARMLESS, STYLES, is_caught, is_harmless, load
from tests.book_package.challenges.raft_mistakes import MISTAKES


@pytest.mark.slow
@pytest.mark.parametrize("name", MISTAKES)
def test_a_mistake_fails_in_every_style_in_which_it_does_harm(name):
    styles, attacks = [style for style in STYLES if not is_harmless(name, style)], []
    servers = {str(style): load(name, style) for style in styles}
    assert [style for style, server in servers.items() if not is_caught(server, attacks)] == []


@pytest.mark.slow
@pytest.mark.parametrize("style", STYLES, ids=str)
def test_every_style_passes_without_a_note(style):
    outcome = CATALOG["write_raft"].check(load(None, style))
    assert outcome.passed and not outcome.note, outcome


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "reason"), [(name, reason) for name in HARMLESS for reason in HARMLESS[name]], ids=lambda text: text[:40]
)
def test_a_mistake_passes_in_a_style_in_which_it_is_said_to_be_harmless(name, reason):
    *_, style = filter(HARMLESS[name][reason], STYLES)
    assert name in MISTAKES and not is_caught(load(name, style), [])
