"""An IPython extension that makes a plot's plain text change with the plot. nbval compares that, and skips pictures.

The text has every word in the plot, wherever its code is, and a digest of the cell that shows it.
"""

from hashlib import sha256
from typing import Any


def load_ipython_extension(shell: Any) -> None:
    """Install the extension. IPython calls this."""
    source = ""

    def note_cell(info: Any) -> None:
        nonlocal source
        source = info.raw_cell

    def describe(figure: Any) -> dict[str, str]:
        from matplotlib.text import Text

        words = dict.fromkeys(text.get_text() for text in figure.findobj(Text) if text.get_text())
        return {"text/plain": f"<Plot from cell {sha256(source.encode()).hexdigest()[:8]}: {' | '.join(words)}>"}

    shell.events.register("pre_run_cell", note_cell)
    # Matplotlib's inline backend resets the formatter of each MIME type, but not this one.
    shell.display_formatter.mimebundle_formatter.for_type("matplotlib.figure.Figure", describe)
