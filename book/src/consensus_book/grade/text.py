"""Prepare text for a terminal or a spreadsheet."""


def to_cell(text: str) -> str:
    """Return a student's text in a form that neither a terminal nor a spreadsheet will interpret."""
    text = "".join(character if character.isprintable() else " " for character in text).strip()
    # A spreadsheet reads a cell that starts with one of these characters as a formula, unless a quote comes first.
    return f"'{text}" if text.startswith(("=", "+", "-", "@")) else text


def align(rows: list[list[str]]) -> str:
    """Return rows as lines whose columns line up."""
    widths = [max(map(len, column)) for column in zip(*rows)]
    return "\n".join("  ".join(cell.ljust(width) for cell, width in zip(row, widths)).rstrip() for row in rows)
