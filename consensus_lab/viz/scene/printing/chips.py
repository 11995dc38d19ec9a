"""Read and combine chips, the short boxes of text in which `printer` prints a value. See `types.Chip`."""

from consensus_lab.viz.scene.types import Chip, Chips

NONE: Chips = [{"word": "none"}]  # how None, a ballot of round 0 and an empty `Phrase` are printed


def to_text(chips: Chips, separator: str = " ") -> str:
    """Return chips as plain text.

    >>> to_text([["B", "1B", "blue"], {"word": "none"}], ", ")
    'B 1B blue, none'
    """
    return separator.join(" ".join(list_parts([chip])) for chip in chips)


def list_parts(chips: Chips) -> list[str]:
    """List the pieces of text in chips."""
    parts = []
    for chip in chips:
        if isinstance(chip, str):
            parts.append(chip)
        elif isinstance(chip, dict):
            parts.append(chip["word"])
        else:
            parts.extend(chip)
    return parts


def to_box(chips: Chips) -> Chip:
    """Combine chips into one."""
    return chips[0] if len(chips) == 1 else list_parts(chips)
