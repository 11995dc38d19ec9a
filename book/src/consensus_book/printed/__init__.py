"""The code and the captions that the chapters print, for use outside the notebooks.

Each text file is a notebook cell, named after the last class that it defines. ``make notebooks`` writes these files, so
to change one, edit the cell.
"""

from importlib.resources import files


def read_printed(name: str) -> str:
    """Return the source of the cell that defines a class, as the book prints it."""
    return files(__name__).joinpath(f"{name}.txt").read_text(encoding="utf-8")
