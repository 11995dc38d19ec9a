"""Tests for the Ladder widget's static output."""

from consensus_book.widgets import Ladder


def test_static_html_renders_inline_markdown():
    tasks, _, starters = Ladder().fallback_html.partition("<details>")
    assert "<code>decide</code>" in tasks and "<em>first</em>" in tasks and "`" not in tasks and "*" not in tasks
    assert "class " in starters
