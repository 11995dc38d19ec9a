"""Parsons problems: assemble a solution from its shuffled lines, mixed with a few incorrect ones.

See Parsons and Haden, "Parson's programming puzzles" (2006).
"""

import ast
import random
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Self

from consensus_lab.model.errors import ProtocolError

INDENT = "    "
MAX_DEPTH = 8  # indentation levels


@dataclass(frozen=True)
class Distractor:
    """An unindented line of the solution (`line`) and a plausible but incorrect alternative (`wrong`)."""

    line: str
    wrong: str


@dataclass(frozen=True)
class Puzzle:
    """A class whose methods must be assembled from shuffled lines.

    Attributes
    ----------
    given : str
        The fixed code above the methods: messages, the class header and fields.
    pieces : tuple of str
        The shuffled lines without indentation, including distractors.
    solution : tuple of (int, int)
        The (piece index, depth) of each line in order. A method's ``def`` has depth 0.
    """

    given: str
    pieces: tuple[str, ...]
    solution: tuple[tuple[int, int], ...]

    @classmethod
    def from_solution(cls, name: str, code: str, class_name: str, distractors: Sequence[Distractor]) -> Self:
        """Build a puzzle from a class in `code`, using `name` to seed the shuffle."""
        lines = code.splitlines()
        (definition,) = (
            node for node in ast.parse(code).body if isinstance(node, ast.ClassDef) and node.name == class_name
        )
        first = min(node.lineno for node in definition.body if isinstance(node, ast.FunctionDef)) - 1
        method_lines = [line for line in lines[first : definition.end_lineno] if line.strip()]
        depths = [(len(line) - len(line.lstrip())) // len(INDENT) - 1 for line in method_lines]
        texts = [line.strip() for line in method_lines]
        for distractor in distractors:
            assert distractor.line in texts, f"{name}: {distractor.line!r} is not a line of the solution"
        pieces = sorted({*texts, *(distractor.wrong for distractor in distractors)})  # deduplicated
        random.Random(name).shuffle(pieces)
        solution = tuple((pieces.index(text), depth) for text, depth in zip(texts, depths))
        return cls("\n".join(lines[:first]).rstrip() + "\n", tuple(pieces), solution)

    def assemble(self, arrangement: object) -> str:
        """Return the source for a list of (piece index, depth) pairs, raising ProtocolError if it is malformed."""
        lines = []
        for entry in arrangement if isinstance(arrangement, (list, tuple)) else [arrangement]:
            match entry:
                case [int(piece), int(depth)] if 0 <= piece < len(self.pieces) and 0 <= depth <= MAX_DEPTH:
                    lines.append(INDENT * (depth + 1) + self.pieces[piece])
                case _:
                    raise ProtocolError(f"each line must be a valid [piece, depth] pair, got {entry!r:.80}")
        return self.given + "\n" + "\n".join(lines) + "\n"

    def to_object(self) -> dict[str, Any]:
        """Return the puzzle as JSON data, without its solution."""
        return {"given": self.given, "pieces": list(self.pieces), "length": len(self.solution)}
