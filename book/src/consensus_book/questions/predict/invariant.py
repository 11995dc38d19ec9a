"""A puzzle in which the reader assembles an inductive invariant for Paxos."""

from html import escape

from consensus_book.deeper.invariant_game import CONJUNCTS, DECOYS, find_refutations
from consensus_lab.viz.scene.compression import pack
from consensus_lab.viz.scene.scene import build_scene
from consensus_lab.widgets.base import BaseWidget


class Invariant(BaseWidget):
    """A puzzle: select the statements that make Agreement an inductive invariant of Paxos.

    A wrong selection is refuted by a counterexample to induction.

    Examples
    --------
    >>> Invariant()
    Invariant(12 statements, 11 steps)
    """

    kind = "invariant"
    needs = ("decompress", "stage", "figure")

    def __init__(self) -> None:
        refutations = find_refutations()
        names = [CONJUNCTS[0].name, *sorted(conjunct.name for conjunct in CONJUNCTS[1:])]
        index = {name: i for i, name in enumerate(names)}
        answers = [
            {
                "missing": sorted(index[name] for name in set(names) - refutation.holds),
                "breaks": sorted(index[name] for name in refutation.breaks),
            }
            for refutation in refutations
        ]
        decoys = sorted(index[conjunct.name] for conjunct in DECOYS)
        runs = [build_scene(refutation.run, "One step", valencies=False) for refutation in refutations]
        super().__init__(
            payload={"version": 1, "pieces": names, "untrue": decoys, "answers": answers, "packed": pack(runs)}
        )

    def __repr__(self) -> str:
        return f"Invariant({len(self.payload['pieces'])} statements, {len(self.payload['answers'])} steps)"

    @property
    def fallback_html(self) -> str:
        """The statements as HTML, with the false ones listed in a collapsed section."""
        statements = "".join(f"<li>{escape(name)}</li>" for name in self.payload["pieces"])
        decoys = "".join(f"<li>{escape(self.payload['pieces'][index])}</li>" for index in self.payload["untrue"])
        prompt = "Which of these statements are false? Together, the rest prove that Paxos is safe."
        return (
            f'<div class="admonition tip"><p class="admonition-title">Why is it safe?</p><p>{prompt}</p>'
            f"<ul>{statements}</ul></div><details><summary>Answer</summary><ul>{decoys}</ul></details>"
        )

    @property
    def extra_mime_data(self) -> dict[str, str]:
        """An empty mapping, because this text-only widget has no image."""
        return {}
